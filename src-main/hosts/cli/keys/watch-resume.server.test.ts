// @module-tag full
import { spawn } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { settlesWithin } from '#base/clock.ts';
import { ETCD, hasEtcd, hasOldEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { TestFront } from '#remote/testing/front.ts';
import * as replayGuard from '#services/keys/revisions/replay-guard.ts';
import { Cable } from '#services/testing/cable.ts';
import { BacklogGuard } from '#services/watch/backlog-guard.ts';
import { type ClusterOptions, removeDir, TestCluster, tempDir } from '#test/support/cluster.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { builtSqliteKine } from '#test/support/kine.ts';
import { TestKine } from '#test/support/kine-server.ts';
import { programPath } from '#test/support/programs/find.ts';
import { run } from '../main.ts';
import { signalForLaterCommands } from '../testing/signal.ts';

const WAIT = { timeout: 20_000 };

// The command loads these lazily, which would count against the first test's timeouts.
beforeAll(() => Promise.all([import('./watch.ts'), import('#services/app/app.ts')]).then(() => {}));

async function scene(options: ClusterOptions) {
  const cluster = await TestCluster.start(options);
  const dir = tempDir();
  onTestFinished(async () => {
    await cluster.dispose();
    removeDir(dir);
  });
  const member = cluster.at(0);
  const file = join(dir, 'position');
  const put = async (key: string, value = 'v'): Promise<number> =>
    (await member.client.put(key, value)).header?.revision ?? 0;
  const saved = () => Number.parseInt(readFileSync(file, 'utf8'), 10);
  function watch(rest: string[] = [], endpoints = cluster.endpoints.join()) {
    const seen = { stdout: '', stderr: '' };
    const signal = signalForLaterCommands();
    const own = ['--resume', file, '--endpoints', endpoints, '--data-dir', join(dir, 'data')];
    const ended = run(['keys', 'watch', ...own, '/app/', '--prefix', ...rest], {
      out() {},
      err(text) {
        seen.stderr += text;
      },
      async write(data) {
        seen.stdout += Buffer.from(data).toString();
        return true;
      },
    }).then((code) => ({ code, ...seen }));
    const stop = () => {
      signal();
      return ended;
    };
    onTestFinished(async () => void (await settlesWithin(WAIT.timeout, stop())));
    const opens = () => expect.poll(() => seen.stderr, WAIT).toContain('Watching from');
    const prints = (text: string) => expect.poll(() => seen.stdout, WAIT).toContain(text);
    return { ended, stop, opens, prints };
  }
  /** Runs a watch that sees two new keys. */
  async function watchTwoKeys(): Promise<void> {
    const first = watch();
    await first.opens();
    await put('/app/1');
    await put('/app/2');
    await first.prints('/app/2');
    expect((await first.stop()).code).toBe(0);
  }
  async function wipe(): Promise<void> {
    await member.kill();
    rmSync(member.dataDir, { recursive: true });
  }
  return { cluster, member, dir, put, saved, watch, watchTwoKeys, wipe };
}

const REPLACED = { code: 1, stdout: '', stderr: expect.stringContaining('restored or replaced') };
const newest = builtEtcd('3.7.4');

describe.each<[string, ClusterOptions | undefined]>([
  ['Raftdeck', {}],
  ['the installed etcd', hasEtcd ? { engine: 'etcd' } : undefined],
  ['etcd 3.7', newest === undefined ? undefined : { engine: 'etcd', command: [newest] }],
])('keys watch --resume on %s', (name, options) => {
  const test = it.skipIf(options === undefined);
  const start = () => scene(options ?? {});

  test('fails after a wipe that has passed the saved revision', async () => {
    const { member, put, saved, watch, watchTwoKeys, wipe } = await start();
    await watchTwoKeys();
    await wipe();
    await member.start();
    for (const n of [1, 2, 3, 4]) await put(`/app/${n}`);
    expect(await watch().ended).toMatchObject(REPLACED);
    expect(saved()).toBe(4);
  });

  test('detects a wipe by the keys alone, once the term is higher', async () => {
    const { member, put, watch, watchTwoKeys, wipe } = await start();
    await watchTwoKeys();
    await wipe();
    await member.start();
    for (const n of [1, 2, 3, 4]) await put(`/app/${n}`, 'other');
    await member.kill();
    await member.start();
    expect(await watch().ended).toMatchObject(REPLACED);
  });

  test('resumes a quiet prefix after a compaction', async () => {
    const { member, put, saved, watch } = await start();
    const first = watch();
    await first.opens();
    await put('/other');
    const last = await put('/other');
    await member.client.compact(last);
    await first.stop();
    expect(saved()).toBe(last + 1);
    await put('/app/new');
    const second = watch();
    await second.prints('/app/new');
    expect(await second.stop()).toMatchObject({
      code: 0,
      stderr: `Watching from revision ${last + 1}.\n`,
    });
  });

  test('prints a deletion at the compact revision, or warns of its loss', async () => {
    const { member, put, watch, watchTwoKeys } = await start();
    await watchTwoKeys();
    await member.client.delete('/app/1');
    await member.client.compact(4);
    await put('/app/new');
    const second = watch();
    await second.prints('/app/new');
    const { stdout, stderr } = await second.stop();
    const hasWarned = stderr.includes('may have removed the deletions of revision 4');
    expect(hasWarned || stdout.includes('/app/1')).toBe(true);
    if (name !== 'the installed etcd') expect(hasWarned).toBe(false);
  });

  test('advances while it runs, and raises no alarm after a restart', async () => {
    const { member, put, saved, watch } = await start();
    await put('/app/old');
    const first = watch();
    await first.opens();
    await put('/app/1');
    await member.client.delete('/app/old');
    const last = await put('/other');
    await expect.poll(saved, WAIT).toBe(last + 1);
    await first.stop();
    await member.client.compact(last);
    await member.kill();
    await member.start();
    await put('/app/2');
    const second = watch();
    await second.prints('/app/2');
    expect(await second.stop()).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining('Warning'),
    });
  });

  test('raises no alarm after an election', async () => {
    const { cluster, watch, watchTwoKeys } = await scene({
      ...options,
      count: 3,
      fastElections: true,
    });
    await watchTwoKeys();
    const leader = await cluster.leader();
    await leader.kill();
    const second = watch();
    await second.opens();
    await leader.start();
    await (await cluster.leader()).client.put('/app/3', 'v');
    await second.prints('/app/3');
    expect((await second.stop()).code).toBe(0);
  });
});

