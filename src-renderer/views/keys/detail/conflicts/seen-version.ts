/**
 * Decides which later writes leave the user's check of another client's version valid.
 *
 *     base     {"load": 1, "host": "a"}
 *     seen     {"load": 2, "host": "a"}
 *     later    {"load": 3, "host": "a"}   is covered
 *     later    {"load": 3, "host": "b"}   is not covered
 *
 * The user saw `load` change and confirmed the merge, so a client that keeps writing it does not prevent the save.
 * The user has not seen `host` change, and must check again.
 */
import { type Difference, listDifferences } from '#common/values/tree/differences.ts';
import { readTrees, type ValueTree } from '#common/values/tree/read.ts';
import {
  type Field,
  isLabel,
  isScalar,
  leavesOf,
  lineageOf,
  rootField,
} from '#common/values/tree/tree.ts';

/** A version that the user has seen, and the ids of its fields that were shown as changing. */
export interface SeenVersion {
  text: string;
  changing: ReadonlySet<string>;
}

type Steps = readonly Field['step'][];

/** An attribute in a line that holds several fields, such as `weight="1"`. The groups are the name and the value. */
const ATTRIBUTE = /(?<=\s)([\w.-]{1,200})=("[^"]*"|'[^']*'|[^\s;]*)/g;
/** The text of an XML element is one field, even if it contains something like `code=503`. */
const ELEMENT = /^<([\w:.-]+)>[^<]*<\/\1>$/;

/** Records that the changes from `base` to `text` were shown. Fields that were shown `earlier` still count. */
export function markSeen(base: string, text: string, earlier?: SeenVersion): SeenVersion {
  const { changes, trees } = compare(base, text);
  const hasSameFields =
    earlier !== undefined && compare(earlier.text, text).changes.every(isInPlace);
  const ids = changes.flatMap((change) => {
    // The fields of a new item have all changed.
    const added = change.to && !change.from ? leavesOf(change.to).map(idOf) : [];
    return [...listIds(change, trees[0]), ...added];
  });
  return { text, changing: new Set([...(hasSameFields ? earlier.changing : []), ...ids]) };
}

/**
 * Returns whether a later version differs from the seen one only in the fields that were changing. With the user's
 * `merges` of the two versions, it may also differ outside of the edited items, provided that those have not moved.
 */
export function isCovered(
  seen: SeenVersion,
  later: string,
  merges?: readonly [seen: string, later: string],
): boolean {
  const { changes, trees } = compare(seen.text, later);
  const edits = merges && trees[0].format !== 'lines' ? listEdits(seen.text, merges[0]) : [];
  if (
    merges &&
    edits.length > 0 &&
    JSON.stringify(listEdits(later, merges[1])) !== JSON.stringify(edits)
  )
    return false;
  if (changes.some((change) => edits.some((edit) => renamesItem(change, edit)))) return false;
  const near = changes.filter(
    (change) => edits.length === 0 || !edits.every((edit) => isOutside(change, edit)),
  );
  const wasChanging = (change: Difference): boolean => {
    const ids = listIds(change, trees[0]);
    // An insertion or a removal shifts the later items, one of which may have the edit.
    const list = stepsOf(change.parents[0]);
    const mayShift =
      edits.length === 0 || edits.some((edit) => countShared(edit, list) === list.length);
    return (
      (isInPlace(change) || !mayShift) && ids.length > 0 && ids.every((id) => seen.changing.has(id))
    );
  };
  return near.every(wasChanging) && !reordersItems(near, trees[1]);
}

function compare(before: string, after: string) {
  const trees = readTrees([before, after]);
  return { trees, changes: listDifferences(...trees) };
}

function listEdits(text: string, merged: string): Steps[] {
  const edits = compare(text, merged).changes.filter(({ isComment }) => !isComment);
  return edits.map(({ from, to }) => stepsOf(from ?? to));
}

