import { CodedError, errorMessage } from '#base/errors.ts';
import { AddressPicker } from '#node/peer/address-picker.ts';
import { type Refusal, refusalOf } from '#node/peer/handshake.ts';
import {
  MAX_UNKNOWN_PEERS,
  PEER_PROTOCOL,
  type PeerAddress,
  type PeerHandler,
  type PeerIdentity,
  type PeerNetwork,
  type PeerNetworkOptions,
} from '#node/peer/types.ts';
import {
  type Message,
  MessageType,
  type PeerCall,
  PeerFrame,
  PeerHello,
  type PeerReply,
  SnapshotHeader,
} from '#proto/raftdeck/raft.ts';
import type { SimProcess } from '../sim-process.ts';
import { cutStream, pump, receiveStream, type SnapshotStream } from '../snapshot-stream.ts';
import type { Lane, SimNetwork } from './sim-network.ts';

const RECONNECT_MIN_MS = 20;
const RECONNECT_MAX_MS = 1_000;
const DIAL_TIMEOUT_MS = 5_000;
const REFUSED = 'ECONNREFUSED';
/** How long a power cut goes unnoticed at the other end. */
const SILENT_LOSS_MS = 2_000;

/** One connection: frames go from `from` to `to`. */
interface Connection {
  readonly from: SimEndpoint;
  readonly to: SimEndpoint;
  readonly lane: Lane;
  open: boolean;
}

interface Sender {
  readonly addresses: AddressPicker;
  connection: Connection | undefined;
  sinceMs: number;
  backoffMs: number;
  closed: boolean;
  wasConnected: boolean;
}

/** One process's peer transport: the contract of PeerTransport on the simulated network. */
export class SimEndpoint implements PeerNetwork {
  readonly host: string;
  readonly process: SimProcess;
  readonly self: PeerIdentity;
  readonly handler: PeerHandler;
  readonly network: SimNetwork;
  /** Observes outgoing messages, whether or not they arrive. */
  onSend: (messages: readonly Message[]) => void = () => {};
  readonly #addresses: string[];
  readonly #senders = new Map<bigint, Sender>();
  readonly #incoming = new Map<Connection, bigint>();
  readonly #unknownPeers = new Set<bigint>();
  readonly #versions = new Map<bigint, string>();
  /** The outgoing snapshots. */
  readonly #streams = new Set<SnapshotStream>();

  constructor(
    network: SimNetwork,
    host: string,
    process: SimProcess,
    { self, listen }: PeerNetworkOptions,
    handler: PeerHandler,
  ) {
    this.network = network;
    this.host = host;
    this.process = process;
    this.self = self;
    this.handler = handler;
    this.#addresses = listen.map(({ host: name, port }) => `${name}:${port}`);
  }

  async start(): Promise<void> {
    for (const address of this.#addresses) this.network.endpoints.set(address, this);
  }

  setPeers(peers: PeerAddress[]): void {
    const wanted = new Map(peers.map((peer) => [peer.id, peer]));
    for (const [id, sender] of this.#senders) {
      const peer = wanted.get(id);
      if (peer === undefined) {
        this.#close(sender);
        this.#senders.delete(id);
      } else if (sender.addresses.register(peer)) this.breakConnection(id);
    }
    this.#unknownPeers.clear();
    for (const [connection, from] of this.#incoming) {
      if (!wanted.has(from)) this.#drop(connection, 0);
    }
    for (const [id, address] of wanted) {
      if (id !== this.self.memberId && !this.#senders.has(id)) this.#connectTo(address);
    }
  }

  #connectTo(address: PeerAddress): void {
    const sender: Sender = {
      addresses: new AddressPicker(address),
      connection: undefined,
      sinceMs: 0,
      backoffMs: RECONNECT_MIN_MS,
      closed: false,
      wasConnected: false,
    };
    this.#senders.set(address.id, sender);
    this.#dial(sender);
  }

  /** Mirrors PeerTransport. */
  #connectBack({ from: id, host, port }: PeerHello): void {
    if (!this.#senders.has(id) && this.#unknownPeers.size < MAX_UNKNOWN_PEERS) {
      this.#unknownPeers.add(id);
      this.#connectTo({ id, host, port });
    }
    this.#senders.get(id)?.addresses.announce({ host, port });
  }

