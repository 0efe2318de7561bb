import type { Pacer } from '../../mvcc/pacer.ts';
import type { ResponseSink } from '../../rpc/service.ts';
import { responseParts, type SharedWatchResponse } from './watch-codec.ts';

/** Only one large revision, such as the deletion of a folder, makes a response this long. */
const LARGE_EVENTS = 2_000;
/** Fewer events can be as large because of their previous values. */
const LARGE_BYTES = 2 * 1024 * 1024;

type Sink = ResponseSink<SharedWatchResponse>;

/** Encodes the events of a large revision in slices. Meanwhile it counts as full, and keeps later responses in order. */
export class SlicedSink implements Sink {
  readonly #sink: Sink;
  readonly #pacer: Pacer;
  readonly #queue: SharedWatchResponse[] = [];
  #isFull = false;
  #onDrain: () => void = () => {};

  /** `pacer` must abort when the call ends. */
  constructor(sink: Sink, pacer: Pacer) {
    this.#sink = sink;
    this.#pacer = pacer;
    sink.onDrain(() => {
      this.#isFull = false;
      if (this.#queue.length === 0) this.#onDrain();
    });
  }

  write(response: SharedWatchResponse): boolean {
    const isSliced = isLarge(response) || (response.fragment && this.#isFull);
    if (!isSliced && this.#queue.length === 0) {
      this.#isFull = !this.#sink.write(response);
      return !this.#isFull;
    }
    if (this.#queue.push(response) === 1) void this.#writeQueue();
    return false;
  }

  onDrain(listener: () => void): void {
    this.#onDrain = listener;
  }

  async #writeQueue(): Promise<void> {
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const parts = await this.#pacer.run(responseParts(next)).catch((error: unknown) => {
        if (!this.#pacer.isAborted) throw error;
      });
      if (parts === undefined) return;
      this.#isFull = !(this.#sink.writeParts?.(parts) ?? this.#sink.write(next));
      this.#queue.shift();
    }
    if (!this.#isFull && !this.#pacer.isAborted) this.#onDrain();
  }
}

function isLarge({ events }: SharedWatchResponse): boolean {
  if (events.length >= LARGE_EVENTS) return true;
  let bytes = 0;
  for (const { prevKv } of events) bytes += prevKv?.value.length ?? 0;
  return bytes >= LARGE_BYTES;
}
