import type { Socket } from 'node:net';
import { systemClock } from '#base/clock.ts';
import { CodedError, errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { Message, PeerCall, PeerHello, PeerReply } from '#proto/raftdeck/raft.ts';
import { StallDetector } from './acknowledgements.ts';
import { AddressPicker } from './address-picker.ts';
import type { PeerDialer } from './dialer.ts';
import { encodeFrame } from './frame-codec.ts';
import { PulseSender } from './pulses.ts';
import type { PeerCount } from './traffic.ts';
import {
  isBusyMessage,
  MAX_QUEUED_BYTES,
  type PeerAddress,
  type PeerEndpoint,
  type PeerNetworkOptions,
  STALL_TIMEOUT_MS,
} from './types.ts';

const RECONNECT_MIN_MS = 20;
const RECONNECT_MAX_MS = 1_000;

/** Connection events that the sender reports. */
export interface PeerSenderEvents {
  unreachable(): void;
  /** The peer was connected before, and its port now refuses connections. */
  refused(): void;
  connected(socket: Socket, hello: PeerHello): void;
  /** The peer reports that this member was removed. */
  removed(): void;
}

/**
 * The outgoing connection to one member. It reconnects automatically and drops messages that it cannot send, because
 * Raft retries them.
 */
export class PeerSender {
  readonly addresses: AddressPicker;
  readonly #dialer: PeerDialer;
  readonly #stallTimeoutMs: number;
  /** The member's ID, for the log. */
  readonly #peer: string;
  readonly #count: PeerCount;
  readonly #logger: Logger;
  readonly #events: PeerSenderEvents;
  /** A performance.now() timestamp, or undefined while disconnected. */
  #connectedAtMs: number | undefined;
  #socket: Socket | undefined;
  #stallDetector: StallDetector | undefined;
  /** Set while there is a connection over TLS. */
  #pulses: PulseSender | undefined;
  #dialing = false;
  /** Whether a connection has succeeded since the last refused one. */
  #wasConnected = false;
  #closed = false;
  #backoffMs = RECONNECT_MIN_MS;
  #timer: NodeJS.Timeout | undefined;
  /** The last logged reason for each endpoint, so that a dead peer does not flood the log. */
  readonly #lastErrors = new Map<string, string>();

  constructor(
    dialer: PeerDialer,
    address: PeerAddress,
    count: PeerCount,
    { logger, stallTimeoutMs = STALL_TIMEOUT_MS }: PeerNetworkOptions,
    events: PeerSenderEvents,
  ) {
    this.#dialer = dialer;
    this.#stallTimeoutMs = stallTimeoutMs;
    this.addresses = new AddressPicker(address);
    this.#peer = address.id.toString(16);
    this.#count = count;
    this.#logger = logger;
    this.#events = events;
    void this.#dial();
  }

  /** Updates the member's address. If the member has moved, a connection to any other endpoint is replaced. */
  setAddress(address: PeerAddress): void {
    if (!this.addresses.register(address)) return;
    this.#wasConnected = false;
    this.#socket?.destroy(new CodedError('PeerProtocol', 'the peer URL has changed'));
    this.reconnectNow();
  }

  get connected(): boolean {
    return this.#socket !== undefined;
  }

  /** The age of the current connection, or undefined while disconnected. */
  get connectedForMs(): number | undefined {
    return this.#connectedAtMs === undefined ? undefined : performance.now() - this.#connectedAtMs;
  }

  send(group: number, messages: Message[], calls: PeerCall[], replies: PeerReply[]): void {
    const socket = this.#socket;
    if (socket === undefined || socket.writableLength > MAX_QUEUED_BYTES) {
      this.#count.lostFrames++;
      this.#events.unreachable();
      return;
    }
    const bytes = encodeFrame({ group, messages, calls, replies });
    this.#count.sentBytes += bytes.length;
    socket.write(bytes);
    this.#stallDetector?.sent();
    if (this.#pulses !== undefined && messages.some(isBusyMessage)) this.#pulses.send();
  }

  /** Reconnects immediately and resets the backoff. Call it when the peer is known to be running. */
  reconnectNow(): void {
    if (this.#closed || this.connected) return;
    this.#backoffMs = RECONNECT_MIN_MS;
    clearTimeout(this.#timer);
    void this.#dial();
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
    this.#socket?.destroy();
  }

  async #dial(): Promise<void> {
    if (this.#dialing || this.#closed || this.#socket !== undefined) return;
    this.#dialing = true;
    const address = this.addresses.current;
    try {
      const { socket, reply } = await this.#dialer.dial(address, 'raft');
      if (this.#closed || address !== this.addresses.current) {
        socket.destroy();
        this.#retryLater();
        return;
      }
      this.#socket = socket;
      this.#connectedAtMs = performance.now();
      this.#wasConnected = true;
      this.#backoffMs = RECONNECT_MIN_MS;
      this.#lastErrors.clear();
      socket.once('close', () => this.#lost(socket.errored?.message ?? 'closed by the peer'));
      this.#stallDetector = new StallDetector(socket, systemClock, this.#stallTimeoutMs);
      if (address.secure) this.#pulses = new PulseSender(this.#dialer, address);
      this.#logger.info('peer connected', { peer: this.#peer });
      this.#events.connected(socket, reply);
    } catch (error) {
      this.#report(address, errorMessage(error));
      this.addresses.failed(address);
      if (error instanceof CodedError && error.code === 'PeerRemovedUs') this.#events.removed();
      if (this.#wasConnected && isRefused(error)) {
        this.#wasConnected = false;
        this.#events.refused();
      }
      this.#retryLater();
    } finally {
      this.#dialing = false;
    }
  }

  #lost(reason: string): void {
    this.#socket = undefined;
    this.#connectedAtMs = undefined;
    this.#pulses?.close();
    this.#pulses = undefined;
    if (this.#closed) return;
    this.#count.disconnects++;
    this.#logger.warn('peer connection lost', { peer: this.#peer, reason });
    this.#events.unreachable();
    this.#retryLater();
  }

  #report({ host, port, secure }: PeerEndpoint, reason: string): void {
    const endpoint = [host, port, secure].join();
    if (reason === this.#lastErrors.get(endpoint)) return;
    this.#lastErrors.set(endpoint, reason);
    this.#logger.warn('peer unreachable', { peer: this.#peer, reason });
  }

  #retryLater(): void {
    if (this.#closed) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#dial(), this.#backoffMs);
    this.#backoffMs = Math.min(this.#backoffMs * 2, RECONNECT_MAX_MS);
  }
}

function isRefused(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED';
}