  #disconnected(connection: Connection): void {
    const from = this.#incoming.get(connection);
    this.#incoming.delete(connection);
    if (from === undefined || [...this.#incoming.values()].includes(from)) return;
    const sender = this.#senders.get(from);
    sender?.addresses.announce(undefined);
    if (!this.#unknownPeers.delete(from) || sender === undefined) return;
    this.#close(sender);
    this.#senders.delete(from);
  }

  send(group: number, messages: Message[]): void {
    const byMember = new Map<bigint, Message[]>();
    for (const message of messages) {
      const list = byMember.get(message.to);
      if (list === undefined) byMember.set(message.to, [message]);
      else list.push(message);
    }
    for (const [id, list] of byMember) {
      if (!this.process.passes('send')) return;
      this.onSend(list);
      this.#send(id, { group, messages: list, calls: [], replies: [] });
    }
  }

  call(to: bigint, call: PeerCall): void {
    this.#send(to, { group: 0, messages: [], calls: [call], replies: [] });
  }

  reply(to: bigint, reply: PeerReply): void {
    this.#send(to, { group: 0, messages: [], calls: [], replies: [reply] });
  }

  async sendSnapshot(
    to: bigint,
    header: SnapshotHeader,
    chunks: AsyncIterable<Buffer>,
  ): Promise<void> {
    const address = this.#senders.get(to)?.addresses.current;
    if (address === undefined) throw new CodedError('PeerUnknown', 'no such peer');
    const bytes = Buffer.from(SnapshotHeader.encode(header).finish());
    await this.#stream(address, bytes, chunks);
  }

  isConnected(id: bigint): boolean {
    return this.#senders.get(id)?.connection !== undefined;
  }

  isReachable(id: bigint): boolean {
    return this.isConnected(id) && [...this.#incoming.values()].includes(id);
  }

  connectedForMs(id: bigint): number | undefined {
    const sender = this.#senders.get(id);
    if (sender?.connection === undefined) return undefined;
    return this.network.world.nowMs - sender.sinceMs;
  }

  /** Breaks the connection to a member. In-flight frames are lost, and it reconnects. */
  breakConnection(id: bigint): void {
    const connection = this.#senders.get(id)?.connection;
    if (connection !== undefined) this.#drop(connection, 0);
  }

  apiVersion(id: bigint): string | undefined {
    return this.#versions.get(id);
  }

  async stop(): Promise<void> {
    this.died(false);
  }

  /** Closes the connections of a dead process. Peers notice soon, or late if it died silently, as in a power cut. */
  died(silently: boolean): void {
    for (const address of this.#addresses) {
      if (this.network.endpoints.get(address) === this) this.network.endpoints.delete(address);
    }
    const delayMs = silently ? this.network.chance.between(1, SILENT_LOSS_MS) : 0.5;
    for (const sender of this.#senders.values()) {
      sender.closed = true;
      if (sender.connection !== undefined) this.#drop(sender.connection, delayMs);
    }
    for (const connection of [...this.#incoming.keys()]) this.#drop(connection, delayMs);
    for (const stream of this.#streams) cutStream(stream, delayMs);
  }

  /** Returns the reason to reject a hello, if any. */
  refusal(hello: PeerHello): Refusal | undefined {
    return refusalOf(this.self, hello, this.handler);
  }

  receiveSnapshot(from: bigint, header: Buffer, stream: SnapshotStream): void {
    const { message, group } = SnapshotHeader.decode(header);
    receiveStream(stream, (chunks) => this.handler.snapshot(from, { message, group }, chunks));
  }

  #send(id: bigint, frame: PeerFrame): void {
    const connection = this.#senders.get(id)?.connection;
    if (connection === undefined) {
      this.handler.unreachable(id);
      return;
    }
    if (!this.process.alive) return;
    const bytes = PeerFrame.encode(frame).finish();
    const { from, to, lane } = connection;
    // Delivery is at most once, so duplicate only the messages that Raft handles idempotently.
    const mayRepeat = frame.messages.every(({ type }) => type !== MessageType.PROPOSE);
    const repeats = mayRepeat && frame.messages.length > 0;
    this.network.transmit(
      { from: from.host, to: to.host },
      lane,
      to.process,
      () => {
        if (connection.open) to.#dispatch(this.self.memberId, PeerFrame.decode(bytes));
      },
      { mayRepeat: repeats },
    );
  }

  #dispatch(from: bigint, { group, messages, calls, replies }: PeerFrame): void {
    const own = messages.filter((message) => message.from === from);
    if (own.length > 0) this.handler.messages(group, from, own);
    if (calls.length > 0) this.handler.calls(from, calls);
    if (replies.length > 0) this.handler.replies(from, replies);
  }

  #hello(to: bigint, kind: string): PeerHello {
    return PeerHello.fromPartial({
      protocol: PEER_PROTOCOL,
      clusterId: this.self.clusterId,
      from: this.self.memberId,
      to,
      kind,
      version: this.self.version,
      apiVersion: this.self.apiVersion,
      host: this.self.host,
      port: this.self.port,
      startMs: this.self.startMs,
    });
  }

  /** Performs the handshake. `accepted` runs on the remote side, and `connected` or `failed` locally. */
  #shakeHands(
    address: PeerAddress,
    kind: string,
    outcome: {
      accepted(to: SimEndpoint, hello: PeerHello): void;
      connected(to: SimEndpoint): void;
      failed(error: CodedError): void;
    },
  ): void {
    const { network, process } = this;
    const hello = this.#hello(address.id, kind);
    let settled = false;
    const fail = (code: string, text: string) => {
      if (settled) return;
      settled = true;
      cancelTimeout();
      outcome.failed(new CodedError(code, text));
    };
    const there = { from: this.host, to: address.host };
    const back = { from: address.host, to: this.host };
    const target = network.endpoints.get(`${address.host}:${address.port}`);
    network.transmit(there, undefined, target?.process, () => {
      if (settled) return;
      if (target === undefined || !isListening(target)) {
        network.transmit(back, undefined, process, () => fail(REFUSED, 'refused'));
        return;
      }
      const why = target.refusal(hello);
      if (why === undefined) outcome.accepted(target, hello);
      network.transmit(back, undefined, process, () => {
        if (why !== undefined) fail(why.removed ? 'PeerRemovedUs' : 'PeerRefused', why.reason);
        else if (!settled) {
          settled = true;
          cancelTimeout();
          outcome.connected(target);
        }
      });
    });
    const timeout = () => fail('PeerProtocol', 'timed out');
    const cancelTimeout = network.world.after(DIAL_TIMEOUT_MS, timeout, process);
  }

  #dial(sender: Sender): void {
    if (sender.closed || sender.connection !== undefined || !this.process.alive) return;
    let made: Connection | undefined;
    const address = sender.addresses.current;
    this.#shakeHands(address, 'raft', {
      accepted: (to, hello) => {
        made = { from: this, to, lane: { lastMs: 0 }, open: true };
        to.#incoming.set(made, this.self.memberId);
        to.#connectBack(hello);
        to.#learn(this);
      },
      connected: (to) => {
        if (made === undefined) return;
        if (sender.closed || !made.open) {
          this.#drop(made, 0);
          this.#retry(sender);
          return;
        }
        sender.connection = made;
        sender.wasConnected = true;
        sender.sinceMs = this.network.world.nowMs;
        sender.backoffMs = RECONNECT_MIN_MS;
        this.#learn(to);
      },
      failed: (error) => {
        if (made !== undefined) this.#drop(made, 0);
        if (sender.closed) return;
        sender.addresses.failed(address);
        if (error.code === 'PeerRemovedUs') this.handler.removed();
        if (error.code === REFUSED && sender.wasConnected) {
          sender.wasConnected = false;
          const { id } = address;
          if (![...this.#incoming.values()].includes(id)) this.handler.ended(id);
        }
        this.#retry(sender);
      },
    });
  }

  #retry(sender: Sender): void {
    if (sender.closed) return;
    this.network.world.after(sender.backoffMs, () => this.#dial(sender), this.process);
    sender.backoffMs = Math.min(sender.backoffMs * 2, RECONNECT_MAX_MS);
  }

  #learn({ self, host, process }: SimEndpoint): void {
    // Like `StaleConnections`, abort the streams to the member's previous process.
    for (const { to, finished } of this.#streams) {
      if (to.host !== host || to.process === process) continue;
      finished(new CodedError('PeerProtocol', 'the member has restarted'));
    }
    this.#versions.set(self.memberId, self.apiVersion);
    this.handler.connected(self.memberId);
  }

