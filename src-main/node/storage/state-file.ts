import { closeSync, openSync, readSync, statSync, truncateSync } from 'node:fs';
import { storageError } from './errors.ts';

/*
 * Validates an LMDB file before it is opened, because the package crashes the process if it fails to open one. The file
 * starts with two meta pages. After a 24-byte page header, each holds the magic, the version, an address, the map size,
 * the free-page and table trees (48 bytes each; the first begins with the page size), the last page number and the
 * transaction id.
 */
const MAGIC = 0xbeefc0de;
const VERSION = 2;
const META_BYTES = 160;
const MAGIC_AT = 24;
const VERSION_AT = 28;
const PAGE_SIZE_AT = 48;
const LAST_PAGE_AT = 144;
const MIN_PAGE_BYTES = 256;
const MAX_PAGE_BYTES = 65_536;
/** Far above any quota. A file that claims more is not extended, not even sparsely. */
const MAX_STATE_BYTES = 2 ** 40;

/** Throws StateCorrupt for a file that LMDB could not open or read. */
export function checkStateFile(path: string): void {
  const bytes = claimedBytes(path);
  // Reading past the end of the file would also crash the process. A truncated file is extended with empty pages,
  // which LMDB rejects with an error. An intact file is shorter only by free pages.
  if (statSync(path).size < bytes) truncateSync(path, bytes);
}

/** Returns the size that the meta pages state, and changes nothing. Throws StateCorrupt if LMDB could not open the file. */
export function claimedBytes(path: string): number {
  const file = openSync(path, 'r+');
  try {
    const first = readMeta(file, 0);
    const pageBytes = first?.readUInt32LE(PAGE_SIZE_AT) ?? 0;
    const isPageSize = pageBytes >= MIN_PAGE_BYTES && pageBytes <= MAX_PAGE_BYTES;
    const second = isPageSize ? readMeta(file, pageBytes) : undefined;
    if (first === undefined || second === undefined) {
      throw stateCorrupt(`${path} is not a state file`);
    }
    const bytes = (Math.max(lastPage(first), lastPage(second)) + 1) * pageBytes;
    if (bytes > MAX_STATE_BYTES) throw stateCorrupt(`${path} claims a size of ${bytes} bytes`);
    return bytes;
  } finally {
    closeSync(file);
  }
}

function stateCorrupt(message: string) {
  return storageError('StateCorrupt', message, {
    hint: 'Restore the folder from a backup, or remove this member and let it rejoin.',
  });
}

function lastPage(meta: Buffer): number {
  return Number(meta.readBigUInt64LE(LAST_PAGE_AT));
}

/** Returns the start of a meta page, or undefined if it is invalid. */
function readMeta(file: number, at: number): Buffer | undefined {
  const meta = Buffer.alloc(META_BYTES);
  if (readSync(file, meta, 0, META_BYTES, at) !== META_BYTES) return undefined;
  if (meta.readUInt32LE(MAGIC_AT) !== MAGIC) return undefined;
  // The upper half holds flags.
  return meta.readUInt16LE(VERSION_AT) === VERSION ? meta : undefined;
}
