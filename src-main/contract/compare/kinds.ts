/** The parts of the contract of comparisons that the renderer needs as values. */

/** left and right: the key exists only on that side. changed: it has a different value on each. */
export const COMPARE_KINDS = ['right', 'changed', 'left'] as const;
export type CompareKind = (typeof COMPARE_KINDS)[number];

/** The number of rows in a page of `compare.page`. */
export const COMPARE_PAGE_ROWS = 100;
/** The maximum number of keys, and of folders, that a selection lists individually. */
export const MAX_COMPARE_MARKS = 10_000;
/** The maximum number of earlier filters under which a selection was changed. */
export const MAX_SELECTION_STEPS = 200;

const SLASH = 0x2f;

/** Returns a name up to and including its last slash. A trailing slash belongs to the name. */
export function folderOf(name: Uint8Array): Uint8Array {
  return name.subarray(0, name.length < 2 ? 0 : name.lastIndexOf(SLASH, name.length - 2) + 1);
}
