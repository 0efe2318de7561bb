import { CodedError, errorMessage } from '#base/errors.ts';

/** The errors of the write-ahead log. */
export const WAL_ERROR_CODES = [
  /** Synced data is damaged, as opposed to a tail torn by a crash. */
  'WalCorrupt',
  /** A file is not a log segment, or has a newer version. */
  'WalForeign',
  /** There is no log to open (WalMissing), or one exists where a new one should be created (WalExists). */
  'WalMissing',
  'WalExists',
  /** An I/O error: nothing more is written until the node restarts. */
  'WalWriteFailed',
  'WalClosed',
] as const;
export type WalErrorCode = (typeof WAL_ERROR_CODES)[number];

export function walError(
  code: WalErrorCode,
  message: string,
  options: { hint?: string; cause?: unknown } = {},
): CodedError<WalErrorCode> {
  return new CodedError(code, message, options);
}

export function corrupt(file: string, offset: number, what: string): CodedError<WalErrorCode> {
  return walError('WalCorrupt', `write-ahead log ${file} is corrupt at byte ${offset}: ${what}`, {
    hint:
      'Nothing was changed. Restore this member from a backup of its whole data folder, ' +
      'or remove it from the cluster and let it rejoin with an empty one.',
  });
}

export function writeFailed(file: string, cause: unknown): CodedError<WalErrorCode> {
  return walError(
    'WalWriteFailed',
    `write-ahead log ${file} cannot be written: ${errorMessage(cause)}`,
    {
      hint: 'Free disk space or repair the disk, then restart. Acknowledged writes are safe.',
      cause,
    },
  );
}
