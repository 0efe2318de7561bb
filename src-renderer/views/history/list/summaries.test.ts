import { expect, it } from 'vitest';
import type { HistoryEntry, ValueSummary } from '#contract/history/history.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { MAX_BATCH_BYTES, Summaries } from './summaries.svelte.ts';

function entry(revision: number, more: Partial<HistoryEntry> = {}, key = '/a'): HistoryEntry {
  const changes = [{ key: utf8Encode(key), kind: 'changed', revision } as const];
  const counts = { created: 0, changed: 1, deleted: 0 };
  return { revision, counts, changes, summary: null, atMs: null, ...more };
}

const summary = (right: string) => ({ right }) as ValueSummary;

it('reads each summary once, and large values in separate calls', async () => {
  const batches: number[][] = [];
  const summaries = new Summaries(async (changes) => {
    batches.push(changes.map(({ revision }) => revision));
    return changes.map(() => null);
  });
  const large = { valueBytes: MAX_BATCH_BYTES * 0.9 };
  await summaries.load([entry(9, large), entry(8, large), entry(7), entry(6)]);
  await summaries.load([entry(7), entry(6), entry(5)]);
  expect(batches).toEqual([[9], [8, 7, 6], [5]]);
});

it('shows an earlier summary only for the same key, and only until it has been read again', async () => {
  const earlier = [entry(9, { summary: summary('old') })];
  const summaries = new Summaries(async () => [summary('new')], earlier);
  expect(summaries.addTo(entry(9)).summary?.right).toBe('old');
  expect(summaries.addTo(entry(9, {}, '/restored')).summary).toBeNull();
  await summaries.load([entry(9)]);
  expect(summaries.addTo(entry(9)).summary?.right).toBe('new');
});

it('reports a failed read, and repeats it with the next load', async () => {
  const failure = new Error('no leader');
  const responses = [() => Promise.reject(failure), async () => [summary('new')]];
  const summaries = new Summaries(async () => responses.shift()?.() ?? []);
  await summaries.load([entry(9)]);
  expect([summaries.error, summaries.isReading]).toEqual([failure, false]);
  await summaries.load([entry(9)]);
  expect([summaries.error, summaries.addTo(entry(9)).summary?.right]).toEqual([null, 'new']);
});
