import type { Disposable } from '#base/disposable.ts';
import type { ContractError } from '#contract/errors.ts';
import { type ServerFrame, STREAM_QUEUE_ITEMS } from '#contract/wire.ts';

/** The producer of an open stream. Only a `queue` stream is ever paused. */
export interface StreamSource extends Disposable {
  pause?(): void;
  resume?(): void;
}

/**
 * The consumer of a stream. Both methods may be called before the source is returned, and are ignored after the end.
 */
export interface StreamSink<Item> {
  push(item: Item): void;
  /** Ends the stream, with an error if it failed. */
  end(error?: unknown): void;
}

/** latest: each item is a complete state, so only the newest is sent. queue: every item is sent. */
export type StreamMode = 'latest' | 'queue';

/** The size of one queued item: the number of entries that it carries, and its approximate bytes. */
export interface ItemSize {
  count: number;
  bytes: number;
}

/** The size of an item that is too small to be worth measuring. */
export const sizeOfSmall = (): ItemSize => ({ count: 1, bytes: 0 });

/** Returns the handler of a stream whose items are complete states. */
export function latest<Open>(open: Open): { mode: StreamMode; open: Open } {
  return { mode: 'latest', open };
}

/** Returns the handler of a stream that sends every item. */
export function queue<Item, Open>(
  sizeOf: (item: Item) => ItemSize,
  open: Open,
): { mode: StreamMode; sizeOf: (item: Item) => ItemSize; open: Open } {
  return { mode: 'queue', sizeOf, open };
}

/** The bytes that one stream may queue beyond its credits. STREAM_QUEUE_ITEMS limits the number of items. */
const MAX_QUEUE_BYTES = 16 * 1024 * 1024;
/** Limits one frame, so that a burst blocks neither the socket nor the renderer for long. */
const MAX_BATCH_COUNT = 2_000;
const MAX_BATCH_BYTES = 2 * 1024 * 1024;
/**
 * A paused source may still deliver items that it has already produced. Exceeding the limit by this factor is a bug.
 */
const OVERRUN = 4;
/** The maximum credits of one stream. Further grants are ignored. */
const MAX_CREDITS = 1_024;

interface Entry {
  item: unknown;
  size: ItemSize;
}

interface OutgoingStreamOptions {
  id: number;
  mode: StreamMode;
  sizeOf: (item: unknown) => ItemSize;
  credits: number;
  send: (frame: ServerFrame) => void;
  toError: (error: unknown) => ContractError;
  onEnd: () => void;
}

/** The sending side of one stream. It queues items until the client grants a credit for the next batch. */
export class OutgoingStream implements StreamSink<unknown>, Disposable {
  readonly #options: OutgoingStreamOptions;
  #source: StreamSource | null = null;
  #queue: Entry[] = [];
  #count = 0;
  #bytes = 0;
  #credits: number;
  #paused = false;
  /** Set once the stream should end after the queue has drained. */
  #ending: { error?: ContractError } | null = null;
  #closed = false;
  #flushing = false;

  constructor(options: OutgoingStreamOptions) {
    this.#options = options;
    this.#credits = Math.min(options.credits, MAX_CREDITS);
  }

  /** Attaches the source, or disposes of it if the stream has closed in the meantime. */
  attach(source: StreamSource): void {
    if (this.#closed || this.#ending !== null) {
      source.dispose();
      return;
    }
    this.#source = source;
    if (this.#paused) source.pause?.();
  }

  push(item: unknown): void {
    if (this.#closed || this.#ending !== null) return;
    if (this.#options.mode === 'latest') this.#clearQueue();
    const size = this.#options.sizeOf(item);
    this.#queue.push({ item, size });
    this.#count += size.count;
    this.#bytes += size.bytes;
    if (this.#options.mode === 'queue') this.#checkLimit();
    this.#flushSoon();
  }

  end(error?: unknown): void {
    if (this.#closed || this.#ending !== null) return;
    this.#ending = error === undefined ? {} : { error: this.#options.toError(error) };
    this.#releaseSource();
    this.#flushSoon();
  }

  grant(credits: number): void {
    this.#credits = Math.min(this.#credits + credits, MAX_CREDITS);
    this.#flushSoon();
  }

  /** Called when the client closes the stream or disconnects. Nothing is sent afterwards. */
  dispose(): void {
    this.#closed = true;
    this.#clearQueue();
    this.#releaseSource();
  }

  #checkLimit(): void {
    const load = Math.max(this.#count / STREAM_QUEUE_ITEMS, this.#bytes / MAX_QUEUE_BYTES);
    if (load > OVERRUN) {
      this.#clearQueue();
      this.end(new Error('the stream overflowed because its source did not pause'));
    } else if (load >= 1 && !this.#paused) {
      this.#paused = true;
      this.#source?.pause?.();
    }
  }

  /** Flushes at the end of this event-loop tick, so that items that arrive together share a frame. */
  #flushSoon(): void {
    if (this.#flushing || this.#closed) return;
    this.#flushing = true;
    setImmediate(() => {
      this.#flushing = false;
      this.#flush();
    });
  }

  #flush(): void {
    while (!this.#closed && this.#credits > 0 && this.#queue.length > 0) {
      this.#credits -= 1;
      this.#options.send({ t: 'items', id: this.#options.id, items: this.#takeBatch() });
    }
    if (this.#closed) return;
    if (this.#ending !== null && this.#queue.length === 0) {
      const { error } = this.#ending;
      this.#closed = true;
      this.#options.send({
        t: 'end',
        id: this.#options.id,
        ...(error === undefined ? {} : { error }),
      });
      this.#options.onEnd();
      return;
    }
    const isLow = this.#count <= STREAM_QUEUE_ITEMS / 2 && this.#bytes <= MAX_QUEUE_BYTES / 2;
    if (this.#paused && isLow) {
      this.#paused = false;
      this.#source?.resume?.();
    }
  }

  #takeBatch(): unknown[] {
    let count = 0;
    let bytes = 0;
    let taken = 0;
    for (const { size } of this.#queue) {
      const isFull = count + size.count > MAX_BATCH_COUNT || bytes + size.bytes > MAX_BATCH_BYTES;
      if (taken > 0 && isFull) break;
      count += size.count;
      bytes += size.bytes;
      taken += 1;
    }
    this.#count -= count;
    this.#bytes -= bytes;
    return this.#queue.splice(0, taken).map((entry) => entry.item);
  }

  #clearQueue(): void {
    this.#queue = [];
    this.#count = 0;
    this.#bytes = 0;
  }

  #releaseSource(): void {
    const source = this.#source;
    this.#source = null;
    source?.dispose();
  }
}
