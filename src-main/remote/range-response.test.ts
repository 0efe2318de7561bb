import { describe, expect, it } from 'vitest';
import { KeyValue } from '#proto/etcd/kv.ts';
import { RangeResponse, ResponseHeader } from '#proto/etcd/rpc.ts';
import { RANGE } from './range-response.ts';

const decode = RANGE.responseDeserialize;
const header = { clusterId: 2n ** 64n - 1n, memberId: 7n, revision: 2 ** 40, raftTerm: 3 };
const kv = (key: string, more: Partial<KeyValue> = {}): KeyValue => ({
  key: Buffer.from(key),
  value: Buffer.from(`value of ${key}`),
  lease: 0n,
  createRevision: 1,
  modRevision: 2,
  version: 3,
  ...more,
});

describe('the RangeResponse decoder', () => {
  it('round-trips responses without loss', () => {
    const responses: Partial<RangeResponse>[] = [
      {},
      { header: { ...ResponseHeader.create(), ...header }, count: 3_000_000_000, more: true },
      {
        kvs: [
          kv('a'),
          KeyValue.create(),
          kv('b'.repeat(70_000)),
          kv('c', { value: Buffer.alloc(0) }),
        ],
      },
      { kvs: [127, 128, 2 ** 31, 2 ** 53 - 1].map((modRevision) => kv('r', { modRevision })) },
      {
        kvs: [1n, 127n, 128n, 2n ** 63n - 1n, -1n, -(2n ** 63n)].map((lease) => kv('l', { lease })),
      },
    ];
    for (const response of responses) {
      const bytes = Buffer.from(RangeResponse.encode(RangeResponse.fromPartial(response)).finish());
      expect(bytes.equals(RangeResponse.encode(decode(bytes)).finish())).toBe(true);
    }
  });

  it('skips unknown fields', () => {
    const known = Buffer.from(
      RangeResponse.encode(RangeResponse.fromPartial({ count: 5 })).finish(),
    );
    // Fields 15 to 18: a varint, a fixed64, a string and a fixed32.
    const unknown = [0x78, 0x96, 0x01, 0x81, 0x01, ...Array(8).fill(1), 0x8a, 0x01, 1, 65];
    const bytes = Buffer.from([...unknown, 0x95, 0x01, 1, 2, 3, 4, ...known]);
    expect(decode(bytes).count).toBe(5);
  });

  it('rejects a truncated response', () => {
    const bytes = Buffer.from(
      RangeResponse.encode(RangeResponse.fromPartial({ kvs: [kv('a')] })).finish(),
    );
    expect(() => decode(bytes.subarray(0, -3))).toThrow(/truncated/);
  });
});
