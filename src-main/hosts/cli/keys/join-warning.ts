import { findJoinWarning, type PrefixJoin } from '#common/keys/prefix-join.ts';
import type { Output } from '../output/output.ts';
import { type EscapeOptions, formatBytes } from './escaping.ts';

const PROBLEMS = {
  missing: 'is joined to the names without a separator',
  doubled: 'doubles the separator',
} as const;

/** Warns if --to drops or doubles a separator in one of the resulting keys. Returns whether it has warned. */
export function warnOfJoin(
  join: PrefixJoin,
  results: readonly Uint8Array[],
  escaping: EscapeOptions,
  output: Output,
): boolean {
  const warning = findJoinWarning(join, results);
  if (warning === null) return false;
  const key = formatBytes(warning.key, escaping);
  output.err(`Warning: the prefix in --to ${PROBLEMS[warning.kind]}, as in ${key}\n`);
  return true;
}
