/** Remembers the revision at which the user last viewed the changes of a cluster. */
import type { RevisionAt } from '#contract/storage/storage.ts';

/** Returning sooner than this, for example from an opened key, continues the same visit. */
const SAME_VISIT_MS = 600_000;

export class Visits {
  readonly #storage: Pick<Storage, 'getItem' | 'setItem'>;
  readonly #key: string;
  #previous: RevisionAt | null;
  #latest: RevisionAt | null = null;

  /** `store` identifies the connection and the etcd cluster behind it. */
  constructor(storage: Pick<Storage, 'getItem' | 'setItem'>, store: string) {
    this.#storage = storage;
    this.#key = `raftdeck.visit.${store}`;
    const [, revision, atMs] = /^(\d+) (\d+)$/.exec(storage.getItem(this.#key) ?? '') ?? [];
    this.#previous = atMs ? { revision: Number(revision), atMs: Number(atMs) } : null;
  }

  /** Returns the end of the previous visit. */
  previous(nowMs: number): RevisionAt | null {
    const latest = this.#latest;
    return latest !== null && nowMs - latest.atMs > SAME_VISIT_MS ? latest : this.#previous;
  }

  /** Records the newest revision that the user has seen. */
  record(now: RevisionAt): void {
    this.#previous = this.previous(now.atMs);
    if (now.revision !== this.#latest?.revision)
      this.#storage.setItem(this.#key, `${now.revision} ${now.atMs}`);
    this.#latest = now;
  }
}
