import { readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { isAlive } from '#base/fs/process-stat.ts';
import { controlFiles } from '#base/node-control.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { TestClient } from '#test/support/client.ts';
import { NODE_MAIN } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { ClusterSupervisor } from './cluster-supervisor.ts';
import { callNode } from './control-channel.ts';
import { composeDefinition, type NodeDefinition } from './definition.ts';
import { folderLock } from './folder-lock.ts';
import { nodePaths } from './layout.ts';
import type { NodeSnapshot } from './node-state.ts';
import { findOrphan } from './processes/orphans.ts';
import type { PidFile } from './processes/pid-file.ts';
import { requireStopped } from './processes/require-stopped.ts';
import { tempDir } from './testing/fixtures.ts';

const n1 = (supervisor: ClusterSupervisor) => supervisor.snapshot().nodes[0] as NodeSnapshot;

/** Starts a real node. `reopen` replaces its supervisor, as a restart of the app does. */
async function startNode(folder = 'c') {
  const clusterDir = join(await tempDir(), folder);
  const basePort = await freeBasePort(2);
  const definition = composeDefinition({ id: 'x', name: 'x', nodes: 1, basePort });
  const open = () => ClusterSupervisor.open({ definition, clusterDir, nodeEntry: NODE_MAIN });
  let supervisor = await open();
  onTestFinished(async () => {
    await supervisor.kill();
    supervisor.dispose();
  });
  await supervisor.start();
  await supervisor.waitFor(({ nodes }) => nodes[0]?.state === 'running');
  const client = new TestClient(n1(supervisor).clientUrl);
  onTestFinished(() => client.close());
  await client.put('/ready', '1');
  const reopen = async () => {
    supervisor.dispose();
    supervisor = await open();
    return supervisor;
  };
  const paths = nodePaths(clusterDir, definition.nodes[0] as NodeDefinition);
  return { supervisor, reopen, client, paths, pid: n1(supervisor).pid as number };
}

it('pauses, resumes and stops a node without a signal, across a restart of the supervisor', async () => {
  const { supervisor, reopen, client, pid } = await startNode('a long name '.repeat(10).trim());
  const kill = vi.spyOn(process, 'kill');
  onTestFinished(() => kill.mockRestore());
  await supervisor.pauseNode('n1');
  const put = client.put('/a', '1');
  expect(await Promise.race([put, sleep(300, 'pending')])).toBe('pending');

  const next = await reopen();
  expect(n1(next)).toMatchObject({ pid, adopted: true, paused: true });
  next.resumeNode('n1');
  await put;
  await next.stop();
  await next.logs('n1').poll();
  expect(next.logs('n1').query({ limit: 1 })[0]?.message).toBe('stopped');
  const signals = kill.mock.calls.map(([, signal]) => signal);
  expect(signals.filter((signal) => signal !== 0 && signal !== 'SIGCONT')).toEqual([]);
});

it('finds a node by its lock if the pid file is lost, and keeps its files until it is killed', async () => {
  const { reopen, paths, pid } = await startNode();
  await rm(paths.pidFile);
  const next = await reopen();
  expect(n1(next)).toMatchObject({ pid, adopted: true });
  await expect(requireStopped('n1', paths)).rejects.toMatchObject({ code: 'ClusterRunning' });
  await next.kill();
  await requireStopped('n1', paths);
  expect(n1(await reopen())).toMatchObject({ state: 'stopped', pid: null });
});

it('keeps a node paused that was paused before it could listen, and then stops it with code 0', async () => {
  const { supervisor, paths } = await startNode();
  await supervisor.restart();
  await supervisor.pauseNode('n1');
  const { pid } = n1(supervisor);
  await expect.poll(() => folderLock(paths.controlDir)).toEqual({ pid, isHeld: true });
  expect(await findOrphan(paths)).toMatchObject({ pid, paused: true });
  const version = fetch(`${n1(supervisor).clientUrl}/version`, {
    signal: AbortSignal.timeout(2_000),
  });
  await expect(version).rejects.toThrow();
  await supervisor.stop();
  expect(n1(supervisor).lastExit).toMatchObject({ code: 0, cause: 'stop' });
});

/** Restarts the node, and suspends it before it can lock its folder. `recorded` overrides fields of its pid file. */
async function suspendBeforeLock(recorded: Partial<PidFile>) {
  const started = await startNode();
  const { supervisor, paths } = started;
  await supervisor.stop();
  const onLaunch = supervisor.onChange(({ nodes }) => {
    if (nodes[0]?.pid) process.kill(nodes[0].pid, 'SIGSTOP');
  });
  await supervisor.start();
  onLaunch.dispose();
  const content = JSON.parse(await readFile(paths.pidFile, 'utf8'));
  await writeFile(paths.pidFile, JSON.stringify(Object.assign(content, recorded)));
  return { reopen: started.reopen, paths, pid: n1(supervisor).pid as number };
}

it.runIf(process.platform === 'linux')(
  'adopts a node that was launched long ago and hung before locking its folder',
  async () => {
    const { reopen, paths, pid } = await suspendBeforeLock({ launchedAtMs: 0 });
    await expect(requireStopped('n1', paths)).rejects.toMatchObject({ code: 'ClusterRunning' });
    expect(n1(await reopen())).toMatchObject({ pid, adopted: true });
  },
);

it('waits for the lock of a new node whose start time is not recorded, as on Windows and macOS', async () => {
  const { reopen, paths, pid } = await suspendBeforeLock({ startTime: null });
  // The previous lock is gone, so it cannot be mistaken for that of a new process with the same pid.
  expect(folderLock(paths.controlDir)).toBeNull();
  const reopened = reopen();
  process.kill(pid, 'SIGCONT');
  expect(n1(await reopened)).toMatchObject({ pid, adopted: true });
});

it('keeps the channel private, and ignores a request with another token', async () => {
  const { paths, pid } = await startNode();
  const { controlDir } = paths;
  expect((await stat(controlDir)).mode & 0o077).toBe(0);
  expect(await callNode(controlDir, 'identify')).toEqual({ result: pid });
  const file = controlFiles(controlDir).address;
  const address = JSON.parse(await readFile(file, 'utf8'));
  await writeFile(file, JSON.stringify({ ...address, token: 'other' }));
  expect(await callNode(controlDir, 'shutDown')).toBe('unsent');
  expect(isAlive(pid)).toBe(true);
});

it(
  'extends the leases after the node was suspended for longer than their TTL',
  inFull,
  async () => {
    const { supervisor, client, pid } = await startNode();
    const post = (path: string, body: object) =>
      fetch(`${n1(supervisor).clientUrl}/v3/${path}`, {
        method: 'POST',
        body: JSON.stringify(body),
      });
    await post('lease/grant', { ID: 1, TTL: 4 });
    await post('kv/put', { key: btoa('/leased'), lease: 1 });
    process.kill(pid, 'SIGSTOP');
    await sleep(7_000);
    process.kill(pid, 'SIGCONT');
    await sleep(1_000);
    const keys = async () => (await client.get('/leased')).kvs;
    expect(await keys()).toHaveLength(1);
    await expect.poll(keys, { timeout: 20_000 }).toEqual([]);
  },
);
