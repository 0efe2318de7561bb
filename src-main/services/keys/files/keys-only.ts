/** Detects a file that lists keys without their values, so that an import does not erase the values in the cluster. */
import type { FileEntry } from './entry.ts';

const SLASH = 0x2f;

/** Call `add` with every entry of a file in order, then read the results. */
export class KeysOnlyDetector {
  readonly #isText: boolean;
  #first: FileEntry | null = null;
  #count = 0;
  #hasValue = false;
  /** Whether all lines so far are ascending paths. Two such lines would be read as a key and its value. */
  #isPathList = true;
  #lastLine: Buffer = Buffer.alloc(0);

  /** `isText`: keys and values are on alternating lines, where an empty line is the same as a missing value. */
  constructor(isText: boolean) {
    this.#isText = isText;
  }

  add(entry: FileEntry): void {
    const { key, value, isValueOmitted } = entry;
    this.#first ??= entry;
    this.#count++;
    this.#hasValue ||= this.#isText ? value.length > 0 : isValueOmitted !== true;
    this.#isPathList &&= [key, value].every((line) => {
      const isPath = line[0] === SLASH || (line.includes(SLASH) && !line.includes(':'));
      const isNext = isPath && Buffer.compare(this.#lastLine, line) < 0;
      this.#lastLine = line;
      return isNext;
    });
  }

  /** Whether the values may be missing. A dump in which every value is empty looks the same. */
  get mayBeKeysOnly(): boolean {
    if (this.#first === null) return false;
    if (!this.#hasValue) return true;
    if (!this.#isText || !this.#isPathList) return false;
    // A single key may well have a path as its value, but rarely one in its own top folder.
    const { key, value } = this.#first;
    return this.#count > 1 || topFolderOf(key) === topFolderOf(value);
  }
}

function topFolderOf(path: Buffer): string {
  return /^\/?[^/]*\/|^\//.exec(path.toString('latin1'))?.[0] ?? '';
}
