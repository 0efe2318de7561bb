import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { isAbsolute } from 'node:path';
import { CodedError, errorMessage, systemErrorCode } from '#base/errors.ts';
import { expandHome } from '#base/fs/home.ts';
import { temporaryFolder } from '#base/fs/temporary-file.ts';
import type { Text } from '#base/message.ts';
import type { FileFormat } from '#common/snapshots/formats.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { snapshotsMessage } from '#messages/snapshots.ts';
import { failure } from '../shared/errors.ts';

/** Every page size is a multiple of this, so any remainder belongs to the checksum. */
export const PAGE_BYTES = 512;
export const DIGEST_BYTES = 32;

/** A sparse file in a POSIX tar archive is recognised by its header, not by its content. */
export type ForeignFormat = Exclude<FileFormat, 'bolt'> | 'sparse tar';

const UNPACK_COMMANDS: Record<Exclude<ForeignFormat, 'sqlite' | 'wal'>, string> = {
  gz: 'gunzip',
  zip: 'unzip',
  tar: 'tar -xf',
  'sparse tar': 'tar -xf',
  zstd: 'unzstd',
  xz: 'unxz',
  bzip2: 'bunzip2',
  lz4: 'unlz4',
  '7z': '7z x',
  zlib: 'pigz -dz',
};

/** Opens a regular file for reading. Throws NotFound, InvalidArgument. */
export async function openFile(given: string): Promise<FileHandle> {
  const path = expandHome(given);
  if (!isAbsolute(path)) throw failure('InvalidArgument', clustersMessage('notAbsolute', { path }));
  // Without O_NONBLOCK, opening a named pipe would wait for a writer.
  const file = await open(path, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0)).catch((error) => {
    const isMissing = systemErrorCode(error) === 'ENOENT';
    const cause = isMissing ? snapshotsMessage('noSuchFile') : errorMessage(error);
    throw failure('NotFound', clustersMessage('cannotRead', { path, cause }));
  });
  const stats = await file.stat();
  if (stats.isFile()) return file;
  await file.close();
  if (stats.isDirectory()) {
    throw failure(
      'InvalidArgument',
      snapshotsMessage('folder', { path }),
      snapshotsMessage('folderHint'),
    );
  }
  throw failure('InvalidArgument', clustersMessage('notAFile', { path }));
}

/** Returns fewer bytes at the end of the file. */
export async function readAt(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, position);
  return buffer.subarray(0, bytesRead);
}

/** Writes all bytes, without moving the file's own position. */
export async function writeAt(file: FileHandle, bytes: Buffer, position: number): Promise<void> {
  for (let at = 0; at < bytes.length;) {
    at += (await file.write(bytes, at, bytes.length - at, position + at)).bytesWritten;
  }
}

/** Turns a full disk into an error with a next step, and returns any other error unchanged. */
export function explainFullDisk(error: unknown, path: string, folder = temporaryFolder()): unknown {
  if (error instanceof CodedError || systemErrorCode(error) !== 'ENOSPC') return error;
  return noSpace(path, folder);
}

export function noSpace(path: string, folder = temporaryFolder()): Error {
  const hint = folder === temporaryFolder() ? clustersMessage('diskFullHint') : undefined;
  return failure('NoSpace', snapshotsMessage('noSpace', { path, folder }), hint);
}

export function notASnapshot(path: string): Error {
  return failure(
    'InvalidArgument',
    clustersMessage('notASnapshot', { path }),
    clustersMessage('notASnapshotHint'),
  );
}

export function unusable(reason: 'truncated' | 'damaged', path: string): Error {
  const message = snapshotsMessage(reason, { path });
  return failure('InvalidArgument', message, snapshotsMessage('salvageHint'));
}

/** Returns an error that names the format and the next step. */
export function foreignFormat(path: Text, format: ForeignFormat): Error {
  if (format === 'sqlite' || format === 'wal') {
    return failure(
      'InvalidArgument',
      snapshotsMessage(format, { path }),
      snapshotsMessage(`${format}Hint`),
    );
  }
  const hint = snapshotsMessage('packedHint', { command: UNPACK_COMMANDS[format] });
  return failure('InvalidArgument', snapshotsMessage('packed', { path, format }), hint);
}
