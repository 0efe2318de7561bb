import { once } from 'node:events';
import type { Socket } from 'node:net';
import { crc32 } from 'node:zlib';
import type { Clock } from '#base/clock.ts';
import { CodedError, errorMessage } from '#base/errors.ts';
import { readVarint, varintBytes, writeVarint } from '#base/varint.ts';
import {
  type PeerHello,
  SnapshotChunk,
  SnapshotHeader,
  SnapshotReceipt,
} from '#proto/raftdeck/raft.ts';
import type { PeerDialer } from './dialer.ts';
import { FrameReader, frame, HEADER_BYTES } from './frames.ts';
import {
  FRAME_SLACK_BYTES,
  type PeerAddress,
  type PeerHandler,
  SNAPSHOT_IDLE_TIMEOUT_MS,
} from './types.ts';

export const PROGRESS_INTERVAL_MS = 5_000;

/** Yields the frames of a socket with backpressure, until the socket closes. */
async function* frames(socket: Socket): AsyncGenerator<Buffer> {
  const reader = new FrameReader(FRAME_SLACK_BYTES);
  for await (const chunk of socket) yield* reader.push(chunk as Buffer);
}

async function drainedOrClosed(socket: Socket): Promise<void> {
  const listeners = new AbortController();
  const { signal } = listeners;
  try {
    await Promise.race([once(socket, 'drain', { signal }), once(socket, 'close', { signal })]);
  } finally {
    listeners.abort();
  }
}

function giveUpWhenIdle(socket: Socket): void {
  socket.setTimeout(SNAPSHOT_IDLE_TIMEOUT_MS, () =>
    socket.destroy(new CodedError('PeerProtocol', 'snapshot stream stalled')),
  );
}

/**
 * Sends empty frames while the snapshot arrives or is installed, which reset the idle timeout on both sides. The sender
 * sees no other activity while a slow link drains its buffers. Returns a function that stops the reports.
 */
function reportProgress(socket: Socket, clock: Clock, isInstalling: () => boolean): () => void {
  let reportedBytes = 0;
  const report = (): void => {
    if (socket.bytesRead > reportedBytes || isInstalling()) socket.write(frame(Buffer.alloc(0)));
    reportedBytes = socket.bytesRead;
    cancel = clock.setTimer(PROGRESS_INTERVAL_MS, report);
  };
  let cancel = clock.setTimer(PROGRESS_INTERVAL_MS, report);
  return () => cancel();
}

const TAG_DATA = 0x0a;

/** Streams a snapshot to a member and waits for its receipt. Rejects on any failure. */
export async function sendSnapshot(
  dialer: Pick<PeerDialer, 'dial'>,
  address: PeerAddress,
  header: SnapshotHeader,
  chunks: AsyncIterable<Buffer>,
  connected: (socket: Socket, response: PeerHello) => void,
): Promise<void> {
  const { socket, reply } = await dialer.dial(address, 'snapshot');
  connected(socket, reply);
  try {
    giveUpWhenIdle(socket);
    const write = async (bytes: Buffer) => {
      if (!socket.write(bytes) && !socket.destroyed) await drainedOrClosed(socket);
      if (socket.destroyed) throw new CodedError('PeerProtocol', 'snapshot receiver disconnected');
    };
    await write(frame(SnapshotHeader.encode(header).finish()));
    let crc = 0;
    for await (const data of chunks) {
      crc = crc32(data, crc);
      socket.write(chunkStart(data.length));
      await write(data);
    }
    await write(frame(SnapshotChunk.encode({ data: Buffer.alloc(0), last: true, crc }).finish()));
    for await (const payload of frames(socket)) {
      if (payload.length === 0) continue;
      const receipt = SnapshotReceipt.decode(payload);
      if (!receipt.ok) throw new CodedError('PeerRefused', receipt.error);
      return;
    }
    throw new CodedError('PeerProtocol', 'snapshot receiver disconnected without a receipt');
  } finally {
    socket.destroy();
  }
}

/** Returns what precedes the data in the frame of a SnapshotChunk, so that the data need not be copied. */
function chunkStart(dataBytes: number): Buffer {
  const start = Buffer.allocUnsafe(HEADER_BYTES + 1 + varintBytes(dataBytes));
  start.writeUInt32BE(start.length - HEADER_BYTES + dataBytes);
  start[HEADER_BYTES] = TAG_DATA;
  writeVarint(start, dataBytes, HEADER_BYTES + 1);
  return start;
}

/** Returns the data as a view if the chunk has no other field, because the generated codec would copy it. */
function decodeChunk(payload: Buffer): SnapshotChunk {
  if (payload[0] === TAG_DATA) {
    const dataBytes = readVarint(payload, 1);
    const data = payload.subarray(1 + varintBytes(dataBytes));
    if (data.length === dataBytes) return { data, last: false, crc: 0 };
  }
  return SnapshotChunk.decode(payload);
}

/** The receiving side of `sendSnapshot`, after the handshake. Resolves with the receipt that it sent. */
export async function receiveSnapshot(
  socket: Socket,
  from: bigint,
  handler: Pick<PeerHandler, 'snapshot'>,
  clock: Clock,
): Promise<SnapshotReceipt> {
  giveUpWhenIdle(socket);
  const input = frames(socket);
  let isInstalling = false;
  async function* chunks(): AsyncGenerator<Buffer> {
    yield* checkedChunks(input);
    isInstalling = true;
  }
  const stopReports = reportProgress(socket, clock, () => isInstalling);
  let receipt: SnapshotReceipt = { ok: true, error: '' };
  try {
    const first = await input.next();
    if (first.done) throw new CodedError('PeerProtocol', 'snapshot stream without header');
    await handler.snapshot(from, SnapshotHeader.decode(first.value), chunks());
  } catch (error) {
    receipt = { ok: false, error: errorMessage(error) };
  }
  stopReports();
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
    const chunk = decodeChunk(next.value);
    if (chunk.last) {
      if (chunk.crc !== crc) throw new CodedError('PeerProtocol', 'snapshot checksum differs');
      return;
    }
    crc = crc32(chunk.data, crc);
    yield chunk.data;
  }
}
