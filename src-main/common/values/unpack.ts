/** Decompresses values up to a size limit, because a few bytes can expand to gigabytes. */

import type { StoredValue } from '#contract/values/decoded.ts';
import { MAX_UNPACKED_BYTES, type Packing, packingOf } from './packing.ts';
import { isSensitive } from './sensitive.ts';

/** Chromium expands a whole chunk of input before it returns any output, and a chunk can grow a thousandfold. */
const SLICE_BYTES = 4_096;

export type Unpacked =
  | { ok: true; bytes: Uint8Array }
  | { ok: false; reason: 'tooLarge' }
  | { ok: false; reason: 'broken' };

/** Decompresses a value. It stops at `maxBytes`, which bounds the cost of a decompression bomb. */
export async function unpack(
  value: Uint8Array,
  packing: Packing,
  maxBytes = MAX_UNPACKED_BYTES,
): Promise<Unpacked> {
  const format = packing === 'gzip' ? 'gzip' : 'deflate';
  const reader = slicesOf(value).pipeThrough(new DecompressionStream(format)).getReader();
  const chunks: Uint8Array[] = [];
  let length = 0;
  try {
    for (;;) {
      const { done, value: chunk } = await reader.read();
      if (done) break;
      length += chunk.length;
      if (length > maxBytes) {
        await reader.cancel();
        return { ok: false, reason: 'tooLarge' };
      }
      chunks.push(chunk);
    }
  } catch {
    return { ok: false, reason: 'broken' };
  }
  const bytes = new Uint8Array(length);
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return { ok: true, bytes };
}

function slicesOf(value: Uint8Array): ReadableStream<Uint8Array<ArrayBuffer>> {
  let at = 0;
  return new ReadableStream({
    pull(controller) {
      if (at >= value.length) controller.close();
      else controller.enqueue(value.subarray(at, at + SLICE_BYTES) as Uint8Array<ArrayBuffer>);
      at += SLICE_BYTES;
    },
  });
}

/** Returns the content of a compressed value. Any other value stays as it is, and so does a compressed Secret. */
export async function unpackIfPossible(
  { key, value }: StoredValue,
  maxBytes: number,
): Promise<Uint8Array> {
  const packing = packingOf(value);
  const unpacked = packing === null ? null : await unpack(value, packing, maxBytes);
  return unpacked?.ok && !isSensitive(key, unpacked.bytes) ? unpacked.bytes : value;
}
