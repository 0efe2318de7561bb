import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { composeDefinition } from '../definition.ts';
import { tempDir } from '../testing/fixtures.ts';
import { restoreData } from './restore.ts';

async function begun() {
  const dir = await tempDir();
  const restoreFrom = join(dir, 'backup.db');
  const engine = { kind: 'binary', path: join(dir, 'etcd') } as const;
  const shape = { id: 'x', name: 'x', nodes: 3, basePort: 20_000 };
  const definition = composeDefinition({ ...shape, engine, restoreFrom });
  return { dir, restore: () => restoreData(definition, dir, new AbortController().signal) };
}

describe('an interrupted restore', () => {
  it('is completed if all data folders were staged but not yet moved', async () => {
    const { dir, restore } = await begun();
    await mkdir(join(dir, 'nodes', 'n1', 'data'), { recursive: true });
    for (const name of ['n2', 'n3']) await mkdir(join(dir, 'restored', name), { recursive: true });
    await restore();
    expect(await readdir(dir)).toEqual(['nodes']);
    expect((await readdir(join(dir, 'nodes', 'n3'))).sort()).toEqual(['data']);
    await restore();
  });

  it('of the first release is rejected if only some nodes have data', async () => {
    const { dir, restore } = await begun();
    await mkdir(join(dir, 'nodes', 'n1', 'data'), { recursive: true });
    await expect(restore()).rejects.toMatchObject({
      code: 'RestoreFailed',
      message: expect.stringContaining('only n1 received the data. Remove the cluster'),
    });
  });

  it('reports the missing snapshot file or restore tool', async () => {
    const { dir, restore } = await begun();
    await expect(restore()).rejects.toThrow('backup.db is missing. Put the file back');
    await writeFile(join(dir, 'backup.db'), 'x');
    await expect(restore()).rejects.toThrow('etcdctl');
  });
});
