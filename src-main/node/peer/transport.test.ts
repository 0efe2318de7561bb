// @module-tag integration
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { Member } from '#proto/etcd/rpc.ts';
import { Entry, Message, PeerCall, PeerCall_Kind, PeerReply } from '#proto/raftdeck/raft.ts';
import { askMembers } from './ask-members.ts';
import { PeerDialer } from './dialer.ts';
import { hello, readHello } from './handshake.ts';
import { PeerTraffic } from './traffic.ts';
import { PeerTransport } from './transport.ts';
import { MAX_UNKNOWN_PEERS, type PeerHandler } from './types.ts';

const CLUSTER = 77n;
const REMOVED = 66n;
const NON_MEMBER = {
  clusterId: CLUSTER,
  memberId: 9n,
  version: 'x',
  apiVersion: '3.5.0',
  host: '127.0.0.1',
  port: 1,
  startMs: 1,
};
const open: PeerTransport[] = [];
afterEach(async () => {
  for (const transport of open.splice(0)) await transport.stop();
});

interface Seen {
  messages: Message[];
  calls: PeerCall[];
  replies: PeerReply[];
  unreachable: bigint[];
  ended: bigint[];
  snapshots: { index: number; bytes: string }[];
  connected: bigint[];
  removed: boolean;
}

async function member(id: bigint, port: number, overrides: Partial<PeerHandler> = {}, startMs = 1) {
  const seen: Seen = {
    messages: [],
    calls: [],
    replies: [],
    unreachable: [],
    ended: [],
    snapshots: [],
    connected: [],
    removed: false,
  };
  const handler: PeerHandler = {
    isRemoved: (other) => other === REMOVED,
    members: () => ({ clusterId: CLUSTER, members: [Member.fromPartial({ ID: id, name: 'it' })] }),
    connected: (other) => seen.connected.push(other),
    removed: () => {
      seen.removed = true;
    },
    messages: (_group, _from, messages) => seen.messages.push(...messages),
    busy: () => {},
    calls: (_from, calls) => seen.calls.push(...calls),
    replies: (_from, replies) => seen.replies.push(...replies),
    unreachable: (other) => seen.unreachable.push(other),
    ended: (other) => seen.ended.push(other),
    async snapshot(_from, header, chunks) {
      const parts: Buffer[] = [];
      for await (const chunk of chunks) parts.push(chunk);
      seen.snapshots.push({
        index: header.message?.snapshot?.index ?? -1,
        bytes: Buffer.concat(parts).toString(),
      });
    },
    ...overrides,
  };
  const traffic = new PeerTraffic();
  const transport = new PeerTransport(
    {
      self: {
        clusterId: CLUSTER,
        memberId: id,
        version: 'test',
        apiVersion: `3.5.${id}`,
        host: '127.0.0.1',
        port,
        startMs,
      },
      listen: [{ host: '127.0.0.1', port }],
      maxRequestBytes: 1024,
      logger: silentLogger,
      traffic,
    },
    handler,
  );
  open.push(transport);
  await transport.start();
  return { transport, traffic, seen, address: { id, host: '127.0.0.1', port } };
}

const port = () => freeBasePort(1);

/** Simulates a dying member that accepts connections and data, but never responds or closes. */
async function dying(id: bigint) {
  const address = { id, host: '127.0.0.1', port: await port() };
  const self = { ...NON_MEMBER, ...address, memberId: id };
  const sockets: Socket[] = [];
  const server = createServer(async (socket) => {
    sockets.push(socket);
    const { from, kind } = await readHello(socket);
    socket.on('error', () => {}).write(hello(self, from, kind));
    if (kind === 'snapshot') socket.once('data', () => server.emit('snapshot'));
    socket.resume();
  });
  server.listen(address.port, address.host);
  await once(server, 'listening');
  return { address, server, sockets };
}

