// @module-tag integration
import { expect, it, vi } from 'vitest';
import type { ChangeSearch } from '#common/changes/change-filter.ts';
import { ValueDecoder } from '../values/value-decoder.ts';
import type { HistorySource } from './events.ts';
import { MAX_PREVIOUS_READS, WindowSearch } from './window-search.ts';

type Write = [key: string, value: string];

/** Searches transactions from revision 2 on. Before them, every key has the value "initial". */
async function search(transactions: Write[][], wanted: ChangeSearch, limit = 100) {
  const window = new WindowSearch(await new ValueDecoder(null).createFilter(wanted), limit);
  for (const [index, writes] of transactions.entries()) {
    for (const [key, value] of writes) {
      const kv = { value: Buffer.from(value), version: key.startsWith('/beat/') ? 900 : 2 };
      window.add({ key: Buffer.from(key), kind: 'changed', revision: index + 2 }, kv);
    }
  }
  const range = vi.fn(async () => ({ kvs: [{ value: Buffer.from('initial') }] }));
  const source = { etcd: { range }, times: { clock: { nowMs: () => 0 } } };
  const result = await window.finish(
    source as unknown as HistorySource,
    new AbortController().signal,
  );
  const found = result.entries.map(
    ({ revision, changes }) => `${revision} ${Buffer.from(changes[0]?.key ?? [])}`,
  );
  return { ...result, found, reads: range.mock.calls.length };
}

const beats = (count: number, value = '1'): Write[][] =>
  Array.from({ length: count }, (_, i) => [[`/beat/${i % 600}`, value]]);
const HIDDEN = { words: [], hiddenPrefixes: [Buffer.from('/beat/')] };
const INCIDENT: Write[][] = [[['/flags/beta', 'on']], ...beats(1_200)];

it('finds a change behind hidden heartbeats without reading a value', async () => {
  expect(await search(INCIDENT, HIDDEN)).toMatchObject({
    found: ['2 /flags/beta'],
    lastDropped: undefined,
    unsearched: 0,
    reads: 0,
  });
});

it('reads the previous values of rarely written keys first, and counts the unread ones', async () => {
  expect(await search(INCIDENT, { words: ['BETA', 'initial'] })).toMatchObject({
    found: ['2 /flags/beta'],
    reads: MAX_PREVIOUS_READS,
    unsearched: 601 - MAX_PREVIOUS_READS,
  });
});

it.each([0, 100_000])(
  'finds the write that removed a word from a value with %i more bytes',
  async (size) => {
    const value = (plugins: object) => JSON.stringify({ note: '-'.repeat(size), plugins });
    const writes: Write[][] = [{ 'key-auth': {} }, {}, { cors: {} }].map((one) => [
      ['/route', value(one)],
    ]);
    expect(await search(writes, { words: ['key-auth'] })).toMatchObject({
      found: ['3 /route', '2 /route'],
      unsearched: 0,
    });
    expect((await search(writes, { words: ['initial'] })).found).toEqual(['2 /route']);
  },
);

it('counts no revision as unsearched for the previous value of a large one', async () => {
  const writes = beats(MAX_PREVIOUS_READS + 1, '-'.repeat(70_000));
  expect(await search(writes, { words: ['absent'] })).toMatchObject({ found: [], unsearched: 0 });
});

it('searches the summary of decoded values', async () => {
  const writes: Write[][] = [[['/tablet', '\x40\x02']], [['/tablet', '\x40\x01']]];
  expect((await search(writes, { words: ['8: 2 → 1'] })).found).toEqual(['3 /tablet']);
});

it('names a transaction by its matching key, and counts all its keys', async () => {
  const { found, entries } = await search([[...beats(70).flat(), ['/flags/beta', 'on']]], HIDDEN);
  expect([found, entries[0]?.counts.changed, entries[0]?.changes.length]).toEqual([
    ['2 /flags/beta'],
    71,
    50,
  ]);
});

it.each([[[]], [['alive']]])(
  'ends before the first entry that does not fit, for the words %j',
  async (words) => {
    expect(await search(beats(5, 'alive'), { words }, 2)).toMatchObject({
      found: ['6 /beat/4', '5 /beat/3'],
      lastDropped: 4,
    });
  },
);

it('leaves the oldest revisions unread if their values exceed its memory', async () => {
  const result = await search(beats(33, '-'.repeat(1024 * 1024)), { words: ['absent'] });
  expect(result).toMatchObject({ found: [], lastDropped: 3 });
});

it('merges the replays of two ranges, and keeps the newest revisions of both', async () => {
  const window = new WindowSearch(await new ValueDecoder(null).createFilter({ words: [] }), 10);
  const replay = (key: string, from: number, step: number) => {
    for (let revision = from; revision <= 100; revision += step) {
      const kv = { value: Buffer.alloc(0), version: 2 };
      window.add({ key: Buffer.from(key), kind: 'changed', revision }, kv);
    }
  };
  replay('/a/x', 2, 2);
  replay('/b/x', 3, 3);
  const source = { times: { clock: { nowMs: () => 0 } } } as unknown as HistorySource;
  const { entries, lastDropped } = await window.finish(source, new AbortController().signal);
  expect(entries.map(({ revision }) => revision)).toEqual([
    100, 99, 98, 96, 94, 93, 92, 90, 88, 87,
  ]);
  expect(entries.filter(({ changes }) => changes.length === 2)).toMatchObject([
    { revision: 96 },
    { revision: 90 },
  ]);
  expect(lastDropped).toBe(86);
});
