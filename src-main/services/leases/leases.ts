import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import type { LastPausedMs } from '#base/lease-pause.ts';
import type { CallOutput, CallParsed } from '#contract/calls.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import type {
  LeaseChange,
  LeaseSearch,
  ListedLease,
  OrphanCheck,
} from '#contract/leases/leases.ts';
import type { LockList } from '#contract/leases/locks.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { featuresMessage } from '#messages/features.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { LeaseKeeper, renewOnce } from '#remote/lease-keeper.ts';
import { UsableLeases } from '../keys/usable-leases.ts';
import { pausable } from '../session/pausable.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';
import { failure } from '../shared/errors.ts';
import { hexToLease, leaseToHex } from '../shared/ids.ts';
import { leaseTimeOf, rejectOverdue } from '../shared/lease-time.ts';
import { inParallel } from '../shared/parallel.ts';
import { Poller } from '../shared/poller.ts';
import type { ClusterAccess } from '../users/access.ts';
import { RoleCheck } from '../users/role-check.ts';
import { FRESH_MS } from './cached-lease.ts';
import { type DeletionSource, findDeletedLeases, markEarlierKeys } from './deleted-keys.ts';
import { leaseChoices } from './lease-choices.ts';
import { type FeedOptions, LeaseFeed } from './lease-feed.ts';
import { listLeases } from './lease-list.ts';
import { LeaseLister } from './lease-lister.ts';
import { LeaseObserver } from './lease-observer.ts';
import { checkOrphans } from './lease-orphans.ts';
import { ALL_KEYS_TIMEOUT_MS, inOrder, isDenied } from './lease-reader.ts';
import { LeaseRegister } from './lease-register.ts';
import { LeaseRounds } from './lease-rounds.ts';
import { type LeaseQuery, LeaseSearcher } from './lease-search.ts';
import { followLocks, type LockOptions } from './lock-tracker.ts';
import { WatchedLeases } from './watched-leases.ts';

const POLL_MS = 1_000;
/** How often the ids are read. Up to FEW_IDS of them are read in every round that follows a pause. */
const IDS_EVERY_MS = 3_000;
const FEW_IDS = 5_000;
const FEW_IDS_EVERY_MS = 500;
/** Counting transfers every ID, so 50,000 leases are counted only every 25 seconds. */
const COUNTED_PER_MS = 2;
/** Concurrent LeaseRevoke calls. */
const CONCURRENCY = 32;

/** Lists, grants, renews and revokes the leases of one cluster. */
export class LeaseInspector implements Disposable {
  readonly watched: WatchedLeases;
  readonly #etcd: EtcdConnection;
  readonly #clock: Clock;
  readonly #access: ClusterAccess | undefined;
  readonly #keeper: LeaseKeeper;
  readonly #poller: Poller;
  readonly #lister: LeaseLister;
  readonly #register: LeaseRegister;
  readonly #rounds: LeaseRounds;
  readonly #observer: LeaseObserver;
  readonly #searcher: LeaseSearcher;
  readonly #applied: () => string | null;
  readonly #feeds = new Set<LeaseFeed>();
  /** The value of `applied` when the leases were last counted. */
  #countedAt: string | null = null;
  #idsReadAtMs = Number.NEGATIVE_INFINITY;

