import { randomUUID } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import { cleanUp } from '#base/fs/clean-up.ts';
import { sizeOf } from '#base/fs/file-size.ts';
import { storageError } from './errors.ts';

/*
 * A state folder holds numbered LMDB files `state-{generation}.mdb`, and the file CURRENT, whose single line names the
 * active one. A rewritten or imported state is built under the next number and becomes active when CURRENT is replaced
 * by a rename. After a crash at any point CURRENT names a complete file, and the next start removes all others.
 */
const POINTER = 'CURRENT';
const FIRST_GENERATION = 1;
const STATE_FILE = /^state-(\d{6,})\.mdb(-lock)?$/;

export function stateFile(dir: string, generation: number): string {
  return join(dir, `state-${String(generation).padStart(6, '0')}.mdb`);
}

/** Returns the paths of all generations in the folder. */
export function stateFilesIn(dir: string): string[] {
  return readdirSync(dir)
    .filter((name) => STATE_FILE.test(name) && !name.endsWith('-lock'))
    .map((name) => join(dir, name));
}

/** Returns the active generation. For a folder without one it returns the first generation, with `isNew` set. */
export async function readGeneration(dir: string): Promise<{ generation: number; isNew: boolean }> {
  const files = await readdir(dir);
  if (!files.includes(POINTER)) {
    // An interrupted first start leaves at most the first file, which holds no acknowledged data.
    const foreign = files.find((name) => (generationOf(name) ?? 0) > FIRST_GENERATION);
    if (foreign !== undefined) throw pointerLost(dir, foreign);
    return { generation: FIRST_GENERATION, isNew: true };
  }
  const text = (await readFile(join(dir, POINTER), 'utf8')).trim();
  const generation = generationOf(text);
  if (generation === undefined || text.endsWith('-lock') || !files.includes(text)) {
    throw storageError('StateCorrupt', `${join(dir, POINTER)} names no state file: "${text}"`, {
      hint: 'Restore the folder from a backup, or remove this member and let it rejoin.',
    });
  }
  return { generation, isNew: false };
}

/** Activates a generation. Its file must already be synced. */
export async function writeGeneration(
  dir: string,
  generation: number,
  noSync = false,
): Promise<void> {
  const temporary = join(dir, `${POINTER}.tmp`);
  await writeFileAtomic(join(dir, POINTER), `${stateFile('', generation)}\n`, {
    temporary,
    noSync,
  });
}

/** Removes a state file and its LMDB lock file. */
export async function removeFile(path: string): Promise<void> {
  await rm(path, { force: true });
  await rm(`${path}-lock`, { force: true });
}

/** Renames a first state file that no pointer names. It has data if the pointer was lost rather than never written. */
export async function setAside(path: string): Promise<void> {
  if ((await sizeOf(path)) > 0) await rename(path, `${path}.orphaned-${randomUUID()}`);
  await removeFile(path);
}

/** Removes what interrupted rewrites left behind. */
export async function removeOtherGenerations(dir: string, keep: number): Promise<void> {
  for (const name of await readdir(dir)) {
    const generation = generationOf(name);
    if (generation !== undefined && generation !== keep) await cleanUp(join(dir, name));
  }
}

function generationOf(name: string): number | undefined {
  const digits = STATE_FILE.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

function pointerLost(dir: string, file: string) {
  return storageError('StateCorrupt', `${dir} holds ${file} but no file ${POINTER}`, {
    hint: `If ${file} is the newest complete state, write its name into ${POINTER}. Otherwise rejoin the cluster.`,
  });
}
