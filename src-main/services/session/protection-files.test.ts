import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { mayHaveProtections } from './protection.ts';

describe.each(['read-only.json', 'guarded.json'])('a data folder with %s', (name) => {
  it.each([
    ['lists a cluster', '{"schemaVersion":1,"clusterIds":["dev"]}'],
    ['is truncated', '{"schemaVersion":1,"clu'],
    ['has a newer format', '{"schemaVersion":2,"clusterIds":[]}'],
  ])('counts as protected if the file %s', async (_, content) => {
    const dir = await tempDir();
    expect(await mayHaveProtections(dir)).toBe(false);
    await writeFile(join(dir, name), content);
    expect(await mayHaveProtections(dir)).toBe(true);
  });

  it('counts as protected if the file is unreadable', async () => {
    const dir = await tempDir();
    await mkdir(join(dir, name));
    expect(await mayHaveProtections(dir)).toBe(true);
  });
});
