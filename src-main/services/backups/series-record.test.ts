// @module-tag integration
import { mkdir, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { prepareDataDir } from '#supervisor/data-dir.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { SeriesRecord } from './series-record.ts';

const ORIGIN = { atS: 1_000, memberId: 'a', leaderId: 'b', term: 3, startedAtS: { a: 1 } };

/** Records one backup with seven keys. Its file is no snapshot, so only the record knows that count. */
async function recorded() {
  const dataDir = join(await tempDir(), 'data');
  const dir = join(await tempDir(), 'to');
  const series = join(dir, 'raftdeck-prod');
  const backup = `${series}-1.db`;
  await mkdir(dir);
  await writeFile(backup, 'data');
  const read = () => SeriesRecord.read(dataDir, series);
  await (await read()).add(backup, { origin: ORIGIN, permanentKeys: 7 });
  const [name = ''] = await readdir(join(dataDir, 'backups', 'origins'));
  return { dataDir, dir, backup, read, file: join(dataDir, 'backups', 'origins', name) };
}

it('leaves a new data folder usable after the first backup', async () => {
  const { dataDir } = await recorded();
  await prepareDataDir(dataDir, 'app');
  expect((await readdir(dataDir)).sort()).toEqual(['backups', 'raftdeck.json']);
});

it('returns the count of an earlier run without reading the backup', async () => {
  const { backup, read } = await recorded();
  expect(await (await read()).countPermanentKeys(backup)).toBe(7);
});

it('reads a record of 0.12.0, and notices that its folder is gone', async () => {
  const { dir, backup, read, file } = await recorded();
  await writeFile(file, JSON.stringify({ 'raftdeck-prod-1.db': ORIGIN }));
  const record = await read();
  expect([record.originOf(backup), await record.findLostFolder()]).toEqual([ORIGIN, null]);
  await rm(dir, { recursive: true });
  expect(await record.findLostFolder()).toBe('missing');
});

it('accepts a folder whose backups were moved away', async () => {
  const { backup, read } = await recorded();
  await rm(backup);
  expect(await (await read()).findLostFolder()).toBeNull();
});

it.runIf(process.platform === 'linux')(
  'notices an unmounted disk, also if the folder exists below its mount point',
  async () => {
    const { dataDir, dir, read, file } = await recorded();
    await rm(dir, { recursive: true });
    await symlink('/proc/sys', dir);
    await (await read()).add(join(dir, 'kernel'), {});
    await rm(dir);
    await mkdir(dir);
    expect(await (await read()).findLostFolder()).toBeNull();
    const entries = await readFile(file, 'utf8');
    expect(entries).toMatch(/"mountPoint":"\/proc(\/sys)?"/);
    await writeFile(file, entries.replace(/\/proc(\/sys)?/, dataDir));
    expect(await (await read()).findLostFolder()).toBe('unmounted');
  },
);
