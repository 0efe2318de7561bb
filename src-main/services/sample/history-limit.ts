import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { MARKER_KEY } from './marker.ts';

/** The sample application writes this many revisions in about two and a half hours. They take a few megabytes. */
export const MAX_REVISIONS = 20_000;
/** A probe of a compacted revision is a failed request, so the next one waits for this part of the limit. */
const PROBE_SHARE = 0.05;

/**
 * Bounds the history that the sample application adds. etcd compacts all keys alike, so the application never compacts:
 * it stops writing while the cluster retains the limit's number of revisions since the sample was created.
 */
export class HistoryLimit {
  readonly #etcd: EtcdConnection;
  readonly #maxRevisions: number;
  /** Below this revision the limit counts as not reached. */
  #probeAtRevision: number;

  constructor(etcd: EtcdConnection, createRevision: number, maxRevisions: number) {
    this.#etcd = etcd;
    this.#maxRevisions = maxRevisions;
    this.#probeAtRevision = createRevision + maxRevisions;
  }

  async isReachedAt(revision: number): Promise<boolean> {
    if (revision < this.#probeAtRevision) return false;
    try {
      const key = Buffer.from(MARKER_KEY);
      await this.#etcd.range({ key, revision: revision - this.#maxRevisions, countOnly: true });
      return true;
    } catch (error) {
      if (!(error instanceof RemoteError && error.code === 'Compacted')) throw error;
      this.#probeAtRevision = revision + this.#maxRevisions * PROBE_SHARE;
      return false;
    }
  }
}
