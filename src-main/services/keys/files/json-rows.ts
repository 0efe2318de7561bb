/**
 * Writes keys as JSON objects, byte for byte as JSON.stringify would. A page is assembled in one buffer, because strings
 * and objects for each key would take most of the time of an export.
 */
import { isUtf8 } from 'node:buffer';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { leaseToHex } from '../../shared/ids.ts';

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
/** The escape of each byte below 0x20. */
const CONTROL_ESCAPES = Array.from({ length: 0x20 }, (_, byte) =>
  JSON.stringify(String.fromCharCode(byte)).slice(1, -1),
);
/** The length of an escape such as \u0000. */
const MAX_ESCAPE_BYTES = 6;
/** Covers the names, numbers, lease and separators of a row. */
const MAX_FIXED_BYTES = 256;

export class JsonRows {
  #buffer: Buffer = Buffer.alloc(0);
  #length = 0;

  /** Returns the rows, each between `before` and `after`, which are a few ASCII characters. */
  format(rows: readonly KeyValue[], before: string, after: string): string {
    this.#length = 0;
    for (const { key, value, lease, createRevision, modRevision, version } of rows) {
      this.#reserve(MAX_ESCAPE_BYTES * (key.length + value.length) + MAX_FIXED_BYTES);
      this.#ascii(before);
      this.#field('{"key', key);
      this.#field(',"value', value);
      // Keys of ZooKeeper and Consul have no revisions, and their lease is only a mark.
      if (modRevision === 0) {
        if (lease !== 0n) this.#ascii(',"ephemeral":true');
      } else {
        if (lease !== 0n) this.#ascii(`,"lease":"${leaseToHex(lease)}"`);
        this.#number(',"createRevision":', createRevision);
        this.#number(',"modRevision":', modRevision);
        this.#number(',"version":', version);
      }
      this.#ascii('}');
      this.#ascii(after);
    }
    return this.#buffer.toString('utf8', 0, this.#length);
  }

  #reserve(bytes: number): void {
    if (this.#length + bytes <= this.#buffer.length) return;
    const larger = Buffer.allocUnsafe(2 * this.#length + bytes);
    this.#buffer.copy(larger, 0, 0, this.#length);
    this.#buffer = larger;
  }

  /** `opening` ends with the field's name, which gets a suffix if the bytes are not UTF-8. */
  #field(opening: string, bytes: Buffer): void {
    this.#ascii(opening);
    const nameEnd = this.#length;
    this.#ascii('":"');
    const isAscii = this.#escaped(bytes);
    if (!isAscii && !isUtf8(bytes)) {
      this.#length = nameEnd;
      this.#ascii('Base64":"');
      this.#length += this.#buffer.write(bytes.toString('base64'), this.#length, 'latin1');
    }
    this.#ascii('"');
  }

  /** Returns whether all bytes are ASCII, which saves most fields the native call that validates UTF-8. */
  #escaped(bytes: Buffer): boolean {
    const buffer = this.#buffer;
    let at = this.#length;
    let bits = 0;
    for (let i = 0, { length } = bytes; i < length; i++) {
      const byte = bytes[i] as number;
      bits |= byte;
      if (byte < 0x20) {
        at = copyAscii(CONTROL_ESCAPES[byte] as string, buffer, at);
        continue;
      }
      if (byte === QUOTE || byte === BACKSLASH) buffer[at++] = BACKSLASH;
      buffer[at++] = byte;
    }
    this.#length = at;
    return bits < 0x80;
  }

  #number(opening: string, number: number): void {
    this.#ascii(opening);
    this.#ascii(String(number));
  }

  #ascii(text: string): void {
    this.#length = copyAscii(text, this.#buffer, this.#length);
  }
}

/** Returns the position after the text. For a short text this is much faster than Buffer's `write`. */
function copyAscii(text: string, buffer: Buffer, at: number): number {
  for (let i = 0; i < text.length; i++) buffer[at + i] = text.charCodeAt(i);
  return at + text.length;
}
