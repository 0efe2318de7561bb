/** Decompresses a file within the limits on its size. */
import { crc32 } from 'node:zlib';
import { Gunzip } from 'fflate';
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { MAX_EXPORT_MIB, MAX_PACKING_RATIO, MAX_UNPACKED_MIB } from './limits.ts';
import { ParseError } from './parse-error.ts';

type Pieces = Iterable<Uint8Array>;

/** The start of a Raftdeck export. Its values may be as repetitive as those in a cluster. */
const OWN_EXPORT =
  /^(?:(?:\[\n)?\{"key(?:Base64)?":"|- key(?:Base64)?: |\xef\xbb\xbfkey,value,base64\r)/;
/** The gzip trailer: a checksum and a length. */
const GZIP_END_BYTES = 8;
/** Input is unpacked in slices of this size, because it can grow a thousandfold. */
const GZIP_SLICE_BYTES = 4_096;
/** Input that is retained to find a trailer, because the next member's header may span several chunks. */
const GZIP_KEPT_BYTES = 4_096;

/** Decompresses the file and verifies the checksum after each gzip member, which the library does not do. */
export function* gunzip(packed: Pieces): Generator<Uint8Array> {
  let total = 0;
  let unpacked = 0;
  const out: Uint8Array[] = [];
  let checksum = 0;
  let mib = MAX_UNPACKED_MIB;
  const stream = new Gunzip((data) => {
    checksum = crc32(data, checksum);
    out.push(data);
    if (unpacked === 0 && OWN_EXPORT.test(Buffer.from(data.subarray(0, 32)).toString('latin1')))
      mib = MAX_EXPORT_MIB;
    unpacked += data.length;
    // Comparing with the input so far keeps the time until a refusal independent of the file's size.
    if (unpacked <= Math.max(mib * 2 ** 20, MAX_PACKING_RATIO * total)) return;
    const limits = { mib, ratio: MAX_PACKING_RATIO };
    throw new ParseError(1, importsMessage('packedTooWell', limits).text);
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
