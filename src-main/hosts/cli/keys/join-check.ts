import { findJoinWarning, type PrefixJoin } from '#common/keys/prefix-join.ts';
import { type Output, UsageError } from '../output/output.ts';
import { type EscapeOptions, formatBytes } from './escaping.ts';

/**
 * Throws UsageError if --to drops the separator in one of the resulting keys, and warns if it doubles one. Returns whether
 * it has warned.
 */
export function checkJoin(
  join: PrefixJoin,
  results: readonly (Uint8Array | null | undefined)[],
  escaping: EscapeOptions,
  output: Output,
): boolean {
  const warning = findJoinWarning(
    join,
    results.flatMap((key) => (key ? [key] : [])),
  );
  if (warning === null) return false;
  const key = formatBytes(warning.key, escaping);
  if (warning.kind === 'missing') {
    throw new UsageError(
      `the prefix in --to would be joined to the names without a separator, as in ${key}`,
      'end --to with a separator, such as a slash',
    );
  }
  output.err(`Warning: the prefix in --to doubles the separator, as in ${key}\n`);
  return true;
}
