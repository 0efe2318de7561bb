import { createServer, type Server, type Socket } from 'node:net';
import { batches } from '#base/batches.ts';
import { systemClock } from '#base/clock.ts';
import { CodedError, errorMessage } from '#base/errors.ts';
import { listenOn } from '#base/listen.ts';
import { PeerMembers } from '#proto/raftdeck/internal.ts';
import type {
  Message,
  PeerCall,
  PeerFrame,
  PeerHello,
  PeerReply,
  SnapshotHeader,
} from '#proto/raftdeck/raft.ts';
import { Acknowledger } from './acknowledgements.ts';
import { PeerDialer } from './dialer.ts';
import { decodeFrame } from './frame-codec.ts';
import { FrameReader, frame } from './frames.ts';
import { hello, readHello, refusalOf } from './handshake.ts';
import { PeerSender } from './sender.ts';
import { receiveSnapshot, sendSnapshot } from './snapshot-stream.ts';
import { StaleConnections } from './stale-connections.ts';
import { PeerTraffic } from './traffic.ts';
import {
  FRAME_BYTES,
  FRAME_SLACK_BYTES,
  MAX_UNKNOWN_PEERS,
  type PeerAddress,
  type PeerEndpoint,
  type PeerHandler,
  type PeerNetwork,
  type PeerNetworkOptions,
  PULSE_INTERVAL_MS,
} from './types.ts';

/** TCP probes an incoming connection after this idle time, because its sender may have abandoned it unnoticed. */
const KEEP_ALIVE_MS = 30_000;

/**
 * The connections between this node and its peers: one outgoing stream of frames per member, and the incoming streams.
 * Delivery is at most once and in order per connection, which is all that Raft needs.
 */
export class PeerTransport implements PeerNetwork {
  readonly #options: PeerNetworkOptions;
  readonly #handler: PeerHandler;
  readonly #traffic: PeerTraffic;
  readonly #senders = new Map<bigint, PeerSender>();
  readonly #dialer: PeerDialer;
  readonly #servers: Server[] = [];
  /** All accepted sockets, including those still in the TLS handshake. */
  readonly #accepted = new Set<Socket>();
  /** The member id of each incoming connection, or undefined until its hello is read and for one of pulses. */
  readonly #incoming = new Map<Socket, bigint | undefined>();
  /** Peers that are not in this member's configuration. Their senders exist only while they are connected. */
  readonly #unknownPeers = new Set<bigint>();
  /** The API version of each member that has connected at least once. */
  readonly #versions = new Map<bigint, string>();
  /** The number of pulses from each member since its last frame. */
  readonly #pulses = new Map<bigint, number>();
  readonly #staleConnections = new StaleConnections();

  constructor(options: PeerNetworkOptions, handler: PeerHandler) {
    this.#options = options;
    this.#dialer = new PeerDialer(options.self, options.tls);
    this.#handler = handler;
    this.#traffic = options.traffic ?? new PeerTraffic();
  }