describe.skipIf(!hasEtcd)('keys watch --resume', () => {
  it.runIf(hasOldEtcd)('fails after etcdctl snapshot restore', async () => {
    const { member, dir, put, watch, watchTwoKeys, wipe } = await scene({ engine: 'etcd' });
    await put('/app/0');
    const snapshot = join(dir, 'snapshot.db');
    etcdctl('--endpoints', member.clientUrl, 'snapshot', 'save', snapshot);
    await watchTwoKeys();
    await wipe();
    const { peerUrl, dataDir } = member;
    etcdctl(
      ...['snapshot', 'restore', snapshot, '--name', 'm0', '--data-dir', dataDir],
      ...['--initial-cluster', `m0=${peerUrl}`, '--initial-advertise-peer-urls', peerUrl],
    );
    await member.start();
    for (const n of [5, 6, 7, 8]) await put(`/app/${n}`);
    expect(await watch().ended).toMatchObject(REPLACED);
  });

  it('works behind grpc-proxy, which ignores progress requests', async () => {
    const { cluster, put, watch } = await scene({ engine: 'etcd' });
    const proxy = await TestFront.grpcProxy(cluster.endpoints, [ETCD]);
    onTestFinished(() => proxy.dispose());
    for (const key of ['/app/1', '/app/2']) {
      const running = watch([], proxy.url);
      await running.opens();
      await put(key);
      await running.prints(key);
      await put('/other');
      expect((await running.stop()).code).toBe(0);
    }
  });
});

it.skipIf(!builtSqliteKine())('resumes on kine without a false alarm', async () => {
  const { watch } = await scene({});
  const kine = await TestKine.start();
  onTestFinished(() => kine.dispose());
  for (const key of ['/app/1', '/app/2']) {
    const running = watch([], kine.url);
    await running.opens();
    await kine.create([[key, 'v']]);
    await running.prints(key);
    await kine.create([[`/other${key}`, 'v']]);
    expect(await running.stop()).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining('Warning'),
    });
  }
});

