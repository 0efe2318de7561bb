/** Separates edits of neighbouring lines, which a plain three-way merge reports as one conflict. */
import { diffLines } from '#lib/text/line-diff.ts';
import { type Chunk, kindOf } from './merge3.ts';

/** Replaces the lines [from, to) of the base. */
interface LineEdit {
  from: number;
  to: number;
  lines: readonly string[];
}

/** An edit, and the result that each side has for its lines. */
interface Region {
  from: number;
  to: number;
  theirs?: readonly string[];
  mine?: readonly string[];
  /** Whether every line stays at its position. */
  isInPlace: boolean;
}

/**
 * Splits a conflict in which no line was edited in two ways. Edits may touch only if one of them changes its lines in
 * place, because otherwise their order would be a guess. Unless `isByPosition`, that must be the other client's edit,
 * because the block that its inserted line belongs to is a guess too.
 */
export function splitAdjacentEdits(chunk: Chunk, isByPosition: boolean): Chunk[] {
  const regions = chunk.kind === 'conflict' ? regionsOf(chunk, isByPosition) : null;
  if (regions === null) return [chunk];
  const chunks: Chunk[] = [];
  let [baseAt, mineFrom] = [0, chunk.mineFrom];
  const addUpTo = (to: number, edited: Partial<Region> = {}): void => {
    const base = chunk.base.slice(baseAt, to);
    const sides = { base, theirs: edited.theirs ?? base, mine: edited.mine ?? base };
    chunks.push({ kind: kindOf(sides), ...sides, mineFrom });
    [baseAt, mineFrom] = [to, mineFrom + sides.mine.length];
  };
  for (const region of regions) {
    if (region.from > baseAt) addUpTo(region.from);
    addUpTo(region.to, region);
  }
  if (baseAt < chunk.base.length) addUpTo(chunk.base.length);
  return chunks.some(({ kind }) => kind === 'conflict') ? [chunk] : chunks;
}

/** Returns the edits of both sides in order, or null if they overlap or their order is ambiguous. */
function regionsOf(chunk: Chunk, isByPosition: boolean): Region[] | null {
  const [theirs, mine] = [editsOf(chunk, 'theirs'), editsOf(chunk, 'mine')];
  const insertsInto = (edits: LineEdit[], others: LineEdit[]): boolean =>
    edits.some(({ from, to }) => from === to && others.some((e) => e.from < from && from < e.to));
  if (insertsInto(theirs, mine) || insertsInto(mine, theirs)) return null;
  const sorted = [
    ...theirs.flatMap((edit) => toRegions(edit, 'theirs')),
    ...mine.flatMap((edit) => toRegions(edit, 'mine')),
  ].sort((a, b) => a.from - b.from || a.to - b.to);
  const regions: Region[] = [];
  for (const region of sorted) {
    const last = regions.at(-1);
    if (last?.from === region.from && last.to === region.to) {
      Object.assign(last, region);
      continue;
    }
    const shifting = [last, region].filter((one) => one?.isInPlace === false);
    const isGuess = isByPosition ? shifting.length === 2 : shifting.some((one) => one?.theirs);
    const isTouching = last?.to === region.from && isGuess;
    if (isTouching || region.from < (last?.to ?? 0)) return null;
    regions.push(region);
  }
  return regions;
}

function editsOf(chunk: Chunk, side: 'theirs' | 'mine'): LineEdit[] {
  return diffLines(chunk.base, chunk[side]).map(({ aFrom, aTo, bFrom, bTo }) => ({
    from: aFrom,
    to: aTo,
    lines: chunk[side].slice(bFrom, bTo),
  }));
}

/** Lines that were changed in place become separate regions, so that the other side may share some of the changes. */
function toRegions({ from, to, lines }: LineEdit, side: 'theirs' | 'mine'): Region[] {
  if (lines.length !== to - from) return [{ from, to, [side]: lines, isInPlace: false }];
  return lines.map((line, i) => ({
    from: from + i,
    to: from + i + 1,
    [side]: [line],
    isInPlace: true,
  }));
}
