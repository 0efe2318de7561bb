/** Finds a field that both sides have added in different places, which a merge of lines would store twice. */
import { listDifferences } from '#common/values/tree/differences.ts';
import { readTrees, type ValueTree } from '#common/values/tree/read.ts';
import { leavesOf, pathOf } from '#common/values/tree/tree.ts';
import { splitLines } from '#lib/text/line-diff.ts';
import { type Chunk, kindOf } from './merge3.ts';
import type { Sides } from './sides.ts';

/** The 0-based lines [from, to). */
interface Span {
  from: number;
  to: number;
  /** The text before the field's name in its first line. */
  lead: string;
}

/**
 * Moves the other client's lines of each such field to the user's. They are a conflict there, unless they are equal.
 * The chunks stay as they are if their result has no repeated name.
 */
export function joinAddedFields(chunks: Chunk[], texts: Sides<string>): Chunk[] {
  const result = chunks.flatMap((chunk) => (chunk.kind === 'theirs' ? chunk.theirs : chunk.mine));
  if (readTrees([result.join('\n')])[0].format !== 'lines') return chunks;
  const [base, theirs, mine] = readTrees([texts.base, texts.theirs, texts.mine]);
  const theirLines = splitLines(texts.theirs);
  const theirFields = listAdded(base, theirs, theirLines);
  const chunkOf = (line: number) =>
    chunks.findLast(({ mineFrom, mine }) => mineFrom <= line && mine.length > 0);
  const pairs = [...listAdded(base, mine, splitLines(texts.mine))].flatMap(([path, my]) => {
    const their = theirFields.get(path);
    const chunk = chunkOf(my.from);
    return their && chunk?.kind === 'mine' ? [{ their, my, chunk }] : [];
  });
  // A line that also starts an item or holds other fields cannot move, and neither can one with other indentation.
  if (pairs.some(({ their, my }) => their.lead !== my.lead || /^\s*- |[{,]/.test(my.lead)))
    return joinIntoConflict(chunks, pairs);
  const isIn = ({ from, to }: Span, line: number) => from <= line && line < to;
  let theirsAt = 0;
  return chunks.map((chunk) => {
    const theirsFrom = theirsAt;
    theirsAt += chunk.theirs.length;
    const own = pairs.filter((pair) => pair.chunk === chunk);
    const kept = chunk.theirs.filter(
      (_, i) => chunk.kind === 'equal' || !pairs.some(({ their }) => isIn(their, theirsFrom + i)),
    );
    // Their side has the user's other lines too, so that the choice is only about the field.
    const replaced = chunk.mine.flatMap((text, i) => {
      const pair = own.find(({ my }) => isIn(my, chunk.mineFrom + i));
      if (pair === undefined) return text;
      return pair.my.from === chunk.mineFrom + i
        ? theirLines.slice(pair.their.from, pair.their.to)
        : [];
    });
    const joined = { ...chunk, theirs: own.length > 0 ? replaced : kept };
    return { ...joined, kind: kindOf(joined) };
  });
}

/** Makes one conflict of all chunks from the first of the fields to the last. */
function joinIntoConflict(
  chunks: Chunk[],
  pairs: readonly { their: Span; chunk: Chunk }[],
): Chunk[] {
  const theirChunks = chunks.flatMap((chunk) => chunk.theirs.map(() => chunk));
  const ends = new Set(
    pairs.flatMap(({ their, chunk }) => [
      chunk,
      theirChunks[their.from],
      theirChunks[their.to - 1],
    ]),
  );
  const isEnd = (chunk: Chunk) => ends.has(chunk);
  const first = chunks.findIndex(isEnd);
  const span = chunks.slice(first, chunks.findLastIndex(isEnd) + 1);
  const [base = [], theirs = [], mine = []] = (['base', 'theirs', 'mine'] as const).map((side) =>
    span.flatMap((chunk) => chunk[side]),
  );
  const mineFrom = span[0]?.mineFrom ?? 0;
  return chunks.toSpliced(first, span.length, { kind: 'conflict', base, theirs, mine, mineFrom });
}

/** Returns the lines of each added field, by its path in the base. */
function listAdded(base: ValueTree, side: ValueTree, lines: readonly string[]): Map<string, Span> {
  const added = new Map<string, Span>();
  for (const { from, to, parents } of listDifferences(base, side)) {
    if (from !== undefined || typeof to?.step !== 'string' || parents[0] === null) continue;
    const last = leavesOf(to).reduce(
      (line, { node }) => Math.max(line, node.lastLine),
      to.node.lastLine,
    );
    const first = to.node.line - 1;
    const lead = lines[first]?.split(to.step, 1)[0] ?? '';
    added.set([...pathOf(parents[0]), to.step].join('\0'), { from: first, to: last, lead });
  }
  return added;
}
