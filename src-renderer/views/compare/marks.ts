import type {
  CompareEntry,
  CompareFilter,
  CompareFolder,
  CompareSelection,
  SelectionStep,
} from '#contract/compare/compare.ts';
import {
  COMPARE_KINDS,
  folderOf,
  MAX_COMPARE_MARKS,
  MAX_SELECTION_STEPS,
} from '#contract/compare/kinds.ts';

type Entry = Pick<CompareEntry, 'name' | 'isSelected'>;
type Mark = SelectionStep['keys'][number];
type Extent = 'all' | 'some' | 'none';

interface MarkState {
  /** What was selected under other filters. The rows of the list report its result. */
  earlier: SelectionStep[];
  /** One of the earlier steps selected an entire list. */
  hadAll: boolean;
  /** The state of all listed keys. Null leaves them as `earlier` has them. */
  isAll: boolean | null;
  /** The folders whose keys override `isAll`, by their name in hex. */
  folders: ReadonlyMap<string, Mark>;
  /** The keys that differ from their folder, by their name in hex, with the folder's name in hex. */
  keys: ReadonlyMap<string, Mark & { folder: string }>;
}

const NOTHING: MarkState = {
  earlier: [],
  hadAll: false,
  isAll: null,
  folders: new Map(),
  keys: new Map(),
};

const INHERITED: SelectionStep = {
  filter: { kinds: [...COMPARE_KINDS], text: '', onlyInherited: true },
  isAll: true,
  folders: [],
  keys: [],
};

/**
 * An immutable selection of differences. It stores only exceptions, so "all but three" of a million is small. A change
 * applies only to the keys that the current filter lists.
 */
export class Marks {
  readonly #state: MarkState;

  constructor(state: Partial<MarkState> = {}) {
    this.#state = { ...NOTHING, ...state };
  }

  get earlier(): SelectionStep[] {
    return this.#state.earlier;
  }

  get isEmpty(): boolean {
    return this.earlier.length === 0 && !this.#state.isAll && !this.#hasExceptions;
  }

  /** Whether the user has chosen keys or folders, as opposed to none or to an entire list. */
  get isPicked(): boolean {
    return !this.isEmpty && !this.#hasAll;
  }

  /** Whether it selects by a list or a folder, which would match further keys in another comparison. */
  get hasRules(): boolean {
    const { isAll, folders } = this.#state;
    return [...this.earlier, { isAll, folders: [...folders.values()] }].some(
      (step) => step.isAll || step.folders.some(({ isOn }) => isOn),
    );
  }

  /** Whether the selection exceeds a limit of the contract, or would after the next change of the filter. */
  get isTooLarge(): boolean {
    const { earlier, folders, keys } = this.#state;
    return (
      earlier.length >= MAX_SELECTION_STEPS || Math.max(folders.size, keys.size) > MAX_COMPARE_MARKS
    );
  }

  /** How many of the listed keys are selected, as far as that is known without counting. */
  get listedState(): Extent {
    if (this.#hasExceptions) return 'some';
    return this.#state.isAll ? 'all' : 'none';
  }

  has(entry: Entry): boolean {
    return this.#state.keys.get(entry.name.toHex())?.isOn ?? this.#defaultOf(entry);
  }

  folderState({ name, keys, selected }: Omit<CompareFolder, 'kind'>): Extent {
    const folder = name.toHex();
    const isOn = this.#stateOfFolder(folder);
    let count = isOn === null ? selected : Number(isOn) * keys;
    for (const key of this.#state.keys.values()) {
      if (key.folder === folder) count += key.isOn ? 1 : -1;
    }
    if (count === 0) return 'none';
    return count === keys ? 'all' : 'some';
  }

  withAll(isAll: boolean): Marks {
    return new Marks({ earlier: this.earlier, hadAll: this.#state.hadAll, isAll });
  }

  withKeys(entries: readonly Entry[], isOn: boolean): Marks {
    const keys = new Map(this.#state.keys);
    for (const entry of entries) {
      const { name } = entry;
      if (this.#defaultOf(entry) === isOn) keys.delete(name.toHex());
      else keys.set(name.toHex(), { name, isOn, folder: folderOf(name).toHex() });
    }
    return new Marks({ ...this.#state, keys });
  }

  withFolder(name: Uint8Array, isOn: boolean): Marks {
    const folder = name.toHex();
    const folders = new Map(this.#state.folders);
    if (isOn === this.#stateOfAll) folders.delete(folder);
    else folders.set(folder, { name, isOn });
    const keys = new Map([...this.#state.keys].filter(([, key]) => key.folder !== folder));
    return new Marks({ ...this.#state, folders, keys });
  }

  /** Returns the same selection for the list that replaces the one with this filter. */
  afterLeaving(filter: CompareFilter): Marks {
    if (this.isEmpty) return new Marks();
    if (this.#state.isAll === null && !this.#hasExceptions) return this;
    const { earlier: _, ...step } = this.selection(filter);
    return new Marks({ earlier: [...this.earlier, step], hadAll: this.#hasAll });
  }

  /** Returns the same selection for a comparison that inherits its keys. */
  inherited(): Marks {
    return new Marks({ earlier: [INHERITED], hadAll: this.#hasAll });
  }

  selection(filter: CompareFilter): CompareSelection {
    const { earlier, isAll, folders, keys } = this.#state;
    const named = [...keys.values()].map(({ name, isOn }) => ({ name, isOn }));
    return { earlier, filter, isAll, folders: [...folders.values()], keys: named };
  }

  get #hasAll(): boolean {
    return this.#state.hadAll || this.#state.isAll === true;
  }

  get #hasExceptions(): boolean {
    return this.#state.folders.size + this.#state.keys.size > 0;
  }

  /** Null if each row has its own state. The rows' states are outdated once the selection has been cleared. */
  get #stateOfAll(): boolean | null {
    return this.#state.isAll ?? (this.earlier.length === 0 ? false : null);
  }

  #stateOfFolder(folder: string): boolean | null {
    return this.#state.folders.get(folder)?.isOn ?? this.#stateOfAll;
  }

  #defaultOf({ name, isSelected }: Entry): boolean {
    return this.#stateOfFolder(folderOf(name).toHex()) ?? isSelected === true;
  }
}
