import { describe, expect, it } from 'vitest';
import { deletionMarkOf } from '#common/kubernetes/deletion-mark.ts';
import { touchedPrefix } from '#common/kubernetes/store.ts';
import { spansWith } from '#common/users/spans.ts';
import { CASE_PREFIX, SPAN_CASES } from '#common/users/testing/span-cases.ts';
import { inFull } from '#test/support/full.ts';
import type { JsonObject } from '../kubernetes-codec/json.ts';
import { storedObjects } from '../kubernetes-codec/testing/stored-objects.ts';
import { within } from '../users/permitted-ranges.ts';
import { cleanObject } from './clean-object.ts';
import { isRecreatedBy } from './generated.ts';
import { HistoryClock } from './history-clock.ts';
import { InventoryTally } from './inventory-tally.ts';
import { BUILT_IN_KINDS, parsePath } from './object-keys.ts';
import { below } from './readable-ranges.ts';

describe('object keys', () => {
  it('give the kind, namespace and name that the API server reports', () => {
    for (const { key, object } of storedObjects().filter((one) => one.object?.metadata)) {
      const { name, namespace = '' } = object.metadata as JsonObject;
      const path = parsePath(key.slice('/registry/'.length));
      expect(path, key).toMatchObject({ name, namespace });
      expect(BUILT_IN_KINDS.get(path?.resource ?? '') ?? 'Widget', key).toBe(object.kind);
    }
  });

  it.each(['health', 'pods/', 'pods/a/b/c', 'example.com/widgets', 'pods//a'])(
    'exclude %s',
    (path) => {
      expect(parsePath(path)).toBeNull();
    },
  );
});

it.each([
  [{ keys: ['/registry/a'] }, true],
  [{ keys: ['/registry'] }, false],
  [{ prefix: '' }, true],
  [{ prefix: '/reg' }, true],
  [{ prefix: '/registry0' }, false],
  [{ prefix: '/a', rangeEnd: '/registry/' }, false],
  [{ prefix: '/a', rangeEnd: '/registry/a' }, true],
  [{ prefix: '/a', rangeEnd: '\0' }, true],
  [{ prefix: '/s', rangeEnd: '\0' }, false],
])(
  'a write to %j touches the store: %s',
  (write: { keys?: string[]; prefix?: string; rangeEnd?: string }, expected) => {
    const bytes = (text: string | undefined) =>
      text === undefined ? undefined : Buffer.from(text);
    const affected = {
      keys: write.keys?.map((key) => Buffer.from(key)),
      ...(write.prefix === undefined ? {} : { prefix: Buffer.from(write.prefix) }),
      rangeEnd: bytes(write.rangeEnd),
    };
    expect(touchedPrefix({ kubernetes: { prefixes: ['/registry/'] } }, affected) !== null).toBe(
      expected,
    );
  },
);

it.each(SPAN_CASES)('limits a scan to $title', ({ permissions, readable }) => {
  const range = below(CASE_PREFIX);
  const parts = within(range, spansWith(permissions, 'read'));
  if (readable === 'part') {
    expect([[], [range]]).not.toContainEqual(parts);
    for (const { end } of parts) expect(end.toString()).toMatch(/^\/app/);
  } else expect(parts).toEqual(readable === 'all' ? [range] : []);
});

describe('cleanObject', () => {
  const clean = (apiVersion: string, kind: string, fields: JsonObject, owners: string[] = []) => {
    const object = { apiVersion, kind, ...fields };
    return { notes: [...cleanObject(object, { liveOwners: new Set(owners) }).keys()], object };
  };

  it('removes server-set metadata and dead owners, and keeps what the user set', () => {
    const metadata = {
      name: 'a',
      uid: 'u',
      generation: 2,
      deletionTimestamp: '2026-01-01T00:00:00Z',
      annotations: { 'kubectl.kubernetes.io/last-applied-configuration': '{}', team: 'x' },
      finalizers: ['foregroundDeletion', 'example.com/backup'],
      ownerReferences: [{ uid: 'dead' }, { uid: 'alive' }],
    };
    const { notes, object } = clean('example.com/v1', 'Widget', { metadata, status: {} }, [
      'alive',
    ]);
    expect(notes).toEqual(['removedDeletion', 'removedOwners']);
    expect(object).toEqual({
      apiVersion: 'example.com/v1',
      kind: 'Widget',
      metadata: {
        name: 'a',
        annotations: { team: 'x' },
        finalizers: ['example.com/backup'],
        ownerReferences: [{ uid: 'alive' }],
      },
    });
  });

  it('keeps the cluster IP of a recovered Service until an apply shows who set it', () => {
    const marker = { 'f:metadata': { 'f:labels': { 'f:recovery': {} } } };
    const notesAfter = (operation: string) => {
      const managedFields = [{ fieldsV1: marker }, { operation, fieldsV1: { 'f:spec': {} } }];
      return clean('v1', 'Service', {
        metadata: { managedFields },
        spec: { clusterIP: '10.0.0.9' },
      }).notes;
    };
    expect(notesAfter('Update')).toEqual(['keptAssigned']);
    expect(notesAfter('Apply')).toEqual(['removedClusterIp']);
  });

  it('keeps a headless Service headless, and leaves a custom kind of the same name unchanged', () => {
    const headless = { clusterIP: 'None', clusterIPs: ['None'] };
    expect(clean('v1', 'Service', { spec: { ...headless } }).object).toMatchObject({
      spec: headless,
    });
    expect(clean('example.com/v1', 'Service', { spec: { clusterIP: '10.0.0.2' } }).notes).toEqual(
      [],
    );
  });

  it.each<[JsonObject, string[], boolean]>([
    [{ 'f:spec': { 'f:type': {} } }, ['removedClusterIp'], false],
    [{ 'f:spec': { 'f:clusterIP': {} } }, [], true],
    [{ 'f:spec': { 'f:clusterIPs': {} } }, [], true],
    [{ 'f:status': {} }, ['keptAssigned'], true],
  ])('removes a cluster IP only if it is known to be allocated: %j', (fieldsV1, notes, isKept) => {
    const spec = { clusterIP: '10.0.0.2' };
    expect(
      clean('v1', 'Service', { metadata: { managedFields: [{ fieldsV1 }] }, spec }).notes,
    ).toEqual(notes);
    expect('clusterIP' in spec).toBe(isKept);
  });

  it('keeps a manual selector of a Job', () => {
    const spec = { manualSelector: true, selector: { matchLabels: { 'job-name': 'a' } } };
    expect(clean('batch/v1', 'Job', { spec: structuredClone(spec) }).object).toMatchObject({
      spec,
    });
  });

  it('unbinds a volume from the UID of its claim', () => {
    const claimRef = { name: 'data', uid: 'u', resourceVersion: '7' };
    const { object } = clean('v1', 'PersistentVolume', { spec: { claimRef } });
    expect(object).toHaveProperty('spec', { claimRef: { name: 'data' } });
  });
});

