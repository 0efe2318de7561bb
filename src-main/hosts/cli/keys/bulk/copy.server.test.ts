/** Runs one table of cases through every way to copy keys. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CompareKind } from '#contract/compare/kinds.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { bytes } from '#services/testing/client.ts';
import { removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { type CommandResult, runInProcess } from '../../testing/in-process.ts';
import { type RunningApp, runningApp } from '../../testing/running-app.ts';

/** A value that ends in * has a lease, and an empty one means that there is no key. */
type Case = [source: string, before: string, flags: string, after: string, code: number];
const CASES: Case[] = [
  ['new', '', '', 'new', 0],
  ['new', 'old', '', 'old', 1],
  ['new', 'new', '', 'new', 0],
  ['new', 'old', '--overwrite', 'new', 0],
  ['new', 'old*', '--overwrite', 'new*', 0],
  ['new', 'old*', '--overwrite --keep-leases', 'new*', 0],
  ['new*', '', '', '', 1],
  ['new*', '', '--include-leased', 'new', 0],
  ['new*', 'old*', '--overwrite', 'old*', 1],
  ['new*', 'old*', '--overwrite --include-leased', 'new*', 0],
  ['new*', 'old', '--overwrite --skip-leased', 'old', 0],
  ['new', 'new*', '', 'new*', 0],
  ['new', 'new*', '--overwrite', 'new*', 0],
];

