/**
 * Decides whether a merge can be saved without a confirmation. It merges the outlines of the texts by the names and
 * identities of their items, and requires the merged text to have exactly that content. It never decides what is written.
 * Add no rule here: the review shows the other client's changes, and the user recognises an item better than a rule.
 */
import {
  differsOnlyInClocks,
  differsOnlyInNumbers,
  type Field,
  findLabel,
  isIdentifier,
  isText,
  listFields,
  matchItems,
  printFields,
} from './item-identity.ts';
import { parseJsonTree } from './json-tree.ts';
import { type Outline, outlineJson, outlineText } from './outline.ts';
import { mapSides, type Sides } from './sides.ts';

/** Null if there is no proof. */
type Merged = Outline[] | null;

/** Returns whether `result` provably has each change of both sides in the item in which it was made. */
export function keepsEditsInTheirItems(
  { base, theirs, mine }: Sides<string>,
  result: string,
): boolean {
  const texts = [base, theirs, mine, result];
  const trees = texts.map(parseJsonTree);
  const roots = trees.every((tree) => tree !== null)
    ? trees.map((tree) => outlineJson(tree))
    : texts.map(outlineText);
  const [old = [], their = [], my = [], actual = []] = roots.map(({ children }) => children);
  const expected = mergeSiblings({ base: old, theirs: their, mine: my });
  return expected !== null && printContent(expected) === printContent(actual);
}

/** Ignores order and comments, which are left to the merge of the texts. */
function printContent(nodes: readonly Outline[]): string {
  return nodes
    .map(({ name, value, children }) => `${name}\0${value}\0(${printContent(children)})`)
    .sort()
    .join('\n');
}

/** Returns the changed version, or null if the sides have made different changes. */
function takeChanged<T>(sides: Sides<T>): T | null {
  const { base, theirs, mine } = mapSides(sides, (side) => JSON.stringify(side));
  if (base === mine || theirs === mine) return sides.theirs;
  return base === theirs ? sides.mine : null;
}

function joinAll(parts: Merged[]): Merged {
  return parts.every((part) => part !== null) ? parts.flat() : null;
}

