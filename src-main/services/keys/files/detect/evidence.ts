/** Any text can be cut into pairs of lines or cells. These checks find out whether the result resembles keys and values. */
import type { Parsed } from '../entry.ts';
import { ParseError } from '../parse-error.ts';
import { isSettingName } from '../table-header.ts';

export interface Pair {
  key: string;
  value: string;
}

const SAMPLE_ENTRIES = 200;
const SAMPLE_CHARS = 256;
/** A path, or a name of at most four words. */
const NAME =
  /^(?:\/|[^\s"'<>{#;*|+=-][^\s"<>{}]*$|[\p{L}\p{N}_][\p{L}\p{N}_/.:@-]*(?: [\p{L}\p{N}_/.:@()-]+){1,3}$)/u;
/** A line that holds both a name and a value. The group is their separator. */
const NAME_AND_MORE = /^[\p{L}/_][^\s:=,;|]*(:(?!\/\/)|[\s=,;|])/u;

/** Returns the start of the first entries of a reading. `onFault` is called for each error among them. */
export function firstPairs(reading: Iterable<Parsed>, onFault?: () => void): Pair[] {
  const pairs: Pair[] = [];
  let count = 0;
  try {
    for (const one of reading) {
      if ('key' in one) {
        const [key = '', value = ''] = [one.key, one.value].map((bytes) =>
          bytes.toString('utf8', 0, SAMPLE_CHARS),
        );
        pairs.push({ key, value });
      } else if ('message' in one) onFault?.();
      if (++count === SAMPLE_ENTRIES) break;
    }
  } catch (error) {
    // The reader reports the error.
    if (!(error instanceof ParseError)) throw error;
  }
  return pairs;
}

export function isMost(pairs: readonly Pair[], test: (pair: Pair) => boolean): boolean {
  return pairs.filter(test).length * 2 > pairs.length;
}

/** Returns whether most keys are names, rather than prose or code. */
export function hasNames(pairs: readonly Pair[]): boolean {
  const isSentence = ({ key, value }: Pair) =>
    / \p{Ll}/u.test(key) && /^\p{Ll}+ \S+ \S/u.test(value);
  return isMost(pairs, (pair) => NAME.test(pair.key.trim()) && !isSentence(pair));
}

/** Returns whether most keys already contain a value, as in `app/hosts:a` from `app/hosts:a,b`. */
export function hasColonPairs(pairs: readonly Pair[]): boolean {
  return isMost(pairs, ({ key }) => /^[^/:]+\/[^:]*:/.test(key));
}

/** Returns whether the keys may be in the second column: all values are paths, and the keys name no settings. */
export function mayBeSwapped(pairs: readonly Pair[]): boolean {
  const hasPathValues = pairs.every(
    ({ key, value }) => value.startsWith('/') && !key.includes('/'),
  );
  return hasPathValues && !isMost(pairs, ({ key }) => isSettingName(key));
}

function isSorted(pairs: readonly Pair[]): boolean {
  const lines = pairs.flatMap(({ key, value }) => [Buffer.from(key), Buffer.from(value)]);
  return (
    pairs.length > 1 && lines.every((line, i) => i === 0 || lines[i - 1]?.compare(line) === -1)
  );
}

/** Returns whether all lines are ascending paths, so that the "values" are almost certainly keys. */
export function isPathList(pairs: readonly Pair[]): boolean {
  const isPath = (line: string) => /^(?:\/|[^\s:=]+\/[^\s:=]*$)/.test(line);
  return isSorted(pairs) && pairs.every(({ key, value }) => isPath(key) && isPath(value));
}

/** Returns whether lines alternate between two kinds. In a list, or with one entry per line, they are all alike. */
export function alternates(pairs: readonly Pair[]): boolean {
  // The order of keys proves nothing if the values continue it.
  const hasSettings = pairs.every(({ key, value }) => isSettingName(key) && !isSettingName(value));
  const isList = isSorted(pairs) && !hasSettings && !pairs.some(({ value }) => /[\s@]/.test(value));
  const families = new Set(pairs.map(({ key }) => familyOf(key)));
  const isRelated = ({ value }: Pair) => familyOf(value) !== null && families.has(familyOf(value));
  if (pairs.length > 1 && isMost(pairs, isRelated)) return false;
  return isMost(pairs, ({ key, value }) => {
    if (!NAME.test(key)) return false;
    if (key.startsWith('/') !== value.startsWith('/')) return true;
    const [keyMark, valueMark] = [key, value].map((line) => NAME_AND_MORE.exec(line)?.[1]);
    if (keyMark !== valueMark) return true;
    return keyMark === undefined && (!isList || key.includes('/') !== value.includes('/'));
  });
}

/** Returns what related names share: their first segment, or the style of constants. */
function familyOf(name: string): string | null {
  if (/^[A-Z][A-Z\d]*(?:_[A-Z\d]+)+$/.test(name)) return 'constant';
  return /^\/?\p{L}[^\s/._-]*[/._](?=\S*$)/u.exec(name)?.[0] ?? null;
}
