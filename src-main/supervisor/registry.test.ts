// @module-tag integration
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { mkdir, readdir, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { allowDeletion, blockDeletion, captureWarnings } from '#base/testing/undeletable.ts';
import { makeUnreadable } from '#base/testing/unreadable.ts';
import { readDefinition, TIMINGS, type Timing } from './definition.ts';
import { nodePaths } from './layout.ts';
import { writePidFile } from './processes/pid-file.ts';
import { ClusterRegistry } from './registry.ts';
import { openStandalone } from './standalone.ts';
import { tempDir } from './testing/fixtures.ts';

async function openRegistry(): Promise<ClusterRegistry> {
  return ClusterRegistry.open(await tempDir());
}

describe('cluster registry', () => {
  it('creates the three-node cluster "dev" on the first run only', async () => {
    const registry = await openRegistry();
    const dev = await registry.createDefault();
    expect(dev?.nodes).toHaveLength(3);
    expect((await registry.list()).clusters).toEqual([dev]);
    await registry.delete('dev', { deleteData: true });
    expect(await registry.createDefault()).toBeNull();
    expect(await registry.list()).toEqual({ clusters: [], broken: [] });
  });

  it('never waits while the folder of the first cluster is half created', async () => {
    const registry = await openRegistry();
    const folder = join(registry.dataDir, 'clusters');
    const created = registry.createDefault();
    while (!existsSync(folder)) await Promise.race([created, setImmediate()]);
    expect(readdirSync(folder)).toEqual(['dev']);
    await created;
  });

  it('assigns distinct IDs and ports, even if the clusters are not running', async () => {
    const registry = await openRegistry();
    const a = await registry.create({ name: 'My Test!', nodes: 3 });
    const b = await registry.create({ name: 'my test', nodes: 5 });
    expect([a.id, b.id]).toEqual(['my-test', 'my-test-2']);
    const ports = [...a.nodes, ...b.nodes].flatMap((n) => [n.clientPort, n.peerPort]);
    expect(new Set(ports).size).toBe(16);
    const basePort = b.nodes[0]?.clientPort ?? 0;
    const sharing = await registry.create({ name: 'c', nodes: 1, basePort });
    expect(sharing.nodes[0]?.clientPort).toBe(basePort);
  });

  it('assigns distinct IDs and ports to clusters that are created concurrently', async () => {
    const registry = await openRegistry();
    const made = await Promise.all(
      ['a', 'a', 'a'].map((name) => registry.create({ name, nodes: 1 })),
    );
    expect(made.map(({ id }) => id)).toEqual(['a', 'a-2', 'a-3']);
    const ports = made.flatMap(({ nodes }) => nodes.map(({ clientPort }) => clientPort));
    expect(new Set(ports).size).toBe(3);
  });

  it('rejects invalid input before anything is written', async () => {
    const registry = await openRegistry();
    for (const bad of [
      { name: ' ', nodes: 3 },
      { name: 'x', nodes: 0 },
      { name: 'x', nodes: 99 },
    ]) {
      await expect(registry.create(bad)).rejects.toMatchObject({ code: 'DefinitionInvalid' });
    }
    expect((await registry.list()).clusters).toEqual([]);
    expect(existsSync(join(registry.dataDir, 'clusters'))).toBe(false);
  });

  it('renames in place and keeps id and ports', async () => {
    const registry = await openRegistry();
    const before = await registry.create({ name: 'a', nodes: 1 });
    expect(await registry.rename('a', 'b')).toEqual({ ...before, name: 'b' });
    expect(await registry.get('a')).toEqual({ ...before, name: 'b' });
    await expect(registry.rename('a', '')).rejects.toMatchObject({ code: 'DefinitionInvalid' });
    for (const id of ['nope', '../a', '']) {
      await expect(registry.get(id)).rejects.toMatchObject({ code: 'ClusterNotFound' });
    }
  });

  it('keeps the folder of a removed cluster unless deleteData is set', async () => {
    const registry = await openRegistry();
    await registry.create({ name: 'kept', nodes: 1 });
    await registry.create({ name: 'gone', nodes: 1 });
    await registry.delete('kept', { deleteData: false });
    await registry.delete('gone', { deleteData: true });
    expect((await registry.list()).clusters).toEqual([]);
    expect(existsSync(registry.clusterDir('kept'))).toBe(true);
    expect(existsSync(registry.clusterDir('gone'))).toBe(false);
    expect((await registry.create({ name: 'kept', nodes: 1 })).id).toBe('kept-2');
  });

  it('cleans up after a creation or deletion that a crash interrupted', async () => {
    const first = await openRegistry();
    const folder = (id: string) => first.clusterDir(id);
    await mkdir(folder('made'), { recursive: true });
    await writeFile(join(folder('made'), '.cluster.json.0a1b.tmp'), '{"schem');
    await first.close();
    const second = await ClusterRegistry.open(first.dataDir);
    expect((await second.createDefault())?.id).toBe('dev');
    for (const name of ['gone', 'kept']) await second.create({ name, nodes: 1 });
    await second.delete('kept', { deleteData: false });
    await mkdir(join(folder('gone'), 'nodes'));
    await rename(
      join(folder('gone'), 'cluster.json'),
      join(folder('gone'), 'cluster.deleted.json'),
    );
    await second.close();
    const third = await ClusterRegistry.open(first.dataDir);
    expect((await readdir(join(first.dataDir, 'clusters'))).sort()).toEqual(['dev', 'kept']);
    expect((await third.list()).clusters.map(({ id }) => id)).toEqual(['dev']);
    await third.close();
  });

  it('opens despite files of a removed cluster that cannot be deleted, and retries them', async () => {
    const warnings = captureWarnings();
    const first = await openRegistry();
    await first.create({ name: 'shop', nodes: 1 });
    const dir = first.clusterDir('shop');
    blockDeletion(dir);
    await first.delete('shop', { deleteData: true });
    expect(await first.finishDeletion('shop')).toBe(dir);
    await first.close();
    const second = await ClusterRegistry.open(first.dataDir);
    expect(await second.list()).toEqual({ clusters: [], broken: [] });
    expect(warnings()).toContain(`cannot clean up ${dir}`);
    await second.close();
    allowDeletion(dir);
    await (await ClusterRegistry.open(first.dataDir)).close();
    expect(existsSync(dir)).toBe(false);
  });

  it('closes without an error after its folder was deleted', async () => {
    const registry = await openRegistry();
    await rm(registry.dataDir, { recursive: true });
    await expect(registry.close()).resolves.toBeUndefined();
  });

  it('does not delete a cluster that has a running node', async () => {
    const registry = await openRegistry();
    const { nodes } = await registry.create({ name: 'a', nodes: 1 });
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
    await once(child, 'spawn');
    onTestFinished(() => void child.kill('SIGKILL'));
    if (nodes[0] === undefined || child.pid === undefined) throw new Error('one node, one child');
    const paths = nodePaths(registry.clusterDir('a'), nodes[0]);
    await mkdir(paths.nodeDir, { recursive: true });
    await writePidFile(paths.pidFile, child.pid, []);
    await expect(registry.delete('a', { deleteData: true })).rejects.toMatchObject({
      code: 'ClusterRunning',
      message: expect.stringContaining(`pid ${child.pid}`),
    });
    expect((await registry.list()).clusters).toHaveLength(1);
  });

  it('lists a corrupt definition separately from the valid ones', async () => {
    const registry = await openRegistry();
    await registry.create({ name: 'sound', nodes: 1 });
    const dir = registry.clusterDir('broken');
    await mkdir(dir);
    await writeFile(join(dir, 'cluster.json'), '{');
    const { clusters, broken } = await registry.list();
    expect(clusters.map((c) => c.id)).toEqual(['sound']);
    expect(broken).toEqual([{ id: 'broken', error: expect.stringContaining(dir) }]);
    expect((await registry.create({ name: 'broken', nodes: 1 })).id).toBe('broken-2');
  });

  it('locks its data folder until it is closed', async () => {
    const registry = await openRegistry();
    await expect(ClusterRegistry.open(registry.dataDir)).rejects.toMatchObject({
      code: 'DataDirInUse',
    });
    await registry.close();
    await (await ClusterRegistry.open(registry.dataDir)).close();
  });
});

describe('standalone cluster', () => {
  it('is created once and reopened, with or without its node count', async () => {
    const dataDir = join(await tempDir(), 'new');
    const first = await openStandalone({ dataDir, nodes: 5 });
    await first.lock.release();
    for (const nodes of [undefined, 5]) {
      const again = await openStandalone({ dataDir, ...(nodes ? { nodes } : {}) });
      expect(again).toMatchObject({ definition: first.definition, isNew: false });
      await again.lock.release();
    }
  });

  it('restarts with the local timing if an earlier release stored a shorter one', async () => {
    const dataDir = await tempDir();
    const open = async (timing: Timing) => {
      const { lock, definition } = await openStandalone({ dataDir, settings: { timing } });
      await lock.release();
      return definition.timing;
    };
    const former = await open({ heartbeatMs: 50, electionMs: 300 });
    expect(await open(TIMINGS.local)).toEqual(former);
    await expect(open(TIMINGS.etcd)).rejects.toThrow('other settings: timing');
  });

  it('accepts a different database URL on a later run', async () => {
    const dataDir = await tempDir();
    const open = async (url?: string) => {
      const settings = url === undefined ? {} : { engine: { kind: 'database', url } as const };
      const { lock, definition } = await openStandalone({ dataDir, nodes: 1, settings });
      await lock.release();
      return definition.engine;
    };
    await open('postgres://db/wrong');
    await open('postgres://db/right');
    expect(await open()).toEqual({ kind: 'database', url: 'postgres://db/right' });
  });

  it('rejects flags that conflict with the stored cluster, and releases the lock', async () => {
    const dataDir = await tempDir();
    const { lock, definition } = await openStandalone({ dataDir });
    await lock.release();
    const base = definition.nodes[0]?.clientPort ?? 0;
    await expect(openStandalone({ dataDir, nodes: 5 })).rejects.toThrow('3 nodes, not of 5');
    await expect(openStandalone({ dataDir, basePort: 9 })).rejects.toThrow(`base port ${base}`);
    await (await openStandalone({ dataDir })).lock.release();
  });
});

describe('a cluster folder that the registry cannot list', () => {
  it('is not overwritten by a new cluster if it is a link to another disk', async () => {
    const registry = await openRegistry();
    const first = await registry.create({ name: 'shop', nodes: 1 });
    const moved = join(await tempDir(), 'shop');
    await rename(registry.clusterDir('shop'), moved);
    await symlink(moved, registry.clusterDir('shop'), 'junction');
    await expect(registry.create({ name: 'shop', nodes: 3 })).rejects.toMatchObject({
      code: 'ClusterExists',
    });
    expect(await readDefinition(moved)).toEqual(first);
  });

  it('is reported instead of an empty list if its parent is unreadable', async () => {
    const registry = await openRegistry();
    makeUnreadable(join(registry.dataDir, 'clusters'));
    await expect(registry.list()).rejects.toThrow('ELOOP');
  });
});