it.each<[string, string, JsonObject, boolean]>([
  ['apps/v1 ReplicaSet', 'apps/v1 Deployment', {}, true],
  ['apps/v1 ReplicaSet', 'apps/v1 Deployment', { paused: true }, false],
  ['apps/v1 ReplicaSet', 'apps/v1 Deployment', { template: { spec: { hostname: 'new' } } }, false],
  ['v1 Pod', 'apps/v1 StatefulSet', {}, true],
  ['v1 Pod', 'example.com/v1 StatefulSet', {}, false],
  ['v1 Service', 'apps/v1 Deployment', {}, false],
  ['batch/v1 Job', 'batch/v1 CronJob', {}, false],
  ['discovery.k8s.io/v1 EndpointSlice', 'v1 Service', { selector: { app: 'a' } }, false],
])('a %s is re-created by a %s with the spec %j: %s', (type, controller, spec, expected) => {
  const objectOf = (text: string): JsonObject => {
    const [apiVersion = '', kind = ''] = text.split(' ');
    return { apiVersion, kind };
  };
  expect(isRecreatedBy(objectOf(type), { ...objectOf(controller), spec })).toBe(expected);
});

describe('HistoryClock', () => {
  const spanOf = (...renewals: [revision: number, seconds: number][]) => {
    const clock = new HistoryClock({ compactRevision: 100, revision: 200 });
    for (const [revision, seconds] of renewals) {
      const renewTime = new Date(1e12 + 1_000 * seconds).toISOString();
      clock.add(revision, { kind: 'Lease', spec: { renewTime } });
    }
    return clock.spanMs();
  };

  it('extrapolates from the first and last timestamp after the compaction', () => {
    expect(spanOf([50, -900], [111, 0], [150, 100], [190, 240])).toBe(300_000);
  });

  it('ignores an early write that left an old timestamp unchanged', () => {
    expect(spanOf([101, -86_400], [102, 0], [200, 297])).toBe(300_000);
  });

  it('gives no estimate from a small part of the history, or from a few seconds', () => {
    expect(spanOf([180, 0], [200, 60])).toBeNull();
    expect(spanOf([101, 0], [200, 3])).toBeNull();
  });
});

it('keeps exact totals and the most rewritten object beyond its memory limits', inFull, () => {
  const readObject = () => ({ decoded: null, problem: null });
  const tally = new InventoryTally('/r/', { compactRevision: 0, revision: 1e6 }, readObject);
  const version = {
    value: Buffer.of(1),
    bytes: 16,
    revision: 2,
    isDeletion: false,
    isKeyDeleted: true,
    isCurrent: false,
  };
  for (let i = 0; i < 3; i++) tally.add({ ...version, key: Buffer.from('/r/leases/a/hot') });
  for (let i = 0; i < 101_000; i++) tally.add({ ...version, key: Buffer.from(`/r/pods/n${i}/a`) });
  const { cells, mostRewritten } = tally.report();
  expect(cells.length).toBeLessThan(31_000);
  expect(cells.reduce((sum, { writes }) => sum + writes, 0)).toBe(101_003);
  expect(mostRewritten[0]).toMatchObject({ key: Buffer.from('/r/leases/a/hot'), writes: 3 });
});

it('recognises the mark for deletion in the stored bytes of only the object that has it', () => {
  const marked = storedObjects().filter(({ value }) => deletionMarkOf(value) === 'marked');
  expect(marked.map(({ key }) => key)).toEqual(['/registry/pods/shop/dying']);
});
