/** Runs the dialog's command verbatim. It must start a member of the same cluster. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import type { MemberRow, MemberTable } from '#contract/members/members.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ETCD, hasEtcd } from '#remote/testing/etcd.ts';
import { TestCluster, type TestMember } from '#test/support/cluster.ts';
import { startCommand } from './commands.ts';

const idOf = (id: bigint) => id.toString(16).padStart(16, '0');

describe.skipIf(!hasEtcd)('the command that starts a new member', () => {
  let members: TestMember[] = [];
  let child: ChildProcess | null = null;
  let dir = '';
  let etcd: EtcdConnection | null = null;

  afterEach(async () => {
    etcd?.dispose();
    if (child !== null && child.exitCode === null) {
      const exit = once(child, 'exit');
      child.kill('SIGKILL');
      await exit;
    }
    await Promise.all(members.map((member) => member.dispose()));
    await rm(dir, { recursive: true, force: true });
  });

  it('works where the others share its name, and one of them never ran', async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-joins-'));
    members = (
      await TestCluster.start({
        engine: 'etcd',
        count: 3,
        flags: ['--strict-reconfig-check=false'],
      })
    ).members;
    const ports = await freePorts(3);
    const [client, peer, never] = ports.map((port) => `http://127.0.0.1:${port}`) as [
      string,
      string,
      string,
    ];
    const urls = members.map(({ clientUrl }) => clientUrl);
    etcd = new EtcdConnection(urls);
    // Each member responds from its local state, and the new member exits if it receives an incomplete list.
    const counts = () =>
      Promise.all(urls.map(async (url) => (await etcd?.memberListAt(url))?.members.length));
    await etcd.memberAdd({ peerURLs: [never], isLearner: false });
    await expect.poll(counts).toEqual([4, 4, 4]);
    const { members: before } = await etcd.memberList();
    // The app lists the members like this if all were started without --name.
    const table = {
      members: before.map(({ ID, name, peerURLs }) => ({
        id: idOf(ID),
        name: name === '' ? '' : `default-${idOf(ID).slice(0, 4)}`,
        peerUrls: peerURLs,
      })) as MemberRow[],
    } as MemberTable;
    await etcd.memberAdd({ peerURLs: [peer], isLearner: true });
    await expect.poll(counts).toEqual([5, 5, 5]);

    const rest = `--data-dir ${dir}/data --listen-client-urls ${client} --advertise-client-urls ${client}`;
    const script = `exec ${startCommand(table, 'default', [peer])('bash')} ${rest}`;
    const env = { ...process.env, PATH: `${dirname(ETCD)}:${process.env.PATH}` };
    child = spawn('sh', ['-c', script], { stdio: ['ignore', 'ignore', 'pipe'], env });
    let output = '';
    child.stderr?.on('data', (text: Buffer) => {
      output = `${output}${text}`.slice(-300);
    });
    const why = (error: unknown) => `${error}; it said: ${output}`;
    const isLearner = () => etcd?.status(client).then((status) => status.isLearner, why);
    await expect.poll(isLearner).toBe(true);
  });
});

it('listens on all interfaces for a host name, and starts a Raftdeck node among Raftdeck nodes', () => {
  const table = { members: [], isRaftdeck: true } as unknown as MemberTable;
  const command = startCommand(table, 'new', [
    'http://etcd-4.internal:2380',
    'https://[fd00::4]:2381',
  ])('bash');
  expect(command).toMatch(/^raftdeck node /);
  expect(command).toContain('--listen-peer-urls=http://0.0.0.0:2380,https://[fd00::4]:2381');
});

it('gives each member a name of its own', () => {
  const row = (id: string, name: string, peerUrls: string[]) => ({ id, name, peerUrls });
  const rows = [row('a1', 'n1', ['http://a:1', 'http://a:2']), row('b2', 'mine', ['http://b:1'])];
  const table = { members: rows } as MemberTable;
  expect(startCommand(table, 'mine', ['http://c:1'])('bash')).toContain(
    '--initial-cluster=n1=http://a:1,n1=http://a:2,b2=http://b:1,mine=http://c:1 ',
  );
});
