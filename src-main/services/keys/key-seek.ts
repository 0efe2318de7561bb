/**
 * Finds a key by its offset in a range. etcd has no offsets but can count keys, so the range is split where its keys
 * start to differ, all pieces are counted in one transaction, and the piece that contains the offset is split again. A
 * million keys take about ten requests instead of two hundred pages.
 */

import { compareBytes, prefixEnd, successor } from '#base/bytes.ts';
import { crosses } from '#base/threshold.ts';
import { RangeRequest, type RequestOp } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { NO_END } from './range-cursor.ts';

/** Reading this many keys is cheaper than another split. */
const FEW_KEYS = 500;
/** Pieces counted per transaction. etcd allows 128 operations by default. */
const MAX_PIECES = 120;
/** Printable ASCII, which most keys consist of. */
const FIRST_ASCII = 0x20;
const LAST_ASCII = 0x7e;

export interface Position {
  /** The key to start reading at. */
  key: Buffer;
  /** Number of keys to skip from there. */
  left: number;
}

interface Piece {
  from: Buffer;
  until: Buffer;
  /** The prefix of all keys in the piece, whose next byte is greater than `above`. Null if it is unknown. */
  stem: Buffer | null;
  above: number;
}

export interface SeekRange {
  key: Buffer;
  /** Exclusive. NO_END means the end of the key space. */
  end: Buffer;
  revision: number;
}

/** Returns a position at or shortly before the key at offset `skip` in the range. */
export async function seekOffset(
  etcd: Pick<EtcdConnection, 'range' | 'txn'>,
  { key, end, revision }: SeekRange,
  skip: number,
  options: CallOptions,
): Promise<Position> {
  const pick = async (pieces: readonly Piece[], position: Position): Promise<Piece | undefined> => {
    for (const [i, count] of (await countAll(etcd, pieces, revision, options)).entries()) {
      if (position.left < count) return pieces[i];
      position.left -= count;
    }
    return undefined;
  };
  const position = { key, left: skip };
  let until = end;
  while (crosses('reads: distant offset', position.left > FEW_KEYS)) {
    const request = { key: position.key, rangeEnd: until, limit: 1, revision, keysOnly: true };
    const first = (await etcd.range(request, options)).kvs[0]?.key;
    if (first === undefined) break;
    // The first key itself is in none of the pieces.
    position.left -= 1;
    const around = await pick(behind(first, until), position);
    const piece = around?.stem ? await pick(byNextByte(around, around.stem), position) : around;
    if (piece === undefined) return { key: until, left: position.left };
    position.key = piece.from;
    until = piece.until;
  }
  return position;
}

/** Splits the range after a key into pieces, starting with the keys that share the longest prefix with it. */
function behind(first: Buffer, until: Buffer): Piece[] {
  const pieces: Piece[] = [];
  let from = successor(first);
  for (let shared = first.length; shared >= 0; shared--) {
    if (pieces.length === MAX_PIECES - 1) {
      pieces.push({ from, until, stem: null, above: -1 });
      break;
    }
    const stem = first.subarray(0, shared);
    const end = sooner(prefixEnd(stem), until);
    if (isBefore(from, end)) pieces.push({ from, until: end, stem, above: first[shared] ?? -1 });
    if (end.equals(until)) break;
    from = end;
  }
  return pieces;
}

/** Splits a piece by its next byte: one piece per printable character, and one for all higher bytes. */
function byNextByte(piece: Piece, stem: Buffer): Piece[] {
  const { above } = piece;
  const pieces: Piece[] = [];
  let { from } = piece;
  const step = above >= LAST_ASCII ? 2 : 1;
  for (
    let byte = Math.max(above + 1, FIRST_ASCII - 1);
    byte <= 0xff && isBefore(from, piece.until);
    byte += step
  ) {
    const isRest = byte + step > (step === 1 ? LAST_ASCII + 1 : 0xff);
    const next = Buffer.concat([stem, Buffer.from([byte + step])]);
    const until = isRest ? piece.until : sooner(next, piece.until);
    if (isBefore(from, until)) {
      pieces.push({ from, until, stem, above: -1 });
      from = until;
    }
    if (isRest) break;
  }
  return pieces;
}

/** Counts the keys in each range, at one revision. */
export async function countAll(
  etcd: Pick<EtcdConnection, 'txn'>,
  pieces: readonly { from: Buffer; until: Buffer }[],
  revision: number,
  options: CallOptions,
): Promise<number[]> {
  const success = pieces.map(({ from, until }): RequestOp => {
    const range = { key: from, rangeEnd: until, revision, countOnly: true };
    return {
      request: { $case: 'requestRange', value: { ...RangeRequest.create(), ...range } },
    };
  });
  const { responses } = await etcd.txn({ success }, options);
  return responses.map(({ response }) =>
    response?.$case === 'responseRange' ? response.value.count : 0,
  );
}

function sooner(a: Buffer, b: Buffer): Buffer {
  return isBefore(a, b) ? a : b;
}

/** Compares two keys, treating NO_END as greater than every key. */
export function isBefore(a: Buffer, b: Buffer): boolean {
  if (a.equals(NO_END)) return false;
  return b.equals(NO_END) || compareBytes(a, b) < 0;
}