/** Returns whether something that contains the edit has another `name` or `host`. A busy writer may well change a `traceId`. */
function renamesItem({ from, to, parents }: Difference, edit: Steps): boolean {
  if (!from || !to || !isLabel(to.node) || !/^(?:[A-Z]?[a-z]*|[A-Z]+)$/.test(to.node.name))
    return false;
  const item = stepsOf(parents[0]);
  return isScalar(to.node) && countShared(item, edit) === item.length;
}

/** Returns whether a change is outside of the item that has the edit, and leaves that item at its index. */
function isOutside({ from, to, isComment }: Difference, edit: Steps): boolean {
  const paths = [from, to].flatMap((field) => (field === undefined ? [] : [stepsOf(field)]));
  const [path = [], otherPath = path] = paths;
  const at = countShared(path, edit);
  const index = edit[at];
  if (isComment || at === path.length || index === undefined) return false;
  if (countShared(otherPath, edit) !== at) return false;
  // Above the outermost item, a field cannot be a part of any item with the edit.
  if (typeof index === 'string')
    return edit.slice(0, -1).findIndex((step) => typeof step === 'number') > at;
  const isAhead = (steps: Steps) => Number(steps[at]) < index;
  const isItemAddedOrRemoved = paths.length === 1 && path.length === at + 1;
  return isItemAddedOrRemoved ? !isAhead(path) : isAhead(path) === isAhead(otherPath);
}

/** Returns the ids of what has changed: a scalar, the attributes in a line, or the length of a list. */
function listIds(change: Difference, { format }: ValueTree): string[] {
  const { from, to, parents, isMoved, isComment } = change;
  if (isMoved) return [];
  if (isComment) return [`# ${to?.node.line}`];
  if (!from || !to) return parents[1]?.node.kind === 'list' ? [`${idOf(parents[1])}[]`] : [];
  const texts = [from.node, to.node].map(({ value }) => value);
  if (format === 'yaml' || to.node.isQuoted || texts.some((text) => ELEMENT.test(text)))
    return [idOf(to)];
  const [old, current] = texts.map((text) => {
    const attributes = [...text.matchAll(ATTRIBUTE)].map(
      ([, name, value]) => [name, value] as const,
    );
    return new Map([['', text.replace(ATTRIBUTE, '$1')], ...attributes]);
  });
  return [...(current ?? [])].flatMap(([name, value]) =>
    old?.get(name) === value ? [] : idOf(to) + name,
  );
}

/**
 * Returns whether fields of one name have exchanged values that no other such field has, as `node1.host` and
 * `node2.host` do. Their items have then changed places, and an edit may be on another item than the one that was shown.
 */
function reordersItems(changes: readonly Difference[], { root }: ValueTree): boolean {
  const columnOf = (field?: Field) => field?.node.name.replace(/\d+/g, '');
  const columns = Map.groupBy(leavesOf(rootField(root)), columnOf);
  return [...Map.groupBy(changes.filter(isInPlace), ({ to }) => columnOf(to))].some(
    ([column, changed]) => {
      const former = new Set(changed.map(({ from }) => from?.node.value));
      const holders = (columns.get(column) ?? []).filter(({ node }) => former.has(node.value));
      const moved = new Set(
        changed.map(({ to }) => to?.node.value).filter((value) => former.has(value)),
      );
      return moved.size > 0 && moved.size === changed.length && holders.length === changed.length;
    },
  );
}

function isInPlace({ from, to, isMoved }: Difference): boolean {
  return (
    !isMoved &&
    from !== undefined &&
    to !== undefined &&
    isScalar(to.node) &&
    idOf(from) === idOf(to)
  );
}

function stepsOf(field: Field | null | undefined): Steps {
  return field ? lineageOf(field).map(({ step }) => step) : [];
}

function idOf(field: Field): string {
  return JSON.stringify(stepsOf(field));
}

function countShared(a: Steps, b: Steps): number {
  const at = a.findIndex((step, i) => step !== b[i]);
  return at < 0 ? a.length : at;
}
