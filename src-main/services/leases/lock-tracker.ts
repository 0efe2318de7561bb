/**
 * Finds and follows locks and elections. etcd has no list of them, but every contender's key is attached to a lease, so
 * the keys of the leases reveal their names without a scan of the key space. Each round has a budget of requests.
 */

import { compareBytes } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import { combined } from '#base/disposable.ts';
import { isLockKey, lockNameOf } from '#common/leases/lock-keys.ts';
import type { LeaseScope } from '#contract/leases/lease-scope.ts';
import type { Contender, Lock, LockList } from '#contract/leases/locks.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';
import { concurrencyFor } from '../shared/distance.ts';
import { hexToLease, leaseToHex } from '../shared/ids.ts';
import {
  type LeaseReading,
  leaseReadingOf,
  leaseTimeAt,
  leaseTimeOf,
} from '../shared/lease-time.ts';
import { inParallel, mapInParallel } from '../shared/parallel.ts';
import { Poller } from '../shared/poller.ts';
import { LeaseLister } from './lease-lister.ts';
import { LeaseObserver } from './lease-observer.ts';
import { isDenied, type LeaseReader } from './lease-reader.ts';
import type { LeaseUsers } from './lease-users.ts';
import { describesHolders } from './lock-evidence.ts';
import { lookUpLocks } from './lock-lookup.ts';
import { type LockQueue, readQueue } from './lock-queue.ts';

const POLL_MS = 1_000;
const CONCURRENCY = 16;
const MAX_LOCKS = 500;
/** Names that prove to be no lock have their own limit, so that a large registry does not crowd out the locks. */
const MAX_NAMES = 5_000;
/** A registry can have many instances, so a possible lock lists only the start of its queue. */
const MAX_POSSIBLE_WAITERS = 10;
/** The list counts as loading for at most this long while the names of clients are missing. */
const USERS_WAIT_MS = 3_000;
/** Leases per round that are read for the first time, and that are read again because keys have changed. */
const FIRST_READS = 500;
const REPEATED_READS = 100;
const QUEUE_READS = 50;
/** Names per round that are read again although they have proved no lock so far. */
const UNDECIDED_READS = 10;
/** A long list of leases is reloaded less often: 10,000 leases every two seconds. */
const LISTED_PER_MS = 5;
/** How often the keys with a prefix are looked up. etcd counts all of them each time, so a long range waits longer. */
const LOOKUP_EVERY_MS = 3_000;
const LONG_LOOKUP_EVERY_MS = 60_000;
const UNREAD = -1;

interface Tracked {
  name: Uint8Array;
  queue: LockQueue | null;
  readAtRevision: number;
  lease: LeaseReading | null;
  heldSinceMs: number | null;
  /** A waiter has been seen to watch the key before its own, which proves a queue. */
  hasWaitingWatch: boolean;
}

interface Living {
  revision: number | undefined;
  living: Set<bigint>;
}

export interface LockOptions {
  /** Only the keys of these leases are read. */
  among?: ReadonlySet<bigint> | undefined;
  /** Only the leases of the first keys with this prefix are read. It replaces `among`. */
  prefix?: Uint8Array | undefined;
  /** Uses the leases of the readable keys if the list of all leases is denied. */
  acceptsReadable?: boolean | undefined;
  lister?: LeaseLister;
  /** Starts to follow the clients, on a cluster whose nodes report them. */
  followUsers?: (() => LeaseUsers) | undefined;
}

export function followLocks(
  etcd: EtcdConnection,
  clock: Clock,
  observer: LeaseObserver,
  sink: StreamSink<LockList>,
  options: LockOptions,
): StreamSource {
  const tracker = new LockTracker(etcd, clock, observer, options);
  let hasLoaded = false;
  const intervalMs = (): number =>
    !poller.isFailing && tracker.isCatchingUp ? POLL_MS / 10 : POLL_MS;
  const poller = new Poller({ read: () => tracker.update(), intervalMs, clock });
  poller.follow((error) => {
    if (error !== null && !isDenied(error)) observer.noteOutage();
    hasLoaded ||= error === null;
    if (error === null) sink.push(tracker.list());
    else if (!hasLoaded || poller.isBroken || isDenied(error)) sink.end(error);
  });
  return combined(poller, tracker);
}

