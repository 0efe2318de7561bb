import { CodedError, errorMessage } from '#base/errors.ts';

/** The errors of the state store. */
export const STORAGE_ERROR_CODES = [
  /** Another live process holds the folder. */
  'DataDirInUse',
  /** The folder does not hold a state that this version can open. */
  'StateCorrupt',
  /** A flush failed. The data in memory can no longer be made durable, so the store accepts no more writes. */
  'StateWriteFailed',
  'StateClosed',
  /** The compacted copy could not be created. The state is unchanged. */
  'DefragmentFailed',
  /** The imported rows could not be written. The state is unchanged. */
  'ImportFailed',
  /** A write during an import, or too many concurrent exports. */
  'StateBusy',
  /** A snapshot stream that is torn, corrupt, foreign or of a newer version. */
  'SnapshotInvalid',
] as const;
export type StorageErrorCode = (typeof STORAGE_ERROR_CODES)[number];

export function storageError(
  code: StorageErrorCode,
  message: string,
  options: { hint?: string; cause?: unknown } = {},
): CodedError<StorageErrorCode> {
  return new CodedError(code, message, options);
}

export function writeFailed(what: string, cause: unknown): CodedError<StorageErrorCode> {
  return storageError('StateWriteFailed', `${what}: ${errorMessage(cause)}`, {
    hint: 'Free disk space or repair the disk, then restart. Missing data is replayed from the log.',
    cause,
  });
}
