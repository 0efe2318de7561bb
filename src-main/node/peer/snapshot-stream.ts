import { once } from 'node:events';
import type { Socket } from 'node:net';
import { crc32 } from 'node:zlib';
import { CodedError, errorMessage } from '../../base/errors.ts';
import {
  type PeerHello,
  SnapshotChunk,
  SnapshotHeader,
  SnapshotReceipt,
} from '../../proto/raftdeck/raft.ts';
import type { PeerDialer } from './dialer.ts';
import { FrameReader, frame } from './frames.ts';
import {
  FRAME_SLACK_BYTES,
  type PeerAddress,
  type PeerHandler,
  SNAPSHOT_IDLE_TIMEOUT_MS,
} from './types.ts';

/** Yields the frames of a socket with backpressure, until the socket closes. */
async function* frames(socket: Socket): AsyncGenerator<Buffer> {
  const reader = new FrameReader(FRAME_SLACK_BYTES);
  for await (const chunk of socket) yield* reader.push(chunk as Buffer);
}

function giveUpWhenIdle(socket: Socket): void {
  socket.setTimeout(SNAPSHOT_IDLE_TIMEOUT_MS, () =>
    socket.destroy(new CodedError('PeerProtocol', 'snapshot stream stalled')),
  );
}

/** Streams a snapshot to a member and waits for its receipt. Rejects on any failure. */
export async function sendSnapshot(
  dialer: PeerDialer,
  address: PeerAddress,
  header: SnapshotHeader,
  chunks: AsyncIterable<Buffer>,
  connected: (socket: Socket, answer: PeerHello) => void,
): Promise<void> {
  const { socket, answer } = await dialer.dial(address, 'snapshot');
  connected(socket, answer);
  try {
    giveUpWhenIdle(socket);
    const write = async (payload: Uint8Array) => {
      if (!socket.write(frame(payload))) {
        await Promise.race([once(socket, 'drain'), once(socket, 'close')]);
      }
      if (socket.destroyed) throw new CodedError('PeerProtocol', 'snapshot receiver disconnected');
    };
    await write(SnapshotHeader.encode(header).finish());
    let crc = 0;
    for await (const data of chunks) {
      crc = crc32(data, crc);
      await write(SnapshotChunk.encode({ data, last: false, crc: 0 }).finish());
    }
    await write(SnapshotChunk.encode({ data: Buffer.alloc(0), last: true, crc }).finish());
    for await (const payload of frames(socket)) {
      const receipt = SnapshotReceipt.decode(payload);
      if (!receipt.ok) throw new CodedError('PeerRefused', receipt.error);
      return;
    }
    throw new CodedError('PeerProtocol', 'snapshot receiver disconnected without a receipt');
  } finally {
    socket.destroy();
  }
}

/** The receiving side of `sendSnapshot`, after the handshake. Resolves with the receipt that it sent. */
export async function receiveSnapshot(
  socket: Socket,
  from: bigint,
  handler: PeerHandler,
): Promise<SnapshotReceipt> {
  giveUpWhenIdle(socket);
  const input = frames(socket);
  let receipt: SnapshotReceipt = { ok: true, error: '' };
  try {
    const first = await input.next();
    if (first.done) throw new CodedError('PeerProtocol', 'snapshot stream without header');
    await handler.snapshot(from, SnapshotHeader.decode(first.value), checkedChunks(input));
  } catch (error) {
    receipt = { ok: false, error: errorMessage(error) };
  }
  socket.write(frame(SnapshotReceipt.encode(receipt).finish()));
  // After a failure in mid-stream the sender is still writing, and closing the socket stops it immediately.
  socket.destroySoon();
  return receipt;
}

async function* checkedChunks(input: AsyncGenerator<Buffer>): AsyncGenerator<Buffer> {
  let crc = 0;
  // Leaving a for-await loop early would close the socket before the receipt is written.
  for (;;) {
    const next = await input.next();
    if (next.done) throw new CodedError('PeerProtocol', 'snapshot stream was cut off');
    const chunk = SnapshotChunk.decode(next.value);
    if (chunk.last) {
      if (chunk.crc !== crc) throw new CodedError('PeerProtocol', 'snapshot checksum differs');
      return;
    }
    crc = crc32(chunk.data, crc);
    yield chunk.data;
  }
}
