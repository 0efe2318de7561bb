/** Runs the jobs that read the history against a real etcd with 250 MB of it, and counts what etcd sends to watches. */
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { bytes, openApp, TestClient } from '#services/testing/client.ts';
import { removeDir, startMember, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { runInProcess } from '../testing/in-process.ts';

const VERSIONS = 500;
const VALUE_BYTES = 500_000;
/** A program whose failure ends a watch at its first event. */
const FAILS = [process.execPath, '-e', 'process.exit(1)'];
const WARNING = /^Warning: replaying [\d,]+ revisions of history can take up to \d+ MiB of memory/m;

type Keys = (...args: string[]) => ReturnType<typeof runInProcess>;

/** `prepare` runs before the large history is written. */
async function startLargeStore(prepare?: (keys: Keys) => Promise<void>, flags: string[] = []) {
  const [member, dir] = [await startMember('etcd', flags), tempDir()];
  const etcd = new EtcdConnection([member.clientUrl]);
  onTestFinished(async () => {
    etcd.dispose();
    await member.dispose();
    removeDir(dir);
  });
  const target = ['--data-dir', dir, '--endpoints', member.address];
  const keys: Keys = (...args) => runInProcess(['keys', ...args, ...target]);
  await prepare?.(keys);
  await member.client.put('/old', 'v');
  await member.client.delete('/old');
  const busy = { key: Buffer.from('/busy'), value: Buffer.alloc(VALUE_BYTES, 'v') };
  for (let i = 0; i < VERSIONS; i++) await etcd.put(busy);
  await member.client.put('/new', 'v');
  await member.client.delete('/new');
  const countEvents = async (): Promise<number> => {
    const metrics = await (await fetch(`${member.clientUrl}/metrics`)).text();
    return Number(/^etcd_debugging_mvcc_events_total (\S+)/m.exec(metrics)?.[1]);
  };
  return { member, dir, target, countEvents, keys };
}

it.skipIf(!hasEtcd)(
  'a large history is replayed only after a warning',
  { ...inFull, timeout: 300_000 },
  async () => {
    const { member, dir, target, countEvents, keys } = await startLargeStore();

    const usage = await keys('usage', '--json');
    expect(usage.stderr).toContain('reads a snapshot');
    expect(JSON.parse(usage.stdout)).toMatchObject({
      revision: VERSIONS + 5,
      total: { keys: 1, versions: VERSIONS + 4, currentBytes: VALUE_BYTES + '/busy'.length },
      file: { member: expect.any(String) },
    });
    const deleted = await keys('list', '/', '--deleted');
    expect(deleted).toMatchObject({ code: 0, stdout: '/new\n/old\n' });
    const newest = await keys('history', '/busy', '--limit', '2');
    expect(newest).toMatchObject({ code: 0, stderr: '' });
    expect(usage.stderr + deleted.stderr).not.toMatch(WARNING);
    expect(await countEvents()).toBe(0);

    expect(await keys('restore', '/new', '--dry-run')).toMatchObject({ code: 0, stderr: '' });
    expect(await keys('restore', '/old', '--dry-run')).toEqual({
      code: 0,
      stdout: '/old would be restored to revision 2\n',
      stderr: expect.stringMatching(WARNING),
    });
    const watch = await runInProcess([
      'keys',
      'watch',
      '/old',
      '--rev',
      '2',
      ...target,
      '--',
      ...FAILS,
    ]);
    expect(watch.stderr).toMatch(WARNING);

    const app = await openApp(dir);
    onTestFinished(() => app.close());
    const client = new TestClient(app);
    const { id } = await client.call('clusters.addRemote', {
      name: 'big',
      endpoints: [member.address],
    });
    const guarded = { clusterId: id, ifExpensive: 'refuse' } as const;
    const filter = { prefix: bytes('/'), isKey: false, onlyDeletions: true };
    const page = await client.call('history.page', { ...guarded, filter });
    expect(page).toMatchObject({ after: page.newest - 100, entries: [{ revision: page.newest }] });
    const older = { filter, upTo: page.after };
    await expect(client.call('history.page', { ...guarded, ...older })).rejects.toMatchObject({
      code: 'Expensive',
    });
    const net = await client.call('history.page', { clusterId: id, ...older });
    expect(net.refusal?.code).toBe('Expensive');
    const agreed = await client.call('history.page', { ...guarded, ...older, ifExpensive: 'once' });
    expect(agreed.entries).toMatchObject([{ revision: 3 }]);

    const refused = client.open('watch.open', {
      ...guarded,
      key: bytes('/busy'),
      startRevision: 2,
    });
    await until('the watch is refused', () => refused.ends.length > 0);
    expect(refused).toMatchObject({ items: [], ends: [{ code: 'Expensive' }] });
  },
);

it.skipIf(!hasEtcd)(
  'an undo reads a snapshot of a large history or warns, and a revert needs none',
  { ...inFull, timeout: 300_000 },
  async () => {
    let id = '';
    const { member, dir, countEvents, keys } = await startLargeStore(async (keys) => {
      for (const key of ['/o', '/old']) await keys('put', key, 'v');
      id = JSON.parse((await keys('delete', '--prefix', '/o', '--yes', '--json')).stdout).id;
    });
    const preview = await keys('undo', id, '--dry-run', '--json');
    expect(JSON.parse(preview.stdout)).toMatchObject({ restores: 1, skipped: 1 });
    const [, flag = ''] = /^Downloading \d+ MiB .* add (\S+)\.$/m.exec(preview.stderr) ?? [];
    const unchecked = await keys('undo', id, '--dry-run', '--json', flag);
    expect(JSON.parse(unchecked.stdout)).toMatchObject({ restores: 2, mayRestoreDeleted: true });
    expect(unchecked.stderr).toMatch(/^Warning: cannot check [^\n]*\n$/);

    const app = await openApp(join(dir, 'app'));
    onTestFinished(() => app.close());
    const client = new TestClient(app);
    const cluster = await client.call('clusters.addRemote', {
      name: 'big',
      endpoints: [member.address],
    });
    const filter = { prefix: bytes('/'), isKey: false, onlyDeletions: false };
    const revert = client.open('history.revertCheck', {
      clusterId: cluster.id,
      filter,
      revision: 4,
    });
    await expect.poll(() => revert.ends, { timeout: 120_000 }).toHaveLength(1);
    expect(revert.items.at(-1)).toMatchObject({ isDone: true, writes: 2 });
    expect(await countEvents()).toBe(0);

    vi.stubEnv('TMPDIR', join(dir, 'missing'));
    const undo = await keys('undo', id).finally(() => vi.unstubAllEnvs());
    expect(undo).toMatchObject({ code: 1, stdout: '1 key restored\n' });
    expect(undo.stderr).toMatch(/^Warning: replaying .* has failed: .*missing/m);
  },
);

it.skipIf(!hasEtcd)(
  'a snapshot whose connection is reset is downloaded again',
  { ...inFull, timeout: 300_000 },
  async () => {
    const [port = 0] = await freePorts(1);
    const advertised = ['--advertise-client-urls', `http://127.0.0.1:${port}`];
    const { member, dir, countEvents } = await startLargeStore(undefined, advertised);
    let resets = 0;
    const proxy = createServer((near) => {
      const far = connect(Number(new URL(member.clientUrl).port), '127.0.0.1');
      near.on('error', () => {}).on('close', () => far.destroy());
      far.on('error', () => {}).on('close', () => near.destroy());
      near.pipe(far).pipe(near);
      far.on('data', () => {
        if (resets > 0 || far.bytesRead < 10 * VALUE_BYTES) return;
        resets += 1;
        near.resetAndDestroy();
      });
    }).listen(port, '127.0.0.1');
    onTestFinished(() => void proxy.close());
    const target = ['--data-dir', dir, '--endpoints', `127.0.0.1:${port}`];
    const usage = await runInProcess(['keys', 'usage', ...target]);
    expect(usage.stderr).not.toMatch(WARNING);
    expect([usage.code, resets, await countEvents()]).toEqual([0, 1, 0]);
  },
);
