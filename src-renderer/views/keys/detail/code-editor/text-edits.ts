/** Finds small edits between two texts, so that an editor keeps every position in the text that has not changed. */
import { changedPart, compareLines, diffLines, splitLines } from '#lib/text/line-diff.ts';

/** A replacement, as offsets into the previous text. */
export interface Edit {
  from: number;
  to: number;
  insert: string;
}

/** What the user has done to a text. */
export interface TextInput {
  /** The text before the edits. */
  text: string;
  edits: readonly Edit[];
  /** The selection after the edits. */
  selection: { anchor: number; head: number };
}

/** Returns a text with its edits, which are in order. */
export function applyEdits({ text, edits }: Omit<TextInput, 'selection'>): string {
  return edits.reduceRight(
    (result, { from, to, insert }) => result.slice(0, from) + insert + result.slice(to),
    text,
  );
}

/** The changed lines of one text are compared word by word up to this total size, because that cost grows quadratically. */
export const MAX_COMPARED_CHARS = 500_000;
/** Beyond this number of changed passages, each is replaced from its first difference to its last. */
export const MAX_COMPARED_PASSAGES = 200;

const WORDS = /[\p{L}\p{N}_]+|\s+|./gsu;

/** Returns the edits that turn `before` into `after`, in order. */
export function editsBetween(before: string, after: string): Edit[] {
  let comparedChars = 0;
  return changedPassages(before, after).flatMap((passage, index) => {
    const old = before.slice(passage.from, passage.to);
    if (old === '' || passage.insert === '') return [passage];
    comparedChars += old.length + passage.insert.length;
    const isAffordable = comparedChars <= MAX_COMPARED_CHARS && index < MAX_COMPARED_PASSAGES;
    return (isAffordable ? changedWords : changedMiddle)(old, passage.insert).map(
      ({ from, to, insert }) => ({ from: passage.from + from, to: passage.from + to, insert }),
    );
  });
}

/**
 * Returns the changed lines. Each line includes the break before it, so that inserted lines push the start of the next
 * line down. CodeMirror anchors the scroll position there.
 */
function changedPassages(before: string, after: string): Edit[] {
  const [a, b] = [splitLines(before), splitLines(after)];
  const starts = offsetsOf(a.map((line) => `\n${line}`));
  const passage = (aFrom: number, aTo: number, bFrom: number, bTo: number): Edit => {
    const lines = b.slice(bFrom, bTo);
    const [from, to] = [starts[aFrom] ?? 0, starts[aTo] ?? 0];
    if (aFrom > 0) return { from: from - 1, to: to - 1, insert: ['', ...lines].join('\n') };
    // The first line has no break before it, so it includes the one after it.
    if (aTo === a.length) return { from, to: before.length, insert: lines.join('\n') };
    return { from, to, insert: [...lines, ''].join('\n') };
  };
  const { hunks, gaveUp } = compareLines(a, b);
  return hunks.flatMap(({ aFrom, aTo, bFrom, bTo }) => {
    if (!gaveUp && aTo - aFrom !== bTo - bFrom) return [passage(aFrom, aTo, bFrom, bTo)];
    // These lines correspond by their position.
    const pairs = Math.min(aTo - aFrom, bTo - bFrom);
    const edits: Edit[] = [];
    for (let i = 0; i < pairs; i++) {
      const [from, old, insert = ''] = [starts[aFrom + i] ?? 0, a[aFrom + i] ?? '', b[bFrom + i]];
      if (old !== insert) edits.push({ from, to: from + old.length, insert });
    }
    if (aTo - aFrom !== bTo - bFrom) edits.push(passage(aFrom + pairs, aTo, bFrom + pairs, bTo));
    return edits;
  });
}

function changedWords(before: string, after: string): Edit[] {
  const [a, b] = [before.match(WORDS) ?? [], after.match(WORDS) ?? []];
  const starts = offsetsOf(a);
  return diffLines(a, b).map(({ aFrom, aTo, bFrom, bTo }) => ({
    from: starts[aFrom] ?? 0,
    to: starts[aTo] ?? 0,
    insert: b.slice(bFrom, bTo).join(''),
  }));
}

function changedMiddle(before: string, after: string): Edit[] {
  const { from, to } = changedPart(before, after);
  return [{ from, to, insert: after.slice(from, after.length - (before.length - to)) }];
}

/** Returns where each part starts in their concatenation, and then its length. */
function offsetsOf(parts: readonly string[]): number[] {
  const offsets = [0];
  for (const part of parts) offsets.push((offsets.at(-1) ?? 0) + part.length);
  return offsets;
}
