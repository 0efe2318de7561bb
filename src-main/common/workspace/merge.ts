/** Applies one window's change to saved state that another window may have changed in the meantime. */

import { orElse } from '#base/or-else.ts';

export interface Versions<T> {
  /** The state that the window saw. */
  base: T;
  /** The state after the window's change. */
  changed: T;
  /** The state that is saved now. */
  saved: T;
}

/**
 * Merges the texts of a workspace entry, where null is a missing entry. JSON objects merge by field, and arrays by item.
 * For any other value, the change wins. Applying a change twice adds nothing, so it can be resent.
 */
export function mergeEntry({ base, changed, saved }: Versions<string | null>): string | null {
  if (base === saved) return changed;
  if (base === changed) return saved;
  const values = { base: parseEntry(base), changed: parseEntry(changed), saved: parseEntry(saved) };
  if (changed !== null && values.changed === undefined) return changed;
  const merged = mergeValue(values);
  return merged === undefined ? null : JSON.stringify(merged);
}

/** Adds and removes the items that the change added and removed. Items with the same `idOf` are equal. */
export function mergeList<T>(
  { base, changed, saved }: Versions<readonly T[]>,
  idOf: (item: T) => string = canonical,
): T[] {
  const baseIds = new Set(base.map(idOf));
  const savedIds = new Set(saved.map(idOf));
  const knownIds = new Set([...baseIds, ...changed.map(idOf)]);
  const merged = changed.filter((item) => savedIds.has(idOf(item)) || !baseIds.has(idOf(item)));
  for (const [index, item] of saved.entries()) {
    if (!knownIds.has(idOf(item))) merged.splice(index, 0, item);
  }
  return merged;
}

/** Returns the JSON value of an entry, or undefined if the entry is missing or is not JSON. */
export function parseEntry(text: string | null): unknown {
  return text === null ? undefined : orElse(() => JSON.parse(text), undefined);
}

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** A missing list or object counts as empty, so deleting it removes only the items that the window saw. */
function mergeValue({ base, changed, saved }: Versions<unknown>): unknown {
  if (canonical(base) === canonical(saved)) return changed;
  if (canonical(base) === canonical(changed)) return saved;
  const shape = changed === undefined ? saved : changed;
  if (Array.isArray(shape)) {
    return mergeList({ base: itemsOf(base), changed: itemsOf(changed), saved: itemsOf(saved) });
  }
  if (!isRecord(shape)) return changed;
  const [before, after, now] = [fieldsOf(base), fieldsOf(changed), fieldsOf(saved)];
  return Object.fromEntries(
    [...new Set([...after.keys(), ...now.keys()])].map((name) => [
      name,
      mergeValue({ base: before.get(name), changed: after.get(name), saved: now.get(name) }),
    ]),
  );
}

export function itemsOf(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}

function fieldsOf(value: unknown): Map<string, unknown> {
  return new Map(isRecord(value) ? Object.entries(value) : []);
}

/** Returns JSON that does not depend on the order of fields. */
function canonical(value: unknown): string {
  const sortFields = (_: string, part: unknown): unknown =>
    isRecord(part)
      ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)))
      : part;
  return JSON.stringify(value, sortFields) ?? '';
}
