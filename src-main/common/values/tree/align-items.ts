/**
 * Matches the items of two versions of a list by their content, so that an insertion does not change the later items.
 *
 *     before   [{host: a, weight: 1}, {host: b, weight: 1}]
 *     after    [{host: z, weight: 1}, {host: a, weight: 1}, {host: b, weight: 5}]
 *     result   {to: 0} and {from: 1, to: 2}
 *
 * Item `a` is equal, so it is left out. Item `b` is edited, and is recognised by a label that no other item has.
 */
import { diffArrays } from 'diff';
import { isIdentical, isLabel, isScalar, type ValueNode } from './tree.ts';

/** The indexes of an item in the two lists. One is missing if the item was added or removed. */
export interface ItemPair {
  from: number | undefined;
  to: number | undefined;
  isMoved?: boolean;
}

/** The cost of finding the fewest moves is quadratic. Beyond this limit, every item with another index has moved. */
const MAX_EDITS = 200;
/** An item is recognised by its upper levels. Otherwise, each of many nested lists would visit all that is below it. */
const MAX_TRAIT_DEPTH = 6;

/** The contents of containers, which every list above them needs again. */
const contents = new WeakMap<ValueNode, string>();

/** Returns a text that two nodes share only if they have the same content, in any order of their members. */
function contentOf(node: ValueNode): string {
  if (isScalar(node)) return `${node.kind[0]}${node.value.length}:${node.value}`;
  return contents.getOrInsertComputed(node, () => joinMembers(node));
}

function joinMembers({ kind, children }: ValueNode): string {
  if (kind === 'list') return `[${children.map(contentOf).join()}]`;
  const members = children.map((one) => `${one.name.length}:${one.name}${contentOf(one)}`);
  return `{${members.sort().join()}}`;
}

/** Returns the items that may differ or have moved, in the order of the lists. */
export function alignItems(before: ValueNode[], after: ValueNode[]): ItemPair[] {
  const inPlace = before.flatMap((item, at) =>
    isIdentical(item, after[at]) ? [] : { from: at, to: at },
  );
  const isSameLength = before.length === after.length;
  if (isSameLength && inPlace.length <= 1) return inPlace;
  const [old, current] = [before.map(contentOf), after.map(contentOf)];
  const ids = identifyEdited(before, after, old, current);
  const pairs = pairItems(old, ids, before.every(isScalar) && after.every(isScalar)).filter(
    ({ from = -1, to = -1, isMoved }) => isMoved || old[from] !== current[to],
  );
  // Equal items, as in a list of weights, can be matched in many ways.
  const hasEqualItems = [old, current].some((list) => new Set(list).size < list.length);
  const changed = inPlace.filter(({ from }) => old[from] !== current[from]);
  return isSameLength && hasEqualItems && changed.length < pairs.length ? changed : pairs;
}

/** Returns the contents of the newer items, in which an edited item has the content of its original. */
function identifyEdited(
  before: ValueNode[],
  after: ValueNode[],
  old: string[],
  current: string[],
): string[] {
  const [known, kept] = [new Set(old), new Set(current)];
  const vanished = new Set(old.filter((content) => !kept.has(content)));
  if (vanished.size === 0) return current;
  const [originals, holders] = [indexTraits(before), indexTraits(after)];
  return after.map((item, at) => {
    const content = current[at] as string;
    if (known.has(content)) return content;
    const traits = traitsOf(item);
    // An item is labelled by its identifiers, or by its texts if it has none.
    const hasLabels = traits.some(isLabel);
    const scores = new Map<string | undefined, number>();
    for (const trait of traits) {
      const isUnique = holders.get(trait.name)?.get(trait.value) === at;
      const original = isUnique
        ? old[originals.get(trait.name)?.get(trait.value) ?? -1]
        : undefined;
      const isDecisive = hasLabels ? isLabel(trait) : trait.kind === 'text';
      scores.set(original, (scores.get(original) ?? 0) + (isDecisive ? traits.length : 1));
    }
    // The original shares a label, or more than half of the fields, and no other item has those.
    for (const [original, score] of [...scores].sort((a, b) => b[1] - a[1]))
      if (original !== undefined && 2 * score > traits.length && vanished.delete(original))
        return original;
    return content;
  });
}

