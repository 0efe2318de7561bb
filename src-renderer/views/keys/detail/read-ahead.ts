import { ClusterModel } from '#api/cluster-model.ts';
import type { KeyDetail, KeyRow } from '#contract/keys/rows.ts';

/** The number of values that are kept, and of reads in progress. */
export const MAX_AHEAD_KEYS = 4;
/** A value that was last seen larger than this, or whose size is unknown, is read only when it is opened. */
export const MAX_AHEAD_BYTES = 32 * 1024;

/** A read that began before its key was opened. */
export interface EarlyRead {
  readonly startMs: number;
  /** The mod revision of the row at that time. */
  readonly modRevision: number;
  /** Resolves when the read has ended, and never rejects. */
  readonly ended: Promise<void>;
  /** Undefined until then. Null if the read has failed, or has not found the row's version. */
  detail?: KeyDetail | null;
}

/** The values of the rows that the user is likely to open next. Each costs one `keys.get`, and is used at most once. */
export class ReadAhead extends ClusterModel {
  /** By key in hex, oldest first. */
  readonly #reads = new Map<string, EarlyRead>();
  #isEnabled = false;
  #inProgress = 0;

  /** Allows reads until the returned function is called, which also drops their values. */
  enable(): () => void {
    this.#isEnabled = true;
    return () => {
      this.#isEnabled = false;
      this.clear();
    };
  }

  start({ key, modRevision }: KeyRow, valueBytes: number): void {
    const name = key.toHex();
    const isAllowed =
      this.#isEnabled && valueBytes <= MAX_AHEAD_BYTES && this.#inProgress < MAX_AHEAD_KEYS;
    if (!isAllowed || this.#reads.get(name)?.modRevision === modRevision) return;
    this.#inProgress++;
    const read: EarlyRead = {
      startMs: Date.now(),
      modRevision,
      ended: this.client
        .call('keys.get', { clusterId: this.clusterId, key })
        // Opening the key reads it again, and shows the error.
        .catch(() => null)
        .then((detail) => {
          this.#inProgress--;
          read.detail = detail?.modRevision === modRevision ? detail : null;
        }),
    };
    this.#reads.delete(name);
    this.#reads.set(name, read);
    const [oldest = ''] = this.#reads.keys();
    if (this.#reads.size > MAX_AHEAD_KEYS) this.#reads.delete(oldest);
  }

  /** Removes the read of a key, and returns it if it is of this version. */
  take({ key, modRevision }: KeyRow): EarlyRead | undefined {
    const read = this.#reads.get(key.toHex());
    this.#reads.delete(key.toHex());
    return read?.modRevision === modRevision ? read : undefined;
  }

  clear(): void {
    this.#reads.clear();
  }
}