/** Sections such as `node1` and `node2` form one list, because their numbers may be mere positions. */
function groupOf({ name, children }: Outline): string {
  const isListed = name === '' || (children.length > 0 && /\d\]?$|^\[\[/.test(name));
  return isListed ? `${name.replace(/\d/g, '')}[]` : name;
}

function groupByName(nodes: readonly Outline[]): Map<string, Outline[]> {
  const groups = new Map(nodes.map((node): [string, Outline[]] => [groupOf(node), []]));
  for (const node of nodes) groups.get(groupOf(node))?.push(node);
  return groups;
}

function mergeSiblings(sides: Sides<Outline[]>): Merged {
  const changed = takeChanged(sides);
  if (changed !== null) return changed;
  const groups = mapSides(sides, groupByName);
  if (changesParallelLists(groups) || replacesEditedPrefix(groups)) return null;
  if (Object.values(sides).some(hasFlatRecords)) {
    const isRepeated = ({ name }: Outline) => groups.base.get(name)?.length !== 1;
    const repeated = mapSides(sides, (nodes) =>
      printFields(nodes.filter(isRepeated).flatMap(listFields)),
    );
    if (!differsOnlyInNumbers(sides.base, sides.theirs)) return null;
    if (repeated.base !== repeated.theirs) return mergeFlatRecords(sides);
  }
  const names = new Set([...groups.base.keys(), ...groups.theirs.keys(), ...groups.mine.keys()]);
  return joinAll(
    [...names].map((name) =>
      mergeGroup(
        name,
        mapSides(groups, (side) => side.get(name) ?? []),
      ),
    ),
  );
}

/** Lists of scalars, such as `hosts` and `weights`, may describe the same items by their positions. */
function changesParallelLists(groups: Sides<Map<string, Outline[]>>): boolean {
  const lists = [...groups.base.keys()]
    .map((name) => mapSides(groups, (side) => side.get(name)?.[0]?.children ?? []))
    .filter(({ base }) => base.length > 0 && base.every(isScalarItem))
    .map((list) => mapSides(list, (items) => items.map(readScalar)));
  const edited = lists.filter(({ base, mine }) => printFields(base) !== printFields(mine));
  return lists
    .filter(({ base, theirs }) => !differsOnlyInNumbers(base, theirs))
    .some((moved) => edited.some((one) => one !== moved));
}

function isScalarItem(item: Outline): boolean {
  return item.name === '' && listFields(item).filter(({ name }) => name !== '#').length <= 2;
}

/** In YAML, the scalar is the line after the dash. */
function readScalar({ value, children: [line] }: Outline): Field {
  return { name: '', value: line === undefined ? value : line.name + line.value };
}

/** Names such as `primary.host` and `primary.weight` form a section, which can pass to another item. */
function replacesEditedPrefix(groups: Sides<Map<string, Outline[]>>): boolean {
  const prefixOf = (name: string) => /^.+[._]/.exec(name)?.[0];
  const listChanged = (side: Map<string, Outline[]>): string[] =>
    [...new Set([...groups.base.keys(), ...side.keys()])].filter(
      (name) => prefixOf(name) && groups.base.get(name)?.[0]?.value !== side.get(name)?.[0]?.value,
    );
  const edited = new Set(listChanged(groups.mine).map(prefixOf));
  return listChanged(groups.theirs).some(
    (name) => groups.base.get(name)?.some(isIdentifier) && edited.has(prefixOf(name)),
  );
}

/** Returns whether names alternate, as in `host`, `weight`, `host`, `weight`, so that the bounds of an item are unknown. */
function hasFlatRecords(nodes: readonly Outline[]): boolean {
  const seen = new Set<string>();
  return nodes.some(({ name, children }, i) => {
    const isBack = seen.has(name) && nodes[i - 1]?.name !== name;
    seen.add(name);
    return isBack && (children.length === 0 || name.startsWith('['));
  });
}

/** Merges by position, provided that neither side can have moved or replaced a record. */
function mergeFlatRecords(sides: Sides<Outline[]>): Merged {
  const { base, theirs, mine } = mapSides(sides, (nodes) => nodes.flatMap(listFields));
  if (!differsOnlyInNumbers(base, theirs) || sides.base.length !== sides.mine.length) return null;
  const edited = base.filter((field, i) => !differsOnlyInNumbers([field], mine.slice(i, i + 1)));
  const labels = new Set(findLabel(base).map(({ name }) => name));
  const isRenamed = edited.some(({ name }) => labels.has(name));
  // Moving a record changes at least two texts.
  if (edited.length > 1 || (isRenamed && !differsOnlyInClocks(base, theirs))) return null;
  return joinAll(
    sides.base.map((node, i) =>
      mergeGroup(
        groupOf(node),
        mapSides(sides, (nodes) => nodes.slice(i, i + 1)),
      ),
    ),
  );
}

/** Merges the siblings that have one name. */
function mergeGroup(name: string, sides: Sides<Outline[]>): Merged {
  const changed = takeChanged(sides);
  if (changed !== null) return changed;
  if (name.endsWith('[]') || Object.values(sides).some(({ length }) => length > 1))
    return mergeList(sides);
  const { base, theirs, mine } = mapSides(sides, (nodes) => nodes[0]);
  if (!base || !theirs || !mine) return null;
  const nodes = { base, theirs, mine };
  return base.children.length === 0 || isSameSection(nodes) ? mergeNode(nodes) : null;
}

/** A name such as `server` or `primary` can pass to another item, so a section is checked like the item of a list. */
function isSameSection({ base, theirs, mine }: Sides<Outline>): boolean {
  const labelOf = (node: Outline) =>
    printFields(findLabel([node, ...node.children.filter(isText)]));
  const isMatched = mine.value === base.value && labelOf(theirs) === labelOf(base);
  const isSameItem = isMatched ? differsOnlyInNumbers : differsOnlyInClocks;
  return isSameItem(listFields(base), listFields(theirs));
}

function mergeNode(nodes: Sides<Outline>): Merged {
  const value = takeChanged(mapSides(nodes, (node) => node.value));
  const children = mergeSiblings(mapSides(nodes, (node) => node.children));
  return value === null || children === null ? null : [{ ...nodes.base, value, children }];
}

function mergeList(lists: Sides<Outline[]>): Merged {
  const matches = {
    theirs: matchItems(lists.base, lists.theirs),
    mine: matchItems(lists.base, lists.mine),
  };
  const kept = lists.base.map((base, i): Merged => {
    const [their, my] = [matches.theirs[i], matches.mine[i]];
    const [theirs, mine] = [their && lists.theirs[their.at], my && lists.mine[my.at]];
    const changed = takeChanged({
      base: [base],
      theirs: theirs ? [theirs] : [],
      mine: mine ? [mine] : [],
    });
    if (changed !== null || !theirs || !mine) return changed;
    const isEdit = my?.isProven || differsOnlyInNumbers(listFields(base), listFields(mine));
    // Any text that the other client has changed may be what identifies the item.
    const isSameItem = their?.isProven && isEdit ? differsOnlyInNumbers : differsOnlyInClocks;
    return isSameItem(listFields(base), listFields(theirs))
      ? mergeNode({ base, theirs, mine })
      : null;
  });
  const listAdded = (side: 'theirs' | 'mine'): Outline[] => {
    const matched = new Set(matches[side].map((match) => match?.at));
    return lists[side].filter((_, i) => !matched.has(i));
  };
  // Items that both sides have added could be two versions of one item.
  const added = takeChanged({ base: [], theirs: listAdded('theirs'), mine: listAdded('mine') });
  // An item that both sides seem to have removed could have moved on one of them.
  const isLostTwice = lists.base.some((_, i) => !matches.theirs[i] && !matches.mine[i]);
  return isLostTwice && added?.length ? null : joinAll([...kept, added]);
}
