// @module-tag integration
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { chmod, mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { isAlive } from '#base/fs/process-stat.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { freePorts } from '#base/testing/free-ports.ts';
import { ClusterSupervisor, type ClusterSupervisorOptions } from './cluster-supervisor.ts';
import { composeDefinition, type Engine } from './definition.ts';
import { type NodePaths, nodePaths } from './layout.ts';
import { describeExit, type NodeSnapshot } from './node-state.ts';
import { findOrphan } from './processes/orphans.ts';
import { writeLaunchMark, writePidFile } from './processes/pid-file.ts';
import { requireStopped } from './processes/require-stopped.ts';
import { DEFAULT_RESTART_LIMITS } from './processes/restart-policy.ts';
import { type FakeMode, type FakeNode, fakeNode, tempDir } from './testing/fixtures.ts';

/** Short delays keep five restarts fast. The backoff has its own test. */
const restartLimits = { ...DEFAULT_RESTART_LIMITS, baseDelayMs: 1, maxDelayMs: 5 };

interface Rig {
  fake: FakeNode;
  open(change?: Partial<ClusterSupervisorOptions>): Promise<ClusterSupervisor>;
  pidFile: string;
  paths: NodePaths;
  clientPort: number;
}

async function rig(mode: FakeMode, engine: Engine = { kind: 'bundled' }): Promise<Rig> {
  const dir = await tempDir();
  const fake = await fakeNode(dir, mode);
  const [clientPort = 0, peerPort = 0] = await freePorts(2);
  const base = composeDefinition({ id: 'x', name: 'x', nodes: 1, basePort: 20_000, engine });
  const node = { name: 'n1', clientPort, peerPort, dataDir: 'nodes/n1/data' };
  const definition = { ...base, nodes: [node] };
  const open = async (change: Partial<ClusterSupervisorOptions> = {}) => {
    const supervisor = await ClusterSupervisor.open({
      definition,
      clusterDir: dir,
      nodeEntry: fake.entry,
      env: fake.env,
      restartLimits,
      followLogs: false,
      ...change,
    });
    onTestFinished(async () => {
      await supervisor.kill();
      supervisor.dispose();
    });
    return supervisor;
  };
  const paths = nodePaths(dir, node);
  await mkdir(paths.nodeDir, { recursive: true });
  return { fake, open, pidFile: paths.pidFile, paths, clientPort };
}

function n1(supervisor: ClusterSupervisor): NodeSnapshot {
  const [node] = supervisor.snapshot().nodes;
  if (node === undefined) throw new Error('one node');
  return node;
}

const inState = (supervisor: ClusterSupervisor, state: NodeSnapshot['state']) =>
  supervisor.waitFor(({ nodes }) => nodes[0]?.state === state);

function pidOf(supervisor: ClusterSupervisor): number {
  const { pid } = n1(supervisor);
  if (pid === null) throw new Error('it runs');
  return pid;
}

describe('a supervised node', () => {
  it('passes through starting, running, stopping and stopped on request', async () => {
    const { open, pidFile } = await rig('serve');
    const supervisor = await open();
    const states = ['stopped'];
    supervisor.onChange(({ nodes }) => {
      if (nodes[0] && states.at(-1) !== nodes[0].state) states.push(nodes[0].state);
    });
    await supervisor.start();
    await inState(supervisor, 'running');
    const pid = pidOf(supervisor);
    expect(JSON.parse(await readFile(pidFile, 'utf8'))).toMatchObject({ pid });
    await supervisor.stop();
    expect(states).toEqual(['stopped', 'starting', 'running', 'stopping', 'stopped']);
    expect(n1(supervisor)).toMatchObject({ pid: null, lastExit: { cause: 'stop', code: 0 } });
    expect(isAlive(pid)).toBe(false);
    expect(existsSync(pidFile)).toBe(false);
  });

  it('logs a warning if its data is on a network file system', async () => {
    const { open } = await rig('serve');
    const supervisor = await open({ networkFolder: () => Promise.resolve('NFS') });
    await supervisor.start();
    const [line] = supervisor.logs('n1').query({ minLevel: 'warn' });
    expect(line).toMatchObject({ level: 'warn', message: expect.stringContaining('(NFS)') });
    await supervisor.stop();

    const here = await open();
    await here.start();
    expect(here.logs('n1').query({ minLevel: 'warn' })).toHaveLength(1);
  });

  it('runs as one process after concurrent or repeated starts', async () => {
    const { open } = await rig('serve');
    const supervisor = await open();
    await Promise.all([supervisor.start(), supervisor.startNode('n1'), supervisor.startNode('n1')]);
    const pid = pidOf(supervisor);
    await supervisor.start();
    expect(pidOf(supervisor)).toBe(pid);
  });

  it('is restarted after a crash, and reports the signal', async () => {
    const { open } = await rig('serve');
    const supervisor = await open();
    await supervisor.start();
    await inState(supervisor, 'running');
    const first = pidOf(supervisor);
    process.kill(first, 'SIGKILL');
    await supervisor.waitFor(({ nodes }) => nodes[0]?.restarts === 1);
    await inState(supervisor, 'running');
    expect(pidOf(supervisor)).not.toBe(first);
    const { lastExit } = n1(supervisor);
    expect(lastExit).toMatchObject({ cause: 'crash', signal: 'SIGKILL' });
    expect(lastExit && describeExit(lastExit)).toBe('killed by SIGKILL');
  });

  it('stays down after five quick failures, with its last output as the reason', async () => {
    const { open, fake } = await rig('crash');
    const supervisor = await open();
    await supervisor.start();
    await inState(supervisor, 'crashed');
    const { lastExit, restarts } = n1(supervisor);
    expect(restarts).toBe(4);
    expect(lastExit).toMatchObject({ code: 7, reason: 'boom: disk on fire' });
    await fake.setMode('serve');
    await supervisor.start();
    await inState(supervisor, 'running');
    expect(n1(supervisor).restarts).toBe(0);
  });

  it('reports a full disk, and restarts automatically when space is free', async () => {
    const { open, fake } = await rig('crash');
    let isFull = true;
    const supervisor = await open({ isDiskFull: async () => isFull });
    await supervisor.start();
    await inState(supervisor, 'backoff');
    expect(n1(supervisor)).toMatchObject({
      restarts: 0,
      lastExit: { reason: expect.stringMatching(/^the disk of .*n1 is full/) },
    });
    await fake.setMode('serve');
    isFull = false;
    await inState(supervisor, 'running');
    expect(n1(supervisor).restarts).toBe(1);
  });

  it.skipIf(process.platform === 'win32')(
    'separates the JSON log of a binary from its crash output on stderr',
    async () => {
      const path = join(await tempDir(), 'etcd');
      const logCommand = `echo '{"level":"info","ts":"2026-01-02T03:04:05Z","msg":"begins"}' >&2`;
      await writeFile(path, `#!/bin/sh\n${logCommand}\necho 'panic: disk on fire' >&2\nexit 7\n`);
      await chmod(path, 0o700);
      const { open } = await rig('serve', { kind: 'binary', path });
      const supervisor = await open();
      await supervisor.start();
      await inState(supervisor, 'crashed');
      expect(n1(supervisor).lastExit).toMatchObject({ code: 7, reason: 'panic: disk on fire' });
      expect(supervisor.logs('n1').query({ search: 'begins' })).toHaveLength(5);
    },
  );

  it('is not restarted after a configuration error', async () => {
    const { open } = await rig('config');
    const supervisor = await open();
    await supervisor.start();
    await inState(supervisor, 'crashed');
    expect(n1(supervisor)).toMatchObject({
      restarts: 0,
      lastExit: { code: 2, reason: 'bad flag' },
    });
  });

  it('is not restarted after a requested kill', async () => {
    const { open } = await rig('serve');
    const supervisor = await open();
    await supervisor.start();
    await inState(supervisor, 'running');
    await supervisor.killNode('n1');
    expect(n1(supervisor)).toMatchObject({
      state: 'stopped',
      nextRestartAtMs: null,
      lastExit: { cause: 'kill', signal: 'SIGKILL' },
    });
  });

  it('doubles its restart delay after each crash', async () => {
    const { open } = await rig('crash');
    const clock = new FakeClock();
    const limits = { ...DEFAULT_RESTART_LIMITS, jitter: 0 };
    const supervisor = await open({ clock, restartLimits: limits, wallClockMs: () => 1_000 });
    await supervisor.start();
    for (const [restarts, delayMs] of [200, 400, 800, 1_600].entries()) {
      await inState(supervisor, 'backoff');
      expect(n1(supervisor)).toMatchObject({ restarts, nextRestartAtMs: 1_000 + delayMs });
      expect(clock.pendingMs()).toEqual([delayMs]);
      clock.advance(delayMs - 1);
      expect(n1(supervisor)).toMatchObject({ state: 'backoff', restarts });
      clock.advance(1);
      await supervisor.waitFor(({ nodes }) => nodes[0]?.restarts === restarts + 1);
      await supervisor.waitFor(({ nodes }) => nodes[0]?.state !== 'backoff');
    }
    await inState(supervisor, 'crashed');
    expect(clock.pendingMs()).toEqual([]);
  });

  it('cancels a pending restart when it is stopped', async () => {
    const { open } = await rig('crash');
    const supervisor = await open({
      restartLimits: { ...restartLimits, baseDelayMs: 60_000, maxDelayMs: 60_000 },
    });
    await supervisor.start();
    await inState(supervisor, 'backoff');
    expect(n1(supervisor).nextRestartAtMs).toBeGreaterThan(Date.now() + 30_000);
    await supervisor.stop();
    expect(n1(supervisor)).toMatchObject({ state: 'stopped', nextRestartAtMs: null });
  });

  it('is killed when it does not stop within the deadline', async () => {
    const { open } = await rig('stubborn');
    const supervisor = await open({ stopDeadlineMs: 50 });
    await supervisor.start();
    await inState(supervisor, 'running');
    await supervisor.stop();
    expect(n1(supervisor).lastExit).toMatchObject({ cause: 'stop', signal: 'SIGKILL' });
  });

  it('can be killed while it is slow to stop', async () => {
    const { open } = await rig('stubborn');
    const supervisor = await open({ stopDeadlineMs: 60_000 });
    await supervisor.start();
    await inState(supervisor, 'running');
    const stopping = supervisor.stop();
    await inState(supervisor, 'stopping');
    await supervisor.kill();
    await stopping;
    expect(n1(supervisor)).toMatchObject({ state: 'stopped', lastExit: { cause: 'kill' } });
  });

  it.skipIf(process.platform === 'win32')('can be paused, and still be stopped', async () => {
    const { open } = await rig('serve');
    const supervisor = await open();
    await expect(supervisor.pauseNode('n1')).rejects.toThrow('is not running');
    await supervisor.start();
    await inState(supervisor, 'running');
    await supervisor.pauseNode('n1');
    expect(n1(supervisor).paused).toBe(true);
    supervisor.resumeNode('n1');
    await supervisor.pauseNode('n1');
    // Starting a paused node resumes it.
    await supervisor.start();
    expect(n1(supervisor).paused).toBe(false);
    await supervisor.pauseNode('n1');
    await supervisor.stop();
    expect(n1(supervisor)).toMatchObject({ paused: false, lastExit: { code: 0, cause: 'stop' } });
  });

  it('is not started if its port is in use', async () => {
    const { open, clientPort } = await rig('serve');
    const supervisor = await open();
    const server = createServer().listen(clientPort, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => new Promise<void>((resolve) => server.close(() => resolve())));
    await expect(supervisor.start()).rejects.toMatchObject({
      code: 'PortInUse',
      message: expect.stringContaining(String(clientPort)),
    });
    await expect(supervisor.startNode('n1')).rejects.toMatchObject({ code: 'PortInUse' });
    expect(n1(supervisor)).toMatchObject({ state: 'crashed', pid: null });
  });

  it('names the program that cannot be started', async () => {
    const { open } = await rig('serve', { kind: 'binary', path: '/nowhere/etcd' });
    const supervisor = await open();
    await expect(supervisor.start()).rejects.toMatchObject({
      code: 'SpawnFailed',
      message: expect.stringContaining('/nowhere/etcd'),
    });
    expect(n1(supervisor).state).toBe('crashed');
  });

  it('is reported as missing if its name is unknown', async () => {
    const supervisor = await (await rig('serve')).open();
    expect(() => supervisor.logs('n9')).toThrow('has no node n9');
  });
});

describe('an orphan', () => {
  /** A running node whose supervisor is gone. */
  async function orphaned(): Promise<Rig & { pid: number }> {
    const made = await rig('serve');
    const former = await made.open();
    await former.start();
    await inState(former, 'running');
    const pid = pidOf(former);
    former.dispose();
    return { ...made, pid };
  }

  it('is adopted, keeps its pid, and is restarted when it crashes', async () => {
    const { open, pid } = await orphaned();
    const supervisor = await open();
    await inState(supervisor, 'running');
    expect(n1(supervisor)).toMatchObject({ pid, adopted: true });
    await supervisor.start();
    expect(pidOf(supervisor)).toBe(pid);
    process.kill(pid, 'SIGKILL');
    await supervisor.waitFor(({ nodes }) => nodes[0]?.restarts === 1);
    await inState(supervisor, 'running');
    expect(n1(supervisor)).toMatchObject({
      adopted: false,
      lastExit: { cause: 'crash', code: null },
    });
  });

  it('is found by its command if the previous supervisor exited before recording the pid', async () => {
    const { open, pid, pidFile, paths } = await orphaned();
    const { command } = JSON.parse(await readFile(pidFile, 'utf8')) as { command: string[] };
    await writeLaunchMark(pidFile, command);
    const supervisor = await open();
    await inState(supervisor, 'running');
    expect(n1(supervisor)).toMatchObject({ pid, adopted: true });
    await supervisor.stop();
    await writeLaunchMark(pidFile, command);
    expect(await findOrphan(paths)).toBeNull();
  });

  it('can be stopped after it is adopted', async () => {
    const { open, pid } = await orphaned();
    const supervisor = await open();
    await supervisor.stop();
    expect(isAlive(pid)).toBe(false);
    expect(n1(supervisor)).toMatchObject({ state: 'stopped', lastExit: { cause: 'stop' } });
  });

  it('is stopped immediately under the stop policy', async () => {
    const { open, pid } = await orphaned();
    const supervisor = await open({ orphans: 'stop' });
    expect(isAlive(pid)).toBe(false);
    expect(n1(supervisor).state).toBe('stopped');
  });

  it('is reported under the report policy, and adopted by a start', async () => {
    const { open, pid } = await orphaned();
    const supervisor = await open({ orphans: 'report' });
    expect(n1(supervisor)).toMatchObject({ state: 'orphaned', pid });
    expect(isAlive(pid)).toBe(true);
    await supervisor.start();
    await inState(supervisor, 'running');
    expect(pidOf(supervisor)).toBe(pid);
  });
});

describe('a pid file', () => {
  async function bystander(): Promise<ChildProcess & { pid: number }> {
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
    await once(child, 'spawn');
    onTestFinished(() => void child.kill('SIGKILL'));
    return child as ChildProcess & { pid: number };
  }

  it('identifies its process only while that process runs', async () => {
    const { pidFile, paths } = await rig('serve');
    const child = await bystander();
    await writePidFile(pidFile, child.pid, ['x']);
    expect(await findOrphan(paths)).toMatchObject({ pid: child.pid, paused: false });
    child.kill('SIGKILL');
    await once(child, 'exit');
    expect(await findOrphan(paths)).toBeNull();
  });

  it('with a reused pid does not cause the other process to be stopped', async () => {
    const made = await rig('serve');
    const child = await bystander();
    await writePidFile(made.pidFile, child.pid, ['x']);
    const content = JSON.parse(await readFile(made.pidFile, 'utf8'));
    await writeFile(made.pidFile, JSON.stringify({ ...content, startTime: 'before:1' }));
    const supervisor = await made.open({ orphans: 'stop' });
    expect(n1(supervisor)).toMatchObject({ state: 'stopped', pid: null });
    expect(isAlive(child.pid)).toBe(true);
  });

  it('without a start time makes the state unknown, and no command acts on the process', async () => {
    const made = await rig('serve');
    const child = await bystander();
    const content = { version: 1, pid: child.pid, startTime: null, command: [], launchedAtMs: 0 };
    await writeFile(made.pidFile, JSON.stringify(content));
    const supervisor = await made.open({ orphans: 'stop' });
    expect(n1(supervisor)).toMatchObject({ state: 'unknown', pid: child.pid });
    for (const command of ['startNode', 'stopNode', 'killNode'] as const) {
      await expect(supervisor[command]('n1')).rejects.toMatchObject({ code: 'NodeStateUnknown' });
    }
    expect(isAlive(child.pid)).toBe(true);
    child.kill('SIGKILL');
    await once(child, 'exit');
    await supervisor.stop();
    expect(n1(supervisor)).toMatchObject({ state: 'stopped', pid: null });
  });

  it.runIf(process.platform === 'linux')(
    'without a pid makes the state unknown and keeps the files if ps cannot be run',
    async () => {
      const { pidFile, paths } = await rig('serve');
      await writeLaunchMark(pidFile, ['etcd', '--name', 'n1']);
      const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
      vi.stubEnv('PATH', await tempDir());
      try {
        expect(await findOrphan(paths)).toMatchObject({ pid: null, identity: null });
        await expect(requireStopped('n1', paths)).rejects.toThrow('did not list its processes');
      } finally {
        platform.mockRestore();
        vi.unstubAllEnvs();
      }
    },
  );

  it.each(['', '{"pid":1}', 'garbage'])(
    'that contains "%s" identifies no process',
    async (text) => {
      const { pidFile, paths } = await rig('serve');
      await writeFile(pidFile, text);
      expect(await findOrphan(paths)).toBeNull();
    },
  );
});
