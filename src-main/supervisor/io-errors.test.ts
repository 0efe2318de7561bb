/** Injects single I/O errors, which file modes cannot produce for root. */
import * as fs from 'node:fs/promises';
import { expect, it, vi } from 'vitest';
import { nodePaths } from './layout.ts';
import { tempDir } from './testing/fixtures.ts';

/** The next listing or rename of each of these paths fails. */
const failingPaths = new Set<unknown>();

function failable<Args extends unknown[]>(operation: (...args: Args) => Promise<unknown>) {
  return async (...args: Args) => {
    if (failingPaths.delete(args[0])) throw Object.assign(new Error('EIO'), { code: 'EIO' });
    return operation(...args);
  };
}

// Loads fresh modules, because other tests share this process.
vi.resetModules();
vi.doMock('node:fs/promises', () => ({
  ...fs,
  readdir: failable(fs.readdir),
  rename: failable(fs.rename),
}));
const { ClusterRegistry } = await import('./registry.ts');
const { discardNode } = await import('./node-data.ts');
vi.doUnmock('node:fs/promises');
vi.resetModules();

it('does not delete a cluster folder as empty if listing it fails', async () => {
  const first = await ClusterRegistry.open(await tempDir());
  const shop = await first.create({ name: 'shop', nodes: 1 });
  await first.close();
  failingPaths.add(first.clusterDir('shop'));
  const second = await ClusterRegistry.open(first.dataDir);
  expect(failingPaths.size).toBe(0);
  expect(await second.get('shop')).toEqual(shop);
  await second.close();
});

it('keeps the folder of a removed node and reports the error if renaming it fails', async () => {
  const dir = await tempDir();
  const node = { name: 'n1', clientPort: 20_000, peerPort: 20_001, dataDir: 'nodes/n1/data' };
  const { nodeDir, dataDir } = nodePaths(dir, node);
  await fs.mkdir(dataDir, { recursive: true });
  failingPaths.add(nodeDir);
  await expect(discardNode(dir, node, false)).rejects.toThrow('EIO');
  expect(await fs.readdir(nodeDir)).toEqual(['data']);
});
