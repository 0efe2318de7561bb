// @module-tag integration

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { removeDir, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { EntryWriter, RUN_CHARS } from './entry-writer.ts';
import { readSorted, readStaged } from './staged-entries.ts';

it('sorts the keys of a file that was written in several runs', inFull, async () => {
  const dir = tempDir();
  onTestFinished(() => removeDir(dir));
  const path = join(dir, 'staged');
  const value = Buffer.from(`北${'v'.repeat(10_000)}`);
  const count = Math.ceil((2.2 * RUN_CHARS) / value.length);
  const names = Array.from({ length: count }, (_, i) => `/é/${(i * 7919) % count}`);
  const writer = new EntryWriter(path, Buffer.alloc(0));
  for (const name of names) writer.add({ line: 1, key: Buffer.from(name), value, modRevision: 0 });
  writer.close();

  const written = (await Array.fromAsync(readStaged(path))).flatMap(({ entries }) => entries);
  expect(written.map(({ key }) => `${key}`)).not.toEqual(names.toSorted());
  const sorted = (await Array.fromAsync(readSorted(path))).flat();
  expect(sorted.map(({ key }) => `${key}`)).toEqual(names.toSorted());
});
