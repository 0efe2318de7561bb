// @module-tag integration
/** The supervised wrapper starts no server here. The test serves the node's port, as its etcd or as another one. */
import { readFile, writeFile } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { ClusterSupervisor } from './cluster-supervisor.ts';
import { composeDefinition } from './definition.ts';
import { nodePaths } from './layout.ts';
import type { NodeSnapshot } from './node-state.ts';
import type { OrphanPolicy } from './node-supervisor.ts';
import { likeEtcd, listen } from './testing/fake-etcd.ts';
import { tempDir } from './testing/fixtures.ts';

const NEVER = new AbortController().signal;
const ANOTHER_ETCD = likeEtcd(['*']);

const nodeOf = (supervisor: ClusterSupervisor) => supervisor.snapshot().nodes[0] as NodeSnapshot;

async function startWrapper() {
  const clusterDir = await tempDir();
  const path = join(clusterDir, 'etcd');
  await writeFile(path, '#!/bin/sh\nexec sleep 600\n', { mode: 0o755 });
  const [clientPort = 0, peerPort = 0] = await freePorts(2);
  const node = { name: 'n1', clientPort, peerPort, dataDir: 'nodes/n1/data' };
  const engine = { kind: 'binary', path } as const;
  const base = composeDefinition({ id: 'x', name: 'x', nodes: 1, basePort: 20_000, engine });
  const open = async (orphans: OrphanPolicy) => {
    const definition = { ...base, nodes: [node] };
    const opened = await ClusterSupervisor.open({
      definition,
      clusterDir,
      orphans,
      followLogs: false,
    });
    onTestFinished(() => opened.dispose());
    return opened;
  };
  const supervisor = await open('adopt');
  await supervisor.start();
  onTestFinished(() => supervisor.kill());
  const { pidFile } = nodePaths(clusterDir, node);
  const launch = async () => JSON.parse(await readFile(pidFile, 'utf8'));
  const serve = (respond: RequestListener) => listen(createServer(respond), clientPort);
  const serveOwn = async () => serve(likeEtcd((await launch()).command));
  const until = (holds: (now: NodeSnapshot) => boolean) =>
    supervisor.waitFor(() => holds(nodeOf(supervisor)));
  return { supervisor, open, pidFile, launch, serve, serveOwn, until };
}

describe.skipIf(process.platform === 'win32')('a node on an etcd binary', () => {
  it('stays starting beside another server, and runs without a restart once its own responds', async () => {
    const { supervisor, open, serve, serveOwn, until } = await startWrapper();
    const { pid } = nodeOf(supervisor);
    const other = await serve(ANOTHER_ETCD);
    await until(({ hasOtherServer }) => hasOtherServer === true);
    expect(nodeOf(await open('observe'))).toMatchObject({
      state: 'starting',
      pid,
      hasOtherServer: true,
    });
    await other.close();
    await until(({ hasOtherServer }) => hasOtherServer === undefined);
    await serveOwn();
    await until(({ state }) => state === 'running');
    expect(nodeOf(supervisor)).toMatchObject({ pid, restarts: 0 });
  });

  it('shows as running while its server is silent, and as starting once that turns out to be another', async () => {
    const { supervisor, serve, serveOwn, until } = await startWrapper();
    const quorum = Promise.withResolvers<void>();
    const other = await serve((...call) => void quorum.promise.then(() => ANOTHER_ETCD(...call)));
    await until(({ state }) => state === 'running');
    const checked = supervisor.checkServer('n1', NEVER);
    quorum.resolve();
    expect(await checked).toBe('other');
    expect(nodeOf(supervisor)).toMatchObject({ state: 'starting', hasOtherServer: true });
    await other.close();
    await serveOwn();
    await until(({ state }) => state === 'running');
  });

  it('is recognized by its pid file if its process cannot be identified', async () => {
    const { open, pidFile, launch, serve, serveOwn } = await startWrapper();
    await writeFile(pidFile, JSON.stringify({ ...(await launch()), startTime: null }));
    const later = await open('adopt');
    expect(nodeOf(later).state).toBe('unknown');
    const own = await serveOwn();
    expect(await later.checkServer('n1', NEVER)).toBe('own');
    await own.close();
    await serve(ANOTHER_ETCD);
    expect(await later.checkServer('n1', NEVER)).toBe('other');
  });

  it("is recognized by an observer immediately after another supervisor's restart", async () => {
    const { supervisor, open, serveOwn } = await startWrapper();
    const observer = await open('observe');
    await supervisor.restart();
    await serveOwn();
    expect(await observer.checkServer('n1', NEVER)).toBe('own');
  });

  it('accepts no server once it has stopped, not even one with its last arguments', async () => {
    const { supervisor, serveOwn } = await startWrapper();
    await serveOwn();
    await supervisor.stop();
    expect(await supervisor.checkServer('n1', NEVER)).toBe('other');
    expect(nodeOf(supervisor).state).toBe('stopped');
  });
});
