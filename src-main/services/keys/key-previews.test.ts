import { expect, test } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import { type RangeRequest, RangeResponse } from '#proto/etcd/rpc.ts';
import { previewKeys } from './key-previews.ts';

const LARGE = 430_000;
const SMALL = 100;
const repeat = (count: number, bytes: number): number[] => Array(count).fill(bytes);

/** Previews keys with values of these sizes. Returns the sizes that were previewed, and what the reads cost. */
async function preview(sizes: number[], mayStop: boolean, roundTripMs = 0, areAdjacent = false) {
  let [bytes, requests, rounds, inFlight] = [0, 0, 0, 0];
  const range = async ({ key = Buffer.of(0), rangeEnd }: Partial<RangeRequest>) => {
    requests++;
    if (inFlight++ === 0) rounds++;
    await Promise.resolve();
    inFlight--;
    const [first = 0] = key;
    const kvs = sizes.slice(first, (rangeEnd?.[0] ?? first) + 1).map((size, i) => {
      bytes += size;
      return { ...KeyValue.create(), key: Buffer.of(first + i), value: Buffer.alloc(size) };
    });
    return { ...RangeResponse.create(), kvs };
  };
  const txn = () => Promise.reject(new Error('adjacent keys need no transaction'));
  const values = { previews: async () => [{ kind: 'binary', label: '', text: '' } as const] };
  const keys = sizes.map((_, i) => Uint8Array.of(i));
  const input = { clusterId: 'c', keys, mayStop, areAdjacent };
  const { previews } = await previewKeys({ range, txn, roundTripMs }, values, input, {});
  return { previewed: previews.map((one) => one?.valueBytes), bytes, requests, rounds };
}

test('a screen of large values is read only until its third value', async () => {
  expectToCross('reads: large previews');
  const expected = { previewed: repeat(3, LARGE), bytes: 3 * LARGE };
  expect(await preview(repeat(30, LARGE), true)).toMatchObject(expected);
  expect(await preview(repeat(30, LARGE), true, 100)).toMatchObject(expected);
  expect(await preview(repeat(30, LARGE), true, 0, true)).toMatchObject(expected);
});

test('large values after small ones stop the reads of scattered keys on a nearby cluster', async () => {
  const { bytes } = await preview([...repeat(10, SMALL), ...repeat(20, LARGE)], true);
  expect(bytes).toBeLessThan(6 * LARGE);
});

test('two large values do not hide the small ones after them', async () => {
  const sizes = [1_500_000, 1_500_000, ...repeat(28, SMALL)];
  expect((await preview(sizes, true)).previewed).toEqual(sizes);
});

test('a screen of small values takes two round trips on a distant cluster', async () => {
  expectToCross('reads: distant cluster');
  const sizes = repeat(40, SMALL);
  expect(await preview(sizes, true, 100)).toMatchObject({ previewed: sizes, rounds: 2 });
});

test.each([0, 100])(
  'adjacent small values take four requests at a distance of %i ms',
  async (ms) => {
    const sizes = Array.from({ length: 40 }, (_, i) => SMALL + i);
    const expected = { previewed: sizes, requests: 4, rounds: 2 };
    expect(await preview(sizes, true, ms, true)).toMatchObject(expected);
  },
);

test('without mayStop, every value is read', async () => {
  expect((await preview(repeat(30, LARGE), false)).previewed).toEqual(repeat(30, LARGE));
});
