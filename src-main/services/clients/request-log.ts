import { compareBytes, prefixEnd, startsWith } from '#base/bytes.ts';
import { RecentMap } from '#base/recent-map.ts';
import { packedSize } from '#base/request-record.ts';
import type { RequestFilter } from '#contract/clients/clients.ts';
import type { KeyClients, KeySpan } from '#contract/clients/rows.ts';
import type { RecordedRequest } from './recorded-request.ts';

/** The oldest tenth of the requests is discarded beyond either limit. */
const MAX_REQUESTS = 50_000;
const MAX_BYTES = 64 * 1024 * 1024;
const MAX_WRITTEN_KEYS = 100_000;
/** A longer key is not remembered, which bounds the memory for the keys. */
const MAX_WRITTEN_KEY_BYTES = 512;
const WRITES = new Set(['Put', 'Txn', 'Lock', 'Campaign', 'Proclaim']);

/** The most recent requests of all nodes, numbered consecutively, and the last writer of each key. */
export class RequestLog {
  /** The number of the oldest request that is kept. */
  first = 1;
  #requests: RecordedRequest[] = [];
  #bytes = 0;
  readonly #writers = new RecentMap<string, NonNullable<KeyClients['writer']>>(MAX_WRITTEN_KEYS);

  get next(): number {
    return this.first + this.#requests.length;
  }

  add(request: RecordedRequest): void {
    request.seq = this.next;
    this.#requests.push(request);
    this.#bytes += packedSize(request.record);
    if (WRITES.has(request.method)) this.#noteWrites(request);
    if (this.#requests.length > MAX_REQUESTS || this.#bytes > MAX_BYTES) {
      this.#discard(Math.ceil(this.#requests.length / 10));
    }
  }

  at(seq: number): RecordedRequest | undefined {
    return this.#requests[seq - this.first];
  }

  writerOf(key: Uint8Array): KeyClients['writer'] {
    return this.#writers.get(nameOf(key)) ?? null;
  }

  clear(): void {
    this.#discard(this.#requests.length);
    this.#writers.clear();
  }

  #discard(count: number): void {
    for (const { record } of this.#requests.splice(0, count)) this.#bytes -= packedSize(record);
    this.first += count;
  }

  #noteWrites({ client, summary, record }: RecordedRequest): void {
    const { written, revision } = summary;
    if (client === null || revision === null) return;
    for (const key of written) {
      if (key.length > MAX_WRITTEN_KEY_BYTES) continue;
      const name = nameOf(key);
      // Nodes are read one after another, so an earlier write may arrive later.
      if ((this.#writers.get(name)?.revision ?? 0) >= revision) continue;
      this.#writers.set(name, { client, atMs: record.endMs, revision });
    }
  }
}

function nameOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}

/** The conditions that need no decoding come first. */
export function matches(request: RecordedRequest, filter: RequestFilter): boolean {
  const { client, prefix, method, onlyFailures, minDurationMs, withOwn } = filter;
  if (client === undefined ? request.client?.isOwn && !withOwn : request.client?.id !== client) {
    return false;
  }
  if (method && !matchesMethod(request.method, method)) return false;
  // A stream lasts as long as its client wants, so it is not a slow request.
  const { kind, durationMs } = request.record;
  if (minDurationMs && !(kind === 'call' && durationMs >= minDurationMs)) return false;
  if (onlyFailures && !request.summary.isFailure) return false;
  if (!prefix?.length) return true;
  const { spans, mayHaveMoreKeys } = request.summary;
  return mayHaveMoreKeys || spans.some((span) => touches(span, prefix));
}

/** `typed` is the start of a method's name in any case, or etcdctl's "get" for a range. */
export function matchesMethod(method: string, typed: string): boolean {
  const start = typed.toLowerCase();
  return method.toLowerCase().startsWith(start) || (start === 'get' && method.startsWith('Range'));
}

function touches({ key, rangeEnd }: KeySpan, prefix: Uint8Array): boolean {
  if (rangeEnd.length === 0) return startsWith(key, prefix);
  const isBefore = (start: Uint8Array, end: Uint8Array) =>
    (end.length === 1 && end[0] === 0) || compareBytes(start, end) < 0;
  return isBefore(key, prefixEnd(prefix)) && isBefore(prefix, rangeEnd);
}
