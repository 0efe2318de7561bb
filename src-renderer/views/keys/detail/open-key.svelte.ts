import { asCallError, type ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { equalBytes } from '#lib/bytes.ts';
import { Scheduler } from '#lib/scheduler.ts';
import { MAX_READ_MS } from './live-key.svelte.ts';
import type { EarlyRead } from './read-ahead.ts';
import { SeenKeys } from './seen-keys.ts';

/** The previous key stays, with its name, for at most this long while the next one is read. */
const HOLD_MS = 150;

export type OpenState =
  | { kind: 'none' }
  | { kind: 'loading' }
  | { kind: 'ready'; detail: KeyDetail }
  /** The key does not exist. It counts as deleted only if it was seen before. */
  | { kind: 'gone'; isDeleted: boolean }
  | { kind: 'failed'; error: unknown };

/** The key shown in the detail pane. Opening another key cancels the read in progress. */
export class OpenKey extends ClusterModel {
  key = $state.raw<Uint8Array | null>(null);
  state = $state.raw<OpenState>({ kind: 'none' });
  /** The key that replaces `key` as soon as it has been read. */
  next = $state.raw<Uint8Array | null>(null);
  /** True from `switchTo` until `finishSwitch`. Work that the first frame of the key does not need waits for that. */
  isSwitching = $state(false);
  /** Whether a read is in progress. The previous data may still be shown. */
  reloading = $state(false);
  /** Counts the changes that `update` has found since the key was opened. */
  changes = $state(0);
  /** Counts the reads that replaced the data, except the updates of a key that was already shown. */
  loads = $state(0);
  /** The revision to read at, or null for the latest. */
  pinned: number | null = null;
  readonly seen: SeenKeys;
  #abort: AbortController | null = null;
  /** The last read by `open` or `reload`, which an update must not cancel. */
  #reading: Promise<void> = Promise.resolve();
  /** When the read of the shown data began. */
  #readMs = 0;
  readonly #holding = new Scheduler(() => this.#showNext(), HOLD_MS);
  #onshown: () => void = () => {};
  readonly #postponed: (() => void)[] = [];

  constructor(client: ContractClient, clusterId: string, seen: SeenKeys = new SeenKeys()) {
    super(client, clusterId);
    this.seen = seen;
  }

  readonly detail = $derived(this.state.kind === 'ready' ? this.state.detail : null);
  readonly isDeleted = $derived(this.state.kind === 'gone' && this.state.isDeleted);
  /** Such a key must not be followed, because every rejected watch costs the server a login. */
  readonly isDenied = $derived(
    this.state.kind === 'failed' && asCallError(this.state.error).code === 'PermissionDenied',
  );

  /** Returns whether this key is shown or about to be, and no other follows it. */
  isChosen(key: Uint8Array): boolean {
    const chosen = this.next ?? this.key;
    return chosen !== null && equalBytes(chosen, key);
  }

  /** Shows a key immediately, without its value. */
  open(key: Uint8Array): Promise<void> {
    this.#dropNext();
    this.finishSwitch();
    this.#show(key);
    this.#reading = this.#read(key);
    return this.#reading;
  }

  /** Replaces the key and its value in one step, unless the read is slow. `onshown` is called in that step. */
  switchTo(key: Uint8Array, onshown: () => void, early?: EarlyRead): void {
    this.next = key;
    this.isSwitching = true;
    this.#onshown = onshown;
    if (this.detail === null) this.#showNext();
    else if (!this.#holding.isPending) this.#holding.schedule();
    this.#reading = this.#read(key, false, early);
  }

  /** Runs work now, or at the end of a switch. */
  afterSwitch(run: () => void): void {
    if (this.isSwitching) this.#postponed.push(run);
    else run();
  }

  /** Shows the next key even if its value has not arrived, and runs the work that has waited. */
  finishSwitch(): void {
    this.#showNext();
    this.isSwitching = false;
    for (const run of this.#postponed.splice(0)) run();
  }

  #showNext(): void {
    const key = this.next;
    if (key === null) return;
    this.#dropNext();
    this.#show(key);
    this.#onshown();
  }

  #dropNext(): void {
    this.#holding.cancel();
    this.next = null;
  }

  #show(key: Uint8Array): void {
    this.key = key;
    this.state = { kind: 'loading' };
    this.changes = 0;
  }

  /** Returns whether this key is being opened. */
  isLoading(key: Uint8Array): boolean {
    return this.state.kind === 'loading' && this.isChosen(key);
  }

  /** The store's revision at the read in progress or a recent one, or else null. It resolves to null unless the key is found. */
  get revisionOfRead(): Promise<number | null> | null {
    if (!this.reloading && Date.now() - this.#readMs > MAX_READ_MS) return null;
    return this.#reading.then(() => (this.reloading ? null : (this.detail?.revision ?? null)));
  }

  /** Reads the key again, and keeps showing the old data until the response arrives. */
  reload(): Promise<void> {
    this.#showNext();
    if (this.key !== null) this.#reading = this.#read(this.key);
    return this.#reading;
  }

  /** Reads the key again, and changes nothing if it is the same, so that a revealed value stays revealed. */
  async update(): Promise<void> {
    await this.#reading;
    if (this.key !== null && this.next === null) await this.#read(this.key, true);
  }

  close(): void {
    this.#dropNext();
    this.finishSwitch();
    this.#abort?.abort();
    this.key = null;
    this.state = { kind: 'none' };
    this.reloading = false;
  }

  async #read(key: Uint8Array, isUpdate = false, early?: EarlyRead): Promise<void> {
    this.#abort?.abort();
    const abort = new AbortController();
    this.#abort = abort;
    this.reloading = true;
    try {
      // The pane reads the lease itself, after it has shown the value.
      const revision = this.pinned ?? undefined;
      const input = { clusterId: this.clusterId, key, revision };
      if (early !== undefined && early.detail === undefined) await early.ended;
      abort.signal.throwIfAborted();
      const startMs = early?.detail ? early.startMs : Date.now();
      const detail =
        early?.detail ?? (await this.client.call('keys.get', input, { signal: abort.signal }));
      if (abort.signal.aborted) return;
      this.#showNext();
      if (detail !== null) this.seen.add(key);
      const wasRead = this.state.kind === 'ready' || this.state.kind === 'gone';
      const isSame = wasRead && isSameVersion(detail, this.detail);
      if (!isUpdate || !wasRead) this.loads++;
      else if (!isSame) this.changes++;
      if (!isUpdate || !isSame) {
        this.#readMs = startMs;
        this.state =
          detail === null
            ? { kind: 'gone', isDeleted: this.seen.has(key) }
            : { kind: 'ready', detail };
      }
    } catch (error) {
      if (abort.signal.aborted) return;
      this.#showNext();
      this.state = { kind: 'failed', error };
    }
    this.reloading = false;
  }
}

/** Compares the values too, because a restored cluster repeats revisions. */
function isSameVersion(a: KeyDetail | null, b: KeyDetail | null): boolean {
  if (a === null || b === null) return a === b;
  return a.modRevision === b.modRevision && equalBytes(a.value, b.value);
}
