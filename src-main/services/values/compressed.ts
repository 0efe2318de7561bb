/** Decompresses values for a search, which would otherwise miss the text that the viewer shows. */
import { unzipSync } from 'node:zlib';
import { startsWith } from '#base/bytes.ts';
import type { StoredValue, UnsearchedValues } from '#contract/values/decoded.ts';
import { MAX_UNPACKED_BYTES, packingOf } from '#contract/values/packing.ts';
import { isSensitive } from '#contract/values/sensitive.ts';

const MAX_PAGE_BYTES = 16 * MAX_UNPACKED_BYTES;
/** The magic bytes of zstd, xz, LZ4 and framed Snappy. */
const UNSUPPORTED = ['28b52ffd', 'fd377a585a00', '04224d18', 'ff060000734e61507059'].map((hex) =>
  Buffer.from(hex, 'hex'),
);

export interface Searchable {
  bytes: Uint8Array;
  /** Why `bytes` lacks some of the value's content. */
  gap: keyof UnsearchedValues | null;
}

export function isCompressed(value: Uint8Array): boolean {
  if (packingOf(value) !== null) return true;
  return UNSUPPORTED.some((magic) => value[0] === magic[0] && startsWith(value, magic));
}

/** Returns a function for the values of one page, which share a limit on their decompressed size. */
export function pageDecompressor(reveal = false): (item: StoredValue) => Searchable {
  let remainingBytes = MAX_PAGE_BYTES;
  return ({ key, value }) => {
    if (!isCompressed(value)) return { bytes: value, gap: null };
    if (remainingBytes <= 0) return { bytes: value, gap: 'undecoded' };
    try {
      // The copy releases zlib's output buffer, which is much larger than a typical value.
      const bytes = Buffer.from(unzipSync(value, { maxOutputLength: MAX_UNPACKED_BYTES }));
      remainingBytes -= bytes.length;
      if (!reveal && isSensitive(key, bytes)) return { bytes: Buffer.alloc(0), gap: 'masked' };
      return { bytes, gap: packingOf(bytes) === 'gzip' ? 'undecoded' : null };
    } catch (error) {
      const isTooLarge = error instanceof RangeError;
      if (isTooLarge) remainingBytes -= MAX_UNPACKED_BYTES;
      // zlib's header has only two bytes, so ordinary values such as "x^2 + y^2" start with it too.
      const isPlain = packingOf(value) === 'zlib' && !isTooLarge;
      return { bytes: value, gap: isPlain ? null : 'undecoded' };
    }
  };
}
