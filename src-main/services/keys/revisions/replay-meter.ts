/** Measures what a running replay costs etcd, because only its events show how busy a range has been. */
import { crosses } from '#base/threshold.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { REVISIONS_PER_ROUND } from '#remote/watch/watch-catch-up.ts';

/** The rounds of a replay may decode this many versions, which takes etcd a few seconds. */
const MAX_DECODED_VERSIONS = 2_450_000;
const MAX_RECEIVED_BYTES = 32 * 1024 * 1024;
/** A replay of this many of the newest revisions is within the limit, even if all of them changed the watched range. */
export const ANY_RANGE_REVISIONS: number = Math.floor(
  Math.sqrt(2 * REVISIONS_PER_ROUND * MAX_DECODED_VERSIONS),
);

export class ReplayMeter {
  readonly #newest: number;
  #lastRevision = 0;
  #decodedVersions = 0;
  #receivedBytes = 0;

  /** `newest` is the store's current revision. */
  constructor(newest: number) {
    this.#newest = newest;
  }

  /** Whether the replay has used up its limit. */
  get isBusy(): boolean {
    return crosses(
      'replay: busy range',
      this.#decodedVersions > MAX_DECODED_VERSIONS || this.#receivedBytes > MAX_RECEIVED_BYTES,
    );
  }

  add({ key, value, modRevision }: Pick<KeyValue, 'key' | 'value' | 'modRevision'>): void {
    this.#receivedBytes += key.length + value.length;
    if (modRevision === this.#lastRevision) return;
    this.#lastRevision = modRevision;
    this.#decodedVersions += (this.#newest - modRevision) / REVISIONS_PER_ROUND;
  }
}
