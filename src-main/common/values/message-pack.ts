import { decode } from '@msgpack/msgpack';

/** Larger values are not decoded, because that would delay showing them. */
const MAX_BYTES = 1024 * 1024;
/** The decoder allocates each array at its declared length, so a few kilobytes could exhaust the memory. */
const MAX_DECLARED_ITEMS = 32 * 1024 * 1024;

/** Returns a MessagePack map or array as JSON, or null if the bytes are invalid or may match by accident. */
export function messagePackText(value: Uint8Array): string | null {
  if (!mayBeMessagePack(value) || value.length > MAX_BYTES) return null;
  if (declaredItems(value) > MAX_DECLARED_ITEMS) return null;
  try {
    const options = { useBigInt64: true, maxArrayLength: value.length };
    const text = JSON.stringify(decode(value, options), jsonOf, 2);
    // Arbitrary bytes often decode as a few numbers, so require at least one string.
    return text.includes('"') ? text : null;
  } catch {
    return null;
  }
}

/** Returns an upper bound on the total length of the long arrays, by reading every byte as a possible header. */
function declaredItems(value: Uint8Array): number {
  const view = new DataView(value.buffer, value.byteOffset, value.length);
  let total = 0;
  for (let at = 0; at + 4 < value.length; at++) {
    if (value[at] !== 0xdc && value[at] !== 0xdd) continue;
    const length = value[at] === 0xdc ? view.getUint16(at + 1) : view.getUint32(at + 1);
    if (length <= value.length) total += length;
  }
  return total;
}

/** Returns whether the first byte starts a map or an array. */
export function mayBeMessagePack([byte = 0]: Uint8Array): boolean {
  return (byte >= 0x80 && byte <= 0x9f) || (byte >= 0xdc && byte <= 0xdf);
}

/** Converts unsafe integers to strings so that no digit is lost, and binary data to base64. */
function jsonOf(_name: string, value: unknown): unknown {
  if (typeof value === 'bigint') {
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  }
  return value instanceof Uint8Array ? { base64: value.toBase64() } : value;
}
