/** Lists the differences of two trees. The order of members is none, and neither is what a reader has left out. */
import { alignItems } from './align-items.ts';
import type { ValueTree } from './read.ts';
import {
  childFields,
  createNode,
  type Field,
  isIdentical,
  isScalar,
  rootField,
  type ValueNode,
} from './tree.ts';

export interface Difference {
  /** One of these is missing if a field or an item was added or removed, with everything in it. */
  from: Field | undefined;
  to: Field | undefined;
  /** The containers of the field in the two versions. */
  parents: readonly [before: Field | null, after: Field | null];
  /** The item has another place in its list. The changes in it are further differences. */
  isMoved: boolean;
  isComment?: true;
  /** A line of unparsed text differs only in its indentation. */
  isReindented?: true;
}

type Parents = Difference['parents'];

/** Returns the differences in the order of the newer value, followed by reindented lines, or added and removed comments. */
export function listDifferences(before: ValueTree, after: ValueTree): Difference[] {
  const [fields, comments]: [Difference[], Difference[]] = [[], []];
  compareFields(rootField(before.root), rootField(after.root), [null, null], fields);
  if (before.format === 'lines') return [...fields, ...listReindented(before, after, fields)];
  // A comment moves with its field.
  const without = ({ comments: own }: ValueTree, other: ValueTree): Field => {
    const kept = new Set(other.comments.map(({ value }) => value));
    return rootField({
      ...createNode('list', 1),
      children: own.filter(({ value }) => !kept.has(value)),
    });
  };
  compareItems(without(before, after), without(after, before), comments);
  return [...fields, ...comments.map((one) => ({ ...one, isComment: true as const }))];
}

/** Returns whether a scalar has another value now. */
export function isInPlace({ from, to, isMoved }: Difference): boolean {
  return !isMoved && [from, to].every((field) => field !== undefined && isScalar(field.node));
}

/** The lines that have not `changed` are the same in both versions, and have the same order. */
function listReindented(
  before: ValueTree,
  after: ValueTree,
  changed: readonly Difference[],
): Difference[] {
  const parents = [rootField(before.root), rootField(after.root)] as const;
  const keptLines = (parent: Field, side: 'from' | 'to') => {
    const others = new Set(changed.map((change) => change[side]?.node));
    return childFields(parent).filter(({ node }) => !others.has(node));
  };
  const current = keptLines(parents[1], 'to');
  return keptLines(parents[0], 'from').flatMap((from, at) => {
    const to = current[at];
    if (from.node.indent === to?.node.indent) return [];
    return { from, to, parents, isMoved: false, isReindented: true };
  });
}

function compareFields(
  from: Field | undefined,
  to: Field | undefined,
  parents: Parents,
  found: Difference[],
): void {
  if (from && isIdentical(from.node, to?.node)) return;
  const field = from ?? to;
  if (field?.node.isImplicit && !(from && to)) {
    // Each member of such a container is written separately, so each is a change.
    const empty = { ...field, node: createNode(field.node.kind, field.node.line) };
    const [old, current] = [
      from ?? { ...empty, parent: parents[0] },
      to ?? { ...empty, parent: parents[1] },
    ];
    compareFields(old, current, parents, found);
  } else if (!from || !to || from.node.kind !== to.node.kind || from.node.value !== to.node.value)
    found.push({ from, to, parents, isMoved: false });
  else if (to.node.kind === 'list') compareItems(from, to, found);
  else if (to.node.kind === 'map') compareMembers(from, to, found);
}

function compareMembers(before: Field, after: Field, found: Difference[]): void {
  const parents = [before, after] as const;
  const [old, current] = [childFields(before), childFields(after)];
  const [oldAt, kept] = [
    new Map(old.map(({ step }, at) => [step, at])),
    new Set(current.map(({ step }) => step)),
  ];
  const addRemoved = (start: number): void => {
    for (let at = start, from = old[at]; from && !kept.has(from.step); from = old[++at])
      compareFields(from, undefined, parents, found);
  };
  addRemoved(0);
  for (const to of current) {
    const at = oldAt.get(to.step);
    compareFields(old[at ?? -1], to, parents, found);
    if (at !== undefined) addRemoved(at + 1);
  }
}

function compareItems(before: Field, after: Field, found: Difference[]): void {
  const parents = [before, after] as const;
  const itemOf = (parent: Field, step: number | undefined): Field | undefined =>
    step === undefined ? step : { node: parent.node.children[step] as ValueNode, parent, step };
  for (const pair of alignItems(before.node.children, after.node.children)) {
    const [from, to] = [itemOf(before, pair.from), itemOf(after, pair.to)];
    if (pair.isMoved) found.push({ from, to, parents, isMoved: true });
    if (!pair.isMoved || (to && !isScalar(to.node))) compareFields(from, to, parents, found);
  }
}
