import { flushSync } from 'svelte';
import { expect, test } from 'vitest';
import { utf8Encode } from '#lib/bytes.ts';
import { renderInApp } from '#testing/app.ts';
import type { ViewKind } from '../content.ts';
import DraftPane from './DraftPane.svelte';
import { Draft } from './draft.svelte.ts';

function edit(value: Uint8Array, kind?: ViewKind) {
  const draft = new Draft({ key: utf8Encode('/k'), value, modRevision: 1 }, kind);
  const rendered = renderInApp(DraftPane, { draft, wrap: true, onback: () => {} });
  return { draft, ...rendered };
}

test.each<[ViewKind, Buffer]>([
  ['gbk', Buffer.from('636974793db1b1bea9cad0', 'hex')],
  ['latin1', Buffer.from('owner=Müller Straße', 'latin1')],
  ['utf16', Buffer.from('\ufeffcity=北京', 'utf16le')],
])('the editor explains why %s text is edited as hex, and keeps its bytes', async (kind, value) => {
  const { draft, find, view } = edit(value, kind);
  expect((await find('draft-encoding')).textContent).toContain('not UTF-8');
  draft.setMode('text');
  flushSync();
  expect(view.textContent).not.toContain('cannot be shown as text');
  draft.type(`${draft.text} 21 00`);
  expect(draft.bytes).toEqual({ ok: true, bytes: Uint8Array.of(...value, 0x21, 0) });
});

test('the editor does not call binary data text', async () => {
  const { draft, find, view } = edit(Uint8Array.of(0, 255, 254, 1));
  draft.setMode('text');
  expect((await find('draft-hint')).textContent).toContain('cannot be shown as text');
  expect(view.textContent).not.toContain('not UTF-8');
});
