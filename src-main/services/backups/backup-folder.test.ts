import { spawnSync } from 'node:child_process';
import { mkdir, mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Lineage } from '#base/snapshot-reports.ts';
import { BackupFolder } from './backup-folder.ts';
import { type Evidence, prune as pruneWith } from './prune.ts';

const DAY_MS = 86_400_000;
let dir = '';

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-backups-'));
});
afterEach(() => rm(dir, { recursive: true }));

/** All backups have the same number of keys. */
function prune(folder: BackupFolder, latest: string, keep: number, compare: Evidence['compare']) {
  const evidence = { compare, originOf: () => undefined, countPermanentKeys: async () => 1 };
  return pruneWith(folder, latest, keep, evidence);
}

async function add(folder: BackupFolder, day: number): Promise<string> {
  const partial = await folder.prepare(Date.now());
  await writeFile(partial, 'data');
  return folder.publish(partial, day * DAY_MS);
}

it('expires only the oldest backups of its own series', async () => {
  const folder = new BackupFolder(dir, 'prod', 'aa');
  const first = await add(folder, 1);
  await add(new BackupFolder(dir, 'prod', 'bb'), 0);
  await add(new BackupFolder(dir, 'prod-2', 'aa'), 0);
  await writeFile(`${first}.gz`, '');
  await writeFile(first.replace('.db', ' copy.db'), '');
  await mkdir(first.replace('19700102', '19690102'));
  const second = await add(folder, 2);
  const latest = await add(folder, 3);
  expect(await folder.expired(latest, 1)).toEqual([first, second]);
  expect(await folder.expired(latest, 2)).toEqual([first]);
  expect(await folder.expired(latest, 9)).toEqual([]);
});

it('keeps the new backup and later ones if the clock went back or another run finished later', async () => {
  const folder = new BackupFolder(dir, 'prod', 'aa');
  const old = await add(folder, 1);
  await add(folder, 8);
  await add(folder, 9);
  const latest = await add(folder, 5);
  expect(await folder.expired(latest, 1)).toEqual([old]);
  expect(await folder.expired(latest, 2)).toEqual([]);
});

it('uses different file names for labels that differ only in unsafe characters', async () => {
  const one = await add(new BackupFolder(dir, '../a:1', 'aa'), 1);
  const other = await add(new BackupFolder(dir, '../a/1', 'aa'), 1);
  expect((await readdir(dir)).sort()).toEqual([basename(one), basename(other)].sort());
});

it('deletes the downloads of dead processes, and those of other hosts after an hour', async () => {
  const folder = new BackupFolder(dir, 'prod', 'aa');
  const running = await folder.prepare(Date.now());
  const dead = running.replace(`.${process.pid}.`, `.${spawnSync('true').pid}.`);
  const foreign = dead.replace(/\.[0-9a-f]{8}(\.\d+\.)/, '.00000000$1');
  for (const path of [running, dead, foreign]) await writeFile(path, '');
  await folder.prepare(Date.now());
  expect((await readdir(dir)).sort()).toEqual([basename(foreign), basename(running)].sort());
  await folder.prepare(Date.now() + DAY_MS);
  expect(await readdir(dir)).toEqual([]);
});

/** The pairs are the positions of two of four backups. Any other pair continues. */
it.each<[string, Record<string, Lineage | 'unreadable'>, number]>([
  ['a continuous history', {}, 1],
  ['a gap that the backups in between close', { '0 3': 'unknown', '1 3': 'unknown' }, 1],
  ['a gap that remains', { '0 3': 'unknown', '1 3': 'unknown', '1 2': 'unknown' }, 0],
  ['a break that only the next backup shows', { '0 1': 'diverged' }, 0],
  ['a break after the expired backup', { '2 3': 'diverged' }, 0],
  ['an unreadable backup', { '0 3': 'unreadable' }, 0],
])('prunes according to %s', async (_, pairs, deleted) => {
  const folder = new BackupFolder(dir, 'prod', 'aa');
  const files: string[] = [];
  for (const day of [0, 1, 2, 3]) files.push(await add(folder, day));
  const { needsAcceptance } = await prune(folder, files[3] ?? '', 3, async (older, newer) => {
    const lineage = pairs[`${files.indexOf(older)} ${files.indexOf(newer)}`] ?? 'continues';
    if (lineage === 'unreadable') throw new Error(lineage);
    return lineage;
  });
  expect([needsAcceptance, (await readdir(dir)).length]).toEqual([deleted === 0, 4 - deleted]);
});

it.each([
  ['an older backup', 1, 'contains', false],
  ['the new backup', 3, 'contains', false],
  ['an older backup, after a wipe', 1, 'diverged', true],
] as const)('compares again if an overlapping run deletes %s', async (_, gone, lineage, isKept) => {
  const folder = new BackupFolder(dir, 'prod', 'aa');
  const files = [await add(folder, 1), await add(folder, 2), await add(folder, 3)];
  const { needsAcceptance, warnings } = await prune(folder, files[2] ?? '', 1, async (...pair) => {
    for (const file of files.slice(0, gone)) await rm(file, { force: true });
    for (const file of pair) await stat(file);
    return lineage;
  });
  expect([needsAcceptance, warnings.length > 0]).toEqual([isKept, isKept]);
});

it.each([
  [[10, 10, 10, 5], 1],
  [[10, 10, 10, 4], 0],
  [[0, 10, 0, 0], 0],
  [[10, 8, 6, 4], 0],
  [[1, 1, 1, 0], 0],
  [[0, 0, 0, 0], 1],
])('with the key counts %j, deletes %i of the backups', async (counts, deleted) => {
  const folder = new BackupFolder(dir, 'prod', 'aa');
  const files: string[] = [];
  for (const day of counts.keys()) files.push(await add(folder, day));
  const { needsAcceptance } = await pruneWith(folder, files[3] ?? '', 3, {
    compare: async () => 'contains',
    originOf: () => undefined,
    countPermanentKeys: async (file) => counts[files.indexOf(file)] ?? Number.NaN,
  });
  expect([needsAcceptance, (await readdir(dir)).length]).toEqual([deleted === 0, 4 - deleted]);
});

it('lets an accepted history replace the old one gradually, but not a further one', async () => {
  const folder = new BackupFolder(dir, 'prod', 'aa');
  const old = await add(folder, 1);
  await folder.accept(await add(folder, 2));
  const latest = await add(folder, 3);
  expect((await prune(folder, latest, 2, async () => 'diverged')).deleted).toEqual([]);
  const pruned = await prune(folder, latest, 2, async (older) =>
    older === old ? 'diverged' : 'contains',
  );
  expect([pruned.deleted, (await readdir(dir)).length]).toEqual([[old], 2]);
});

it('warns of a backup that cannot be deleted, and still prunes the others', async () => {
  const folder = new BackupFolder(dir, 'prod', 'aa');
  const stuck = await add(folder, 1);
  const old = await add(folder, 2);
  const latest = await add(folder, 3);
  const pruned = await prune(folder, latest, 1, async (older) => {
    // A folder that replaces the listed file makes the deletion fail, even for root.
    if (older === stuck) {
      await rm(stuck);
      await mkdir(stuck);
    }
    return 'contains';
  });
  expect(pruned.deleted).toEqual([old]);
  expect(pruned.warnings).toEqual([expect.stringContaining('cannot delete an old backup')]);
  expect((await readdir(dir)).sort()).toEqual([basename(stuck), basename(latest)]);
});
