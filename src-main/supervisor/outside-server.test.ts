/** A supervised wrapper starts no server here. The test serves the node's port, as a service or as a stranger would. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isGroupRunning } from '#base/fs/process-stat.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { ClusterSupervisor } from './cluster-supervisor.ts';
import { composeDefinition } from './definition.ts';
import { DEFAULT_STOP_DEADLINE_MS } from './node-supervisor.ts';
import { PORT_RELEASE_MS, RESTART_DUE_MS } from './outside-server.ts';
import { REPORT_DUE_MS } from './readiness.ts';
import { tempDir } from './testing/fixtures.ts';
import { type Listening, servePage } from './testing/starting-node.ts';

const HANDLES_SIGTERM = "trap 'exit 0' TERM";
const IGNORES_SIGTERM = "trap '' TERM";
const AN_HOUR_MS = 3_600_000;

async function startWrapper(trap: string) {
  const [dir, clock] = [await tempDir(), new FakeClock()];
  const path = join(dir, 'etcd');
  writeFileSync(path, `#!/bin/sh\n${trap}\necho >> "$0.launches"\nwhile sleep 0.05; do :; done\n`, {
    mode: 0o755,
  });
  const [clientPort = 0, peerPort = 0] = await freePorts(2);
  const engine = { kind: 'binary', path } as const;
  const definition = {
    ...composeDefinition({ id: 'x', name: 'x', nodes: 1, basePort: 20_000, engine }),
    nodes: [{ name: 'n1', clientPort, peerPort, dataDir: 'nodes/n1/data' }],
  };
  const end = new AbortController();
  const options = { definition, clusterDir: dir, clock, followLogs: false, end: end.signal };
  const supervisor = await ClusterSupervisor.open(options);
  onTestFinished(async () => {
    await supervisor.kill();
    // Unlike a kill, this waits for a relaunch that is still writing its pid file.
    await supervisor.stop();
    supervisor.dispose();
  });
  const node = () => supervisor.snapshot().nodes[0];
  const launches = () => (existsSync(`${path}.launches`) ? readFileSync(`${path}.launches`) : '');
  const untilLaunch = (count: number) =>
    until(`launch ${count} is complete`, () => launches().length === count);
  /** Lets `ms` pass once the next poll is scheduled. */
  const pollAfter = async (ms: number) => {
    await until('a poll is scheduled', () => clock.pendingMs().some((due) => due < 1_000));
    clock.advance(ms);
  };
  let server: Listening | undefined;
  /** Serves the port, and waits until the supervisor has noticed that. */
  const serve = async (memberId = 'a1') => {
    await until('a poll is scheduled', () => clock.pendingTimers > 0);
    server = await servePage(`etcd_server_id{server_id="${memberId}"} 1`, clientPort);
    await pollAfter(1_000);
    await until(
      'the poll is complete',
      () => clock.pendingTimers > 0 || node()?.state !== 'starting',
    );
  };
  let group = 0;
  supervisor.onChange(({ nodes }) => {
    group = nodes[0]?.pid ?? group;
  });
  /** Waits for the wrapper's exit, and lets the first check of the port follow. */
  const afterExit = async () => {
    await until('the wrapper has exited', () => node()?.pid === null && !isGroupRunning(group));
    await pollAfter(100);
  };
  /** Waits for the wrapper's exit, and closes the port `ms` later. */
  const releaseAfter = async (ms: number) => {
    await afterExit();
    await pollAfter(ms);
    await until('the port has been polled', () => clock.pendingTimers > 0);
    await server?.close();
    await pollAfter(100);
  };
  await supervisor.start();
  await untilLaunch(1);
  await serve();
  return {
    supervisor,
    end,
    clock,
    node,
    launches,
    untilLaunch,
    pollAfter,
    serve,
    afterExit,
    releaseAfter,
  };
}

