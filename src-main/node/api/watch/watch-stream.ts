import { compareBytes } from '#base/bytes.ts';
import {
  WatchCreateRequest_FilterType as FilterType,
  type ResponseHeader,
  type WatchCancelRequest,
  type WatchCreateRequest,
  type WatchRequest,
} from '#proto/etcd/rpc.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type { AccessTable } from '../../auth/access-table.ts';
import { StreamCounters } from '../../metrics/stream-counters.ts';
import { isOpenEnd } from '../../mvcc/key-range.ts';
import type { WatchBatch, WatchEvent, WatchSpec } from '../../mvcc/types.ts';
import { GRPC_OVERHEAD_BYTES } from '../../rpc/server.ts';
import type { CallContext, RequestStream, ResponseSink } from '../../rpc/service.ts';
import type { Backend, CurrentPrincipal } from '../backend.ts';
import { BarrierQueue } from '../barrier-queue.ts';
import type { ApiDeps } from '../deps.ts';
import { grpcError } from '../errors.ts';
import type { SharedWatchResponse, WatchId } from './watch-codec.ts';
import { Entry, type EntryOwner } from './watch-entry.ts';
import { fragmentEvents } from './watch-fragment.ts';
import { refusalText, watchRefusal } from './watch-permissions.ts';
import { WatchRecords, type WatchSubject } from './watch-records.ts';

/** The watch ID of responses that concern no watcher, or all of them. */
const NO_WATCH_ID = -1;

/** Far above what any client uses. Each watcher costs the hub a few hundred bytes. */
const MAX_WATCHERS_PER_STREAM = 100_000;

/** The retry interval of a progress request while a watcher is catching up. */
const PROGRESS_RETRY_MS = 100;

/** etcd's messages (server/storage/mvcc/watcher.go). A rejected watcher is created and cancelled in one response. */
const DUPLICATE_ID = 'mvcc: duplicate watch ID provided on the WatchStream';
const EMPTY_RANGE = 'mvcc: watcher range is empty';
const TOO_MANY_WATCHERS = 'etcdserver: too many watchers on the stream';

const NO_EVENTS: readonly WatchEvent[] = [];

/** The caller's principal, or the reason why its token was rejected. */
interface Caller {
  principal?: Principal | undefined;
  refusal?: string;
}

/**
 * One Watch call with all its watchers. Events are sent in order, in complete revisions. If the client is slow, its
 * watchers pause and later replay the missed events from disk.
 */
export class WatchStream implements EntryOwner {
  readonly #backend: Backend;
  readonly #users: AccessTable;
  readonly #deps: ApiDeps;
  readonly #principal: CurrentPrincipal;
  readonly #requests: RequestStream<WatchRequest>;
  readonly #responses: ResponseSink<SharedWatchResponse>;
  readonly #maxFragmentBytes: number;
  readonly #entries = new Map<WatchId, Entry>();
  /** The watchers paused by backpressure, longest waiting first. */
  readonly #held = new Set<Entry>();
  readonly #counters: StreamCounters;
  readonly #records: WatchRecords | undefined;
  /** This stream's share of the counter. */
  #pendingEvents = 0;
  #nextId = 0;
  /** True while the sink is full. No request is read and no watcher delivers. */
  #blocked = false;
  readonly #barriers: BarrierQueue;
  /** The requests that wait for a barrier. Later ones wait behind them, because they may refer to the new watchers. */
  #queuedRequests = 0;
  #isClosed = false;
  #progressRequested = false;
  #cancelProgressTimer: (() => void) | undefined;
  #cancelProgressRetry: (() => void) | undefined;

