/** Pausing lease expiry, in saved and in test clusters, and test clusters in the app's list. */
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { startCluster } from '#hosts/testing/index.ts';
import { inFull } from '../support/full.ts';
import { post, put } from './gateway-calls.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

/** Longer than the minimum TTL of two seconds, plus the election timeout that a new leader adds. */
const BEYOND_TTL_MS = 3_500;

function commandsIn(dataDir: string) {
  return async (...args: string[]) => {
    const { stdout, stderr } = await raftdeck([...args, '--json'], { RAFTDECK_DATA_DIR: dataDir })
      .exit;
    expect(stderr).toBe('');
    return JSON.parse(stdout);
  };
}

async function lock(endpoint: string): Promise<void> {
  await post({ endpoint }, 'lease/grant', { ID: 7, TTL: 1 });
  await put({ endpoint }, 'lock', 'mine', 7);
}

async function locks(endpoint: string): Promise<number> {
  const { kvs = [], message } = await post({ endpoint }, 'kv/range', { key: btoa('lock') });
  expect(message).toBeUndefined();
  return kvs.length;
}

it('a test cluster is listed while it runs, and keeps a lease until expiry is resumed', async () => {
  const dataDir = await tempDir();
  const json = commandsIn(dataDir);
  const cluster = await startCluster({ dataDir, pauseLeaseExpiry: true });
  onTestFinished(() => cluster.stop());
  const { id, endpoints } = cluster;
  const [endpoint = ''] = endpoints;
  await lock(endpoint);
  const [listed, elsewhere, unnamed] = await Promise.all([
    json('clusters', 'list'),
    commandsIn(await tempDir())('clusters', 'list'),
    raftdeck(['keys', 'get', 'lock'], { RAFTDECK_DATA_DIR: dataDir }).exit,
    sleep(BEYOND_TTL_MS),
  ]);
  const test = { pid: process.pid };
  expect(listed).toMatchObject([{ id, kind: 'test', endpoints, test, isLeaseExpiryPaused: true }]);
  expect(elsewhere).toEqual([]);
  expect(unnamed.stderr).toContain('there are no saved clusters');
  expect(await locks(endpoint)).toBe(1);

  await json('clusters', 'resume-leases', id);
  await expect.poll(() => locks(endpoint)).toBe(0);
  await cluster.stop();
  expect(await json('clusters', 'list')).toEqual([]);
});

it('a simple token does not expire during a pause', inFull, async () => {
  const flags = ['--auth-token-ttl=1', '--bcrypt-cost=4'];
  const cluster = await startCluster({ flags, pauseLeaseExpiry: true });
  onTestFinished(() => cluster.stop());
  const node = await cluster.leader();
  const root = { name: 'root', password: 'secret' };
  await post(node, 'auth/user/add', root);
  await post(node, 'auth/user/grant', { user: 'root', role: 'root' });
  await post(node, 'auth/enable', {});
  const { token = '' } = await post(node, 'auth/authenticate', root);
  await sleep(1_500);
  const { message } = await post(node, 'kv/range', { key: 'AA==' }, { authorization: token });
  expect([token === '', message]).toEqual([false, undefined]);
});

it('a pause in a saved cluster survives a new leader and a restart', inFull, async () => {
  const json = commandsIn(await tempDir());
  const { endpoints } = await json('clusters', 'create', 'dev');
  await json('clusters', 'pause-leases', 'dev');
  await lock(endpoints[0]);
  await json('fault', 'leader-dies', 'dev');
  await sleep(BEYOND_TTL_MS);
  await json('clusters', 'stop', 'dev');
  expect(await json('clusters', 'start', 'dev')).toMatchObject({ isLeaseExpiryPaused: true });
  await sleep(BEYOND_TTL_MS);
  expect(await locks(endpoints[0])).toBe(1);
  await json('clusters', 'resume-leases', 'dev');
  await expect.poll(() => locks(endpoints[0])).toBe(0);
});
