// @module-tag integration
import { describe, expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import {
  type Compare,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
  TxnRequest,
} from '#proto/etcd/rpc.ts';
import {
  checkDeleteRangeSize,
  checkPut,
  checkPutSize,
  checkRange,
  checkTxn,
  checkTxnSize,
  MAX_TXN_DEPTH,
} from './checks.ts';

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');

const put = (key: string): RequestOp => ({
  request: { $case: 'requestPut', value: PutRequest.fromPartial({ key: bytes(key) }) },
});
const del = (key: string, end = ''): RequestOp => ({
  request: {
    $case: 'requestDeleteRange',
    value: DeleteRangeRequest.fromPartial({ key: bytes(key), rangeEnd: bytes(end) }),
  },
});
const txn = (success: RequestOp[], failure: RequestOp[] = []): TxnRequest => ({
  compare: [],
  success,
  failure,
});
function deepTxn(depth: number): TxnRequest {
  let request = txn([]);
  for (let i = 1; i < depth; i++) {
    request = txn([{ request: { $case: 'requestTxn', value: request } }]);
  }
  return request;
}
const nested = (success: RequestOp[], failure: RequestOp[] = []): RequestOp => ({
  request: { $case: 'requestTxn', value: txn(success, failure) },
});

/** Returns the error code that `check` throws, or undefined if it passes. */
function codeOf(check: () => void): unknown {
  try {
    check();
    return undefined;
  } catch (error) {
    return (error as { code?: unknown }).code;
  }
}

describe('request validation', () => {
  it('rejects a range with an empty key or an unknown sort option', () => {
    const range = (partial: object) => RangeRequest.fromPartial({ key: bytes('a'), ...partial });
    expect(codeOf(() => checkRange(range({})))).toBeUndefined();
    expect(codeOf(() => checkRange(range({ key: bytes('') })))).toBe('EmptyKey');
    expect(codeOf(() => checkRange(range({ sortOrder: 3 })))).toBe('InvalidSortOption');
    expect(codeOf(() => checkRange(range({ sortTarget: 5 })))).toBe('InvalidSortOption');
  });

  it('rejects a put that both sets and ignores its value or lease', () => {
    const check = (partial: object) =>
      codeOf(() => checkPut(PutRequest.fromPartial({ key: bytes('a'), ...partial })));
    expect(check({ ignoreValue: true, ignoreLease: true })).toBeUndefined();
    expect(check({ ignoreValue: true, value: bytes('x') })).toBe('ValueProvided');
    expect(check({ ignoreLease: true, lease: 1n })).toBe('LeaseProvided');
  });
});

describe('the duplicate key check of a transaction', () => {
  it.each([
    ['accepts puts of different keys', txn([put('a'), put('b')]), undefined],
    ['accepts a put of the same key in each branch', txn([put('a')], [put('a')]), undefined],
    ['rejects two puts of one key', txn([put('a'), put('a')]), 'DuplicateKey'],
    ['rejects two puts in the failure branch', txn([], [put('a'), put('a')]), 'DuplicateKey'],
    ['rejects a put and a delete of one key', txn([del('a'), put('a')]), 'DuplicateKey'],
    ['accepts a put next to a deleted key', txn([del('a'), put('a\0')]), undefined],
    ['rejects a put in a deleted range', txn([put('b'), del('a', 'c')]), 'DuplicateKey'],
    ['accepts a put at the end of a deleted range', txn([put('c'), del('a', 'c')]), undefined],
    [
      'rejects a put at the start of a deleted range',
      txn([put('a'), del('a', 'c')]),
      'DuplicateKey',
    ],
    ['accepts a put in an open-ended deleted range', txn([put('\xff'), del('a', '\0')]), undefined],
    ['accepts a put below an open-ended range', txn([put('A'), del('a', '\0')]), undefined],
    ['accepts overlapping deletes', txn([del('a', 'c'), del('b')]), undefined],
    ['accepts keys that differ in a high byte', txn([put('\xc3'), put('\xc4')]), undefined],
    [
      'accepts a put in both branches of a nested txn',
      txn([nested([put('a')], [put('a')])]),
      undefined,
    ],
    [
      'rejects puts by two nested txns',
      txn([nested([put('a')]), nested([], [put('a')])]),
      'DuplicateKey',
    ],
    ['rejects a put and a nested put', txn([put('a'), nested([], [put('a')])]), 'DuplicateKey'],
    ['rejects a put and a nested delete', txn([put('a'), nested([del('a', 'b')])]), 'DuplicateKey'],
    ['rejects a delete and a nested put', txn([del('a'), nested([], [put('a')])]), 'DuplicateKey'],
    [
      'rejects a delete and a put in both branches of a nested txn',
      txn([del('a'), nested([put('a')], [put('a')])]),
      'DuplicateKey',
    ],
    [
      'rejects a nested delete and a later nested put',
      txn([nested([del('a')]), nested([put('a')])]),
      'DuplicateKey',
    ],
    [
      'rejects a put and a doubly nested put',
      txn([nested([nested([put('a')])]), put('a')]),
      'DuplicateKey',
    ],
  ])('%s', (_, request, expected) => {
    expect(codeOf(() => checkTxn(request, 128))).toBe(expected);
  });

  it('limits the operations along one path, not their total', () => {
    const four = Array.from({ length: 4 }, (_, i) => put(`k${i}`));
    expect(codeOf(() => checkTxn(txn(four, four), 4))).toBeUndefined();
    expect(codeOf(() => checkTxn(txn(four), 3))).toBe('TooManyOps');
    expect(codeOf(() => checkTxn(txn([nested(four)]), 5))).toBeUndefined();
    expect(codeOf(() => checkTxn(txn([nested(four)]), 4))).toBe('TooManyOps');
    const compare = Array.from({ length: 5 }, () => ({ key: bytes('a') }) as Compare);
    expect(codeOf(() => checkTxn({ ...txn([]), compare }, 4))).toBe('TooManyOps');
  });
});

describe('the request size check', () => {
  const encodedLimit = 4096;

  it('is exact near the limit', () => {
    const request = (length: number) =>
      PutRequest.fromPartial({ key: bytes('key'), value: Buffer.alloc(length) });
    const fits = (length: number) =>
      codeOf(() => checkPutSize(request(length), encodedLimit)) === undefined;
    let largest = 0;
    for (let length = encodedLimit - 200; length <= encodedLimit; length++) {
      if (fits(length)) largest = length;
    }
    const encoded = PutRequest.encode(request(largest)).finish().length;
    expect(encoded).toBeLessThanOrEqual(encodedLimit);
    expect(encoded).toBeGreaterThan(encodedLimit - 32);
  });

  it('never underestimates the size of a random request', () => {
    const random = seededRandom(7);
    const text = () => Buffer.alloc(random.below(700));
    const op = (depth: number): RequestOp => {
      switch (random.below(depth > 2 ? 3 : 4)) {
        case 0:
          return { request: { $case: 'requestPut', value: randomPut() } };
        case 1:
          return { request: { $case: 'requestDeleteRange', value: randomDelete() } };
        case 2: {
          const value = RangeRequest.fromPartial({
            key: text(),
            rangeEnd: text(),
            limit: 2 ** 50,
            revision: 2 ** 50,
            serializable: true,
            minModRevision: 2 ** 50,
            maxModRevision: 2 ** 50,
            minCreateRevision: 2 ** 50,
            maxCreateRevision: 2 ** 50,
          });
          return { request: { $case: 'requestRange', value } };
        }
        default:
          return { request: { $case: 'requestTxn', value: randomTxn(depth + 1) } };
      }
    };
    const randomPut = () =>
      PutRequest.fromPartial({
        key: text(),
        value: text(),
        lease: -1n,
        prevKv: true,
        ignoreLease: true,
        ignoreValue: true,
      });
    const randomDelete = () =>
      DeleteRangeRequest.fromPartial({ key: text(), rangeEnd: text(), prevKv: true });
    const ops = (depth: number) => Array.from({ length: random.below(4) }, () => op(depth));
    const compares = () =>
      Array.from({ length: random.below(3) }, () => ({
        key: text(),
        rangeEnd: text(),
        target: 3 as const,
        result: 3 as const,
        targetUnion: { $case: 'value' as const, value: text() },
      }));
    const randomTxn = (depth: number): TxnRequest => ({
      compare: compares(),
      success: ops(depth),
      failure: ops(depth),
    });
    let refused = 0;
    for (let i = 0; i < 2000; i++) {
      const [request, size] = [randomTxn(0), checkTxnSize] as const;
      const bytesOf = TxnRequest.encode(request).finish().length;
      const responses = [
        [bytesOf, codeOf(() => size(request, encodedLimit))] as const,
        ...[randomPut()].map((value) => {
          const length = PutRequest.encode(value).finish().length;
          return [length, codeOf(() => checkPutSize(value, 700))] as const;
        }),
        ...[randomDelete()].map((value) => {
          const length = DeleteRangeRequest.encode(value).finish().length;
          return [length, codeOf(() => checkDeleteRangeSize(value, 700))] as const;
        }),
      ];
      responses.forEach(([length, code], index) => {
        const limit = index === 0 ? encodedLimit : 700;
        if (length > limit) expect(code).toBe('RequestTooLarge');
        if (length + 64 < limit) expect(code).toBeUndefined();
        if (code !== undefined) refused++;
      });
    }
    expect(refused).toBeGreaterThan(100);
  });
});

it('limits the depth of a transaction', () => {
  const check = (depth: number) => codeOf(() => checkTxn(deepTxn(depth), 1_000));
  expect([check(MAX_TXN_DEPTH), check(MAX_TXN_DEPTH + 1)]).toEqual([undefined, 'TooManyOps']);
});
