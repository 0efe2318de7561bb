/**
 * A Raftdeck data folder contains `raftdeck.json`: {"raftdeck":1,"kind":"app"}. The kind distinguishes the app's
 * folder, with many clusters in clusters/, from the folder of `raftdeck up`, which is itself one cluster.
 */

import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { CodedError, errorMessage, systemErrorCode } from '#base/errors.ts';
import {
  isTemporaryName,
  temporaryName,
  writeFileAtomic,
  writeSynced,
} from '#base/fs/atomic-file.ts';
import { SYSTEM_FILES } from '#base/fs/system-files.ts';
import type { Text } from '#base/message.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { defaultDataDir } from './default-data-dir.ts';
import { type SupervisorErrorCode, supervisorError } from './errors.ts';
import { MARKER_FILE } from './layout.ts';
import { ownerHint } from './owner-hint.ts';

export { MARKER_FILE };

/** The default folder of `raftdeck up`, inside the app's. */
export const UP_FOLDER = 'up';
const MARKER_VERSION = 1;

export type DataDirKind = 'app' | 'up';

/**
 * Built lazily, so that a command that only needs the folder's path does not pay for initializing
 * the schema.
 */
const markerSchema = () => z.object({ raftdeck: z.number().int(), kind: z.enum(['app', 'up']) });

/**
 * Ensures that `dir` is a data folder of this kind, initializing it if it is missing or empty. Throws DataDirForeign or
 * DataDirUnwritable without changing any file. With `isReader`, an initialized folder need not be writable.
 */
export async function prepareDataDir(
  dir: string,
  kind: DataDirKind,
  { isReader = false } = {},
): Promise<void> {
  if (kind === 'app' && (await isReservedForUp(dir))) throw ofOtherKind(dir, 'up');
  let names: string[];
  try {
    await makeFolders(resolve(dir));
    names = await readdir(dir);
  } catch (error) {
    throw unwritable(dir, error);
  }
  if (names.includes(MARKER_FILE)) {
    await checkMarker(dir, kind);
    if (!isReader) await checkWritable(dir);
    return;
  }
  // Another command may be writing the marker right now, or may have been killed while it did.
  const others = withoutSystemFiles(names).filter((name) => !isTemporaryName(name, MARKER_FILE));
  if (others.length > 0 && !(kind === 'app' && (await hasOnlyBackupOrigins(dir, others)))) {
    throw supervisorError(
      'DataDirForeign',
      supervisorMessage('notDataDir', { dir, marker: MARKER_FILE }),
      { hint: supervisorMessage('notDataDirHint') },
    );
  }
  try {
    const marker = `${JSON.stringify({ raftdeck: MARKER_VERSION, kind })}\n`;
    await writeFileAtomic(join(dir, MARKER_FILE), marker);
  } catch (error) {
    throw unwritable(dir, error);
  }
}

/** Returns undefined unless the folder has a valid marker. It changes nothing. */
export async function dataDirKind(dir: string): Promise<DataDirKind | undefined> {
  return readMarker(join(dir, MARKER_FILE)).then(
    ({ kind }) => kind,
    () => undefined,
  );
}

async function readMarker(file: string): Promise<z.infer<ReturnType<typeof markerSchema>>> {
  return markerSchema().parse(JSON.parse(await readFile(file, 'utf8')));
}

/** A command that took this folder for the app before the first `raftdeck up` would keep that from starting. */
async function isReservedForUp(dir: string): Promise<boolean> {
  if (basename(dir) !== UP_FOLDER || (await dataDirKind(dir)) !== undefined) return false;
  const parent = dirname(resolve(dir));
  return parent === resolve(defaultDataDir()) || (await dataDirKind(parent)) === 'app';
}

function withoutSystemFiles(names: readonly string[]): string[] {
  return names.filter((name) => !SYSTEM_FILES.includes(name));
}

/** `raftdeck backup --endpoints` writes backups/origins/ without opening the data folder, so it leaves no marker. */
async function hasOnlyBackupOrigins(dir: string, names: readonly string[]): Promise<boolean> {
  if (names.join() !== 'backups') return false;
  const inside = await readdir(join(dir, 'backups')).catch(() => []);
  return withoutSystemFiles(inside).join() === 'origins';
}

/** Node's recursive mkdir never returns if a parent folder rejects new entries, as /proc does. */
async function makeFolders(dir: string, hasParent = false): Promise<void> {
  try {
    await mkdir(dir, { mode: 0o700 });
  } catch (error) {
    const code = systemErrorCode(error);
    if (code === 'EEXIST') return;
    const parent = dirname(dir);
    if (code !== 'ENOENT' || parent === dir || hasParent) throw error;
    // Another command may be creating the same folders.
    await makeFolders(parent);
    await makeFolders(dir, true);
  }
}

async function checkMarker(dir: string, kind: DataDirKind): Promise<void> {
  const file = join(dir, MARKER_FILE);
  let marker: z.infer<ReturnType<typeof markerSchema>>;
  try {
    marker = await readMarker(file);
  } catch (error) {
    throw supervisorError('DataDirForeign', supervisorMessage('badMarker', { file }), {
      cause: error,
      hint: ownerHint(file, error) ?? supervisorMessage('notDataDirHint'),
    });
  }
  if (marker.raftdeck > MARKER_VERSION) {
    throw supervisorError(
      'DataDirForeign',
      supervisorMessage('newerLayout', { dir, found: marker.raftdeck, supported: MARKER_VERSION }),
      { hint: supervisorMessage('upgradeHint') },
    );
  }
  if (marker.kind !== kind) throw ofOtherKind(dir, marker.kind);
}

function ofOtherKind(dir: string, found: DataDirKind): CodedError<SupervisorErrorCode> {
  const message = supervisorMessage(found === 'app' ? 'folderOfApp' : 'folderOfUp', { dir });
  return new CodedError('DataDirForeign', message, { hint: supervisorMessage('otherFolderHint') });
}

/** Only a test write is conclusive, because permission bits mean little for root and on network drives. */
async function checkWritable(dir: string): Promise<void> {
  const probe = temporaryName(join(dir, 'probe'));
  try {
    await writeSynced(probe, '');
    await rm(probe);
  } catch (error) {
    throw unwritable(dir, error);
  }
}

export function unwritable(dir: string, cause: unknown): CodedError<SupervisorErrorCode> {
  const reasons: Record<string, Text> = {
    EACCES: supervisorMessage('accessDenied'),
    EPERM: supervisorMessage('accessDenied'),
    EROFS: supervisorMessage('readOnlyFileSystem'),
    ENOSPC: supervisorMessage('diskFull'),
    ENOTDIR: supervisorMessage('pathHasFile'),
    ENOENT: supervisorMessage('cannotCreate'),
  };
  const why = reasons[systemErrorCode(cause) ?? ''] ?? errorMessage(cause);
  return new CodedError('DataDirUnwritable', supervisorMessage('unwritable', { dir, cause: why }), {
    cause,
    hint: ownerHint(dir, cause) ?? supervisorMessage('unwritableHint'),
  });
}