  constructor(
    backend: Backend,
    deps: ApiDeps,
    principal: CurrentPrincipal,
    requests: RequestStream<WatchRequest>,
    responses: ResponseSink<SharedWatchResponse>,
    context: CallContext,
  ) {
    this.#backend = backend;
    this.#users = backend.state.users;
    this.#deps = deps;
    this.#principal = principal;
    this.#requests = requests;
    this.#responses = responses;
    this.#maxFragmentBytes = backend.limits.maxRequestBytes + GRPC_OVERHEAD_BYTES;
    this.#counters = deps.counters ?? new StreamCounters();
    this.#counters.openWatchStreams++;
    this.#barriers = new BarrierQueue(backend, deps.clock, () => this.#resume());
    this.#records =
      backend.requests && new WatchRecords(backend.requests, context, () => this.#entries.values());
    responses.onDrain(() => this.#drained());
    requests.onMessage((request, bytes = 0) => this.#receive(request, bytes));
  }

  close(): void {
    this.#isClosed = true;
    this.#barriers.close();
    this.#records?.close();
    this.#counters.openWatchStreams--;
    this.#addPending(-this.#pendingEvents);
    this.#cancelProgressTimer?.();
    this.#cancelProgressRetry?.();
    this.#held.clear();
    for (const entry of this.#entries.values()) {
      entry.closed = true;
      entry.watcher?.cancel();
    }
    this.#entries.clear();
  }

  #receive(request: WatchRequest, bytes: number): void {
    const { requestUnion } = request;
    if (this.#queuedRequests > 0) this.#enqueue(request, bytes);
    else if (requestUnion?.$case !== 'createRequest' || !this.#needsBarrier) this.#handle(request);
    else if (!this.#createBeforeBarrier(requestUnion.value, bytes)) this.#enqueue(request, bytes);
    if (this.#barriers.isFull) this.#requests.pause();
  }

  #enqueue(request: WatchRequest, bytes: number): void {
    this.#queuedRequests++;
    this.#barriers.add(bytes, () => {
      this.#queuedRequests--;
      this.#handle(request);
    });
  }

  #handle({ requestUnion }: WatchRequest): void {
    switch (requestUnion?.$case) {
      case 'createRequest':
        this.#create(requestUnion.value);
        break;
      case 'cancelRequest':
        this.#cancel(requestUnion.value);
        break;
      case 'progressRequest':
        this.#records?.add({ request: requestUnion });
        this.#progressRequested = true;
        this.#sendProgress();
        break;
      case undefined:
        this.#deps.logger.debug('ignored a watch request of an unknown type');
    }
  }

  /**
   * A node on a database must learn the current revision, and any node with users must learn their current permissions.
   * Events from entries that this node has yet to apply are checked when they are delivered.
   */
  get #needsBarrier(): boolean {
    if (this.#backend.isStateless === true) return true;
    // An anonymous caller is rejected immediately, as in etcd. The app identifies a member by that response.
    return this.#users.isUsed && !(this.#users.enabled && this.#isAnonymous);
  }

  get #isAnonymous(): boolean {
    const { principal, refusal } = this.#caller();
    return principal === undefined && refusal === undefined;
  }

  get #isCaughtUpLeader(): boolean {
    const { leader, appliedIndex, commitIndex } = this.#backend.status();
    return leader === this.#backend.memberId && appliedIndex >= commitIndex;
  }

  /**
   * Acknowledges a watcher that this member's own copy permits, but delivers nothing until a barrier has confirmed the
   * permission. etcd's Go client creates one watcher at a time, so each would otherwise cost a quorum round trip. Returns
   * false if the request must wait, as the first one of a stream does.
   */
  #createBeforeBarrier(request: WatchCreateRequest, bytes: number): boolean {
    if (this.#backend.isStateless === true || !this.#barriers.hasQuorum) return false;
    // On a lagging member, the current revision would precede writes that are already acknowledged.
    if (request.startRevision === 0 && !this.#isCaughtUpLeader) return false;
    const { state } = this.#backend;
    const spec = watchSpec({
      ...request,
      startRevision: request.startRevision || state.revision + 1,
    });
    const caller = this.#caller();
    if (this.#refusal(request, spec, caller) !== undefined) return false;
    const entry = this.#acknowledge(request, spec, caller);
    this.#barriers.add(bytes, () => {
      if (entry.closed) return;
      const { principal, refusal } =
        entry.seenChanges === this.#users.changes ? caller : this.#caller();
      const reason = refusal ?? watchRefusal(state, principal, spec);
      if (reason === undefined) this.#register(entry);
      else this.#revoke(entry, reason);
    });
    return true;
  }

