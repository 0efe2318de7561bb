import { expect, test } from 'vitest';
import type { LookUpLeases } from '#common/leases/deleted-leases.ts';
import { exportJsonLines, jsonLine } from './events/event-export.ts';
import { RATE_SECONDS, RateHistory } from './rate-history.svelte.ts';
import { event, target, utf8 } from './testing/bench.ts';
import { covers, isEveryKey, targetEnd, targetText } from './watch-target.ts';

test('an event is exported as a JSON line, with a binary value in valueBase64', () => {
  const lease = '7b';
  const put = event(12, { name: '/a\n', value: new Uint8Array([255, 0]), lease, receivedAtMs: 0 });
  expect(JSON.parse(jsonLine(put))).toEqual({
    type: 'put',
    key: '/a\n',
    valueBase64: '/wA=',
    modRevision: 12,
    createRevision: 12,
    version: 1,
    lease: '7b',
    receivedAt: '1970-01-01T00:00:00.000Z',
  });
  const removed = event(13, { type: 'delete', prevValue: utf8('was') });
  expect(JSON.parse(jsonLine(removed))).toEqual({
    type: 'delete',
    key: 'k13',
    prevValue: 'was',
    modRevision: 13,
    receivedAt: '1970-01-01T00:00:00.000Z',
  });
});

test('an export contains all events in order, and yields to the UI between chunks', async () => {
  let breaths = 0;
  const list = Array.from({ length: 1_200 }, (_, i) => event(i + 1));
  const { blob, count } = await exportJsonLines(
    list,
    { decodeAll: async () => [] },
    async () => [],
    async () => void breaths++,
  );
  const lines = (await blob.text()).trimEnd().split('\n');
  expect([count, lines.length, breaths]).toEqual([1_200, 1_200, 2]);
  expect(JSON.parse(lines[1_199] ?? '').modRevision).toBe(1_200);
});

test('an export names the lease of a deleted key, even if its state cannot be read', async () => {
  const removed = { ...event(13, { type: 'delete', prevValue: utf8('was') }), prevLease: '7b' };
  const exported = async (lookUp: LookUpLeases) => {
    const decoder = { decodeAll: async () => [] };
    const { blob } = await exportJsonLines([removed], decoder, lookUp, async () => {});
    return JSON.parse(await blob.text());
  };
  const known = await exported(async () => [
    { id: '7b', state: 'expired', hasOutlivedKey: false, renewedAtMs: 0 },
  ]);
  expect(known).toMatchObject({
    prevLease: '7b',
    leaseState: 'expired',
    leaseRenewedAt: '1970-01-01T00:00:00.000Z',
  });
  const unknown = await exported(() => Promise.reject(new Error('no leader')));
  expect([unknown.prevLease, unknown.leaseState, unknown.lease]).toEqual([
    '7b',
    undefined,
    undefined,
  ]);
});

test('a watch target covers only its keys and event type, and has a label', () => {
  const prefix = target('/a/');
  const range = target('b', { scope: 'range', rangeEnd: utf8('d') });
  const key = target('/a', { scope: 'key', only: 'put' });
  const sees = (t: typeof prefix, name: string, isDelete = false) =>
    covers(t, utf8(name), isDelete);
  expect([sees(prefix, '/a/x'), sees(prefix, '/a')]).toEqual([true, false]);
  expect(['a', 'b', 'c', 'cz', 'd'].map((name) => sees(range, name))).toEqual([
    false,
    true,
    true,
    true,
    false,
  ]);
  expect([sees(key, '/a'), sees(key, '/a', true), sees(key, '/a/')]).toEqual([true, false, false]);
  expect(targetEnd(target('z', { scope: 'range' }))).toEqual(Uint8Array.of(0));
  expect([isEveryKey(target('')), isEveryKey(prefix)]).toEqual([true, false]);
  expect([prefix, range, key, target('')].map((t) => targetText(t, 'all'))).toEqual([
    '/a/*',
    'b … d',
    '/a',
    'all',
  ]);
});

test('the rate history has one slot per second, with gaps while not watching', () => {
  const history = new RateHistory(10_000);
  history.tick(10_000, true);
  history.add(10_900, 3, false);
  history.tick(11_000, true);
  history.add(12_100, 5, false);
  history.tick(14_000, false);
  expect(history.seconds).toHaveLength(RATE_SECONDS);
  expect(history.seconds.slice(-4)).toEqual([3, 0, 5, null]);
  history.tick(14_000 + 500_000, true);
  expect(new Set(history.seconds)).toEqual(new Set([0]));
});
