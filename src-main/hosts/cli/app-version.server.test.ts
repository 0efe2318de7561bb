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

/** Opens an app that reports another version, and records the names of the requests that it receives. */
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
        requests.push(frame.name);
        // An older app does not know this option, so it fails the validation as any unknown field does.
        const { skipChecksum, ...known } = frame.input as Record<string, unknown>;
        if (skipChecksum) return receive({ ...frame, input: { ...known, unknownField: true } });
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
  const { requests, run } = await appOf('0.4.0');
  const { code, stderr } = await run(...command.split(' '));
  expect(stderr).toMatch(/Raftdeck 0\.4\.0 is still running.*\n.*restart the app/);
  expect(code).not.toBe(0);
  expect(new Set(requests)).toEqual(new Set(['app.info']));
});

it('does not open a snapshot in an older app', async () => {
  const { dir, run } = await appOf('0.4.0');
  writeFileSync(join(dir, 'a.db'), '');
  expect((await run('open', join(dir, 'a.db'))).stderr).toContain('restart the app');
});

it('says to wait if an older command holds the data folder', async () => {
  const { run } = await appOf('0.4.0', 'cli');
  expect((await run('clusters')).stderr).toContain('wait until it finishes');
});

it('works with a newer app', async () => {
  const { run } = await appOf('0.100.0');
  expect(await run('clusters', '--json')).toMatchObject({ code: 0, stdout: '[]\n' });
});

it('still shows an older app, so that the user can quit it', async () => {
  const { run } = await appOf('0.4.0');
  const { code, stdout, stderr } = await run('serve', '--no-open');
  expect([code, stdout]).toEqual([0, `Raftdeck is at ${PAGE.url}\n`]);
  expect(stderr).toContain('restart the app');
});

it('makes no backup through an app before 0.4.0, which cannot verify the quorum', async () => {
  const { dir, run } = await appOf('0.1.0');
  const { code, stderr } = await run('backup', '--cluster', 'dev', '--to', join(dir, 'to'));
  expect(stderr).toMatch(/0\.3\.0 or earlier is still running.*\n.*restart the app/);
  expect(code).toBe(1);
});

it('makes a scheduled backup through 0.4.0, with requests that it accepts', inFull, async () => {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  const { app, dir, requests, run } = await appOf('0.4.0');
  const endpoints = [...cluster.endpoints];
  await clientOf(app).call('clusters.addRemote', { name: 'prod', endpoints });
  const to = join(dir, 'to');
  const backup = ['backup', '--cluster', 'prod', '--to', to, '--keep', '1'];
  expect(await run(...backup)).toMatchObject({ code: 0 });
  expect(await run(...backup, '--every', '24')).toMatchObject({ code: 0 });
  expect(readdirSync(to)).toHaveLength(1);
  // The backup has repeated its request without the rejected option.
  expect(requests.filter((name) => name === 'storage.snapshot')).toHaveLength(2);
});
