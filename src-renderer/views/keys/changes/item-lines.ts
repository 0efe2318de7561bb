/** Finds the lines that show which item an edit is in, because the lines around it are the same in every item. */
import { listDifferences } from '#common/values/tree/differences.ts';
import { readTrees } from '#common/values/tree/read.ts';
import {
  type Field,
  headingsOf,
  isLabel,
  isScalar,
  lineageOf,
  type ValueNode,
} from '#common/values/tree/tree.ts';

/** The start of a name such as `nodes[0].weight` or `NODE_1_WEIGHT`, which its item's other fields share. */
const NUMBERED = /^.*\d\]?[._]/;

/** Returns the 1-based lines of `after` with the enclosing headings, and each item's first field and labels. */
export function findItemLines(before: readonly string[], after: readonly string[]): Set<number> {
  const trees = readTrees([before.join('\n'), after.join('\n')]);
  const differences = listDifferences(...trees);
  if (trees[0].format === 'lines') {
    // The line after a heading often names its item, as in XML.
    const headings = differences.flatMap(({ from, to }) =>
      headingsOf(((to ?? from) as Field).node),
    );
    return new Set(headings.flatMap(({ line }) => [line, line + 1]));
  }
  const nodes = differences.flatMap(({ from, to, parents: [, parent], isComment }) => {
    if (parent === null || isComment) return [];
    const prefix = NUMBERED.exec((to ?? from)?.node.name ?? '')?.[0];
    const numbered = parent.node.children.filter(({ name }) => prefix && name.startsWith(prefix));
    return [...lineageOf(parent).flatMap(listHeading), ...listLabels(numbered, true)];
  });
  return new Set(nodes.map(({ line }) => line));
}

function listHeading({ node, step }: Field): ValueNode[] {
  return [
    ...(node.isImplicit ? [] : [node]),
    ...listLabels(node.children, typeof step === 'number'),
  ];
}

function listLabels(members: readonly ValueNode[], isItem: boolean): ValueNode[] {
  return members.filter((node, i) => (isItem && i === 0) || (isScalar(node) && isLabel(node)));
}
