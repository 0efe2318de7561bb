import { expect, it, onTestFinished, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { REOPEN_MS } from '#api/task.svelte.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import { typedBytes } from '#lib/bytes.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { FOLLOW_DELAY_MS, HIGHLIGHT_MS, LiveRows } from './live-rows.svelte.ts';

function row(name: string, modRevision: number): KeyRow {
  const key = typedBytes(name);
  return { key, modRevision, createRevision: 1, version: 1, lease: null, valueBytes: null };
}
const [A, C] = [row('a', 5), row('c', 6)];

function setup() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const fake = new FakeClient();
  const live = new LiveRows(fake.client, 'dev');
  live.followSpans([{ from: A.key, until: typedBytes('z'), limit: 2, rows: [A, C] }]);
  vi.advanceTimersByTime(FOLLOW_DELAY_MS);
  const stream = () => fake.lastStream('keys.follow');
  const send = (rows: KeyRow[], revision: number, count = rows.length) =>
    stream().push({ contents: [{ rows, count, revision }], isBehind: false });
  return { live, stream, send };
}

it('highlights only the changed row, and only once', () => {
  const { live, send } = setup();
  send([row('a', 7), C], 7);
  expect([live.isHighlighted(A.key), live.isHighlighted(C.key)]).toEqual([true, false]);
  vi.advanceTimersByTime(HIGHLIGHT_MS);
  send([row('a', 7), C], 8);
  expect([live.isHighlighted(A.key), live.current(A).modRevision]).toEqual([false, 7]);
});

it('shows a key as deleted until it is created again', () => {
  const { live, send } = setup();
  send([A, row('b', 7)], 8);
  expect([live.isDeleted(C), live.added, live.deleted]).toEqual([true, 1, 1]);
  expect(live.isDeleted(row('c', 9))).toBe(false);
  send([A, row('c', 9)], 10);
  expect([live.isDeleted(C), live.added, live.deleted]).toEqual([false, 0, 0]);
});

it('is behind, and reports no deletion, if the response ends before a row', () => {
  const { live, send } = setup();
  send([A, row('b', 7)], 900, 500);
  expect([live.isDeleted(C), live.state, live.added]).toEqual([false, 'behind', 498]);
});

it('takes the older rows of a restored cluster', () => {
  const { live, send } = setup();
  send([row('a', 2)], 2);
  expect([live.current(A).modRevision, live.isDeleted(C)]).toEqual([2, true]);
});

it('is lost from the end of its stream until the next response', () => {
  const { live, stream, send } = setup();
  stream().end(new ContractCallError('PermissionDenied', 'denied'));
  vi.advanceTimersByTime(REOPEN_MS);
  expect(live.state).toBe('lost');
  send([A, C], 6);
  expect(live.state).toBe('live');
});
