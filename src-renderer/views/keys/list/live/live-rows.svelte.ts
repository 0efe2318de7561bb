import { SvelteMap } from 'svelte/reactivity';
import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import type { FollowedKeys, SpanContent } from '#contract/keys/live.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import { compareBytes } from '#lib/bytes.ts';
import type { ShownSpan } from './shown-spans.ts';

/** The pause after scrolling, so that rows that only pass by are not watched. */
export const FOLLOW_DELAY_MS = 120;
export const HIGHLIGHT_MS = 1_200;
/** The number of changes that are remembered for rows that have left the viewport. */
const MAX_REMEMBERED = 2_000;

interface Change {
  /** Null if the key was deleted. */
  row: KeyRow | null;
  /** The revision of the read that found the change. */
  revision: number;
  /** The mod revision of the listed row. After a restore, it can be greater than `revision`. */
  listedAt: number;
}

/** The current state of the visible rows, as an overlay on their listing. It never adds, removes or moves a row. */
export class LiveRows extends ClusterModel {
  /** With `behind`, the keys change too fast to follow. With `lost`, they cannot be watched. */
  state = $state<'starting' | 'live' | 'behind' | 'lost'>('starting');
  /** The number of keys that belong between the visible rows, and of visible rows that no longer exist. */
  added = $state(0);
  deleted = $state(0);
  readonly #task = new Task<'keys.follow'>();
  readonly #changes = new SvelteMap<string, Change>();
  readonly #folders = new SvelteMap<string, SpanContent>();
  /** The timers that end the highlights. */
  readonly #highlights = new SvelteMap<string, ReturnType<typeof setTimeout>>();
  #newKeys: string[] = [];

  /** The cause of `lost`. */
  get error(): unknown {
    return this.#task.error;
  }

  /** Returns the newest known version of a listed row. */
  current(row: KeyRow): KeyRow {
    return this.#changeOf(row)?.row ?? row;
  }

  isDeleted(row: KeyRow): boolean {
    return this.#changeOf(row)?.row === null;
  }

  isHighlighted(keyOrFolder: Uint8Array): boolean {
    return this.#highlights.size > 0 && this.#highlights.has(keyOrFolder.toHex());
  }

  /** Returns the number of keys in a folder, unless it was counted before the listing's revision. */
  countOf(prefix: Uint8Array, listedRevision: number): number | undefined {
    const counted = this.#folders.get(prefix.toHex());
    return counted !== undefined && counted.revision >= listedRevision ? counted.count : undefined;
  }

  /** Follows the spans until the returned function is called. */
  followSpans(shown: readonly ShownSpan[]): () => void {
    const spans = shown.map(({ from, until, limit }) => ({ from, until, limit }));
    const input = { clusterId: this.clusterId, spans };
    const timer = setTimeout(() => {
      this.#task.follow(this.client, 'keys.follow', input, {
        onLatest: (followed) => this.#take(shown, followed),
        onEnd: () => {
          this.state = 'lost';
        },
      });
    }, FOLLOW_DELAY_MS);
    return () => {
      clearTimeout(timer);
      this.#task.cancel();
      this.added = 0;
      this.deleted = 0;
      if (this.state === 'live') this.state = 'starting';
    };
  }

  /** Highlights the new keys, once the list has rows for them. */
  highlightAdded(): void {
    for (const name of this.#newKeys.splice(0)) this.#highlight(name);
  }

  clear(): void {
    this.#changes.clear();
    this.#folders.clear();
  }

  #changeOf(row: KeyRow): Change | undefined {
    const change = this.#changes.size === 0 ? undefined : this.#changes.get(row.key.toHex());
    if (change === undefined) return undefined;
    const isNewer = change.listedAt === row.modRevision || change.revision >= row.modRevision;
    return isNewer ? change : undefined;
  }

  #take(shown: readonly ShownSpan[], { contents, isBehind }: FollowedKeys): void {
    if (this.#changes.size + this.#folders.size > MAX_REMEMBERED) this.clear();
    this.state = isBehind ? 'behind' : 'live';
    this.added = 0;
    this.deleted = 0;
    this.#newKeys = [];
    for (const [i, span] of shown.entries()) {
      const content = contents[i];
      if (content === undefined) continue;
      if (span.limit === 0) this.#takeCount(span.from.toHex(), content);
      else this.#takeRows(span.rows, content);
    }
  }

  #takeCount(name: string, content: SpanContent): void {
    const before = this.#folders.get(name);
    if (before !== undefined && before.count !== content.count) this.#highlight(name);
    if (content.count === 0) this.deleted++;
    this.#folders.set(name, content);
  }

  #takeRows(listed: readonly KeyRow[], { rows, count, revision }: SpanContent): void {
    const unlisted = new Map(rows.map((row) => [row.key.toHex(), row]));
    const cutAfter = count > rows.length ? rows.at(-1)?.key : undefined;
    let deleted = 0;
    for (const old of listed) {
      if (cutAfter !== undefined && compareBytes(old.key, cutAfter) > 0) {
        // The response ends before this key, so its state is unknown.
        this.state = 'behind';
        break;
      }
      const name = old.key.toHex();
      const row = unlisted.get(name) ?? null;
      unlisted.delete(name);
      if (row === null) deleted++;
      const shownRevision = this.isDeleted(old) ? undefined : this.current(old).modRevision;
      if (row?.modRevision === shownRevision) continue;
      this.#changes.set(name, { row, revision, listedAt: old.modRevision });
      if (row !== null) this.#highlight(name);
    }
    this.deleted += deleted;
    this.added += Math.max(unlisted.size, count - listed.length + deleted);
    this.#newKeys.push(...unlisted.keys());
  }

  #highlight(name: string): void {
    clearTimeout(this.#highlights.get(name));
    const timer = setTimeout(() => this.#highlights.delete(name), HIGHLIGHT_MS);
    this.#highlights.set(name, timer);
  }
}
