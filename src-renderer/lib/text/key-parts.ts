/**
 * Decides how a key is cut when its column is too narrow. The layout does not depend on the width: it gives each part
 * of the key the width below which that part is hidden, and CSS applies these thresholds without any measurement.
 *
 * One gap opens in the middle, or at the end of a UUID, and grows folder by folder. It stops at the last segment, and at
 * the folders that tell the key from the other keys shown. Only if that is not enough does a second gap open, and the
 * last segment shorten. An encoded URL is cut from its end instead, and keeps its host.
 */
import { PERCENT_SEQUENCE } from '#common/keys/percent-escapes.ts';
import { cellsOf } from './key-width.ts';
import { differingField, type UrlName, urlNameOf } from './url-names.ts';

/** A half-open range of characters. */
export type Span = readonly [from: number, to: number];

export interface KeyRun {
  from: number;
  to: number;
  style: 'plain' | 'dimmed' | 'marked';
  /** The run is visible from this width. Zero means always. */
  minCells: number;
  /** The width from which an ellipsis stands for the run while it is hidden, or null if an earlier ellipsis does. */
  gapCells: number | null;
}

export interface KeyContext {
  /** The other names in the list. Those without the same `endingOf` are ignored. */
  others?: readonly string[];
  /** The ranges to highlight. */
  marks?: readonly Span[];
  separator?: string;
}

/** A word with the separator before it: the smallest part that can be hidden. */
interface Word {
  from: number;
  /** The start of the word itself. It equals `from` if there is no separator. */
  body: number;
  to: number;
  isKept: boolean;
  minCells: number;
}

/** Words that are hidden together: a folder, or one word of the last segment or of a very long folder. */
type Unit = readonly Word[];

