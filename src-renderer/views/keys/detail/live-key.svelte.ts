import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { REOPEN_MS, Task } from '#api/task.svelte.ts';
import { Scheduler } from '#lib/scheduler.ts';

/** The shortest time between two reads of a key that keeps changing. */
export const REREAD_MS = 250;
/** After a slower read, the watch starts at the latest revision, because etcd would have to replay too many writes. */
export const MAX_READ_MS = 1_000;

/**
 * Watches one key, and has it read again after every change. The first watch continues the read that opens the key. A
 * watch is closed at its first event and reopened after a pause, so that a busy key costs a few reads per second. A read
 * follows each such opening, so no change is missed.
 */
export class LiveKey extends ClusterModel {
  /** The watch has failed or is interrupted, so the value that is shown may be outdated. */
  isOutdated = $state(false);
  readonly #rereadMs: number;

  constructor(client: ContractClient, clusterId: string, rereadMs = REREAD_MS) {
    super(client, clusterId);
    this.#rereadMs = rereadMs;
  }

  /** Follows the key until the returned function is called. `firstRead` resolves to the revision of a read in progress. */
  followKey(
    key: Uint8Array,
    reread: () => Promise<void>,
    firstRead: Promise<number | null> | null = null,
  ): () => void {
    const watch = new Task<'watch.open'>();
    let reading = Promise.resolve();
    let isStopped = false;
    let failures = 0;
    // A slow read must finish, or the next one would cancel it.
    const reopen = () => void reading.then(() => isStopped || open());
    const reopening = new Scheduler(reopen, this.#rereadMs);
    const reopenAfter = (delayMs: number): void => {
      watch.cancel();
      reopening.schedule(delayMs);
    };
    const onFailure = (): void => {
      failures++;
      this.isOutdated = true;
      reopenAfter(REOPEN_MS);
    };
    const open = (startRevision?: number): void => {
      const input = {
        clusterId: this.clusterId,
        key,
        startRevision,
        prevValue: false,
        skipsBaseline: true,
        skipsBacklog: true,
      };
      watch.run(this.client, 'watch.open', input, {
        onItems: (items) => {
          if (items[0]?.kind === 'opened' && startRevision === undefined) {
            const before = failures;
            reading = reread().then(() => {
              if (failures === before && !isStopped) this.isOutdated = false;
            });
          }
          const kinds = items.map(({ kind }) => kind).filter((kind) => kind !== 'opened');
          // A compaction since the read is no outage, but may hide a change.
          if (kinds.some((kind) => kind !== 'events' && kind !== 'compacted')) onFailure();
          else if (kinds.length > 0) reopenAfter(this.#rereadMs);
        },
        onEnd: onFailure,
      });
    };
    const startMs = Date.now();
    if (firstRead === null) open();
    void firstRead?.then((revision) => {
      const isRecent = Date.now() - startMs <= MAX_READ_MS;
      if (!isStopped) open(revision && isRecent ? revision + 1 : undefined);
    });
    return () => {
      isStopped = true;
      this.isOutdated = false;
      reopening.cancel();
      watch.cancel();
    };
  }
}
