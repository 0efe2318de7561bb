// @module-tag integration
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { makeUnreadable } from '#base/testing/unreadable.ts';
import { ClusterSupervisor, type ClusterSupervisorOptions } from './cluster-supervisor.ts';
import {
  type ClusterDefinition,
  composeDefinition,
  readDefinition,
  writeDefinition,
} from './definition.ts';
import { ChildProcessLauncher, type Launcher } from './launcher.ts';
import { fakeNode, tempDir } from './testing/fixtures.ts';

let clusterDir: string;
let definition: ClusterDefinition;
beforeEach(async () => {
  clusterDir = await tempDir();
  definition = composeDefinition({ id: 'x', name: 'x', nodes: 1, basePort: await freeBasePort(2) });
  await writeDefinition(clusterDir, definition);
});

async function open(change: Partial<ClusterSupervisorOptions> = {}): Promise<ClusterSupervisor> {
  const { entry: nodeEntry, env } = await fakeNode(clusterDir, 'serve');
  const options = { definition, clusterDir, nodeEntry, env, followLogs: false, ...change };
  const supervisor = await ClusterSupervisor.open(options);
  onTestFinished(async () => {
    await supervisor.kill();
    supervisor.dispose();
  });
  return supervisor;
}

it('does not record TLS as enabled while a node runs without it', async () => {
  const supervisor = await open();
  await supervisor.start();
  await expect(supervisor.setSecure('all')).rejects.toMatchObject({ code: 'ClusterRunning' });
  expect(await readDefinition(clusterDir)).toEqual(definition);
});

it('does not overwrite the list of nodes during shutdown', async () => {
  const supervisor = await open({ end: AbortSignal.abort() });
  const nodes = definition.nodes.map((node) => ({ ...node, name: 'other' }));
  await expect(supervisor.setNodes(nodes)).rejects.toMatchObject({ code: 'SupervisorEnds' });
  expect(await readDefinition(clusterDir)).toEqual(definition);
});

it('does not treat a node with an unreadable pid file as stopped', async () => {
  const nodeDir = join(clusterDir, 'nodes', 'n1');
  await mkdir(nodeDir, { recursive: true });
  const isInPlace = makeUnreadable(join(nodeDir, 'node.pid'));
  await expect(open()).rejects.toThrow('ELOOP');
  expect(isInPlace()).toBe(true);
});

it('does not report a node as stopped if it survives a kill', async () => {
  const clock = new FakeClock();
  let kills = 0;
  const launcher: Launcher = {
    async launch(spec) {
      const child = await new ChildProcessLauncher().launch(spec);
      const kill = () => {
        if (++kills === 1) setImmediate(() => clock.advance(60_000));
        else child.kill();
      };
      return { ...child, kill };
    },
  };
  const supervisor = await open({ clock, launcher });
  await supervisor.start();
  await expect(supervisor.kill()).rejects.toMatchObject({ code: 'StopFailed' });
  expect(supervisor.snapshot().nodes).toMatchObject([{ pid: expect.any(Number) }]);
});
