import type { KeyRow } from '../../../../src-main/contract/keys/rows.ts';
import type { SearchHit, SearchProgress } from '../../../../src-main/contract/keys/search.ts';
import type { ContractClient, StreamHandle } from '../../../api/client.ts';
import { equalBytes } from '../../../lib/bytes.ts';
import { type Listed, sameListed } from '../list/listed.ts';

export type FindMode = 'contains' | 'regex';
export type FindState = 'idle' | 'running' | 'done' | 'cancelled' | 'failed';

export interface FindQuery extends Listed {
  mode: FindMode;
  text: string;
  foldCase: boolean;
  inValues: boolean;
  /** Undefined for the latest revision. */
  revision?: number | undefined;
}

/** A search in key names and, optionally, values: the query and its results. */
export class KeyFinder {
  isOpen = $state(false);
  text = $state('');
  mode = $state<FindMode>('contains');
  foldCase = $state(true);
  inValues = $state(false);
  state = $state<FindState>('idle');
  hits = $state.raw<readonly SearchHit[]>([]);
  /** The latest progress report, or null before the first one. */
  progress = $state.raw<Omit<SearchProgress, 'hits'> | null>(null);
  error = $state.raw<unknown>(null);
  /** The query that produced `hits`, or null before the first search. */
  ran = $state.raw<FindQuery | null>(null);
  cursor = $state(-1);
  readonly #client: ContractClient;
  readonly #clusterId: string;
  #stream: StreamHandle | null = null;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  /** The progress, from 0 to 1. */
  readonly share: number = $derived.by(() => {
    const { progress } = this;
    return progress === null || progress.total === 0 ? 0 : progress.looked / progress.total;
  });

  /** Starts a new search in the listed scope, at `revision` if it is given. */
  run(listed: Listed, revision: number | null = null): void {
    const { text, mode, foldCase, inValues } = this;
    this.#stop();
    this.hits = [];
    this.progress = null;
    this.error = null;
    this.cursor = -1;
    if (text === '') {
      this.ran = null;
      this.state = 'idle';
      return;
    }
    const query = { ...listed, mode, text, foldCase, inValues, revision: revision ?? undefined };
    this.ran = query;
    this.state = 'running';
    const input = { clusterId: this.#clusterId, ...query, beginsFirst: true };
    this.#stream = this.#client.open('keys.search', input, {
      onItems: (items) => this.#take(items),
      onEnd: (error) => {
        this.#stream = null;
        this.error = error;
        this.state = error === null ? 'done' : 'failed';
      },
    });
  }

  /** Repeats the search if the listed scope or revision has changed. */
  follow(listed: Listed, revision: number | null = null): void {
    if (this.ran === null) return;
    const isSame = sameListed(this.ran, listed) && (this.ran.revision ?? null) === revision;
    if (!isSame) this.run(listed, revision);
  }

  /** Returns whether the first match in this scope may still arrive. */
  isAwaited(listed: Listed): boolean {
    if (this.ran === null) return false;
    return !sameListed(this.ran, listed) || (this.state === 'running' && this.hits.length === 0);
  }

  cancel(): void {
    if (this.state !== 'running') return;
    this.#stop();
    this.state = 'cancelled';
  }

  rowOf(key: Uint8Array): KeyRow | undefined {
    return this.hits.find(({ row }) => equalBytes(row.key, key))?.row;
  }

  /** Removes deleted keys from the results. */
  forget(isGone: (key: Uint8Array) => boolean): void {
    this.hits = this.hits.filter((hit) => !isGone(hit.row.key));
    this.cursor = Math.min(this.cursor, this.hits.length - 1);
  }

  /** Updates the metadata of a match after its key was read again, for example after an edit. */
  renew(row: KeyRow): void {
    const at = this.hits.findIndex((hit) => equalBytes(hit.row.key, row.key));
    const hit = this.hits[at];
    if (hit === undefined || hit.row.modRevision >= row.modRevision) return;
    const { modRevision, version, lease } = row;
    this.hits = this.hits.with(at, { ...hit, row: { ...hit.row, modRevision, version, lease } });
  }

  close(): void {
    this.cancel();
    this.isOpen = false;
  }

  dispose(): void {
    this.#stop();
  }

  #take(items: readonly SearchProgress[]): void {
    const found = items.flatMap((item) => item.hits);
    if (found.length > 0) this.hits = [...this.hits, ...found];
    this.progress = items.at(-1) ?? this.progress;
  }

  #stop(): void {
    this.#stream?.close();
    this.#stream = null;
  }
}

/** Splits a text into the parts before, in and after a match. Without a match, the first part is the entire text. */
export function splitAt(
  text: string,
  found: { before: string; match: string } | null,
): readonly [string, string, string] {
  if (found === null || found.match === '') return [text, '', ''];
  const at = text.indexOf(found.before + found.match);
  if (at < 0) return [text, '', ''];
  const from = at + found.before.length;
  const to = from + found.match.length;
  return [text.slice(0, from), text.slice(from, to), text.slice(to)];
}
