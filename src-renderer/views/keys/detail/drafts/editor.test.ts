import { describe, expect, test } from 'vitest';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { MAX_PUT_BYTES } from '#contract/keys/size.ts';
import { formatJson } from '#lib/text/json-text.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { Draft } from './draft.svelte.ts';
import { Editor, MAX_DRAFTS } from './editor.svelte.ts';

const utf8 = (text: string) => new TextEncoder().encode(text);
const text = (bytes: Uint8Array | undefined) => new TextDecoder().decode(bytes);

function detail(key: string, value: string | Uint8Array, modRevision = 5): KeyDetail {
  const bytes = typeof value === 'string' ? utf8(value) : value;
  return {
    key: utf8(key),
    value: bytes,
    valueBytes: bytes.length,
    createRevision: 1,
    modRevision,
    version: 1,
    lease: null,
    revision: modRevision,
  };
}

const newEditor = () => new Editor(new FakeClient().client, 'c1');

function begun(editor: Editor, of: KeyDetail): Draft {
  const draft = editor.begin(of);
  if (draft === null) throw new Error('no draft');
  return draft;
}

describe('a draft', () => {
  test('survives while other keys are edited, and the number of drafts is limited', () => {
    const editor = newEditor();
    const first = begun(editor, detail('k0', 'v'));
    first.text = 'w';
    for (let i = 1; i < MAX_DRAFTS; i++) begun(editor, detail(`k${i}`, 'v')).text = 'w';
    expect(editor.of(utf8('k0'))).toBe(first);
    expect(editor.begin(detail('more', 'v'))).toBeNull();
    // A draft that matches its stored value can be evicted.
    first.text = 'v';
    expect(editor.begin(detail('more', 'v'))).not.toBeNull();
    expect(editor.of(utf8('k0'))).toBeNull();
  });

  test('preserves CRLF line endings, and uses hex for mixed ones', () => {
    const crlf = new Draft(detail('a', 'x\r\ny\r\n'));
    expect(crlf.text).toBe('x\ny\n');
    expect(crlf.isChanged).toBe(false);
    crlf.text = 'x\nz\n';
    expect(crlf.bytes).toEqual({ ok: true, bytes: utf8('x\r\nz\r\n') });
    const mixed = new Draft(detail('a', 'x\r\ny\nz'));
    expect(mixed.mode).toBe('hex');
    expect(mixed.setMode('text')).toBe(false);
  });

  test('switches between text and hex without changing a byte', () => {
    const draft = new Draft(detail('a', 'é1'));
    expect(draft.setMode('hex')).toBe(true);
    expect(draft.text).toBe('c3 a9 31');
    draft.text = 'c3';
    expect(draft.setMode('text')).toBe(false);
    draft.text = 'c3 a';
    expect(draft.bytes).toEqual({ ok: false, problem: { kind: 'hexOdd', line: 1 } });
    expect(draft.isChanged).toBe(true);
    draft.text = 'c3 a9 32';
    expect(draft.setMode('text')).toBe(true);
    expect(draft.text).toBe('é2');
  });

  test('of JSON on one line is edited indented, and saved on one line', () => {
    const stored = '{"service":"checkout","limits":[1,2,3],"owner":"payments@example.com"}';
    const draft = new Draft(detail('a', stored));
    expect(draft.oneLine).toBe(true);
    expect(draft.text).toContain('\n  "service": "checkout"');
    expect(draft.isChanged).toBe(false);
    expect(draft.baseText).toBe(draft.text);
    draft.text = draft.text.replace('checkout', 'search');
    expect(draft.bytes).toEqual({ ok: true, bytes: utf8(stored.replace('checkout', 'search')) });
    draft.oneLine = false;
    expect(draft.bytes).toEqual({ ok: true, bytes: utf8(draft.text) });
    // Short JSON and already formatted JSON are unchanged.
    expect(new Draft(detail('b', '{"a":1}')).oneLine).toBe(false);
    expect(new Draft(detail('c', formatJson(stored))).oneLine).toBe(false);
  });

  test('starts in the mode of the current viewer if that is editable', () => {
    expect(new Draft(detail('a', 'a: 1\nb: 2')).mode).toBe('yaml');
    expect(new Draft(detail('a', 'a: 1\nb: 2'), 'base64').mode).toBe('base64');
    expect(new Draft(detail('a', 'a: 1\nb: 2'), 'text').mode).toBe('text');
    expect(new Draft(detail('a', Uint8Array.of(0, 1)), 'protobuf').mode).toBe('hex');
  });

  test('of a JSON value is validated as JSON even in text mode', () => {
    const draft = new Draft(detail('a', '{"a":1}'), 'text');
    expect([draft.language, draft.checkedAs]).toEqual(['text', 'json']);
    draft.setMode('hex');
    expect(draft.checkedAs).toBe('text');
    // A bare number is treated as plain text.
    expect(new Draft(detail('b', '42')).checkedAs).toBe('text');
  });

  test('decodes base64, and reports invalid base64', () => {
    const draft = new Draft(detail('a', Uint8Array.of(0, 255)), 'base64');
    expect(draft.text).toBe('AP8=');
    draft.text = 'AP8A';
    expect(draft.bytes).toEqual({ ok: true, bytes: Uint8Array.of(0, 255, 0) });
    draft.text = 'A*';
    expect(draft.bytes).toEqual({ ok: false, problem: { kind: 'base64' } });
  });

  test('is restored from its record, and replaces only an unchanged draft', () => {
    const draft = new Draft(detail('a', 'one\r\ntwo', 7));
    draft.text = 'one\nthree';
    const again = Draft.restore(draft.record());
    expect(again.text).toBe('one\nthree');
    expect(again.baseModRevision).toBe(7);
    expect(again.bytes).toEqual({ ok: true, bytes: utf8('one\r\nthree') });
    const editor = newEditor();
    const open = begun(editor, detail('a', 'newer'));
    open.text = 'typed since';
    begun(editor, detail('b', 'opened but not changed'));
    editor.restore([draft.record(), { ...draft.record(), key: utf8('b') }]);
    expect(editor.of(utf8('a'))).toBe(open);
    expect(editor.of(utf8('b'))?.text).toBe('one\nthree');
  });

  test('is invalid if the value exceeds the size limit', () => {
    const draft = new Draft(detail('a', 'v'));
    draft.text = 'x'.repeat(MAX_PUT_BYTES + 1);
    expect(draft.bytes).toMatchObject({ ok: false, problem: { kind: 'tooLarge' } });
  });
});