  /**
   * `applied` returns a token that changes whenever the members apply an entry, which includes every grant and revoke.
   * It returns null if that is unknown.
   */
  constructor(
    etcd: EtcdConnection,
    clock: Clock,
    applied: () => string | null = () => null,
    lastPausedMs?: LastPausedMs,
    wallClockMs?: () => number,
    access?: ClusterAccess,
  ) {
    this.#etcd = etcd;
    this.#clock = clock;
    this.#access = access;
    this.#applied = applied;
    this.#keeper = new LeaseKeeper(etcd, () => this.#readIdsSoon(), clock);
    this.#observer = new LeaseObserver(clock, lastPausedMs, wallClockMs);
    this.#lister = new LeaseLister(etcd, clock, this.#observer, access);
    this.watched = new WatchedLeases(etcd, clock, this.#observer, this.#lister);
    this.#searcher = new LeaseSearcher(etcd, clock);
    const isKeptAlive = (id: bigint): boolean => this.#keeper.has(id);
    this.#register = new LeaseRegister(etcd, clock, isKeptAlive, this.#observer, this.#lister);
    this.#rounds = new LeaseRounds(this.#register, etcd, clock, () => this.#publish());
    const isIdle = (): boolean => this.#feeds.size === 0 && !this.#poller.isFailing;
    const busyMs = () => (this.#register.hasLastMoment ? FRESH_MS : POLL_MS);
    const idleMs = () => Math.max(IDS_EVERY_MS, this.#register.total / COUNTED_PER_MS);
    const waitMs = () => (this.#readsAll && !this.#poller.isFailing ? this.#rounds.waitMs : null);
    const intervalMs = () => (isIdle() ? idleMs() : (waitMs() ?? busyMs()));
    this.#poller = new Poller({ read: () => this.#round(), intervalMs, clock });
  }

  follow(sink: StreamSink<LeaseChange>, options: FeedOptions): StreamSource {
    const feed = new LeaseFeed(this.#register, sink, options, () => {
      this.#feeds.delete(feed);
      subscription.dispose();
      if (this.#feeds.size > 0) return;
      this.#register.clear();
      this.#searcher.clear();
      if (!this.watched.hasWatches) this.#observer.noteAbsence();
    });
    this.#feeds.add(feed);
    this.#idsReadAtMs = Number.NEGATIVE_INFINITY;
    const subscription = this.#poller.follow((error) => {
      const denial = feed.acceptsReadable ? null : this.#lister.denial;
      if (denial !== null) feed.end(denial);
      else if (error !== null && (this.#poller.isBroken || !this.#register.isLoaded))
        feed.end(error);
    });
    return feed;
  }

  list(prefix: Uint8Array, sink: StreamSink<ListedLease>): StreamSource {
    return pausable(sink, (signal) => listLeases(this.#etcd, prefix, signal));
  }

  count(sink: StreamSink<{ total: number }>): StreamSource {
    let lastTotal: number | undefined;
    // The last count may be another user's.
    this.#idsReadAtMs = Number.NEGATIVE_INFINITY;
    return this.#poller.follow((error) => {
      const { total, scope } = this.#register;
      const { denial } = this.#lister;
      if (denial !== null) return sink.end(denial);
      if (scope !== undefined) return;
      if (error === null && total !== lastTotal) sink.push({ total });
      else if (error !== null && this.#poller.isBroken) sink.end(error);
      if (error === null) lastTotal = total;
    });
  }

  locks(
    sink: StreamSink<LockList>,
    { ids, prefix, acceptsReadable }: Omit<StreamParsed<'leases.locks'>, 'clusterId'>,
    followUsers?: LockOptions['followUsers'],
  ): StreamSource {
    const among = ids && new Set(ids.map(hexToLease));
    const options = { among, prefix, acceptsReadable, followUsers, lister: this.#lister };
    return followLocks(this.#etcd, this.#clock, this.#observer, sink, options);
  }

  search(query: LeaseQuery, sink: StreamSink<LeaseSearch>): StreamSource {
    const listIds = () => (this.#register.isLoaded ? this.#register.ids() : null);
    return pausable(sink, (signal) => this.#searcher.search(query, listIds, signal));
  }

  history(input: CallParsed<'leases.history'>): CallOutput<'leases.history'> {
    return this.#observer.historyOf(hexToLease(input.id));
  }

  async ended({ id }: CallParsed<'leases.ended'>): Promise<CallOutput<'leases.ended'>> {
    const { ended } = this.#observer;
    if (id === undefined) {
      const records = ended.list();
      // A row of the list shows only the first key.
      await markEarlierKeys(this.#etcd, records, 1);
      return records.map(({ history, outlivedRevision, ...lease }) => lease);
    }
    if (await this.#checkLease(id)) {
      // The caller has missed the lease in the list.
      this.#register.include(hexToLease(id));
      this.#publish();
      return [];
    }
    const record = ended.get(id);
    if (record === undefined) return [];
    await markEarlierKeys(this.#etcd, [record], record.keys.length);
    const { outlivedRevision, ...lease } = record;
    return [lease];
  }

  ofDeletions(
    { deletions }: CallParsed<'leases.ofDeletions'>,
    methodAt: DeletionSource['methodAt'],
  ): Promise<CallOutput<'leases.ofDeletions'>> {
    const checkLease: DeletionSource['checkLease'] = (id, limits) => this.#checkLease(id, limits);
    const source = { etcd: this.#etcd, observer: this.#observer, checkLease, methodAt };
    return findDeletedLeases(source, deletions);
  }

  /** Call it when the connection leads to another cluster, whose leases are unrelated. */
  forgetObservations(): void {
    this.#observer.clear();
  }

  orphans(sink: StreamSink<OrphanCheck>): StreamSource {
    return checkOrphans(this.#etcd, this.#register, sink, () => this.#publish());
  }

  async refreshLeases(input: CallParsed<'leases.look'>): Promise<CallOutput<'leases.look'>> {
    return { read: await this.#rounds.read(input.ids.map(hexToLease), 'due') };
  }

  async grant(input: CallParsed<'leases.grant'>): Promise<CallOutput<'leases.grant'>> {
    const ID = input.id === undefined ? 0n : hexToLease(input.id);
    const response = await this.#etcd.leaseGrant({ TTL: input.ttl, ID });
    if (response.error !== '') throw failure('FailedPrecondition', response.error);
    this.#lister.include(response.ID);
    this.#readIdsSoon();
    return { id: leaseToHex(response.ID) ?? '0', ttl: response.TTL };
  }

  async revoke(input: CallParsed<'leases.revoke'>): Promise<CallOutput<'leases.revoke'>> {
    const ids = input.ids.map(hexToLease);
    for (const id of ids) this.#keeper.remove(id);
    let revoked = 0;
    const refusals: RemoteError[] = [];
    await inParallel(ids, CONCURRENCY, async (id) => {
      const refusal = await this.#revokeOne(id);
      if (refusal === null) revoked += 1;
      else if (refusal.code !== 'NotFound') refusals.push(refusal);
    }).finally(() => this.#readIdsSoon());
    if (refusals[0] !== undefined) throw refusals[0];
    return { revoked };
  }

  async renew(input: CallParsed<'leases.renew'>): Promise<CallOutput<'leases.renew'>> {
    const id = hexToLease(input.id);
    // It is noted twice, because a poll may read the lease at any time in between.
    this.#observer.noteOwnRenewal(id);
    const ttl = await this.#renewOnce(input).finally(() => this.#observer.noteOwnRenewal(id));
    await this.#readAgain(id);
    return { ttl };
  }

  async keepAlive(input: CallParsed<'leases.keepAlive'>): Promise<CallOutput<'leases.keepAlive'>> {
    const id = hexToLease(input.id);
    if (input.on) {
      // Renew once first, so that a missing lease fails this call instead of the background renewal.
      await this.#renewOnce(input);
      this.#keeper.add(id);
    } else {
      this.#keeper.remove(id);
    }
    this.#register.touch(id);
    await this.#readAgain(id);
    return { on: input.on };
  }

  async keys(input: CallParsed<'leases.keys'>): Promise<CallOutput<'leases.keys'>> {
    const limits = { timeoutMs: ALL_KEYS_TIMEOUT_MS };
    const sentAtMs = this.#clock.nowMs();
    const lease = inOrder(await this.#etcd.leaseTimeToLive(hexToLease(input.id), true, limits));
    this.#observer.record(hexToLease(input.id), lease, sentAtMs, true);
    const time = leaseTimeOf(lease);
    if (time === null) {
      throw failure('NotFound', featuresMessage('leaseGone', { id: formatLeaseId(input.id) }));
    }
    const { keys } = lease;
    this.#register.takeKeysOf(hexToLease(input.id), keys);
    return { ...time, keys };
  }

  async choices({
    acceptsReadable,
  }: CallParsed<'leases.choices'>): Promise<CallOutput<'leases.choices'>> {
    const { ids } = await (acceptsReadable ? this.#lister.list() : this.#lister.listAll());
    return leaseChoices(this.#etcd, ids, this.#register.reader);
  }

  async ttl(input: CallParsed<'leases.ttl'>): Promise<CallOutput<'leases.ttl'>> {
    const id = hexToLease(input.id);
    if (input.toAttach) {
      const usable = new UsableLeases(this.#etcd, (await RoleCheck.begin(this.#access)).keys);
      await usable.read([id]);
      if (!usable.has(id)) return null;
    }
    return leaseTimeOf(await this.#etcd.leaseTimeToLive(id, false));
  }

  dispose(): void {
    this.#poller.dispose();
    this.#keeper.dispose();
    this.watched.dispose();
  }

  get #readsAll(): boolean {
    return [...this.#feeds].some((feed) => feed.readsAll);
  }

  /** Returns whether a lease exists, and records the reading. */
  async #checkLease(id: string, limits?: { timeoutMs: number }): Promise<boolean> {
    const sentAtMs = this.#clock.nowMs();
    const response = await this.#etcd.leaseTimeToLive(hexToLease(id), false, limits);
    this.#observer.record(hexToLease(id), response, sentAtMs);
    return leaseTimeOf(response) !== null;
  }

  /** etcd does not respond to the renewal of an overdue lease until it has revoked it, so that case is checked first. */
  async #renewOnce(input: CallParsed<'leases.renew'>): Promise<number> {
    rejectOverdue(input.id, await this.ttl(input));
    return renewOnce(this.#etcd, hexToLease(input.id));
  }

  /**
   * Returns the server's rejection instead of throwing it, so that the other leases are still revoked. NotFound means
   * that the lease has just expired.
   */
  async #revokeOne(id: bigint): Promise<RemoteError | null> {
    let refusal: RemoteError | null = null;
    try {
      await this.#etcd.leaseRevoke(id);
    } catch (error) {
      if (!(error instanceof RemoteError) || error.outcome !== 'refused') throw error;
      refusal = error;
    }
    if (refusal === null || refusal.code === 'NotFound') this.#register.remove(id);
    if (refusal === null) {
      this.#observer.noteEnd(id);
      this.#observer.ended.setCause(leaseToHex(id) ?? '0', 'revoked');
    }
    return refusal;
  }

  #readIdsSoon(): void {
    this.#idsReadAtMs = Number.NEGATIVE_INFINITY;
    this.#countedAt = null;
    this.#poller.runSoon();
  }

  /** Refreshes a lease immediately after the app has changed it. If the read fails, a later round catches up. */
  async #readAgain(id: bigint): Promise<void> {
    this.#register.forgetReading(id);
    await this.#register.read([id], 'never').catch(() => 0);
    this.#publish();
  }

  #publish(): void {
    const change = this.#register.takeChange();
    for (const feed of this.#feeds) feed.take(change);
  }

  async #round(): Promise<void> {
    try {
      const startedMs = this.#clock.nowMs();
      const everyMs = this.#register.total <= FEW_IDS ? FEW_IDS_EVERY_MS : IDS_EVERY_MS;
      if (this.#feeds.size === 0 || startedMs - this.#idsReadAtMs >= everyMs) {
        this.#idsReadAtMs = startedMs;
        const acceptsReadable = [...this.#feeds].some((feed) => feed.acceptsReadable);
        if (this.#feeds.size > 0) await this.#register.reloadIds(acceptsReadable);
        else await this.#count();
        this.#publish();
      }
      const withKeys = [...this.#feeds].some((feed) => feed.readsAllKeys);
      if (this.#readsAll) await this.#rounds.readNext(withKeys);
    } catch (error) {
      if (!isDenied(error)) this.#observer.noteOutage();
      this.#idsReadAtMs = Number.NEGATIVE_INFINITY;
      this.#countedAt = null;
      throw error;
    }
  }

  async #count(): Promise<void> {
    const applied = this.#applied();
    if (applied !== null && applied === this.#countedAt) return;
    this.#countedAt = applied;
    await this.#register.readTotal();
  }
}
