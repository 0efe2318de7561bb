import { describe, expect, test } from 'vitest';
import {
  LeaseGrantRequest,
  PutRequest,
  RangeResponse,
  TxnRequest,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import { PIECE_BYTES, protoToJson, protoToJsonPieces } from './from-proto.ts';
import { parseObjects } from './parse.ts';
import { messageOf } from './schema.ts';
import { jsonToProto } from './to-proto.ts';

const encode = (name: string, text: string) =>
  parseObjects(text).map((value) =>
    jsonToProto(messageOf(`etcdserverpb.${name}`), value, text.length),
  );

describe('a JSON request', () => {
  test('with long values and nested transactions is converted to the expected protobuf', () => {
    const value = Buffer.alloc(300, 'v');
    const put = { key: 'aw==', value: value.toString('base64'), lease: '-1', prevKv: true };
    const inner = { success: [{ request_put: put }], failure: [] };
    const text = JSON.stringify({
      compare: [{ result: 'NOT_EQUAL', target: 4, key: 'aw', lease: 7 }],
      success: [{ requestTxn: inner }, { requestTxn: inner }],
    });
    const [bytes = Buffer.alloc(0)] = encode('TxnRequest', text);
    const key = Buffer.from('k');
    const requestPut = {
      $case: 'requestPut' as const,
      value: { key, value, lease: -1n, prevKv: true },
    };
    const requestTxn = {
      $case: 'requestTxn' as const,
      value: { success: [{ request: requestPut }] },
    };
    expect(TxnRequest.decode(bytes)).toEqual(
      TxnRequest.fromPartial({
        compare: [{ result: 3, target: 4, key, targetUnion: { $case: 'lease', value: 7n } }],
        success: [{ request: requestTxn }, { request: requestTxn }],
      }),
    );
  });

  test.each([
    ['{"ID":7587862017439129348}', 7587862017439129348n],
    ['{"ID":-9223372036854775808}', -(2n ** 63n)],
    ['{"ID":"9223372036854775807"}', 2n ** 63n - 1n],
    ['{"ID":1e3,"x":"\\"7587862017439129348"}', 1000n],
  ])('%s keeps every digit of its 64-bit ID', (text, ID) => {
    const [bytes = Buffer.alloc(0)] = encode('LeaseGrantRequest', text);
    expect(LeaseGrantRequest.decode(bytes).ID).toBe(ID);
  });

  test.each([
    '{"ID":9223372036854775808}',
    '{"ID":"1x"}',
    '{"ID":""}',
    '{"ID":{}}',
    '[]',
    '{"ID":1',
    '{}}{',
  ])('%s is rejected', (text) => {
    expect(() => encode('LeaseGrantRequest', text)).toThrow(/ID|JSON/);
  });

  test.each(['0x10', '0b1', '', ' 5', 'Infinity'])('with %j as a number is rejected', (TTL) => {
    expect(() => encode('LeaseGrantRequest', JSON.stringify({ TTL }))).toThrow('TTL');
  });

  test.each([
    ['aGVsbG8=', 'hello'],
    ['aGVsbG8', 'hello'],
    ['aGVs\r\nbG8=\n', 'hello'],
    ['__-_', Buffer.from('ff ff bf'.replaceAll(' ', ''), 'hex').toString('latin1')],
    ['', ''],
  ])('with %j as bytes is decoded from base64', (key, expected) => {
    const [bytes = Buffer.alloc(0)] = encode('PutRequest', JSON.stringify({ key }));
    expect(PutRequest.decode(bytes).key.toString('latin1')).toBe(expected);
  });

  // Regression: these values were partly stored, and the rest was lost.
  test.each(['hello', 'a', '!!!!', 'YQ===', 'YQ=', 'YQ==YQ=='])(
    'with %j as bytes is rejected',
    (key) => {
      expect(() => encode('PutRequest', JSON.stringify({ key }))).toThrow('key');
    },
  );

  test('that sets two fields of a oneof is rejected', () => {
    const op = { request_put: { key: 'YQ==' }, requestRange: { key: 'YQ==' } };
    expect(() => encode('TxnRequest', JSON.stringify({ success: [op] }))).toThrow('already set');
    const compare = [{ key: 'YQ==', version: 1, value: 'YQ==' }];
    expect(() => encode('TxnRequest', JSON.stringify({ compare }))).toThrow('already set');
  });

  test('that is nested too deeply is rejected', () => {
    const text = `${'{"success":[{"requestTxn":'.repeat(5_000)}{}${'}]}'.repeat(5_000)}`;
    expect(() => encode('TxnRequest', text)).toThrow('nested');
  });
});

test('a JSON response omits zero values, and encodes 64-bit numbers as strings', () => {
  const header = { clusterId: 2n ** 64n - 1n, memberId: 1n, revision: 2 ** 50 };
  const kvs = [{ key: Buffer.from('a'), version: 1, lease: -5n }, { key: Buffer.from('b') }];
  const bytes = Buffer.from(
    RangeResponse.encode(RangeResponse.fromPartial({ header, kvs })).finish(),
  );
  expect(JSON.parse(protoToJson(messageOf('etcdserverpb.RangeResponse'), bytes))).toEqual({
    header: { cluster_id: '18446744073709551615', member_id: '1', revision: '1125899906842624' },
    kvs: [{ key: 'YQ==', version: '1', lease: '-5' }, { key: 'Yg==' }],
  });
});

test('a large nested response is converted in small pieces that add up to the same JSON', () => {
  const kvs = Array.from({ length: 900 }, (_, i) => ({
    key: Buffer.from(`${i}`),
    value: Buffer.alloc(1_000),
  }));
  const op = { response: { $case: 'responseRange' as const, value: { kvs, count: kvs.length } } };
  const bytes = Buffer.from(
    TxnResponse.encode(TxnResponse.create({ succeeded: true, responses: [op, op] })).finish(),
  );
  const type = messageOf('etcdserverpb.TxnResponse');
  const pieces = [...protoToJsonPieces(type, bytes)];
  expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThan(2 * PIECE_BYTES);
  expect(pieces.join('') === protoToJson(type, bytes)).toBe(true);
});
