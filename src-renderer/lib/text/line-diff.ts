/** Compares two texts line by line, and lays out the differences as rows. */
import { diffArrays } from 'diff';

/** Lines [aFrom, aTo) of the old text are replaced by lines [bFrom, bTo) of the new text. */
export interface Hunk {
  aFrom: number;
  aTo: number;
  bFrom: number;
  bTo: number;
}

/**
 * The maximum edit distance. Texts that differ more are shown as one replacement, because such a diff is unreadable and
 * its cost grows quadratically.
 */
export const MAX_EDITS = 1_500;

export function splitLines(text: string): string[] {
  return text.split('\n');
}

export interface LineDiff {
  hunks: Hunk[];
  /** True if the texts differ by more than MAX_EDITS, so that one hunk covers all changes. */
  gaveUp: boolean;
}

export function diffLines(a: readonly string[], b: readonly string[]): Hunk[] {
  return compareLines(a, b).hunks;
}

export function compareLines(a: readonly string[], b: readonly string[]): LineDiff {
  let head = 0;
  while (head < a.length && head < b.length && a[head] === b[head]) head++;
  let tail = 0;
  const longest = Math.min(a.length, b.length) - head;
  while (tail < longest && a[a.length - 1 - tail] === b[b.length - 1 - tail]) tail++;
  const aTo = a.length - tail;
  const bTo = b.length - tail;
  if (head === aTo && head === bTo) return { hunks: [], gaveUp: false };
  const whole: Hunk = { aFrom: head, aTo, bFrom: head, bTo };
  if (head === aTo || head === bTo) return { hunks: [whole], gaveUp: false };
  const options = { maxEditLength: MAX_EDITS };
  const changes = diffArrays(a.slice(head, aTo), b.slice(head, bTo), options);
  if (changes === undefined) return { hunks: [whole], gaveUp: true };
  const hunks: Hunk[] = [];
  let [aAt, bAt] = [head, head];
  for (const { added, removed, count } of changes) {
    const [aFrom, bFrom] = [aAt, bAt];
    if (!added) aAt += count;
    if (!removed) bAt += count;
    if (!added && !removed) continue;
    const last = hunks.at(-1);
    if (last?.aTo === aFrom && last.bTo === bFrom) Object.assign(last, { aTo: aAt, bTo: bAt });
    else hunks.push({ aFrom, aTo: aAt, bFrom, bTo: bAt });
  }
  return { hunks, gaveUp: false };
}

export interface DiffRow {
  sign: ' ' | '-' | '+';
  /** 1-based, in the text that the line is from. */
  line: number;
  text: string;
  /** The corresponding line on the other side, if the hunk's lines pair up one to one. */
  partner: string | null;
}

/** Unchanged lines that were left out. */
export interface DiffGap {
  sign: '…';
  rows: readonly DiffRow[];
}

interface RowOptions {
  context?: number;
  /** The 1-based lines of the new text that are shown even if they are far from a change. */
  pinned?: ReadonlySet<number> | undefined;
}

export const CONTEXT_LINES = 3;
const MAX_KEY_CHARS = 1_000;

export function countChanged(hunks: readonly Hunk[]): { added: number; removed: number } {
  let added = 0;
  let removed = 0;
  for (const hunk of hunks) {
    added += hunk.bTo - hunk.bFrom;
    removed += hunk.aTo - hunk.aFrom;
  }
  return { added, removed };
}

