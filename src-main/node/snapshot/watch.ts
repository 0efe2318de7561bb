import { setImmediate as nextTick } from 'node:timers/promises';
import { firstIndex } from '#base/first-index.ts';
import {
  WatchCreateRequest_FilterType as Filter,
  type ResponseHeader,
  type WatchCreateRequest,
  type WatchRequest,
  WatchResponse,
} from '#proto/etcd/rpc.ts';
import { grpcError } from '../api/errors.ts';
import { StreamWriter } from '../api/stream-writer.ts';
import { isEmptyRange, keyRangeOf } from '../mvcc/key-range.ts';
import type { RequestStream, ResponseSink } from '../rpc/service.ts';
import { type EventRows, eventBytes, withEvents } from './encode.ts';
import { NO_ROW, type Ranks, type SnapshotStore } from './store.ts';

/** A response ends with the first complete revision after this size. */
const BATCH_BYTES = 1024 * 1024;
const NO_WATCH_ID = -1;

interface Replay {
  id: number;
  request: WatchCreateRequest;
  ranks: Ranks;
  nextRow: number;
}

/** One Watch call on a snapshot. Each watcher replays the history from its start revision, and then stays silent. */
export class WatchReplay {
  readonly #store: SnapshotStore;
  readonly #header: ResponseHeader;
  readonly #responses: ResponseSink<Buffer>;
  readonly #ids = new Set<number>();
  /** The watchers that have history left, in the order in which they are served. */
  #replays: Replay[] = [];
  #nextId = 0;
  #isProgressRequested = false;
  #wake: () => void = () => {};

  constructor(store: SnapshotStore, header: ResponseHeader, responses: ResponseSink<Buffer>) {
    this.#store = store;
    this.#header = header;
    this.#responses = responses;
  }

  /** Resolves when the call ends. */
  async run(requests: RequestStream<WatchRequest>, signal: AbortSignal): Promise<void> {
    const writer = new StreamWriter(this.#responses, signal);
    signal.addEventListener('abort', () => this.#wake(), { once: true });
    requests.onMessage((request) => {
      this.#handle(request);
      this.#wake();
    });
    for (; !signal.aborted; await nextTick()) {
      const replay = this.#replays.shift();
      if (replay !== undefined) {
        const batch = this.#nextBatch(replay);
        if (batch !== undefined) await writer.write(batch);
        continue;
      }
      // A progress response promises that every event up to its revision has been sent.
      if (this.#isProgressRequested) this.#send({ watchId: NO_WATCH_ID });
      this.#isProgressRequested = false;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  #handle({ requestUnion: request }: WatchRequest): void {
    if (request?.$case === 'createRequest') this.#create(request.value);
    else if (request?.$case === 'progressRequest') this.#isProgressRequested = this.#ids.size > 0;
    else if (request?.$case === 'cancelRequest') {
      const watchId = Number(request.value.watchId);
      if (!this.#ids.delete(watchId)) return;
      this.#replays = this.#replays.filter(({ id }) => id !== watchId);
      this.#send({ watchId, canceled: true });
    }
  }

  #create(request: WatchCreateRequest): void {
    const cancelReason = this.#refusal(request);
    if (cancelReason !== undefined) {
      this.#send({ watchId: NO_WATCH_ID, created: true, canceled: true, cancelReason });
      return;
    }
    while (this.#ids.has(this.#nextId)) this.#nextId++;
    const id = Number(request.watchId) || this.#nextId++;
    this.#ids.add(id);
    this.#send({ watchId: id, created: true });
    const { count, mod } = this.#store.versions;
    const start = request.startRevision || this.#store.revision + 1;
    const nextRow = firstIndex(0, count, (row) => mod.get(row) >= start);
    const ranks = this.#store.ranks(request.key, request.rangeEnd);
    this.#replays.push({ id, request, ranks, nextRow });
  }

  #refusal({ key, rangeEnd, startRevision, watchId }: WatchCreateRequest): string | undefined {
    if (startRevision < 0) return grpcError('Compacted').message;
    if (isEmptyRange(keyRangeOf(key, rangeEnd))) return 'mvcc: watcher range is empty';
    const isTaken = watchId !== 0n && this.#ids.has(Number(watchId));
    return isTaken ? 'mvcc: duplicate watch ID provided on the WatchStream' : undefined;
  }

  /** Returns the watcher's next response, if any, and queues the watcher again if it has more. */
  #nextBatch(replay: Replay): Buffer | undefined {
    const { id: watchId, request } = replay;
    const { compactRevision, versions } = this.#store;
    if (request.startRevision > 0 && request.startRevision < compactRevision) {
      this.#ids.delete(watchId);
      // As in etcd, the header of this response has no revision.
      const header = { ...this.#header, revision: 0 };
      return this.#encode({ header, watchId, canceled: true, compactRevision });
    }
    const events = this.#takeEvents(replay);
    if (events.length === 0) {
      // Nothing will ever change, so one notification replaces the periodic ones.
      return request.progressNotify ? this.#encode({ watchId }) : undefined;
    }
    if (replay.nextRow < versions.count || request.progressNotify) this.#replays.push(replay);
    return withEvents(this.#encode({ watchId }), this.#store, events);
  }

  #takeEvents(replay: Replay): EventRows[] {
    const store = this.#store;
    const { versions } = store;
    const { ranks, request } = replay;
    const noPut = request.filters.includes(Filter.NOPUT);
    const noDelete = request.filters.includes(Filter.NODELETE);
    const events: EventRows[] = [];
    let row = replay.nextRow;
    for (let bytes = 0, last = 0; row < versions.count; row++) {
      const revision = versions.mod.get(row);
      if (bytes >= BATCH_BYTES && revision !== last) break;
      const rank = store.rankOf(row);
      if (rank < ranks.low || rank >= ranks.high) continue;
      if (versions.isPut(row) ? noPut : noDelete) continue;
      const hasPrevious =
        request.prevKv && revision > store.compactRevision && versions.create.get(row) !== revision;
      const event = { row, previous: hasPrevious ? store.rowAt(rank, revision - 1) : NO_ROW };
      events.push(event);
      bytes += eventBytes(store, event);
      last = revision;
    }
    replay.nextRow = row;
    return events;
  }

  #send(response: Partial<WatchResponse>): void {
    this.#responses.write(this.#encode(response));
  }

  #encode(response: Partial<WatchResponse>): Buffer {
    const complete = { ...WatchResponse.create(), header: this.#header, ...response };
    return Buffer.from(WatchResponse.encode(complete).finish());
  }
}
