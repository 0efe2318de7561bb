import { decode } from '@msgpack/msgpack';
import { toBase64 } from '#lib/bytes.ts';

/** Larger values are not decoded, because that would delay showing them. */
const MAX_BYTES = 1024 * 1024;

/** Returns a MessagePack map or array as JSON, or null if the bytes are invalid or may match by accident. */
export function messagePackText(value: Uint8Array): string | null {
  if (!isOpening(value[0] ?? 0) || value.length > MAX_BYTES) return null;
  try {
    const text = JSON.stringify(decode(value, { useBigInt64: true }), jsonOf, 2);
    // Arbitrary bytes often decode as a few numbers, so require at least one string.
    return text.includes('"') ? text : null;
  } catch {
    return null;
  }
}

/** Returns whether a byte starts a map or an array. */
function isOpening(byte: number): boolean {
  return (byte >= 0x80 && byte <= 0x9f) || (byte >= 0xdc && byte <= 0xdf);
}

/** Converts unsafe integers to strings so that no digit is lost, and binary data to base64. */
function jsonOf(_name: string, value: unknown): unknown {
  if (typeof value === 'bigint') {
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  }
  return value instanceof Uint8Array ? { base64: toBase64(value) } : value;
}
