import { expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { utf8Encode as bytes } from '#lib/bytes.ts';
import { FakeClient } from '#testing/fake-client.ts';
import type { Draft } from '../detail/drafts/draft.svelte.ts';
import { Editor } from '../detail/drafts/editor.svelte.ts';
import { ChangeReview } from './change-review.svelte.ts';

const detailOf = (key: string) =>
  ({ key: bytes(key), value: bytes('old'), modRevision: 5 }) as KeyDetail;

/** Edits the keys a, b and c. */
function setup() {
  const fake = new FakeClient();
  const editor = new Editor(fake.client, 'dev');
  for (const key of 'abc') editor.begin(detailOf(key))?.type(`new ${key}`);
  return { fake, editor, review: new ChangeReview(fake.client, 'dev', editor) };
}

test('a split save drops the saved drafts, and marks only those whose outcome is unknown', async () => {
  const { fake, editor, review } = setup();
  const stop = { kind: 'unknown', count: 1, error: { code: 'Timeout', message: 'lost' } } as const;
  fake.answer('keys.putAll', () => ({ revisions: [6], transactions: 1, stop }));
  await review.save(editor.changed, { maySplit: true });
  expect(review.savedKeys).toEqual([bytes('a')]);
  expect(editor.changed).toMatchObject([
    { text: 'new b', mayBeSaved: true },
    { text: 'new c', mayBeSaved: false },
  ]);
});

test.each([
  ['Unavailable', 'notApplied', 'failed'],
  ['Cancelled', 'notApplied', 'failed'],
  ['Cancelled', 'unknown', 'unknown'],
  ['NoLeader', 'unknown', 'unknown'],
] as const)(
  'a call that ends with %s as %s is %s, and keeps every draft',
  async (code, outcome, kind) => {
    const { fake, editor, review } = setup();
    fake.answer('keys.putAll', () =>
      Promise.reject(ContractCallError.from({ code, message: code, outcome })),
    );
    await review.save();
    expect([review.stop?.kind, editor.changed.length]).toEqual([kind, 3]);
  },
);

test('a draft is stored with an unknown outcome while it is being saved', async () => {
  const { fake, editor, review } = setup();
  const stored = () => editor.changed.map((draft) => draft.record().mayBeSaved === true);
  fake.answer('keys.putAll', () =>
    Promise.reject(
      new ContractCallError('PermissionDenied', 'no', null, { outcome: 'notApplied' }),
    ),
  );
  const saving = review.save();
  expect(stored()).toEqual([true, true, true]);
  await saving;
  expect(stored()).toEqual([false, false, false]);
});

test('one change can be saved alone, guarded by its revision and value', async () => {
  const { fake, editor, review } = setup();
  fake.answer('keys.putAll', () => ({ revisions: [6], transactions: 1, stop: null }));
  await editor.observe(editor.changed[0] as Draft, null);
  expect(await review.save()).toBeNull();
  await review.save(editor.changed.slice(1, 2));
  expect(fake.lastCall('keys.putAll').input).toMatchObject({
    changes: [{ value: bytes('new b'), expectModRevision: 5, expectValue: bytes('old') }],
  });
  expect(editor.changed.map(({ text }) => text)).toEqual(['new a', 'new c']);
});

test('a conflict that only the save detects is shown on its draft', async () => {
  const { fake, editor, review } = setup();
  const stop = { kind: 'conflict' as const, keys: [bytes('b')] };
  fake.answer('keys.putAll', () => ({ revisions: [], transactions: 0, stop }));
  fake.answer('keys.get', () => ({ ...detailOf('b'), modRevision: 9 }));
  await review.save();
  const conflicts = editor.changed.map(({ conflict }) => conflict?.theirs?.modRevision);
  expect(conflicts).toEqual([undefined, 9, undefined]);
});

test('a save keeps the text and the deletion that were entered while it ran', async () => {
  const { fake, editor, review } = setup();
  const saving = review.save();
  await expect.poll(() => fake.calls.at(-1)?.name).toBe('keys.putAll');
  editor.of(bytes('a'))?.type('new a and more');
  editor.deleteLater([detailOf('b')]);
  // The watch reports the draft's own write before the response arrives.
  await editor.observe(editor.changed[0] as Draft, {
    ...detailOf('a'),
    value: bytes('new a'),
    modRevision: 6,
  });
  fake.lastCall('keys.putAll').resolve({ revisions: [6, 6, 6], transactions: 1, stop: null });
  await saving;
  expect(editor.changed).toMatchObject([
    { text: 'new a and more', baseModRevision: 6, conflict: null },
    { deleteAt: 6, conflict: null },
  ]);
});

test('an invalid draft prevents the entire save', async () => {
  const { editor, review } = setup();
  editor.begin(detailOf('d'), 'hex')?.type('zz');
  expect(await review.save()).toBeNull();
});

test('cancelling a deletion brings back the edit, or leaves no draft', () => {
  const { editor } = setup();
  editor.deleteLater([detailOf('a'), detailOf('d')]);
  expect(editor.changed.map(({ change }) => change)).toEqual(['delete', 'edit', 'edit', 'delete']);
  for (const key of 'ad') editor.cancelDeletion(bytes(key));
  expect(editor.drafts.map(({ text }) => text)).toEqual(['new a', 'new b', 'new c']);
});
