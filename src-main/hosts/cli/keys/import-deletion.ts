/** Checks the flags and the file of `keys import --delete`. */
import { CodedError } from '#base/errors.ts';
import type { ExtraKeys, ImportCheck, ImportDeletion } from '#contract/keys/transfer.ts';
import { UsageError } from '../output/output.ts';
import { type EscapeOptions, formatBytes, parseArgument } from './escaping.ts';

export interface DeletionFlags extends EscapeOptions {
  delete?: true;
  /** The keys that --delete considers. The default is `to`. */
  prefix?: string;
  /** A prefix for every key. */
  to?: string;
  except?: string[];
}

/** Returns undefined without --delete. Throws UsageError. */
export function deletionOf(flags: DeletionFlags): ImportDeletion | undefined {
  if (!flags.delete) {
    if (flags.prefix === undefined) return undefined;
    const hint = 'to add a prefix to every key, use --to';
    throw new UsageError('--prefix was given without --delete', hint);
  }
  const prefix = parseArgument(flags.prefix ?? flags.to ?? '', flags);
  if (prefix.length === 0) {
    const hint = 'name it in --prefix, or in --to if the keys of the file lack it';
    throw new UsageError('--delete needs a prefix that is not empty', hint);
  }
  const except = (flags.except ?? []).map((word) => parseArgument(word, flags));
  return { prefix, isAll: true, except };
}

/** Returns the keys to delete for a file without errors. Throws if the file or the prefix looks like a mistake. */
export function requireExtraKeys(
  { extra, total, file }: ImportCheck,
  { prefix }: ImportDeletion,
  flags: DeletionFlags,
): ExtraKeys {
  const folder = formatBytes(prefix, flags);
  if (extra?.sibling !== undefined) {
    throw new UsageError(
      `the prefix ${folder} also matches ${formatBytes(extra.sibling, flags)}, so nothing was written or deleted`,
      `give --prefix a value that ends with a separator, such as ${folder}/`,
    );
  }
  if (extra !== undefined) return extra;
  if (file?.isCreateOnly) {
    const hint = 'import a file that states each value, such as a Raftdeck export';
    throw refusal('the file may be incomplete', hint);
  }
  if (total === 0) {
    throw refusal('the file is empty', `to delete all keys below ${folder}, use keys delete`);
  }
  const hint = 'check --prefix, or add the prefix to the keys of the file with --to';
  throw refusal(`the file has no key below ${folder}`, hint);
}

function refusal(cause: string, hint: string): CodedError {
  return new CodedError('InvalidArgument', `${cause}, so nothing was written or deleted`, { hint });
}
