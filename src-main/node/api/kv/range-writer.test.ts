import { expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { RangeResponse } from '#proto/etcd/rpc.ts';
import { CURRENT_BYTES, writeVersion } from '../../storage/schema/current.ts';
import { HeaderWriter } from '../header-writer.ts';
import { RangeWriter } from './range-writer.ts';

const random = seededRandom(5);
const SIZES = [1, 16, 127, 128, 300, 16_383, 16_384];
const NUMBERS = [1, 127, 128, 2 ** 31, 2 ** 32, 2 ** 35 + 1, 2 ** 53 - 1];
const LEASES = [0n, 0n, 1n, 127n, 2n ** 31n, 2n ** 32n, 2n ** 35n, 2n ** 62n, -1n, -(2n ** 63n)];

function pick<T>(list: readonly T[]): T {
  return list[random.below(list.length)] as T;
}

function pair() {
  return {
    key: Buffer.alloc(pick(SIZES), random.below(256)),
    createRevision: pick(NUMBERS),
    modRevision: pick(NUMBERS),
    version: pick(NUMBERS),
    value: Buffer.alloc(pick([0, ...SIZES]), random.below(256)),
    lease: pick(LEASES),
  };
}

test('encodes a range response like the generated codec, whatever the size of the previous one', () => {
  const writer = new RangeWriter(new HeaderWriter());
  for (const keys of [0, 1, 400, 3, 500, 40, 2]) {
    const header = { clusterId: 1n, memberId: 2n, revision: pick(NUMBERS), raftTerm: 3 };
    const kvs = Array.from({ length: keys }, pair);
    const more = keys % 2 === 0;
    writer.begin(header);
    for (const { key, value, ...numbers } of kvs) {
      const version = Buffer.alloc(CURRENT_BYTES + value.length);
      writeVersion(version, 0, { ...numbers, sub: 0 }, value);
      writer.add(key, version, version, CURRENT_BYTES);
    }
    const { bytes, pairs } = writer.finish({ more, count: 10 * keys });
    const expected = RangeResponse.encode({ header, kvs, more, count: 10 * keys }).finish();
    expect(pairs).toBe(keys);
    expect(bytes.equals(expected)).toBe(true);
  }
});

test.each([1, 127, 128, 20_000])('finds a key of %i bytes in encoded pairs', (length) => {
  const writer = new RangeWriter(new HeaderWriter());
  const key = Buffer.alloc(length, 0xfe);
  const row = Buffer.alloc(CURRENT_BYTES);
  writer.add(Buffer.from('first'), row, row, 0);
  const offset = writer.length;
  writer.add(key, row, row, 0);
  expect(writer.keyAt(writer.copy(), offset)).toBe(key.toString('latin1'));
});
