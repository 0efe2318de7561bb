import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { clientError } from '#api/errors.ts';
import { type DecodedDiff, type DiffSide, decodedDiff } from '#components/values/decoded-text.ts';
import { decoderOf } from '#components/values/decoder-client.svelte.ts';
import type { KeyDetail, KeyVersion } from '#contract/keys/rows.ts';
import { rendererMessage } from '#messages/renderer.ts';
import type { ViewKind } from './content.ts';
import { linesOf } from './render.ts';

/** The number of versions per page. Each version costs one request to the cluster. */
export const HISTORY_PAGE = 30;
/** The number of cached values. Each can be as large as the request size limit. */
const MAX_VALUES = 12;

export type HistoryEntry =
  { kind: 'put'; revision: number; version: KeyVersion } | { kind: 'delete'; revision: number };

export type HistoryEnd =
  /** `loadMore` can load older entries. */
  | 'more'
  /** The key was created here. `searchBefore` finds versions from before an earlier deletion. */
  | 'created'
  | 'searching'
  /** Older versions are compacted, or (`nothing`) there were none. */
  | 'compacted'
  | 'nothing'
  /** The search for deletions did not cover the entire history. */
  | 'incomplete';

export type Comparison =
  | { kind: 'none' }
  | { kind: 'loading' }
  | (DecodedDiff & {
      kind: 'ready';
      isRevealed: boolean;
      /** The revision compared against, or null if there is no earlier version. */
      from: number | null;
      to: number;
    })
  | { kind: 'failed'; error: unknown };

/** The versions of one key back to the last compaction, and the diff between two of them. */
export class KeyHistory extends ClusterModel {
  readonly key: Uint8Array;
  entries = $state.raw<readonly HistoryEntry[]>([]);
  end = $state<HistoryEnd>('more');
  loading = $state(false);
  error = $state.raw<unknown>(null);
  compactedAt = $state(0);
  /** The index of the selected entry. */
  selected = $state(-1);
  /** The revision to compare against, or null for the previous version. */
  pinned = $state<number | null>(null);
  comparison = $state.raw<Comparison>({ kind: 'none' });
  /** Reads the version to restore. */
  readonly restoring = new Call();

  readonly #abort = new AbortController();
  readonly #values = new Map<number, Uint8Array>();
  #next: number | undefined;
  /** The revisions at which the key was deleted, newest first, or null until they are requested. */
  #deletions: number[] | null = null;
  #isComplete = true;
  /** Whether the user has agreed to an expensive search for deletions. */
  #mayReplay = false;
  /** Whether the list reaches back to a creation of the key, or is empty because the key does not exist. */
  #reachedCreation = false;
  #comparing: AbortController | null = null;
  #view: ViewKind = 'text';
  /** Whether the user chose a viewer for the stored bytes instead of the decoded value. */
  #isRaw = false;

  constructor(client: ContractClient, clusterId: string, key: Uint8Array) {
    super(client, clusterId);
    this.key = key;
  }

  get entry(): HistoryEntry | null {
    return this.entries[this.selected] ?? null;
  }

  /** Whether a complete search has found no version. A failed, refused or partial search leaves that unknown. */
  get isKnownEmpty(): boolean {
    const isSearched = this.end === 'nothing' || this.end === 'compacted';
    return this.entries.length === 0 && isSearched && !this.loading && this.error === null;
  }

  /** Loads the first page. For a deleted key, loads the versions before the deletion. */
  async start(view: ViewKind): Promise<void> {
    this.#view = view;
    await this.loadMore();
    if (this.selected < 0 && this.entries.length > 0) this.select(0);
  }

