import { once } from 'node:events';
import { type AddressInfo, connect, createServer, Socket } from 'node:net';
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { PeerHello, SnapshotHeader } from '#proto/raftdeck/raft.ts';
import { HEADER_BYTES } from './frames.ts';
import { PROGRESS_INTERVAL_MS, receiveSnapshot, sendSnapshot } from './snapshot-stream.ts';
import type { PeerHandler } from './types.ts';

function sendOver(socket: Socket): Promise<void> {
  return sendSnapshot(
    { dial: async () => ({ socket, reply: PeerHello.fromPartial({}) }) },
    { id: 2n, host: '', port: 0 },
    SnapshotHeader.fromPartial({}),
    Readable.from([Buffer.from('state')]),
    () => {},
  );
}

test('a snapshot receiver reports new data and the installation as progress, but not a stall', async () => {
  const host = '127.0.0.1';
  const server = createServer().listen(0, host);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const socket = connect(port, host);
  const [incoming] = (await once(server, 'connection')) as [Socket];
  server.close();
  const clock = new FakeClock();
  const reports: number[] = [];
  const waitThreeIntervals = (): void => {
    clock.advance(3 * PROGRESS_INTERVAL_MS);
    reports.push(incoming.bytesWritten / HEADER_BYTES);
  };
  const snapshot: PeerHandler['snapshot'] = async (_from, _header, chunks) => {
    for await (const _chunk of chunks) waitThreeIntervals();
    waitThreeIntervals();
  };
  await Promise.all([receiveSnapshot(incoming, 1n, { snapshot }, clock), sendOver(socket)]);
  expect(reports).toEqual([1, 4]);
});

test('a snapshot fails if its connection closes between two writes', async () => {
  const socket = new Socket();
  await once(socket.destroy(), 'close');
  await expect(sendOver(socket)).rejects.toThrow('snapshot receiver disconnected');
});
