// @module-tag integration
import { describe, expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { inFull } from '../../support/full.ts';
import type { History, KvOperation } from '../history.ts';
import { isKv, isSerializable } from './effects.ts';
import { checkHistory } from './index.ts';
import { checkLinearizable, searchKeys } from './linearizable.ts';
import { isLegal } from './testing/brute-force.ts';
import { emptyHistory, legalHistory } from './testing/histories.ts';
import { mutate } from './testing/mutate.ts';
import { Truth } from './truth.ts';

const shape = { operations: 200, keys: 3, clients: 5, unknownPercent: 10, watched: true };

describe('legal histories', () => {
  test.each([true, false])('of random clients pass (watched: %s)', (watched) => {
    for (let seed = 0; seed < 25; seed++) {
      const { history } = legalHistory({ ...shape, seed, watched });
      expect(checkHistory(history), `seed ${seed}`).toEqual([]);
    }
  });

  test('pass when most calls have no response, using the writes that members applied', () => {
    for (let seed = 0; seed < 25; seed++) {
      const unsure = { ...shape, keys: 1 + (seed % 3), unknownPercent: 80, watched: false };
      const { history } = legalHistory({ ...unsure, seed, applied: true });
      expect(checkHistory(history), `seed ${seed}`).toEqual([]);
    }
  });

  test('of 20,000 operations on 50 keys pass', inFull, () => {
    const big = { seed: 1, operations: 20_000, keys: 50, clients: 20, unknownPercent: 5 };
    const { history } = legalHistory({ ...big, watched: true });
    expect(checkHistory(history)).toEqual([]);
  });
});

const withOperations = (operations: KvOperation[]): History => ({ ...emptyHistory(), operations });
const check = (...operations: KvOperation[]) => {
  const history = withOperations(operations);
  return checkLinearizable(history, new Truth(history));
};
const rules = (...operations: KvOperation[]) => [
  ...new Set(check(...operations).map(({ rule }) => rule)),
];
const at = (id: number, invokedMs: number, returnedMs: number, key = 'a') => ({
  id,
  client: id,
  member: 'm0',
  key,
  invokedMs,
  returnedMs,
});
const lost = { ok: false, error: 'unknown', code: 'ClientTimeout' } as const;
const refused = { ok: false, error: 'definite', code: 'NoLeader' } as const;
const kv = (value: string, modRevision: number, createRevision = 2, version = 1, key = 'a') => ({
  key,
  value,
  modRevision,
  createRevision,
  version,
  lease: '0',
});

type Times = ReturnType<typeof at>;
const put = (times: Times, value: string, revision: number | typeof lost | typeof refused) =>
  ({
    ...times,
    kind: 'put',
    input: { value, lease: '0' },
    outcome: typeof revision === 'number' ? { ok: true, output: { revision } } : revision,
  }) satisfies KvOperation;
const get = (times: Times, revision: number, shown: ReturnType<typeof kv> | undefined) =>
  ({
    ...times,
    kind: 'get',
    input: { serializable: false, revision: 0 },
    outcome: { ok: true, output: { revision, kv: shown } },
  }) satisfies KvOperation;
const cas = (times: Times, expectedModRevision: number, revision: number, succeeded: boolean) =>
  ({
    ...times,
    kind: 'cas',
    input: { expectedModRevision, value: `v${times.id}` },
    outcome: { ok: true, output: { revision, succeeded, kv: undefined } },
  }) satisfies KvOperation;

describe('the linearizability oracle reports', () => {
  test('a read that misses an acknowledged write', () => {
    const write = put(at(1, 0, 10), 'x', 2);
    expect(rules(write, get(at(2, 20, 30), 1, undefined))).toEqual(['stale read', 'search']);
    expect(rules(write, get(at(2, 20, 30), 2, undefined))).toEqual(['response', 'search']);
    expect(rules(write, get(at(2, 5, 30), 1, undefined))).toEqual([]);
    expect(rules(write, get(at(2, 20, 30), 2, kv('x', 2)))).toEqual([]);
  });

  test('a read that returns older state than an earlier read', () => {
    const write = put(at(1, 0, 90), 'x', 2);
    const first = get(at(2, 10, 20), 2, kv('x', 2));
    expect(rules(write, first, get(at(3, 30, 40), 1, undefined))).toEqual(['stale read', 'search']);
  });

  test('two compare-and-swaps that both win', () => {
    const both = [cas(at(1, 0, 10), 0, 2, true), cas(at(2, 0, 10), 0, 3, true)];
    expect(rules(...both)).toEqual(['response', 'search']);
    expect(rules(cas(at(1, 0, 10), 0, 2, true), cas(at(2, 20, 30), 2, 3, true))).toEqual([]);
  });

  test('a compare-and-swap that loses although it should win', () => {
    expect(rules(cas(at(1, 0, 10), 0, 1, false))).toEqual(['response', 'search']);
  });

  test('a write with a lower revision than an earlier acknowledged write', () => {
    const writes = [put(at(1, 0, 10), 'x', 5), put(at(2, 20, 30, 'b'), 'y', 4)];
    expect(rules(...writes)).toEqual(['write order']);
  });

  test('a rejected write that took effect', () => {
    const write = put(at(1, 0, 10), 'x', refused);
    expect(rules(write, get(at(2, 20, 30), 2, kv('x', 2)))).toEqual(['response', 'search']);
    // A write without a response may take effect, even after its client gave up.
    const unsure = put(at(1, 0, 10), 'x', lost);
    expect(rules(unsure, get(at(2, 20, 30), 2, kv('x', 2)))).toEqual([]);
    expect(rules(unsure, get(at(2, 20, 30), 1, undefined))).toEqual([]);
  });

  test('a write without a response that takes effect twice', () => {
    const history = withOperations([put(at(1, 0, 10), 'x', lost), put(at(2, 20, 30), 'y', 3)]);
    const seen = [kv('x', 2), kv('y', 3, 2, 2), kv('x', 4, 2, 3)];
    const spec = { key: '\0', end: '\0', startRevision: 1, prevKv: false, noPut: false };
    const watch = {
      watchId: 1,
      client: 1,
      member: 'm0',
      startedMs: 0,
      createdMs: 1,
      createdRevision: 1,
      spec: { ...spec, noDelete: false, progressNotify: false },
      items: seen.map((one) => ({
        kind: 'events' as const,
        atMs: 40,
        revision: one.modRevision,
        fragment: false,
        events: [{ type: 'put' as const, kv: one, prevKv: undefined }],
      })),
      cancelled: true,
      settled: false,
    };
    history.watches = [watch];
    const found = checkLinearizable(history, new Truth(history)).map(({ rule }) => rule);
    expect(found).toContain('once');
    watch.items.pop();
    expect(checkLinearizable(history, new Truth(history))).toEqual([]);
    // Leaves a change that no client requested.
    history.operations.shift();
    const origins = checkLinearizable(history, new Truth(history)).map(({ rule }) => rule);
    expect(origins).toContain('origin');
  });

  describe('from the writes that members applied', () => {
    const check = (operations: KvOperation[], ...applied: [string, string?][]) => {
      const history = withOperations(operations);
      history.writes = applied.map(([type, value = ''], i) => ({
        atMs: 50 + i,
        revision: 2 + i,
        effects: [{ type: type as 'put' | 'delete', key: 'a', value, lease: '0' }],
      }));
      const found = checkLinearizable(history, new Truth(history));
      return [...new Set(found.map(({ rule }) => rule))];
    };
    const deletion = (id: number, invokedMs: number) =>
      ({
        ...at(id, invokedMs, 90),
        kind: 'delete',
        input: {},
        outcome: lost,
      }) satisfies KvOperation;

    test('an applied write that differs from the acknowledged one', () => {
      const write = put(at(1, 0, 60), 'x', 2);
      expect(check([write], ['put', 'x'])).toEqual([]);
      expect(check([write], ['put', 'y'])).toEqual(['applied']);
      expect(check([write], ['delete'])).toEqual(['applied']);
    });

    test('an applied deletion without a matching earlier request', () => {
      const writes = [put(at(1, 0, 60), 'x', 2), put(at(2, 0, 70), 'y', 4)];
      const twice: [string, string?][] = [['put', 'x'], ['delete'], ['put', 'y'], ['delete']];
      expect(check([...writes, deletion(3, 10), deletion(4, 20)], ...twice)).toEqual([]);
      // The deletion that was requested later can only have produced the last revision.
      expect(check([...writes, deletion(3, 52), deletion(4, 20)], ...twice)).toEqual([]);
      expect(check([...writes, deletion(3, 10)], ...twice)).toContain('origin');
      expect(check([...writes, deletion(3, 52), deletion(4, 52)], ...twice)).toContain('origin');
    });

    test('a read of a write that no member applied', () => {
      const unsure = put(at(1, 0, 10), 'x', lost);
      const seen = get(at(2, 60, 70), 2, kv('y', 2));
      expect(check([unsure, put(at(3, 0, 55), 'y', 2), seen], ['put', 'y'])).toEqual([]);
      const stale = get(at(4, 80, 90), 2, kv('x', 2));
      expect(check([unsure, put(at(3, 0, 55), 'y', 2), stale], ['put', 'y'])).toEqual([
        'response',
        'search',
      ]);
    });
  });

  test('a transaction over two keys that fails although both compares hold', () => {
    const txn = {
      ...at(3, 20, 30, ''),
      kind: 'txn',
      input: {
        compares: [
          { key: 'a', modRevision: 2 },
          { key: 'b', modRevision: 0 },
        ],
        success: [{ kind: 'delete', key: 'a' }],
        failure: [],
      },
      outcome: { ok: true, output: { revision: 2, succeeded: false, steps: [] } },
    } satisfies KvOperation;
    expect(rules(put(at(1, 0, 10), 'x', 2), txn)).toEqual(['response']);
    // Only the revision order detects this, because each key alone would allow the transaction to fail.
    expect(rules(put(at(1, 0, 10), 'x', 2), put(at(2, 11, 12, 'b'), 'y', 3), txn)).toEqual([
      'stale read',
      'response',
    ]);
  });

  test('a transaction whose read of the past shows another state', () => {
    const txn = (shown: ReturnType<typeof kv> | undefined): KvOperation => ({
      ...at(3, 30, 40, ''),
      kind: 'txn',
      input: { compares: [], success: [{ kind: 'get', key: 'a', revision: 2 }], failure: [] },
      outcome: {
        ok: true,
        output: { revision: 3, succeeded: true, steps: [{ kind: 'get', kv: shown }] },
      },
    });
    const writes = [put(at(1, 0, 10), 'x', 2), put(at(2, 11, 12), 'y', 3)];
    expect(rules(...writes, txn(kv('x', 2)))).toEqual([]);
    expect(rules(...writes, txn(kv('y', 3, 2, 2)))).toEqual(['response']);
    expect(rules(...writes, txn(undefined))).toEqual(['response']);
  });

  test('a range that shows one write of a transaction and not the other', () => {
    const txn = {
      ...at(1, 0, 10, ''),
      kind: 'txn',
      input: {
        compares: [],
        success: ['a', 'b'].map((key) => ({ kind: 'put', key, value: 'x', lease: '0' })),
        failure: [],
      },
      outcome: {
        ok: true,
        output: { revision: 2, succeeded: true, steps: [{ kind: 'put' }, { kind: 'put' }] },
      },
    } as KvOperation;
    const range = (...keys: string[]): KvOperation => ({
      ...at(2, 20, 30, 'a'),
      kind: 'range',
      input: { end: 'z', serializable: false, revision: 0 },
      outcome: {
        ok: true,
        output: {
          revision: 2,
          kvs: keys.map((key) => kv('x', 2, 2, 1, key)),
          count: keys.length,
        },
      },
    });
    expect(rules(txn, range('a', 'b'))).toEqual([]);
    expect(rules(txn, range('a'))).toEqual(['response', 'search']);
    expect(rules(txn, range('b', 'a'))).toEqual(['response']);
  });

  test('a violation with the smallest window of operations that shows it', () => {
    const before = Array.from({ length: 40 }, (_, i) =>
      put(at(i, 10 * i, 10 * i + 5), `v${i}`, i + 2),
    );
    const stale = get(at(90, 500, 510), 41, kv('v38', 40, 2, 39));
    const after = put(at(91, 600, 610), 'later', 42);
    const found = check(...before, stale, after).find(({ rule }) => rule === 'search');
    expect(found?.operations).toEqual([39, 90]);
    expect(found?.message).toContain('#39 client 39 at m0 [390 ms, 395 ms] put "a" value="v39"');
  });
});

test('the checker agrees with brute force on many small histories', inFull, () => {
  const random = seededRandom(11);
  const count = { legal: 0, illegal: 0, unsure: 0, unsureFound: 0, searched: 0 };
  for (let seed = 0; seed < 1_500; seed++) {
    const unknownPercent = seed % 2 === 0 ? 0 : 25;
    const small = { seed, operations: 3 + random.below(5), keys: 1 + random.below(2), clients: 3 };
    const { history } = legalHistory({ ...small, unknownPercent, watched: false });
    const original = history.operations.filter(isKv).filter((one) => !isSerializable(one));
    if (original.length === 0) continue;
    const operations = seed % 5 === 0 ? original : mutate(original, random);
    const mutant = withOperations(operations);
    const legal = isLegal(operations);
    const truth = new Truth(mutant);
    const found = checkHistory(mutant);
    const report = JSON.stringify({ seed, operations, found }, undefined, 1);
    if (seed % 5 === 0) expect(legal, report).toBe(true);
    if (legal) {
      count.legal++;
      expect(found, report).toEqual([]);
      continue;
    }
    const isSure = operations.every(({ outcome }) => outcome.ok || outcome.error === 'definite');
    if (isSure) {
      count.illegal++;
      expect(found.length, report).toBeGreaterThan(0);
      if (searchKeys(mutant, truth).length > 0) count.searched++;
    } else {
      count.unsure++;
      if (found.length > 0) count.unsureFound++;
    }
  }
  expect(count.legal).toBeGreaterThan(200);
  expect(count.illegal).toBeGreaterThan(200);
  expect(count.searched).toBeGreaterThan(count.illegal / 3);
  // Without a watch on all keys, a lost response hides which write made which revision, and so hides some violations.
  expect(count.unsureFound).toBeGreaterThan((count.unsure * 3) / 4);
});
