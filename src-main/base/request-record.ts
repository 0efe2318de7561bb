/**
 * The format of recorded requests, which a node writes and the app reads. Records are packed one after another, so
 * that recording allocates no object per request. The layout is little-endian:
 *
 *      0 f64 end of the request, Unix milliseconds    8 f32 duration in milliseconds, or NaN
 *     12 u32 request size    16 u32 response size    20 u32 length of the notes
 *     24 u16 bytes kept of the request    26 u16 bytes kept of the response
 *     28 u16 index of the caller    30 u16 index of the method    32 u8 gRPC status    33 u8 kind
 *     34 the request, the response, and the notes (Notes in recorder.proto)
 */

const HEADER_BYTES = 34;
/** Only the start of a longer message is kept. */
export const MAX_KEPT_BYTES = 32 * 1024;

/** The method of the record of a v2 key whose TTL has run out. */
export const V2_EXPIRY_METHOD = 'TtlExpired';

/** `call` is a request with its response, also within a stream. `opened` and `closed` concern a stream itself. */
const KINDS = ['call', 'opened', 'closed', 'expiry'] as const;
export type RecordKind = (typeof KINDS)[number];

export interface RequestRecord {
  kind: RecordKind;
  endMs: number;
  durationMs: number;
  status: number;
  /** The encoded messages, which may be shorter than their sizes. */
  request: Uint8Array;
  response: Uint8Array;
  requestBytes: number;
  responseBytes: number;
  notes: Uint8Array;
}

export interface PackedRecord extends RequestRecord {
  caller: number;
  method: number;
}

export function packedSize({ request, response, notes }: RequestRecord): number {
  const kept = Math.min(request.length, MAX_KEPT_BYTES) + Math.min(response.length, MAX_KEPT_BYTES);
  return HEADER_BYTES + kept + notes.length;
}

/** Appends records to a buffer of a fixed size. */
export class RecordWriter {
  /** The number of bytes written. */
  length = 0;
  readonly bytes: Buffer;
  readonly #view: DataView;

  constructor(capacity: number) {
    this.bytes = Buffer.allocUnsafeSlow(capacity);
    this.#view = new DataView(this.bytes.buffer);
  }

  /** The record must fit. */
  write(record: RequestRecord, caller: number, method: number): void {
    const view = this.#view;
    const at = this.length;
    this.length += HEADER_BYTES;
    view.setFloat64(at, record.endMs, true);
    view.setFloat32(at + 8, record.durationMs, true);
    view.setUint32(at + 12, Math.min(record.requestBytes, 0xffffffff), true);
    view.setUint32(at + 16, Math.min(record.responseBytes, 0xffffffff), true);
    view.setUint16(at + 24, this.#append(record.request, MAX_KEPT_BYTES), true);
    view.setUint16(at + 26, this.#append(record.response, MAX_KEPT_BYTES), true);
    view.setUint32(at + 20, this.#append(record.notes, Infinity), true);
    view.setUint16(at + 28, caller, true);
    view.setUint16(at + 30, method, true);
    view.setUint8(at + 32, record.status);
    view.setUint8(at + 33, KINDS.indexOf(record.kind));
  }

  /** Returns the records after the first `skipped`, without a copy. */
  after(skipped: number): Buffer {
    let at = 0;
    for (let i = 0; i < skipped; i++) at += sizeAt(this.#view, at);
    return this.bytes.subarray(at, this.length);
  }

  #append(part: Uint8Array, maxBytes: number): number {
    if (part.length === 0) return 0;
    const kept = part.length > maxBytes ? part.subarray(0, maxBytes) : part;
    this.bytes.set(kept, this.length);
    this.length += kept.length;
    return kept.length;
  }
}

function sizeAt(view: DataView, at: number): number {
  const messages = view.getUint16(at + 24, true) + view.getUint16(at + 26, true);
  return HEADER_BYTES + messages + view.getUint32(at + 20, true);
}

/** Returns records whose messages are views of `bytes`. Throws a RangeError if a record is incomplete. */
export function unpackRecords(bytes: Uint8Array): PackedRecord[] {
  const { buffer, byteOffset } = bytes;
  const view = new DataView(buffer, byteOffset, bytes.length);
  const part = (start: number, end: number) =>
    new Uint8Array(buffer, byteOffset + start, end - start);
  const records: PackedRecord[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = at + sizeAt(view, at);
    if (end > bytes.length) throw new RangeError('a request record is incomplete');
    const responseAt = at + HEADER_BYTES + view.getUint16(at + 24, true);
    const notesAt = responseAt + view.getUint16(at + 26, true);
    records.push({
      kind: KINDS[view.getUint8(at + 33)] ?? 'call',
      endMs: view.getFloat64(at, true),
      durationMs: view.getFloat32(at + 8, true),
      status: view.getUint8(at + 32),
      request: part(at + HEADER_BYTES, responseAt),
      response: part(responseAt, notesAt),
      requestBytes: view.getUint32(at + 12, true),
      responseBytes: view.getUint32(at + 16, true),
      notes: part(notesAt, end),
      caller: view.getUint16(at + 28, true),
      method: view.getUint16(at + 30, true),
    });
    at = end;
  }
  return records;
}
