/**
 * Splits large watch responses in the client. etcd can split them too, but it recomputes the size of a fragment for
 * every event that it adds, which takes a minute of CPU time for 100,000 small events. A watch therefore requests
 * fragments only after a response has exceeded the message size limit.
 */

import type { Readable } from 'node:stream';
import { crosses } from '#base/threshold.ts';
import type { Event, KeyValue } from '#proto/etcd/kv.ts';
import type { WatchResponse } from '#proto/etcd/rpc.ts';

const FRAGMENT_BYTES = 1024 * 1024;
/** Approximate size of a row, excluding its key and value. */
const ROW_OVERHEAD_BYTES = 32;

/** Passes a stream's responses to the listener as small fragments. Pausing the stream takes effect between them. */
export function readInFragments(
  stream: Readable,
  listener: (response: WatchResponse) => void,
): void {
  disableReadAhead(stream);
  stream.on('data', (response: WatchResponse) => {
    const { events } = response;
    const count = fragmentLength(events);
    if (!crosses('watch: large response', count < events.length)) return listener(response);
    listener({ ...response, events: events.slice(0, count), fragment: true });
    stream.unshift({ ...response, events: events.slice(count) });
  });
}

/** Makes a stream request a response only when its buffer is empty. By default it buffers 16, regardless of size. */
function disableReadAhead(stream: Readable): void {
  const read = stream._read.bind(stream);
  stream._read = (size) => {
    if (stream.readableLength === 0) read(size);
    else stream.once('data', () => stream._read(size));
  };
}

/** Returns the number of events in the first fragment. */
function fragmentLength(events: readonly Event[]): number {
  let bytes = 0;
  for (const [i, { kv, prevKv }] of events.entries()) {
    if (bytes >= FRAGMENT_BYTES) return i;
    bytes += sizeOf(kv) + sizeOf(prevKv);
  }
  return events.length;
}

function sizeOf(row: KeyValue | undefined): number {
  return row === undefined ? 0 : row.key.length + row.value.length + ROW_OVERHEAD_BYTES;
}
