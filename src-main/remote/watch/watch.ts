import { type Clock, systemClock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { errorMessage } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import { crosses } from '#base/threshold.ts';
import { WatchCursor } from '#common/watch/watch-cursor.ts';
import type { WatchCheckpoint } from '#contract/watch/watch.ts';
import { remoteMessage } from '#messages/remote.ts';
import type { Event } from '#proto/etcd/kv.ts';
import { ResponseHeader, type WatchResponse } from '#proto/etcd/rpc.ts';
import { isStaleToken, mayBeStaleToken } from '../auth-token.ts';
import type { EndpointChannel } from '../channel.ts';
import type { EtcdConnection } from '../connection.ts';
import { RemoteError, toRemoteError } from '../errors.ts';
import { ATTEMPT_TIMEOUT_MS, Backoff, isRejectedLogin } from '../retry-policy.ts';
import { CatchUp } from './watch-catch-up.ts';
import { isCompactedAt } from './watch-evidence.ts';
import { WatchHistory } from './watch-history.ts';
import { ProgressRequests, type ProgressStream } from './watch-progress.ts';
import { createRequest, ONLY, WatchStream } from './watch-stream.ts';
import type { ResumeGuard, WatchOptions, WatchReport } from './watch-types.ts';

/** The server's confirmation of a watch. `revision` is that of the member, which may lag. */
interface CreatedWatch {
  stream: WatchStream;
  revision: number;
  watchId: number;
}

const PERMANENT_ERRORS = ['Unsupported', 'PermissionDenied', 'Unauthenticated', 'InvalidArgument'];

/** What the next stream must do. A field that a reason omits keeps its value, so a pending check is never lost. */
interface NextStream {
  /** The resume guard decides where it starts. A stream that replaces a working one must not skip events. */
  needsGuard: boolean;
  /** It continues an earlier stream without a reported gap, so the cluster's history is checked. */
  continues: boolean;
  /** The server must split its responses, which is expensive; see watch-responses.ts. */
  needsFragments: boolean;
  /** It has a new token, so another rejection is final. */
  hasNewToken: boolean;
}

/** Every reason to replace a stream. */
const REOPEN = {
  /** A gap that was just reported does not cover an outage after it. */
  outage: { needsGuard: true, continues: true },
  /** The server has started the first replay, but the watch has reported nothing yet. */
  interruptedStart: { needsGuard: true },
  /** The caller has accepted the first replay, which has not started. */
  failedStart: {},
  backlog: { needsGuard: true },
  guardPassed: { needsGuard: false },
  gap: { continues: false },
  oversized: { needsFragments: true },
  /** The channel has discarded the token, and logs in again for the next stream. */
  staleToken: { hasNewToken: true },
  /**
   * kine opens a watch without a start revision at a cached revision, which concurrent writes can leave behind. With a
   * start revision it reports the current one, and the cursor drops the replayed events.
   */
  cachedRevision: {},
} satisfies Record<string, Partial<NextStream>>;

/**
 * A watch that survives broken streams. It keeps its position current (watch-progress.ts, watch-catch-up.ts), and resumes
 * there on any endpoint that responds, once it has checked that the cluster still has the same history (watch-history.ts).
 */
export class WatchSubscription implements Disposable {
  readonly #connection: EtcdConnection;
  readonly #options: WatchOptions;
  readonly #onReport: (report: WatchReport) => void;
  readonly #clock: Clock;
  readonly #backoff: Backoff;
  readonly #closed = new AbortController();
  readonly #next: NextStream;
  #cursor: WatchCursor;
  #history: WatchHistory;
  #stream: WatchStream | null = null;
  /** The channel of the current or the last stream. */
  #channel: EndpointChannel | null = null;
  #progress: ProgressRequests | CatchUp | null = null;
  #state: 'starting' | 'open' | 'reopening' = 'starting';
  /** The last revision that was reported with `mayLackDeletions`, or 0. */
  #incompleteRevision = 0;
  /** The cluster ID, or 0 until the first stream reports it. */
  #clusterId = 0n;
  #paused = false;
  #cancelTimer = (): void => {};

  constructor(
    connection: EtcdConnection,
    options: WatchOptions,
    onReport: (report: WatchReport) => void,
    clock: Clock = systemClock,
  ) {
    this.#connection = connection;
    this.#options = options;
    this.#cursor = new WatchCursor(options.startRevision);
    this.#onReport = onReport;
    this.#clock = clock;
    this.#backoff = new Backoff('stream', clock);
    this.#history = new WatchHistory(connection, options, options.checkpoint);
    this.#next = {
      needsGuard: options.resumeGuard?.checksFirstStream === true,
      continues: options.checkpoint !== undefined,
      needsFragments: false,
      hasNewToken: false,
    };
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
    return this.#cursor.position;
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  /** Closes an open stream, and continues where the resume guard decides. Without a guard, it does nothing. */
  recheck(): void {
    if (this.isOpen && this.#options.resumeGuard) this.#reopen('backlog');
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
    this.#closed.abort();
    this.#dropStream();
  }

  /** Until a stream has opened, it must read its create response, and must deliver no events during the check. */
  #applyPause(): void {
    if (!this.isOpen) return;
    if (this.#paused) this.#stream?.call.pause();
    else this.#stream?.call.resume();
  }

  #reopen(
    reason: keyof typeof REOPEN,
    { delayMs, startRevision }: { delayMs?: number; startRevision?: number } = {},
  ): void {
    // The listener of a report may have disposed of the watch.
    if (this.#closed.signal.aborted) return;
    this.#dropStream();
    Object.assign(this.#next, REOPEN[reason]);
    if (delayMs === undefined) this.#open(startRevision);
    else this.#cancelTimer = this.#clock.setTimer(delayMs, () => this.#open(startRevision));
  }

  #open(startRevision: number = this.#cursor.nextRevision): void {
    const channel = this.#chooseChannel();
    if (channel === undefined) return;
    const { key, rangeEnd, prevKv, only, resumeGuard, catchUp } = this.#options;
    if (startRevision === 0) this.#next.needsGuard = false;
    const guard = this.#next.needsGuard ? resumeGuard : undefined;
    const onResponse = (response: WatchResponse): void => {
      const isConfirmed = response.created && !response.canceled;
      const revision = response.header?.revision ?? 0;
      if (isConfirmed && guard) void this.#checkGuard(guard, channel, revision);
      else if (isConfirmed && startRevision === 0 && this.#connection.isKine)
        this.#reopen('cachedRevision', { startRevision: revision + 1 });
      else this.#onResponse(stream, response);
    };
    const stream = new WatchStream(channel, onResponse, (...end) =>
      this.#onBroken(channel, ...end),
    );
    this.#stream = stream;
    this.#channel = channel;
    const request = createRequest({
      key,
      rangeEnd,
      // Until the guard has decided, a stream only finds a member that responds, and must not start a replay.
      startRevision: guard ? 0 : startRevision,
      prevKv,
      progressNotify: catchUp === undefined,
      fragment: this.#next.needsFragments,
      filters: only ? ONLY[only] : [],
    });
    stream.call.write(request);
    this.#cancelTimer = this.#expectResponse(channel);
    if (catchUp === undefined || guard) return;
    const onProgress = (revision: number): void => this.#onProgress(revision);
    const clock = this.#clock;
    this.#progress = new CatchUp(stream, { ...catchUp, key, startRevision, clock, onProgress });
  }

  #chooseChannel(): EndpointChannel | undefined {
    try {
      return this.#connection.candidates()[0];
    } catch (cause) {
      // The connection has been disposed.
      this.#fail(errorMessage(cause), cause);
      return undefined;
    }
  }

  async #checkGuard(guard: ResumeGuard, channel: EndpointChannel, revision: number): Promise<void> {
    this.#dropStream();
    this.#connection.report(channel, true);
    const { signal } = this.#closed;
    try {
      const next = await guard.check(this.#cursor.nextRevision, revision, signal);
      if (next > this.#cursor.nextRevision && !signal.aborted) {
        // The next stream still checks for a restore, with the evidence from before the gap.
        const { checkpoint } = this;
        this.#cursor.advance(next);
        this.#reportGap({ kind: 'skipped', revision: next - 1, checkpoint }, checkpoint);
      }
      this.#reopen('guardPassed');
    } catch (error) {
      if (!signal.aborted) this.#onBroken(channel, error);
    }
  }

  /** Treats the stream as broken unless the returned function is called in time. */
  #expectResponse(channel: EndpointChannel): () => void {
    const timeoutMs = this.#connection.allowingForDistance(ATTEMPT_TIMEOUT_MS);
    return channel.setDeadline(timeoutMs, () => {
      const endpoint = channel.endpoint.address;
      const rule = { code: 'Timeout', outcome: 'unknown', elsewhere: true, endpoint } as const;
      // This attempt has already waited, and the longest delay on top would exceed the recovery time.
      this.#backoff.reset();
      this.#onBroken(channel, new RemoteError(rule, remoteMessage('watchTimeout', { endpoint })));
    });
  }

  #onResponse(stream: WatchStream, response: WatchResponse): void {
    const { header = ResponseHeader.create(), canceled, created, events } = response;
    if (this.#progress?.take(response)) return;
    if (canceled) this.#onCanceled(stream.channel, response);
    else if (created) this.#onCreated(stream, header, response.watchId);
    else if (events.length > 0) this.#onEvents(events, response.fragment);
    // A progress notification means that all events up to this revision were sent.
    else this.#onProgress(header.revision);
  }

  #onProgress(revision: number): void {
    if (this.#cursor.acceptProgress(revision)) this.#options.onProgress?.(revision);
  }

  #onEvents(all: Event[], isFragment: boolean): void {
    const events = this.#cursor.acceptEvents(all, ({ kv }) => kv?.modRevision ?? 0, isFragment);
    for (const event of events) this.#history.record(event);
    if (events.length > 0) this.#onReport({ kind: 'events', events, isFragment });
  }

  #onCreated(stream: WatchStream, { clusterId, revision }: ResponseHeader, watchId: number): void {
    this.#cancelTimer();
    const known = this.#clusterId;
    // A proxy may omit the cluster ID.
    this.#clusterId = clusterId || known;
    const isOther = known !== 0n && this.#clusterId !== known;
    const created = { stream, revision, watchId };
    if (isOther) this.#onReplaced(revision);
    else if (this.#next.continues || revision < this.position) void this.#checkHistory(created);
    else this.#onOpened(created, false);
  }

  /** Holds back the events of a new stream until the cluster is known to have the watch's history. */
  async #checkHistory(created: CreatedWatch): Promise<void> {
    const { call, channel, signal } = created.stream;
    call.pause();
    const next = this.#cursor.nextRevision;
    try {
      const { history, revision } = await this.#history.check(next - 1, created.revision, signal);
      const isUnchecked = this.#next.continues && history === 'unknown';
      // The server accepts a watch at its compact revision, even if it has dropped the deletions there.
      const isIncomplete =
        isUnchecked &&
        next !== this.#incompleteRevision &&
        (await isCompactedAt(this.#connection, this.#options.key, next, { signal })) &&
        (await this.#mayDropDeletions(channel));
      if (signal.aborted) return;
      if (history === 'replaced') this.#onReplaced(revision);
      else this.#onOpened(created, isUnchecked);
      if (isIncomplete && !signal.aborted) await this.#onCompacted(channel, next);
    } catch (error) {
      if (!signal.aborted) this.#onBroken(channel, error);
    }
  }

  #mayDropDeletions({ endpoint }: EndpointChannel): Promise<boolean> {
    return this.#connection.mayBe('compactionDropsDeletions', [endpoint.url]).catch(() => true);
  }

  #onOpened(created: CreatedWatch, isUnchecked: boolean): void {
    const { stream, revision } = created;
    const cursor = this.#cursor;
    this.#backoff.reset();
    this.#state = 'open';
    this.#next.hasNewToken = false;
    this.#next.continues = true;
    this.#connection.report(stream.channel, true);
    if (cursor.nextRevision === 0) cursor.advance(revision + 1);
    this.#progress ??= this.#startProgress(created);
    if (!this.#options.skipsBaseline) {
      void this.#history.readBaseline(Math.max(revision, cursor.startedRevision), stream);
    }
    this.#onReport({
      kind: 'opened',
      revision,
      nextRevision: cursor.nextRevision,
      endpoint: stream.channel.endpoint.url,
      ...(isUnchecked && { isUnchecked }),
    });
    this.#applyPause();
  }

  #startProgress({ stream: { channel }, revision, watchId }: CreatedWatch): ProgressRequests {
    const connection = this.#connection;
    const stream: ProgressStream = {
      key: this.#options.key,
      watchId,
      send: (request) => void this.#stream?.call.write(request),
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
    this.#cursor = new WatchCursor(revision + 1);
    this.#incompleteRevision = 0;
    this.#reportGap({ kind: 'replaced', revision });
    this.#reopen('gap');
  }

  async #onCompacted(channel: EndpointChannel, compactRevision: number): Promise<void> {
    this.#cursor.discardProgress();
    // A restore would bring this revision back.
    const { checkpoint } = this;
    this.#dropStream();
    // A watch that ends at this gap saves the round trip for the version.
    const mayLackDeletions =
      this.#options.catchUp !== undefined || (await this.#mayDropDeletions(channel));
    if (this.#closed.signal.aborted) return;
    if (mayLackDeletions) this.#incompleteRevision = compactRevision;
    this.#cursor.advance(compactRevision);
    this.#reportGap(
      { kind: 'compacted', compactRevision, ...(mayLackDeletions && { mayLackDeletions }) },
      checkpoint,
    );
    this.#reopen('gap');
  }

  #reportGap(report: WatchReport, earlier?: WatchCheckpoint): void {
    this.#history = new WatchHistory(this.#connection, this.#options, earlier);
    this.#onReport(report);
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
    this.#fail(String(describeCancellation(cancelReason)));
  }

  /** Opens a new stream if a rejection may be due to an expired token, and returns whether it did. */
  #renewToken(channel: EndpointChannel, reason: string): boolean {
    const mayHelp = channel.signsIn && mayBeStaleToken(reason) && !this.#next.hasNewToken;
    if (mayHelp) this.#reopen('staleToken');
    return mayHelp;
  }

  /** `isCreated` is set if the error ended a stream whose watch the server had confirmed. */
  #onBroken(channel: EndpointChannel, cause: unknown, isCreated = false): void {
    const error = toRemoteError(cause, { endpoint: channel.endpoint.address, method: 'Watch' });
    this.#dropStream();
    if (
      crosses('watch: oversized response', error.code === 'TooLarge') &&
      !this.#next.needsFragments
    ) {
      this.#reopen('oversized');
      return;
    }
    this.#connection.report(channel, false);
    const hasOpened = this.#state !== 'starting';
    if (isPermanent(error, isCreated, hasOpened)) {
      this.#fail(error.message, error);
      return;
    }
    const atStart = isCreated ? 'interruptedStart' : 'failedStart';
    const reason = hasOpened ? 'outage' : atStart;
    const delayMs = this.#backoff.fail();
    const isRefused = error.elsewhere && error.outcome === 'unsent';
    if (isRefused && this.#backoff.failures < this.#connection.endpoints.length) {
      // The next member may succeed immediately, for example if this one is a learner.
      this.#reopen(reason);
      return;
    }
    this.#onReport({ kind: 'reconnecting', nextRevision: this.#cursor.nextRevision, error });
    this.#reopen(reason, { delayMs });
  }

  #fail(error: string, cause?: unknown): void {
    this.dispose();
    this.#onReport({ kind: 'failed', error, cause });
  }

  #dropStream(): void {
    if (this.isOpen) this.#state = 'reopening';
    this.#cursor.endStream();
    this.#cancelTimer();
    this.#progress?.dispose();
    this.#progress = null;
    this.#stream?.close();
    this.#stream = null;
  }
}

/** etcd gives the reason as Go prints a gRPC status. */
function describeCancellation(reason: string): Text {
  if (/etcdserver: permission denied/.test(reason)) return remoteMessage('permissionDenied');
  return reason.replace(/^rpc error: code = \w+ desc = /, '') || remoteMessage('watchCancelled');
}

function isPermanent(error: RemoteError, isCreated: boolean, hasOpened: boolean): boolean {
  // Either an event does not fit, or the create request, unless it has been accepted before.
  if (error.code === 'TooLarge') return isCreated || !hasOpened;
  // A running watch outlasts a rejected login, which the user can correct. Reopening does not repeat that login.
  return PERMANENT_ERRORS.includes(error.code) && !(hasOpened && isRejectedLogin(error));
}