async function pair(overrides: Partial<PeerHandler> = {}) {
  const a = await member(1n, await port());
  const b = await member(2n, await port(), overrides);
  a.transport.setPeers([b.address]);
  b.transport.setPeers([a.address]);
  await expect.poll(() => a.transport.isConnected(2n) && b.transport.isConnected(1n)).toBe(true);
  return { a, b };
}

const message = (from: bigint, to: bigint, term: number) => Message.fromPartial({ from, to, term });

describe('messages', () => {
  test('arrive in order, and calls and replies are delivered too', async () => {
    const { a, b } = await pair();
    for (let term = 0; term < 100; term++) a.transport.send(0, [message(1n, 2n, term)]);
    b.transport.call(
      1n,
      PeerCall.fromPartial({ id: 5, kind: PeerCall_Kind.LEASE_RENEW, leaseId: 9n }),
    );
    a.transport.reply(2n, PeerReply.fromPartial({ id: 5, found: true, ttl: 3, grantedTtl: 4 }));
    await expect.poll(() => b.seen.messages).toHaveLength(100);
    expect(b.seen.messages.map((m) => m.term)).toEqual(Array.from({ length: 100 }, (_, i) => i));
    await expect.poll(() => a.seen.calls[0]?.leaseId).toBe(9n);
    await expect.poll(() => b.seen.replies[0]?.ttl).toBe(3);
    const { sentBytes } = a.traffic.of(2n);
    expect(sentBytes).toBeGreaterThan(100);
    expect(b.traffic.of(1n)).toMatchObject({ receivedBytes: sentBytes, lostFrames: 0 });
  });

  test('arrive completely when 12 MiB are sent in one tick', async () => {
    const { a, b } = await pair();
    const entries = [Entry.fromPartial({ data: Buffer.alloc(1024 * 1024) })];
    const append = { ...message(1n, 2n, 1), entries };
    a.transport.send(0, Array(12).fill(append));
    await expect.poll(() => b.seen.messages).toHaveLength(12);
    expect(b.seen.messages.every((m) => m.entries[0]?.data.length === 1024 * 1024)).toBe(true);
  });

  test('that claim to be from a third member are dropped', async () => {
    const { a, b } = await pair();
    a.transport.send(0, [message(3n, 2n, 1), message(1n, 2n, 2)]);
    await expect.poll(() => b.seen.messages).toHaveLength(1);
    expect(b.seen.messages[0]?.term).toBe(2);
  });

  test('to a stopped member are dropped and reported, and resume after it restarts', async () => {
    const { a, b } = await pair();
    await b.transport.stop();
    await expect.poll(() => a.seen.unreachable).toContain(2n);
    a.transport.send(0, [message(1n, 2n, 1)]);
    expect(a.traffic.of(2n).lostFrames).toBe(1);
    await expect.poll(() => a.seen.ended).toEqual([2n]);
    const again = await member(2n, b.address.port);
    await expect.poll(() => a.transport.isConnected(2n)).toBe(true);
    a.transport.send(0, [message(1n, 2n, 2)]);
    await expect.poll(() => again.seen.messages).toHaveLength(1);
  });
});

