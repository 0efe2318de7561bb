/*
 * Copies rows out of LMDB cheaply. V8 keeps buffers of up to 64 bytes on its heap, which costs almost nothing. A larger
 * buffer is a separate allocation that costs three times as much as the lookup, and so does a view of a small one,
 * which moves its bytes off the heap. Large values therefore go into Node's buffer pool, and parts of small rows are
 * copied.
 */
const HEAP_BYTES = 64;
const { slice } = Uint8Array.prototype as unknown as {
  slice: { call(bytes: Buffer, from: number, to?: number): Buffer };
};

/**
 * The encoder for lmdb tables. `decode` receives a shared buffer with the row's `length`, which the next row
 * overwrites.
 */
export const ROW_ENCODER = {
  encode: (value: Uint8Array): Uint8Array => value,
  decode: (shared: Buffer): Buffer => copyStart(shared, shared.length),
};

/** Copies the first bytes of a row out of lmdb's shared buffer. */
export function copyStart(shared: Buffer, bytes: number): Buffer {
  if (bytes <= HEAP_BYTES) return slice.call(shared, 0, bytes);
  const row = Buffer.allocUnsafe(bytes);
  row.set(new Uint8Array(shared.buffer, shared.byteOffset, bytes));
  return row;
}

/** Returns a key from lmdb without its first `bytes` bytes. */
export function keySuffix(key: Buffer, bytes: number): Buffer {
  return key.length <= HEAP_BYTES ? slice.call(key, bytes) : key.subarray(bytes);
}
