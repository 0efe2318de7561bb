/** Every way to name a cluster. etcdctl reads back which etcd received each write. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  it,
  onTestFinished,
} from 'vitest';
import type { CallInput } from '#contract/calls.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { httpProxy } from '#remote/testing/proxies.ts';
import { startMember, TestCluster, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { waitForLeader } from '../clusters/cluster-state.ts';
import { type RunningApp, runningApp } from '../testing/running-app.ts';
import { raftdeck, type Variables } from '../testing/shell.ts';

describe.runIf(hasEtcd)('cluster selection', () => {
  let near: TestMember;
  let far: TestMember;
  let dir: string;
  let app: RunningApp;
  let writes = 0;
  beforeAll(async () => {
    [near, far] = await Promise.all([startMember('etcd'), startMember('etcd')]);
  });
  afterAll(() => Promise.all([near.dispose(), far.dispose()]));
  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-naming-'));
    app = await runningApp(dir);
  });
  afterEach(async () => {
    await app.close('stop');
    await rm(dir, { recursive: true, force: true });
  });

  async function save(
    name: string,
    endpoints: string[],
    more: Partial<CallInput<'clusters.addRemote'>> = {},
  ) {
    return (await app.client.call('clusters.addRemote', { name, endpoints, ...more })).id;
  }

  /** Returns the servers that received a write, or else the command's exit code and message. */
  async function put(
    args: string[],
    env: Variables = {},
    servers: Record<string, TestMember> = { near, far },
  ) {
    const key = `/k/${++writes}`;
    const { code, stderr } = await raftdeck(dir, ['keys', 'put', key, 'v', ...args], env);
    const hit = Object.entries(servers).flatMap(([name, { address }]) =>
      etcdctl('--endpoints', address, 'get', key) === '' ? [] : name,
    );
    return hit.length > 0 ? hit.join() : `${code} ${stderr}`;
  }

  it('does not use a tunnelled connection for a local address', inFull, async () => {
    const proxy = await httpProxy(new Map([[near.address, Number(new URL(far.clientUrl).port)]]));
    onTestFinished(() => proxy.close());
    await save('proxied', [near.address], { via: { kind: 'proxy', url: proxy.url } });
    const localhost = near.address.replace('127.0.0.1', 'localhost');
    expect(await put(['--endpoints', near.clientUrl])).toBe('near');
    expect(await put([], { ETCDCTL_ENDPOINTS: localhost })).toBe('near');
    expect(await put(['--cluster', 'proxied'], { ETCDCTL_ENDPOINTS: localhost })).toBe('far');
    expect(await put([])).toBe('far');
    const { stderr } = await raftdeck(dir, ['clusters', 'stop', 'proxied']);
    expect(stderr).toContain('raftdeck keys list --cluster');
    expect(stderr).not.toContain(near.address);
    const { stdout } = await raftdeck(dir, ['clusters', 'list', '--all']);
    expect(stdout).toMatch(/healthy .* via proxy/);
  });

  it('rejects an empty or contradictory name', inFull, async () => {
    await save('only', [far.address]);
    const cases: [string[], Variables?][] = [
      [['--endpoints', '']],
      [['--endpoints', ' ']],
      [['--endpoints', `${far.address},`]],
      [['--cluster', '']],
      [['--data-dir', '']],
      [[], { ETCDCTL_ENDPOINTS: '' }],
      [[], { ETCDCTL_ENDPOINTS: ',' }],
      [['--cluster', 'only', '--endpoints', near.address]],
    ];
    for (const [args, env] of cases) expect(await put(args, env), `${args}`).toMatch(/^2 /);
  });

  it(
    'uses RAFTDECK_CLUSTER unless a flag names a cluster, and refuses a contradiction',
    inFull,
    async () => {
      await save('far', [far.address]);
      const env = { RAFTDECK_CLUSTER: 'far' };
      const contradiction = { ...env, ETCDCTL_ENDPOINTS: near.address };
      const refusal = /^2 .*RAFTDECK_CLUSTER names far, but ETCDCTL_ENDPOINTS/;
      expect(await put([], contradiction)).toMatch(refusal);
      expect(await raftdeck(dir, ['keys', 'get', '/k/1'], contradiction)).toMatchObject({
        code: 2,
      });
      await save('near', [near.address]);
      expect(await put([], contradiction)).toMatch(refusal);
      expect(await put([], env)).toBe('far');
      expect(await put([], { ...env, ETCDCTL_ENDPOINTS: far.address })).toBe('far');
      expect(await put(['--cluster', 'near'], env)).toBe('near');
      expect(await put(['--endpoints', near.address], env)).toBe('near');
      expect(await put([], { RAFTDECK_CLUSTER: 'gone' })).toMatch(
        /^2 .*RAFTDECK_CLUSTER names gone/,
      );
      expect(await put([], { RAFTDECK_CLUSTER: '' })).toMatch(/^2 .*there are 2 clusters/);
      await save('far as another user', [far.address]);
      expect(await put([], { ...env, ETCDCTL_ENDPOINTS: far.address })).toBe('far');
      const { stderr } = await raftdeck(dir, ['keys', 'diff', '/k/', '--to-cluster', 'near'], env);
      expect(stderr).toMatch(/only in far, \d+ only in near/);
    },
  );

  it('uses RAFTDECK_CLUSTER in clusters status and in a scheduled backup', inFull, async () => {
    await save('near', [near.address]);
    await save('far', [far.address]);
    const env = { RAFTDECK_CLUSTER: 'far' };
    expect((await raftdeck(dir, ['clusters', 'status'], env)).stdout).toMatch(/^far is healthy/);
    const backup = ['backup', '--to', join(dir, 'to'), '--every', '1'];
    expect((await raftdeck(dir, backup, env)).stdout).toContain('raftdeck-far-');
    expect(await raftdeck(dir, backup, env)).toMatchObject({ code: 0, stdout: '' });
  });

  it('names the flags for the second cluster if that needs a login', async () => {
    const locked = await startMember('etcd');
    onTestFinished(() => locked.dispose());
    for (const line of ['user add root:pw', 'user grant-role root root', 'auth enable'])
      etcdctl('--endpoints', locked.address, ...line.split(' '));
    const sides = ['--endpoints', near.address, '--to-endpoints', locked.address];
    const { stderr } = await raftdeck(dir, ['keys', 'diff', '--prefix', '/', ...sides]);
    expect(stderr).toContain('for the second cluster, use --to-user');
  });

  it('prints the status of each cluster if none is selected', inFull, async () => {
    await save('near', [near.address]);
    await save('far', [far.address]);
    const { code, stdout } = await raftdeck(dir, ['status']);
    expect([code, stdout.trim().split('\n').sort()]).toEqual([
      0,
      [expect.stringMatching(/^far is healthy/), expect.stringMatching(/^near is healthy/)],
    ]);
    await app.client.call('clusters.createLocal', { name: 'idle', nodes: 1, start: false });
    expect(await raftdeck(dir, ['status'])).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/^idle is stopped\.$/m),
    });
    await save('wrong', [`https://${far.address}`]);
    expect((await raftdeck(dir, ['status'])).stdout).toMatch(/^wrong cannot .* does not use TLS/m);
    expect(await raftdeck(dir, ['status', '--dial-timeout', '9s'])).toMatchObject({ code: 2 });
  });

  it('rejects addresses that match several saved clusters', async () => {
    await save('one', [near.address]);
    await save('two', [far.address]);
    const ambiguous = /^2 .*match 2 saved clusters/;
    expect(await put(['--endpoints', `${near.address},${far.address}`])).toMatch(ambiguous);
    expect(await put(['--endpoints', far.address])).toBe('far');
    await save('again', [far.address]);
    expect(await put(['--endpoints', far.address])).toMatch(ambiguous);
  });

  it('rejects a list with the addresses of two clusters', async () => {
    const both = ['--endpoints', `${near.address},${far.address}`];
    expect(await put(both)).toMatch(/^1 .*different clusters/);
    await save('one', [near.address]);
    expect(await put(both)).toMatch(/^1 .*different clusters/);
  });

  it('applies the protections of a saved cluster that matches only in part', async () => {
    const clusterId = await save('marked', [near.address]);
    await app.client.call('clusters.setReadOnly', { clusterId, readOnly: true });
    const extra = ['--endpoints', `${near.address},${far.address}`];
    await app.client.call('profiles.edit', {
      clusterId,
      name: 'marked',
      endpoints: [`https://${near.address}`],
    });
    expect(await put(['--endpoints', near.clientUrl])).toMatch(/marked is marked read-only/);
    expect(await put(extra)).toMatch(/^1 /);
  });

  it('does not replace https with the http of a saved cluster', async () => {
    await save('plain', [near.clientUrl]);
    expect(await put(['--endpoints', `https://${near.address}`])).toMatch(/^1 .*does not use TLS/);
  });

  it('rejects a name that two clusters have, or that is the id of another', async () => {
    const id = await save('twin', [near.address]);
    await save('twin', [far.address]);
    expect(await put(['--cluster', 'twin'])).toMatch(/^1 .*2 clusters are called twin/);
    expect(await put(['--cluster', id])).toBe('near');
    await save(id, [far.address]);
    expect(await put(['--cluster', id])).toMatch(/^1 .*is the id of twin and the name of another/);
  });

  it('uses the server that has taken the port of a stopped local cluster', inFull, async () => {
    const made = await app.client.call('clusters.createLocal', {
      name: 'dev',
      nodes: 1,
      start: false,
    });
    await app.client.call('clusters.setReadOnly', { clusterId: made.id, readOnly: true });
    const [url = ''] = made.endpoints;
    expect(await put(['--endpoints', url])).toMatch(/^1 .*dev is stopped/);
    const [other] = (await TestCluster.prepare({ engine: 'etcd' })).members as [TestMember];
    onTestFinished(() => other.dispose());
    await other.start('--listen-client-urls', `${other.clientUrl},${url}`);
    expect(await put(['--endpoints', url], {}, { other })).toBe('other');
    expect(await put(['--cluster', 'dev'], {}, { other })).toMatch(/^1 .*dev is stopped/);
  });

  it('does not undo an operation on another cluster at the same address', inFull, async () => {
    const [first, second] = [
      await startMember('etcd'),
      ...(await TestCluster.prepare({ engine: 'etcd' })).members,
    ] as [TestMember, TestMember];
    onTestFinished(async () => void (await Promise.all([first.dispose(), second.dispose()])));
    const keys = (...args: string[]) =>
      raftdeck(dir, ['keys', ...args, '--endpoints', first.address]);
    await keys('put', '/u/a', 'secret');
    expect(await keys('delete', '--prefix', '/u/')).toMatchObject({ code: 0 });
    await first.kill();
    await second.start('--listen-client-urls', `${second.clientUrl},${first.clientUrl}`);
    for (const value of ['1', '2', '3']) etcdctl('--endpoints', second.address, 'put', '/x', value);
    expect((await keys('undo', 'b1')).stderr).toContain('ran on a different cluster');
    expect(etcdctl('--endpoints', second.address, 'get', '/u/a')).toBe('');
  });

  it('enforces the saved cluster ID when a command has other credentials', inFull, async () => {
    const [own, other] = await Promise.all([startMember('etcd'), startMember('etcd')]);
    onTestFinished(async () => void (await Promise.all([own.dispose(), other.dispose()])));
    await other.kill();
    await save('shop', [own.address, other.address]);
    await Promise.all([own.kill(), other.start()]);
    const { code, stderr } = await raftdeck(dir, ['keys', 'put', '/k', 'v', '--user', 'ann:pw']);
    expect([code, stderr]).toEqual([1, expect.stringContaining('belongs to another cluster')]);
    expect(etcdctl('--endpoints', other.clientUrl, 'get', '/k')).toBe('');
  });

  it('reports once that a saved cluster was re-created', async () => {
    const etcd = await startMember('etcd');
    onTestFinished(() => etcd.dispose());
    await save('shop', [etcd.address]);
    const list = async () => (await raftdeck(dir, ['keys', 'list'])).stderr;
    expect(await list()).toBe('');
    await app.close('stop');
    await etcd.kill();
    await rm(etcd.dataDir, { recursive: true });
    await etcd.start('--initial-cluster-token', 'new');
    const notices = [await list(), await list()];
    app = await runningApp(dir);
    expect(notices).toEqual([expect.stringContaining('The cluster ID of shop changed'), '']);
  });

  it(
    'does not mix a local cluster with the server on the port of its stopped node',
    inFull,
    async () => {
      const input = { name: 'dev', nodes: 3, timing: 'etcd' } as const;
      const { id, endpoints } = await app.client.call('clusters.createLocal', input);
      await waitForLeader(app.client, id, id);
      await app.client.call('nodes.stop', { clusterId: id, node: 'n1' });
      await waitForLeader(app.client, id, id);
      const [taken = ''] = endpoints;
      const [other] = (await TestCluster.prepare({ engine: 'etcd' })).members as [TestMember];
      onTestFinished(() => other.dispose());
      await other.start('--listen-client-urls', `${other.clientUrl},${taken}`);
      await app.close('leave');
      try {
        expect(await put(['--endpoints', taken], {}, { other })).toBe('other');
        expect(await put(['--endpoints', endpoints.join()], {}, { other })).toMatch(
          /^1 .*different clusters/,
        );
        expect(await put(['--cluster', 'dev'], {}, { other })).toMatch(/^0 /);
        const { stdout } = await raftdeck(dir, ['clusters', 'status', 'dev']);
        expect(stdout).toContain(`export ETCDCTL_ENDPOINTS=${endpoints.slice(1)}\n`);
      } finally {
        app = await runningApp(dir);
      }
    },
  );
});
