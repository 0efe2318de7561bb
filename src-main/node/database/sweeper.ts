import type { Clock } from '#base/clock.ts';
import { fallbackOn } from '#base/errors.ts';
import type { LastPausedMs } from '#base/lease-pause.ts';
import type { ExpiredLease } from '../lease/types.ts';
import { idOf, numberOf } from './columns.ts';
import type { Connections } from './connections.ts';
import type { HeadTracker } from './head-tracker.ts';
import type { Upkeep } from './history-cleaner.ts';
import type { Outage } from './outage.ts';

const SWEEP_MS = 500;
/** A gap this long between sweeps means that leases could not be renewed either, so each gets its full TTL again. */
const OUTAGE = "interval '5 seconds'";
/** The maximum number of leases revoked per sweep. */
const MAX_ENDING = 1_000;

export interface SweeperDeps {
  connections: Connections;
  tracker: HeadTracker;
  clock: Clock;
  outage: Outage;
  upkeep: Upkeep;
  nodeId: bigint;
  lastPausedMs: LastPausedMs;
  /** Refreshes the head, users and roles. */
  refresh(): Promise<unknown>;
  revoke(lease: ExpiredLease): Promise<unknown>;
}

/**
 * Revokes expired leases and deletes compacted history twice a second. The first node to claim a sweep runs it, and
 * finishes any work that a crashed node left.
 */
export class Sweeper {
  readonly #deps: SweeperDeps;
  #cancel: () => void = () => {};
  #isStopped = false;

  constructor(deps: SweeperDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#cancel = this.#deps.clock.setTimer(SWEEP_MS, () => {
      const { outage } = this.#deps;
      void this.#sweep()
        .then(() => outage.over())
        .catch((error: unknown) => {
          if (!this.#isStopped) outage.failed(error);
        })
        .finally(() => {
          if (!this.#isStopped) this.start();
        });
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  async #sweep(): Promise<void> {
    const { connections, nodeId, upkeep, tracker, clock, lastPausedMs } = this.#deps;
    await this.#deps.refresh();
    await upkeep.requireAvailable?.();
    // A pause restarts every TTL as an outage does, until a sweep has seen its end.
    const isPaused = lastPausedMs() > clock.nowMs() - 2 * SWEEP_MS;
    const [claim] = await connections.run({
      name: 'sweep',
      text:
        'UPDATE sweep SET node = $1, at = now(), ' +
        `since = CASE WHEN $2::int8 = 1 OR at < now() - ${OUTAGE} THEN now() ELSE since END ` +
        "WHERE one = 1 AND at < now() - interval '400 milliseconds' RETURNING cleaned",
      values: [BigInt.asIntN(64, nodeId), BigInt(isPaused)],
    });
    if (claim === undefined) return;
    await upkeep.tidy();
    await this.#endLeases();
    if (numberOf(claim[0]) < tracker.compacted) await upkeep.cleanTo(tracker.compacted);
  }

  /**
   * Marks expired leases before revoking them, so that they cannot be renewed and the next sweep finds any that remain.
   */
  async #endLeases(): Promise<void> {
    const { connections, revoke } = this.#deps;
    await connections.run({
      name: 'expire',
      text:
        'UPDATE lease SET ending = true FROM sweep WHERE NOT ending ' +
        "AND expires < now() AND sweep.since + ttl * interval '1 second' < now()",
    });
    const ending = await connections.run({
      name: 'ending',
      text:
        'SELECT id, ttl, ceil(extract(epoch FROM now() - expires) * 1000) ' +
        `FROM lease WHERE ending ORDER BY id LIMIT ${MAX_ENDING}`,
    });
    // A client may have revoked a lease first.
    const revoked = ending.map(([id, ttl, overdueMs]) =>
      revoke({
        id: idOf(id),
        ttl: numberOf(ttl),
        since: 'grant-or-renewal',
        ageMs: numberOf(ttl) * 1_000 + numberOf(overdueMs),
      }).catch(fallbackOn('LeaseNotFound', undefined)),
    );
    await Promise.all(revoked);
  }
}
