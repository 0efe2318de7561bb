import { describe, expect, it } from 'vitest';
import type { SnapshotInfo } from '#contract/snapshots/info.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { parseScope, scopeParams } from '#lib/scope-param.ts';
import { summary } from '#testing/fake-client.ts';
import { Marks } from './marks.ts';
import { requestOf } from './request.ts';
import { type History, startOf, timeOf } from './since.ts';
import { Visits } from './visits.ts';

const MINUTE_MS = 60_000;
const sample = (minute: number, revision: number) => ({ atMs: minute * MINUTE_MS, revision });

describe('the start of Changes', () => {
  const timeline = [sample(10, 5_000), sample(19, 5_100), sample(20, 5_200), sample(30, 5_300)];
  const start = (since: string, compactedAt: number, more: Partial<History> = {}) => {
    const history = { bounds: { compactedAt, newest: 5_300 }, timeline, visit: null, ...more };
    return startOf(since, history, 30 * MINUTE_MS);
  };

  it('is the last sample before the time, with that sample’s own time', () => {
    expect(start('10m', 0)).toEqual({ ...sample(20, 5_200), caveat: null });
  });

  it('falls back to the retained history, and gives the reason', () => {
    expect(start('10m', 5_250)).toEqual({ revision: 5_250, atMs: null, caveat: 'compacted' });
    expect(start('7', 5_250)).toMatchObject({ revision: 5_250, caveat: 'compacted' });
    expect(start('1h', 5_050)).toMatchObject({ revision: 5_050, caveat: 'compacted' });
    expect(start('visit', 0, { visit: sample(1, 9_000) }).caveat).toBe('noVisit');
  });

  it('never precedes the first sample of this history, so that an edited key is not listed as added', () => {
    expect(start('1h', 0)).toEqual({ ...sample(10, 5_000), caveat: 'timeUnknown' });
    expect(start('visit', 0).revision).toBe(5_000);
    expect(start('10m', 0, { timeline: [] }).revision).toBe(5_300);
    const replaced = [sample(1, 2), sample(21, 9_000), sample(25, 5_290)];
    expect(start('10m', 0, { timeline: replaced })).toEqual({
      ...sample(25, 5_290),
      caveat: 'timeUnknown',
    });
  });

  it('gives a change a time only between two close samples', () => {
    const times = [4_000, 5_050, 5_150].map((revision) => timeOf(revision, timeline));
    expect(times).toEqual([null, null, 20 * MINUTE_MS]);
  });
});

it('keeps the previous visit until the user has been away for a while', () => {
  const items = new Map<string, string>();
  const storage = {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => void items.set(key, value),
  };
  expect(new Visits(storage, 'dev').record(sample(0, 1))).toBeNull();
  const visits = new Visits(storage, 'dev');
  const previous = [sample(1, 2), sample(2, 3), sample(60, 4)].map((now) => visits.record(now));
  expect(previous).toEqual([sample(0, 1), sample(0, 1), sample(2, 3)]);
});

it('compares a snapshot with its source cluster by default, showing keys only in the snapshot', () => {
  const snapshot = summary({
    id: 'file',
    kind: 'snapshot',
    snapshot: { likelyClusterId: 'b' } as SnapshotInfo,
  });
  const all = [
    snapshot,
    summary({ id: 'dev' }),
    summary({ id: 'prod', etcdClusterId: 'b', readOnly: true }),
  ];
  const request = { mode: 'compare', only: 'left', isReady: true, right: { clusterId: 'prod' } };
  expect(requestOf({}, snapshot, all)).toMatchObject(request);
  expect(requestOf({}, snapshot, [snapshot]).isReady).toBe(false);
});

it('offers another store for a copy, not a second connection to the same one', () => {
  const prod = summary({ id: 'prod', etcdClusterId: 'b' });
  const all = [prod, summary({ id: 'again', etcdClusterId: 'b' }), summary({ id: 'dev' })];
  expect(requestOf({ mode: 'compare', copy: '1' }, prod, all).right.clusterId).toBe('dev');
});

it('passes a selection through the route, below its common folder', () => {
  const keys = [utf8Encode('/app/eu/a\n'), Uint8Array.of(...utf8Encode('/app/eu-'), 0xff)];
  const scope = { kind: 'several' as const, keys, ranges: [{ prefix: utf8Encode('/app/euro/') }] };
  const { prefix, within } = scopeParams(scope);
  expect([prefix, parseScope(within)]).toEqual(['/app/', scope]);
});

it('marks a folder except for one key', () => {
  const folder = utf8Encode('a/');
  const entry = (index: number, name: string) => ({ index, name: utf8Encode(name) });
  const marks = new Marks().withFolder(folder, true)?.withKeys([entry(1, 'a/y')], false);
  const entries = [entry(0, 'a/x'), entry(1, 'a/y'), entry(2, 'a/b/x')];
  expect(entries.map((one) => marks?.has(one))).toEqual([true, false, false]);
  expect(marks?.folderState(folder, 2)).toBe('some');
  expect(marks?.withFolder(folder, false)?.isEmpty).toBe(true);
});