describe.skipIf(process.platform === 'win32')('keys watch -- PROGRAM', () => {
  it('records a change only after the program has exited with 0', async () => {
    const { dir, put, saved, watch } = await scene({});
    const first = await put('/app/1');
    for (const n of [2, 3]) await put(`/app/${n}`);
    const log = join(dir, 'log');
    const record = `echo "$ETCD_WATCH_KEY" >> ${log}`;
    const failing = ['--', 'sh', '-c', `[ $ETCD_WATCH_REVISION = ${first} ] && ${record}`];
    expect(await watch(['--rev', String(first), ...failing]).ended).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`sh exited with 1 for the change at revision ${first + 1}`),
    });
    expect(saved()).toBe(first + 1);
    const second = watch(['--', 'sh', '-c', record]);
    await expect.poll(saved, WAIT).toBe(first + 3);
    expect((await second.stop()).code).toBe(0);
    expect(readFileSync(log, 'utf8')).toBe('"/app/1"\n"/app/2"\n"/app/3"\n');
  });

  it('reports a missing program at the start, and one that a signal has killed', async () => {
    const { dir, put, watch } = await scene({});
    const failure = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) });
    expect(await watch(['--', 'no-such-program']).ended).toMatchObject(
      failure('command not found'),
    );
    expect(await watch(['--', dir]).ended).toMatchObject(failure('an executable file'));
    const killed = ['--rev', String(await put('/app/1')), '--', 'sh', '-c', 'kill -9 $$'];
    expect(await watch(killed).ended).toMatchObject(failure('sh was killed by SIGKILL'));
  });

  it.skipIf(!hasEtcd)('sets the same variables as etcdctl', async () => {
    const { member, dir, put, watch } = await scene({});
    const first = await put('/app/a b', 'é "q" \\ \n\t\0\x1b\u00a0\u{1F600}');
    await member.client.txn({
      success: [
        {
          request: {
            $case: 'requestPut',
            value: { key: Buffer.from('/app/bin'), value: Buffer.of(0xff, 0xc3, 0x41) },
          },
        },
      ],
    });
    await member.client.delete('/app/bin');
    const [ours, theirs] = [join(dir, 'ours'), join(dir, 'theirs')];
    const program = (log: string) => [
      ...['--rev', String(first), '--', 'sh', '-c'],
      // etcdctl sets the revision of the response, which may be later than that of the change.
      `env | grep ^ETCD_WATCH_ | grep -v REVISION | sort >> ${log}`,
    ];
    const args = ['--endpoints', member.clientUrl, 'watch', '/app/', '--prefix'];
    const other = spawn(programPath('etcdctl'), [...args, ...program(theirs)], { stdio: 'ignore' });
    onTestFinished(() => void other.kill());
    watch(program(ours));
    const read = (log: string) => readFileSync(log, 'utf8');
    await expect.poll(() => read(theirs), WAIT).toContain('DELETE');
    await expect.poll(() => read(ours), WAIT).toBe(read(theirs));
  });
});

it('warns about a backlog that the app has skipped, and prints each of its events once', async () => {
  const { member, put, watch } = await scene({});
  const cable = new Cable(member.clientUrl);
  const command = watch([], await cable.open());
  await command.opens();
  await put('/app/1');
  await command.prints('/app/1');
  const check = vi.spyOn(BacklogGuard.prototype, 'check');
  const estimate = vi.spyOn(replayGuard, 'estimateReplay');
  onTestFinished(() => {
    check.mockRestore();
    estimate.mockRestore();
    cable.close();
  });
  estimate.mockResolvedValue({ revisions: 500, maxMemoryBytes: null });
  cable.cut(true);
  check.mockResolvedValue((await put('/app/2')) + 1);
  await put('/app/3');
  cable.heal();
  await command.prints('/app/3');
  const { code, stdout, stderr } = await command.stop();
  expect([code, stdout.match(/\/app\/\d/g)]).toEqual([0, ['/app/1', '/app/2', '/app/3']]);
  expect(stderr).toContain('Warning: replaying 500 revisions');
  expect(stderr).not.toContain('cannot check');
});
