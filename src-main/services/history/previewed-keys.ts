import type { KeyChange } from '#contract/history/history.ts';

/** Frees the keys of a preview that is never run. A later run reads the history again. */
const KEEP_MS = 30 * 60_000;

export type ChangedKey = Pick<KeyChange, 'key'> & Partial<KeyChange>;

interface Preview {
  clusterId: string;
  revision: number;
  checkedAt: number;
  digest: string;
}

/** Passes the keys of the last previewed revert to its run, because finding them again can take a list of all keys. */
export class PreviewedKeys {
  #last: { id: string; keys: readonly ChangedKey[]; timer: NodeJS.Timeout } | null = null;

  keep(preview: Preview, keys: readonly ChangedKey[]): void {
    this.#clear();
    const timer = setTimeout(() => this.#clear(), KEEP_MS).unref();
    this.#last = { id: idOf(preview), keys, timer };
  }

  /** Returns the keys once. Returns null if they have expired, or if another preview has replaced them. */
  take(preview: Preview): readonly ChangedKey[] | null {
    if (this.#last?.id !== idOf(preview)) return null;
    const { keys } = this.#last;
    this.#clear();
    return keys;
  }

  #clear(): void {
    clearTimeout(this.#last?.timer);
    this.#last = null;
  }
}

function idOf({ clusterId, revision, checkedAt, digest }: Preview): string {
  return [clusterId, revision, checkedAt, digest].join();
}
