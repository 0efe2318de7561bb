import { prefixEnd } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import type { Random } from '#base/prng.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { LeaseKeeper } from '#remote/lease-keeper.ts';
import { WatchSubscription } from '#remote/watch/watch.ts';
import type { Company, CompanyKey } from './company.ts';
import type { CompanyKeys } from './company-keys.ts';
import { CompanyLeases, type HeldLease } from './company-leases.ts';
import { pick } from './values.ts';

export const TTL_SECONDS = 30;
/** The first instance fails after a few renewals, and early enough to expire within the first minute. */
export const FIRST_FAILURE_MS = 22_000;
const FAILURE_EVERY_MS = 75_000;
export const LOCK_HELD_MS = 40_000;
/** One step in this many changes a setting, and the others write a heartbeat. */
const STEPS_PER_SETTING = 12;

export interface ActivityOptions {
  etcd: EtcdConnection;
  company: Company;
  keys: CompanyKeys;
  clock: Clock;
  random: Random;
  ttlSeconds: number;
  /** Whether instances stop renewing and the lock changes hands automatically. */
  hasIncidents: boolean;
}

/**
 * Does what the company's services do: they renew leases, queue for a lock, write heartbeats and watch their settings.
 * Call `open`, and then `step` at the rate of the writes, never concurrently. Renewals and watches run between the steps.
 */
export class CompanyActivity implements Disposable {
  readonly #options: ActivityOptions;
  readonly #leases: CompanyLeases;
  readonly #keeper: LeaseKeeper;
  /** The lease of each holder that has one, oldest first. */
  readonly #held = new Map<number, HeldLease>();
  /** The leases that are no longer renewed. Their holders are replaced once they have expired. */
  readonly #failing = new Set<HeldLease>();
  /** Cancels the first renewal of a lease, by its ID. */
  readonly #firstRenewals = new Map<bigint, () => void>();
  readonly #watches = new Map<string, WatchSubscription>();
  #steps = 0;
  #failures = 0;
  #failureAtMs: number;
  #handoverAtMs: number;
  #isDisposed = false;

  constructor(options: ActivityOptions) {
    const { etcd, company, clock } = options;
    this.#options = options;
    this.#leases = new CompanyLeases(etcd, company.holders);
    this.#keeper = new LeaseKeeper(etcd, (id) => this.#forget(id), clock);
    this.#failureAtMs = clock.nowMs() + FIRST_FAILURE_MS;
    this.#handoverAtMs = clock.nowMs() + LOCK_HELD_MS;
  }

  /** Takes over the leases that an earlier run has left, and opens the watches. It writes no keys. */
  async open(): Promise<void> {
    for (const lease of await this.#leases.list()) {
      if (!this.#held.has(lease.holder) && (await this.#leases.hasKeys(lease)))
        this.#hold(lease, 0);
    }
    this.#watch();
  }

  /** Replaces the holders that have lost their leases, and writes one key. A failed step can be repeated. */
  async step(): Promise<void> {
    const { company, keys, hasIncidents } = this.#options;
    this.#watch();
    if (hasIncidents) await this.#causeIncidents();
    for (const lease of this.#failing) {
      if (!(await this.#leases.hasKeys(lease))) this.#forget(lease.id);
    }
    await this.#register();
    const step = ++this.#steps;
    const settings = Math.floor(step / STEPS_PER_SETTING);
    const entry =
      step % STEPS_PER_SETTING === 0
        ? inTurn(company.changingSettings, settings - 1)
        : inTurn(company.heartbeats, step - settings);
    await keys.advance(entry);
  }

  /** Makes an instance stop renewing, and returns its lease and its first key. Returns null if none is renewing. */
  stopRenewing(): { lease: bigint; key: string } | null {
    const renewing = this.#heldBy('instance').filter((lease) => !this.#failing.has(lease));
    if (renewing.length === 0) return null;
    const first = this.#failures++ === 0 ? renewing.find(({ holder }) => holder === 0) : undefined;
    const lease = first ?? pick(this.#options.random, renewing);
    this.#stopKeeping(lease.id);
    this.#failing.add(lease);
    return { lease: lease.id, key: this.#leases.keysOf(lease)[0]?.key ?? '' };
  }

  /** Stops the renewals and the watches. The leases remain until they expire. */
  dispose(): void {
    this.#isDisposed = true;
    for (const cancel of this.#firstRenewals.values()) cancel();
    for (const watch of this.#watches.values()) watch.dispose();
    this.#keeper.dispose();
  }

  async #causeIncidents(): Promise<void> {
    const nowMs = this.#options.clock.nowMs();
    // While lease expiry is paused, the failing instance remains, and no other joins it.
    if (nowMs >= this.#failureAtMs && this.#failing.size === 0) {
      this.#failureAtMs = nowMs + FAILURE_EVERY_MS;
      this.stopRenewing();
    }
    const [lockHolder] = this.#heldBy('contender');
    if (nowMs >= this.#handoverAtMs && lockHolder !== undefined) {
      this.#handoverAtMs = nowMs + LOCK_HELD_MS;
      await this.#leases.release(lockHolder);
      this.#forget(lockHolder.id);
    }
  }

  async #register(): Promise<void> {
    const { company, ttlSeconds, random } = this.#options;
    for (const holder of company.holders.keys()) {
      if (this.#held.has(holder)) continue;
      const lease = await this.#leases.grant(holder, ttlSeconds, random);
      // Real instances start at different times, so their renewals are spread over a third of the TTL.
      this.#hold(lease, random.below((ttlSeconds * 1_000) / 3));
    }
  }

  #hold(lease: HeldLease, firstRenewalMs: number): void {
    if (this.#isDisposed) return;
    this.#held.set(lease.holder, lease);
    const cancel = this.#options.clock.setTimer(firstRenewalMs, () => this.#keeper.add(lease.id));
    this.#firstRenewals.set(lease.id, cancel);
  }

  #heldBy(kind: 'instance' | 'contender'): HeldLease[] {
    const { holders } = this.#options.company;
    return [...this.#held.values()].filter(({ holder }) => holders[holder]?.kind === kind);
  }

  #stopKeeping(id: bigint): void {
    this.#firstRenewals.get(id)?.();
    this.#firstRenewals.delete(id);
    this.#keeper.remove(id);
  }

  #forget(id: bigint): void {
    this.#stopKeeping(id);
    for (const lease of this.#held.values()) {
      if (lease.id !== id) continue;
      this.#held.delete(lease.holder);
      this.#failing.delete(lease);
    }
  }

  /** Opens the watches that are missing. An interrupted watch is replaced, because nothing needs a replay of its events. */
  #watch(): void {
    const { etcd, company, clock } = this.#options;
    for (const prefix of company.watchedPrefixes) {
      if (this.#isDisposed || this.#watches.has(prefix)) continue;
      const key = Buffer.from(prefix);
      const range = { key, rangeEnd: prefixEnd(key), startRevision: 0, prevKv: false };
      const onReport = ({ kind }: { kind: string }): void => {
        if (kind !== 'failed' && kind !== 'reconnecting') return;
        this.#watches.get(prefix)?.dispose();
        this.#watches.delete(prefix);
      };
      this.#watches.set(prefix, new WatchSubscription(etcd, range, onReport, clock));
    }
  }
}

function inTurn(keys: readonly CompanyKey[], turn: number): CompanyKey {
  return keys[turn % keys.length] as CompanyKey;
}
