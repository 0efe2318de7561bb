/** Tests that dry runs, read-only and confirmation hold, however a command reaches the cluster. */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { Cable } from '#services/testing/cable.ts';
import { bytes } from '#services/testing/client.ts';
import { removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import type { ContractClient } from '../../control/client.ts';
import { withDataFolder } from '../data-folder.ts';
import { processOutput } from '../output/output.ts';
import { type CommandResult, runInProcess } from '../testing/in-process.ts';
import { runningApp } from '../testing/running-app.ts';
import { withBothClusters } from './two-clusters.ts';

describe.runIf(hasEtcd)('a cluster with two addresses', () => {
  let member: TestMember;
  let proxy: Cable;
  let saved = '';
  let other = '';
  let dataDir = '';
  beforeAll(async () => {
    member = await startMember('etcd');
    other = member.address;
    proxy = new Cable(`http://${other}`);
    saved = await proxy.open();
  });
  afterAll(() => {
    proxy.close();
    return member.dispose();
  });

  const ctl = (...args: string[]): string => etcdctl('--endpoints', other, ...args);
  const keys = (line: string): Promise<CommandResult> =>
    runInProcess(['keys', ...line.split(' '), '--data-dir', dataDir]);
  const call: ContractClient['call'] = (name, input) =>
    withDataFolder({ dataDir }, (client) => client.call(name, input));
  const add = async (name: string, address: string): Promise<string> =>
    (await call('clusters.addRemote', { name, endpoints: [address] })).id;

  /** Starts with a new data folder that has the connection prod, and returns its id. */
  async function setUp(app: string): Promise<string> {
    dataDir = tempDir();
    const running = app === 'open' ? await runningApp(dataDir) : null;
    onTestFinished(async () => {
      await running?.close('stop');
      removeDir(dataDir);
    });
    return add('prod', saved);
  }

  it('rejects writes but allows reads while the saved connections are damaged', async () => {
    await call('clusters.setReadOnly', { clusterId: await setUp('closed'), readOnly: true });
    await writeFile(join(dataDir, 'remotes.json'), '{');
    ctl('put', '/kept', '1');
    const refused = { code: 1, stderr: expect.stringContaining('cannot check the protections') };
    expect(await keys(`get /kept --endpoints ${saved}`)).toMatchObject({ code: 0 });
    expect(await keys(`delete /kept --endpoints ${saved}`)).toMatchObject(refused);
    expect(ctl('get', '/kept')).toBe('/kept\n1\n');
  });

  describe.each(['open', 'closed'])('while the app is %s', (app) => {
    const tier = app === 'open' ? inFull : {};

    it('gives a dry run connections that cannot write', tier, async () => {
      await setUp(app);
      ctl('put', '/d', '1');
      const flags = { dataDir, cluster: 'prod', toEndpoints: other, dryRun: true } as const;
      await withBothClusters(flags, { keeps: false }, processOutput(), async (...targets) => {
        for (const { client, clusterId } of targets) {
          const deletion = client.call('keys.delete', { clusterId, keys: [bytes('/d')] });
          await expect(deletion).rejects.toThrow('a dry run cannot write');
          const undo = client.follow('keys.bulkUndo', { clusterId, id: 'b1' }, () => false);
          await expect(undo).rejects.toThrow('a dry run cannot write');
        }
      });
      expect((await keys('delete /d --prefix --dry-run')).stdout).toContain(
        '1 key would be deleted',
      );
      expect((await keys('get /d --prefix')).stdout).toBe(ctl('get', '/d', '--prefix'));
      expect(ctl('get', '/d')).toBe('/d\n1\n');
    });

    it(
      'is read-only at every address and connection, unless it is declared distinct',
      tier,
      async () => {
        await call('clusters.setReadOnly', { clusterId: await setUp(app), readOnly: true });
        ctl('put', '/r', '1');
        const refused = {
          code: 1,
          stderr: expect.stringMatching(/ID as prod.*\n.*--distinct-from/),
        };
        expect(await keys(`delete /r --endpoints ${other} --confirm prod`)).toMatchObject(refused);
        expect(await keys(`copy /r --to /r2 --to-endpoints ${other}`)).toMatchObject(refused);
        expect((await keys(`put /x 1 --endpoints ${other} --distinct-from prod`)).code).toBe(0);
        expect((await keys('put /r 2 --cluster prod --distinct-from prod')).code).toBe(1);
        const clusterId = await add('alias', other);
        expect(await keys('put /r 2 --cluster alias')).toMatchObject(refused);
        expect(ctl('get', '/r', '--prefix')).toBe('/r\n1\n');
        await call('clusters.setDistinct', { clusterId, isDistinct: true });
        expect((await keys('put /r 2 --cluster alias')).code).toBe(0);
        await call('clusters.setDistinct', { clusterId, isDistinct: false });
        await call('clusters.remove', { clusterId, deleteData: false });
      },
    );

    it('previews an undo, and requires the name for it at another address', tier, async () => {
      const clusterId = await setUp(app);
      const to = `/${app}/`;
      for (const key of ['/u/a', '/u/b', '/u/c', `${to}a`]) ctl('put', key, key);
      await keys(`copy /u/ --prefix --to ${to} --overwrite --endpoints ${other}`);
      ctl('put', `${to}c`, 'later');
      await call('clusters.guard', { clusterId });
      const undo = `undo b1 --endpoints ${other}`;
      expect((await keys(`${undo} --dry-run`)).stdout).toContain(
        `1 key would be restored, 1 key would be deleted\n  restore ${to}a\n  delete  ${to}b\nThis skips 1 key`,
      );
      expect((await keys(undo)).stderr).toContain('add --confirm with the name prod');
      expect((await keys(`${undo} --confirm prod`)).stdout).toBe('1 key restored, 1 key deleted\n');
      expect(ctl('get', to, '--prefix', '--print-value-only')).toBe(`${to}a\nlater\n`);
    });
  });

  it.for(['missing', 'outdated'])(
    'stays read-only if the saved IDs are %s',
    inFull,
    async (state) => {
      const [clusterId, alias] = [await setUp('closed'), await add('alias', other)];
      await call('clusters.setReadOnly', { clusterId, readOnly: true });
      const connections =
        state === 'missing' ? {} : { [clusterId]: { clusterId: '1' }, [alias]: { clusterId: '2' } };
      await writeFile(
        join(dataDir, 'cluster-ids.json'),
        JSON.stringify({ schemaVersion: 1, connections }),
      );
      expect((await keys('put /x 1 --cluster alias')).stderr).toContain('same cluster ID as prod');
    },
  );

  it('does not protect a cluster with another ID', inFull, async () => {
    await call('clusters.setReadOnly', { clusterId: await setUp('closed'), readOnly: true });
    const unrelated = await startMember('etcd');
    onTestFinished(() => unrelated.dispose());
    expect((await keys(`put /x 1 --endpoints ${unrelated.address}`)).code).toBe(0);
  });

  it.each([
    ['no\n', '/ask/1'],
    ['', '/ask/1'],
    ['yes\n', ''],
  ])('after the response %j to the prompt for a deletion, keeps %j', async (response, kept) => {
    await setUp('closed');
    for (const key of ['/ask/1', '/ask/2']) await member.client.put(key, 'v');
    const terminal = Object.assign(Readable.from([response]), { isTTY: true });
    const stdin = vi
      .spyOn(process, 'stdin', 'get')
      .mockReturnValue(terminal as typeof process.stdin);
    const { isTTY } = process.stderr;
    process.stderr.isTTY = true;
    onTestFinished(() => {
      stdin.mockRestore();
      process.stderr.isTTY = isTTY;
    });
    expect((await keys('delete --prefix /ask/ --cluster prod')).stderr).toContain('Continue?');
    expect(ctl('get', '/ask/1', '--keys-only').trim()).toBe(kept);
  });
});
