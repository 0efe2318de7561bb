// @module-tag full
/** A server without a browser: connections, exec and the recovery of a full database, all on the command line. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import { hasSshd, startSshd } from '#remote/testing/sshd.ts';
import { TestCluster } from '../support/cluster.ts';
import { programPath } from '../support/programs/find.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

async function shell() {
  const [dir, sshd] = await Promise.all([tempDir(), startSshd()]);
  onTestFinished(() => sshd.close());
  const known = `Host *\n  StrictHostKeyChecking accept-new\n${readFileSync(join(sshd.dir, 'ssh_config'))}`;
  writeFileSync(join(sshd.dir, 'ssh_config'), known);
  writeFileSync(join(dir, 'passphrase'), 'long enough');
  const env = {
    PATH: sshd.path,
    RAFTDECK_DATA_DIR: join(dir, 'data'),
    RAFTDECK_PASSPHRASE_FILE: join(dir, 'passphrase'),
    ETCDCTL_API: '3',
  };
  const start = (line: string, ...more: string[]) => raftdeck([...line.split(' '), ...more], env);
  const run = (line: string, ...more: string[]) => start(line, ...more).exit;
  const etcdctl = (line: string, flags = '') =>
    run(
      `exec --cluster far ${flags}--`,
      programPath('etcdctl'),
      '--dial-timeout=20s',
      ...line.split(' '),
    );
  return { dir, start, run, etcdctl };
}

describe.skipIf(!hasEtcd || !hasSshd)('through SSH, without the UI', () => {
  it('saves a connection, backs it up, runs etcdctl and recovers from NOSPACE', async () => {
    const flags = ['--quota-backend-bytes', String(4 * 1024 ** 2)];
    const cluster = await TestCluster.start({ engine: 'etcd', count: 3, flags });
    onTestFinished(() => cluster.dispose());
    const { dir, run, etcdctl } = await shell();
    const endpoints = cluster.members.map(({ clientUrl }) => clientUrl).join();
    expect((await run(`connections add far --ssh bastion --endpoints ${endpoints}`)).code).toBe(0);
    expect((await etcdctl('put kept value')).stdout).toBe('OK\n');
    // Another user of the machine can find the port, but cannot read the certificate.
    const script = 'unset ETCDCTL_CERT ETCDCTL_KEY; "$0" put kept stranger';
    const stranger = await run('exec --cluster far -- sh -c', script, programPath('etcdctl'));
    expect(stranger.code).not.toBe(0);
    expect((await etcdctl('get kept')).stdout).toBe('kept\nvalue\n');
    const status = await etcdctl('endpoint status -w json', '--node m1 ');
    const { header } = await cluster.at(1).client.status();
    expect(status.stdout.match(/"member_id":\d+/g)).toEqual([`"member_id":${header?.memberId}`]);
    expect((await run('backup --cluster far --to', join(dir, 'backups'))).code).toBe(0);
    expect(readdirSync(join(dir, 'backups'))).toHaveLength(1);

    const fill = async (keyOf: () => string) => {
      for (;;) await cluster.at(0).client.put(keyOf(), 'v'.repeat(100_000));
    };
    await expect(fill(() => 'churn')).rejects.toThrow('database space exceeded');
    const leader = await cluster.leader();
    const plan = JSON.parse((await run('storage reclaim --cluster far --dry-run --json')).stdout);
    expect(plan).toMatchObject({ disarms: true, skipped: [] });
    expect(plan.members.indexOf(leader.name)).toBe(2);
    expect(await etcdctl('put kept new')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('space'),
    });
    const reclaimed = await run('storage reclaim --yes --cluster far');
    expect(reclaimed).toMatchObject({ code: 0, stdout: expect.stringContaining('Disarmed') });
    expect((await etcdctl('alarm list')).stdout).toBe('');
    expect((await etcdctl('put kept new')).code).toBe(0);

    // Defragmentation frees some pages each time, until live keys fill the quota.
    let [keys, stderr] = [0, ''];
    for (let round = 0; round < 6 && stderr === ''; round++) {
      await expect(fill(() => `/live/${keys++}`)).rejects.toThrow('database space exceeded');
      ({ stderr } = await run('storage reclaim --yes --cluster far'));
    }
    expect(stderr).toContain('still uses');

    await etcdctl('del --prefix /live/');
    await cluster.members.find(({ name }) => name !== leader.name)?.kill();
    for (const flags of ['--dry-run', '--yes']) {
      const refused = await run(`storage reclaim --yes --cluster far ${flags}`);
      expect(refused).toMatchObject({ code: 1, stdout: '' });
      expect(refused.stderr).toContain('--force');
    }
    const forced = await run('storage reclaim --yes --cluster far --force --json');
    expect(forced.code).toBe(1);
    expect(JSON.parse(forced.stdout)).toMatchObject({ members: [{}, {}], skipped: [{}] });
  });

  it('identifies the cluster behind the tunnel before it runs etcdctl', async () => {
    const cluster = await TestCluster.start({ engine: 'etcd' });
    onTestFinished(() => cluster.dispose());
    const { run, etcdctl } = await shell();
    const at = `--endpoints ${cluster.at(0).clientUrl} --no-test`;
    await run(`connections add prod ${at} --read-only`);
    await run(`connections add far ${at} --ssh bastion`);
    const stderr = expect.stringContaining('same cluster ID as prod');
    expect(await etcdctl('put k v')).toMatchObject({ code: 125, stderr });
    expect(await etcdctl('put k v', '--confirm prod ')).toMatchObject({
      stdout: 'OK\n',
      stderr: '',
    });
  });

  it('verifies the server name, passes the login to the command, and removes the key file', async () => {
    const etcd = await SecureEtcd.start();
    onTestFinished(() => etcd.dispose());
    etcd.enableAuth();
    const server = await etcd.authority.sign('inner', 'DNS:etcd.internal,IP:127.0.0.9');
    await etcd.restart({ server, demandsCertificate: true });
    const { run, start, etcdctl } = await shell();
    const { authority, client } = etcd;
    const add = `connections add far --ssh bastion --endpoints ${etcd.url} --user root:secret --read-only`;
    const tls = ['--cacert', authority.ca, '--cert', client.cert, '--key', client.key];
    expect((await run(`${add} --server-name etcd.internal`, ...tls)).code).toBe(0);

    expect(await etcdctl('user list')).toMatchObject({ code: 125, stdout: '' });
    const users = await etcdctl('user list', '--confirm far ');
    expect(users).toMatchObject({ code: 0, stdout: 'root\nsomebody\n' });

    const script = 'trap "exit 7" TERM; echo "$ETCDCTL_KEY"; while :; do sleep 0.1; done';
    const running = start('exec --cluster far --confirm far -- sh -c', script);
    const key = await running.firstLine();
    expect(existsSync(key)).toBe(true);
    running.process.kill();
    expect((await running.exit).code).toBe(7);
    expect(existsSync(key)).toBe(false);

    await run('connections edit far --server-name other.internal --no-test');
    const wrong = await run(
      'exec --cluster far --confirm far --',
      programPath('etcdctl'),
      'user',
      'list',
    );
    expect(wrong.code).not.toBe(0);
    expect(wrong.stderr).toMatch(/cannot reach .*other\.internal/);
  });
});
