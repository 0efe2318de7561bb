import { expect, it } from 'vitest';
import {
  Compare,
  KVService,
  RangeResponse,
  TxnRequest,
  WatchRequest,
  WatchService,
} from '#proto/etcd/rpc.ts';
import { decodeAs, decodeMessage } from './decode.ts';

const bytes = (text: string) => Buffer.from(text);
const plain = (text: string) => new Uint8Array(bytes(text));
const KVS = ['a', 'b'].map((key) => ({ key: bytes(key), value: bytes('value'), lease: -1n }));
const RESPONSE = RangeResponse.encode(RangeResponse.create({ kvs: KVS, count: 2 })).finish();

it('decodes IDs as hex, enums by name, packed fields and negative numbers', () => {
  const value = { key: bytes('k'), filters: [0, 1] as const, startRevision: -3, prevKv: true };
  const request = WatchRequest.create({
    requestUnion: { $case: 'createRequest', value: { ...value, filters: [...value.filters] } },
  });
  expect(
    decodeMessage(WatchService.watch.path, 'request', WatchRequest.encode(request).finish()),
  ).toEqual({
    create_request: {
      key: plain('k'),
      filters: ['NOPUT', 'NODELETE'],
      start_revision: -3,
      prev_kv: true,
    },
  });
  const compare = Compare.create({ target: 4, targetUnion: { $case: 'lease', value: -1n } });
  expect(decodeAs('etcdserverpb.Compare', Compare.encode(compare).finish())).toEqual({
    target: 'LEASE',
    lease: 'ffffffffffffffff',
  });
});

it('omits the zero values that a client sent explicitly', () => {
  const put = Uint8Array.of(0x0a, 1, 0x6b, 0x12, 0, 0x18, 0, 0x20, 0);
  expect(decodeMessage(KVService.put.path, 'request', put)).toEqual({ key: plain('k') });
});

it('decodes the start of a message, and never returns part of a value', () => {
  const cut = RESPONSE.subarray(0, Buffer.from(RESPONSE).lastIndexOf('value') + 2);
  expect(decodeMessage(KVService.range.path, 'response', cut)).toEqual({
    kvs: [
      { key: plain('a'), value: plain('value'), lease: 'ffffffffffffffff' },
      { key: plain('b'), value: { omitted_bytes: 5 } },
    ],
  });
});

it('accepts a message with any one byte changed, and any depth', () => {
  for (let at = 0; at < RESPONSE.length; at++) {
    for (let byte = 0; byte < 256; byte++) {
      expect(decodeAs('etcdserverpb.RangeResponse', RESPONSE.with(at, byte))).toBeTypeOf('object');
    }
  }
  let txn = TxnRequest.create();
  for (let i = 0; i < 200; i++) {
    txn = { compare: [], success: [{ request: { $case: 'requestTxn', value: txn } }], failure: [] };
  }
  const decoded = decodeAs('etcdserverpb.TxnRequest', TxnRequest.encode(txn).finish());
  expect(JSON.stringify(decoded)).toContain('omitted_bytes');
});
