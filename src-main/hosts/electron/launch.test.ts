// @module-tag integration
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { packageRoot } from '#services/app/package-root.ts';
import { LaunchReporter } from '../desktop/launch-reports.ts';
import { type LaunchOptions, runElectron, type WindowEnd } from './launch.ts';
import { WindowLog } from './window-log.ts';

const never = new Promise<never>(() => {});
const STARTED = `echo "launch $RAFTDECK_LAUNCH_ID {\\"event\\":\\"started\\"}"`;

let dir: string;
let log: WindowLog;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-launch-'));
  log = await WindowLog.open(dir);
});
afterEach(async () => {
  log.close();
  await rm(dir, { recursive: true, force: true });
});

/** Runs a script in the place of Electron, which is not always installed. */
async function launch(script: string, options: Partial<LaunchOptions> = {}): Promise<WindowEnd> {
  const electronPath = join(dir, 'electron');
  await writeFile(electronPath, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return runElectron({
    electronPath,
    switches: [],
    dataDir: dir,
    log,
    timeoutMs: 60_000,
    shutdown: { requested: never, forced: never, isRequested: false },
    onWaiting() {},
    ...options,
  });
}

describe.skipIf(process.platform === 'win32')('runElectron', () => {
  it('runs the package with the switches and the data folder, and returns its exit code', async () => {
    const script = `echo "$* $RAFTDECK_DATA_DIR" > "${dir}/seen"; ${STARTED}; exit 3`;
    const end = await launch(script, { switches: ['--a'] });
    expect(end).toEqual({ event: 'ran', exit: { code: 3, signal: null } });
    expect(await readFile(join(dir, 'seen'), 'utf8')).toBe(`${packageRoot()} --a ${dir}\n`);
  });

  it('passes a Node.js that runs without a PATH', async () => {
    const end = await launch('env -i "$RAFTDECK_LAUNCHER_NODE" -e "process.exit(7)"');
    expect(end).toMatchObject({ exit: { code: 7 } });
  });

  it('names the signal, and reports a missing executable', async () => {
    const exit = { code: null, signal: 'SIGKILL' };
    expect(await launch('kill -KILL $$')).toEqual({ event: 'exitedEarly', exit });
    expect(await launch('', { electronPath: join(dir, 'none') })).toEqual({
      event: 'notSpawned',
      message: expect.stringContaining('ENOENT'),
      code: 'ENOENT',
    });
  });

  it("finds a report after an unfinished line, and ignores another launch's", async () => {
    expect(await launch(`RAFTDECK_LAUNCH_ID=other; ${STARTED}`)).toMatchObject({
      event: 'exitedEarly',
    });
    expect(await launch(`printf 'GPU: '; ${STARTED}`)).toMatchObject({ event: 'ran' });
  });

  it('gives up on silence, but not while the app waits for the user', async () => {
    const options = { timeoutMs: 200, onWaiting: vi.fn() };
    expect(await launch('sleep 600', options)).toEqual({ event: 'silent' });
    new LaunchReporter(dir, log.launchId).report({ event: 'waiting', message: 'the keychain' });
    expect(await launch(`sleep 0.5; ${STARTED}`, options)).toMatchObject({ event: 'ran' });
    expect(options.onWaiting.mock.calls).toEqual([['the keychain']]);
  });
});

it('reports slow work as a wait that ends with it, and nothing after the start', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const reporter = new LaunchReporter(dir, log.launchId);
  const slow = () => new Promise((resolve) => setTimeout(resolve, 5_000, 'secret'));
  await reporter.waitFor('the keychain', Promise.resolve());
  const unlocked = reporter.waitFor('the keychain', slow());
  await vi.runAllTimersAsync();
  expect(await unlocked).toBe('secret');
  reporter.report({ event: 'started' });
  reporter.report({ event: 'closed' });
  expect(log.read().map(({ event }) => event)).toEqual(['waiting', 'progress', 'started']);
});
