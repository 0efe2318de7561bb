/** Names a field or a line in a summary, as briefly as is unambiguous. */
import type { ValueTree } from './tree/read.ts';
import { pathOfLine } from './tree/read-lines.ts';
import { type Field, leavesOf, pathOf, rootField, type ValueNode } from './tree/tree.ts';

/** A longer path is cut in the middle, so that the value stays in the summary. */
const MAX_PATH_CHARS = 64;
/** A longer path in a Kubernetes object is cut after its first name. */
const MAX_OBJECT_NAMES = 3;

/**
 * Returns the shortest end of a field's path that no other field has, but all of a name such as `log.level`. In a
 * Kubernetes object, the section distinguishes the desired from the observed state, so `keepsSection` adds it.
 */
export function shortenPath(
  field: Field,
  trees: readonly ValueTree[],
  keepsSection: boolean,
): string[] {
  const path = pathOf(field);
  let length = 1;
  for (let at = field.parent; at?.node.isImplicit && at.node.kind === 'map'; at = at.parent)
    length++;
  // A setting is named with its section.
  if (trees[0]?.format === 'toml' || trees[0]?.format === 'settings') length = Math.max(length, 2);
  const name = path.at(-1)?.replace(/\[\d+\]/g, '');
  // An item has the name of its list.
  const isNamesake = (leaf: ValueNode, container: ValueNode) =>
    (leaf.name || container.name) === name;
  for (const { root } of trees) {
    for (const leaf of leavesOf(rootField(root), isNamesake))
      length = Math.max(length, countDistinguishingNames(field, leaf));
  }
  return keepsSection ? shortenObjectPath(path, length) : path.slice(-length);
}

/** Keeps the first name, and at least `length` names at the end. */
export function shortenObjectPath(path: string[], length: number): string[] {
  const isShort = path.length <= Math.max(MAX_OBJECT_NAMES, length + 1);
  return isShort ? path : [...path.slice(0, 1), '…', ...path.slice(-length)];
}

/** Compares the steps from the fields upwards, so that most other fields cost one step. Returns 0 for the same path. */
function countDistinguishingNames(field: Field, other: Field): number {
  let [own, theirs, count] = [field, other, 1];
  while (own.parent !== null && theirs.parent !== null && own.step === theirs.step) {
    if (typeof own.step === 'string') count++;
    [own, theirs] = [own.parent, theirs.parent];
  }
  return own.parent === null && theirs.parent === null ? 0 : count;
}

/** Returns the headings of a line, as far as they distinguish it from the other lines that start with the same word. */
export function nameOfLine(node: ValueNode, trees: readonly ValueTree[]): string[] {
  const path = pathOfLine(node);
  if (path.length <= 1) return path;
  const firstWord = ({ value }: ValueNode) => /^\s*(?:- )?([^\s:=]*)/.exec(value)?.[1];
  const word = firstWord(node);
  const namesakes = trees
    .flatMap(({ root }) => root.children)
    .filter((one) => firstWord(one) === word);
  let length = 1;
  // Lines below the same heading have the same path.
  for (const other of new Map(namesakes.map((one) => [one.heading, one])).values()) {
    const otherPath = pathOfLine(other);
    const differsAt = path.findLastIndex((name, i) => name !== otherPath.at(i - path.length));
    if (otherPath.join() !== path.join())
      length = Math.max(length, path.length - Math.max(0, differsAt));
  }
  return path.slice(-length);
}

export function formatPath(names: readonly string[]): string {
  const path = names.join('.').replace('.….', '…');
  const half = MAX_PATH_CHARS / 2;
  return path.length > MAX_PATH_CHARS ? `${path.slice(0, half)}…${path.slice(-half)}` : path;
}