function isProven({ queue, hasWaitingWatch }: Tracked): boolean {
  return hasWaitingWatch || queue?.isProven === true;
}

function asPossible(lock: Lock): Lock {
  return { ...lock, waiters: lock.waiters.slice(0, MAX_POSSIBLE_WAITERS), isPossible: true };
}

export class LockTracker {
  readonly #etcd: EtcdConnection;
  readonly #clock: Clock;
  readonly #reader: LeaseReader;
  readonly #lister: LeaseLister;
  readonly #acceptsReadable: boolean;
  readonly #observer: LeaseObserver;
  readonly #prefix: Uint8Array | undefined;
  readonly #users: LeaseUsers | undefined;
  readonly #usersDueAtMs: number;
  /** The revision at which the keys of each lease were read. Both maps have their oldest reading first. */
  readonly #leases = new Map<bigint, number>();
  readonly #locks = new Map<string, Tracked>();
  /** For the leases of contenders: a key that is not part of any lock. */
  readonly #otherKeys = new Map<bigint, Uint8Array>();
  #among: ReadonlySet<bigint> | undefined;
  #lookup = { dueAtMs: Number.NEGATIVE_INFINITY, isComplete: true };
  #revision = 0;
  #listedAtMs = Number.NEGATIVE_INFINITY;
  #unread = 0;
  #isPartial = false;
  #scope: LeaseScope | undefined;

  constructor(
    etcd: EtcdConnection,
    clock: Clock,
    observer = new LeaseObserver(clock),
    { among, prefix, acceptsReadable = false, lister, followUsers }: LockOptions = {},
  ) {
    this.#among = among;
    this.#prefix = prefix;
    this.#users = followUsers?.();
    this.#usersDueAtMs = clock.nowMs() + USERS_WAIT_MS;
    this.#observer = observer;
    this.#etcd = etcd;
    this.#clock = clock;
    this.#lister = lister ?? new LeaseLister(etcd, clock, observer);
    this.#acceptsReadable = acceptsReadable;
    this.#reader = this.#lister.createReader();
  }

