import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { isAbsolute } from 'node:path';
import { CodedError, errorMessage, systemErrorCode } from '../../base/errors.ts';
import { temporaryFolder } from '../../base/fs/temporary-file.ts';
import { clustersMessage } from '../../messages/clusters.ts';
import { snapshotsMessage } from '../../messages/snapshots.ts';
import { failure } from '../shared/errors.ts';

/** bbolt's magic number, which follows the header of the first page. */
const MAGIC = 0xed0cdaed;
const MAGIC_AT = 16;
export const MAGIC_END = MAGIC_AT + 4;
/** Every page size is a multiple of this, so any remainder belongs to the checksum. */
export const PAGE_BYTES = 512;
export const DIGEST_BYTES = 32;

export function isBolt(head: Buffer): boolean {
  return head.length >= MAGIC_END && head.readUInt32LE(MAGIC_AT) === MAGIC;
}

/** Opens a regular file for reading. Throws NotFound, InvalidArgument. */
export async function openFile(path: string): Promise<FileHandle> {
  if (!isAbsolute(path)) throw failure('InvalidArgument', clustersMessage('notAbsolute', { path }));
  // Without O_NONBLOCK, opening a named pipe would wait for a writer.
  const file = await open(path, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0)).catch((error) => {
    throw failure('NotFound', clustersMessage('cannotRead', { path, cause: errorMessage(error) }));
  });
  if ((await file.stat()).isFile()) return file;
  await file.close();
  throw failure('InvalidArgument', clustersMessage('notAFile', { path }));
}

/** Returns fewer bytes at the end of the file. */
export async function readAt(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, position);
  return buffer.subarray(0, bytesRead);
}

/** Writes all bytes, without moving the file's own position. */
export async function writeAt(file: FileHandle, bytes: Buffer, position: number): Promise<void> {
  for (let at = 0; at < bytes.length; ) {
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
