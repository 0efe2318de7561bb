/* Decodes columns that are in PostgreSQL's text format. */

import { assert } from '#base/assert.ts';

const HEX_PREFIX = '\\x';

export function bytesOf(text: string | null | undefined): Buffer {
  if (text === null || text === undefined) return Buffer.alloc(0);
  assert(text.startsWith(HEX_PREFIX), 'the database does not send bytes in hex format');
  return Buffer.from(text.slice(HEX_PREFIX.length), 'hex');
}

export function numberOf(text: string | null | undefined): number {
  return Number(text);
}

/** Decodes a lease ID, which is signed in the database, as in etcd. */
export function idOf(text: string | null | undefined): bigint {
  return text === '0' || text === null || text === undefined ? 0n : BigInt(text);
}
