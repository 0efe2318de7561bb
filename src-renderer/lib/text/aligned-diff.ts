/** Compares the lines of two texts. Many encoders of JSON keep no order, so its members are aligned first. */
import { readTrees } from '#common/values/tree/read.ts';
import type { ValueNode } from '#common/values/tree/tree.ts';
import { indentJson } from './json-text.ts';
import {
  compareLines,
  countChanged,
  type DiffGap,
  type DiffRow,
  diffRows,
  splitLines,
} from './line-diff.ts';

export interface TextDiff {
  rows: readonly (DiffRow | DiffGap)[];
  added: number;
  removed: number;
  /** Whether the texts differ too much for a line diff. */
  gaveUp: boolean;
  /** The difference in the stored order, if the members in `rows` have been aligned. */
  stored?: TextDiff;
}

/** The position of each member's name, by the path of its object without indexes. */
type Order = Map<string, Map<string, number>>;

/** A few changed lines in a large value are readable as they are, and aligning a megabyte takes a second. */
const MIN_CHANGED_SHARE = 0.001;

export function diffTexts(from: readonly string[], to: readonly string[]): TextDiff {
  const stored = diffAsIs(from, to);
  const size = ({ added, removed }: TextDiff) => added + removed;
  if (stored.added === 0 || stored.removed === 0 || size(stored) < from.length * MIN_CHANGED_SHARE)
    return stored;
  const [before, after] = [from, to].map((lines) => indentJson(lines.join('\n')));
  if (!before || !after) return stored;
  const trees = readTrees([before, after]);
  if (trees[0].format === 'lines') return stored;
  const order: Order = new Map();
  const sort = (root: ValueNode, lines: string[]) =>
    sortMembers(root, lines, lines.length, '', order);
  const [old, current] = [splitLines(before), splitLines(after)];
  const aligned = diffAsIs(sort(trees[0].root, old), sort(trees[1].root, current));
  return size(aligned) < size(diffAsIs(old, current)) ? { ...aligned, stored } : stored;
}

function diffAsIs(from: readonly string[], to: readonly string[]): TextDiff {
  const { hunks, gaveUp } = compareLines(from, to);
  return { rows: diffRows(from, to, hunks), ...countChanged(hunks), gaveUp };
}

/** Returns the lines of a node in indented JSON, up to line `end`, with members in the order of their first appearance. */
function sortMembers(
  { kind, line, children }: ValueNode,
  lines: string[],
  end: number,
  path: string,
  order: Order,
): string[] {
  if (children.length === 0) return lines.slice(line - 1, end);
  const positions = order.getOrInsertComputed(path, () => new Map());
  const members = children.map((child, i) => {
    if (!positions.has(child.name)) positions.set(child.name, positions.size);
    const childEnd = (children[i + 1]?.line ?? end) - 1;
    const own = sortMembers(child, lines, childEnd, `${path}\0${child.name}`, order);
    return { own, at: kind === 'map' ? (positions.get(child.name) ?? 0) : i };
  });
  const sorted = members
    .sort((a, b) => a.at - b.at)
    .flatMap(({ own }, i) =>
      own.with(-1, (own.at(-1) ?? '').replace(/,?$/, i + 1 < members.length ? ',' : '')),
    );
  return [lines[line - 1] ?? '', ...sorted, lines[end - 1] ?? ''];
}
