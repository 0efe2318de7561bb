import type { Span } from '#base/protobuf-fields.ts';

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

export function textOf(field: Span | undefined, encoding: BufferEncoding = 'utf8'): string {
  return field === undefined
    ? ''
    : bufferOf(field.bytes).toString(encoding, field.start, field.end);
}
