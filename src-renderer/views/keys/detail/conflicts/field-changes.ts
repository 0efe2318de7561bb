/** Lists the fields in which two versions of a value differ, and decides which later writes change only those. */
import { diffLines } from '#lib/text/line-diff.ts';
import type { ValueField } from './value-fields.ts';

export interface FieldChange {
  /** One of these is missing if the field was added or removed. */
  from: ValueField | undefined;
  to: ValueField | undefined;
  /** The position among the fields of the older version. */
  at: number;
}

/** A version that the user has seen, and the ids of its fields that were shown as changing. */
export interface SeenFields {
  values: ReadonlyMap<string, string>;
  changing: ReadonlySet<string>;
}

type Fields = readonly ValueField[];

/** Limits the cost of listing a path's parents, which is quadratic. */
const MAX_PATH_CHARS = 500;

/** Returns the shorter of two descriptions: fields that changed in place, or fields that were inserted and removed. */
export function listChanges(before: Fields, after: Fields): FieldChange[] {
  const [inPlace, shifted] = [compareById(before, after), compareByContent(before, after)];
  return shifted.length < inPlace.length ? shifted : inPlace;
}

function compareById(before: Fields, after: Fields): FieldChange[] {
  const unmatched = new Map(after.map((to, at) => [to.id, { from: undefined, to, at }]));
  const changes = before.flatMap((from, at) => {
    const to = unmatched.get(from.id)?.to;
    unmatched.delete(from.id);
    return to?.value === from.value ? [] : [{ from, to, at }];
  });
  return [...changes, ...unmatched.values()];
}

function compareByContent(before: Fields, after: Fields): FieldChange[] {
  // An inserted item changes the indexes of all items after it.
  const nameOf = ({ path }: ValueField) => path.join('.').replace(/\[\d+\]/g, '[]');
  const contentOf = (field: ValueField) => `${nameOf(field)}\0${field.value}`;
  const hunks = diffLines(before.map(contentOf), after.map(contentOf));
  return hunks.flatMap(({ aFrom, aTo, bFrom, bTo }) => {
    const added = new Map<string, ValueField[]>();
    for (const field of after.slice(bFrom, bTo).reverse()) {
      const named = added.get(nameOf(field)) ?? [];
      added.set(nameOf(field), named);
      named.push(field);
    }
    const changed = before
      .slice(aFrom, aTo)
      .map((from, i) => ({ from, to: added.get(nameOf(from))?.pop(), at: aFrom + i }));
    const rest = new Set([...added.values()].flat());
    const inserted = after.slice(bFrom, bTo).filter((field) => rest.has(field));
    return [...changed, ...inserted.map((to) => ({ from: undefined, to, at: aTo }))];
  });
}

/**
 * Sorts changes by their distance from the user's `edits` of the same version. Those in the same item come first, and
 * the direct fields of a parent, which may name it, come before those of its other items.
 */
export function sortByNearness(
  changes: readonly FieldChange[],
  edits: readonly FieldChange[],
): FieldChange[] {
  const edited = new Set(edits.flatMap(listParents));
  const distances = measureDistances(changes, edits);
  return changes
    .map((change) => {
      const parents = listParents(change);
      const shared = parents.filter((parent) => edited.has(parent)).length;
      const nesting = Number(parents.length > shared);
      return { change, shared, nesting, distance: distances.get(change) ?? 0 };
    })
    .sort((a, b) => b.shared - a.shared || a.nesting - b.nesting || a.distance - b.distance)
    .map(({ change }) => change);
}

/** Returns the paths that contain a field, such as `a` and `a.b` for `a.b.c`. */
export function listParents({ from, to }: FieldChange): string[] {
  const path = (from ?? to)?.path.join('.').slice(0, MAX_PATH_CHARS) ?? '';
  return [...path.matchAll(/\./g)].map(({ index }) => path.slice(0, index));
}

/** Counts the fields between each change and the nearest edit, including the added ones. */
function measureDistances(
  changes: readonly FieldChange[],
  edits: readonly FieldChange[],
): Map<FieldChange, number> {
  const isEdit = new Set(edits);
  const isKept = ({ from }: FieldChange) => Number(from !== undefined);
  let added = 0;
  const placed = [...changes, ...edits]
    .sort((a, b) => a.at - b.at || isKept(a) - isKept(b))
    .map((change) => ({ change, at: change.at + (change.from ? added : added++) }));
  const distances = new Map<FieldChange, number>();
  for (const direction of [placed, placed.toReversed()]) {
    let editAt = Number.MAX_SAFE_INTEGER;
    for (const { change, at } of direction) {
      if (isEdit.has(change)) editAt = at;
      const distance = Math.abs(editAt - at);
      distances.set(change, Math.min(distance, distances.get(change) ?? distance));
    }
  }
  return distances;
}

/** Records that `changes` were shown. A field that was shown `earlier` still counts if it has its old value again. */
export function markSeen(
  fields: Fields,
  changes: readonly FieldChange[],
  earlier?: SeenFields,
): SeenFields {
  const kept = earlier !== undefined && hasSameFields(earlier, fields) ? earlier.changing : [];
  return {
    values: new Map(fields.map(({ id, value }) => [id, value])),
    changing: new Set([...kept, ...changes.flatMap(({ to }) => to?.id ?? [])]),
  };
}

/** Returns whether a later version differs from the seen one only in the values of the changing fields. */
export function isCovered(seen: SeenFields, later: Fields): boolean {
  return (
    hasSameFields(seen, later) &&
    later.every(({ id, value }) => seen.changing.has(id) || seen.values.get(id) === value) &&
    !reordersItems(seen, later)
  );
}

/**
 * Returns whether fields of one name have exchanged values that no other such field has, as the hosts of a sorted list
 * do. Their items have then changed places, and an edit may be on another item than the one that was shown.
 */
function reordersItems({ values }: SeenFields, later: Fields): boolean {
  const columns = new Map<string, ValueField[]>();
  for (const field of later) {
    const name = field.path.at(-1)?.replace(/\d+/g, '') ?? '';
    const column = columns.get(name) ?? [];
    columns.set(name, column);
    column.push(field);
  }
  return [...columns.values()].some((column) => {
    const changed = column.filter(({ id, value }) => values.get(id) !== value);
    const former = new Set(changed.map(({ id }) => values.get(id)));
    const holders = column.filter(({ value }) => former.has(value));
    const moved = new Set(changed.map(({ value }) => value).filter((value) => former.has(value)));
    return moved.size > 0 && moved.size === changed.length && holders.length === changed.length;
  });
}

function hasSameFields({ values }: SeenFields, fields: Fields): boolean {
  return values.size === fields.length && fields.every(({ id }) => values.has(id));
}