describe('snapshots', () => {
  const header = {
    group: 0,
    message: Message.fromPartial({ from: 1n, to: 2n, snapshot: { index: 42 } }),
  };
  async function* chunks(...parts: string[]) {
    for (const part of parts) yield Buffer.from(part);
  }

  test('are streamed completely and acknowledged', async () => {
    const { a, b } = await pair();
    await a.transport.sendSnapshot(2n, header, chunks('one', 'two', 'x'.repeat(300_000)));
    expect(b.seen.snapshots[0]?.index).toBe(42);
    expect(b.seen.snapshots[0]?.bytes).toBe(`onetwo${'x'.repeat(300_000)}`);
  });

  test('fail at the sender if the receiver rejects them or the source fails', async () => {
    const { a } = await pair({ snapshot: () => Promise.reject(new Error('disk full')) });
    await expect(a.transport.sendSnapshot(2n, header, chunks('one'))).rejects.toThrow(
      /disk full|went away|receipt/,
    );
    async function* broken(): AsyncGenerator<Buffer> {
      yield Buffer.from('one');
      throw new Error('read failed');
    }
    await expect(a.transport.sendSnapshot(2n, header, broken())).rejects.toThrow(/read failed/);
  });

  test('to a member that lost power fail when it restarts, and messages reach it again', async () => {
    const a = await member(1n, await port());
    const { address, server, sockets } = await dying(2n);
    a.transport.setPeers([address]);
    await expect.poll(() => a.transport.isConnected(2n)).toBe(true);
    const arrives = once(server, 'snapshot');
    const sent = a.transport.sendSnapshot(2n, header, chunks('one')).catch(String);
    await arrives;
    server.close();
    const back = await member(2n, address.port, {}, NON_MEMBER.startMs + 1);
    back.transport.setPeers([a.address]);
    expect(await sent).toContain('has restarted');
    const sendAndCheck = () => {
      a.transport.send(0, [message(1n, 2n, 1)]);
      return back.seen.messages;
    };
    await expect.poll(sendAndCheck).not.toEqual([]);
    for (const socket of sockets) socket.destroy();
  });

  test('fail at the receiver if the stream is cut off', async () => {
    let failure: unknown;
    const { a, b } = await pair({
      async snapshot(_from, _header, parts) {
        try {
          for await (const part of parts) void part;
        } catch (error) {
          failure = error;
          throw error;
        }
      },
    });
    async function* broken(): AsyncGenerator<Buffer> {
      yield Buffer.from('one');
      throw new Error('read failed');
    }
    await a.transport.sendSnapshot(2n, header, broken()).catch(() => {});
    await expect.poll(() => String(failure)).toMatch(/cut off|aborted|closed|reset/i);
    expect(b.seen.snapshots).toEqual([]);
  });
});

describe('the peer listener', () => {
  test.each([
    ['from another cluster', 78n, 1n, 2n],
    ['from a removed member', CLUSTER, REMOVED, 2n],
    ['addressed to another member', CLUSTER, 1n, 3n],
  ])('rejects a hello %s', async (_what, clusterId, from, to) => {
    const b = await member(2n, await port());
    const socket = connect({ host: '127.0.0.1', port: b.address.port });
    socket.write(hello({ ...NON_MEMBER, clusterId, memberId: from }, to, 'raft'));
    const response = await new Promise<Buffer>((resolve) => socket.once('data', resolve));
    expect(response.toString('latin1')).toMatch(/is not|this is member|was removed/);
    socket.destroy();
  });

  test('exchanges messages with an unknown member of this cluster until it disconnects', async () => {
    const b = await member(2n, await port());
    b.transport.setPeers([]);
    const joined = await member(9n, await port());
    joined.transport.setPeers([b.address]);
    await expect.poll(() => b.transport.isReachable(9n)).toBe(true);
    joined.transport.send(0, [message(9n, 2n, 1)]);
    await expect.poll(() => b.seen.messages).toHaveLength(1);
    b.transport.send(0, [message(2n, 9n, 2)]);
    await expect.poll(() => joined.seen.messages.map(({ term }) => term)).toEqual([2]);
    b.transport.setPeers([joined.address]);
    expect(b.transport.isConnected(9n)).toBe(true);
    b.transport.setPeers([]);
    await expect.poll(() => b.transport.isReachable(9n)).toBe(true);
    await joined.transport.stop();
    await expect.poll(() => b.transport.isConnected(9n)).toBe(false);
    const responses = b.seen.unreachable.length;
    b.transport.send(0, [message(2n, 9n, 3)]);
    expect(b.seen.unreachable).toHaveLength(responses);
  });

  test('tracks at most MAX_UNKNOWN_PEERS unknown members', async () => {
    const b = await member(2n, await port());
    const dialled = Array.from({ length: MAX_UNKNOWN_PEERS + 1 }, (_, i) =>
      new PeerDialer({ ...NON_MEMBER, memberId: 100n + BigInt(i) }).dial(b.address, 'raft'),
    );
    const sockets = (await Promise.all(dialled)).map(({ socket }) => socket);
    b.seen.unreachable.length = 0;
    for (let i = 0; i <= MAX_UNKNOWN_PEERS; i++)
      b.transport.send(0, [message(2n, 100n + BigInt(i), 1)]);
    expect(b.seen.unreachable).toHaveLength(MAX_UNKNOWN_PEERS);
    for (const socket of sockets) socket.destroy();
  });

  test('closes a connection that does not start with a hello', async () => {
    const b = await member(2n, await port());
    const socket = connect({ host: '127.0.0.1', port: b.address.port });
    socket.on('error', () => {});
    socket.write('GET / HTTP/1.1\r\n\r\n');
    await new Promise((resolve) => socket.once('close', resolve));
  });

  test('names the port if it is in use', async () => {
    const b = await member(2n, await port());
    await expect(member(3n, b.address.port)).rejects.toThrow(
      `peer port ${b.address.port} on 127.0.0.1 is in use`,
    );
  });
});

