import { expect, it } from 'vitest';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { SnapshotInfo } from '#contract/snapshots/info.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { parseScope, scopeParams } from '#lib/scope-param.ts';
import { summary } from '#testing/fake-client.ts';
import { Marks } from './marks.ts';
import { requestOf } from './request.ts';
import { shortSideNames } from './side-names.ts';

it.each([
  ['/app/blue/', '/app/green/', '/app/blue/', '/app/green/'],
  ['/config/production/eu-west-1/', '/config/staging/eu-west-1/', 'production/', 'staging/'],
  [
    '/config/production/eu-west-1/',
    '/config/production/eu-west-1/v2/',
    'eu-west-1/',
    'eu-west-1/v2/',
  ],
  ['payments-platform-blue-eu-west-1', 'payments-platform-green-eu-west-1', '…blue…', '…green…'],
  ['dev', 'payments-platform-production-eu-west-1', 'dev', 'payments-platform-production…'],
  [`${'a'.repeat(40)}1`, `${'a'.repeat(40)}2`, '…1', '…2'],
])('names the sides %s and %s by their difference', (left, right, ...names) => {
  expect(shortSideNames(left, right)).toEqual(names);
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
  const request = { only: 'left', isReady: true, right: { clusterId: 'prod' } };
  expect(requestOf({}, snapshot, all)).toMatchObject(request);
  expect(requestOf({}, snapshot, [snapshot]).isReady).toBe(false);
});

it.each(['stopped', 'unreachable'] as const)(
  'does not offer a cluster that is %s as the second side',
  (health) => {
    const [prod, dev] = [summary({ id: 'prod' }), summary({ id: 'dev', health })];
    const offered = (...others: ClusterSummary[]) =>
      requestOf({}, prod, [dev, prod, ...others]).right.clusterId;
    expect(offered()).toBe('prod');
    expect(offered(summary({ id: 'staging', readOnly: true }))).toBe('staging');
  },
);

it('offers another store for a copy, not a second connection to the same one', () => {
  const prod = summary({ id: 'prod', etcdClusterId: 'b' });
  const all = [prod, summary({ id: 'again', etcdClusterId: 'b' }), summary({ id: 'dev' })];
  expect(requestOf({ mode: 'compare', copy: '1' }, prod, all).right.clusterId).toBe('dev');
});

it('compares a past revision with its own cluster, but copies it to another', () => {
  const staging = summary({ id: 'staging' });
  const all = [staging, summary({ id: 'prod' })];
  const right = { clusterId: 'staging', prefix: '/app/', revision: '' };
  expect(requestOf({ prefix: '/app/', rev: '7' }, staging, all).right).toEqual(right);
  expect(requestOf({ rev: '7', copy: '1' }, staging, all).right.clusterId).toBe('prod');
  expect(requestOf({ rev: '7', to: 'prod' }, staging, all).right.clusterId).toBe('prod');
});

it('reports identical sides only after the user has chosen them', () => {
  const dev = summary({ id: 'dev' });
  expect(requestOf({}, dev, [dev]).isSame).toBe(false);
  expect(requestOf({ to: 'dev' }, dev, [dev])).toMatchObject({ isSame: true, isReady: false });
  expect(requestOf({ to: 'dev', rev: '7' }, dev, [dev]).isSame).toBe(false);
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
