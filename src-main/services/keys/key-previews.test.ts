import { expect, test } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import { RangeResponse } from '#proto/etcd/rpc.ts';
import { previewKeys } from './key-previews.ts';

const LARGE = 430_000;
const SMALL = 100;
const repeat = (count: number, bytes: number): number[] => Array(count).fill(bytes);

/** Previews keys with values of these sizes. Returns the sizes that were previewed, and what the reads cost. */
async function preview(sizes: number[], mayStop: boolean, roundTripMs = 0) {
  let [bytes, rounds, inFlight] = [0, 0, 0];
  const range = async ({ key = Buffer.of(0) }: { key?: Buffer }) => {
    if (inFlight++ === 0) rounds++;
    await Promise.resolve();
    inFlight--;
    const value = Buffer.alloc(sizes[key[0] ?? 0] ?? 0);
    bytes += value.length;
    return { ...RangeResponse.create(), kvs: [{ ...KeyValue.create(), key, value }] };
  };
  const values = { previews: async () => [{ kind: 'binary', label: '', text: '' } as const] };
  const input = { clusterId: 'c', keys: sizes.map((_, i) => Uint8Array.of(i)), mayStop };
  const { previews } = await previewKeys({ range, roundTripMs }, values, input, {});
  return { previewed: previews.map((one) => one?.valueBytes), bytes, rounds };
}

test('a screen of large values is read only until its third value', async () => {
  expectToCross('reads: large previews');
  const expected = { previewed: repeat(3, LARGE), bytes: 3 * LARGE };
  expect(await preview(repeat(30, LARGE), true)).toMatchObject(expected);
  expect(await preview(repeat(30, LARGE), true, 100)).toMatchObject(expected);
});

test('large values after small ones stop the reads of a nearby cluster', async () => {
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

test('without mayStop, every value is read', async () => {
  expect((await preview(repeat(30, LARGE), false)).previewed).toEqual(repeat(30, LARGE));
});
