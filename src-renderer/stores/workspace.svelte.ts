import { untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { asCallError, type ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import { mergeEntry } from '#common/workspace/merge.ts';
import type { WorkspaceEntry } from '#contract/app/app.ts';
import { SHARED_WORKSPACE } from '#contract/app/shared.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { TextStorage } from '#lib/text-storage.ts';

interface Entry {
  clusterId: string;
  /** Distinguishes the cluster from an earlier or later one with the same id. */
  storageId: string;
  name: string;
}

interface Change {
  entry: Entry;
  base: string | null;
  value: string | null;
  isSending: boolean;
  /** The connection was lost after the change had been sent. */
  mayBeSaved: boolean;
}

const storedId = ({ clusterId, name }: Omit<Entry, 'storageId'>): string => `${clusterId} ${name}`;

const applyChange = (saved: string | null, { base, value }: Change): string | null =>
  mergeEntry({ base, changed: value, saved });

/**
 * Follows the workspace, which the main process owns, so that views can read and write it synchronously. Reads are
 * reactive. A write is sent with the value that it replaces, so it changes only the fields and items that differ.
 */
export class WorkspaceStore {
  isLoaded = $state(false);
  /** The entries that belong to no cluster. */
  readonly shared = this.#storageOf(SHARED_WORKSPACE, SHARED_WORKSPACE);
  /** The browser's local storage with reactive reads, for entries that do not belong in the data folder. */
  readonly browser: TextStorage = {
    getItem: (name) => {
      this.#track(name);
      return this.#browser.getItem(name);
    },
    setItem: (name, value) => this.#setInBrowser(name, value),
    removeItem: (name) => this.#setInBrowser(name, null),
  };
  readonly #client: ContractClient;
  readonly #browser: TextStorage;
  readonly #onError: (error: unknown) => void;
  readonly #task = new Task();
  #stored = new Map<string, string>();
  /** Changes that the main process has not confirmed, oldest first. They are sent again after a lost connection. */
  readonly #unsaved = new Set<Change>();
  /** Every read depends on this counter, and on that of its entry's name. */
  #version = $state(0);
  /** A view derives most of its state from entries, so a write must not invalidate the readers of the others. */
  readonly #versions = new SvelteMap<string, number>();
  #isInterrupted = false;
  #hasFailed = false;

  /** `browser` is the local storage, in which earlier releases kept the entries. */
  constructor(client: ContractClient, browser: TextStorage, onError: (error: unknown) => void) {
    this.#client = client;
    this.#browser = browser;
    this.#onError = onError;
    this.#task.follow(
      client,
      'workspace.follow',
      {},
      {
        onLatest: (entries) => this.#take(entries),
        onEnd: () => {
          this.#isInterrupted = true;
        },
      },
    );
  }

  /** Returns a cluster's entries. A test cluster is not saved, so its entries stay in the browser. */
  of({ id, kind, storageId }: Pick<ClusterSummary, 'id' | 'kind' | 'storageId'>): TextStorage {
    if (kind === 'test') return this.browser;
    if (storageId === undefined) return this.#storageOf(id, id);
    // This cluster is too new to have entries in the browser. Those with its id belong to an earlier cluster.
    const getItem = (name: string) => this.#peek({ clusterId: id, storageId, name });
    return { ...this.#storageOf(id, storageId), getItem };
  }

  #storageOf(clusterId: string, storageId: string): TextStorage {
    return {
      getItem: (name) => this.#get({ clusterId, storageId, name }),
      setItem: (name, value) => this.#set({ clusterId, storageId, name }, value),
      removeItem: (name) => this.#set({ clusterId, storageId, name }, null),
    };
  }

  /** Makes the views read their entries again. Call it when another window has changed the local storage. */
  readonly invalidate = (): void => {
    untrack(() => this.#version++);
  };

  dispose(): void {
    this.#task.cancel();
  }

  #take(entries: readonly WorkspaceEntry[]): void {
    const before = this.#stored;
    this.#stored = new Map(entries.map((entry) => [storedId(entry), entry.value]));
    for (const entry of entries) {
      if (before.get(storedId(entry)) !== entry.value) this.#invalidateName(entry.name);
    }
    const hasLostEntry = [...before.keys()].some((id) => !this.#stored.has(id));
    if (hasLostEntry || !this.isLoaded) this.invalidate();
    this.isLoaded = true;
    if (this.#isInterrupted) for (const change of this.#unsaved) void this.#save(change);
    this.#isInterrupted = false;
  }

  #track(name: string): void {
    void this.#version;
    void this.#versions.get(name);
  }

  #invalidateName(name: string): void {
    untrack(() => this.#versions.set(name, (this.#versions.get(name) ?? 0) + 1));
  }

  #changesOf({ storageId, name }: Entry): Change[] {
    return [...this.#unsaved].filter(
      ({ entry }) => entry.storageId === storageId && entry.name === name,
    );
  }

  #peek(entry: Entry): string | null {
    this.#track(entry.name);
    return this.#changesOf(entry).reduce(applyChange, this.#stored.get(storedId(entry)) ?? null);
  }

  /** Moves an entry of an earlier release to the data folder when it is first read. */
  #get(entry: Entry): string | null {
    const current = this.#peek(entry);
    if (current !== null || this.#changesOf(entry).length > 0) return current;
    const value = this.#browser.getItem(entry.name);
    // Until the workspace has loaded, it may have a newer entry.
    if (this.isLoaded && value !== null) this.#enqueue(entry, null, value);
    return value;
  }

  #set(entry: Entry, value: string | null): void {
    const base = untrack(() => this.#peek(entry));
    if (value === base) return;
    this.#enqueue(entry, base, value);
    this.#invalidateName(entry.name);
  }

  #enqueue(entry: Entry, base: string | null, value: string | null): void {
    const last = this.#changesOf(entry).at(-1);
    // Extending a change that has failed keeps the queue short during an outage.
    if (last?.value === base && !last.isSending && !last.mayBeSaved) last.value = value;
    else this.#unsaved.add({ entry, base, value, isSending: false, mayBeSaved: false });
    for (const change of this.#changesOf(entry)) void this.#save(change);
  }

  async #save(change: Change): Promise<void> {
    if (change.isSending) return;
    const { entry, base, value } = change;
    change.isSending = true;
    try {
      await this.#client.call('workspace.set', { ...entry, base, value });
    } catch (error) {
      return this.#onFailed(change, error);
    }
    this.#hasFailed = false;
    // The response precedes the stream's update.
    const saved = applyChange(this.#stored.get(storedId(entry)) ?? null, change);
    if (saved === null) this.#stored.delete(storedId(entry));
    else this.#stored.set(storedId(entry), saved);
    // An earlier change that has failed must not be applied after this one.
    const changes = this.#changesOf(entry);
    for (const done of changes.slice(0, changes.indexOf(change) + 1)) this.#unsaved.delete(done);
    this.#setInBrowser(entry.name, null);
  }

  #onFailed(change: Change, error: unknown): void {
    const { code, outcome } = asCallError(error);
    change.isSending = false;
    if (code === 'NotFound') {
      this.#unsaved.delete(change);
      this.#invalidateName(change.entry.name);
    } else if (code === 'Unavailable') change.mayBeSaved ||= outcome !== 'notApplied';
    else {
      // Opening a key is a change too, so a full disk is reported only once.
      if (!this.#hasFailed) this.#onError(error);
      this.#hasFailed = true;
    }
  }

  #setInBrowser(name: string, value: string | null): void {
    try {
      if (value === null) this.#browser.removeItem(name);
      else this.#browser.setItem(name, value);
    } catch {
      // The local storage is full, which must not fail the action that is being remembered.
    }
    this.#invalidateName(name);
  }
}
