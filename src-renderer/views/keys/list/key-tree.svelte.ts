import { ClusterModel } from '#api/cluster-model.ts';
import type { KeyLevelEntry } from '#contract/keys/level.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import { equalBytes, prefixRangeEnd } from '#lib/bytes.ts';

/** The number of entries per request. More are loaded when the last one scrolls into view. */
export const LEVEL_ENTRIES = 200;
/** The maximum number of folders reopened after a refresh, because each costs requests. */
export const MAX_REOPENED = 50;
/** The maximum depth to which a chain of single folders is expanded automatically. */
const MAX_OPENED_LEVELS = 5;
/** The number of folders counted per request. */
const COUNT_BATCH_SIZE = 32;
/** etcd counts this many keys in about 25 ms. A larger folder is read in narrow requests, which count little. */
const MAX_COUNTED_KEYS = 100_000;

export interface Folder {
  prefix: Uint8Array;
  /** The depth of the folder's entries, 0 at the top level. */
  depth: number;
  isOpen: boolean;
  entries: Entry[];
  /** The start of the next page: undefined before the first read, and null when all entries are loaded. */
  next: Uint8Array | null | undefined;
  isLoading: boolean;
  problem: unknown;
  /** The folder's first key, if known. Reading starts there. */
  first: Uint8Array | undefined;
  /** The number of keys in the folder and its subfolders, or null until they are counted. ZooKeeper gives its children. */
  count: number | null;
  /** The number of keys from the last page on, if the server has counted them. */
  keysLeft?: number | undefined;
}

type Entry = { kind: 'key'; row: KeyRow } | { kind: 'folder'; folder: Folder };

export type TreeRow =
  | { kind: 'key'; row: KeyRow; parent: Folder }
  | { kind: 'folder'; folder: Folder; parent: Folder }
  /** A placeholder for entries of `parent` that are loading, are not requested yet, or failed to load. */
  | { kind: 'more'; parent: Folder };

/**
 * The keys under a prefix as a tree, at one revision. Only expanded folders are read, in pages. `rows` is the flattened
 * tree in display order.
 */
export class KeyTree extends ClusterModel {
  rows = $state.raw<readonly TreeRow[]>([]);
  /** The row with the keyboard cursor, or -1. */
  cursor = $state(-1);

  #isCounting = false;
  #separator: Uint8Array = new Uint8Array();
  #revision = 0;
  /** The listed prefix. The root's own prefix is longer if a lone separator was skipped. */
  #prefix: Uint8Array = new Uint8Array();
  #root: Folder = newFolder(new Uint8Array(), 0);
  /** The root that `rows` shows, or null before the first rows. It differs from `#root` during a refresh. */
  #drawnRoot: Folder | null = null;
  #abort = new AbortController();
  #inView: readonly [from: number, to: number] = [0, -1];

