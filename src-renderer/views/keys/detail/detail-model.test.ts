import { expect, test } from 'vitest';
import { utf8Encode } from '#lib/bytes.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { ChangeReview } from '../changes/change-review.svelte.ts';
import { StoredDrafts } from '../changes/stored-drafts.svelte.ts';
import { KeyBrowser } from '../key-browser.svelte.ts';
import { DetailModel } from './detail-model.svelte.ts';
import type { DraftStore } from './drafts/draft-store.ts';

/** A cluster in which every key holds a JSON object. */
function setup(kept: DraftStore['load'] = async () => [], stored = '{"a":1}') {
  const fake = new FakeClient();
  const value = utf8Encode(stored);
  const numbers = { createRevision: 1, modRevision: 5, version: 1, revision: 9 };
  const rest = { ...numbers, lease: null, valueBytes: value.length };
  fake.answer('keys.get', ({ key }) => ({ key, value, ...rest }));
  fake.answer('keys.list', () => ({ rows: [], count: 0, revision: 9, next: null }));
  fake.answer('keys.putAll', () => ({ revisions: [10], transactions: 1, stop: null }));
  const browser = new KeyBrowser(fake.client, 'c1');
  const written: unknown[] = [];
  const write: DraftStore['write'] = async (_, changes) => void written.push(...changes.values());
  const model = new DetailModel(browser, 'c1');
  const drafts = new StoredDrafts('c1', null, { load: kept, write });
  const restore = () => drafts.attach(browser.editor);
  const open = (key: string) => browser.opened.open(utf8Encode(key));
  return { fake, browser, model, open, written, drafts, restore };
}

test('an edit requested while the value is loading starts when that value arrives', async () => {
  const { model, open } = setup();
  const opening = open('/a');
  expect(model.edit()).toBe('awaited');
  await opening;
  const { detail } = model;
  if (detail === null) throw new Error('no value');
  expect([model.isAwaited(detail), model.isAwaited(detail)]).toEqual([true, false]);
  expect([model.edit(), model.edit()]).toEqual(['begun', 'open']);
  // A different key that was opened meanwhile does not enter edit mode.
  const next = open('/b');
  model.edit();
  await Promise.all([next, open('/c')]);
  expect(model.isAwaited({ ...detail, key: utf8Encode('/c') })).toBe(false);
});

test('a chosen viewer applies to the folder, with content detection for values that it cannot show', async () => {
  const { model, open } = setup();
  await open('/a/1');
  expect([model.chosen, model.kind]).toEqual([null, 'json']);
  model.choose('hex');
  await open('/a/2');
  expect([model.chosen, model.kind]).toEqual(['hex', 'hex']);
  model.choose('protobuf');
  expect([model.chosen, model.kind]).toEqual([null, 'json']);
});

test('the draft of a Secret is masked until revealed, and is removed from the store', async () => {
  const secret = '{"apiVersion":"v1","kind":"Secret","metadata":{},"data":{"a":"YQ=="}}';
  const record = {
    key: utf8Encode('/a'),
    baseValue: utf8Encode(secret),
    baseModRevision: 5,
    mode: 'json' as const,
    text: secret.replace('YQ', 'Yg'),
    oneLine: false,
  };
  const { model, open, written, drafts, restore } = setup(async () => [record], secret);
  await restore();
  await open('/a');
  expect(model.isDraftMasked).toBe(true);
  model.revealedDraft = model.draft;
  expect(model.isDraftMasked).toBe(false);
  drafts.persist();
  drafts.dispose();
  expect(written).toEqual([null]);
});

test('stored drafts are restored after a reload, and an unreadable draft store is ignored', async () => {
  const record = {
    key: utf8Encode('/a'),
    baseValue: utf8Encode('{"a":1}'),
    baseModRevision: 4,
    mode: 'json' as const,
    text: '{"a":7}',
    oneLine: false,
  };
  const { model, open, restore } = setup(async () => [record]);
  expect(await restore()).toBe(1);
  await open('/a');
  expect([model.draft?.text, model.draft?.baseModRevision]).toEqual(['{"a":7}', 4]);
  const broken = setup(() => Promise.reject(new Error('no database')));
  expect(await broken.restore()).toBe(0);
});

test('a save that finishes after a change of user removes its draft from the new editor', async () => {
  const { fake, browser, model, open, drafts, restore } = setup();
  await restore();
  await open('/a');
  model.edit();
  const { draft } = model;
  if (draft === null) throw new Error('no draft');
  draft.type('{"a":2}');
  const { editor } = new KeyBrowser(fake.client, 'c1');
  const saving = new ChangeReview(fake.client, 'c1', browser.editor).save();
  void drafts.attach(editor);
  expect(editor.changed).toEqual([draft]);
  await saving;
  expect(editor.drafts).toEqual([]);
});
