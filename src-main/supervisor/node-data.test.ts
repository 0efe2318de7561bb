// @module-tag integration
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { sweepDiscarded } from '#base/fs/clean-up.ts';
import { allowDeletion, blockDeletion, captureWarnings } from '#base/testing/undeletable.ts';
import { makeUnreadable } from '#base/testing/unreadable.ts';
import { composeDefinition, type NodeDefinition, writeDefinition } from './definition.ts';
import { type NodePaths, nodePaths } from './layout.ts';
import { nodeArgs } from './node-args.ts';
import {
  deleteReplacedData,
  discardNode,
  freeNodeName,
  portsOfSiblings,
  withNewData,
} from './node-data.ts';

let dir: string;
const cluster = (id: string, basePort: number) =>
  composeDefinition({ id, name: id, nodes: 3, basePort });

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-nodes-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

it('deletes or renames the folder of a removed node, idempotently', async () => {
  const [n1, n2] = cluster('a', 20_000).nodes as [NodeDefinition, NodeDefinition];
  for (const node of [n1, n2]) {
    await mkdir(join(dir, node.dataDir), { recursive: true });
    await writeFile(join(dir, node.dataDir, 'wal'), 'x');
  }
  await discardNode(dir, n1, true);
  await discardNode(dir, n1, true);
  await discardNode(dir, n2, false);
  await discardNode(dir, n2, false);
  const left = await readdir(join(dir, 'nodes'));
  expect(left).toEqual([expect.stringMatching(/^n2\.removed-\d+$/)]);
  expect(await readdir(join(dir, 'nodes', left[0] ?? '', 'data'))).toEqual(['wal']);
});

it("deletes the data that resets have replaced, but not a user's dated copy", async () => {
  const first = cluster('a', 20_000);
  const [second, third] = [withNewData(first), withNewData(first)];
  const folders = [first, second, third].map(({ nodes }) => basename(nodes[0]?.dataDir ?? ''));
  for (const folder of [...folders, 'data-20270102']) {
    await mkdir(join(dir, 'nodes', 'n1', folder), { recursive: true });
  }
  await deleteReplacedData(dir, third);
  expect((await readdir(join(dir, 'nodes', 'n1'))).sort()).toEqual(['data-20270102', folders[2]]);
});

it('chooses a node name that no current or former node has', async () => {
  const { nodes } = cluster('a', 20_000);
  expect(await freeNodeName(dir, nodes)).toBe('n4');
  await mkdir(join(dir, 'nodes', 'n4'), { recursive: true });
  expect(await freeNodeName(dir, nodes)).toBe('n5');
});

it('lists the ports of stopped clusters, and skips corrupt definitions', async () => {
  for (const [id, port] of [
    ['a', 20_000],
    ['b', 20_010],
  ] as const) {
    await mkdir(join(dir, id));
    await writeDefinition(join(dir, id), cluster(id, port));
  }
  await mkdir(join(dir, 'c'));
  await writeFile(join(dir, 'c', 'cluster.json'), '{');
  const ports = await portsOfSiblings(join(dir, 'a'));
  expect([...ports].sort()).toEqual(
    [0, 1, 2, 3, 4, 5, 10, 11, 12, 13, 14, 15].map((i) => 20_000 + i),
  );
});

it('starts a joining node with the cluster state "existing"', () => {
  const definition = cluster('a', 20_000);
  const [n1, n2] = definition.nodes as [NodeDefinition, NodeDefinition];
  const half = { ...n2, name: 'n9', joins: true, change: 'adding' as const };
  const grown = { ...definition, nodes: [...definition.nodes, half] };
  const joining = nodeArgs(grown, half, nodePaths(dir, half));
  expect(joining[joining.indexOf('--initial-cluster-state') + 1]).toBe('existing');
  expect(joining[joining.indexOf('--initial-cluster') + 1]).toContain('n9=');
  const old = nodeArgs(grown, n1, nodePaths(dir, n1));
  expect(old[old.indexOf('--initial-cluster') + 1]).not.toContain('n9=');
});

async function nodeWithData(): Promise<NodePaths & { node: NodeDefinition }> {
  const [node] = cluster('a', 20_000).nodes as [NodeDefinition];
  const paths = nodePaths(dir, node);
  await mkdir(join(paths.dataDir, 'member', 'state'), { recursive: true });
  return { ...paths, node };
}

const recorded = (startTime: string | null): string =>
  JSON.stringify({ version: 1, pid: process.pid, startTime, command: [], launchedAtMs: 0 });

it.each<[string, (paths: NodePaths) => Promise<unknown>]>([
  ['its start time is unknown', ({ pidFile }) => writeFile(pidFile, recorded(null))],
  [
    'only its lock names it',
    ({ dataDir }) => writeFile(join(dataDir, 'member', 'state', 'LOCK'), recorded(null)),
  ],
  [
    'only its command line names the folder',
    ({ dataDir }) => {
      const script = "console.log('started'); setInterval(() => {}, 1000)";
      const child = spawn(process.execPath, ['-e', script, '--', `--data-dir=${dataDir}`]);
      onTestFinished(() => void child.kill('SIGKILL'));
      // The `spawn` event does not guarantee that the system already lists the new command line.
      return once(child.stdout, 'data');
    },
  ],
])('keeps the files of a running node if %s', async (_, arrange) => {
  const paths = await nodeWithData();
  await writeFile(paths.pidFile, '{"trunc');
  await arrange(paths);
  for (const deleteData of [true, false]) {
    await expect(discardNode(dir, paths.node, deleteData)).rejects.toMatchObject({
      code: 'ClusterRunning',
    });
  }
  expect(await readdir(paths.dataDir)).toEqual(['member']);
});

it('deletes the files of a node whose pid now belongs to another process', async () => {
  const { node, pidFile } = await nodeWithData();
  await writeFile(pidFile, recorded('earlier'));
  await discardNode(dir, node, true);
  expect(await readdir(join(dir, 'nodes'))).toEqual([]);
});

it('moves undeletable files aside, where a later sweep deletes them', async () => {
  const warnings = captureWarnings();
  const { node, nodeDir } = await nodeWithData();
  const nodes = join(dir, 'nodes');
  blockDeletion(nodeDir);
  await discardNode(dir, node, true);
  expect(warnings()).toContain(nodeDir);
  const [aside = ''] = await readdir(nodes);
  allowDeletion(join(nodes, aside));
  await mkdir(nodeDir);
  await sweepDiscarded(nodes);
  expect(await readdir(nodes)).toEqual(['n1']);
});

it.each<[string, (paths: NodePaths) => string]>([
  ['pid file', ({ pidFile }) => pidFile],
  ['lock', ({ stateDir }) => join(stateDir, 'LOCK')],
])('keeps the files of a node whose %s is unreadable', async (_, fileOf) => {
  const paths = await nodeWithData();
  makeUnreadable(fileOf(paths));
  await expect(discardNode(dir, paths.node, true)).rejects.toThrow('ELOOP');
  expect(await readdir(paths.dataDir)).toEqual(['member']);
});

it('does not give a new node the name of an unreadable folder', async () => {
  await mkdir(join(dir, 'nodes'));
  makeUnreadable(join(dir, 'nodes', 'n1'));
  await expect(freeNodeName(dir, [])).rejects.toThrow('ELOOP');
});