  /**
   * Shows a prefix at a revision. If only the revision changes, the old rows stay until the new ones arrive, and
   * expanded folders are reopened.
   */
  async show(
    prefix: Uint8Array,
    separator: Uint8Array,
    revision: number,
    first?: Uint8Array,
  ): Promise<void> {
    const isSame =
      equalBytes(this.#prefix, prefix) &&
      equalBytes(this.#separator, separator) &&
      this.#revision !== 0;
    if (isSame && this.#revision === revision) return;
    this.#abort.abort();
    const abort = new AbortController();
    this.#abort = abort;
    this.#prefix = prefix;
    this.#separator = separator;
    this.#revision = revision;
    const root = newFolder(prefix, 0, first);
    root.isOpen = true;
    this.#root = root;
    if (!isSame) {
      this.rows = [];
      this.cursor = -1;
      this.#drawnRoot = null;
    }
    const before = this.#drawnRoot;
    const kept = this.#place();
    await this.#readRoot(root, abort.signal);
    if (before !== null) {
      await this.#readAsFar(root, before.entries.length, abort.signal);
      await this.#reopen(root, openFolders(before), abort.signal);
    } else await this.#descend(root, abort.signal);
    if (abort.signal.aborted) return;
    this.#draw();
    if (kept !== null) this.cursor = this.rows.findIndex((row) => nameOf(row) === kept);
  }

  /** Reads the same folders at a newer revision into another tree, and leaves this one unchanged. */
  async reread(revision: number): Promise<KeyTree> {
    const tree = new KeyTree(this.client, this.clusterId);
    tree.#drawnRoot = this.#drawnRoot;
    tree.#prefix = this.#prefix;
    tree.#separator = this.#separator;
    // Any other revision than 0 and the new one makes `show` reopen the folders.
    tree.#revision = -1;
    await tree.show(this.#prefix, this.#separator, revision);
    const failed = tree.rows.find(({ parent }) => parent.problem !== null);
    if (failed !== undefined) throw failed.parent.problem;
    return tree;
  }

  /** Takes over the rows of a tree that `reread` returned. Returns the new index of the row at `index`. */
  adopt(other: KeyTree, index: number): number {
    const { cursor } = this;
    const name = nameOf(this.rows[index]);
    this.#abort.abort();
    this.#abort = other.#abort;
    this.#root = other.#root;
    this.#revision = other.#revision;
    this.#draw();
    if (this.cursor < 0) this.cursor = Math.min(cursor, this.rows.length - 1);
    const moved = this.rows.findIndex((row) => nameOf(row) === name);
    return moved < 0 ? index : moved;
  }

  get revision(): number {
    return this.#revision;
  }

  /** Returns whether the rows have loaded for this prefix. */
  shows(prefix: Uint8Array): boolean {
    return this.rows.length > 0 && equalBytes(this.#prefix, prefix);
  }

  /** Expands or collapses a folder. */
  async toggle(index: number): Promise<void> {
    const row = this.rows[index];
    if (row?.kind !== 'folder') return;
    const { folder } = row;
    folder.isOpen = !folder.isOpen;
    if (folder.isOpen && folder.next === undefined) await this.#load(folder);
    else this.#draw();
  }

  /** Handles Right Arrow: expands the folder under the cursor, or moves to its first entry. */
  async right(): Promise<void> {
    const row = this.rows[this.cursor];
    if (row?.kind !== 'folder') return;
    if (!row.folder.isOpen) await this.toggle(this.cursor);
    else if (row.folder.entries.length > 0) this.cursor++;
  }

  /** Handles Left Arrow: collapses the folder under the cursor, or moves to the parent folder. */
  async left(): Promise<void> {
    const row = this.rows[this.cursor];
    if (row === undefined) return;
    if (row.kind === 'folder' && row.folder.isOpen) return this.toggle(this.cursor);
    const parent = this.rows.findIndex((r) => r.kind === 'folder' && r.folder === row.parent);
    if (parent >= 0) this.cursor = parent;
  }

  /** Sets the visible rows, loads the placeholders among them and counts their folders. */
  async inView(from: number, to: number): Promise<void> {
    this.#inView = [from, to];
    await this.#loadVisible();
  }

  /** Loads a folder again after an error. */
  async retry(folder: Folder): Promise<void> {
    folder.problem = null;
    await this.#load(folder);
  }

  dispose(): void {
    this.#abort.abort();
  }

  async #loadVisible(): Promise<void> {
    void this.#countFolders();
    const [from, to] = this.#inView;
    for (const row of this.rows.slice(from, to + 1)) {
      if (row.kind === 'more' && row.parent.problem === null) await this.#load(row.parent);
    }
  }

  /** Counts the visible folders in batches, checking the viewport again for each batch. */
  async #countFolders(): Promise<void> {
    if (this.#isCounting) return;
    this.#isCounting = true;
    const { signal } = this.#abort;
    try {
      for (let some = this.#uncounted(); some.length > 0; some = this.#uncounted()) {
        const prefixes = some.map(({ prefix }) => prefix);
        const input = { clusterId: this.clusterId, prefixes, revision: this.#revision };
        const { counts } = await this.client.call('keys.countFolders', input, { signal });
        for (const [i, folder] of some.entries()) folder.count = counts[i] ?? null;
        const counted = new Set(some);
        this.rows = this.rows.map((row) =>
          row.kind === 'folder' && counted.has(row.folder) ? { ...row } : row,
        );
      }
    } catch {
      // The tree is usable without counts. The next viewport change retries.
    } finally {
      this.#isCounting = false;
    }
  }

  #uncounted(): Folder[] {
    const [from, to] = this.#inView;
    const folders = this.rows.slice(from, to + 1).flatMap((row) => {
      return row.kind === 'folder' && row.folder.count === null ? [row.folder] : [];
    });
    return folders.slice(0, COUNT_BATCH_SIZE);
  }

  async #load(folder: Folder): Promise<void> {
    if (folder.isLoading || folder.next === null) return;
    const { signal } = this.#abort;
    const reading = this.#read(folder, signal);
    this.#draw();
    await reading;
    if (!signal.aborted) this.#draw();
  }

  async #read(folder: Folder, signal: AbortSignal): Promise<void> {
    folder.isLoading = true;
    const from = folder.next ?? folder.first;
    try {
      const response = await this.client.call(
        'keys.level',
        {
          clusterId: this.clusterId,
          prefix: folder.prefix,
          separator: this.#separator,
          limit: LEVEL_ENTRIES,
          from,
          revision: this.#revision,
          mayCount: (folder.keysLeft ?? folder.count ?? 0) <= MAX_COUNTED_KEYS,
        },
        { signal },
      );
      if (signal.aborted) return;
      if (this.#revision === 0) this.#revision = response.revision;
      for (const entry of response.entries) folder.entries.push(toEntry(entry, folder.depth + 1));
      folder.next = response.next;
      folder.keysLeft = response.count ?? folder.keysLeft;
      folder.problem = null;
    } catch (error) {
      if (!signal.aborted) folder.problem = error;
    } finally {
      folder.isLoading = false;
    }
  }

  /** Reads the top level. The folder "/" becomes the root if all keys are in it, because its row would be redundant. */
  async #readRoot(root: Folder, signal: AbortSignal): Promise<void> {
    const separator = this.#separator;
    const start = root.first?.subarray(0, separator.length);
    // A separator of the highest byte has no keys after its folder, and no end.
    const isExpected =
      root.prefix.length === 0 && start && equalBytes(start, separator) && start[0] !== 0xff;
    if (isExpected) {
      // The folder and the keys after it are read together, which saves a round trip.
      const inner = newFolder(separator, 0, root.first);
      root.entries.push({ kind: 'folder', folder: newFolder(separator, 1, root.first) });
      root.next = prefixRangeEnd(separator);
      await Promise.all([this.#read(root, signal), this.#read(inner, signal)]);
      if (loneFolder(root) !== null) Object.assign(root, inner, { isOpen: true });
      return;
    }
    await this.#read(root, signal);
    const [entry] = root.entries;
    if (entry?.kind !== 'folder' || !equalBytes(entry.folder.prefix, separator)) return;
    // On a slow link, the first page ends after this folder even if nothing follows.
    await this.#readAsFar(root, 2, signal);
    if (signal.aborted || loneFolder(root) === null) return;
    Object.assign(root, entry.folder, { depth: 0, isOpen: true });
    await this.#read(root, signal);
  }

  /** Expands each level that contains only one folder, and the folder "/", which usually holds most of the keys. */
  async #descend(root: Folder, signal: AbortSignal): Promise<void> {
    let level = root;
    for (let depth = 0; depth < MAX_OPENED_LEVELS && !signal.aborted; depth++) {
      const only = loneFolder(level) ?? findFolder(level, this.#separator);
      if (only === null) return;
      level = only;
      level.isOpen = true;
      await this.#read(level, signal);
    }
  }

  /** Reads until the folder has at least `entries` entries, because a page can be short. */
  async #readAsFar(folder: Folder, entries: number, signal: AbortSignal): Promise<void> {
    const isShort = () =>
      folder.next === undefined || (folder.next !== null && folder.entries.length < entries);
    while (isShort() && folder.problem === null && !signal.aborted)
      await this.#read(folder, signal);
  }

  async #reopen(
    folder: Folder,
    open: ReadonlyMap<string, number>,
    signal: AbortSignal,
  ): Promise<void> {
    let left = MAX_REOPENED;
    const walk = async (at: Folder): Promise<void> => {
      for (const entry of at.entries) {
        const had = entry.kind === 'folder' ? open.get(entry.folder.prefix.toHex()) : undefined;
        if (entry.kind !== 'folder' || had === undefined) continue;
        if (left-- <= 0 || signal.aborted) return;
        entry.folder.isOpen = true;
        await this.#readAsFar(entry.folder, had, signal);
        await walk(entry.folder);
      }
    };
    await walk(folder);
  }

  #place(): string | null {
    const row = this.rows[this.cursor];
    return row === undefined ? null : nameOf(row);
  }

  #draw(): void {
    const at = this.#place();
    const rows: TreeRow[] = [];
    const walk = (parent: Folder): void => {
      for (const entry of parent.entries) {
        if (entry.kind === 'key') rows.push({ ...entry, parent });
        else {
          rows.push({ ...entry, parent });
          if (entry.folder.isOpen) walk(entry.folder);
        }
      }
      if (parent.next !== null) rows.push({ kind: 'more', parent });
    };
    walk(this.#root);
    this.rows = rows;
    this.#drawnRoot = this.#root;
    // Keep the cursor on the same entry when rows above it are added or removed.
    if (at !== null && nameOf(rows[this.cursor]) !== at) {
      this.cursor = rows.findIndex((row) => nameOf(row) === at);
    }
    void this.#loadVisible();
  }
}

function newFolder(prefix: Uint8Array, depth: number, first?: Uint8Array): Folder {
  return {
    prefix,
    depth,
    isOpen: false,
    entries: [],
    next: undefined,
    isLoading: false,
    problem: null,
    first,
    count: null,
  };
}

/** Returns the folder that is the only entry of a completely read level, or null. */
function loneFolder({ entries, next }: Folder): Folder | null {
  const [only] = entries;
  return only?.kind === 'folder' && entries.length === 1 && next === null ? only.folder : null;
}

function findFolder({ entries }: Folder, prefix: Uint8Array): Folder | null {
  const folders = entries.flatMap((entry) => (entry.kind === 'folder' ? entry.folder : []));
  return folders.find((folder) => equalBytes(folder.prefix, prefix)) ?? null;
}

function toEntry(entry: KeyLevelEntry, depth: number): Entry {
  if (entry.kind === 'key') return entry;
  const folder = newFolder(entry.prefix, depth, entry.first);
  folder.count = entry.children ?? null;
  return { kind: 'folder', folder };
}

/** Returns an identifier for a row that is stable across refreshes. */
function nameOf(row: TreeRow | undefined): string {
  if (row === undefined) return '';
  if (row.kind === 'key') return `key ${row.row.key.toHex()}`;
  if (row.kind === 'folder') return `folder ${row.folder.prefix.toHex()}`;
  return `more ${row.parent.prefix.toHex()}`;
}

/** Returns the number of loaded entries for each expanded folder. */
function openFolders(root: Folder): Map<string, number> {
  const open = new Map<string, number>();
  const walk = (folder: Folder): void => {
    for (const entry of folder.entries) {
      if (entry.kind !== 'folder' || !entry.folder.isOpen) continue;
      open.set(entry.folder.prefix.toHex(), entry.folder.entries.length);
      walk(entry.folder);
    }
  };
  walk(root);
  return open;
}
