/*
 * Encodes the frames of a Raft connection with a checksum. Without TLS, a relay that drops bytes could otherwise join two
 * frames into a valid one, with a wrong value in an entry. The payload starts with the CRC-32 of the rest, as protobuf
 * field 15, which releases up to 0.3.0 skip and do not send.
 */
import { crc32 } from 'node:zlib';
import { CodedError } from '#base/errors.ts';
import { PeerFrame } from '#proto/raftdeck/raft.ts';
import { HEADER_BYTES } from './frames.ts';

/** Field 15, with the wire type fixed32. */
const CHECKSUM_TAG = (15 << 3) | 5;
const CHECKSUM_BYTES = 5;

/** Returns the complete frame, including its length. */
export function encodeFrame(content: PeerFrame): Buffer {
  const fields = PeerFrame.encode(content).finish();
  const out = Buffer.allocUnsafe(HEADER_BYTES + CHECKSUM_BYTES + fields.length);
  out.writeUInt32BE(CHECKSUM_BYTES + fields.length, 0);
  out[HEADER_BYTES] = CHECKSUM_TAG;
  out.writeUInt32LE(crc32(fields), HEADER_BYTES + 1);
  out.set(fields, HEADER_BYTES + CHECKSUM_BYTES);
  return out;
}

/** Decodes the payloads of one connection. Once a payload has had a checksum, all later ones need one. */
export class FrameDecoder {
  #hasChecksums = false;

  /** Throws if the payload is damaged. */
  decode(payload: Buffer): PeerFrame {
    const hasChecksum = payload[0] === CHECKSUM_TAG && payload.length >= CHECKSUM_BYTES;
    this.#hasChecksums ||= hasChecksum;
    if (!this.#hasChecksums) return PeerFrame.decode(payload);
    const fields = payload.subarray(CHECKSUM_BYTES);
    if (!hasChecksum || payload.readUInt32LE(1) !== crc32(fields)) {
      throw new CodedError('PeerProtocol', 'frame checksum differs');
    }
    return PeerFrame.decode(fields);
  }
}
