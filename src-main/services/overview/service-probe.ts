/**
 * Checks whether a cluster serves clients, regardless of which members the app can reach: a linearizable read succeeds
 * only if a quorum follows a leader.
 */
import { hasCode } from '#base/errors.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { RoundTrip } from '#remote/round-trip.ts';
import { AdaptiveTimeout } from './adaptive-timeout.ts';

/** A read that has been pending for this long counts as failed until it returns. Slow disks extend it to the maximum. */
const SLOW_READ_MS = { min: 1_500, max: 4_000 } as const;
/** The timeout is longer than an election, so that a read can wait for the new leader. */
const TIMEOUT_FACTOR = 2;
/**
 * etcd counts and logs every denial. For this long after one, it is enough that a member has a leader, which it loses
 * within two election timeouts of losing the quorum.
 */
const DENIAL_PAUSE_MS = 60_000;

/** A linearizable read, which proves that the cluster had this term after the read had started. */
export interface ServedRead {
  startedAtMs: number;
  term: number;
}

export class ServiceProbe {
  /** The last read whose response had a term. */
  lastRead: ServedRead | null = null;
  /** At least one read has completed or failed. */
  hasCompleted = false;
  /** When the last read succeeded; null if none has. */
  servedAtMs: number | null = null;
  /** The last read was rejected for a missing or invalid login. */
  isUnauthenticated = false;
  /** The last response showed that the user can read no known key. */
  isDenied = false;
  readonly #etcd: Pick<EtcdConnection, 'confirmQuorum'>;
  readonly #roundTrip: RoundTrip;
  readonly #wallClockMs: () => number;
  /** The result of the last read; null if it was inconclusive. */
  #isServed: boolean | null = null;
  #startedAtMs: number | null = null;
  #deniedAtMs = Number.NEGATIVE_INFINITY;
  /** Like every timeout, it is for a nearby cluster and is scaled by the distance. */
  readonly #slowRead = new AdaptiveTimeout(SLOW_READ_MS.min, SLOW_READ_MS.max);

  constructor(
    etcd: Pick<EtcdConnection, 'confirmQuorum'>,
    roundTrip: RoundTrip,
    wallClockMs: () => number,
  ) {
    this.#etcd = etcd;
    this.#roundTrip = roundTrip;
    this.#wallClockMs = wallClockMs;
  }

  /** Returns null before the first read completes, and after an inconclusive one. */
  isServed(nowMs: number): boolean | null {
    if (!this.hasCompleted) return null;
    const waitsMs = this.#startedAtMs === null ? 0 : nowMs - this.#startedAtMs;
    return waitsMs > this.#slowRead.ms * this.#roundTrip.factor ? false : this.#isServed;
  }

  reset(): void {
    this.#isServed = null;
    this.lastRead = null;
    this.hasCompleted = false;
    this.isDenied = false;
    this.isUnauthenticated = false;
  }

  async run(): Promise<void> {
    if (this.#startedAtMs !== null) return;
    this.#startedAtMs = this.#wallClockMs();
    try {
      const timeoutMs = TIMEOUT_FACTOR * this.#slowRead.ms;
      const avoidsDenial =
        this.#isServed === true && this.#startedAtMs - this.#deniedAtMs < DENIAL_PAUSE_MS;
      const { header, isDenied } = await this.#etcd.confirmQuorum({ timeoutMs, avoidsDenial });
      if (isDenied && !avoidsDenial) this.#deniedAtMs = this.#startedAtMs;
      this.isDenied = isDenied;
      if (header?.raftTerm)
        this.lastRead = { startedAtMs: this.#startedAtMs, term: header.raftTerm };
      this.#isServed = true;
      this.isUnauthenticated = false;
    } catch (error) {
      this.isUnauthenticated = hasCode(error, 'Unauthenticated');
      this.#isServed = provesQuorum(error);
    } finally {
      if (this.#isServed) {
        this.servedAtMs = this.#wallClockMs();
        const tookMs = this.servedAtMs - this.#startedAtMs;
        // The first read includes the connection set-up.
        if (this.hasCompleted) this.#slowRead.observe(tookMs / this.#roundTrip.factor);
      }
      this.#startedAtMs = null;
      this.hasCompleted = true;
    }
  }
}

/** etcd checks permissions only after it has confirmed the read index, so a rejection also proves a quorum. */
function provesQuorum(error: unknown): boolean | null {
  if (!(error instanceof RemoteError)) return null;
  if (error.code === 'PermissionDenied' || error.code === 'Unauthenticated') return true;
  const isUnavailable = ['NoLeader', 'Timeout', 'Unavailable'].includes(error.code);
  return isUnavailable ? false : null;
}
