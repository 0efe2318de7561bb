/** Finds the keys of one revision that its piped lines stand for, so that `keys revert -` writes exactly those. */
import { startsWith } from '#base/bytes.ts';
import { CodedError } from '#base/errors.ts';
import { keyCount } from '#common/changes/run-rules.ts';
import { displayText } from '#common/escapes.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import {
  type HistoryEntry,
  type HistoryFilter,
  type KeyChange,
  MAX_CHANGES_NAMED,
} from '#contract/history/history.ts';
import { suggest } from '../../suggested-command.ts';
import { type EscapeOptions, formatBytes, keyArgument } from '../escaping.ts';
import { namesAllKeys } from './lines.ts';
import { type PipedLine, printedForms, type SeveralKeys } from './piped-lines.ts';

const MAX_QUOTED_CHARS = 80;

export interface LineRules extends EscapeOptions {
  filter: HistoryFilter;
  /** A search or the user's role leaves out keys, so a line can name one that the entry lacks. */
  isNarrowed: boolean;
  /** The flags that select the cluster in another command. */
  again: string;
}

export interface ChosenKeys {
  /** Null stands for all keys of a revision that is too large to name them. */
  changes: KeyChange[] | null;
  /** The number of lines whose keys the filters leave out. */
  filteredLines: number;
}

/** Throws FailedPrecondition if a line does not match, or if its keys cannot be distinguished from others. */
export function chooseKeys(
  entry: HistoryEntry,
  lines: readonly PipedLine[],
  rules: LineRules,
): ChosenKeys {
  if (!namesAllKeys(entry)) return chooseEntire(entry, lines, rules);
  const findNamed = finderIn(entry.changes, rules);
  const chosen = new Set<KeyChange>();
  const ambiguous: KeyChange[][] = [];
  let filteredLines = 0;
  for (const line of lines) {
    const several = line.several ? findSeveral(entry, line, line.several, rules) : [];
    // The value of a single key can look like a count.
    const found = several.length > 0 ? several : findNamed(line);
    if (several.length === 0 && found.length > 1) ambiguous.push(found);
    else for (const change of found) chosen.add(change);
    if (found.length > 0) continue;
    if (isWithinFilter(line, rules)) throw mismatch(entry, line);
    filteredLines += 1;
  }
  // Keys that print alike are chosen together if each of them has a line.
  for (const alike of Map.groupBy(ambiguous, ([first]) => first).values()) {
    const open = (alike[0] ?? []).filter((change) => !chosen.has(change));
    if (alike.length < open.length) throw printedAlike(entry, open);
    for (const change of open) chosen.add(change);
  }
  return { changes: [...chosen], filteredLines };
}

/** Returns a function that finds the changes with the longest name that starts a line's text. */
function finderIn(changes: readonly KeyChange[], { escapes }: EscapeOptions) {
  const forms = changes.flatMap((change) =>
    printedForms(change.key).map((name) => ({ name, change })),
  );
  const byName = Map.groupBy(forms, ({ name, change }) => `${change.kind} ${name}`);
  const find = (event: string, text: string): KeyChange[] => {
    for (let end = text.lastIndexOf('  '); end > 0; end = text.lastIndexOf('  ', end - 1)) {
      const name = text.slice(0, end);
      const found = byName.get(`${event} ${name}`)?.map(({ change }) => change) ?? [];
      const exact = found.find(({ key }) => escapes && formatBytes(key, { escapes }) === name);
      if (found.length > 0) return exact ? [exact] : found;
    }
    // Nothing follows this name, so the line may have been cut within a longer one.
    if (changes.length > MAX_CHANGES_NAMED) return [];
    const starting = forms.filter(({ name }) => name.startsWith(text.trimEnd()));
    const isClear = starting.every(({ change }) => change === starting[0]?.change);
    const match = starting.find(({ name }) => name.trimEnd() === text.trimEnd());
    return isClear && match?.change.kind === event ? [match.change] : [];
  };
  return ({ event, text }: PipedLine): KeyChange[] => {
    const found = find(event, text);
    return found.length > 0 ? found : find(event, text.trimStart());
  };
}

