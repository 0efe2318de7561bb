import type { Socket } from 'node:net';
import { CodedError, errorMessage } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import {
  type Message,
  type PeerCall,
  PeerFrame,
  type PeerHello,
  type PeerReply,
} from '../../proto/raftdeck/raft.ts';
import type { PeerDialer } from './dialer.ts';
import { frame } from './frames.ts';
import type { PeerCount } from './traffic.ts';
import { MAX_QUEUED_BYTES, type PeerAddress } from './types.ts';

const RECONNECT_MIN_MS = 20;
const RECONNECT_MAX_MS = 1_000;

/** Connection events that the sender reports. */
export interface PeerSenderEvents {
  unreachable(): void;
  /** The peer was connected before, and its port now refuses connections. */
  refused(): void;
  connected(socket: Socket, answer: PeerHello): void;
  /** The peer reports that this member was removed. */
  removed(): void;
}

/**
 * The outgoing connection to one member. It reconnects automatically and drops messages that it cannot send, because
 * Raft retries them.
 */
export class PeerSender {
  readonly #dialer: PeerDialer;
  readonly #address: PeerAddress;
  readonly #count: PeerCount;
  readonly #logger: Logger;
  readonly #events: PeerSenderEvents;
  /** A performance.now() timestamp, or undefined while disconnected. */
  #connectedAtMs: number | undefined;
  #socket: Socket | undefined;
  #dialing = false;
  /** Whether a connection has succeeded since the last refused one. */
  #wasConnected = false;
  #closed = false;
  #backoffMs = RECONNECT_MIN_MS;
  #timer: NodeJS.Timeout | undefined;
  /** The last logged reason, so that a dead peer does not flood the log. */
  #lastError = '';

  constructor(
    dialer: PeerDialer,
    address: PeerAddress,
    count: PeerCount,
    logger: Logger,
    events: PeerSenderEvents,
  ) {
    this.#dialer = dialer;
    this.#address = address;
    this.#count = count;
    this.#logger = logger;
    this.#events = events;
    void this.#dial();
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
    const bytes = frame(PeerFrame.encode({ group, messages, calls, replies }).finish());
    this.#count.sentBytes += bytes.length;
    socket.write(bytes);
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
    this.#count.isConnected = false;
    clearTimeout(this.#timer);
    this.#socket?.destroy();
  }

  async #dial(): Promise<void> {
    if (this.#dialing || this.#closed || this.#socket !== undefined) return;
    this.#dialing = true;
    try {
      const { socket, answer } = await this.#dialer.dial(this.#address, 'raft');
      if (this.#closed) {
        socket.destroy();
        return;
      }
      this.#socket = socket;
      this.#connectedAtMs = performance.now();
      this.#wasConnected = true;
      this.#count.isConnected = true;
      this.#backoffMs = RECONNECT_MIN_MS;
      this.#lastError = '';
      socket.once('close', () => this.#lost());
      // The peer writes nothing after its hello, but a socket must be read to detect that it has closed.
      socket.resume();
      this.#logger.info('peer connected', { peer: this.#address.id.toString(16) });
      this.#events.connected(socket, answer);
    } catch (error) {
      this.#report(errorMessage(error));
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

  #lost(): void {
    this.#socket = undefined;
    this.#connectedAtMs = undefined;
    if (this.#closed) return;
    this.#count.isConnected = false;
    this.#count.disconnects++;
    this.#logger.warn('peer connection lost', { peer: this.#address.id.toString(16) });
    this.#events.unreachable();
    this.#retryLater();
  }

  #report(reason: string): void {
    if (reason === this.#lastError) return;
    this.#lastError = reason;
    this.#logger.warn('peer unreachable', { peer: this.#address.id.toString(16), reason });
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
