/** Tallies the events of some key ranges, and closes its watches once it has received enough. */
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { crosses } from '#base/threshold.ts';
import type { Span } from '#common/users/spans.ts';
import { storageMessage } from '#messages/storage.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { WatchSubscription } from '#remote/watch/watch.ts';
import type { WatchReport } from '#remote/watch/watch-types.ts';
import { failure } from '../../shared/errors.ts';
import { WriteTally } from './write-tally.ts';

/** The watches close with the response that exceeds either limit. */
export const MAX_SAMPLED_BYTES: number = 8 * 1024 * 1024;
const MAX_SAMPLED_WRITES = 20_000;

export class BoundedWatch implements Disposable {
  readonly tally = new WriteTally();
  /** Resolves with the cluster's revision once every watch is open, or once they have been disposed of. */
  readonly opened: Promise<number>;
  /** The revision of the newest event; 0 before the first. */
  revision = 0;
  /** A watch is never resumed, because that would replay an unknown amount. */
  state: 'watching' | 'full' | 'interrupted' = 'watching';
  /** The watch was interrupted because its revisions are compacted. */
  isCompacted = false;
  readonly #watches: WatchSubscription[] = [];
  readonly #opening = Promise.withResolvers<number>();
  #unopened: number;

  /** A `startRevision` of 0 starts at the current revision. */
  constructor(etcd: EtcdConnection, spans: readonly Span[], startRevision: number, clock: Clock) {
    this.opened = this.#opening.promise;
    this.#unopened = spans.length;
    for (const { start, end } of spans) {
      const range = { key: Buffer.from(start), rangeEnd: Buffer.from(end ?? [0]) };
      const options = { ...range, startRevision, prevKv: false, skipsBaseline: true };
      const onReport = (report: WatchReport) => this.#onReport(report);
      this.#watches.push(new WatchSubscription(etcd, options, onReport, clock));
    }
  }

  /** Closes the watches, because their events no longer belong to a known period. */
  interrupt(): void {
    this.state = 'interrupted';
    this.dispose();
  }

  dispose(): void {
    for (const watch of this.#watches) watch.dispose();
    this.#opening.resolve(this.revision);
  }

  #onReport(report: WatchReport): void {
    if (report.kind === 'opened') {
      if (--this.#unopened === 0) this.#opening.resolve(report.revision);
    } else if (report.kind === 'events') {
      for (const { kv } of report.events) if (kv !== undefined) this.tally.add(kv);
      this.revision = Math.max(this.revision, report.events.at(-1)?.kv?.modRevision ?? 0);
      const { bytes, writes } = this.tally;
      const isFull = bytes >= MAX_SAMPLED_BYTES || writes >= MAX_SAMPLED_WRITES;
      if (crosses('storage: sample of writes at its limit', isFull)) {
        this.state = 'full';
        this.dispose();
      }
    } else {
      if (report.kind === 'compacted') this.isCompacted = true;
      if (report.kind === 'reconnecting') this.#opening.reject(report.error);
      if (report.kind === 'failed') {
        const text = storageMessage('sampleRejected', { reason: report.error });
        this.#opening.reject(report.cause ?? failure('Unavailable', text));
      }
      this.interrupt();
    }
  }
}