describe('a conflict', () => {
  function edited() {
    const editor = newEditor();
    const draft = begun(editor, detail('a', 'one\n\ntwo'));
    draft.type('mine\n\ntwo');
    return { editor, draft };
  }

  test.each([
    ['a newer value', detail('a', 'theirs', 9), true],
    ['a deletion', null, true],
    ['another value at the same revision, as after a restore', detail('a', 'restored'), true],
    ['the base', detail('a', 'one\n\ntwo'), false],
    ["the draft's own value", detail('a', 'mine\n\ntwo', 9), false],
  ])('is recognised correctly after observing %s', async (_, current, isConflict) => {
    const { editor, draft } = edited();
    await editor.observe(draft, current);
    expect(draft.conflict !== null).toBe(isConflict);
  });

  test.each([
    [null, true],
    ['1f', false],
  ])('a new key on a lease finds its own value on lease %s', async (lease, isConflict) => {
    const draft = Draft.ofNewKey(utf8('a'), utf8('one'), '001f');
    await newEditor().observe(draft, { ...detail('a', 'one'), lease });
    expect(draft.conflict !== null).toBe(isConflict);
  });

  test('a merge stays with its version, and a later write is the next conflict', async () => {
    const { editor, draft } = edited();
    await editor.observe(draft, detail('a', 'one\n\ntheirs', 9));
    draft.startMerge();
    await editor.observe(draft, detail('a', 'one\n\nagain', 12));
    draft.finishMerge();
    expect([draft.text, draft.baseModRevision]).toEqual(['mine\n\ntheirs', 9]);
    expect(draft.conflict?.theirs?.modRevision).toBe(12);
    draft.startMerge();
    draft.finishMerge();
    expect([draft.text, draft.baseModRevision, draft.conflict]).toEqual([
      'mine\n\nagain',
      12,
      null,
    ]);
  });

  test('keeping the edit of a deleted key makes it a creation', async () => {
    const { editor, draft } = edited();
    await editor.observe(draft, null);
    draft.rebase();
    expect([draft.change, draft.conflict, text(draft.baseValue)]).toEqual(['create', null, '']);
  });

  test('a slow read does not replace the result of a later one', async () => {
    const fake = new FakeClient();
    const editor = new Editor(fake.client, 'c1');
    const draft = begun(editor, detail('a', 'one'));
    const reads = [editor.refresh(draft), editor.refresh(draft)];
    fake.calls.at(-1)?.resolve(detail('a', 'newer', 9));
    await reads[1];
    fake.calls.at(-2)?.resolve(detail('a', 'one'));
    await reads[0];
    expect(draft.conflict?.theirs?.modRevision).toBe(9);
  });
});
