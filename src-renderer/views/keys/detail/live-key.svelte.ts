import type { ContractClient } from '#api/client.ts';
import { REOPEN_MS, Task } from '#api/task.svelte.ts';

/** The shortest time between two reads of a key that keeps changing. */
export const REREAD_MS = 250;

/**
 * Watches one key, and has it read again after every change. The watch is closed at its first event and reopened after a
 * pause, so that a busy key costs a few reads per second. Each read follows an opening, so no change is missed.
 */
export class LiveKey {
  /** The watch has failed or is interrupted, so the value that is shown may be outdated. */
  isOutdated = $state(false);
  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #rereadMs: number;

  constructor(client: ContractClient, clusterId: string, rereadMs = REREAD_MS) {
    this.#rereadMs = rereadMs;
    this.#client = client;
    this.#clusterId = clusterId;
  }

  /** Follows the key until the returned function is called. */
  followKey(key: Uint8Array, reread: () => Promise<void>): () => void {
    const watch = new Task<'watch.open'>();
    let timer: ReturnType<typeof setTimeout> | undefined;
    let reading = Promise.resolve();
    let isStopped = false;
    let failures = 0;
    const reopenAfter = (delayMs: number): void => {
      watch.cancel();
      clearTimeout(timer);
      // A slow read must finish, or the next one would cancel it.
      timer = setTimeout(() => void reading.then(() => isStopped || open()), delayMs);
    };
    const onFailure = (): void => {
      failures++;
      this.isOutdated = true;
      reopenAfter(REOPEN_MS);
    };
    const open = (): void => {
      const input = {
        clusterId: this.#clusterId,
        key,
        prevValue: false,
        skipsBaseline: true,
        skipsBacklog: true,
      };
      watch.run(this.#client, 'watch.open', input, {
        onItems: (items) => {
          if (items[0]?.kind === 'opened') {
            const before = failures;
            reading = reread().then(() => {
              if (failures === before && !isStopped) this.isOutdated = false;
            });
          }
          if (items.some(({ kind }) => kind !== 'opened' && kind !== 'events')) onFailure();
          else if (items.some(({ kind }) => kind === 'events')) reopenAfter(this.#rereadMs);
        },
        onEnd: onFailure,
      });
    };
    open();
    return () => {
      isStopped = true;
      this.isOutdated = false;
      clearTimeout(timer);
      watch.cancel();
    };
  }
}