describe('membership', () => {
  test('both sides learn the API version of the other, and the connection is reported', async () => {
    const { a, b } = await pair();
    expect(a.transport.apiVersion(2n)).toBe('3.5.2');
    expect(b.transport.apiVersion(1n)).toBe('3.5.1');
    expect(a.seen.connected).toContain(2n);
    expect(a.transport.connectedForMs(2n)).toBeGreaterThanOrEqual(0);
    expect(a.transport.connectedForMs(3n)).toBeUndefined();
    expect([2n, 3n].map((id) => a.transport.isReachable(id))).toEqual([true, false]);
  });

  test('a disconnect clears the connection time of a peer, but keeps its API version', async () => {
    const { a, b } = await pair();
    await b.transport.stop();
    await expect.poll(() => a.transport.connectedForMs(2n)).toBeUndefined();
    expect(a.transport.apiVersion(2n)).toBe('3.5.2');
  });

  test('a returning member is dialled immediately, without waiting for the retry timer', async () => {
    const a = await member(1n, await port());
    const address = { id: 2n, host: '127.0.0.1', port: await port() };
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    try {
      a.transport.setPeers([address]);
      // Waits until the retry is scheduled. That timer never fires.
      while (vi.getTimerCount() === 0) await new Promise(setImmediate);
      const b = await member(2n, address.port);
      b.transport.setPeers([a.address]);
      while (!a.transport.isConnected(2n)) await new Promise(setImmediate);
    } finally {
      vi.useRealTimers();
    }
  });

  test('a removed member is notified of its removal when it connects', async () => {
    const removed = await member(REMOVED, await port());
    const b = await member(2n, await port());
    removed.transport.setPeers([b.address]);
    await expect.poll(() => removed.seen.removed).toBe(true);
    expect(b.seen.connected).toEqual([]);
  });

  test('a removed ID from another cluster gets a plain refusal, not a removal notice', async () => {
    const b = await member(2n, await port());
    const dialled = new PeerDialer({ ...NON_MEMBER, clusterId: 5n, memberId: REMOVED }).dial(
      b.address,
      'raft',
    );
    await expect(dialled).rejects.toMatchObject({ code: 'PeerRefused' });
  });

  test('removing a member from the peer list closes its connections', async () => {
    const { a, b } = await pair();
    b.transport.setPeers([]);
    await expect.poll(() => a.seen.unreachable).toContain(2n);
  });

  test('a non-member can request the member list', async () => {
    const b = await member(2n, await port());
    const response = await askMembers(b.address, { version: 'x', apiVersion: '3.5.0' });
    expect(response).toMatchObject({ clusterId: CLUSTER, members: [{ ID: 2n, name: 'it' }] });
  });

  test('requesting the member list from a closed port fails', async () => {
    const versions = { version: 'x', apiVersion: '3.5.0' };
    await expect(askMembers({ host: '127.0.0.1', port: await port() }, versions)).rejects.toThrow();
  });
});
