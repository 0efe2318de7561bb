import { expect, test } from 'vitest';
import { PeerFrame } from '#proto/raftdeck/raft.ts';
import { encodeFrame, FrameDecoder } from './frame-codec.ts';
import { HEADER_BYTES } from './frames.ts';

const contentOf = (value: string): PeerFrame =>
  PeerFrame.fromPartial({ messages: [{ entries: [{ data: Buffer.alloc(100, value) }] }] });
const payloadOf = (value: string): Buffer => encodeFrame(contentOf(value)).subarray(HEADER_BYTES);
const unchecked = Buffer.from(PeerFrame.encode(contentOf('a')).finish());

test('exchanges frames with releases that have no checksum', () => {
  expect(PeerFrame.decode(payloadOf('a'))).toEqual(contentOf('a'));
  expect(new FrameDecoder().decode(unchecked)).toEqual(contentOf('a'));
});

test('rejects two frames that dropped bytes have joined', () => {
  const joined = Buffer.concat([payloadOf('a').subarray(0, 50), payloadOf('b').subarray(50)]);
  expect(PeerFrame.decode(joined).messages).toHaveLength(1);
  expect(() => new FrameDecoder().decode(joined)).toThrow('checksum');
});

test('requires a checksum once the peer has sent one', () => {
  const decoder = new FrameDecoder();
  expect(decoder.decode(payloadOf('a'))).toEqual(contentOf('a'));
  expect(() => decoder.decode(unchecked)).toThrow('checksum');
});
