import { expect, onTestFinished, test, vi } from 'vitest';
import type { KeyRow } from '#contract/keys/rows.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { BATCH_KEYS, DELAY_MS, KeyPreviews } from './key-previews.svelte.ts';

const PREVIEW = { valueBytes: 1, preview: { kind: 'text', label: '', text: 'v' } } as const;
const ROWS = Array.from(
  { length: BATCH_KEYS + 5 },
  (_, i) => ({ key: Uint8Array.of(i), modRevision: 2 }) as KeyRow,
);

test('the rows after a stop are skipped until the user requests them', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const fake = new FakeClient();
  fake.answer('keys.previews', ({ keys, mayStop }) => ({
    previews: keys.slice(0, mayStop ? 3 : undefined).map(() => PREVIEW),
  }));
  const previews = new KeyPreviews(fake.client, 'c1');
  const show = async () => {
    previews.load(ROWS, null, '');
    await vi.runAllTimersAsync();
    return ROWS.filter((row) => previews.of(row) !== null).length;
  };
  expect([await show(), await show(), fake.calls.length]).toEqual([3, 3, 1]);
  expect(ROWS.filter((row) => previews.isSkipped(row))).toEqual(ROWS.slice(3));

  previews.readSkipped();
  expect(await show()).toBe(ROWS.length);
  expect(ROWS.some((row) => previews.isSkipped(row))).toBe(false);
});

test.each([0, 3 * DELAY_MS])(
  'new rows are read immediately, and rows that scroll past are not, if a read takes %i ms',
  async (readMs) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const fake = new FakeClient();
    const read: number[] = [];
    fake.answer('keys.previews', async ({ keys }) => {
      read.push(...keys.flatMap((key) => [...key]));
      await new Promise((resolve) => setTimeout(resolve, readMs));
      return { previews: keys.map(() => PREVIEW) };
    });
    const previews = new KeyPreviews(fake.client, 'c1');
    for (let row = 0; row < 20; row++) {
      previews.load(ROWS.slice(row, row + 1), null, '');
      expect(read).toEqual([0]);
      await vi.advanceTimersByTimeAsync(DELAY_MS - 1);
    }
    await vi.runAllTimersAsync();
    expect(read).toEqual([0, 19]);
  },
);

test.each([
  [10, 10],
  [10 * DELAY_MS, DELAY_MS],
])('a read of %i ms holds back the rest of a listing for %i ms', async (readMs, heldMs) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const fake = new FakeClient();
  fake.answer('keys.previews', async () => {
    await new Promise((resolve) => setTimeout(resolve, readMs));
    return { previews: [PREVIEW] };
  });
  const previews = new KeyPreviews(fake.client, 'c1');
  const resume = vi.fn();
  previews.load(ROWS.slice(0, 1), null, '');
  void previews.whenRead().then(resume);
  await vi.advanceTimersByTimeAsync(heldMs - 1);
  expect(resume).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(resume).toHaveBeenCalled();
});

test.each([
  { wanted: 'other rows of a new search', search: 'b', from: 2, to: 4, isCancelled: true },
  { wanted: 'some of its rows for a new search', search: 'b', from: 1, to: 3, isCancelled: false },
  { wanted: 'no rows yet for a new search', search: 'b', from: 0, to: 0, isCancelled: false },
  { wanted: 'other rows of the same search', search: 'a', from: 2, to: 4, isCancelled: false },
])(
  'a slow read is cancelled ($isCancelled) by $wanted',
  async ({ search, from, to, isCancelled }) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const fake = new FakeClient();
    fake.answer('keys.previews', async ({ keys }) => {
      await new Promise((resolve) => setTimeout(resolve, 10 * DELAY_MS));
      return { previews: keys.map(() => PREVIEW) };
    });
    const previews = new KeyPreviews(fake.client, 'c1');
    const rows = ROWS.slice(from, to);
    previews.load(ROWS.slice(0, 2), null, 'a');
    previews.load(rows, null, search);
    expect(fake.calls.map(({ signal }) => signal?.aborted)).toEqual(
      isCancelled ? [true, false] : [false],
    );
    await vi.runAllTimersAsync();
    expect(rows.map((row) => previews.of(row))).toEqual(rows.map(() => PREVIEW));
  },
);

test('a new search waits for a read of large values that the user has requested', () => {
  const fake = new FakeClient();
  const previews = new KeyPreviews(fake.client, 'c1');
  onTestFinished(() => previews.dispose());
  previews.readSkipped();
  previews.load(ROWS.slice(0, 2), null, 'a');
  previews.load(ROWS.slice(2, 4), null, 'b');
  expect(fake.calls.map(({ signal }) => signal?.aborted)).toEqual([false]);
});

test('keys are declared adjacent only if no row between them has been read', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const fake = new FakeClient();
  fake.answer('keys.previews', ({ keys }) => ({ previews: keys.map(() => PREVIEW) }));
  const previews = new KeyPreviews(fake.client, 'c1');
  const show = async (from: number, to: number, areAdjacent: boolean) => {
    previews.load(ROWS.slice(from, to), null, '', areAdjacent);
    await vi.runAllTimersAsync();
    return fake.lastCall('keys.previews').input;
  };
  expect(await show(5, 10, true)).toMatchObject({ areAdjacent: true });
  expect(await show(7, 15, true)).toMatchObject({ areAdjacent: true });
  expect(await show(0, 20, true)).toMatchObject({ areAdjacent: false });
  expect(await show(20, 30, false)).toMatchObject({ areAdjacent: false });
});