  /** Some leases, locks or clients have never been read. */
  get isCatchingUp(): boolean {
    const awaitsUsers =
      this.#users?.isLoaded() === false && this.#clock.nowMs() < this.#usersDueAtMs;
    if (awaitsUsers && this.#locks.size > 0) return true;
    return this.#unread > 0 || [...this.#locks.values()].some(({ queue }) => queue === null);
  }

  async update(): Promise<void> {
    await this.#lookUpPrefix();
    if (this.#clock.nowMs() - this.#listedAtMs >= this.#leases.size / LISTED_PER_MS) {
      await this.#listLeases();
    }
    const concurrency = concurrencyFor(this.#etcd, CONCURRENCY);
    await inParallel(this.#dueLeases(), concurrency, (id) => this.#readLease(id));
    await inParallel(this.#dueLocks(concurrency), concurrency, (entry) => this.#readLock(...entry));
  }

  list(): LockList {
    const read = [...this.#locks.values()].filter(({ queue }) => queue !== null);
    read.sort((a, b) => compareBytes(a.name, b.name));
    const proven = read.filter(isProven);
    const undecided = read.filter((tracked) => !isProven(tracked));
    const describe = (all: readonly Tracked[]): Lock[] =>
      all.slice(0, MAX_LOCKS).flatMap((tracked) => this.#describe(tracked) ?? []);
    const leases = this.#leases.size;
    const isCut =
      !this.#lookup.isComplete || this.#scope === 'someReadable' || proven.length > MAX_LOCKS;
    return {
      locks: describe(proven),
      checked: leases - this.#unread,
      leases,
      isPartial: this.#isPartial || isCut,
      ...(this.#scope && { scope: this.#scope }),
      ...(this.isCatchingUp && { isLoading: true }),
      ...(undecided.length > 0 && {
        possible: describe(undecided).map(asPossible),
        possibleCount: undecided.length,
      }),
    };
  }

  dispose(): void {
    this.#users?.dispose();
  }

  async #lookUpPrefix(): Promise<void> {
    if (this.#prefix === undefined || this.#clock.nowMs() < this.#lookup.dueAtMs) return;
    const { leases, isComplete } = await lookUpLocks(this.#etcd, this.#prefix);
    const pauseMs = isComplete ? LOOKUP_EVERY_MS : LONG_LOOKUP_EVERY_MS;
    this.#among = leases;
    this.#lookup = { dueAtMs: this.#clock.nowMs() + pauseMs, isComplete };
  }

  async #listLeases(): Promise<void> {
    const { revision, living } = await this.#readLiving();
    this.#listedAtMs = this.#clock.nowMs();
    // Without a revision, anything may have changed.
    this.#revision = revision || this.#revision + 1;
    for (const id of this.#leases.keys()) {
      if (living.has(id)) continue;
      this.#leases.delete(id);
      this.#otherKeys.delete(id);
    }
    for (const id of this.#among ?? living) {
      if (living.has(id) && !this.#leases.has(id)) this.#leases.set(id, UNREAD);
    }
  }

  /** A few given leases are read one by one, so that their cost does not depend on the number of other leases. */
  async #readLiving(): Promise<Living> {
    const among = this.#among;
    if (among !== undefined && among.size <= CONCURRENCY) return this.#readEach(among);
    const sentAtMs = this.#clock.nowMs();
    try {
      const acceptsReadable = this.#acceptsReadable && among === undefined;
      const { header, ids, scope } = await (acceptsReadable
        ? this.#lister.list()
        : this.#lister.listAll());
      const living = new Set(ids);
      this.#scope = scope;
      if (scope === undefined) this.#observer.retain(living, header, sentAtMs);
      return { revision: header?.revision, living };
    } catch (error) {
      if (among === undefined || !isDenied(error)) throw error;
      return this.#readEach(among);
    }
  }

  async #readEach(ids: ReadonlySet<bigint>): Promise<Living> {
    const read = await mapInParallel([...ids], concurrencyFor(this.#etcd, CONCURRENCY), (id) =>
      this.#etcd.leaseTimeToLive(id, false),
    );
    const living = new Set(read.filter(leaseTimeOf).map(({ ID }) => ID));
    return { revision: read[0]?.header?.revision, living };
  }

  /** A client can take a lock on an old lease, but that changes the revision, so an idle cluster needs no reads. */
  #dueLeases(): bigint[] {
    const unread: bigint[] = [];
    const stale: bigint[] = [];
    for (const [id, revision] of this.#leases) {
      if (revision === UNREAD) unread.push(id);
      else if (revision !== this.#revision && stale.length < REPEATED_READS) stale.push(id);
    }
    this.#unread = Math.max(0, unread.length - FIRST_READS);
    return this.#unread > 0 ? unread.slice(0, FIRST_READS) : [...unread, ...stale];
  }

  /**
   * New locks come first, and those whose holder's lease is gone. New locks exceed the budget if they can all be read at
   * the same time.
   */
  #dueLocks(concurrency: number): [string, Tracked][] {
    const isUrgent = ({ queue }: Tracked) => {
      const lease = queue?.contenders[0]?.lease;
      return lease === undefined || (lease !== null && !this.#leases.has(hexToLease(lease)));
    };
    const unread = [...this.#locks.values()].filter(({ queue }) => queue === null).length;
    const isUndecided = ([, one]: [string, Tracked]) => one.queue !== null && !isProven(one);
    const all = [...this.#locks];
    const due = all
      .filter((entry) => !isUndecided(entry))
      .sort(([, a], [, b]) => Number(isUrgent(b)) - Number(isUrgent(a)))
      .slice(0, Math.max(QUEUE_READS, Math.min(unread, concurrency)));
    return [...due, ...all.filter(isUndecided).slice(0, UNDECIDED_READS)];
  }

  async #readLease(id: bigint): Promise<void> {
    const sentAtMs = this.#clock.nowMs();
    const { response, hasKeys } = await this.#reader.read(id, true);
    this.#observer.record(id, response, sentAtMs, hasKeys);
    if (!hasKeys && this.#leases.get(id) === UNREAD) this.#isPartial = true;
    this.#leases.delete(id);
    this.#leases.set(id, this.#revision);
    if (!hasKeys) return;
    const lease = leaseToHex(id);
    const own = response.keys.filter((key) => isLockKey(key, lease));
    const other = own.length > 0 && response.keys.find((key) => !isLockKey(key, lease));
    if (other) this.#otherKeys.set(id, new Uint8Array(other));
    else this.#otherKeys.delete(id);
    for (const key of own) this.#track(new Uint8Array(lockNameOf(key)));
  }

  #track(name: Uint8Array): void {
    const id = Buffer.from(name).toString('latin1');
    if (this.#locks.has(id)) return;
    if (this.#locks.size >= MAX_NAMES) this.#isPartial = true;
    else {
      const unread = { queue: null, readAtRevision: UNREAD, lease: null, heldSinceMs: null };
      this.#locks.set(id, { name, ...unread, hasWaitingWatch: false });
    }
  }

  async #readLock(id: string, tracked: Tracked): Promise<void> {
    const isCurrent = tracked.readAtRevision === this.#revision;
    const queue = isCurrent ? tracked.queue : await readQueue(this.#etcd, tracked.name);
    if (queue === null) this.#isPartial = true;
    const holder = queue?.contenders[0];
    const isLock = queue?.contenders.some(({ isForeign }) => !isForeign);
    if (queue === null || holder === undefined || !isLock) {
      this.#locks.delete(id);
      return;
    }
    const hasWaitingWatch = tracked.hasWaitingWatch || this.#hasWaitingWatch(queue);
    const read = { ...tracked, queue, hasWaitingWatch, readAtRevision: this.#revision };
    const lease = await this.#readTtl(holder.lease);
    const former = tracked.queue?.contenders[0];
    const hasChanged = former !== undefined && former.createRevision !== holder.createRevision;
    const heldSinceMs = hasChanged ? this.#clock.nowMs() : tracked.heldSinceMs;
    this.#locks.delete(id);
    this.#locks.set(id, { ...read, lease, heldSinceMs });
  }

  /** The clients of a registry watch its prefix or their own key, never the key of the instance before them. */
  #hasWaitingWatch({ contenders }: LockQueue): boolean {
    return contenders.some((waiter, index) => {
      const before = contenders[index - 1];
      const client = this.#clientOf(waiter);
      if (before === undefined || client === undefined) return false;
      return (
        this.#clientOf(before)?.id !== client.id && this.#users?.watchesKey(client, before.key)
      );
    });
  }

  /** Raftdeck may keep a lease alive for another program, so it never counts as the client. */
  #clientOf({ lease }: Pick<Contender, 'lease'>): Contender['client'] {
    const client = lease === null ? null : this.#users?.clientOf(lease);
    return client && !client.isOwn ? client : undefined;
  }

  async #readTtl(lease: string | null): Promise<Tracked['lease']> {
    if (lease === null) return null;
    const id = hexToLease(lease);
    const sentAtMs = this.#clock.nowMs();
    const response = await this.#etcd.leaseTimeToLive(id, false);
    this.#observer.record(id, response, sentAtMs);
    return leaseReadingOf(response, this.#clock.nowMs());
  }

  #describe({ name, queue, lease, heldSinceMs }: Tracked): Lock | null {
    const contenders = (queue?.contenders ?? []).map((one): Contender => {
      const otherKey = one.lease === null ? null : this.#otherKeys.get(hexToLease(one.lease));
      const client = this.#clientOf(one);
      return { ...one, otherKey: otherKey ?? null, ...(client && { client }) };
    });
    const [holder, ...waiters] = contenders;
    if (queue === null || holder === undefined) return null;
    const nowMs = this.#clock.nowMs();
    const hasValues = contenders.some(
      ({ value, isForeign }) => !isForeign && value.kind !== 'empty',
    );
    return {
      name,
      holder,
      waiters,
      waiting: queue.total - 1,
      kind: hasValues && !describesHolders(name) ? 'election' : 'lock',
      lease: lease === null ? null : leaseTimeAt(lease, nowMs),
      ...(holder.lease !== null && {
        leaseState: this.#observer.stateOf(hexToLease(holder.lease)),
      }),
      heldMs: heldSinceMs === null ? null : nowMs - heldSinceMs,
    };
  }
}
