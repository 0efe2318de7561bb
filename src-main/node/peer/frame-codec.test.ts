import { expect, test } from 'vitest';
import { PeerFrame } from '#proto/raftdeck/raft.ts';
import { decodeFrame, encodeFrame } from './frame-codec.ts';
import { HEADER_BYTES } from './frames.ts';

const contentOf = (value: string): PeerFrame =>
  PeerFrame.fromPartial({ messages: [{ entries: [{ data: Buffer.alloc(100, value) }] }] });
const payloadOf = (value: string): Buffer => encodeFrame(contentOf(value)).subarray(HEADER_BYTES);

test('decodes a frame that it has encoded', () => {
  expect(decodeFrame(payloadOf('a'))).toEqual(contentOf('a'));
});

test('rejects two frames that dropped bytes have joined', () => {
  const joined = Buffer.concat([payloadOf('a').subarray(0, 50), payloadOf('b').subarray(50)]);
  expect(PeerFrame.decode(joined).messages).toHaveLength(1);
  expect(() => decodeFrame(joined)).toThrow('checksum differs');
});

test('rejects a frame without a checksum', () => {
  const unchecked = Buffer.from(PeerFrame.encode(contentOf('a')).finish());
  expect(() => decodeFrame(unchecked)).toThrow('no checksum');
});