describe.runIf(process.platform === 'linux')('a wrapper with an outside server', () => {
  it('is not restarted before the commands would stop waiting', async () => {
    const { node, clock, pollAfter } = await startWrapper(HANDLES_SIGTERM);
    const { pid } = node() ?? {};
    await pollAfter(RESTART_DUE_MS - clock.nowMs() - 1_000);
    await pollAfter(500);
    await pollAfter(0);
    expect(node()).toMatchObject({ state: 'starting', pid, isIdentifying: true });
  });

  it.each([
    ['the same member', ['a1', 'a1'], 'running'],
    ['another member', ['a1', 'b2'], 'starting'],
    ['an ID that changes with each start', ['b2', 'c3'], 'running'],
  ])(
    'trusts only the service that has stopped with it twice, given %s',
    async (_, [second, last], state) => {
      const wrapper = await startWrapper(HANDLES_SIGTERM);
      const { supervisor, node, untilLaunch, pollAfter, serve, releaseAfter } = wrapper;
      await pollAfter(RESTART_DUE_MS);
      await releaseAfter(PORT_RELEASE_MS - 1_000);
      await untilLaunch(2);
      await serve(second);
      expect(node()).toMatchObject({ state: 'starting', isIdentifying: true });
      await pollAfter(REPORT_DUE_MS);
      await releaseAfter(0);
      await untilLaunch(3);
      await supervisor.restartNode('n1');
      await untilLaunch(4);
      await serve(last);
      expect(node()).toMatchObject({ state, restarts: 0 });
    },
  );

  it.each([
    ['has no handler for SIGTERM', '', 0],
    ['handles SIGTERM', HANDLES_SIGTERM, PORT_RELEASE_MS],
  ])('keeps starting if it %s and the server stays', async (_, trap, waitMs) => {
    const wrapper = await startWrapper(trap);
    const { supervisor, node, launches, untilLaunch, pollAfter, afterExit } = wrapper;
    // A command exits as soon as the identification is over.
    const atExit = supervisor.waitFor(({ nodes }) => !nodes[0]?.isIdentifying).then(node);
    await pollAfter(RESTART_DUE_MS);
    await afterExit();
    if (waitMs > 0) await pollAfter(waitMs);
    await untilLaunch(2);
    for (let i = 0; i < 3; i++) await pollAfter(AN_HOUR_MS);
    expect(await atExit).toMatchObject({
      pid: expect.any(Number),
      lastExit: { reason: expect.stringContaining('in use') },
    });
    expect(node()?.state).toBe('starting');
    expect(launches()).toHaveLength(2);
  });

  it('does not run if the server stops during only one restart', async () => {
    const { node, untilLaunch, pollAfter, serve, afterExit, releaseAfter } =
      await startWrapper(HANDLES_SIGTERM);
    await pollAfter(RESTART_DUE_MS);
    await releaseAfter(1_000);
    await untilLaunch(2);
    await serve();
    await pollAfter(REPORT_DUE_MS);
    await afterExit();
    await pollAfter(PORT_RELEASE_MS);
    await untilLaunch(3);
    for (let i = 0; i < 3; i++) await pollAfter(AN_HOUR_MS);
    expect(node()?.state).toBe('starting');
  });

  it('runs again if a shutdown begins during its restart', async () => {
    const { supervisor, end, node, pollAfter, afterExit } = await startWrapper(HANDLES_SIGTERM);
    await pollAfter(RESTART_DUE_MS);
    await afterExit();
    end.abort();
    const atExit = supervisor.finishRelaunches().then(node);
    await pollAfter(PORT_RELEASE_MS);
    expect(await atExit).toMatchObject({ state: 'starting', pid: expect.any(Number) });
  });

  it('stops during its restart without a wait for the port, and is not launched again', async () => {
    const { supervisor, clock, node, launches, pollAfter, afterExit } =
      await startWrapper(HANDLES_SIGTERM);
    await pollAfter(RESTART_DUE_MS);
    await afterExit();
    await until('the port has been polled', () => clock.pendingTimers > 0);
    const stopped = supervisor.stopNode('n1');
    await pollAfter(100);
    await stopped;
    expect(node()).toMatchObject({ state: 'stopped', lastExit: null });
    expect(launches()).toHaveLength(1);
  });

  it('is killed for the restart if it ignores SIGTERM', async () => {
    const { node, clock, untilLaunch, pollAfter, afterExit } = await startWrapper(IGNORES_SIGTERM);
    await pollAfter(RESTART_DUE_MS);
    await until('the deadline is set', () => clock.pendingMs()[0] === DEFAULT_STOP_DEADLINE_MS);
    expect(node()?.pid).not.toBeNull();
    clock.advance(DEFAULT_STOP_DEADLINE_MS);
    await afterExit();
    await untilLaunch(2);
    expect(node()).toMatchObject({ state: 'starting', restarts: 0 });
  });
});
