/** Persists drafts across reloads. It uses IndexedDB because values can be large and binary. */
import type { DraftRecord } from './draft.svelte.ts';
import type { DraftClaims } from './draft-claims.ts';
import { type DraftChanges, DraftJournal } from './draft-journal.ts';

/** The maximum total size of the stored drafts of one cluster. */
export const MAX_STORED_BYTES = 16 * 1024 * 1024;
/** The debounce delay before drafts are written. */
export const PERSIST_DELAY_MS = 250;

const DATABASE = 'raftdeck-drafts';
const STORE = 'drafts';

export interface DraftStore {
  load(clusterId: string): Promise<DraftRecord[]>;
  /** Writes the given drafts of a cluster. A null record deletes the draft. */
  write(clusterId: string, changes: ReadonlyMap<string, DraftRecord | null>): Promise<void>;
}

/** Lists and deletes stored drafts without reading their values. */
export interface DraftIndex {
  clusterIds(): Promise<string[]>;
  /** Returns the keys, in hex, of a cluster's drafts. */
  names(clusterId: string): Promise<string[]>;
  clear(clusterId: string): Promise<void>;
}

/** Compares the open drafts with the stored ones and writes the difference, debounced. */
export class DraftPersister {
  readonly #store: DraftStore;
  readonly #journal: DraftJournal;
  /** This tab's own copy of its drafts. Other tabs may edit the same keys, and IndexedDB has only the last write. */
  readonly #own: DraftJournal;
  readonly #claims: DraftClaims | null;
  readonly #clusterId: string;
  readonly #kept = new Map<string, DraftRecord>();
  /** The drafts that this tab has taken from the journal, which all tabs share. */
  #recovered: string[] = [];
  #wanted: readonly DraftRecord[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isLoaded = false;

  constructor(
    store: DraftStore,
    journal: DraftJournal,
    clusterId: string,
    own = new DraftJournal(null, clusterId),
    claims: DraftClaims | null = null,
  ) {
    this.#claims = claims;
    this.#store = store;
    this.#journal = journal;
    this.#own = own;
    this.#clusterId = clusterId;
  }

  async load(): Promise<DraftRecord[]> {
    const own = this.#own.read();
    const late = [...this.#journal.read(), ...own];
    this.#own.remove(own.keys());
    const elsewhere = await this.#claims?.elsewhere();
    const isTheirs = (name: string) => !own.has(name) && elsewhere?.has(name) === true;
    const records = await this.#store.load(this.#clusterId);
    for (const record of records) {
      const name = record.key.toHex();
      if (!isTheirs(name)) this.#kept.set(name, record);
    }
    const all = new Map(this.#kept);
    for (const [name, record] of late) {
      if (record === null) all.delete(name);
      else if (!isTheirs(name)) all.set(name, record);
    }
    this.#recovered = late.map(([name]) => name);
    this.#isLoaded = true;
    return [...all.values()];
  }

  /** Sets the drafts to store. Returns the keys, in hex, of the drafts that exceed the size limit. */
  sync(records: readonly DraftRecord[]): Set<string> {
    const tooLarge = new Set<string>();
    let freeBytes = MAX_STORED_BYTES;
    this.#claims?.hold(new Set(records.map((record) => record.key.toHex())));
    this.#wanted = records.filter((record) => {
      // A character takes about one byte on disk.
      const size = record.text.length + record.baseValue.length;
      if (size > freeBytes) tooLarge.add(record.key.toHex());
      else freeBytes -= size;
      return !tooLarge.has(record.key.toHex());
    });
    if (this.#isLoaded) {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => void this.flush(), PERSIST_DELAY_MS);
    }
    return tooLarge;
  }

