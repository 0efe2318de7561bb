/**
 * Encodes watch responses. One change may go to thousands of watchers whose responses differ only in the watch ID, so
 * a response is encoded once and only the ID is replaced. Other responses use the generated codec, which produces the
 * same bytes.
 */

import { numberBytes, writeVarint } from '#base/varint.ts';
import {
  type ResponseHeader,
  type WatchRequest,
  WatchResponse,
  WatchService,
} from '#proto/etcd/rpc.ts';
import type { Steps } from '../../mvcc/pacer.ts';
import type { WatchEvent } from '../../mvcc/types.ts';
import type { BidiDescriptor } from '../../rpc/service.ts';
import {
  HEADER_FIELD_BYTES,
  HeaderWriter,
  NUMBER_FIELD_BYTES,
  writeId,
  writeNumber,
} from '../header-writer.ts';
import { pairFieldBytes, writePair } from '../pair-codec.ts';

const TAG_WATCH_ID = 0x10;
const TAG_FRAGMENT = 0x38;
const TAG_EVENTS = 0x5a;
const TAG_TYPE = 0x08;
const TAG_KV = 0x12;
const TAG_PREV_KV = 0x1a;
const PART_BYTES = 256 * 1024;

/** Clients may choose any 64-bit ID. It is a bigint only if it is not a safe integer. */
export type WatchId = number | bigint;

/** A response whose events are shared with other responses. */
export interface SharedWatchResponse extends Omit<WatchResponse, 'events' | 'watchId'> {
  watchId: WatchId;
  events: readonly WatchEvent[];
}

/** Returns WatchService.watch with this codec. Create one per server, because it caches the member's IDs. */
export function watchDescriptor(): BidiDescriptor<WatchRequest, SharedWatchResponse> {
  const encoder = new WatchEncoder();
  return {
    ...WatchService.watch,
    responseSerialize: (response) => encoder.encode(response),
    reusesResponseBytes: true,
  };
}

export class WatchEncoder {
  readonly #headers = new HeaderWriter();
  /** The last response encoded. Events are never modified after they are encoded. */
  #last: SharedWatchResponse | undefined;
  #bytes: Buffer = Buffer.alloc(0);
  #idAt = 0;
  #idBytes = 0;

  /** The result is valid until the next call. */
  encode(response: SharedWatchResponse): Buffer {
    const { header, watchId, events } = response;
    if (typeof watchId === 'bigint') {
      const id = Buffer.alloc(NUMBER_FIELD_BYTES);
      const idBytes = writeId(id, TAG_WATCH_ID, watchId, 0);
      return Buffer.concat([this.encode({ ...response, watchId: 0 }), id.subarray(0, idBytes)]);
    }
    if (header === undefined || events.length === 0 || watchId < 0 || isControl(response)) {
      return Buffer.from(
        WatchResponse.encode({ ...response, watchId, events: [...events] }).finish(),
      );
    }
    const last = this.#last;
    const isSame =
      last !== undefined &&
      last.events === events &&
      last.fragment === response.fragment &&
      numberBytes(watchId) === this.#idBytes &&
      isSameHeader(last.header, header);
    if (isSame) writeNumber(this.#bytes, TAG_WATCH_ID, watchId, this.#idAt);
    else this.#encode(response, header, watchId);
    return this.#bytes;
  }

  #encode(response: SharedWatchResponse, header: ResponseHeader, watchId: number): void {
    const { events, fragment } = response;
    let most = HEADER_FIELD_BYTES + NUMBER_FIELD_BYTES + 2;
    for (const event of events) most += NUMBER_FIELD_BYTES + eventBytes(event);
    const bytes = Buffer.allocUnsafe(most);
    this.#idAt = this.#headers.write(bytes, 0, header);
    this.#idBytes = numberBytes(watchId);
    let at = writeNumber(bytes, TAG_WATCH_ID, watchId, this.#idAt);
    if (fragment) at = writeNumber(bytes, TAG_FRAGMENT, 1, at);
    for (const event of events) at = writeEvent(bytes, event, at);
    this.#bytes = bytes.subarray(0, at);
    this.#last = response;
  }
}

/** Encodes a large response in steps. */
export function* responseParts(response: SharedWatchResponse): Steps<Buffer[]> {
  const { events } = response;
  const parts = [new WatchEncoder().encode({ ...response, events: [] })];
  for (let next = 0; next < events.length;) {
    let size = 0;
    let end = next;
    while (end < events.length && size < PART_BYTES)
      size += NUMBER_FIELD_BYTES + eventBytes(events[end++] as WatchEvent);
    const part = Buffer.allocUnsafe(size);
    let at = 0;
    for (; next < end; next++) at = writeEvent(part, events[next] as WatchEvent, at);
    parts.push(part.subarray(0, at));
    yield size;
  }
  return parts;
}

function isControl({
  created,
  canceled,
  compactRevision,
  cancelReason,
}: SharedWatchResponse): boolean {
  return created || canceled || compactRevision !== 0 || cancelReason !== '';
}

function isSameHeader(a: ResponseHeader | undefined, b: ResponseHeader): boolean {
  return (
    a === b ||
    (a !== undefined &&
      a.revision === b.revision &&
      a.raftTerm === b.raftTerm &&
      a.memberId === b.memberId &&
      a.clusterId === b.clusterId)
  );
}

function eventBytes({ type, kv, prevKv }: WatchEvent): number {
  return numberBytes(type) + (kv ? pairFieldBytes(kv) : 0) + (prevKv ? pairFieldBytes(prevKv) : 0);
}

function writeEvent(bytes: Buffer, event: WatchEvent, start: number): number {
  const { type, kv, prevKv } = event;
  bytes[start] = TAG_EVENTS;
  let at = writeNumber(bytes, TAG_TYPE, type, writeVarint(bytes, eventBytes(event), start + 1));
  if (kv !== undefined) at = writePair(bytes, TAG_KV, kv, at);
  return prevKv === undefined ? at : writePair(bytes, TAG_PREV_KV, prevKv, at);
}
