import { ClusterModel } from '#api/cluster-model.ts';
import type { KeyLevel } from '#contract/keys/level.ts';
import { compareBytes } from '#lib/bytes.ts';

/** More folders would be too narrow to distinguish. */
const MAX_FOLDERS = 12;
/** Limits the search for folders, since a page may be short or hold only keys. */
const MAX_PAGES = 12;
const SLASH = Uint8Array.of(0x2f);
/** The minimum interval between reads. */
export const READ_MS = 1_000;
/** etcd visits every key to count it. The interval therefore grows with the keys, to five minutes for a million. */
const READ_MS_PER_KEY = 0.3;
/** The keys of the folders that are not shown are visited too but not counted, so reading gets at most this share of the time. */
const READ_SHARE = 0.01;

export interface Folder {
  prefix: Uint8Array;
  /** Null if the keys are not counted yet or the user may not read them. */
  keys: number | null;
}

/** The first sibling folders of the key space with their key counts, for the permission diagram. */
export class KeyMap extends ClusterModel {
  folders = $state.raw<readonly Folder[]>([]);
  /** True if there are more folders than are shown. */
  isTruncated = $state(false);
  /** The current revision of the cluster, and its revision at the last read. */
  #revision = 0;
  #readRevision = 0;
  #isThrottled = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #abort = new AbortController();

  /** Schedules a read if the revision has changed since the last one. */
  refreshForRevision(revision: number): void {
    this.#revision = revision;
    if (!this.#isThrottled && revision !== this.#readRevision) void this.read();
  }

  /** Reads the folders. The diagram is optional, so an error such as a missing permission leaves it empty. */
  async read(): Promise<void> {
    clearTimeout(this.#timer);
    this.#abort.abort();
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    this.#readRevision = this.#revision;
    this.#isThrottled = true;
    const startedAtMs = performance.now();
    const folders = await this.#read(signal).catch(() => []);
    if (signal.aborted) return;
    this.folders = folders;
    const total = folders.reduce((sum, { keys }) => sum + (keys ?? 0), 0);
    const byTimeMs = this.isTruncated ? (performance.now() - startedAtMs) / READ_SHARE : 0;
    const delayMs = Math.max(READ_MS, total * READ_MS_PER_KEY, byTimeMs);
    this.#timer = setTimeout(() => {
      this.#isThrottled = false;
      this.refreshForRevision(this.#revision);
    }, delayMs);
  }

  dispose(): void {
    clearTimeout(this.#timer);
    this.#abort.abort();
  }

  async #read(signal: AbortSignal): Promise<Folder[]> {
    const { clusterId } = this;
    const { prefixes, revision } = await this.#firstFolders(signal);
    if (prefixes.length === 0) return [];
    const input = { clusterId, prefixes, revision };
    const { counts } = await this.client.call('keys.countFolders', input, { signal });
    return prefixes.map((folder, i) => ({ prefix: folder, keys: counts[i] ?? null }));
  }

  async #firstFolders(signal: AbortSignal): Promise<{ prefixes: Uint8Array[]; revision: number }> {
    let prefix: Uint8Array = new Uint8Array();
    for (;;) {
      const { entries, isComplete, revision } = await this.#firstEntries(prefix, signal);
      const [only] = entries;
      // Descends into a folder that holds all keys, such as "/".
      if (only?.kind === 'folder' && entries.length === 1 && isComplete) {
        prefix = only.prefix;
        continue;
      }
      const folders = entries.flatMap((one) => (one.kind === 'folder' ? [one.prefix] : []));
      this.isTruncated = !isComplete || folders.length > MAX_FOLDERS;
      return { prefixes: folders.sort(compareBytes).slice(0, MAX_FOLDERS), revision };
    }
  }

  async #firstEntries(prefix: Uint8Array, signal: AbortSignal) {
    const entries: KeyLevel['entries'] = [];
    const isEnough = () => entries.filter(({ kind }) => kind === 'folder').length >= MAX_FOLDERS;
    const input = { clusterId: this.clusterId, prefix, separator: SLASH, limit: MAX_FOLDERS };
    let page = await this.client.call('keys.level', input, { signal });
    entries.push(...page.entries);
    for (let pages = 1; page.next !== null && pages < MAX_PAGES && !isEnough(); pages++) {
      page = await this.client.call('keys.level', { ...input, from: page.next }, { signal });
      entries.push(...page.entries);
    }
    return { entries, isComplete: page.next === null, revision: page.revision };
  }
}
