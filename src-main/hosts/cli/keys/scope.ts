/** Converts the arguments of a command to the set of keys that it applies to. */
import { equalBytes } from '#base/bytes.ts';
import type { BulkRange, BulkScope } from '#contract/keys/bulk.ts';
import { MAX_BULK_RANGES, MAX_COMMAND_KEYS } from '#contract/keys/bulk-limits.ts';
import { UsageError } from '../output/output.ts';
import { type EscapeOptions, parseArgument } from './escaping.ts';

/** The range end that means "to the end of the key space". */
const NO_END = Uint8Array.of(0);

/** `--start A --end B` is the half-open range [A, B). */
export interface Piece {
  start: string;
  end?: string;
}

export interface RangeFlags extends EscapeOptions {
  start?: Piece[];
}

export interface ScopeFlags extends RangeFlags {
  prefix?: string[];
  all?: true;
}

/** Returns null if the arguments select nothing. Throws UsageError. */
export function scopeOf(args: readonly string[], flags: ScopeFlags): BulkScope | null {
  const keys = args.map((word) => parseArgument(word, flags));
  const ranges: BulkRange[] = [
    ...(flags.all === true ? [{ prefix: new Uint8Array() }] : []),
    ...(flags.prefix ?? []).map((prefix) => ({ prefix: parseArgument(prefix, flags) })),
    ...(flags.start ?? []).map((piece) => rangeOf(piece, flags)),
  ];
  if (flags.all !== true && ranges.some(isEveryKey)) {
    throw new UsageError('an empty prefix selects all keys', 'pass --all if that is what you want');
  }
  if (args.includes('')) throw new UsageError('a key is empty', 'check for an unset variable');
  if (flags.start?.some(({ end }) => end === '')) {
    throw new UsageError('--end is empty', 'omit --end for no upper bound');
  }
  if (keys.length > MAX_COMMAND_KEYS || ranges.length > MAX_BULK_RANGES) {
    const message = `more than ${MAX_COMMAND_KEYS} keys or ${MAX_BULK_RANGES} prefixes and ranges were given`;
    throw new UsageError(message, 'use a common prefix, or run the command several times');
  }
  const [first, second] = ranges;
  if (first === undefined) return keys.length === 0 ? null : { kind: 'keys', keys };
  if (second === undefined && keys.length === 0) return { kind: 'prefix', ...first };
  return { kind: 'several', ranges, keys };
}

/** An unset shell variable would produce this range by accident. */
function isEveryKey({ prefix, rangeEnd = NO_END }: BulkRange): boolean {
  return prefix.length === 0 && equalBytes(rangeEnd, NO_END);
}

/** Returns the single prefix or range of a read command, or all keys if none is given. */
export function oneRange(prefix: string | undefined, flags: RangeFlags): BulkRange {
  const [first, second] = flags.start ?? [];
  if (second !== undefined || (first !== undefined && prefix !== undefined)) {
    throw new UsageError('this command reads only one prefix or range', 'run it once for each');
  }
  return first === undefined
    ? { prefix: parseArgument(prefix ?? '', flags) }
    : rangeOf(first, flags);
}

function rangeOf({ start, end }: Piece, flags: EscapeOptions): BulkRange {
  const rangeEnd = end === undefined ? NO_END : parseArgument(end, flags);
  return { prefix: parseArgument(start, flags), rangeEnd };
}
