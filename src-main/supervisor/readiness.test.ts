// @module-tag integration
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { controlFiles } from '#base/node-control.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { until } from '#base/testing/wait.ts';
import { nodePaths } from './layout.ts';
import {
  expectReport,
  isListening,
  REPORT_DUE_MS,
  type StartingNode,
  whenListening,
} from './readiness.ts';
import { tempDir } from './testing/fixtures.ts';
import { idleNode, servePage, TOKEN } from './testing/starting-node.ts';

const AN_HOUR_MS = 3_600_000;

/** Returns an etcd that has been launched and has not reported, and a server on its port that shows `token`. */
async function launched(token: string) {
  const { port, close } = await servePage(JSON.stringify({ cmdline: ['etcd', token] }));
  const definition = { name: 'n1', clientPort: port, peerPort: port, dataDir: 'data' };
  const paths = nodePaths(await tempDir(), definition);
  mkdirSync(paths.nodeDir, { recursive: true });
  const canReport = expectReport(paths, false);
  const node: StartingNode = { ...(await idleNode(port)), paths, hasControl: false, canReport };
  const report = (name = '0.tmp') => {
    const file = join(paths.dataDir, 'member', 'wal', name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, '');
  };
  return { node, paths, close, report };
}

function createDatabase(dataDir: string) {
  const file = join(dataDir, 'member', 'snap', 'db');
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, '');
  return file;
}

/** Locks a file as etcd locks its database. Returns a function that unlocks it. */
async function lock(file: string) {
  const holder = spawn('flock', [file, 'sh', '-c', 'echo 1; exec cat']);
  onTestFinished(() => void holder.stdin.end());
  await once(holder.stdout, 'data');
  return () => {
    holder.stdin.end();
    return once(holder, 'exit');
  };
}

function startWaiting(node: StartingNode) {
  const [clock, onListening, onProgress] = [new FakeClock(), vi.fn(), vi.fn()];
  onTestFinished(whenListening(node, clock, { onListening, onProgress }));
  const hasPolled = () => clock.pendingTimers > 0 || onListening.mock.calls.length > 0;
  /** Lets `ms` pass, and waits for the poll that follows. */
  const pollAfter = async (ms: number) => {
    await until('the last poll is complete', hasPolled);
    clock.advance(ms);
    await until('the next poll is complete', hasPolled);
    const outside = onProgress.mock.lastCall?.[0].outsideMs ?? 0;
    return { listens: onListening.mock.calls.length, outside };
  };
  return pollAfter;
}

it.runIf(process.platform === 'linux')('writes nothing after its wait is cancelled', async () => {
  const [cancelled, awaited] = [await launched(TOKEN), await launched(TOKEN)];
  const listener = { onListening: vi.fn(), onProgress: vi.fn() };
  // The folder of a stopped node may be deleted immediately, and a new file in it would make that fail.
  for (const { report } of [cancelled, awaited]) report();
  whenListening(cancelled.node, new FakeClock(), listener)();
  // These later checks outlast the poll that was in progress.
  for (let i = 0; i < 3; i++) {
    expectReport(awaited.paths, false);
    awaited.report();
    expect(await isListening(awaited.node, 0)).toBe(true);
  }
  expect(existsSync(awaited.paths.identifiedFile)).toBe(true);
  expect(existsSync(cancelled.paths.identifiedFile)).toBe(false);
});

describe('on a system that does not show who runs a server', () => {
  async function launchedOnWindows() {
    const made = await launched('shop-77');
    const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
    onTestFinished(() => platform.mockRestore());
    return made;
  }

  it.each(['0.tmp', '1.tmp'])("etcd's %s ends the wait, until the next launch", async (name) => {
    const { node, paths, report } = await launchedOnWindows();
    const pollAfter = startWaiting(node);
    expect(await pollAfter(100)).toEqual({ listens: 0, outside: 0 });
    report(name);
    expect(await pollAfter(100)).toEqual({ listens: 1, outside: 0 });
    expect(expectReport(paths, false)).toBe(true);
    expect(await startWaiting(node)(100)).toEqual({ listens: 0, outside: 0 });
  });

  it('a report is awaited only from an etcd that has used the data folder', async () => {
    const { node, paths } = await launched('shop-77');
    const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
    onTestFinished(() => platform.mockRestore());
    // Without lsof, macOS shows no owner either.
    vi.stubEnv('PATH', paths.nodeDir);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await startWaiting(node)(100)).toEqual({ listens: 1, outside: 0 });
    mkdirSync(join(paths.dataDir, 'member', 'wal'), { recursive: true });
    expectReport(paths, false);
    expect(await startWaiting(node)(100)).toEqual({ listens: 0, outside: 0 });
  });

  it('an accepted connection decides once the report is overdue', async () => {
    const pollAfter = startWaiting((await launchedOnWindows()).node);
    expect(await pollAfter(REPORT_DUE_MS - 1_000)).toEqual({ listens: 0, outside: 0 });
    expect(await pollAfter(1_000)).toEqual({ listens: 1, outside: 0 });
  });
});

