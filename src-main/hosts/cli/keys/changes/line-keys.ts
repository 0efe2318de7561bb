/** Finds the keys of one revision that its piped lines stand for, so that `keys revert -` writes exactly those. */
import { equalBytes } from '#base/bytes.ts';
import { displayText } from '#common/escapes.ts';
import {
  type HistoryEntry,
  type HistoryFilter,
  type KeyChange,
  MAX_CHANGES_NAMED,
} from '#contract/history/history.ts';
import { failure } from '#remote/failure.ts';
import { type EscapeOptions, formatBytes } from '../escaping.ts';
import { type PipedLine, printedForms } from './piped-lines.ts';

const MAX_QUOTED_CHARS = 80;

export interface LineRules extends EscapeOptions {
  filter: HistoryFilter;
  /** A search or the user's role leaves out keys, so a line can name one that the entry lacks. */
  isNarrowed: boolean;
}

export interface ChosenKeys {
  changes: KeyChange[];
  /** The number of lines whose keys the filters leave out. */
  filteredLines: number;
}

/** Throws FailedPrecondition if a line does not match, or if its keys cannot be distinguished from others. */
export function chooseKeys(
  entry: HistoryEntry,
  lines: readonly PipedLine[],
  rules: LineRules,
): ChosenKeys {
  const findNamed = finderIn(entry.changes, rules);
  const chosen = new Set<KeyChange>();
  const ambiguous: KeyChange[][] = [];
  let filteredLines = 0;
  for (const line of lines) {
    const found = findNamed(line);
    if (found.length > 1) ambiguous.push(found);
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
  return ({ event, text, key }: PipedLine): KeyChange[] => {
    if (key !== undefined) return changes.filter((one) => equalBytes(one.key, key)).slice(0, 1);
    const found = find(event, text);
    return found.length > 0 ? found : find(event, text.trimStart());
  };
}

/** Returns whether the filters certainly let the key of a line pass. */
function isWithinFilter({ event, text }: PipedLine, { filter, isNarrowed }: LineRules): boolean {
  if (isNarrowed || (filter.onlyDeletions && event !== 'deleted')) return false;
  return printedForms(filter.prefix).some((prefix) => text.startsWith(prefix));
}

export function mismatch({ revision }: Pick<HistoryEntry, 'revision'>, { text }: PipedLine): Error {
  return refusal(
    `a line does not match the keys of revision ${revision}: "${displayText(text.slice(0, MAX_QUOTED_CHARS))}"`,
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
  return failure('FailedPrecondition', message, hint);
}