  async loadMore(): Promise<void> {
    if (this.loading || this.end !== 'more') return;
    await this.#run(() =>
      this.#reachedCreation ? this.#loadBeforeCreation() : this.#page(this.#next),
    );
  }

  /** Searches for versions before the key's creation. This is expensive, because the server replays its history. */
  async searchBefore(): Promise<void> {
    if (this.loading || this.end !== 'created') return;
    await this.#run(() => this.#loadBeforeCreation());
  }

  /** Repeats a search that was refused as expensive. */
  async searchAnyway(): Promise<void> {
    if (this.loading) return;
    this.#mayReplay = true;
    await this.#run(() => this.#loadBeforeCreation());
    if (this.selected < 0) this.select(0);
  }

  async #page(before: number | undefined): Promise<void> {
    const page = await this.client.call(
      'keys.history',
      { clusterId: this.clusterId, key: this.key, limit: HISTORY_PAGE, before },
      { signal: this.#abort.signal },
    );
    const puts = page.versions.map(
      (version): HistoryEntry => ({ kind: 'put', revision: version.modRevision, version }),
    );
    this.entries = [...this.entries, ...puts];
    this.#next = page.next ?? undefined;
    this.#reachedCreation = page.end === 'created' || page.end === 'absent';
    if (!this.#reachedCreation) {
      this.end = page.end === 'compacted' ? 'compacted' : 'more';
    } else if (this.entries.length === 0) {
      // The key is currently deleted, so only earlier versions can be shown.
      await this.#loadBeforeCreation();
    } else {
      this.end = this.#endAtCreation();
    }
  }

  /** Continues with the deletion that precedes the oldest listed version. */
  async #loadBeforeCreation(): Promise<void> {
    if (this.#deletions === null) {
      const before = this.end;
      this.end = 'searching';
      try {
        const { signal } = this.#abort;
        const ifExpensive = this.#mayReplay ? ('once' as const) : ('refuse' as const);
        const input = { clusterId: this.clusterId, key: this.key, ifExpensive };
        const found = await this.client.call('keys.deletions', input, { signal });
        this.#deletions = found.revisions;
        this.#isComplete = found.isComplete;
        this.compactedAt = found.compactedAt;
      } catch (error) {
        this.end = before;
        throw error;
      }
    }
    const deletion = this.#olderDeletion();
    this.end = this.#endAtCreation();
    if (deletion === undefined) return;
    this.entries = [...this.entries, { kind: 'delete', revision: deletion }];
    await this.#page(deletion);
  }

  #olderDeletion(): number | undefined {
    const oldest = this.entries.at(-1)?.revision ?? Number.POSITIVE_INFINITY;
    return this.#deletions?.find((revision) => revision < oldest);
  }

  /** Returns what is known to precede the creation of the oldest listed version. */
  #endAtCreation(): HistoryEnd {
    if (this.#deletions === null) return 'created';
    if (this.#olderDeletion() !== undefined) return 'more';
    if (!this.#isComplete) return 'incomplete';
    return this.compactedAt > 0 ? 'compacted' : 'nothing';
  }

  async #run(work: () => Promise<void>): Promise<void> {
    this.loading = true;
    this.error = null;
    try {
      await work();
    } catch (error) {
      if (!this.#abort.signal.aborted) this.error = error;
    }
    this.loading = false;
  }

  select(index: number): void {
    if (index < 0 || index >= this.entries.length) return;
    this.selected = index;
    void this.#compare();
  }

  /** Pins a revision to compare against, or unpins it if it is already pinned. */
  pin(revision: number): void {
    this.pinned = this.pinned === revision ? null : revision;
    void this.#compare();
  }

  setView(view: ViewKind, isRaw = false): void {
    this.#view = view;
    this.#isRaw = isRaw;
    void this.#compare();
  }

  /** Reveals or masks the secret data of the current comparison. The next comparison is masked again. */
  reveal(isRevealed: boolean): void {
    void this.#compare(isRevealed);
  }

  /** Returns the version to restore, or null if `restoring` has an error. */
  async readVersion(revision: number): Promise<KeyDetail | null> {
    const input = { clusterId: this.clusterId, key: this.key, revision, mayBeCompacted: true };
    const result = await this.restoring.read(async (signal) => {
      const detail = await this.client.call('keys.get', input, { signal });
      if (detail === null)
        throw clientError('NotFound', rendererMessage('versionGone'), 'notApplied');
      return detail;
    });
    return result.ok ? result.value : null;
  }

  dispose(): void {
    this.restoring.reset();
    this.#abort.abort();
    this.#comparing?.abort();
  }

  /** Returns the entry to compare against, null if there is none, or undefined if it is not loaded yet. */
  #other(): HistoryEntry | null | undefined {
    if (this.pinned !== null && this.pinned !== this.entry?.revision) {
      return this.entries.find((entry) => entry.revision === this.pinned);
    }
    const before = this.entries[this.selected + 1];
    if (before !== undefined) return before;
    return this.end === 'more' ? undefined : null;
  }

  async #compare(isRevealed = false): Promise<void> {
    this.#comparing?.abort();
    const abort = new AbortController();
    this.#comparing = abort;
    const { entry } = this;
    if (entry === null) return;
    if (this.#other() === undefined && this.end === 'more') await this.loadMore();
    if (abort.signal.aborted) return;
    // Diff from older to newer regardless of selection order.
    const chosen = this.#other() ?? null;
    const isNewer = chosen !== null && chosen.revision > entry.revision;
    const [other, newer] = isNewer ? [entry, chosen] : [chosen, entry];
    if (this.comparison.kind !== 'ready') this.comparison = { kind: 'loading' };
    try {
      const [from, to] = await Promise.all([
        this.#side(other, abort.signal),
        this.#side(newer, abort.signal),
      ]);
      const plain = (value: Uint8Array) => linesOf(value, this.#view);
      const diff = await decodedDiff(from, to, { plain, isRaw: this.#isRaw, reveal: isRevealed });
      if (abort.signal.aborted) return;
      this.comparison = {
        kind: 'ready',
        ...diff,
        isRevealed,
        from: other?.revision ?? null,
        to: newer.revision,
      };
    } catch (error) {
      if (!abort.signal.aborted) this.comparison = { kind: 'failed', error };
    }
  }

  async #side(entry: HistoryEntry | null, signal: AbortSignal): Promise<DiffSide | null> {
    const value = entry?.kind === 'put' ? await this.#valueAt(entry.revision, signal) : null;
    return value && { key: this.key, value, decoder: decoderOf(this.client, this.clusterId) };
  }

  async #valueAt(revision: number, signal: AbortSignal): Promise<Uint8Array | null> {
    const known = this.#values.get(revision);
    if (known !== undefined) return known;
    const input = { clusterId: this.clusterId, key: this.key, revision, mayBeCompacted: true };
    const detail = await this.client.call('keys.get', input, { signal });
    if (detail === null) return null;
    this.#values.set(revision, detail.value);
    if (this.#values.size > MAX_VALUES) {
      const oldest = this.#values.keys().next();
      if (!oldest.done) this.#values.delete(oldest.value);
    }
    return detail.value;
  }
}
