/**
 * Decides which leases each polling round reads, within a fixed rate. A lease is read once, and again when its renewal
 * could be late. So the app needs about one request for each renewal that the clients send anyway.
 */
import { setImmediate } from 'node:timers/promises';
import type { Clock } from '#base/clock.ts';
import { crosses } from '#base/threshold.ts';
import { MANY_LEASES } from '#contract/leases/leases.ts';
import { type Distance, isDistant } from '../shared/distance.ts';
import type { LeaseRegister, WithKeys } from './lease-register.ts';

/**
 * The most leases that are read per second, besides the visible ones. The leader serves a reading from memory, without
 * Raft. 20,000 leases take 10 seconds at first, and then a third of this rate if they are renewed every 30 seconds.
 */
export const READS_PER_SECOND = 2_000;
const READS_PER_ROUND = 500;
/** The part of a round that first readings leave to the leases that are due. */
const RESERVED_FOR_DUE = 125;
/** Rows refreshed per round even if they are not due, so that every lease gets a state and current keys. */
const BACKGROUND_READS = 32;
/** Up to this many readings in a round are sent as ordinary calls. */
const FEW_READS = 100;
/**
 * The first burst of a list has only enough leases to fill a tall window, so that they do not wait for the others. It
 * must exceed MAX_FORWARDED, or it is sent as ordinary calls.
 */
export const FIRST_SCREEN = 80;

export class LeaseRounds {
  readonly #register: LeaseRegister;
  readonly #link: Distance;
  readonly #clock: Clock;
  readonly #publish: () => void;
  #nextAtMs = Number.NEGATIVE_INFINITY;
  #hasMore = false;

  /** `publish` sends the register's changes to the subscribers. */
  constructor(register: LeaseRegister, link: Distance, clock: Clock, publish: () => void) {
    this.#register = register;
    this.#link = link;
    this.#clock = clock;
    this.#publish = publish;
  }

  /** The time until the rate allows another round, or null if no lease is waiting for one. */
  get waitMs(): number | null {
    return this.#hasMore ? Math.max(0, this.#nextAtMs - this.#clock.nowMs()) : null;
  }

  /** Reads the leases that need it most, unless that would exceed the rate. */
  async readNext(withKeys: boolean): Promise<void> {
    const startedMs = this.#clock.nowMs();
    this.#hasMore = startedMs < this.#nextAtMs;
    if (this.#hasMore) return;
    const ids = this.#choose(withKeys);
    this.#nextAtMs = startedMs + (1_000 * ids.length) / READS_PER_SECOND;
    const burst = new Set(withKeys ? this.#chooseBurst(ids) : []);
    if (burst.size > 0) await this.#readInBurst([...burst]);
    const others = ids.filter((id) => !burst.has(id));
    await this.read(others, withKeys ? 'due' : 'never');
    this.#hasMore = ids.length === READS_PER_ROUND;
  }

  /**
   * Reads leases, and publishes their TTLs before their keys, which may be many. Only a distant cluster gets both
   * requests together.
   */
  async read(ids: readonly bigint[], keys: WithKeys): Promise<number> {
    const register = this.#register;
    const { unreadCount } = register;
    const [, first] = await Promise.all([
      register.readFirstTimes(ids).then(() => {
        if (register.unreadCount < unreadCount) this.#publish();
      }),
      isDistant(this.#link) ? register.readFirstKeys(ids, keys) : 0,
    ]);
    if (first > 0) this.#publish();
    const read = await register.read(ids, keys);
    this.#publish();
    return first + read;
  }

  async #readInBurst(ids: readonly bigint[]): Promise<void> {
    const register = this.#register;
    // The age of a key costs a request, which is too much for thousands of leases.
    const withAges = !crosses('leases: many followed leases', register.size > MANY_LEASES);
    const firstCount = register.unreadCount === register.size ? FIRST_SCREEN : 0;
    if (firstCount > 0) {
      await register.readInBurst(ids.slice(0, firstCount), withAges);
      this.#publish();
      // Streams are flushed at the end of the tick, and starting hundreds of requests would delay that.
      await setImmediate();
    }
    await register.readInBurst(ids.slice(firstCount), withAges);
  }

  /** A burst costs the app less CPU time, but does not retry the keys that it could not read. */
  #chooseBurst(ids: readonly bigint[]): readonly bigint[] {
    const register = this.#register;
    if (register.size > MANY_LEASES) return ids;
    const usual = ids.filter((id) => register.isUnread(id) || register.keyCount(id) !== null);
    return crosses('leases: many readings', usual.length > FEW_READS) ? usual : [];
  }

  #choose(withKeys: boolean): bigint[] {
    const register = this.#register;
    const due = register.due(READS_PER_ROUND);
    const ids = new Set([
      ...due.slice(0, RESERVED_FOR_DUE),
      ...register.firstUnread(READS_PER_ROUND),
      ...due,
      ...(withKeys ? register.withUnreadKeys(READS_PER_ROUND) : []),
      ...register.oldest(BACKGROUND_READS),
    ]);
    return [...ids].slice(0, READS_PER_ROUND);
  }
}
