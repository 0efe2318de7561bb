import { describe, expect, test } from 'vitest';
import type { History, KvOperation, LeaseEvent, LeaseOperation, Operation } from '../history.ts';
import { checkLeases, EXPIRY_BOUND_MS } from './lease.ts';
import { emptyHistory } from './testing/histories.ts';
import { Truth } from './truth.ts';

const rules = (parts: Partial<History>) => {
  const history = { ...emptyHistory(), ...parts };
  const found = checkLeases(history, new Truth(history)).map(({ rule }) => rule);
  return [...new Set(found)];
};

let nextId = 1;
const call = (kind: LeaseOperation['kind'], invokedMs: number, output: object, over: object = {}) =>
  ({
    id: nextId++,
    kind,
    client: 0,
    member: 'm0',
    key: '',
    invokedMs,
    returnedMs: invokedMs + 100,
    input: { lease: '7', ttlSeconds: 5 },
    outcome: { ok: true, output: { revision: 1, ...output } },
    ...over,
  }) as Operation;
const lost = { outcome: { ok: false, error: 'unknown', code: 'ClientTimeout' } };
const grant = (atMs: number, over = {}) => call('leaseGrant', atMs, { ttlSeconds: 5 }, over);
const keepAlive = (atMs: number, ttlSeconds = 5, over = {}) =>
  call('leaseKeepAlive', atMs, { ttlSeconds }, over);
const revoke = (atMs: number, over = {}) => call('leaseRevoke', atMs, {}, over);
const timeToLive = (atMs: number, ttlSeconds: number) =>
  call('leaseTimeToLive', atMs, { ttlSeconds, grantedTtlSeconds: 5, keys: [] });
const gone = (atMs: number, over: Partial<LeaseEvent> = {}): LeaseEvent => ({
  lease: '7',
  kind: 'gone',
  atMs,
  revision: 1,
  ttlSeconds: 0,
  keys: [],
  ...over,
});

describe('the lease rule "never early"', () => {
  test.each<[string, Operation[], number, string[]]>([
    ['allows expiry one TTL after the grant', [grant(0)], 5_000, []],
    ['reports expiry before the TTL', [grant(0)], 4_900, ['never early']],
    ['allows expiry one TTL after a keep-alive', [grant(0), keepAlive(3_000)], 8_000, []],
    [
      'reports expiry less than one TTL after a keep-alive',
      [grant(0), keepAlive(3_000)],
      7_900,
      ['never early'],
    ],
    ['ignores a keep-alive that found no lease', [grant(0), keepAlive(4_990, 0)], 5_050, []],
    ['allows an early end after a revocation', [grant(0), revoke(1_000)], 1_050, []],
    [
      'allows an early end after a revocation with an unknown outcome',
      [grant(0), revoke(1_000, lost)],
      3_000,
      [],
    ],
    [
      'reports an end before the revocation was requested',
      [grant(0), revoke(2_000)],
      1_050,
      ['never early'],
    ],
  ])('%s', (_, operations, atMs, expected) => {
    expect(rules({ operations, leases: [gone(atMs)] })).toEqual(expected);
  });

  test('tolerates a fast clock within the declared drift', () => {
    const run = { operations: [grant(0)], leases: [gone(4_800)] };
    expect(rules(run)).toEqual(['never early']);
    expect(rules({ ...run, maxClockDrift: 0.05 })).toEqual([]);
  });
});

describe('the lease rule "eventually"', () => {
  const end = (atMs: number, leases: string[]) => ({
    final: { atMs, revision: 1, kvs: [], leases, hashes: [] },
  });
  const late = 5_100 + 1_000 + EXPIRY_BOUND_MS + 1;
  test('reports an unrenewed lease that outlasts the expiry bound', () => {
    expect(rules({ operations: [grant(0)], ...end(late, ['7']) })).toEqual(['eventually']);
    expect(rules({ operations: [grant(0)], ...end(late - 2, ['7']) })).toEqual([]);
    expect(rules({ operations: [grant(0)], ...end(late, []) })).toEqual([]);
    const kept = [grant(0), keepAlive(10_000)];
    expect(rules({ operations: kept, ...end(late, ['7']) })).toEqual([]);
    expect(rules({ operations: kept, ...end(late + 10_000, ['7']) })).toEqual(['eventually']);
  });

  test('allows a full TTL again after a leader change', () => {
    const leader = { atMs: 9_000, role: 'leader', term: 4, member: 'm1' };
    const observations = [leader] as unknown as History['observations'];
    expect(rules({ operations: [grant(0)], observations, ...end(late, ['7']) })).toEqual([]);
    const later = end(late + 9_000, ['7']);
    expect(rules({ operations: [grant(0)], observations, ...later })).toEqual(['eventually']);
  });
});

