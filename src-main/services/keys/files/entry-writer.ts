import { hash } from 'node:crypto';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { type ImportError, MAX_IMPORT_SAMPLE } from '#contract/keys/transfer.ts';
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { leaseToHex } from '../../shared/ids.ts';
import { asText } from './as-text.ts';
import type { ParsedEntry } from './entry.ts';
import { MAX_REPEATED_KEYS } from './limits.ts';
import { ParseError } from './parse-error.ts';

const PIECE_BYTES = 256 * 1024;
/** The amount of text that is sorted in memory at a time. */
export const RUN_CHARS = 16 * 1024 * 1024;

/**
 * Writes entries and counts errors. Keys are sorted, in runs for a very large file, because adjacent keys can be looked
 * up with one range request.
 */
export class EntryWriter {
  count = 0;
  faultCount = 0;
  readonly faults: ImportError[] = [];
  readonly #file: number;
  readonly #prefix: Buffer;
  /** 64-bit hashes of the keys seen so far, with a checksum of each value. Their size is independent of the lengths. */
  readonly #seen = new Map<string, number>();
  #run: { name: string; line: string }[] = [];
  #chars = 0;
  #repeats = 0;

  constructor(path: string, prefix: Buffer) {
    this.#file = openSync(path, 'wx', 0o600);
    this.#prefix = prefix;
  }

  /** Throws ParseError if too many keys are repeated. */
  add(one: ParsedEntry): void {
    if ('message' in one) {
      this.#addError(one);
      return;
    }
    const key = this.#prefix.length === 0 ? one.key : Buffer.concat([this.#prefix, one.key]);
    const name = key.toString('latin1');
    const id = hash('sha1', key, 'binary').slice(0, 8);
    const checksum = hash('sha1', one.value, 'buffer').readInt32BE() ^ Number(one.isLeased);
    if (this.#seen.has(id) && ++this.#repeats > MAX_REPEATED_KEYS) {
      throw new ParseError(
        one.line,
        importsMessage('tooManyRepeats', { max: MAX_REPEATED_KEYS }).text,
      );
    }
    // A repeated line is no error unless it contradicts the first.
    if (this.#seen.get(id) === checksum) return;
    if (this.#seen.has(id)) {
      this.#addError({
        line: one.line,
        message: keysMessage('duplicateKey', { key: key.toString() }).text,
      });
      return;
    }
    this.#seen.set(id, checksum);
    const { modRevision, isSecret } = one;
    // A key with another name is a copy, which does not get the lease back.
    const lease = one.lease && this.#prefix.length === 0 ? leaseToHex(one.lease) : one.isLeased;
    const entry = { ...asText('key', key), ...asText('value', one.value), lease, isSecret };
    const line = JSON.stringify(modRevision === 0 ? entry : { ...entry, modRevision });
    this.count++;
    this.#run.push({ name, line });
    this.#chars += line.length;
    if (this.#chars > RUN_CHARS) this.#write();
  }

  close(): void {
    this.#write();
    closeSync(this.#file);
  }

  #addError(parseError: ImportError): void {
    this.faultCount++;
    if (this.faults.length < MAX_IMPORT_SAMPLE) this.faults.push(parseError);
  }

  #write(): void {
    this.#run.sort((a, b) => (a.name < b.name ? -1 : 1));
    let text = '';
    for (const [i, { line }] of this.#run.entries()) {
      text += `${line}\n`;
      if (text.length < PIECE_BYTES && i < this.#run.length - 1) continue;
      writeFileSync(this.#file, text);
      text = '';
    }
    this.#run = [];
    this.#chars = 0;
  }
}
