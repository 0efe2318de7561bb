/** Checks the prefix that `keys import --delete` and `keys diff --file` match with a file. */
import type { CodedError } from '#base/errors.ts';
import type { FileMismatch } from '#contract/keys/transfer.ts';
import { importsMessage } from '#messages/imports.ts';
import { failure } from '#remote/failure.ts';
import { UsageError } from '../output/output.ts';
import { type EscapeOptions, formatBytes, parseArgument } from './escaping.ts';

export interface DeletionFlags extends EscapeOptions {
  delete?: true;
  /** The keys that --delete considers. The default is `to`. */
  prefix?: string;
  /** A prefix for every key. */
  to?: string;
}

const HINTS: Readonly<Record<FileMismatch, string>> = {
  incompleteFile: 'use a complete file that states each value, such as a Raftdeck export',
  emptyFile: 'check the command that produced the file; keys delete empties a prefix',
  noKeyBelow: 'check the prefix; if the keys of the file lack it, give it only in --to',
};

/** Returns undefined without --delete. Throws UsageError. */
export function matchedPrefixOf(flags: DeletionFlags): Uint8Array | undefined {
  if (!flags.delete) {
    if (flags.prefix === undefined) return undefined;
    const hint = 'to add a prefix to every key, use --to';
    throw new UsageError('--prefix was given without --delete', hint);
  }
  const prefix = parseArgument(flags.prefix ?? flags.to ?? '', flags);
  if (prefix.length > 0) return prefix;
  const hint = 'name it in --prefix, or in --to if the keys of the file lack it';
  throw new UsageError('--delete needs a prefix that is not empty', hint);
}

export function mismatchError(
  mismatch: FileMismatch,
  prefix: Uint8Array,
  flags: EscapeOptions,
): CodedError {
  const message = importsMessage(mismatch, { prefix: formatBytes(prefix, flags) || 'the cluster' });
  return failure('InvalidArgument', message, HINTS[mismatch]);
}

export function siblingError(sibling: Uint8Array, prefix: Uint8Array, flags: EscapeOptions): Error {
  const folder = formatBytes(prefix, flags);
  return new UsageError(
    `the prefix ${folder} also matches ${formatBytes(sibling, flags)}, so nothing was written or deleted`,
    `give --prefix a value that ends with a separator, such as ${folder}/`,
  );
}
