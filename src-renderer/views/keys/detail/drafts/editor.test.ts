import { describe, expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { CallInput } from '#contract/calls.ts';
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
    leaseTtl: null,
    revision: modRevision,
  };
}

/** One key in a store that checks the expected revision as etcd does. */
class Store {
  now: KeyDetail | null;
  failure: Error | null = null;
  saved: number[] = [];

  constructor(now: KeyDetail | null) {
    this.now = now;
  }

  readonly get = async () => this.now;
  readonly put = async (input: CallInput<'keys.put'>) => {
    const { key, value, expectModRevision: expected = 0, expectValue: was } = input;
    if (this.failure !== null) throw this.failure;
    const isOther = expected > 0 && was !== undefined && text(was) !== text(this.now?.value);
    if ((this.now?.modRevision ?? 0) !== expected || isOther) {
      throw new ContractCallError('Conflict', 'conflict');
    }
    this.now = detail(text(key), value, (this.now?.modRevision ?? 5) + 1);
    return { revision: this.now.modRevision };
  };

  editor(): Editor {
    const fake = new FakeClient();
    fake.answer('keys.get', this.get);
    fake.answer('keys.put', this.put);
    return new Editor(fake.client, 'c1', (_, revision) => this.saved.push(revision));
  }
}

function begun(editor: Editor, of: KeyDetail): Draft {
  const draft = editor.begin(of);
  if (draft === null) throw new Error('no draft');
  return draft;
}

describe('saving', () => {
  test('uses a compare-and-swap on the base revision, and closes the draft', async () => {
    const store = new Store(detail('a', 'one'));
    const editor = store.editor();
    const draft = begun(editor, detail('a', 'one'));
    draft.text = 'two';
    expect(await editor.save(draft)).toBe('saved');
    expect(text(store.now?.value)).toBe('two');
    expect(store.saved).toEqual([6]);
    expect(editor.drafts).toEqual([]);
  });

  test('reports the revision of each save, even if it is lower after a restore', async () => {
    const store = new Store(null);
    const editor = store.editor();
    for (const revision of [40, 5]) {
      store.now = detail('a', 'one', revision);
      const draft = begun(editor, store.now);
      draft.text = 'two';
      await editor.save(draft);
      expect(editor.lastSave?.revision).toBe(revision + 1);
    }
  });

  test.each([
    [null, 'conflict'],
    ['1f', 'saved'],
  ])('a new key on a lease that finds its value on lease %s ends as %s', async (lease, outcome) => {
    const editor = new Store({ ...detail('a', 'one'), lease }).editor();
    expect(await editor.save(Draft.ofNewKey(utf8('a'), utf8('one'), '001f'))).toBe(outcome);
  });

  test('conflicts with a different value at the same revision, as after a restore', async () => {
    const store = new Store(detail('a', 'of another life'));
    const editor = store.editor();
    const draft = begun(editor, detail('a', 'one'));
    draft.text = 'two';
    expect(await editor.save(draft)).toBe('conflict');
    expect(await editor.overwrite(draft)).toBe('saved');
  });

  test('writes nothing on a conflict, and overwrites only the version that was shown', async () => {
    const store = new Store(detail('a', 'theirs', 9));
    const editor = store.editor();
    const draft = begun(editor, detail('a', 'one'));
    draft.text = 'mine';
    expect(await editor.save(draft)).toBe('conflict');
    expect(text(store.now?.value)).toBe('theirs');
    expect(draft.save).toMatchObject({ kind: 'conflict', theirs: { modRevision: 9 } });
    // A second write before the user decides also causes a conflict.
    store.now = detail('a', 'again', 12);
    expect(await editor.overwrite(draft)).toBe('conflict');
    expect(draft.save).toMatchObject({ theirs: { modRevision: 12 } });
    expect(await editor.overwrite(draft)).toBe('saved');
    expect(text(store.now?.value)).toBe('mine');
  });

  test('a merge overwrites only the version that was shown', async () => {
    const store = new Store(detail('a', 'theirs', 9));
    const editor = store.editor();
    const draft = begun(editor, detail('a', 'one'));
    draft.text = 'mine';
    expect(await editor.saveMerged(draft, 'x')).toBe('refused');
    expect(await editor.save(draft)).toBe('conflict');
    store.now = detail('a', 'again', 12);
    expect(await editor.saveMerged(draft, 'theirs and mine')).toBe('conflict');
    expect(text(store.now?.value)).toBe('again');
    expect(await editor.saveMerged(draft, 'all three')).toBe('saved');
    expect(text(store.now?.value)).toBe('all three');
  });

  test('recreates a concurrently deleted key only after confirmation', async () => {
    const store = new Store(null);
    const editor = store.editor();
    const draft = begun(editor, detail('a', 'one'));
    draft.text = 'mine';
    expect(await editor.save(draft)).toBe('conflict');
    expect(draft.save).toEqual({ kind: 'conflict', theirs: null });
    expect(store.now).toBeNull();
    expect(await editor.overwrite(draft)).toBe('saved');
    expect(text((store.now as KeyDetail | null)?.value)).toBe('mine');
  });

  test('succeeds on retry if a timed-out write was applied', async () => {
    const store = new Store(detail('a', 'one'));
    const editor = store.editor();
    const draft = begun(editor, detail('a', 'one'));
    draft.text = 'two';
    store.failure = new Error('timed out');
    expect(await editor.save(draft)).toBe('failed');
    expect(draft.save).toMatchObject({ kind: 'failed', error: { message: 'timed out' } });
    expect(editor.drafts).toEqual([draft]);
    // The write was applied despite the error.
    store.failure = null;
    store.now = detail('a', 'two', 6);
    expect(await editor.save(draft)).toBe('saved');
    expect(store.saved).toEqual([6]);
  });

  test('keeps text typed during the save as a draft of the new revision', async () => {
    const store = new Store(detail('a', 'one'));
    const editor = store.editor();
    const draft = begun(editor, detail('a', 'one'));
    draft.text = 'two';
    const saving = editor.save(draft);
    draft.text = 'two and more';
    await saving;
    expect(editor.of(utf8('a'))).toBe(draft);
    expect(draft.baseModRevision).toBe(6);
    expect(await editor.save(draft)).toBe('saved');
    expect(text(store.now?.value)).toBe('two and more');
  });
});

