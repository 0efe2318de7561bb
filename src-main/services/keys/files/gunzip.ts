/** Decompresses a file within the limits on its size. */
import { crc32 } from 'node:zlib';
import { Gunzip } from 'fflate';
import { keysMessage } from '#messages/keys.ts';
import { ParseError } from './parse-error.ts';
import { UnpackedSize } from './unpacked-size.ts';

type Pieces = Iterable<Uint8Array>;

/** The gzip trailer: a checksum and a length. */
const GZIP_END_BYTES = 8;
/** Input is unpacked in slices of this size, because it can grow a thousandfold. */
const GZIP_SLICE_BYTES = 4_096;
/** Input that is retained to find a trailer, because the next member's header may span several chunks. */
const GZIP_KEPT_BYTES = 4_096;

/** Decompresses the file and verifies the checksum after each gzip member, which the library does not do. */
export function* gunzip(packed: Pieces): Generator<Uint8Array> {
  let total = 0;
  const out: Uint8Array[] = [];
  let checksum = 0;
  const size = new UnpackedSize();
  const stream = new Gunzip((data) => {
    checksum = crc32(data, checksum);
    out.push(data);
    size.add(data, total);
  });
  let recent: Buffer = Buffer.alloc(0);
  const checkPart = (end: number) => {
    const at = recent.length - (total - end) - GZIP_END_BYTES;
    if (recent.readUInt32LE(at) !== checksum) throw new Error('wrong checksum');
    checksum = 0;
  };
  stream.onmember = checkPart;
  try {
    for (const piece of slices(packed)) {
      recent = Buffer.concat([recent.subarray(-GZIP_KEPT_BYTES), piece]);
      total += piece.length;
      stream.push(piece);
      yield* out.splice(0);
    }
    stream.push(new Uint8Array(), true);
    checkPart(total);
  } catch (error) {
    if (error instanceof ParseError) throw error;
    throw new ParseError(1, keysMessage('gzipDamaged').text);
  }
  yield* out;
}

function* slices(pieces: Pieces): Generator<Uint8Array> {
  for (const piece of pieces) {
    for (let at = 0; at < piece.length; at += GZIP_SLICE_BYTES)
      yield piece.subarray(at, at + GZIP_SLICE_BYTES);
  }
}