  #create(request: WatchCreateRequest): void {
    const spec = watchSpec(request);
    const caller = this.#caller();
    const refusal = this.#refusal(request, spec, caller);
    if (refusal !== undefined) {
      this.#send(
        { watchId: NO_WATCH_ID, created: true, canceled: true, cancelReason: refusal },
        { request: { $case: 'createRequest', value: request }, spec },
      );
      return;
    }
    // Acknowledged before registering with the hub, so that no event overtakes the response.
    this.#register(this.#acknowledge(request, spec, caller));
  }

  #acknowledge(request: WatchCreateRequest, spec: WatchSpec, caller: Caller): Entry {
    const id = request.watchId === 0n ? this.#freeId() : watchIdOf(request);
    const entry = new Entry(this, id, request, {
      spec,
      user: caller.principal?.user,
      changes: this.#users.changes,
    });
    this.#entries.set(entry.id, entry);
    this.#send(
      { watchId: entry.id, created: true },
      { request: { $case: 'createRequest', value: request }, spec },
    );
    return entry;
  }

  #register(entry: Entry): void {
    entry.watcher = this.#backend.state.hub.watch(entry.spec, entry);
    if (entry.progressNotify) this.#startProgressTimer();
  }

  #refusal(
    request: WatchCreateRequest,
    spec: WatchSpec,
    { principal, refusal }: Caller,
  ): string | undefined {
    if (request.startRevision < 0) return grpcError('Compacted').message;
    const denied = refusal ?? watchRefusal(this.#backend.state, principal, spec);
    if (denied !== undefined) return denied;
    const { key, end } = spec;
    if (end !== undefined && !isOpenEnd(end) && compareBytes(key, end) >= 0) return EMPTY_RANGE;
    if (request.watchId !== 0n && this.#entries.has(watchIdOf(request))) return DUPLICATE_ID;
    return this.#entries.size >= MAX_WATCHERS_PER_STREAM ? TOO_MANY_WATCHERS : undefined;
  }

  #freeId(): number {
    while (this.#entries.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  #cancel(request: WatchCancelRequest): void {
    const watchId = watchIdOf(request);
    const entry = this.#entries.get(watchId);
    if (entry === undefined) return;
    entry.watcher?.cancel();
    this.#forget(entry);
    this.#send(
      { watchId, canceled: true },
      { request: { $case: 'cancelRequest', value: request }, spec: entry.spec },
    );
  }

  /** Called only by Entry. */
  compacted(entry: Entry, compactRevision: number): void {
    this.#forget(entry);
    // As in etcd, the header of this response has no revision.
    const header = this.#backend.header(0);
    this.#send(
      { header, watchId: entry.id, canceled: true, compactRevision },
      { spec: entry.spec },
    );
  }

  #caller(): Caller {
    try {
      return { principal: this.#principal() };
    } catch (error) {
      return { refusal: refusalText(error) };
    }
  }

  /** Rechecks read permission after users or roles have changed, and cancels the watcher if it was revoked. */
  #recheckPermission(entry: Entry): boolean {
    entry.seenChanges = this.#users.changes;
    const { user, spec } = entry;
    // A watch outlives its token, so the user's current permissions apply.
    const principal =
      user === undefined
        ? undefined
        : { user, authRevision: this.#users.revision, isMember: false };
    const cancelReason = watchRefusal(this.#backend.state, principal, spec);
    if (cancelReason === undefined) return true;
    this.#revoke(entry, cancelReason);
    return false;
  }

  #revoke(entry: Entry, cancelReason: string): void {
    entry.watcher?.cancel();
    this.#forget(entry);
    this.#send({ watchId: entry.id, canceled: true, cancelReason }, { spec: entry.spec });
  }

  #forget(entry: Entry): void {
    entry.closed = true;
    this.#entries.delete(entry.id);
    this.#held.delete(entry);
  }

  /** Called only by Entry. */
  delivered(entry: Entry, { events }: WatchBatch): boolean {
    if (entry.seenChanges !== this.#users.changes && !this.#recheckPermission(entry)) return true;
    entry.idle = false;
    entry.events += events.length;
    if (entry.fragment) {
      const parts = fragmentEvents(events, this.#maxFragmentBytes);
      parts.forEach((part, index) => {
        this.#write(this.#response(entry.id, part, index < parts.length - 1));
      });
    } else this.#write(this.#response(entry.id, events, false));
    if (this.#blocked) this.#held.add(entry);
    return !this.#blocked;
  }

  /** A response with a subject is recorded. */
  #send(fields: Partial<SharedWatchResponse>, subject?: WatchSubject): void {
    const response = { ...this.#response(NO_WATCH_ID, NO_EVENTS, false), ...fields };
    if (subject !== undefined) this.#records?.add(subject, response);
    this.#write(response);
  }

  #response(
    watchId: WatchId,
    events: readonly WatchEvent[],
    fragment: boolean,
  ): SharedWatchResponse {
    return {
      header: this.#header(),
      watchId,
      created: false,
      canceled: false,
      compactRevision: 0,
      cancelReason: '',
      fragment,
      events,
    };
  }

  #write(response: SharedWatchResponse): void {
    this.#counters.sentEvents += response.events.length;
    if (this.#responses.write(response)) return;
    this.#addPending(response.events.length);
    this.#blocked = true;
    this.#requests.pause();
  }

  #addPending(events: number): void {
    this.#pendingEvents += events;
    this.#counters.pendingEvents += events;
  }

  #header(): ResponseHeader {
    return this.#backend.header();
  }

  #drained(): void {
    this.#blocked = false;
    this.#addPending(-this.#pendingEvents);
    for (const entry of [...this.#held]) {
      // A resumed watcher may fill the sink again immediately. The others keep their place in the queue.
      if (this.#blocked) return;
      this.#held.delete(entry);
      entry.watcher?.resume();
    }
    this.#resume();
  }

  #resume(): void {
    if (this.#blocked || this.#isClosed) return;
    if (!this.#barriers.isFull) this.#requests.resume();
    this.#sendProgress();
  }

  /**
   * Responds to a progress request. The response promises that every event up to header.revision has been sent, so it
   * waits until all watchers have caught up. etcd 3.5.8 and later drop the request instead.
   */
  #sendProgress(): void {
    // As in etcd, a stream without watchers gets no response.
    if (this.#entries.size === 0) this.#progressRequested = false;
    if (!this.#progressRequested) return;
    const behind = [...this.#entries.values()].some((entry) => !this.#isSynced(entry));
    if (!behind && !this.#blocked) {
      this.#progressRequested = false;
      this.#send({ watchId: NO_WATCH_ID });
    } else {
      this.#cancelProgressRetry?.();
      this.#cancelProgressRetry = this.#deps.clock.setTimer(PROGRESS_RETRY_MS, () =>
        this.#sendProgress(),
      );
    }
  }

  /**
   * A watcher that starts at a future revision gets no progress notification, because an earlier revision would rewind
   * its client.
   */
  #isSynced({ watcher, startRevision }: Entry): boolean {
    const { revision } = this.#backend.state;
    return (
      watcher !== undefined && watcher.progressRevision >= revision && startRevision <= revision + 1
    );
  }

  #startProgressTimer(): void {
    const { clock, watchProgressIntervalMs } = this.#deps;
    this.#cancelProgressTimer ??= clock.setTimer(watchProgressIntervalMs, () => {
      this.#cancelProgressTimer = undefined;
      this.#notifyProgress();
    });
  }

  #notifyProgress(): void {
    let wanted = false;
    for (const entry of this.#entries.values()) {
      if (!entry.progressNotify) continue;
      wanted = true;
      if (entry.idle && !this.#blocked && this.#isSynced(entry)) this.#send({ watchId: entry.id });
      entry.idle = true;
    }
    if (wanted) this.#startProgressTimer();
  }
}

function watchIdOf({ watchId }: WatchCancelRequest): WatchId {
  const id = Number(watchId);
  return Number.isSafeInteger(id) ? id : watchId;
}

/**
 * Interprets the range as etcd does: an empty key is the smallest key, no range_end selects one key, and "\0" selects
 * all keys from `key` on.
 */
function watchSpec(request: WatchCreateRequest): WatchSpec {
  return {
    key: request.key.length === 0 ? Buffer.of(0) : request.key,
    end: request.rangeEnd.length === 0 ? undefined : request.rangeEnd,
    startRevision: Math.max(request.startRevision, 0),
    noPut: request.filters.includes(FilterType.NOPUT),
    noDelete: request.filters.includes(FilterType.NODELETE),
    prevKv: request.prevKv,
  };
}