describe.runIf(hasEtcd)('a copy', () => {
  const dataDir = tempDir();
  let member: TestMember;
  let etcd: EtcdConnection;
  let app: RunningApp;
  const ids: string[] = [];
  beforeAll(async () => {
    [member, app] = await Promise.all([startMember('etcd'), runningApp(dataDir)]);
    const endpoints = [`http://${member.address}`];
    etcd = new EtcdConnection(endpoints);
    await etcd.leaseGrant({ ID: 1n, TTL: 3_600 });
    for (const name of ['one', 'two'])
      ids.push((await app.client.call('clusters.addRemote', { name, endpoints })).id);
  });
  afterAll(async () => {
    etcd.dispose();
    await app.close('stop');
    await member.dispose();
    removeDir(dataDir);
  });

  const copy = (line: string): Promise<CommandResult> =>
    runInProcess([
      'keys',
      'copy',
      ...line.split(' ').filter(Boolean),
      '--cluster=one',
      '--data-dir',
      dataDir,
    ]);

  /** Returns the revision. */
  async function set(name: string, state: string): Promise<number> {
    const [key, value] = [Buffer.from(name), Buffer.from(state.replace('*', ''))];
    const lease = state.endsWith('*') ? 1n : 0n;
    const { header } = await (state ? etcd.put({ key, value, lease }) : etcd.deleteRange({ key }));
    return header?.revision ?? 0;
  }

  async function stateOf(key: string): Promise<string> {
    const [row] = (await etcd.range({ key: Buffer.from(key) })).kvs;
    return row ? `${row.value}${row.lease ? '*' : ''}` : '';
  }

  /** Applies a comparison to /c/, with the choices that the dialog offers for these flags. */
  async function apply(prefix: string, revision: number, flags: string): Promise<void> {
    const [clusterId = ''] = ids;
    const sides = {
      left: { clusterId, prefix: bytes(prefix), revision },
      right: { clusterId, prefix: bytes('/c/') },
    };
    const kinds: CompareKind[] = ['left', 'changed'];
    const selection = { filter: { kinds, text: '' }, isAll: true, folders: [], keys: [] };
    const rules = {
      overwrite: flags.includes('--overwrite'),
      includesLeased: flags.includes('--include-leased'),
    };
    await app.client.follow('compare.run', sides, async ({ id, isDone }) => {
      if (!isDone) return false;
      await app.client
        .follow('compare.apply', { clusterId, id, to: 'right', selection, rules }, () => false)
        // The dialog disables its button if there is nothing to write.
        .catch((error: unknown) => expect(error).toMatchObject({ code: 'FailedPrecondition' }));
      return true;
    });
  }

  for (const [source, before, flags, after, code] of CASES) {
    const tier = source === 'new' && before === 'old*' ? {} : inFull;
    it(`of "${source}" over "${before}" ${flags} leaves "${after}"`, tier, async () => {
      const revision = await set('/a/x', source);
      const reports: unknown[] = [];
      for (const route of ['', '--to-cluster two', `--rev ${revision}`]) {
        await set('/c/x', before);
        const line = `--prefix /a/ --to /c/ ${flags} ${route}`;
        const plan = JSON.parse((await copy(`${line} --dry-run --json`)).stdout);
        const { stdout, stderr, ...result } = await copy(line);
        expect([await stateOf('/c/x'), result.code], route).toEqual([after, code]);
        reports.push([{ ...plan, revision: 0 }, stdout, stderr.split('To undo')[0]]);
        expect(reports.at(-1), route).toEqual(reports[0]);
      }
      // A comparison does not list equal values.
      if (before === 'new*') return;
      await set('/c/x', before);
      await apply('/a/', 0, flags);
      expect(await stateOf('/c/x')).toBe(after);
    });
  }

  it('of an earlier value of the same key keeps its lease', async () => {
    const revision = await set('/c/x', 'old*');
    for (const revert of [
      () => copy(`/c/x --rev ${revision} --overwrite`),
      () => apply('/c/', revision, '--overwrite'),
    ]) {
      await set('/c/x', 'new*');
      await revert();
      expect(await stateOf('/c/x')).toBe('old*');
    }
  });

  it.for(['', '--to-cluster two'])('reports a wrong selection %s', inFull, async (route) => {
    await set('/a/x', 'new');
    expect((await copy(`/a/x --from /b/ --to /c/ ${route}`)).code).toBe(route ? 2 : 1);
    expect((await copy(`/none --to /c/ ${route}`)).stderr).toContain('there is no key /none');
    expect((await copy(`/a/x /a/none --from /a/ --to /d/ ${route}`)).code).toBe(1);
    expect(await copy(`/none /a/x /a/none --prefix /a/ --from / --to /e/ ${route}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('Not found: 2 keys.'),
    });
  });

  it('with an empty --from creates keys, but overwrites none', inFull, async () => {
    await set('/a/x', 'old');
    expect((await copy('--from= --to /x')).code).toBe(0);
    await set('/a/x', 'new');
    expect((await copy('--from= --to /x --overwrite --to-cluster two')).code).toBe(2);
    expect(await stateOf('/x/a/x')).toBe('old');
  });

  it.each([
    ['/c/x', 'no destination was given'],
    ['/c/x --from /c/ --rev REVISION', '--from was given without --to'],
    ['--rev REVISION', 'no key was given'],
    ['--to /c/', 'no key was given'],
    ['/c/x --to-endpoints consul://ADDRESS', 'Consul connections are read-only'],
  ])('overwrites nothing with the arguments %s', async (template, reason) => {
    const revision = await set('/c/x', 'old');
    await set('/c/x', 'kept');
    const line = template.replace('REVISION', `${revision}`).replace('ADDRESS', member.address);
    expect(await copy(`${line} --overwrite`)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(reason),
    });
    expect(await stateOf('/c/x')).toBe('kept');
  });

  describe('from a snapshot', () => {
    const run = (...args: string[]) => runInProcess([...args, '--data-dir', dataDir]);
    const file = join(dataDir, 'past.db');
    const restore = (...flags: string[]) =>
      run('keys', 'copy', '--prefix=/pg/', `--snapshot=${file}`, ...flags);
    beforeAll(async () => {
      await set('/pg/leader', 'one*');
      await set('/pg/member', 'old*');
      await set('/pg/config', 'good');
      etcdctl('--endpoints', member.clientUrl, 'snapshot', 'save', file);
    });

    it('of the same cluster keeps the leases of the overwritten keys', async () => {
      expect(await restore('--to-cluster=one')).toMatchObject({ code: 0 });
      await set('/pg/member', 'new*');
      await set('/pg/config', 'bad*');
      const { stdout, stderr } = await restore('--to-cluster=one', '--overwrite');
      expect(stdout).toBe('2 keys copied\n');
      expect(stderr).not.toContain('with a lease');
      const states = await Promise.all(['/pg/leader', '/pg/member', '/pg/config'].map(stateOf));
      expect(states).toEqual(['one*', 'old*', 'good*']);
    });
  });

  it('within a snapshot is rejected', async () => {
    const args = ['keys', 'copy', '/a', '--to', '/b', '--snapshot', 'a.db', '--data-dir', dataDir];
    expect((await runInProcess(args)).stderr).toContain('a snapshot cannot be written to');
  });
});