  /** Starts listening. Rejects with PortInUse if an address is taken. */
  async start(): Promise<void> {
    for (const address of this.#options.listen) {
      const server = this.#createServer(address).on('connection', (socket) => {
        this.#accepted.add(socket.setKeepAlive(true, KEEP_ALIVE_MS));
        socket.once('close', () => this.#accepted.delete(socket));
      });
      await listenOn(server, { ...address, flag: '--listen-peer-urls' });
      this.#servers.push(server);
    }
  }

  #createServer({ secure, path }: PeerEndpoint): Server {
    const accept = (socket: Socket): void => void this.#accept(socket);
    if (!secure) return createServer({ noDelay: true }, accept);
    if (this.#options.tls === undefined) throw new Error('peer TLS is not configured');
    return this.#options.tls.createServer(accept, path !== undefined);
  }

  /** Replaces the set of members to connect to. */
  setPeers(peers: PeerAddress[]): void {
    const wanted = new Map(peers.map((peer) => [peer.id, peer]));
    for (const [id, sender] of this.#senders) {
      if (wanted.has(id)) continue;
      sender.close();
      this.#senders.delete(id);
    }
    this.#unknownPeers.clear();
    for (const [socket, from] of this.#incoming) {
      // A removed peer has to reconnect, and learns of its removal in the handshake.
      if (from !== undefined && !wanted.has(from)) socket.destroy();
    }
    for (const [id, address] of wanted) {
      const sender = this.#senders.get(id);
      if (sender !== undefined) sender.setAddress(address);
      else if (id !== this.#options.self.memberId) this.#connectTo(address);
    }
  }

  /** Sends one frame per member, or several if the entries exceed FRAME_BYTES, as for a lagging member. */
  send(group: number, messages: Message[]): void {
    if (messages.length === 0) return;
    for (const [id, list] of Map.groupBy(messages, ({ to }) => to)) {
      const sender = this.#senders.get(id);
      for (const part of batches(list, entryBytes, FRAME_BYTES)) sender?.send(group, part, [], []);
    }
  }

  call(to: bigint, call: PeerCall): void {
    this.#senders.get(to)?.send(0, [], [call], []);
  }

  reply(to: bigint, reply: PeerReply): void {
    this.#senders.get(to)?.send(0, [], [], [reply]);
  }

  async sendSnapshot(
    to: bigint,
    header: SnapshotHeader,
    chunks: AsyncIterable<Buffer>,
  ): Promise<void> {
    const peer = this.#senders.get(to);
    if (peer === undefined) throw new CodedError('PeerUnknown', 'no such peer');
    await sendSnapshot(this.#dialer, peer.addresses.current, header, chunks, (socket, hello) =>
      this.#staleConnections.register(socket, hello),
    );
  }

  isConnected(id: bigint): boolean {
    return this.#senders.get(id)?.connected ?? false;
  }

  /** Returns true if both directions are connected, so that a request and its response can arrive. */
  isReachable(id: bigint): boolean {
    return this.isConnected(id) && [...this.#incoming.values()].includes(id);
  }

  /** Returns the age of the connection to a member, or undefined while disconnected. */
  connectedForMs(id: bigint): number | undefined {
    return this.#senders.get(id)?.connectedForMs;
  }

  /** Returns the version from the member's last handshake, or undefined if it has never connected. */
  apiVersion(id: bigint): string | undefined {
    return this.#versions.get(id);
  }

  async stop(): Promise<void> {
    for (const sender of this.#senders.values()) sender.close();
    this.#senders.clear();
    for (const socket of this.#accepted) socket.destroy();
    await Promise.all(
      this.#servers.map((server) => new Promise<void>((resolve) => server.close(() => resolve()))),
    );
  }

  #connectTo(address: PeerAddress): void {
    const { id } = address;
    const sender = new PeerSender(this.#dialer, address, this.#traffic.of(id), this.#options, {
      unreachable: () => this.#handler.unreachable(id),
      refused: () => {
        if (![...this.#incoming.values()].includes(id)) this.#handler.ended(id);
      },
      connected: (socket, hello) => this.#connected(socket, hello),
      removed: () => this.#handler.removed(),
    });
    this.#senders.set(id, sender);
  }

  /** Connects back to the sender of a hello, which needs responses even if it has joined or moved unknown to this member. */
  #connectBack({ from: id, host, port, secure }: PeerHello): void {
    if (id === this.#options.self.memberId || host === '') return;
    const address: PeerAddress = { id, host, port, secure, path: port === 0 ? host : undefined };
    if (!this.#senders.has(id) && this.#unknownPeers.size < MAX_UNKNOWN_PEERS) {
      this.#unknownPeers.add(id);
      this.#connectTo(address);
    }
    this.#senders.get(id)?.addresses.announce(address);
  }

  #closed(socket: Socket): void {
    const from = this.#incoming.get(socket);
    this.#incoming.delete(socket);
    if (from === undefined || [...this.#incoming.values()].includes(from)) return;
    this.#senders.get(from)?.addresses.announce(undefined);
    if (!this.#unknownPeers.delete(from)) return;
    this.#senders.get(from)?.close();
    this.#senders.delete(from);
  }

  async #accept(socket: Socket): Promise<void> {
    this.#incoming.set(socket, undefined);
    socket.on('close', () => this.#closed(socket));
    // Each stage of the connection logs its own errors.
    socket.on('error', () => socket.destroy());
    const { self, logger } = this.#options;
    try {
      const other = await readHello(socket);
      const why = refusalOf(self, other, this.#handler);
      if (why !== undefined) {
        logger.warn('peer refused', { peer: other.from.toString(16), reason: why.reason });
        socket.end(hello(self, other.from, other.kind, why));
        return;
      }
      socket.write(hello(self, other.from, other.kind));
      if (other.kind === 'members') {
        socket.end(frame(PeerMembers.encode(this.#handler.members()).finish()));
        return;
      }
      if (other.kind === 'pulses') return this.#readPulses(socket, other);
      this.#incoming.set(socket, other.from);
      this.#connectBack(other);
      this.#senders.get(other.from)?.reconnectNow();
      this.#connected(socket, other);
      if (other.kind === 'snapshot') await this.#readSnapshot(socket, other.from);
      else this.#readFrames(socket, other.from);
    } catch (error) {
      logger.warn('peer connection dropped', {
        remote: socket.remoteAddress,
        reason: errorMessage(error),
      });
      socket.destroy();
    }
  }

  #connected(socket: Socket, other: PeerHello): void {
    this.#staleConnections.register(socket, other);
    this.#versions.set(other.from, other.apiVersion);
    this.#handler.connected(other.from);
  }

  async #readSnapshot(socket: Socket, from: bigint): Promise<void> {
    const { ok, error: reason } = await receiveSnapshot(socket, from, this.#handler, systemClock);
    if (!ok)
      this.#options.logger.warn('snapshot not received', { peer: from.toString(16), reason });
  }

  #readPulses(socket: Socket, other: PeerHello): void {
    this.#staleConnections.register(socket, other);
    socket.on('data', ({ length }: Buffer) => {
      const pulses = (this.#pulses.get(other.from) ?? 0) + length;
      this.#pulses.set(other.from, pulses);
      this.#handler.busy(other.from, pulses * PULSE_INTERVAL_MS);
    });
    socket.resume();
  }

  #readFrames(socket: Socket, from: bigint): void {
    const reader = new FrameReader(this.#options.maxRequestBytes * 2 + FRAME_SLACK_BYTES);
    const count = this.#traffic.of(from);
    const acknowledger = new Acknowledger(socket, systemClock);
    const peer = from.toString(16);
    socket.on('error', ({ message: reason }) =>
      this.#options.logger.warn('peer connection dropped', { peer, reason }),
    );
    socket.on('data', (chunk: Buffer) => {
      count.receivedBytes += chunk.length;
      if (this.#pulses.size > 0) this.#pulses.delete(from);
      try {
        const payloads = reader.push(chunk);
        for (const payload of payloads) this.#dispatch(from, decodeFrame(payload));
        acknowledger.received(chunk.length, payloads.length);
      } catch (error) {
        this.#options.logger.error('peer sent an invalid frame', {
          peer,
          reason: errorMessage(error),
        });
        socket.destroy();
      }
    });
    socket.resume();
  }

  #dispatch(from: bigint, message: PeerFrame): void {
    // A member may send only its own messages. Any others come from a bug or are forged.
    const messages = message.messages.filter((m) => m.from === from);
    if (messages.length > 0) this.#handler.messages(message.group, from, messages);
    if (message.calls.length > 0) this.#handler.calls(from, message.calls);
    if (message.replies.length > 0) this.#handler.replies(from, message.replies);
  }
}

function entryBytes({ entries }: Message): number {
  let bytes = 0;
  for (const { data } of entries) bytes += data.length;
  return bytes;
}
