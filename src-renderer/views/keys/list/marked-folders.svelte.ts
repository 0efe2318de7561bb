import type { BulkRange } from '#contract/keys/bulk.ts';
import { compareBytes, equalBytes, prefixRangeEnd } from '#lib/bytes.ts';
import { isListed } from './listed.ts';

/** The maximum number of selected folders plus exclusions that one operation accepts. */
export const MAX_MARKED_FOLDERS = 100;

/** Includes or excludes a folder or a key. The most specific mark for a key takes precedence. */
interface Mark {
  /** The folder's prefix, or the key. */
  at: Uint8Array;
  isFolder: boolean;
  /** False for an exclusion from the enclosing selected folder. */
  isIn: boolean;
  /** Makes the folder a range that starts at `at`. A range is listed flat, so it contains only marks of keys. */
  rangeEnd?: Uint8Array | undefined;
}

/** The selected folders and ranges, with all their contents except for explicit exclusions. */
export class MarkedFolders {
  #marks = $state.raw<readonly Mark[]>([]);

  get count(): number {
    return this.#marks.filter(({ isIn }) => isIn).length;
  }

  /** The number of excluded folders and keys. */
  get outCount(): number {
    return this.#marks.length - this.count;
  }

  /** How many of those are folders. */
  get outFolderCount(): number {
    return this.#marks.filter(({ isIn, isFolder }) => !isIn && isFolder).length;
  }

  /** The selection as non-overlapping ranges. */
  get ranges(): BulkRange[] {
    return this.#marks.filter(({ isIn }) => isIn).flatMap((mark) => this.#rangesOf(mark));
  }

  hasKey(key: Uint8Array): boolean {
    return this.#marks.length > 0 && isInside(this.#marks, { at: key, isFolder: false });
  }

  hasFolder(prefix: Uint8Array): boolean {
    return this.#marks.length > 0 && isInside(this.#marks, { at: prefix, isFolder: true });
  }

  /** Returns whether a folder is partly selected. */
  isMixed(prefix: Uint8Array): boolean {
    const itself = { at: prefix, isFolder: true };
    return this.#marks.some((mark) => !isSame(mark, itself) && isWithin(mark.at, prefix));
  }

  /** Selects or deselects a folder with all its contents. Returns false at the selection limit. */
  setFolder(prefix: Uint8Array, isIn: boolean): boolean {
    const others = this.#marks.filter(({ at }) => !isWithin(at, prefix));
    return this.#set(others, { at: prefix, isFolder: true, isIn });
  }

  /** Replaces the selection with prefixes and ranges that do not overlap. */
  setRanges(ranges: readonly BulkRange[]): void {
    this.#marks = ranges.map(({ prefix, rangeEnd }) => ({
      at: prefix,
      rangeEnd,
      isFolder: true,
      isIn: true,
    }));
  }

  /** Excludes a key from its selected folder. Returns false at the selection limit. */
  takeOut(key: Uint8Array): boolean {
    return this.#set(this.#marks, { at: key, isFolder: false, isIn: false });
  }

  /** Removes the exclusion of a key. Returns false if the key had no exclusion of its own. */
  putBack(key: Uint8Array): boolean {
    const others = this.#marks.filter((mark) => !isSame(mark, { at: key, isFolder: false }));
    const wasOut = others.length < this.#marks.length;
    this.#marks = others;
    return wasOut;
  }

  clear(): void {
    if (this.#marks.length > 0) this.#marks = [];
  }

  #set(others: readonly Mark[], mark: Mark): boolean {
    const isRedundant = isInside(others, mark) === mark.isIn;
    if (!isRedundant && others.length >= MAX_MARKED_FOLDERS) return false;
    this.#marks = isRedundant ? others : [...others, mark];
    return true;
  }

  #rangesOf(folder: Mark): BulkRange[] {
    const gaps = this.#marks
      .filter((mark) => !mark.isIn && around(this.#marks, mark) === folder)
      .sort((a, b) => compareBytes(a.at, b.at));
    if (gaps.length === 0 && folder.rangeEnd === undefined) return [{ prefix: folder.at }];
    const ranges: BulkRange[] = [];
    let from = folder.at;
    for (const { at, isFolder } of gaps) {
      if (compareBytes(from, at) < 0) ranges.push({ prefix: from, rangeEnd: at });
      from = isFolder ? prefixRangeEnd(at) : Uint8Array.of(...at, 0);
    }
    const rangeEnd = folder.rangeEnd ?? prefixRangeEnd(folder.at);
    if (!equalBytes(from, rangeEnd)) ranges.push({ prefix: from, rangeEnd });
    return ranges;
  }
}

export function isWithin(key: Uint8Array, folder: Uint8Array): boolean {
  return key.length >= folder.length && folder.every((byte, i) => byte === key[i]);
}

type MarkTarget = Pick<Mark, 'at' | 'isFolder'>;

function isInside(marks: readonly Mark[], target: MarkTarget): boolean {
  return (marks.find((mark) => isSame(mark, target)) ?? around(marks, target))?.isIn ?? false;
}

/** Returns the mark of the innermost enclosing folder that has one. */
function around(marks: readonly Mark[], target: MarkTarget): Mark | undefined {
  let found: Mark | undefined;
  for (const mark of marks) {
    if (!mark.isFolder || isSame(mark, target)) continue;
    if (!isListed(target.at, { prefix: mark.at, rangeEnd: mark.rangeEnd })) continue;
    if (mark.at.length > (found?.at.length ?? -1)) found = mark;
  }
  return found;
}

function isSame(a: MarkTarget, b: MarkTarget): boolean {
  return a.isFolder === b.isFolder && equalBytes(a.at, b.at);
}
