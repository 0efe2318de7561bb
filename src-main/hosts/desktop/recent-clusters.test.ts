import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { APP_URL } from '../security/window-policy.ts';
import { badgeDot, badgeOf, type Diagnosed } from './badge.ts';
import { nativeMessages } from './messages.ts';
import { clusterIn, dockMenu, jumpList, RecentClusters } from './recent-clusters.ts';

const messages = nativeMessages('en', '');
const clusters = ['a', 'b', 'c'].map((id) => ({
  id,
  name: `cluster ${id}`,
  skipsTlsVerification: false,
}));

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-recent-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

it('remembers the recently viewed clusters across a restart', async () => {
  const recents = await RecentClusters.open(dir, silentLogger);
  let changes = 0;
  recents.onChange(() => {
    changes++;
  });
  const paths = [
    'c/a/keys',
    'c/a/watch?key=x',
    'c/gone',
    'add',
    'c/b/overview',
    'store-comparison',
  ];
  for (const path of paths) recents.note(`${APP_URL}#/${path}`);
  expect(changes).toBe(3);
  expect(recents.of(clusters).map(({ id }) => id)).toEqual(['b', 'a']);
  await expect
    .poll(async () => (await RecentClusters.open(dir, silentLogger)).of(clusters))
    .toEqual(recents.of(clusters));
});

it('lists the recent clusters in the dock menu', () => {
  const done: string[] = [];
  const showCluster = (id: string) => void done.push(id);
  const addCluster = () => void done.push('add');
  const menu = dockMenu({ messages, recents: clusters, showCluster, addCluster });
  for (const item of menu) item.click?.();
  expect(done).toEqual(['a', 'b', 'c', 'add']);
});

it('lists the recent clusters in the jump list, except those that the user removed', () => {
  const program = 'C:\\Program Files\\Raftdeck\\Raftdeck.exe';
  const options = { messages, recents: clusters, program, args: ['C:\\my app'], removed: [] };
  const [category] = jumpList(options);
  const items = category?.items ?? [];
  expect(category).toMatchObject({ type: 'custom', name: 'Recent clusters' });
  expect(items.map(({ title }) => title)).toEqual(['cluster a', 'cluster b', 'cluster c']);
  expect(items[1]).toMatchObject({ program, args: '"C:\\my app" --cluster=b' });
  const removed = items.map(({ args }) => args);
  expect(jumpList({ ...options, removed: removed.slice(1) })[0]?.items).toHaveLength(1);
  expect(jumpList({ ...options, removed })).toEqual([]);
  // Windows launches the app with these arguments.
  expect(clusterIn([program, 'C:\\my app', '--cluster=b'], clusters)).toBe('b');
  expect(clusterIn([program, '--cluster=gone'], clusters)).toBeNull();
  expect(clusterIn([program], clusters)).toBeNull();
});

it('counts the clusters with a problem, and takes the worst severity', () => {
  const title = { text: 'Database full', ref: { id: 'test.title' } };
  const found = (severity: 'critical' | 'warning'): Diagnosed => ({
    health: 'degraded',
    findings: [{ id: 'quota', severity, member: 'n1', title }],
  });
  const offline: Diagnosed = { ...found('critical'), health: 'unreachable' };
  expect(badgeOf([{ health: 'healthy' }, offline])).toEqual({ count: 0, severity: null });
  expect(badgeOf([found('warning')])).toEqual({ count: 1, severity: 'warning' });
  expect(badgeOf([found('warning'), found('critical')])).toEqual({
    count: 2,
    severity: 'critical',
  });
  expect(badgeOf([{ health: 'noQuorum' }])).toEqual({ count: 1, severity: 'critical' });
  const dot = badgeDot(16, 'critical');
  const opacity = (x: number, y: number) => dot[(y * 16 + x) * 4 + 3];
  expect([opacity(0, 0), opacity(8, 8), opacity(8, 0)]).toEqual([0, 255, 255]);
});

it('marks a connection that does not verify TLS in the dock and in the jump list', () => {
  const recents = [{ id: 'a', name: 'far', skipsTlsVerification: true }];
  const [item] = dockMenu({ messages, recents, showCluster: () => {}, addCluster: () => {} });
  const [category] = jumpList({ messages, recents, program: 'app', args: [], removed: [] });
  expect([item?.label, category?.items[0]?.title]).toEqual(Array(2).fill('far (TLS not verified)'));
});
