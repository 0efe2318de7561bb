import type { DiffEntry, DiffFilter, DiffSelection } from '#contract/diff/diff.ts';
import { folderOf, MAX_DIFF_MARKS } from '#contract/diff/kinds.ts';

type Entry = Pick<DiffEntry, 'index' | 'name'>;

/** An immutable selection of differences. It stores only exceptions, so "all but three" of a million is small. */
export class Marks {
  readonly isAll: boolean;
  /** The folders whose keys differ from `isAll`, by their name in hex. */
  readonly #folders: ReadonlyMap<string, Uint8Array>;
  /** The keys that differ from their folder, by index, with the folder's name in hex. */
  readonly #keys: ReadonlyMap<number, string>;

  constructor(
    isAll = false,
    folders: ReadonlyMap<string, Uint8Array> = new Map(),
    keys: ReadonlyMap<number, string> = new Map(),
  ) {
    this.isAll = isAll;
    this.#folders = folders;
    this.#keys = keys;
  }

  get hasExceptions(): boolean {
    return this.#folders.size + this.#keys.size > 0;
  }

  get isEmpty(): boolean {
    return !this.isAll && !this.hasExceptions;
  }

  has({ index, name }: Entry): boolean {
    return this.#isFolderOn(folderOf(name).toHex()) !== this.#keys.has(index);
  }

  /** `keys` is the number of keys in the folder. */
  folderState(name: Uint8Array, keys: number): 'all' | 'some' | 'none' {
    const folder = name.toHex();
    const exceptions = [...this.#keys.values()].filter((other) => other === folder).length;
    if (exceptions > 0 && exceptions !== keys) return 'some';
    return this.#isFolderOn(folder) === (exceptions === 0) ? 'all' : 'none';
  }

  /** Returns null if there would be too many exceptions. */
  withKeys(entries: readonly Entry[], isOn: boolean): Marks | null {
    const keys = new Map(this.#keys);
    for (const { index, name } of entries) {
      const folder = folderOf(name).toHex();
      if (this.#isFolderOn(folder) === isOn) keys.delete(index);
      else keys.set(index, folder);
    }
    return keys.size > MAX_DIFF_MARKS ? null : new Marks(this.isAll, this.#folders, keys);
  }

  withFolder(name: Uint8Array, isOn: boolean): Marks | null {
    const folder = name.toHex();
    const folders = new Map(this.#folders);
    if (isOn === this.isAll) folders.delete(folder);
    else folders.set(folder, name);
    const keys = new Map([...this.#keys].filter(([, other]) => other !== folder));
    return folders.size > MAX_DIFF_MARKS ? null : new Marks(this.isAll, folders, keys);
  }

  selection(filter: DiffFilter): DiffSelection {
    const { isAll } = this;
    return { filter, isAll, folders: [...this.#folders.values()], indexes: [...this.#keys.keys()] };
  }

  #isFolderOn(folder: string): boolean {
    return this.isAll !== this.#folders.has(folder);
  }
}
