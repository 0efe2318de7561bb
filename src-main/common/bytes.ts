import { orElse } from '#base/or-else.ts';

// Parses text that may not be valid hex or base64.

/** Parses hex digits, ignoring whitespace. Returns null for invalid input. */
export function fromHex(text: string): Uint8Array | null {
  return orElse(() => Uint8Array.fromHex(text.replace(/\s+/g, '')), null);
}

/** Returns null for invalid base64. */
export function fromBase64(text: string): Uint8Array | null {
  return orElse(() => Uint8Array.fromBase64(text.trim()), null);
}