  #close(sender: Sender): void {
    sender.closed = true;
    if (sender.connection !== undefined) this.#drop(sender.connection, 0.2);
  }

  /** Closes a connection and loses its in-flight frames. Both sides notice after the delay. */
  #drop(connection: Connection, delayMs: number): void {
    const { from, to } = connection;
    if (!connection.open) return;
    connection.open = false;
    const { world } = this.network;
    world.after(delayMs, () => to.#disconnected(connection), to.process);
    world.after(delayMs, () => from.#lost(connection), from.process);
  }

  #lost(connection: Connection): void {
    for (const [id, sender] of this.#senders) {
      if (sender.connection !== connection) continue;
      sender.connection = undefined;
      if (sender.closed) return;
      this.handler.unreachable(id);
      this.#retry(sender);
    }
  }

  #stream(address: PeerAddress, header: Buffer, chunks: AsyncIterable<Buffer>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#shakeHands(address, 'snapshot', {
        accepted: () => {},
        failed: reject,
        connected: (to) => {
          const stream: SnapshotStream = {
            network: this.network,
            from: { host: this.host, process: this.process },
            to: { host: to.host, process: to.process },
            start: (inner) => to.receiveSnapshot(this.self.memberId, header, inner),
            finished: (error) => {
              this.#streams.delete(stream);
              if (error === undefined) resolve();
              else reject(new CodedError('PeerRefused', errorMessage(error)));
            },
            queue: [],
            wake: () => {},
            ended: false,
          };
          this.#streams.add(stream);
          void pump(stream, chunks, stream.finished);
        },
      });
    });
  }
}

function isListening(endpoint: SimEndpoint): boolean {
  return endpoint.process.alive && [...endpoint.network.endpoints.values()].includes(endpoint);
}
