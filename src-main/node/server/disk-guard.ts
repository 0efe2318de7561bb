import type { Clock } from '#base/clock.ts';
import type { Logger } from '#base/logger.ts';
import type { DiskSpace } from '../io.ts';

export interface DiskGuardDeps {
  clock: Clock;
  logger: Logger;
  /** Returns the disk's capacity within microseconds. Throws if it is unknown. */
  space: () => DiskSpace;
}

/** The maximum age of a free-space reading during writes. */
const POLL_MS = 250;
const MIB = 1024 * 1024;
/** Space kept free to write accepted requests and to compact old history. Small disks use the share instead. */
const RESERVE = { bytes: 64 * MIB, share: 0.1 };
const WARNING = { bytes: 512 * MIB, share: 0.2 };
/** A write goes to both the log and the state, and other nodes on the same disk store it too. */
const COPIES = 6;

/**
 * Rejects writes shortly before the disk is full. A node that cannot write its log must exit. One that rejects writes
 * in time can still serve reads and deletions, and recovers automatically when space is freed.
 */
export class DiskGuard {
  readonly #deps: DiskGuardDeps;
  #space: DiskSpace | undefined;
  #takenBytes = 0;
  #polledAtMs = Number.NEGATIVE_INFINITY;
  #reported: 'full' | 'low' | 'enough' = 'enough';

  constructor(deps: DiskGuardDeps) {
    this.#deps = deps;
  }

  admits(bytes: number): boolean {
    if (this.#deps.clock.nowMs() - this.#polledAtMs >= POLL_MS) this.#poll();
    this.#takenBytes += bytes * COPIES;
    return this.#has(RESERVE);
  }

  #has({ bytes, share }: { bytes: number; share: number }): boolean {
    // Some file systems, such as ramfs, report no size.
    if (this.#space === undefined || this.#space.totalBytes === 0) return true;
    const { freeBytes, totalBytes } = this.#space;
    return freeBytes - this.#takenBytes > Math.min(bytes, totalBytes * share);
  }

  #poll(): void {
    this.#polledAtMs = this.#deps.clock.nowMs();
    try {
      this.#space = this.#deps.space();
      this.#takenBytes = 0;
      this.#report(this.#has(RESERVE) ? (this.#has(WARNING) ? 'enough' : 'low') : 'full');
    } catch {
      this.#space = undefined;
    }
  }

  #report(now: 'full' | 'low' | 'enough'): void {
    if (now === this.#reported) return;
    this.#reported = now;
    const fields = { freeBytes: this.#space?.freeBytes };
    const { logger } = this.#deps;
    if (now === 'full')
      logger.error('the disk is full: writes are rejected until space is freed', fields);
    else if (now === 'low') logger.warn('the disk is nearly full', fields);
    else logger.info('the disk has free space again', fields);
  }
}
