/*
 * Lets a member show over TLS that it is alive while a long apply holds its thread. Node's TLS sends one write per
 * event-loop tick, so heartbeats would wait for the end of the apply. A second connection therefore encrypts one-byte
 * pulses in advance, and each is later written directly to the TCP socket. A peer may refuse that connection.
 */
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { CodedError } from '#base/errors.ts';
import { connectPlain, type PeerDialer } from './dialer.ts';
import type { PeerAddress } from './types.ts';

/** Enough for an apply of 30 seconds. */
export const STOCKED_PULSES = 300;
const RECONNECT_MS = 1_000;
const PULSE = Buffer.alloc(1);

/** The stream between TLS and its socket. After `startHolding`, it keeps each record until `release`. */
class HeldRecords extends Duplex {
  readonly #socket: Socket;
  #held: Buffer[] | undefined;

  constructor(socket: Socket) {
    super();
    this.#socket = socket
      .on('data', (chunk) => this.push(chunk))
      .on('error', (error) => this.destroy(error))
      .on('close', () => this.destroy());
  }

  get count(): number {
    return this.#held?.length ?? 0;
  }

  startHolding(): void {
    this.#held = [];
  }

  release(): void {
    const record = this.#held?.shift();
    if (record !== undefined) this.#socket.write(record);
  }

  override _read(): void {}

  override _write(record: Buffer, _encoding: string, done: () => void): void {
    if (this.#held === undefined) this.#socket.write(record);
    else this.#held.push(record);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket.destroy();
    done(error);
  }
}

/** The pulse connection to one member. It reconnects until `close`, unless the member refuses it. */
export class PulseSender {
  readonly #dialer: PeerDialer;
  readonly #address: PeerAddress;
  #records: HeldRecords | undefined;
  #restock: () => void = () => {};
  #timer: NodeJS.Timeout | undefined;
  #closed = false;

  constructor(dialer: PeerDialer, address: PeerAddress) {
    this.#dialer = dialer;
    this.#address = address;
    void this.#dial();
  }

  /** The number of pulses that can be sent in this event-loop tick. */
  get stocked(): number {
    return this.#records?.count ?? 0;
  }

  send(): void {
    this.#records?.release();
    this.#restock();
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
    this.#records?.destroy();
  }

  async #dial(): Promise<void> {
    const records = new HeldRecords(connectPlain(this.#address));
    this.#records = records;
    try {
      const { socket } = await this.#dialer.dial(this.#address, 'pulses', records);
      records.startHolding();
      socket.once('close', () => this.#retryLater()).resume();
      this.#restock = () => {
        // Writes that wait for each other would be joined into one record.
        if (!socket.writable || socket.writableLength > 0) return;
        if (records.count < STOCKED_PULSES) socket.write(PULSE, () => this.#restock());
      };
      this.#restock();
    } catch (error) {
      // The Raft connection to the same address logs why the member is unreachable.
      if (error instanceof CodedError && error.code === 'PeerRefused') this.close();
      else this.#retryLater();
    }
  }

  #retryLater(): void {
    this.#records?.destroy();
    if (!this.#closed) this.#timer = setTimeout(() => void this.#dial(), RECONNECT_MS);
  }
}