describe('a report', () => {
  it('of our node ends the wait without a connection', async () => {
    const { node, paths, close } = await launched(TOKEN);
    await close();
    const pollAfter = startWaiting({ ...node, hasControl: true });
    expect(await pollAfter(100)).toEqual({ listens: 0, outside: 0 });
    mkdirSync(paths.controlDir);
    writeFileSync(controlFiles(paths.controlDir).listening, '');
    expect(await pollAfter(100)).toEqual({ listens: 1, outside: 0 });
  });

  it('of our node is awaited before its port is probed', async () => {
    const node = { ...(await launched(TOKEN)).node, hasControl: true };
    expect(await isListening(node, REPORT_DUE_MS - 1)).toBe(false);
    expect(await isListening(node, REPORT_DUE_MS)).toBe(true);
  });

  it('is not expected if the old one cannot be removed', async () => {
    const { paths, report } = await launched(TOKEN);
    report('0.tmp/content');
    expect(expectReport(paths, false)).toBe(false);
  });

  it('is not needed if the data folder is unreadable', async () => {
    const { node, paths } = await launched(TOKEN);
    // Even root cannot read a folder that is a link to itself.
    symlinkSync(paths.dataDir, paths.dataDir, 'junction');
    expect(expectReport(paths, false)).toBe(false);
    expect(await isListening(node, 0)).toBe(true);
  });
});

describe.runIf(process.platform === 'linux')('an outside server', () => {
  it('never counts as the node, and its duration is reported', async () => {
    const { node } = await launched('shop-77');
    const pollAfter = startWaiting(node);
    expect(await pollAfter(REPORT_DUE_MS)).toEqual({ listens: 0, outside: REPORT_DUE_MS });
    expect(await pollAfter(AN_HOUR_MS)).toMatchObject({ listens: 0 });
    expect(await isListening(node, AN_HOUR_MS)).toBe(false);
  });

  it('is not suspected once the node has been seen listening, until any release launches it again', async () => {
    const { node, paths } = await launched(TOKEN);
    expect(await isListening(node, AN_HOUR_MS)).toBe(true);
    const hidden = { ...node, token: 'shop-77' };
    expect(await isListening(hidden, 0)).toBe(true);
    expect(await isListening({ ...hidden, pid: (await idleNode(node.port)).pid }, 0)).toBe(false);
    expectReport(paths, false);
    expect(await isListening(hidden, 0)).toBe(false);
  });

  it('takes the port after the etcd of a running wrapper was killed', async () => {
    const { node, close, report } = await launched(TOKEN);
    report();
    expect(await isListening(node, AN_HOUR_MS)).toBe(true);
    await close();
    expect(await isListening(node, AN_HOUR_MS)).toBe(false);
    const other = await servePage('shop-77', node.port);
    expect(await isListening(node, AN_HOUR_MS)).toBe(false);
    await other.close();
    await servePage(TOKEN, node.port);
    expect(await isListening(node, AN_HOUR_MS)).toBe(true);
  });

  it("has the cluster's token after the node's etcd was killed, until another etcd locks the database", async () => {
    const { node, paths, close, report } = await launched(TOKEN);
    const database = createDatabase(paths.dataDir);
    const unlock = await lock(database);
    report();
    expect(await isListening(node, AN_HOUR_MS)).toBe(true);
    await Promise.all([close(), unlock()]);
    await servePage(TOKEN, node.port);
    expect(await isListening(node, AN_HOUR_MS)).toBe(false);
    await lock(database);
    expect(await isListening(node, AN_HOUR_MS)).toBe(true);
  });

  it('is not suspected after a restart of an etcd whose lock has never been listed', async () => {
    const { node, paths, close, report } = await launched(TOKEN);
    createDatabase(paths.dataDir);
    report();
    expect(await isListening(node, AN_HOUR_MS)).toBe(true);
    await close();
    await servePage(TOKEN, node.port);
    expect(await isListening(node, AN_HOUR_MS)).toBe(true);
  });

  it("has the cluster's token, while no etcd has written to a database whose log is elsewhere", async () => {
    const { node, paths } = await launched(TOKEN);
    const database = createDatabase(paths.dataDir);
    utimesSync(database, 1, 1);
    expectReport(paths, false);
    expect(await isListening(node, AN_HOUR_MS)).toBe(false);
    writeFileSync(database, 'opened');
    expect(await isListening(node, 0)).toBe(true);
  });

  it('is no longer trusted once the node has been identified', async () => {
    const { node, paths } = await launched('shop-77');
    writeFileSync(paths.outsideServerFile, '');
    expect(await isListening({ ...node, pid: process.pid }, AN_HOUR_MS)).toBe(true);
    expectReport(paths, false);
    expect(await isListening(node, AN_HOUR_MS)).toBe(false);
  });

  it("has the cluster's token, while no etcd has opened the node's data", async () => {
    const { node, paths, report } = await launched(TOKEN);
    report();
    expectReport(paths, false);
    expect(await isListening(node, AN_HOUR_MS)).toBe(false);
    report();
    expect(await isListening(node, 0)).toBe(true);
  });
});
