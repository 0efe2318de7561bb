import { successor } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import { crosses } from '#base/threshold.ts';
import type { FollowedKeys, KeySpan, SpanContent } from '#contract/keys/live.ts';
import { type Event, Event_EventType } from '#proto/etcd/kv.ts';
import { KVService, RangeRequest } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { toRemoteError } from '#remote/errors.ts';
import { WatchSubscription } from '#remote/watch/watch.ts';
import type { ResumeGuard, WatchReport } from '#remote/watch/watch-types.ts';
import type { StreamSink, StreamSource } from '../../session/stream.ts';
import { failure } from '../../shared/errors.ts';
import { inParallel } from '../../shared/parallel.ts';
import { withLeases } from '../key-leases.ts';
import { listedRange } from '../key-list.ts';
import { toRow } from '../keys.ts';
import { contains, type Range, watchedRanges } from './spans.ts';

/**
 * The pause after a read is at least this long, and PAUSE_FACTOR times as long as the faster of the last two reads. One
 * slow read may only have waited for an outage, after which the rows must be live again quickly.
 */
export const MIN_PAUSE_MS = 250;
const PAUSE_FACTOR = 4;
/** Changes that must wait longer than this are reported with `isBehind`. */
const BEHIND_MS = 2_000;
/** The interval of the probes and of the event budget. */
export const CHECK_MS = 3_000;
const PROBE_TIMEOUT_MS = 3_000;
/** Beyond this budget, polling is cheaper than receiving every value. */
export const MAX_EVENTS = 1_000;
const MAX_EVENT_BYTES = 2 * 1024 * 1024;
const PARALLEL_READS = 16;
/** Reading the spans again is cheaper than any replay, for example after the machine has slept. */
const SKIP_ALL: ResumeGuard = { check: async (from, reported) => Math.max(from, reported + 1) };

interface Span extends Range {
  limit: number;
  content: SpanContent;
}

/**
 * Serves `keys.follow`. Watches only mark the spans that must be read again, so any number of writes costs one read per
 * pause. If the events exceed their budget, the watches are closed and all spans are polled until the next check.
 */
export class KeyFollower implements StreamSource {
  readonly #etcd: EtcdConnection;
  readonly #sink: StreamSink<FollowedKeys>;
  readonly #clock: Clock;
  readonly #spans: readonly Span[];
  readonly #changed = new Set<Span>();
  readonly #abort = new AbortController();
  /** Empty while polling. */
  #watches: WatchSubscription[] = [];
  /** The endpoints that serve the watches, each with a key that the user may read. */
  readonly #endpoints = new Map<string, Buffer>();
  #received = { events: 0, bytes: 0 };
  #phase: 'idle' | 'reading' | 'pausing' = 'idle';
  #pauseEndMs = 0;
  #lastReadMs = 0;
  #isBehind = false;
  #cancelPause = () => {};
  #cancelCheck: () => void;

