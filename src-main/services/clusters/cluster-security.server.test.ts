// @module-tag full
/** Tests enabling TLS and authentication on a local cluster, and disabling them again. */
import { spawn } from 'node:child_process';
import { copyFile, mkdtemp, readdir, readFile, rm, stat, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { certificateFiles } from '#supervisor/certificates.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { programPath } from '#test/support/programs/find.ts';
import type { App } from '../app/app.ts';
import { bytes, openApp, TestClient, text } from '../testing/client.ts';

const RESTRICTS_STATUS = builtEtcd('3.5.37');
const clusterId = 'dev';
const key = bytes('/k');

let dir = '';
let app: App;
let client: TestClient;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'secure-'));
  app = await openApp(dir);
  client = new TestClient(app);
});
afterEach(async () => {
  await app.close();
  await rm(dir, { recursive: true, force: true });
});

describe.skipIf(!hasEtcd)('a local cluster', () => {
  it('keeps its data when TLS and authentication are enabled and disabled again', async () => {
    await client.createDev();
    await client.overviewWhere(clusterId, ({ cluster }) => cluster.health === 'healthy', 'healthy');
    await client.call('keys.put', { clusterId, key, value: bytes('1'), expectModRevision: 0 });
    const [plain = ''] = app.clusters.get(clusterId).etcd.endpoints;
    const watcher = spawn('etcdctl', ['--endpoints', plain, 'watch', '/k'], {
      env: { ...process.env, ETCDCTL_API: '3' },
    });
    if (process.platform === 'linux') {
      const programs = () => client.call('clusters.programs', { clusterId });
      const found = await until('a program is connected', async () => (await programs())?.[0]);
      expect(found).toEqual({ pid: watcher.pid, name: 'etcdctl', connections: 1 });
    }
    const clusterDir = join(dir, 'clusters', clusterId);
    // The generated password must work even though etcd ignores a new password for such a user.
    await client.call('users.add', { clusterId, name: 'root', password: null, roles: [] });

    const { certificates, endpoints } = await client.call('clusters.secure', { clusterId });
    const { ca, client: own, program, password } = certificateFiles(clusterDir);
    expect(certificates).toEqual({ ca, client: own, program });
    expect(endpoints).toEqual(endpoints.map((url) => url.replace(/^http:/, 'https:')));
    const ctl = (...args: string[]) =>
      etcdctl(
        '--endpoints',
        endpoints.join(),
        '--cacert',
        ca,
        '--cert',
        own,
        '--key',
        own,
        ...args,
      );
    expect(ctl('get', '/k', '--print-value-only')).toBe('1\n');
    expect(ctl('member', 'list')).not.toContain('http://');
    expect(ctl('user', 'list')).toBe('root\n');
    const root = `root:${(await readFile(password, 'utf8')).trim()}`;
    expect(ctl('--user', root, 'get', '/k', '--print-value-only')).toBe('1\n');
    if (process.platform !== 'win32') expect((await stat(password)).mode & 0o777).toBe(0o600);
    expect(() => etcdctl('--endpoints', plain, '--command-timeout=1s', 'get', '/k')).toThrow();
    expect(await client.call('users.table', { clusterId })).toMatchObject({
      enabled: true,
      me: 'root',
    });
    expect(text((await client.call('keys.get', { clusterId, key }))?.value)).toBe('1');

    const mia = { clusterId, name: 'mia', password: 'word' };
    await client.call('users.add', { ...mia, roles: [] });
    await client.call('users.logIn', mia);
    expect(await client.call('users.table', { clusterId })).toMatchObject({ me: 'mia' });
    // A rejected change keeps the file with the generated password.
    const change = client.call('users.setPassword', { clusterId, name: 'root', password: 'no' });
    await expect(change).rejects.toMatchObject({ code: 'PermissionDenied' });
    expect(`root:${(await readFile(password, 'utf8')).trim()}`).toBe(root);
    await client.call('users.switchToRoot', { clusterId });
    expect(await client.call('users.table', { clusterId })).toMatchObject({ me: 'root' });

    // A user without a password authenticates with a certificate issued to that name.
    const zoe = { clusterId, name: 'zoë/ops', password: null, roles: ['root'] };
    await client.call('users.add', zoe);
    const { path } = await client.call('users.certificate', { clusterId, name: zoe.name });
    const asZoe = ['--cacert', ca, '--cert', path, '--key', path];
    expect(etcdctl('--endpoints', endpoints.join(), ...asZoe, 'user', 'list')).toContain('mia');

    await client.call('users.setPassword', { clusterId, name: 'root', password: 'chosen' });
    await expect(stat(password)).rejects.toMatchObject({ code: 'ENOENT' });

    watcher.kill();
    // Disabling security also works when logged in without permissions, because the app's user owns the cluster.
    await client.call('users.logIn', mia);
    await client.call('clusters.unsecure', { clusterId });
    await expect(client.call('users.switchToRoot', { clusterId })).rejects.toMatchObject({
      code: 'FailedPrecondition',
    });
    expect(etcdctl('--endpoints', plain, 'get', '/k', '--print-value-only')).toBe('1\n');
    expect(await readdir(clusterDir)).not.toContain('tls');
    expect(JSON.parse(await readFile(join(clusterDir, 'cluster.json'), 'utf8'))).not.toHaveProperty(
      'securing',
    );
  });

  it('has authentication disabled by clusters.unsecure even if it has no TLS', async () => {
    await client.call('clusters.createLocal', { name: clusterId, nodes: 1 });
    await client.overviewWhere(clusterId, ({ cluster }) => cluster.health === 'healthy', 'healthy');
    await client.call('users.enable', { clusterId, password: 'secret' });
    await client.call('clusters.unsecure', { clusterId });
    expect(await client.call('users.table', { clusterId })).toMatchObject({ enabled: false });
  });

  it('gives its owner root access after a restore from a snapshot with users', () =>
    restoreWithUsers());
  it.skipIf(RESTRICTS_STATUS === undefined)(
    'gives its owner root access after a restore even if etcd requires a login for Status',
    () => restoreWithUsers(RESTRICTS_STATUS),
  );
});

