// Parses text that may not be valid hex or base64.

/** Parses hex digits, ignoring whitespace. Returns null for invalid input. */
export function fromHex(text: string): Uint8Array | null {
  try {
    return Uint8Array.fromHex(text.replace(/\s+/g, ''));
  } catch {
    return null;
  }
}

/** Returns null for invalid base64. */
export function fromBase64(text: string): Uint8Array | null {
  try {
    return Uint8Array.fromBase64(text.trim());
  } catch {
    return null;
  }
}