/** These final characters are always visible, so only keys that share them can be confused. */
const ENDING_CHARS = 4;
/** It is longer than any real ending. */
const URL_ENDING = 'any URL';
/** A longer segment is cut like a key without folders, because it rarely fits. */
const LONG_SEGMENT_CHARS = 60;
/** Nothing more is hidden below the first width, and no column is wider than the second. */
const MIN_CELLS = 14;
const MAX_CELLS = 240;
/** Steps that save less than this share of the width are merged, which limits the number of elements. */
const MIN_STEP_SHARE = 1 / 12;
/** The most words that are kept for one rival. Only a text that repeats itself would need more. */
const MAX_KEPT_WORDS = 6;
const BYTES = String.raw`\\x[c-f][0-9a-f](?:\\x[89ab][0-9a-f]){1,3}|\\x[0-9a-f]{2}`;
const LETTER = String.raw`[^/:._ \\%-]`;
/** Matches a separator and a word. A long word is split, but never inside an escape or a surrogate pair. */
const WORD = new RegExp(
  String.raw`([/:._ -]|%[2-7][\dA-Fa-f]|)(?:${BYTES}|${PERCENT_SEQUENCE.source}|${LETTER}{1,16}(?!${LETTER})|${LETTER}{1,8}|.)`,
  'gsu',
);
/** The width of the key column of a list in the smallest window. */
const NARROW_CELLS = 40;
const UUID_FOLDER = /^[/:]?[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** Returns what two names must share to be confused. URLs can lose their ends, so all of them are rivals. */
export function endingOf(name: string): string {
  return urlNameOf(name) === null ? name.slice(-ENDING_CHARS) : URL_ENDING;
}

/** Returns the character that separates the folders of a key. */
export function separatorOf(key: string): string {
  return key.includes('/') || !key.includes(':') ? '/' : ':';
}

/** Returns the start of the last segment, which includes a trailing separator. */
export function lastSegmentStart(key: string, separator = separatorOf(key)): number {
  return key.slice(0, -1).lastIndexOf(separator) + 1;
}

/** Returns the ranges of the folders before the last segment, each with its separator. */
export function foldersOf(key: string): Span[] {
  const folders = key.slice(0, lastSegmentStart(key));
  const pattern = separatorOf(key) === '/' ? /\/*[^/]+\/+|\/+/g : /:*[^:]+:+|:+/g;
  return [...folders.matchAll(pattern)].map(({ 0: text, index }) => [index, index + text.length]);
}

/**
 * Returns the length of the complete folders of `prefix`, which a list need not repeat. It is never the entire key. In
 * a key without slashes, any punctuation can end a folder, because the user can choose the separator.
 */
export function omittedLength(key: string, prefix: string): number {
  // Without its folder, the key that is named like that folder would look like a subfolder.
  if (!key.startsWith(prefix) || (key === prefix && key.endsWith('/'))) return 0;
  const isFolder = !key.includes('/') && /[^\p{L}\p{N}]$/u.test(prefix);
  if (isFolder && prefix.length < key.length) return prefix.length;
  return lastSegmentStart(key.slice(0, prefix.length + 1), separatorOf(key));
}

/** Splits a name, as returned by `displayBytes`, into runs that cover each character once. */
export function layoutKey(
  name: string,
  { others = [], marks = [], separator = separatorOf(name) }: KeyContext = {},
): KeyRun[] {
  const url = urlNameOf(name);
  const words = [...name.matchAll(WORD)].map(({ 0: text, 1: lead = '', index: from }): Word => {
    const to = from + text.length;
    const isKept = url === null && to > name.length - ENDING_CHARS;
    return { from, body: from + lead.length, to, isKept, minCells: 0 };
  });
  const lastStart = url?.from ?? lastSegmentStart(name, separator);
  const cells = cellsOf(name);
  if (cells > MIN_CELLS) {
    const ending = endingOf(name);
    const rivals = others.filter((other) => other !== name && endingOf(other) === ending);
    const units = unitsOf(name, words, separator, lastStart);
    const stages =
      url === null
        ? stagesOf(name, units, lastStart, rivals)
        : urlStagesOf(name, units, url, { rivals, marks });
    setThresholds(name, words, stages, cells);
  }
  return runsOf(words, lastStart, marks);
}

function unitsOf(name: string, words: Word[], separator: string, lastStart: number): Unit[] {
  const segments: Word[][] = [];
  for (const word of words) {
    if (segments.length === 0 || name[word.from] === separator) segments.push([word]);
    else segments.at(-1)?.push(word);
  }
  return segments.flatMap((segment) => {
    const isSplit =
      endOf(segment) > lastStart || endOf(segment) - startOf(segment) > LONG_SEGMENT_CHARS;
    return isSplit ? segment.map((word) => [word]) : [segment];
  });
}

function startOf(unit: Unit | undefined): number {
  return unit?.[0]?.from ?? 0;
}

function endOf(unit: Unit | undefined): number {
  return unit?.at(-1)?.to ?? 0;
}

/** Returns the units in the order in which they are hidden, in stages of increasing harm. */
function stagesOf(
  name: string,
  units: Unit[],
  lastStart: number,
  rivals: readonly string[],
): Unit[][] {
  const isFolder = (unit: Unit) => endOf(unit) <= lastStart;
  const [first] = units;
  const hasFolders = first !== undefined && isFolder(first);
  const keepsLast = hasFolders && name.length - lastStart <= LONG_SEGMENT_CHARS;
  const end = units.findIndex(
    (unit) => (keepsLast && !isFolder(unit)) || unit.some(({ isKept }) => isKept),
  );
  // Without folders the first word stays, so that the cut is in the middle.
  if (!hasFolders) for (const word of first ?? []) word.isKept = true;
  const uuid = claimUuid(name, units.filter(isFolder), lastStart, rivals);
  const [from, to] = uuid
    ? [units.indexOf(uuid) + 1, end]
    : widestGap(name, units, [hasFolders ? 0 : 1, end], rivals);

  const gap = units.slice(from, to);
  const gapFolders = gap.filter(isFolder);
  const isFree = (unit: Unit) => !unit.some(({ isKept }) => isKept);
  const singleWords = units.flat().map((word) => [word]);
  const folderWords = singleWords.filter(isFolder);
  const untilKept = (words: Unit[]) => {
    const kept = words.findIndex((word) => !isFree(word));
    return kept < 0 ? words : words.slice(0, kept);
  };
  const beforeGap = folderWords.filter((word) => endOf(word) <= endOf(units[from - 1]));
  const afterGap = folderWords.filter(
    (word) => startOf(word) >= startOf(units[Math.max(from, to)]),
  );
  return [
    (uuid?.slice(1).reverse() ?? []).map((word) => [word]),
    // The first folder goes last, so that the left edge stays the same for as long as possible.
    from === 0 ? [...gapFolders.slice(1), ...gapFolders.slice(0, 1)] : gapFolders,
    gap,
    // The gap grows into its neighbours before a second one opens.
    [...untilKept(beforeGap.toReversed()), ...untilKept(afterGap)],
    units.filter(isFolder),
    folderWords,
    singleWords,
  ].map((stage) => stage.filter(isFree));
}

/** Like `stagesOf`, for an encoded URL. It keeps the host, and the first difference from each rival. */
function urlStagesOf(
  name: string,
  units: Unit[],
  url: UrlName,
  { rivals, marks }: { rivals: readonly string[]; marks: readonly Span[] },
): Unit[][] {
  const words = units.flat();
  const within = (from: number, to: number) =>
    words.filter((word) => word.to > from && word.body < to);
  for (const word of within(url.hostFrom, Math.max(url.hostTo, url.from + 1))) word.isKept = true;
  const fields: Span[] = [];
  for (const other of rivals) {
    const { first } = differences(name, other);
    if (first >= url.hostFrom && first < url.hostTo) continue;
    keepDistinct(name, other, words, first, -1);
    const field = first >= url.hostTo ? differingField(name, other) : null;
    if (field !== null) fields.push(field);
  }
  const telling = new Set([...marks, ...fields].flatMap((span) => within(...span)));
  const singly = (some: Word[]): Unit[] => some.map((word) => [word]);
  const tail = within(url.hostTo, name.length).toReversed();
  const folders = units.filter((unit) => endOf(unit) <= url.from);
  return [
    singly(tail.filter((word) => !telling.has(word))),
    folders.filter((unit) => !unit.some((word) => telling.has(word))),
    singly(words.filter((word) => !telling.has(word))),
    singly(words),
  ].map((stage) => stage.filter((unit) => !unit.some(({ isKept }) => isKept)));
}

/**
 * Returns the first folder that is a UUID, if the gap can open at its end. With rivals, its first group must tell the key
 * from all of them, and is then kept, so everything up to that group must fit into a narrow column.
 */
function claimUuid(
  name: string,
  folders: Unit[],
  lastStart: number,
  rivals: readonly string[],
): Unit | undefined {
  const uuid = folders.find((unit) => UUID_FOLDER.test(name.slice(startOf(unit), endOf(unit))));
  const group = uuid?.[0];
  if (group === undefined || rivals.length === 0) return uuid;
  const shortest = `${name.slice(0, group.to)}-./${name.slice(lastStart)}`;
  const isAmbiguous = rivals.some((other) => other.includes(name.slice(group.body, group.to)));
  if (isAmbiguous || cellsOf(shortest) > NARROW_CELLS) return undefined;
  group.isKept = true;
  return uuid;
}

/**
 * Returns the widest range of units that can be hidden, within `bounds`. A rival is told apart by its first difference
 * if that is before the range, or by its last difference if that is after it. The words at those places are kept.
 */
function widestGap(name: string, units: Unit[], bounds: Span, others: readonly string[]): Span {
  const unitAt = (at: number) => units.findLastIndex((unit) => startOf(unit) <= at);
  const rivals = others
    .map((other) => ({ other, ...differences(name, other) }))
    .sort((a, b) => a.last - b.last);

  let [from, end] = bounds;
  let best = { from, to: from, chars: Number.NEGATIVE_INFINITY, headRivals: 0 };
  for (let headRivals = 0; headRivals <= rivals.length; headRivals++) {
    const rival = rivals[headRivals];
    const to = rival === undefined ? end : Math.min(end, unitAt(rival.last));
    const chars = startOf(units[to]) - endOf(units[from - 1]);
    if (to >= 0 && chars > best.chars) best = { from, to, chars, headRivals };
    if (rival === undefined || to === end) break;
    from = Math.max(from, unitAt(rival.first) + 1);
  }
  const words = units.flat();
  for (const [index, { other, first, last }] of rivals.entries()) {
    if (index < best.headRivals) keepDistinct(name, other, words, first, -1);
    else keepDistinct(name, other, words, last, 1);
  }
  return [best.from, best.to];
}

/** Returns the positions in `name` of the first difference from the start, and of the first from the end or -1. */
function differences(name: string, other: string): { first: number; last: number } {
  let first = 0;
  while (first < name.length && name[first] === other[first]) first++;
  let last = name.length - 1;
  while (last >= 0 && name[last] === other[last + other.length - name.length]) last--;
  return { first, last };
}

/** Keeps the word at a position, and its neighbours in one direction until they form a text that `other` lacks. */
function keepDistinct(name: string, other: string, words: Word[], at: number, step: 1 | -1): void {
  const start = words.findIndex(({ to }) => at < to);
  let [from, to] = [at, at + 1];
  for (let count = 0; count < MAX_KEPT_WORDS; count++) {
    const word = words[start + count * step];
    if (word === undefined) return;
    word.isKept = true;
    [from, to] = [Math.min(from, word.from), Math.max(to, word.to)];
    if (!other.includes(name.slice(from, to))) return;
  }
}

/** Hides the units in turn, and gives their words the width that the name had until then. */
function setThresholds(name: string, words: Word[], stages: Unit[][], fullCells: number): void {
  const indexOf = new Map(words.map((word, index) => [word, index]));
  const leadCells = ({ from, body }: Word) => cellsOf(name.slice(from, body));
  let cells = fullCells;
  for (const stage of stages) {
    let threshold = cells;
    for (const unit of stage) {
      if (threshold <= MIN_CELLS) return;
      for (const word of unit.filter(({ minCells }) => minCells === 0)) {
        const index = indexOf.get(word) ?? 0;
        const [before, after] = [words[index - 1], words[index + 1]];
        word.minCells = threshold;
        cells -= cellsOf(name.slice(word.body, word.to));
        // A word either needs a new ellipsis, or joins a gap and takes the separator between them along.
        cells += before?.minCells ? -leadCells(word) : 1;
        if (after?.minCells) cells -= leadCells(after) + 1;
      }
      if (cells <= Math.min(MAX_CELLS, threshold * (1 - MIN_STEP_SHARE))) threshold = cells;
    }
  }
}

/** Joins the characters that have the same threshold and style. */
function runsOf(words: readonly Word[], lastStart: number, marks: readonly Span[]): KeyRun[] {
  const runs: KeyRun[] = [];
  const edges = [lastStart, ...marks.flat()];
  const add = (start: number, end: number, minCells: number): void => {
    for (let from = start; from < end;) {
      const to = edges.reduce((next, edge) => (edge > from && edge < next ? edge : next), end);
      const isMarked = marks.some(([first, last]) => first <= from && from < last);
      const style = isMarked ? 'marked' : from < lastStart ? 'dimmed' : 'plain';
      const previous = runs.at(-1);
      const before = previous?.minCells ?? 0;
      if (previous?.style === style && before === minCells) previous.to = to;
      else runs.push({ from, to, style, minCells, gapCells: before < minCells ? before : null });
      from = to;
    }
  };
  for (const [index, { from, body, to, minCells }] of words.entries()) {
    // A separator stays for as long as either of its words does.
    add(from, body, Math.min(minCells, words[index - 1]?.minCells ?? 0));
    add(body, to, minCells);
  }
  return runs;
}
