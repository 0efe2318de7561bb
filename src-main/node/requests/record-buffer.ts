import { packedSize, RecordWriter, type RequestRecord } from '#base/request-record.ts';
import type { Caller, Chunk, RequestsResponse } from '#proto/raftdeck/recorder.ts';

/** A segment holds fewer than 65,536 records, so that its indexes fit their fields. */
const SEGMENT_BYTES = 256 * 1024;
/** The oldest segment is discarded beyond this number, which bounds the buffer at 16 MiB. */
const MAX_SEGMENTS = 64;
const MAX_SEGMENTS_PER_READ = 16;
/** The memory that a caller is assumed to take, so that many short connections cannot exceed the bound. */
const CALLER_BYTES = 512;

/** Consecutive records with the callers and methods that they refer to. */
class Segment {
  readonly first: number;
  count = 0;
  readonly writer: RecordWriter;
  readonly #callers: Caller[] = [];
  /** The index of the latest caller from each address. */
  readonly #byAddress = new Map<string, number>();
  readonly #methods = new Map<string, number>();

  constructor(first: number, writer: RecordWriter) {
    this.first = first;
    this.writer = writer;
    writer.length = 0;
  }

  fits(bytes: number): boolean {
    const used = this.writer.length + this.#callers.length * CALLER_BYTES;
    return used + bytes <= this.writer.bytes.length;
  }

  add(method: string, caller: Caller, record: RequestRecord): void {
    const index = this.#methods.getOrInsertComputed(method, () => this.#methods.size);
    this.writer.write(record, this.#indexOf(caller), index);
    this.count++;
  }

  from(number: number): Chunk {
    const records = this.writer.after(number - this.first);
    return { records, callers: [...this.#callers], methods: [...this.#methods.keys()] };
  }

  #indexOf(caller: Caller): number {
    const index = this.#byAddress.get(caller.address) ?? this.#callers.length;
    const known = this.#callers[index];
    const isSame =
      known?.user === caller.user &&
      known.userAgent === caller.userAgent &&
      known.isHttp === caller.isHttp;
    if (isSame) return index;
    this.#byAddress.set(caller.address, this.#callers.length);
    return this.#callers.push(caller) - 1;
  }
}

/** The most recent records, numbered consecutively. Adding never waits for a reader. */
export class RecordBuffer {
  /** The number of the next record. */
  next: number;
  readonly #segments: Segment[] = [];
  /** The memory of released segments. Page faults on new memory would be the largest cost of a record. */
  readonly #spare: RecordWriter[] = [];

  constructor(first: number) {
    this.next = first;
  }

  add(method: string, caller: Caller, record: RequestRecord): void {
    const bytes = packedSize(record);
    let segment = this.#segments[this.#segments.length - 1];
    if (segment === undefined || !segment.fits(bytes)) {
      const spare = bytes <= SEGMENT_BYTES ? this.#spare.pop() : undefined;
      segment = new Segment(this.next, spare ?? new RecordWriter(Math.max(SEGMENT_BYTES, bytes)));
      if (this.#segments.push(segment) > MAX_SEGMENTS) this.#segments.shift();
    }
    segment.add(method, caller, record);
    this.next++;
  }

  /** Reuses the memory of records before this number. No response that refers to them may be waiting to be sent. */
  release(before: number): void {
    while ((this.#segments[1]?.first ?? Infinity) <= before) {
      this.#spare.push((this.#segments.shift() as Segment).writer);
    }
  }

  /** Returns records from this number on, which must not exceed `next`. They are views of the buffer. */
  read(from: number): Omit<RequestsResponse, 'isNewReader' | 'owners'> {
    const unread = this.#segments.filter(({ first, count }) => first + count > from);
    const taken = unread.slice(0, MAX_SEGMENTS_PER_READ);
    return {
      chunks: taken.map((segment) => segment.from(from)),
      next: unread[taken.length]?.first ?? this.next,
      dropped: Math.max(0, (taken[0]?.first ?? from) - from),
      more: unread.length > taken.length,
    };
  }
}
