/** Which keys a command is about, as words say it. */
import { equalBytes } from '../../../base/bytes.ts';
import {
  type BulkRange,
  type BulkScope,
  MAX_BULK_KEYS,
  MAX_BULK_RANGES,
} from '../../../contract/keys/bulk.ts';
import { UsageError } from '../output.ts';
import { readWord, type Spelling } from './spelling.ts';

/** To the end of the key space. */
const NO_END = Uint8Array.of(0);

/** --start A --end B: from A on until B, which is not among them. */
export interface Piece {
  start: string;
  end?: string;
}

export interface RangeFlags extends Spelling {
  start?: Piece[];
}

export interface ScopeFlags extends RangeFlags {
  prefix?: string[];
  all?: true;
}

/** null: nothing is named. Throws UsageError. */
export function scopeOf(words: readonly string[], flags: ScopeFlags): BulkScope | null {
  const keys = words.map((word) => readWord(word, flags));
  const ranges: BulkRange[] = [
    ...(flags.all === true ? [{ prefix: new Uint8Array() }] : []),
    ...(flags.prefix ?? []).map((prefix) => ({ prefix: readWord(prefix, flags) })),
    ...(flags.start ?? []).map((piece) => rangeOf(piece, flags)),
  ];
  if (flags.all !== true && ranges.some(isEveryKey)) {
    throw new UsageError('an empty name stands for all keys', 'say --all if that is what you want');
  }
  if (words.includes('')) throw new UsageError('a key is empty', 'check for an unset variable');
  if (flags.start?.some(({ end }) => end === '')) {
    throw new UsageError('--end is empty', 'omit --end for no upper bound');
  }
  if (keys.length > MAX_BULK_KEYS || ranges.length > MAX_BULK_RANGES) {
    const message = `more than ${MAX_BULK_KEYS} keys or ${MAX_BULK_RANGES} folders and ranges`;
    throw new UsageError(message, 'name a folder that they are in, or run it several times');
  }
  const [first, second] = ranges;
  if (first === undefined) return keys.length === 0 ? null : { kind: 'keys', keys };
  if (second === undefined && keys.length === 0) return { kind: 'prefix', ...first };
  return { kind: 'several', ranges, keys };
}

/** As a variable that is not set would say by accident. */
function isEveryKey({ prefix, rangeEnd = NO_END }: BulkRange): boolean {
  return prefix.length === 0 && equalBytes(rangeEnd, NO_END);
}

/** For commands that read one prefix or one range; all keys where none is named. */
export function oneRange(prefix: string | undefined, flags: RangeFlags): BulkRange {
  const [first, second] = flags.start ?? [];
  if (second !== undefined || (first !== undefined && prefix !== undefined)) {
    throw new UsageError('this reads one prefix or one range', 'run it once for each');
  }
  return first === undefined ? { prefix: readWord(prefix ?? '', flags) } : rangeOf(first, flags);
}

function rangeOf({ start, end }: Piece, flags: Spelling): BulkRange {
  const rangeEnd = end === undefined ? NO_END : readWord(end, flags);
  return { prefix: readWord(start, flags), rangeEnd };
}