describe('a draft', () => {
  test('survives while other keys are edited, and the number of drafts is limited', () => {
    const editor = new Store(null).editor();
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
    const editor = new Store(null).editor();
    const open = begun(editor, detail('a', 'newer'));
    open.text = 'typed since';
    begun(editor, detail('b', 'opened but not changed'));
    editor.restore([draft.record(), { ...draft.record(), key: utf8('b') }]);
    expect(editor.of(utf8('a'))).toBe(open);
    expect(editor.of(utf8('b'))?.text).toBe('one\nthree');
  });

  test('is not saved if the value exceeds the size limit', async () => {
    const store = new Store(detail('a', 'v'));
    const editor = store.editor();
    const draft = begun(editor, detail('a', 'v'));
    draft.text = 'x'.repeat(MAX_PUT_BYTES + 1);
    expect(draft.bytes).toMatchObject({ ok: false, problem: { kind: 'tooLarge' } });
    expect(await editor.save(draft)).toBe('refused');
    expect(text(store.now?.value)).toBe('v');
  });
});

test('a save keeps an incomplete text and a deletion that were entered while it ran', async () => {
  const fake = new FakeClient();
  fake.answer('keys.put', () => ({ revision: 6 }));
  const editor = new Editor(fake.client, 'dev', () => {});
  for (const key of 'ab') editor.begin(detail(key, 'old'), 'hex')?.type('01');
  const saves = editor.drafts.map((draft) => editor.save(draft));
  editor.of(utf8('a'))?.type('01 02 0');
  editor.deleteLater([detail('b', 'old')]);
  await Promise.all(saves);
  expect(editor.changed).toMatchObject([{ text: '01 02 0', baseModRevision: 6 }, { deleteAt: 6 }]);
});
