import type { ClientDuplexStream } from '@grpc/grpc-js';
import { type Clock, systemClock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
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
import { ProgressRequests } from './watch-progress.ts';
import { readInFragments } from './watch-responses.ts';

export interface WatchOptions {
  key: Buffer;
  /** As in etcd's RangeRequest. It is empty for a single key. */
  rangeEnd: Buffer;
  /** 0 starts at the current revision. */
  startRevision: number;
  prevKv: boolean;
  /** A server-side filter for the event type. The default is both types. */
  only?: 'put' | 'delete' | undefined;
  /** Called when the watch advances without an event. All events up to this revision have been reported. */
  onProgress?: ((revision: number) => void) | undefined;
}

export type WatchReport =
  /** The stream is open. Events from `nextRevision` on follow. */
  | { kind: 'opened'; revision: number; nextRevision: number; endpoint: string }
  /** Events arrive in revision order, each exactly once. After a fragment, the last revision may have more events. */
  | { kind: 'events'; events: Event[]; isFragment: boolean }
  | { kind: 'reconnecting'; nextRevision: number; error: RemoteError }
  /** Events before this revision are lost. The watch resumes at this revision. */
  | { kind: 'compacted'; compactRevision: number }
  /**
   * The cluster was restored or replaced: its ID differs, or its revision is behind the watch. The watch resumes after
   * this revision, and earlier events are unknown.
   */
  | { kind: 'replaced'; revision: number }
  /** The watch has ended. */
  | { kind: 'failed'; error: string };

const PERMANENT_ERRORS = [
  'Unsupported',
  'PermissionDenied',
  'Unauthenticated',
  'InvalidArgument',
  'TooLarge',
];
const FIRST_RETRY_MS = 50;
const MAX_RETRY_MS = 2_000;
/** If the create request takes this long, the endpoint is considered hung and another is tried. */
const CREATE_TIMEOUT_MS = 3_000;

/**
 * A watch that survives broken streams. It tracks the last delivered event, and resumes after it on any endpoint that
 * responds.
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
  /** The number of events that the resumed stream repeats and that must be dropped. */
  #toSkip = 0;
  #stream: ClientDuplexStream<WatchRequest, WatchResponse> | null = null;
  /** The channel of the current or the last stream. */
  #channel: EndpointChannel | null = null;
  /** Null until the current stream has opened. */
  #progress: ProgressRequests | null = null;
  #failures = 0;
  /** The cluster ID, or 0 until the first stream reports it. */
  #clusterId = 0n;
  /** Whether a token was rejected since the last successful open. */
  #wasDenied = false;
  /** Whether the server must split its responses, which is expensive; see watch-responses.ts. */
  #needsFragments = false;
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
    this.#open();
  }

  /** Whether a large response may be on its way. */
  get isTransferring(): boolean {
    return this.#channel?.isTransferring ?? false;
  }

  /** Stops reading from the socket, so that flow control makes the server hold events back. */
  pause(): void {
    this.#paused = true;
    this.#stream?.pause();
  }

  resume(): void {
    this.#paused = false;
    this.#stream?.resume();
  }

  /** Asks the server how far the watch has come. `onProgress` receives the response, if there is one. */
  async requestProgress(): Promise<void> {
    const progress = this.#progress;
    if (progress === null || this.#paused) return;
    const mayOvertake = await this.#connection.mayBe('progressOvertakesEvents').catch(() => true);
    if (this.#progress === progress) progress.request(mayOvertake);
  }

  dispose(): void {
    this.#closed = true;
    this.#dropStream();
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
    const used = channel;
    this.#channel = used;
    this.#toSkip = this.#deliveredOfNext;
    const stream = used.duplex(WatchService.watch, { requireLeader: true });
    this.#stream = stream;
    const broken = (error: unknown) => {
      if (this.#stream === stream) this.#onBroken(used, error);
    };
    readInFragments(stream, (response) => {
      if (this.#stream !== stream) return;
      const isOpenedNow = startRevision === 0 && response.created && !response.canceled;
      if (isOpenedNow && this.#connection.isKine) this.#reopenOnKine(response);
      else this.#onResponse(used, response);
    });
    stream.on('error', broken);
    stream.on('end', () => broken(new Error(String(remoteMessage('streamEnded')))));
    const create = WatchCreateRequest.create();
    create.key = this.#options.key;
    create.rangeEnd = this.#options.rangeEnd;
    create.startRevision = startRevision;
    create.prevKv = this.#options.prevKv;
    create.progressNotify = true;
    create.fragment = this.#needsFragments;
    create.filters = filtersFor(this.#options.only);
    stream.write({ requestUnion: { $case: 'createRequest', value: create } });
    // The create response is awaited even while the watch is paused.
    this.#clearTimer();
    const timeoutMs = this.#connection.allowingForDistance(CREATE_TIMEOUT_MS);
    this.#cancelTimer = used.setDeadline(timeoutMs, () =>
      broken(new Error(String(remoteMessage('watchTimeout', { endpoint: used.endpoint.address })))),
    );
  }

  #onResponse(channel: EndpointChannel, response: WatchResponse): void {
    const { header = ResponseHeader.create(), canceled, created, events } = response;
    if (this.#progress?.take(response)) return;
    if (canceled) this.#onCanceled(channel, response);
    else if (created) this.#onCreated(channel, header);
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
    if (revision < this.#nextRevision) return;
    this.#advance(revision + 1);
    this.#options.onProgress?.(revision);
  }

  #onCreated(channel: EndpointChannel, { clusterId, revision }: ResponseHeader): void {
    this.#clearTimer();
    const known = this.#clusterId;
    // A proxy may omit the cluster ID.
    this.#clusterId = clusterId || known;
    const isOther = known !== 0n && this.#clusterId !== known;
    if (isOther) this.#onReplaced(revision);
    else if (revision + 1 < this.#nextRevision) this.#checkRevision(channel, revision);
    else this.#onOpened(channel, revision);
  }

  #onOpened(channel: EndpointChannel, revision: number): void {
    this.#failures = 0;
    this.#wasDenied = false;
    this.#connection.report(channel, true);
    if (this.#nextRevision === 0) this.#nextRevision = revision + 1;
    this.#progress = new ProgressRequests(
      {
        key: this.#options.key,
        send: (request) => void this.#stream?.write(request),
        isAhead: (reached) => reached >= this.#nextRevision,
        onProgress: (reached) => this.#onProgress(reached),
      },
      this.#clock,
    );
    this.#onReport({
      kind: 'opened',
      revision,
      nextRevision: this.#nextRevision,
      endpoint: channel.endpoint.url,
    });
    if (this.#paused) this.#stream?.pause();
    else this.#stream?.resume();
  }

  /**
   * Handles a member whose revision is behind the watch. A linearizable read distinguishes temporary lag from a
   * restored store, where the watch would stay silent until the revision caught up.
   */
  #checkRevision(channel: EndpointChannel, opened: number): void {
    const stream = this.#stream;
    stream?.pause();
    const request = { key: this.#options.key, limit: 1, countOnly: true };
    this.#connection.range(request).then(
      ({ header }) => {
        if (this.#stream !== stream) return;
        const revision = header?.revision ?? 0;
        if (revision + 1 < this.#nextRevision) this.#onReplaced(revision);
        else this.#onOpened(channel, opened);
      },
      (error: unknown) => {
        if (this.#stream === stream) this.#onBroken(channel, error);
      },
    );
  }

  #onReplaced(revision: number): void {
    this.#dropStream();
    this.#nextRevision = revision + 1;
    this.#deliveredOfNext = 0;
    this.#onReport({ kind: 'replaced', revision });
    this.#open();
  }

  #onEvents(all: Event[], isFragment: boolean): void {
    const events: Event[] = [];
    for (const event of all) {
      const revision = event.kv?.modRevision ?? 0;
      if (revision < this.#nextRevision) continue;
      if (revision > this.#nextRevision) this.#advance(revision);
      if (this.#toSkip > 0) {
        this.#toSkip -= 1;
        continue;
      }
      this.#deliveredOfNext += 1;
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
      this.#dropStream();
      this.#advance(compactRevision);
      this.#onReport({ kind: 'compacted', compactRevision });
      // The compact revision itself can still be read.
      this.#open();
      return;
    }
    if (channel.signsIn && mayBeStaleToken(cancelReason) && !this.#wasDenied) {
      // The channel has discarded the token, and logs in again for the next stream.
      this.#wasDenied = true;
      this.#dropStream();
      this.#open();
      return;
    }
    const isStale = channel.signsIn && isStaleToken({ details: cancelReason });
    if (isStale || /no leader|leader changed|stopped|timed out/i.test(cancelReason)) {
      this.#onBroken(channel, new Error(cancelReason));
      return;
    }
    this.#fail(cancelReason === '' ? String(remoteMessage('watchCancelled')) : cancelReason);
  }

  #onBroken(channel: EndpointChannel, cause: unknown): void {
    const error = toRemoteError(cause, { endpoint: channel.endpoint.address, method: 'Watch' });
    this.#dropStream();
    if (this.#closed) return;
    if (error.code === 'TooLarge' && !this.#needsFragments) {
      this.#needsFragments = true;
      this.#open();
      return;
    }
    this.#connection.report(channel, false);
    if (PERMANENT_ERRORS.includes(error.code)) {
      this.#fail(error.message);
      return;
    }
    this.#failures += 1;
    const isRefused = error.elsewhere && error.outcome === 'unsent';
    if (isRefused && this.#failures < this.#connection.endpoints.length) {
      // The next member may succeed immediately, for example if this one is a learner.
      this.#open();
      return;
    }
    this.#onReport({ kind: 'reconnecting', nextRevision: this.#nextRevision, error });
    const delayMs = Math.min(MAX_RETRY_MS, FIRST_RETRY_MS * 2 ** (this.#failures - 1));
    this.#setTimer(delayMs, () => this.#open());
  }

  #fail(error: string): void {
    this.dispose();
    this.#onReport({ kind: 'failed', error });
  }

  #dropStream(): void {
    this.#clearTimer();
    this.#progress?.dispose();
    this.#progress = null;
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
