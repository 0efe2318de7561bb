/** Detects text in GBK and Latin-1 from its bytes. */
export type LegacyEncoding = 'gbk' | 'latin1';

/** Shorter values cannot be distinguished from binary numbers. */
const MIN_BYTES = 4;
const PLAIN_CONTROLS: ReadonlySet<number> = new Set([0x09, 0x0a, 0x0d]);

/**
 * Returns the likely encoding, or null. Almost any Latin-1 text is also valid GBK, so GBK is chosen only if all
 * non-ASCII characters are in the common range, where both bytes are high.
 */
export function legacyEncodingOf(value: Uint8Array): LegacyEncoding | null {
  if (value.length < MIN_BYTES) return null;
  let [plain, high, isGbk, isLatin] = [0, 0, true, true];
  for (let at = 0; at < value.length; at++) {
    const byte = value[at] ?? 0;
    if (byte < 0x80) {
      if ((byte < 0x20 && !PLAIN_CONTROLS.has(byte)) || byte === 0x7f) return null;
      plain++;
      continue;
    }
    const next = value[at + 1] ?? 0;
    high++;
    if (byte < 0xa0) isLatin = false;
    if (!isGbk) continue;
    isGbk = byte > 0xa0 && byte < 0xf8 && next > 0xa0 && next < 0xff;
    if (isGbk) at++;
  }
  if (high === 0) return null;
  if (isGbk) return 'gbk';
  return isLatin && plain > high ? 'latin1' : null;
}

export function decodeLegacy(value: Uint8Array, encoding: LegacyEncoding): string {
  return new TextDecoder(encoding).decode(value);
}