/** Returns the rows to show: the changes and their context lines. */
export function diffRows(
  a: readonly string[],
  b: readonly string[],
  hunks: readonly Hunk[],
  { context = CONTEXT_LINES, pinned }: RowOptions = {},
): (DiffRow | DiffGap)[] {
  const rows: (DiffRow | DiffGap)[] = [];
  let at = 0;
  const between = (from: number, to: number, isFirst: boolean, isLast: boolean) => {
    let hidden: DiffRow[] = [];
    const endGap = () => {
      // A gap takes a row, so omitting a single line would save nothing.
      if (hidden.length > 1) rows.push({ sign: '…', rows: hidden });
      else rows.push(...hidden);
      hidden = [];
    };
    for (let i = from; i < to; i++) {
      const row: DiffRow = { sign: ' ', line: i + 1, text: b[i] ?? '', partner: null };
      const isContext = (!isFirst && i < from + context) || (!isLast && i >= to - context);
      if (isContext || pinned?.has(row.line)) {
        endGap();
        rows.push(row);
      } else hidden.push(row);
    }
    endGap();
  };
  hunks.forEach((hunk, index) => {
    between(at, hunk.bFrom, index === 0, false);
    const pairs = hunk.aTo - hunk.aFrom === hunk.bTo - hunk.bFrom;
    for (let i = hunk.aFrom; i < hunk.aTo; i++) {
      const partner = pairs ? (b[hunk.bFrom + i - hunk.aFrom] ?? null) : null;
      rows.push({ sign: '-', line: i + 1, text: a[i] ?? '', partner });
    }
    for (let i = hunk.bFrom; i < hunk.bTo; i++) {
      const partner = pairs ? (a[hunk.aFrom + i - hunk.bFrom] ?? null) : null;
      rows.push({ sign: '+', line: i + 1, text: b[i] ?? '', partner });
    }
    at = hunk.bTo;
  });
  between(at, b.length, hunks.length === 0, true);
  return rows;
}

/** Returns the `opened` lines of a gap as rows, and the others as smaller gaps. */
export function splitGap(gap: DiffGap, opened: ReadonlySet<number>): (DiffRow | DiffGap)[] {
  const parts: (DiffRow | { sign: '…'; rows: DiffRow[] })[] = [];
  for (const row of gap.rows) {
    const last = parts.at(-1);
    if (opened.has(row.line)) parts.push(row);
    else if (last?.sign === '…') last.rows.push(row);
    else parts.push({ sign: '…', rows: [row] });
  }
  return parts;
}

/**
 * Returns a distinct key for each row, which stays the same when rows are inserted elsewhere. A repeated line, such as a
 * closing brace, is named by its distance from the last unique one.
 */
export function keysOfRows(rows: readonly (DiffRow | DiffGap)[]): string[] {
  const names = rows.map((row) => (row.sign === '…' ? row.sign : row.sign + row.text));
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  let [unique, uniqueAt] = ['', -1];
  return names.map((name, at) => {
    // A long line would be repeated in the keys of all rows after it.
    if (counts.get(name) === 1 && name.length <= MAX_KEY_CHARS) [unique, uniqueAt] = [name, at];
    return `${at - uniqueAt} ${unique}`;
  });
}

/** Returns the range of a line between the prefix and suffix that it shares with the other line. */
export function changedPart(line: string, other: string): { from: number; to: number } {
  let head = 0;
  const shorter = Math.min(line.length, other.length);
  while (head < shorter && line[head] === other[head]) head++;
  let tail = 0;
  while (tail < shorter - head && line[line.length - 1 - tail] === other[other.length - 1 - tail]) {
    tail++;
  }
  return { from: head, to: line.length - tail };
}

/** A line in three parts, with '…' for equal text that was left out. */
export interface MarkedLine {
  head: string;
  changed: string;
  tail: string;
}

export interface MarkLimits {
  /** A line up to this length is not shortened. */
  wholeUpTo: number;
  /** Characters of equal text kept on either side of what changed. */
  around: number;
  /** Characters of the changed part. */
  changed: number;
}

/** Splits a line around the part that differs from `partner`, and shortens it to the limits. */
export function markLine(line: string, partner: string | null, limits: MarkLimits): MarkedLine {
  const { from, to } = partner === null ? { from: 0, to: 0 } : changedPart(line, partner);
  if (line.length <= limits.wholeUpTo) {
    return { head: line.slice(0, from), changed: line.slice(from, to), tail: line.slice(to) };
  }
  const start = Math.max(0, from - limits.around);
  const end = Math.min(line.length, to + limits.around);
  return {
    head: `${start > 0 ? '…' : ''}${line.slice(start, from)}`,
    changed: cut(line.slice(from, to), limits.changed),
    tail: `${line.slice(to, end)}${end < line.length ? '…' : ''}`,
  };
}

function cut(text: string, max: number): string {
  return text.length <= max ? text : `${text.slice(0, max)}…`;
}