  /** Writes pending changes immediately. Errors are ignored, because the drafts are still in memory. */
  async flush(): Promise<void> {
    clearTimeout(this.#timer);
    if (!this.#isLoaded) return;
    const changes = this.#changes();
    const onStored = () => this.#journal.remove([...this.#recovered.splice(0), ...changes.keys()]);
    if (changes.size === 0) return onStored();
    for (const [name, record] of changes) {
      if (record === null) this.#kept.delete(name);
      else this.#kept.set(name, record);
    }
    await this.#store.write(this.#clusterId, changes).then(onStored, () => {});
  }

  /** Handles unloading: journals the pending changes synchronously, then starts a write that may not finish. */
  saveOnUnload(): void {
    if (!this.#isLoaded) return;
    this.#own.write(new Map(this.#wanted.map((record) => [record.key.toHex(), record])));
    const changes = this.#changes();
    if (changes.size > 0) this.#journal.write(new Map([...this.#journal.read(), ...changes]));
    void this.flush();
    this.#claims?.hold(new Set());
  }

  #changes(): DraftChanges {
    const changes: DraftChanges = new Map();
    const wanted = new Map(this.#wanted.map((record) => [record.key.toHex(), record]));
    for (const [name, record] of wanted) {
      if (!sameRecord(record, this.#kept.get(name))) changes.set(name, record);
    }
    for (const name of this.#kept.keys()) if (!wanted.has(name)) changes.set(name, null);
    return changes;
  }
}

function sameRecord(a: DraftRecord, b: DraftRecord | undefined): boolean {
  return (
    b !== undefined &&
    a.text === b.text &&
    a.mode === b.mode &&
    a.lineEnding === b.lineEnding &&
    a.lease === b.lease &&
    a.deleteAt === b.deleteAt &&
    a.mayBeSaved === b.mayBeSaved &&
    a.oneLine === b.oneLine &&
    a.baseModRevision === b.baseModRevision
  );
}

/** Stores each draft as one IndexedDB object, keyed by cluster and key. */
export class BrowserDraftStore implements DraftStore, DraftIndex {
  #opening: Promise<IDBDatabase> | null = null;

  async load(clusterId: string): Promise<DraftRecord[]> {
    const database = await this.#open();
    const store = database.transaction(STORE).objectStore(STORE);
    return done(store.getAll(rangeOf(clusterId))) as Promise<DraftRecord[]>;
  }

  async clusterIds(): Promise<string[]> {
    return (await this.#keys()).map(([clusterId]) => clusterId);
  }

  async names(clusterId: string): Promise<string[]> {
    return (await this.#keys(rangeOf(clusterId))).map(([, name]) => name);
  }

  async clear(clusterId: string): Promise<void> {
    const names = await this.names(clusterId);
    await this.write(clusterId, new Map(names.map((name) => [name, null])));
  }

  async #keys(range?: IDBKeyRange): Promise<[clusterId: string, name: string][]> {
    const store = (await this.#open()).transaction(STORE).objectStore(STORE);
    return done(store.getAllKeys(range)) as Promise<[string, string][]>;
  }

  async write(clusterId: string, changes: ReadonlyMap<string, DraftRecord | null>): Promise<void> {
    const database = await this.#open();
    const transaction = database.transaction(STORE, 'readwrite');
    const store = transaction.objectStore(STORE);
    for (const [name, record] of changes) {
      if (record === null) store.delete([clusterId, name]);
      else store.put(compact(record), [clusterId, name]);
    }
    // Commit explicitly, because an unloading tab may not live until the automatic commit.
    transaction.commit();
    await new Promise<void>((resolve, reject) => {
      transaction.oncomplete = () => resolve();
      transaction.onabort = () => reject(transaction.error);
    });
  }

  #open(): Promise<IDBDatabase> {
    if (this.#opening === null) {
      const request = indexedDB.open(DATABASE, 1);
      request.onupgradeneeded = () => request.result.createObjectStore(STORE);
      this.#opening = done(request);
    }
    return this.#opening;
  }
}

function rangeOf(clusterId: string): IDBKeyRange {
  return IDBKeyRange.bound([clusterId, ''], [clusterId, '\uffff']);
}

/** Copies the bytes, because storing a view into a response would store the response's entire buffer. */
function compact(record: DraftRecord): DraftRecord {
  const message = record.message && { ...record.message, stored: record.message.stored.slice() };
  const bytes = { key: record.key.slice(), baseValue: record.baseValue.slice() };
  return { ...record, ...bytes, ...(message && { message }) };
}

function done<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}
