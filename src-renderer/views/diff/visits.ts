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

  /** Records the current revision, and returns the end of the previous visit. */
  record(now: RevisionAt): RevisionAt | null {
    const latest = this.#latest;
    if (latest !== null && now.atMs - latest.atMs > SAME_VISIT_MS) this.#previous = latest;
    this.#latest = now;
    this.#storage.setItem(this.#key, `${now.revision} ${now.atMs}`);
    return this.#previous;
  }

  dispose(): void {}
}
