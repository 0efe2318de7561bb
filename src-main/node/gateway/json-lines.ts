/** Writes encoded messages as JSON, without holding the thread for a large one. */
import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { Pacer, type Steps } from '../mvcc/pacer.ts';
import { lengthOf, type ResponseBytes } from '../rpc/response-bytes.ts';
import { protoToJson, protoToJsonPieces } from './json/from-proto.ts';
import type { Message } from './json/schema.ts';

const LINE_START = '{"result":';
const LINE_END = '}\n';

export function* jsonSteps(type: Message, message: ResponseBytes): Steps<Buffer[]> {
  const bytes = Buffer.allocUnsafe(lengthOf(message));
  let at = 0;
  for (const part of [message].flat()) {
    at += part.copy(bytes, at);
    yield part.length;
  }
  const json: Buffer[] = [];
  for (const piece of protoToJsonPieces(type, bytes)) {
    json.push(Buffer.from(piece));
    yield piece.length;
  }
  return json;
}

interface StreamedCall {
  /** Aborts when the call ends. */
  signal: AbortSignal;
  fail(error: unknown): void;
}

/** Writes one line per message. A message in parts is converted in slices, and later messages wait behind it. */
export class JsonLines {
  onDrain: () => void = () => {};
  readonly #output: Writable;
  readonly #type: Message;
  readonly #call: StreamedCall;
  readonly #queue: ResponseBytes[] = [];
  /** The unwritten pieces of the current line. */
  #pieces: (Buffer | string)[] = [];

  constructor(output: Writable, type: Message, call: StreamedCall) {
    this.#output = output;
    this.#type = type;
    this.#call = call;
    output.on('drain', () => {
      if (this.#queue.length === 0) this.onDrain();
    });
  }

  /** Returns false if the caller should wait for `onDrain`. The caller may reuse a single buffer, but no parts. */
  write(message: ResponseBytes): boolean {
    const hasParts = Array.isArray(message);
    if (!hasParts && this.#queue.length === 0) {
      return this.#output.write(LINE_START + protoToJson(this.#type, message) + LINE_END);
    }
    const waiting = this.#queue.push(hasParts ? message : Buffer.from(message));
    if (waiting === 1) this.#writeQueue().catch(this.#call.fail);
    return false;
  }

  /** Writes the rest of the current line, so that an error can follow it. */
  completeLine(): void {
    for (const piece of this.#pieces.splice(0)) this.#output.write(piece);
  }

  async #writeQueue(): Promise<void> {
    const { signal } = this.#call;
    const pacer = new Pacer(setImmediate, signal);
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const json = await pacer.run(jsonSteps(this.#type, next));
      signal.throwIfAborted();
      this.#pieces = [LINE_START, ...json, LINE_END];
      for (let piece = this.#pieces.shift(); piece !== undefined; piece = this.#pieces.shift()) {
        if (!this.#output.write(piece)) await once(this.#output, 'drain', { signal });
        if (pacer.spend(piece.length)) await pacer.nextSlice();
      }
      this.#queue.shift();
    }
    this.onDrain();
  }
}