describe('the lease rule "dead"', () => {
  const ended = { leases: [gone(6_000)] };
  test.each<[string, Operation[], string[]]>([
    ['reports a keep-alive that revives an ended lease', [keepAlive(9_000)], ['dead']],
    ['allows a keep-alive that finds no lease', [keepAlive(9_000, 0)], []],
    ['reports a positive TTL for an ended lease', [timeToLive(9_000, 3)], ['dead']],
    ['allows a TTL of -1 for an ended lease', [timeToLive(9_000, -1)], []],
    ['allows a response that raced with the expiry', [timeToLive(6_100, 3)], []],
    ['allows a keep-alive after a new grant', [grant(8_000), keepAlive(9_000)], []],
    [
      'allows a keep-alive after a new grant with an unknown outcome',
      [grant(8_000, lost), keepAlive(9_000)],
      [],
    ],
  ])('%s', (_, operations, expected) => {
    expect(rules({ operations: [grant(0), ...operations], ...ended })).toEqual(expected);
  });

  test('treats an acknowledged revocation as the end of the lease', () => {
    const operations = [grant(0), revoke(1_000), keepAlive(3_000)];
    expect(rules({ operations })).toEqual(['dead']);
    expect(rules({ operations: [grant(0), revoke(1_000, lost), keepAlive(3_000)] })).toEqual([]);
  });
});

describe('the lease rule "alive"', () => {
  test.each<[string, Operation[], string[]]>([
    ['reports a failed keep-alive before the TTL', [grant(0), keepAlive(2_000, 0)], ['alive']],
    [
      'reports a lease that is not found before the TTL',
      [grant(0), timeToLive(2_000, -1)],
      ['alive'],
    ],
    ['allows a failed keep-alive after the TTL', [grant(0), keepAlive(5_100, 0)], []],
    [
      'allows a failed keep-alive after a possible revocation',
      [grant(0), revoke(1_000, lost), keepAlive(2_000, 0)],
      [],
    ],
    ['allows a failed keep-alive while the grant is in flight', [grant(0), keepAlive(50, 0)], []],
  ])('%s', (_, operations, expected) => expect(rules({ operations })).toEqual(expected));
});

describe('the lease rule "outlives"', () => {
  const put = (key: string, lease: string, revision: number): KvOperation => ({
    id: nextId++,
    kind: 'put',
    client: 1,
    member: 'm0',
    key,
    input: { value: 'v', lease },
    invokedMs: revision,
    returnedMs: revision + 1,
    outcome: { ok: true, output: { revision } },
  });
  const expired = (keys: string[], revision: number) => gone(9_000, { keys, revision });
  const attached = [grant(0), put('a', '7', 2), put('b', '7', 3), put('c', '0', 4)];

  test.each<[string, Operation[], LeaseEvent, string[]]>([
    ['accepts an expiry that deletes all attached keys', attached, expired(['a', 'b'], 5), []],
    ['reports an expiry that leaves one key', attached, expired(['a'], 5), ['outlives']],
    ['reports an expiry that leaves all keys', attached, expired([], 4), ['outlives']],
    [
      'reports an expiry that deletes an unattached key',
      attached,
      expired(['a', 'b', 'c'], 5),
      ['outlives'],
    ],
    [
      'reports an expiry that deletes a detached key',
      [...attached, put('a', '0', 5)],
      expired(['a', 'b'], 6),
      ['outlives'],
    ],
    [
      'reports a key attached after the expiry',
      [...attached, put('d', '7', 7)],
      expired(['a', 'b'], 5),
      ['outlives'],
    ],
  ])('%s', (_, operations, event, expected) => {
    expect(rules({ operations, leases: [event] })).toEqual(expected);
  });

  test('matches lease IDs regardless of zero padding', () => {
    const padded = [grant(0), put('a', '0007', 2)];
    expect(rules({ operations: padded, leases: [expired(['a'], 3)] })).toEqual([]);
    expect(rules({ operations: padded, leases: [expired([], 2)] })).toEqual(['outlives']);
  });

  test('reports a key in the final state whose lease does not exist', () => {
    const kv = { key: 'a', value: 'v', createRevision: 2, modRevision: 2, version: 1, lease: '7' };
    const end = (leases: string[]) => ({
      final: { atMs: 10, revision: 2, kvs: [kv], leases, hashes: [] },
    });
    expect(rules(end(['7']))).toEqual([]);
    expect(rules(end(['8']))).toEqual(['outlives']);
  });
});
