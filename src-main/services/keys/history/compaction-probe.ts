import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { FIRST_KEY } from '../keys.ts';

const PROBE_TIMEOUT_MS = 2_000;

/**
 * Finds the compact revision of a store that does not report it. Reads below that revision fail with Compacted, so a
 * binary search finds the lowest readable revision. Later probes confirm it with one cheap read.
 */
export class CompactionProbe {
  readonly #etcd: Pick<EtcdConnection, 'range'>;
  readonly #key: Buffer;
  /** Null until it is known; 0 if nothing was compacted. */
  #compactRevision: number | null = null;

  /** The probes read `key`. It does not have to exist, but the user needs permission to read it. */
  constructor(etcd: Pick<EtcdConnection, 'range'>, key = FIRST_KEY) {
    this.#etcd = etcd;
    this.#key = key;
  }

  get compactRevision(): number | null {
    return this.#compactRevision;
  }

  /** Records a compact revision from another source. The value never decreases. */
  learned(revision: number): void {
    // etcd's gauge is -1 before the first compaction.
    this.#compactRevision = Math.max(this.#compactRevision ?? 0, revision, 0);
  }

  /** Updates the compact revision. Throws RemoteError if the store is unreachable. */
  async refresh(currentRevision: number): Promise<void> {
    const lowest = Math.max(1, this.#compactRevision ?? 1);
    if (currentRevision < lowest) return;
    if (await this.#canRead(lowest)) {
      this.#compactRevision ??= 0;
      return;
    }
    let gone = lowest;
    let readable = currentRevision;
    while (readable - gone > 1) {
      const middle = Math.floor((gone + readable) / 2);
      if (await this.#canRead(middle)) readable = middle;
      else gone = middle;
    }
    this.#compactRevision = readable;
  }

  async #canRead(revision: number): Promise<boolean> {
    try {
      await this.#etcd.range(
        { key: this.#key, revision, countOnly: true },
        { timeoutMs: PROBE_TIMEOUT_MS },
      );
      return true;
    } catch (error) {
      if (error instanceof RemoteError && error.code === 'Compacted') return false;
      throw error;
    }
  }
}