function findSeveral(
  entry: HistoryEntry,
  line: PipedLine,
  { count, isNet, names, counts }: SeveralKeys,
  rules: LineRules,
): KeyChange[] {
  const ofKind = entry.changes.filter(({ kind }) => [kind, 'mixed'].includes(line.event));
  const listed = ofKind.filter(({ key }) => names(key));
  // The last name can look like "and 2 more".
  if (listed.length === count && !isNet) return listed;
  const found = counts ? ofKind.filter(({ key }) => counts(key) || names(key)) : listed;
  if (found.length === 0 || (isNet && counts)) return found;
  if (found.length > count && counts) {
    const [named] = listed;
    throw inseparable(entry, line, named ? narrowestPrefix(named.key, found, count) : null, rules);
  }
  const isShort = found.length < count && !entry.isNet && isWithinFilter(line, rules);
  if (isShort || found.length > count) throw mismatch(entry, line);
  return found;
}

/** The keys of the entry are unknown, so it can only be reverted entirely, by a line that counts all of them. */
function chooseEntire(
  entry: HistoryEntry,
  lines: readonly PipedLine[],
  rules: LineRules,
): ChosenKeys {
  const coversAll = ({ several }: PipedLine) =>
    several?.counts !== undefined &&
    entry.changes.every(({ key }) => several.counts?.(key)) &&
    (several.isNet || several.count >= keyCount(entry));
  if (lines.some(coversAll)) return { changes: null, filteredLines: 0 };
  throw inseparable(entry, lines[0] as PipedLine, null, rules);
}

/** Returns whether the filters certainly let all keys of a line pass. */
function isWithinFilter({ event, text, several }: PipedLine, rules: LineRules): boolean {
  const { filter, isNarrowed } = rules;
  if (isNarrowed || (filter.onlyDeletions && event !== 'deleted')) return false;
  return printedForms(filter.prefix).some((prefix) => (several?.folder ?? text).startsWith(prefix));
}

/** Returns the longest start of a key under which `count` of the changes lie. */
function narrowestPrefix(key: Uint8Array, changes: readonly KeyChange[], count: number): string {
  const countUnder = (length: number) =>
    changes.filter((change) => startsWith(change.key, key.subarray(0, length))).length;
  let length = key.length;
  while (length > 0 && countUnder(length) < count) length -= 1;
  return formatBytes(key.subarray(0, length), { escapes: true });
}

function inseparable(
  { revision }: HistoryEntry,
  { event, text, several }: PipedLine,
  found: string | null,
  { again }: LineRules,
): Error {
  const prefix = found ?? several?.folder ?? text.split('  ')[0] ?? '';
  const filters = [
    ...(prefix === '' ? [] : ['--prefix', ...keyArgument(prefix)]),
    ...(event === 'deleted' ? ['--deleted'] : []),
  ];
  const command = suggest(['keys', 'revert', String(revision), ...filters], again);
  return refusal(
    `the keys of a line cannot be distinguished from the other keys of revision ${revision}`,
    `to revert them by their prefix, run: ${command}`,
  );
}

export function mismatch({ revision }: Pick<HistoryEntry, 'revision'>, { text }: PipedLine): Error {
  const quoted = text === '' ? '' : `: "${displayText(text.slice(0, MAX_QUOTED_CHARS))}"`;
  return refusal(
    `a line does not match the keys of revision ${revision}${quoted}`,
    'give both commands the same cluster, and pass the lines unchanged',
  );
}

function printedAlike({ revision }: HistoryEntry, changes: readonly KeyChange[]): Error {
  const names = changes.map(({ key }) => formatBytes(key, { escapes: true }));
  return refusal(
    `a line of revision ${revision} can mean ${names.join(' or ')}`,
    'add --escapes to both commands',
  );
}

function refusal(problem: string, hint: string): Error {
  const message = `${problem}; nothing was changed`;
  return new CodedError<ContractErrorCode>('FailedPrecondition', message, { hint });
}
