/*
 * Encodes the frames of a Raft connection with a checksum. Without TLS, a relay that drops bytes could otherwise join two
 * frames into a valid one, with a wrong value in an entry. The payload starts with the CRC-32 of the rest, as protobuf
 * field 15.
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
  return frameWithChecksum(PeerFrame.encode(content).finish());
}

export function frameWithChecksum(fields: Uint8Array): Buffer {
  const out = Buffer.allocUnsafe(HEADER_BYTES + CHECKSUM_BYTES + fields.length);
  out.writeUInt32BE(CHECKSUM_BYTES + fields.length, 0);
  out[HEADER_BYTES] = CHECKSUM_TAG;
  out.writeUInt32LE(crc32(fields), HEADER_BYTES + 1);
  out.set(fields, HEADER_BYTES + CHECKSUM_BYTES);
  return out;
}

/** Throws PeerProtocol if the payload is damaged. */
export function decodeFrame(payload: Buffer): PeerFrame {
  if (payload[0] !== CHECKSUM_TAG || payload.length < CHECKSUM_BYTES) {
    throw new CodedError('PeerProtocol', 'frame has no checksum');
  }
  const fields = payload.subarray(CHECKSUM_BYTES);
  if (payload.readUInt32LE(1) !== crc32(fields)) {
    throw new CodedError('PeerProtocol', 'frame checksum differs');
  }
  return PeerFrame.decode(fields);
}
