import type { ClientDuplexStream } from '@grpc/grpc-js';
import { type Clock, systemClock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import type { WatchCheckpoint } from '#contract/watch/watch.ts';
import { remoteMessage } from '#messages/remote.ts';
import type { Event } from '#proto/etcd/kv.ts';
import {
  ResponseHeader,
  WatchCreateRequest,
  WatchCreateRequest_FilterType,
  type WatchRequest,
  type WatchResponse,
  WatchService,
} from '#proto/etcd/rpc.ts';
import { isStaleToken, mayBeStaleToken } from './auth-token.ts';
import type { EndpointChannel } from './channel.ts';
import type { EtcdConnection } from './connection.ts';
import { type RemoteError, toRemoteError } from './errors.ts';
import { ATTEMPT_TIMEOUT_MS, Backoff, isRejectedLogin } from './retry-policy.ts';
import { isCompactedAt, WatchHistory } from './watch-history.ts';
import { ProgressRequests, type ProgressStream } from './watch-progress.ts';
import { readInFragments } from './watch-responses.ts';
import type { ResumeGuard, WatchOptions, WatchReport } from './watch-types.ts';

/** The server's confirmation of a watch. `revision` is that of the member, which may lag. */
interface CreatedWatch {
  channel: EndpointChannel;
  revision: number;
  watchId: number;
}

const PERMANENT_ERRORS = ['Unsupported', 'PermissionDenied', 'Unauthenticated', 'InvalidArgument'];

/**
 * A watch that survives broken streams. It keeps its position current (watch-progress.ts), and resumes there on any
 * endpoint that responds, once it has checked that the cluster still has the same history (watch-history.ts).
 */
export class WatchSubscription implements Disposable {
  readonly #connection: EtcdConnection;
  readonly #options: WatchOptions;
  readonly #onReport: (report: WatchReport) => void;
  readonly #clock: Clock;
  /** The revision to resume at. It is 0 until the first stream reports the current revision. */
  #nextRevision: number;
  /**
   * The number of events of #nextRevision that were already delivered. It is non-zero only between the fragments of a
   * response, which may split a revision.
   */
  #deliveredOfNext = 0;
  /**
   * The current stream's progress since its last event, or 0. It moves #nextRevision only when the stream closes, so an
   * event that an overloaded old server sends after its progress is still delivered.
   */
  #quietUpTo = 0;
  /** The number of events that the resumed stream repeats and that must be dropped. */
  #toSkip = 0;
  #stream: ClientDuplexStream<WatchRequest, WatchResponse> | null = null;
  /** The channel of the current or the last stream. */
  #channel: EndpointChannel | null = null;
  /** Null until the current stream has opened. */
  #progress: ProgressRequests | null = null;
  #history: WatchHistory;
  /** Whether the next stream continues an earlier one without a reported gap. */
  #continues: boolean;
  /** The last revision that was reported with `mayLackDeletions`, or 0. */
  #incompleteRevision = 0;
  /** Aborts the reads that belong to the current stream. */
  #reads = new AbortController();
  readonly #backoff: Backoff;
  #hasOpened = false;
  /** The cluster ID, or 0 until the first stream reports it. */
  #clusterId = 0n;
  /** Whether a token was rejected since the last successful open. */
  #wasDenied = false;
  /** Whether the server must split its responses, which is expensive; see watch-responses.ts. */
  #needsFragments = false;
  /** False while the watch replaces a working stream, for example to get fragments, which must not skip events. */
  #needsGuard: boolean;
  #paused = false;
  #closed = false;
  #cancelTimer: (() => void) | null = null;

  constructor(
    connection: EtcdConnection,
    options: WatchOptions,
    onReport: (report: WatchReport) => void,
    clock: Clock = systemClock,
  ) {
    this.#connection = connection;
    this.#options = options;
    this.#nextRevision = options.startRevision;
    this.#onReport = onReport;
    this.#clock = clock;
    this.#backoff = new Backoff('stream', clock);
    this.#history = new WatchHistory(connection, options, options.checkpoint);
    this.#continues = options.checkpoint !== undefined;
    this.#needsGuard = options.resumeGuard?.checksFirstStream === true;
    this.#open();
  }

  /** Whether a large response may be on its way. */
  get isTransferring(): boolean {
    return this.#channel?.isTransferring ?? false;
  }

  /** Identifies the history that the watch has reported so far, for a later watch that continues it. */
  get checkpoint(): WatchCheckpoint | undefined {
    return this.#history.checkpointAt(this.position);
  }

  /** All events up to this revision have been reported. */
  get position(): number {
    return Math.max(this.#nextRevision - 1, this.#quietUpTo);
  }

  get isOpen(): boolean {
    return this.#progress !== null;
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  /** Closes an open stream, and continues where the resume guard decides. Without a guard, it does nothing. */
  recheck(): void {
    if (!this.isOpen || this.#options.resumeGuard === undefined) return;
    this.#dropStream();
    this.#needsGuard = true;
    this.#open();
  }

  /** Stops reading from the socket, so that flow control makes the server hold events back. */
  pause(): void {
    this.#paused = true;
    this.#applyPause();
  }

  resume(): void {
    this.#paused = false;
    this.#applyPause();
  }

  /** Requests progress now, instead of at the next interval. `onProgress` receives the response, if there is one. */
  requestProgress(): void {
    void this.#progress?.request();
  }

  dispose(): void {
    this.#closed = true;
    this.#dropStream();
  }

  /** Until a stream has opened, it must read its create response, and must deliver no events during the check. */
  #applyPause(): void {
    if (!this.isOpen) return;
    if (this.#paused) this.#stream?.pause();
    else this.#stream?.resume();
  }

  #open(startRevision: number = this.#nextRevision): void {
    if (this.#closed) return;
    let channel: EndpointChannel | undefined;
    try {
      channel = this.#connection.candidates()[0];
    } catch (error) {
      // The connection has been disposed.
      this.#fail(toRemoteError(error, { endpoint: '', method: 'Watch' }).message);
      return;
    }
    if (channel === undefined) return;
    if (startRevision === 0) this.#needsGuard = false;
    const guard = this.#needsGuard ? this.#options.resumeGuard : undefined;
    const used = channel;
    this.#channel = used;
    this.#toSkip = this.#deliveredOfNext;
    const stream = used.duplex(WatchService.watch, { requireLeader: true });
    this.#stream = stream;
    let isCreated = false;
    const broken = (error: unknown) => {
      if (this.#stream === stream) this.#onBroken(used, error, isCreated);
    };
    readInFragments(stream, (response) => {
      if (this.#stream !== stream) return;
      isCreated = true;
      const isConfirmed = response.created && !response.canceled;
      if (isConfirmed && guard) this.#reopenAfterCheck(guard, used, response);
      else if (isConfirmed && startRevision === 0 && this.#connection.isKine)
        this.#reopenOnKine(response);
      else this.#onResponse(used, response);
    });
    stream.on('error', broken);
    stream.on('end', () => broken(new Error(String(remoteMessage('streamEnded')))));
    const create = WatchCreateRequest.create();
    create.key = this.#options.key;
    create.rangeEnd = this.#options.rangeEnd;
    // Until the guard has decided, a stream only finds a member that responds, and must not start a replay.
    create.startRevision = guard ? 0 : startRevision;
    create.prevKv = this.#options.prevKv;
    create.progressNotify = true;
    create.fragment = this.#needsFragments;
    create.filters = filtersFor(this.#options.only);
    stream.write({ requestUnion: { $case: 'createRequest', value: create } });
    this.#clearTimer();
    this.#cancelTimer = this.#expectResponse(used);
  }

  #reopenAfterCheck(guard: ResumeGuard, channel: EndpointChannel, { header }: WatchResponse): void {
    this.#dropStream();
    this.#connection.report(channel, true);
    const { signal } = this.#reads;
    guard.check(this.#nextRevision, header?.revision ?? 0, signal).then(
      (next) => {
        if (signal.aborted) return;
        this.#needsGuard = false;
        if (next > this.#nextRevision) {
          // The next stream still checks for a restore, with the evidence from before the gap.
          const { checkpoint } = this;
          this.#history = new WatchHistory(this.#connection, this.#options, checkpoint);
          this.#advance(next);
          this.#onReport({ kind: 'skipped', revision: next - 1, checkpoint });
        }
        this.#open();
      },
      (error: unknown) => {
        if (!signal.aborted) this.#onBroken(channel, error);
      },
    );
  }

  /** Treats the stream as broken unless the returned function is called in time. */
  #expectResponse(channel: EndpointChannel): () => void {
    const timeoutMs = this.#connection.allowingForDistance(ATTEMPT_TIMEOUT_MS);
    return channel.setDeadline(timeoutMs, () => {
      const message = remoteMessage('watchTimeout', { endpoint: channel.endpoint.address });
      // This attempt has already waited, and the longest delay on top would exceed the recovery time.
      this.#backoff.reset();
      this.#onBroken(channel, new Error(String(message)));
    });
  }

  #onResponse(channel: EndpointChannel, response: WatchResponse): void {
    const { header = ResponseHeader.create(), canceled, created, events } = response;
    if (this.#progress?.take(response)) return;
    if (canceled) this.#onCanceled(channel, response);
    else if (created) this.#onCreated(channel, header, response.watchId);
    else if (events.length > 0) this.#onEvents(events, response.fragment);
    // A progress notification means that all events up to this revision were sent.
    else this.#onProgress(header.revision);
  }

  /**
   * kine opens a watch without a start revision at a cached revision, which concurrent writes can leave behind. With a
   * start revision it reports the current one, so the watch is opened again, and #onEvents drops the replayed events.
   */
  #reopenOnKine({ header }: WatchResponse): void {
    this.#dropStream();
    this.#open((header?.revision ?? 0) + 1);
  }

  #onProgress(revision: number): void {
    if (revision <= this.position) return;
    this.#quietUpTo = revision;
    this.#options.onProgress?.(revision);
  }

  #onCreated(
    channel: EndpointChannel,
    { clusterId, revision }: ResponseHeader,
    watchId: number,
  ): void {
    this.#clearTimer();
    const known = this.#clusterId;
    // A proxy may omit the cluster ID.
    this.#clusterId = clusterId || known;
    const isOther = known !== 0n && this.#clusterId !== known;
    const created = { channel, revision, watchId };
    if (isOther) this.#onReplaced(revision);
    else if (this.#continues || revision + 1 < this.#nextRevision) void this.#checkHistory(created);
    else this.#onOpened(created, false);
  }

  /** Holds back the events of a new stream until the cluster is known to have the watch's history. */
  async #checkHistory(created: CreatedWatch): Promise<void> {
    const { signal } = this.#reads;
    this.#stream?.pause();
    const next = this.#nextRevision;
    try {
      const { history, revision } = await this.#history.check(next - 1, created.revision, signal);
      const isUnchecked = this.#continues && history === 'unknown';
      // The server accepts a watch at its compact revision, even if it has dropped the deletions there.
      const isIncomplete =
        isUnchecked &&
        next !== this.#incompleteRevision &&
        (await isCompactedAt(this.#connection, this.#options.key, next, { signal })) &&
        (await this.#mayDropDeletions(created.channel));
      if (signal.aborted) return;
      if (history === 'replaced') this.#onReplaced(revision);
      else this.#onOpened(created, isUnchecked);
      if (isIncomplete && !signal.aborted) await this.#onCompacted(created.channel, next);
    } catch (error) {
      if (!signal.aborted) this.#onBroken(created.channel, error);
    }
  }

  #mayDropDeletions({ endpoint }: EndpointChannel): Promise<boolean> {
    return this.#connection.mayBe('compactionDropsDeletions', [endpoint.url]).catch(() => true);
  }

  #onOpened(created: CreatedWatch, isUnchecked: boolean): void {
    const { channel, revision } = created;
    this.#backoff.reset();
    this.#hasOpened = true;
    this.#wasDenied = false;
    this.#continues = true;
    this.#connection.report(channel, true);
    if (this.#nextRevision === 0) this.#nextRevision = revision + 1;
    this.#progress = this.#startProgress(created);
    if (!this.#options.skipsBaseline) {
      const started = this.#deliveredOfNext > 0 ? this.#nextRevision : this.#nextRevision - 1;
      void this.#history.readBaseline(Math.max(revision, started), this.#reads.signal);
    }
    this.#onReport({
      kind: 'opened',
      revision,
      nextRevision: this.#nextRevision,
      endpoint: channel.endpoint.url,
      ...(isUnchecked && { isUnchecked }),
    });
    this.#applyPause();
  }

  #startProgress({ channel, revision, watchId }: CreatedWatch): ProgressRequests {
    const connection = this.#connection;
    const stream: ProgressStream = {
      key: this.#options.key,
      watchId,
      send: (request) => void this.#stream?.write(request),
      isPaused: () => this.#paused,
      mayOvertake: () => connection.mayBe('progressOvertakesEvents').catch(() => true),
      isAhead: (reached) => reached > this.position,
      onProgress: (reached) => this.#onProgress(reached),
      // etcd starts to replay once the buffered events have been read.
      onSuspended: () => this.recheck(),
      onRejected: (reason) => void this.#renewToken(channel, reason),
      // A server that loads a long history for this watch can be silent for much longer, and would start again.
      expectResponse: () => (this.position >= revision ? this.#expectResponse(channel) : null),
    };
    return new ProgressRequests(stream, this.#clock);
  }

  #onReplaced(revision: number): void {
    this.#dropStream();
    this.#nextRevision = revision + 1;
    this.#deliveredOfNext = 0;
    this.#incompleteRevision = 0;
    this.#reopenAfterGap({ kind: 'replaced', revision });
  }

  async #onCompacted(channel: EndpointChannel, compactRevision: number): Promise<void> {
    this.#quietUpTo = 0;
    // A restore would bring this revision back.
    const { checkpoint } = this;
    this.#dropStream();
    const mayLackDeletions = await this.#mayDropDeletions(channel);
    if (this.#closed) return;
    if (mayLackDeletions) this.#incompleteRevision = compactRevision;
    this.#advance(compactRevision);
    this.#reopenAfterGap(
      { kind: 'compacted', compactRevision, ...(mayLackDeletions && { mayLackDeletions }) },
      checkpoint,
    );
  }

  #reopenAfterGap(report: WatchReport, earlier?: WatchCheckpoint): void {
    this.#history = new WatchHistory(this.#connection, this.#options, earlier);
    this.#continues = false;
    this.#onReport(report);
    this.#open();
  }

  #onEvents(all: Event[], isFragment: boolean): void {
    const events: Event[] = [];
    this.#quietUpTo = 0;
    for (const event of all) {
      const revision = event.kv?.modRevision ?? 0;
      if (revision < this.#nextRevision) continue;
      if (revision > this.#nextRevision) this.#advance(revision);
      if (this.#toSkip > 0) {
        this.#toSkip -= 1;
        continue;
      }
      this.#deliveredOfNext += 1;
      this.#history.record(event);
      events.push(event);
    }
    // Only the last fragment of a response is guaranteed to complete a revision.
    if (!isFragment && this.#deliveredOfNext > 0) this.#advance(this.#nextRevision + 1);
    if (events.length > 0) this.#onReport({ kind: 'events', events, isFragment });
  }

  #advance(nextRevision: number): void {
    if (nextRevision <= this.#nextRevision) return;
    this.#nextRevision = nextRevision;
    this.#deliveredOfNext = 0;
    this.#toSkip = 0;
  }

  #onCanceled(channel: EndpointChannel, { compactRevision, cancelReason }: WatchResponse): void {
    if (compactRevision > 0) {
      void this.#onCompacted(channel, compactRevision);
      return;
    }
    if (this.#renewToken(channel, cancelReason)) return;
    const isStale = channel.signsIn && isStaleToken({ details: cancelReason });
    if (isStale || /no leader|leader changed|stopped|timed out/i.test(cancelReason)) {
      this.#onBroken(channel, new Error(cancelReason));
      return;
    }
    this.#fail(cancelReason === '' ? String(remoteMessage('watchCancelled')) : cancelReason);
  }

  /** Opens a new stream if a rejection may be due to an expired token, and returns whether it did. */
  #renewToken(channel: EndpointChannel, reason: string): boolean {
    if (!channel.signsIn || !mayBeStaleToken(reason) || this.#wasDenied) return false;
    // The channel has discarded the token, and logs in again for the next stream.
    this.#wasDenied = true;
    this.#dropStream();
    this.#open();
    return true;
  }

  /** `isCreated` is set if the error ended a stream whose watch the server had confirmed. */
  #onBroken(channel: EndpointChannel, cause: unknown, isCreated = false): void {
    const error = toRemoteError(cause, { endpoint: channel.endpoint.address, method: 'Watch' });
    this.#dropStream();
    if (this.#closed) return;
    // A gap that was just reported does not cover this outage.
    this.#continues ||= this.#hasOpened;
    if (error.code === 'TooLarge' && !this.#needsFragments) {
      this.#needsFragments = true;
      this.#open();
      return;
    }
    // The caller has accepted the first replay, which has not started unless a watch was created.
    this.#needsGuard ||= this.#hasOpened || isCreated;
    this.#connection.report(channel, false);
    if (this.#isPermanent(error, isCreated)) {
      this.#fail(error.message);
      return;
    }
    const delayMs = this.#backoff.fail();
    const isRefused = error.elsewhere && error.outcome === 'unsent';
    if (isRefused && this.#backoff.failures < this.#connection.endpoints.length) {
      // The next member may succeed immediately, for example if this one is a learner.
      this.#open();
      return;
    }
    this.#onReport({ kind: 'reconnecting', nextRevision: this.#nextRevision, error });
    if (!this.#closed) this.#setTimer(delayMs, () => this.#open());
  }

  #isPermanent(error: RemoteError, isCreated: boolean): boolean {
    // Either an event does not fit, or the create request, unless it has been accepted before.
    if (error.code === 'TooLarge') return isCreated || !this.#hasOpened;
    // A running watch outlasts a rejected login, which the user can correct. Reopening does not repeat that login.
    return PERMANENT_ERRORS.includes(error.code) && !(this.#hasOpened && isRejectedLogin(error));
  }

  #fail(error: string): void {
    this.dispose();
    this.#onReport({ kind: 'failed', error });
  }

  #dropStream(): void {
    if (this.#quietUpTo > 0) this.#advance(this.#quietUpTo + 1);
    this.#quietUpTo = 0;
    this.#clearTimer();
    this.#progress?.dispose();
    this.#progress = null;
    this.#reads.abort();
    this.#reads = new AbortController();
    const stream = this.#stream;
    this.#stream = null;
    if (stream === null) return;
    // Cancelling emits an error, which is ignored.
    stream.removeAllListeners();
    stream.on('error', () => {});
    stream.cancel();
  }

  #setTimer(delayMs: number, callback: () => void): void {
    this.#clearTimer();
    this.#cancelTimer = this.#clock.setTimer(delayMs, () => {
      this.#cancelTimer = null;
      callback();
    });
  }

  #clearTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }
}

function filtersFor(only: 'put' | 'delete' | undefined): WatchCreateRequest_FilterType[] {
  if (only === undefined) return [];
  const { NOPUT, NODELETE } = WatchCreateRequest_FilterType;
  return [only === 'put' ? NODELETE : NOPUT];
}