  constructor(
    etcd: EtcdConnection,
    spans: readonly KeySpan[],
    sink: StreamSink<FollowedKeys>,
    clock: Clock,
  ) {
    this.#etcd = etcd;
    this.#sink = sink;
    this.#clock = clock;
    this.#spans = spans.map(({ from, until, limit }) => ({
      ...listedRange({ prefix: from, rangeEnd: until }),
      limit,
      content: { rows: [], count: 0, revision: 0 },
    }));
    this.#cancelCheck = clock.setTimer(CHECK_MS, () => this.#check());
    this.#watch();
  }

  dispose(): void {
    this.#abort.abort();
    this.#cancelPause();
    this.#cancelCheck();
    this.#unwatch();
  }

  #end(error?: unknown): void {
    if (this.#abort.signal.aborted) return;
    this.dispose();
    this.#sink.end(error);
  }

  #watch(): void {
    const ranges = watchedRanges(this.#spans);
    const unopened = new Set(ranges);
    const onReport = (range: Range, report: WatchReport): void => {
      if (report.kind === 'opened') {
        this.#endpoints.set(report.endpoint, range.key);
        unopened.delete(range);
        // Reading after the last watch has opened leaves no gap between the two.
        if (unopened.size === 0) this.#invalidate(this.#spans);
      } else if (report.kind === 'events') {
        if (unopened.size === 0) this.#onEvents(report.events);
      } else if (report.kind === 'failed') this.#end(failureOf(report.error));
      else if (report.kind === 'reconnecting') this.#end(report.error);
      else if (report.kind !== 'skipped') this.#end();
    };
    this.#watches = ranges.map((range) => {
      const options = {
        ...toRequest(range),
        startRevision: 0,
        prevKv: false,
        skipsBaseline: true,
        resumeGuard: SKIP_ALL,
      };
      const listener = (report: WatchReport) => onReport(range, report);
      return new WatchSubscription(this.#etcd, options, listener, this.#clock);
    });
  }

  #unwatch(): void {
    for (const watch of this.#watches.splice(0)) watch.dispose();
    this.#endpoints.clear();
  }

  #onEvents(events: readonly Event[]): void {
    const received = this.#received;
    received.events += events.length;
    for (const { kv } of events) received.bytes += kv?.value.length ?? 0;
    const isFlood = received.events > MAX_EVENTS || received.bytes > MAX_EVENT_BYTES;
    if (crosses('live rows: flood of events', isFlood)) {
      this.#unwatch();
      this.#invalidate(this.#spans);
    } else {
      this.#invalidate(this.#spans.filter((span) => events.some((event) => affects(event, span))));
    }
  }

  #invalidate(spans: readonly Span[]): void {
    for (const span of spans) this.#changed.add(span);
    if (this.#changed.size === 0) return;
    if (this.#phase === 'idle') this.#readChanged().catch((error: unknown) => this.#end(error));
    else if (this.#phase === 'pausing' && !this.#isBehind && this.#isLate()) this.#send();
  }

  async #readChanged(): Promise<void> {
    const spans = [...this.#changed];
    if (this.#watches.length > 0) this.#changed.clear();
    this.#phase = 'reading';
    const startMs = this.#clock.nowMs();
    await inParallel(spans, PARALLEL_READS, (span) => this.#read(span));
    if (this.#abort.signal.aborted) return;
    const readMs = this.#clock.nowMs() - startMs;
    const pauseMs = Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * Math.min(readMs, this.#lastReadMs));
    this.#lastReadMs = readMs;
    this.#phase = 'pausing';
    this.#pauseEndMs = this.#clock.nowMs() + pauseMs;
    this.#cancelPause = this.#clock.setTimer(pauseMs, () => {
      this.#phase = 'idle';
      this.#invalidate([]);
    });
    this.#send();
  }

  async #read(span: Span): Promise<void> {
    const { limit } = span;
    const options = { signal: this.#abort.signal };
    const request = { ...toRequest(span), limit, keysOnly: limit > 0, countOnly: limit === 0 };
    const { kvs, count, header } = await this.#etcd.range(request, options);
    const revision = header?.revision ?? 0;
    const leased = await withLeases(this.#etcd, kvs, { revision }, options);
    span.content = { rows: leased.map((kv) => toRow(kv, null)), count, revision };
  }

  #isLate(): boolean {
    return this.#changed.size > 0 && this.#pauseEndMs - this.#clock.nowMs() > BEHIND_MS;
  }

  #send(): void {
    this.#isBehind = this.#isLate();
    const contents = this.#spans.map(({ content }) => content);
    this.#sink.push({ contents, isBehind: this.#isBehind });
  }

  #check(): void {
    this.#cancelCheck = this.#clock.setTimer(CHECK_MS, () => this.#check());
    this.#received = { events: 0, bytes: 0 };
    if (this.#watches.length === 0) this.#watch();
    for (const [url, key] of this.#endpoints) {
      this.#probe(url, key).catch((error: unknown) => this.#end(error));
    }
  }

  /** Reads from the member that serves a watch, because a hung member is as silent as an idle one. */
  async #probe(url: string, key: Buffer): Promise<void> {
    const channel = this.#etcd.candidates().find(({ endpoint }) => endpoint.url === url);
    if (channel === undefined) return this.#end();
    const request = { ...RangeRequest.create(), key, limit: 1, countOnly: true };
    const limits = { timeoutMs: PROBE_TIMEOUT_MS, requireLeader: true };
    try {
      await channel.unary(KVService.range, request, limits);
    } catch (cause) {
      const error = toRemoteError(cause, { endpoint: channel.endpoint.address, method: 'Range' });
      this.#etcd.report(channel, !error.elsewhere);
      throw error;
    }
  }
}

/** A single key is requested without an end, because a user may have permission for exactly that key. */
function toRequest({ key, end }: Range): { key: Buffer; rangeEnd: Buffer } {
  return { key, rangeEnd: end.equals(successor(key)) ? Buffer.alloc(0) : end };
}

/** Only creations and deletions affect a span that is merely counted. */
function affects({ type, kv }: Event, span: Span): boolean {
  if (kv === undefined) return false;
  const isUpdate = type === Event_EventType.PUT && kv.createRevision !== kv.modRevision;
  return (span.limit > 0 || !isUpdate) && contains(span, kv.key);
}

/** A denial must not look like an outage, after which the caller would try again. */
function failureOf(reason: string): Error {
  return failure(/permission denied/.test(reason) ? 'PermissionDenied' : 'Unavailable', reason);
}
