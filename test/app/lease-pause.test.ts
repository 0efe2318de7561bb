// @module-tag full
/** Pausing lease expiry, in saved clusters, test clusters and `raftdeck up`, and test clusters in the app's list. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { startCluster } from '#hosts/testing/index.ts';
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

it('a simple token does not expire during a pause', async () => {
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

it('a JWT and a v2 key outlast a pause, and then expire', async () => {
  const dataDir = await tempDir();
  const json = commandsIn(dataDir);
  const secret = join(await tempDir(), 'jwt.key');
  await writeFile(secret, 'secret');
  const jwt = `--auth-token=jwt,sign-method=HS256,priv-key=${secret},ttl=3s`;
  const options = { dataDir, pauseLeaseExpiry: true };
  const [secured, open] = await Promise.all([
    startCluster({ ...options, flags: [jwt, '--bcrypt-cost=4'] }),
    startCluster({ ...options, flags: ['--enable-v2'] }),
  ]);
  onTestFinished(async () => void (await Promise.all([secured.stop(), open.stop()])));
  const node = await secured.leader();
  const root = { name: 'root', password: 'secret' };
  await post(node, 'auth/user/add', root);
  await post(node, 'auth/user/grant', { user: 'root', role: 'root' });
  await post(node, 'auth/enable', {});
  const { token = '' } = await post(node, 'auth/authenticate', root);
  const tokenError = async () =>
    (await post(node, 'kv/range', { key: 'AA==' }, { authorization: token })).message;
  const url = `${open.endpoints[0]}/v2/keys/leader`;
  const v2 = async (query = '', method = 'GET') =>
    ((await (await fetch(url + query, { method })).json()) as { node?: { modifiedIndex: number } })
      .node;
  const { modifiedIndex } = (await v2('?value=me&ttl=2', 'PUT')) ?? {};
  await sleep(BEYOND_TTL_MS);
  expect([await tokenError(), await v2()]).toMatchObject([undefined, { ttl: 2, modifiedIndex }]);

  await json('clusters', 'resume-leases', secured.id);
  await json('clusters', 'resume-leases', open.id);
  await expect.poll(() => v2()).toBeUndefined();
  await expect.poll(tokenError).toBe('etcdserver: invalid auth token');
});

it('raftdeck up has the pause and the faults, also after its folder was listed', async () => {
  const dataDir = await tempDir();
  const env = { RAFTDECK_DATA_DIR: dataDir };
  const json = commandsIn(dataDir);
  const inUp = ['--data-dir', join(dataDir, 'up')];
  expect(await json('clusters', 'list', ...inUp)).toEqual([]);
  const other = await raftdeck(['connections', 'list', ...inUp], env).exit;
  expect(other.stderr).toContain('"raftdeck up"');

  const up = raftdeck(['up', '--json', '--pause-lease-expiry'], env);
  const { endpoints } = JSON.parse(await up.firstLine());
  const [endpoint] = endpoints;
  await lock(endpoint);
  expect(await json('fault', 'lost-response', ...inUp)).toMatchObject({ count: 1 });
  expect((await put({ endpoint }, 'key', 'value')).message).toContain('connection lost');
  const { leader } = await json('fault', 'leader-dies', 'up');
  expect(leader).toMatch(/^n\d$/);
  await json('fault', 'heal', 'up');
  await sleep(BEYOND_TTL_MS);
  expect(await Promise.all(endpoints.map(locks))).toEqual([1, 1, 1]);

  const [, printed = ''] = /run: .*?bin\/raftdeck (.*)/.exec(up.stderr()) ?? [];
  expect(await json(...printed.split(' '))).toEqual({ id: 'up', isLeaseExpiryPaused: false });
  await expect.poll(() => locks(endpoint)).toBe(0);
  up.process.kill('SIGTERM');
  expect((await up.exit).code).toBe(0);
  const stopped = await raftdeck(['fault', 'heal', 'up'], env).exit;
  expect(stopped.stderr).toContain('raftdeck up is not running');
});

it('a pause in a saved cluster survives a new leader and a restart', async () => {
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