async function restoreWithUsers(etcd?: string): Promise<void> {
  await client.createDev();
  await client.overviewWhere(clusterId, ({ cluster }) => cluster.health === 'healthy', 'healthy');
  await client.call('keys.put', { clusterId, key, value: bytes('1'), expectModRevision: 0 });
  await client.call('users.enable', { clusterId, password: 'forgotten' });
  const [address = ''] = app.clusters.get(clusterId).etcd.endpoints;
  const restoreFrom = join(dir, 'et.db');
  const root = ['--user', 'root:forgotten'];
  etcdctl('--endpoints', address, ...root, 'snapshot', 'save', restoreFrom);
  await client.call('clusters.remove', { clusterId, deleteData: true });

  const engine = etcd === undefined ? undefined : await withEtcdctl(etcd);
  const made = { name: 'copy', nodes: 3, restoreFrom, engine } as const;
  const { id: copy } = await client.call('clusters.createLocal', made);
  const isUp = ({ cluster }: ClusterOverview) => cluster.upCount === 3;
  await client.overviewWhere(copy, isUp, 'all nodes respond');
  const get = () => client.call('keys.get', { clusterId: copy, key });
  await expect(get()).rejects.toMatchObject({ code: 'Unauthenticated' });
  const { endpoints } = await client.call('clusters.secure', { clusterId: copy });
  expect(text((await get())?.value)).toBe('1');
  expect(await client.call('users.table', { clusterId: copy })).toMatchObject({
    enabled: true,
    me: 'root',
  });
  // The certificate for other clients grants no access without a login.
  const { ca, program } = certificateFiles(join(dir, 'clusters', copy));
  const files = ['--cacert', ca, '--cert', program, '--key', program];
  const readWithoutUser = () => etcdctl('--endpoints', endpoints.join(), ...files, 'get', '/k');
  expect(readWithoutUser).toThrow(/permission denied|user name is empty/);
  const members = etcdctl('--endpoints', endpoints.join(), ...files, ...root, 'member', 'list');
  expect(members).not.toContain('http://');
}

/** Copies the etcd binary next to an etcdctl, which is needed to restore its data. */
async function withEtcdctl(etcd: string): Promise<{ kind: 'binary'; path: string }> {
  const [path, tool] = [join(dir, 'etcd'), join(dir, 'etcdctl')];
  await copyFile(etcd, path);
  await symlink(programPath('etcdctl'), tool);
  return { kind: 'binary', path };
}