/** Returns the fields of an item. A text or a line is recognised by its first word. */
function traitsOf(item: ValueNode): ValueNode[] {
  if (isScalar(item)) return [{ ...item, value: /^[^\s:=]*/.exec(item.value)?.[0] ?? '' }];
  const traits: ValueNode[] = [];
  const collect = (node: ValueNode, depth: number): void => {
    if (node.children.length === 0) traits.push(node);
    if (depth < MAX_TRAIT_DEPTH) for (const child of node.children) collect(child, depth + 1);
  };
  collect(item, 0);
  return traits;
}

/** Maps the name and the value of each trait to the only item that has it, or to -1. */
function indexTraits(items: ValueNode[]): Map<string, Map<string, number>> {
  const index = new Map<string, Map<string, number>>();
  for (const [at, item] of items.entries()) {
    for (const { name, value } of traitsOf(item)) {
      const values = index.getOrInsertComputed(name, () => new Map());
      values.set(value, (values.get(value) ?? at) === at ? at : -1);
    }
  }
  return index;
}

/** Pairs the items that have the same id. Others are paired by their position between two items that have stayed. */
function pairItems(old: string[], current: string[], areScalars: boolean): ItemPair[] {
  const stayed = findStayed(old, current);
  const sources = new Map(stayed.map(([from, to]) => [to, from]));
  const taken = new Set(sources.values());
  const unpaired = new Map<string, number[]>(old.map((id) => [id, []]));
  for (let from = old.length - 1; from >= 0; from--)
    if (!taken.has(from)) unpaired.get(old[from] as string)?.push(from);
  for (const [to, id] of current.entries()) {
    const from = sources.get(to) ?? unpaired.get(id)?.pop();
    if (from === undefined) continue;
    sources.set(to, from);
    taken.add(from);
  }
  let [fromStart, toStart] = [0, 0];
  return [...stayed, [old.length, current.length] as const].flatMap(([fromEnd, toEnd]) => {
    const removed = range(fromStart, fromEnd).filter((from) => !taken.has(from));
    const arrived = range(toStart, toEnd);
    const addedCount = arrived.filter((to) => !sources.has(to)).length;
    const replaced = removed.splice(
      0,
      areScalars || addedCount === removed.length ? addedCount : 0,
    );
    [fromStart, toStart] = [fromEnd + 1, toEnd + 1];
    return [
      ...removed.map((from) => ({ from, to: undefined })),
      ...arrived.map((to) => ({
        from: sources.get(to) ?? replaced.shift(),
        to,
        isMoved: sources.has(to),
      })),
      ...(toEnd < current.length ? [{ from: fromEnd, to: toEnd }] : []),
    ];
  });
}

/** Returns the two indexes of each item that has kept its order. */
function findStayed(old: string[], current: string[]): (readonly [number, number])[] {
  const indexesIn = (ids: string[], other: Set<string>) =>
    ids.flatMap((id, at) => (other.has(id) ? at : []));
  const [from, to] = [indexesIn(old, new Set(current)), indexesIn(current, new Set(old))];
  const comparator = (a: number, b: number) => old[a] === current[b];
  const runs = diffArrays(from, to, { comparator, maxEditLength: MAX_EDITS });
  if (runs === undefined) return to.filter((at) => comparator(at, at)).map((at) => [at, at]);
  let [fromAt, toAt] = [0, 0];
  return runs.flatMap(({ added, removed, count }) => {
    const kept = range(0, added || removed ? 0 : count).map(
      (i) => [from[fromAt + i], to[toAt + i]] as [number, number],
    );
    if (!added) fromAt += count;
    if (!removed) toAt += count;
    return kept;
  });
}

function range(start: number, end: number): number[] {
  return Array.from({ length: end - start }, (_, i) => start + i);
}
