import { IdTable } from '#base/id-table.ts';
import { protocolError } from './frame-check.ts';
import type { H2Stream } from './stream.ts';

/** The open streams of a connection, and the range of ids that have been used. */
export class StreamTable {
  readonly #streams = new IdTable<H2Stream>();
  /** The highest accepted stream id. Higher ids are idle. */
  lastId = 0;
  /** GOAWAY was sent. The client may have opened streams beyond `lastId`, which are ignored. */
  closedToNew = false;

  get size(): number {
    return this.#streams.size;
  }

  get(id: number): H2Stream | undefined {
    return this.#streams.get(id);
  }

  values(): Iterable<H2Stream> {
    return this.#streams.values();
  }

  add(stream: H2Stream): void {
    this.#streams.set(stream.id, stream);
  }

  /** Removes a finished stream and drops its queued output. */
  remove(stream: H2Stream): void {
    this.#streams.delete(stream.id);
    stream.discard();
  }

  /** Removes the stream and notifies its listener that the response is no longer wanted. */
  abort(stream: H2Stream): void {
    this.remove(stream);
    stream.listener?.onAbort();
  }

  abortAll(): void {
    for (const stream of this.#streams.values()) this.abort(stream);
  }

  /** Frames other than HEADERS may not name a stream that was never opened. */
  requireKnown(id: number): void {
    if (id > this.lastId && !this.closedToNew) throw protocolError('a frame on an idle stream');
  }
}
