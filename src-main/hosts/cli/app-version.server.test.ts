import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import type { AppInfo } from '#contract/app/app.ts';
import type { ClientFrame } from '#contract/wire.ts';
import { type App, createApp } from '#services/app/app.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { inFull } from '#test/support/full.ts';
import { clientOf } from '../control/client.ts';
import { ControlServer } from '../control/server.ts';
import { startCluster } from '../testing/index.ts';
import { runInProcess } from './testing/in-process.ts';

const PAGE = { url: 'http://127.0.0.1:1/', urlToOpen: 'http://127.0.0.1:1/?token=x' };

/** Opens an app that reports another version, and records the name and the fields of each request. */
async function appOf(version: string, hostKind: AppInfo['host'] = 'browser') {
  const dir = await tempDir();
  const dataDir = join(dir, 'data');
  const app = await createApp({ dataDir, hostKind, logger: silentLogger });
  const requests: string[] = [];
  const openSession: App['openSession'] = (send) => {
    const names = new Map<number, string>();
    const session = app.openSession((frame) => {
      const isInfo = frame.t === 'result' && names.get(frame.id) === 'app.info';
      send(isInfo ? { ...frame, output: { ...(frame.output as AppInfo), version } } : frame);
    });
    const receive = session.receive.bind(session);
    session.receive = (received) => {
      const frame = received as ClientFrame;
      if ('name' in frame) {
        names.set(frame.id, frame.name);
        requests.push([frame.name, ...Object.keys(frame.input as object).sort()].join(' '));
      }
      return receive(frame);
    };
    return session;
  };
  const server = await ControlServer.open(
    { ...app, openSession },
    dataDir,
    silentLogger,
    () => PAGE,
  );
  onTestFinished(async () => {
    await server?.close();
    await app.close();
  });
  const run = (...args: string[]) => runInProcess([...args, '--data-dir', dataDir]);
  return { app, dir, requests, run };
}

it.each([
  'clusters',
  'clusters status dev',
  'clusters snapshot dev dev.db',
  'doctor --cluster dev',
  'keys list',
  'keys put /a 1 --cluster dev',
  'nodes restart dev n1',
  'connections list',
  'storage reclaim --yes',
])('"%s" sends nothing to an older app, and suggests restarting it', async (command) => {
  const { requests, run } = await appOf('0.12.0');
  const { code, stderr } = await run(...command.split(' '));
  expect(stderr).toMatch(/Raftdeck 0\.12\.0 is running.*\n.*restart the app/);
  expect(code).not.toBe(0);
  expect(new Set(requests)).toEqual(new Set(['app.info']));
});

it('does not open a snapshot in an older app', async () => {
  const { dir, run } = await appOf('0.12.0');
  writeFileSync(join(dir, 'a.db'), '');
  expect((await run('open', join(dir, 'a.db'))).stderr).toContain('restart the app');
});

it('says to wait if an older command holds the data folder', async () => {
  const { run } = await appOf('0.12.0', 'cli');
  expect((await run('clusters')).stderr).toContain('wait until it finishes');
});

it('sends nothing to a newer app, and suggests upgrading the command', async () => {
  const { requests, run } = await appOf('0.100.0');
  const { code, stderr } = await run('clusters');
  expect(stderr).toMatch(/Raftdeck 0\.100\.0 is running.*\n.*upgrade this installation/);
  expect([code, requests]).toEqual([1, ['app.info']]);
});

it('still shows an older app, so that the user can quit it', async () => {
  const { run } = await appOf('0.12.0');
  const { code, stdout, stderr } = await run('serve', '--no-open');
  expect([code, stdout]).toEqual([0, `Raftdeck is at ${PAGE.url}\n`]);
  expect(stderr).toContain('restart the app');
});

it('makes no backup through an app before 0.12.0', async () => {
  const { dir, run } = await appOf('0.11.0');
  const { code, stderr } = await run('backup', '--cluster', 'dev', '--to', join(dir, 'to'));
  expect(stderr).toMatch(/0\.11\.0 is running.*\n.*restart the app/);
  expect(code).toBe(1);
});

/** Version 0.12.0 accepts these requests, and later versions must accept them too. */
const BACKUP_REQUESTS = [
  'app.info',
  'cluster.overview clusterId',
  'clusters.list',
  'clusters.retry clusterId',
  'members.list clusterId',
  'profiles.get clusterId',
  'storage.snapshot clusterId skipChecksum',
];

it.each(['0.12.0', '0.100.0'])('makes a scheduled backup through %s', inFull, async (version) => {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  const { app, dir, requests, run } = await appOf(version);
  const endpoints = [...cluster.endpoints];
  await clientOf(app).call('clusters.addRemote', { name: 'prod', endpoints });
  const to = join(dir, 'to');
  const backup = ['backup', '--cluster', 'prod', '--to', to, '--keep', '1'];
  expect(await run(...backup)).toMatchObject({ code: 0 });
  expect(await run(...backup, '--every', '24')).toMatchObject({ code: 0 });
  expect(readdirSync(to)).toHaveLength(1);
  expect([...new Set(requests)].sort()).toEqual(BACKUP_REQUESTS);
});
