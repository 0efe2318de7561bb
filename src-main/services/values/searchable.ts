/** Returns every text that the viewer can show for a value, so that a search finds what a person would read. */
import { unzipSync } from 'node:zlib';
import { startsWith } from '#base/bytes.ts';
import { printBinary } from '#common/values/binary-text.ts';
import { base64ContentOf, plainTextOf, textOf } from '#common/values/encodings.ts';
import { readableJson, unescapedSpellings } from '#common/values/json-strings.ts';
import { MAX_LAYERS, MAX_UNPACKED_BYTES, packingOf } from '#common/values/packing.ts';
import { isSensitive } from '#common/values/sensitive.ts';
import { isVerbatim } from '#common/values/verbatim.ts';
import type { StoredValue, UnsearchedValues } from '#contract/values/decoded.ts';

const BACKSLASH = 0x5c;
const MAX_PAGE_BYTES = 16 * MAX_UNPACKED_BYTES;
/** The magic bytes of zstd, xz, LZ4 and framed Snappy. */
const UNSUPPORTED = ['28b52ffd', 'fd377a585a00', '04224d18', 'ff060000734e61507059'].map((hex) =>
  Buffer.from(hex, 'hex'),
);

export interface Searchable {
  /** The value as it is spelled: its stored, decompressed or decoded bytes. */
  bytes: Uint8Array;
  /** Other ways to read the value, in UTF-8 and with the most readable one first. */
  readings: readonly Uint8Array[];
  /** Why some of the value's content is missing. */
  gap: keyof UnsearchedValues | null;
}

function isCompressed(value: Uint8Array): boolean {
  return packingOf(value) !== null || UNSUPPORTED.some((magic) => startsWith(value, magic));
}

/** Returns the searchable form of a decoded object or message. */
export function searchableText(text: string, gap: Searchable['gap']): Searchable {
  return { bytes: Buffer.from(text), readings: unescapedSpellings(text).map(toBytes), gap };
}

/** Adds JSON as the viewer shows it, which a field term is compared with. The other readings unescape its quotes too. */
export function withViewerJson(searchable: Searchable): Searchable {
  const { bytes, readings } = searchable;
  const escaped = [bytes, ...readings].filter((one) => one.includes(BACKSLASH));
  const shown = escaped.map((one) => toBytes(readableJson(new TextDecoder().decode(one))));
  return { ...searchable, readings: [...readings, ...shown] };
}

function toBytes(text: string): Uint8Array {
  return Buffer.from(text);
}

/** Reads the values of one page, which share a limit on their decompressed size. */
export class PageReader {
  readonly #reveal: boolean;
  #remainingBytes = MAX_PAGE_BYTES;

  constructor(reveal = false) {
    this.#reveal = reveal;
  }

  read({ key, value }: StoredValue, layer = 0): Searchable {
    if (isVerbatim(value)) return { bytes: value, readings: [], gap: null };
    const unpacked = this.unpack(value);
    if (unpacked === 'undecoded') return { bytes: value, readings: [], gap: 'undecoded' };
    if (unpacked !== null) return this.#readInner({ key, value: unpacked }, layer);
    const text = plainTextOf(value);
    if (text === null) return readBinary(value);
    const content = base64ContentOf(text);
    if (content === null || !this.#isWorthReading({ key, value: content })) {
      return { bytes: value, readings: unescapedSpellings(text).map(toBytes), gap: null };
    }
    const { bytes, readings, gap } = this.#readInner({ key, value: content }, layer);
    return { bytes: value, readings: [...readings, bytes], gap };
  }

  /** Returns the decompressed bytes, `undecoded` if they cannot be read, or null if the value is not compressed. */
  unpack(value: Uint8Array): Uint8Array | 'undecoded' | null {
    if (!isCompressed(value)) return null;
    if (this.#remainingBytes <= 0) return 'undecoded';
    try {
      // The copy releases zlib's output buffer, which is much larger than a typical value.
      const bytes = Buffer.from(unzipSync(value, { maxOutputLength: MAX_UNPACKED_BYTES }));
      this.#remainingBytes -= bytes.length;
      return bytes;
    } catch (error) {
      const isTooLarge = error instanceof RangeError;
      if (isTooLarge) this.#remainingBytes -= MAX_UNPACKED_BYTES;
      // zlib's header has only two bytes, so ordinary values such as "x^2 + y^2" start with it too.
      return packingOf(value) === 'zlib' && !isTooLarge ? null : 'undecoded';
    }
  }

  #readInner(inner: StoredValue, layer: number): Searchable {
    const nothing = { bytes: Buffer.alloc(0), readings: [] };
    if (!this.#reveal && isSensitive(inner.key, inner.value)) return { ...nothing, gap: 'masked' };
    return layer < MAX_LAYERS ? this.read(inner, layer + 1) : { ...nothing, gap: 'undecoded' };
  }

  /** Random bytes, such as a hash in base64, would only add accidental matches. */
  #isWorthReading({ value }: StoredValue): boolean {
    return textOf(value) !== null || isCompressed(value) || printBinary(value) !== null;
  }
}

function readBinary(value: Uint8Array): Searchable {
  const readings = [textOf(value), printBinary(value)?.text ?? null]
    .flatMap((text) => (text === null ? [] : [...unescapedSpellings(text), text]))
    .concat(unescapedSpellings(new TextDecoder().decode(value)));
  return { bytes: value, readings: readings.map(toBytes), gap: null };
}
