import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as after } from 'node:timers/promises';

/** The link reads these fields for every packet, so they may be changed while connections are open. */
export interface LinkSpeed {
  roundTripMs: number;
  /** The bandwidth of each direction. The default is unlimited. */
  bitsPerSecond?: number | undefined;
}

const MIN_PACKET_BYTES = 1_400;
/** A fast link carries larger packets, because each one costs a timer. */
const PACKET_MS = 4;
/** The bottleneck queues this much per direction, as a router does. The sender then has to wait. */
const MAX_QUEUE_MS = 100;

type Direction = 'there' | 'back';

/** Forwards a local port over a simulated slow network, whose bandwidth all connections share. */
export class SlowLink {
  /** The number of connections that have been opened. */
  accepted = 0;
  /** The bytes that have been delivered to the target (`there`) and to its clients (`back`). */
  readonly deliveredBytes = { there: 0, back: 0 };
  /** The most bytes that one connection has had in flight in one direction. It shows the size of a window. */
  peakBytesInFlight = 0;
  readonly #server: Server;
  readonly #speed: LinkSpeed;
  readonly #sockets = new Set<Socket>();
  /** When the last queued byte of each direction will have been sent, by performance.now(). */
  readonly #freeAtMs: Record<Direction, number>;
  #targetPort = 0;
  #forgotten: ReadonlySet<Socket> = new Set();

  private constructor(speed: LinkSpeed, freeAtMs = { there: 0, back: 0 }) {
    this.#speed = speed;
    this.#freeAtMs = freeAtMs;
    this.#server = createServer({ noDelay: true }, (near) => {
      this.accepted += 1;
      const far = connect({ host: '127.0.0.1', port: this.#targetPort, noDelay: true });
      for (const socket of [near, far]) this.#track(socket);
      void this.#carry(near, far, 'there');
      void this.#carry(far, near, 'back');
    });
  }

  static open(speed: LinkSpeed): Promise<SlowLink> {
    return new SlowLink(speed).#listen();
  }

  /** Opens another port with the same speed and the same bottleneck, such as for another member. */
  branch(): Promise<SlowLink> {
    return new SlowLink(this.#speed, this.#freeAtMs).#listen();
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /**
   * Sets the target. It is separate from `open`, because a member advertises the link's address and starts after it.
   */
  leadsTo(url: string): void {
    this.#targetPort = Number(new URL(url).port);
  }

  /** Closes all connections, as a proxy does with idle ones. */
  cut(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Silently drops all traffic on the existing connections, as after a network change. */
  forget(): void {
    for (const socket of this.#sockets) socket.pause();
    this.#forgotten = new Set(this.#sockets);
  }

  close(): void {
    this.#server.close();
    this.cut();
  }

  async #listen(): Promise<SlowLink> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return this;
  }

  async #carry(from: Socket, to: Socket, direction: Direction): Promise<void> {
    let delivered = Promise.resolve();
    let bytesInFlight = 0;
    const deliver = async (packet: Buffer, arrivalMs: number): Promise<void> => {
      const waitMs = arrivalMs - performance.now();
      if (waitMs > 0) await after(waitMs);
      bytesInFlight -= packet.length;
      if (this.#forgotten.has(to)) return;
      to.write(packet);
      this.deliveredBytes[direction] += packet.length;
    };
    try {
      for await (const chunk of from as AsyncIterable<Buffer>) {
        for (const packet of this.#packetsOf(chunk)) {
          const sentAtMs = this.#enqueue(packet.length, direction);
          const arrivalMs = sentAtMs + this.#speed.roundTripMs / 2;
          bytesInFlight += packet.length;
          this.peakBytesInFlight = Math.max(this.peakBytesInFlight, bytesInFlight);
          delivered = delivered.then(() => deliver(packet, arrivalMs));
          const excessMs = sentAtMs - performance.now() - MAX_QUEUE_MS;
          if (excessMs > 0) await after(excessMs);
        }
        if (to.writableNeedDrain) await drained(to);
      }
    } catch {
      // The connection was cut.
    }
    await delivered;
    to.destroySoon();
  }

  *#packetsOf(chunk: Buffer): Generator<Buffer> {
    const size = Math.max(MIN_PACKET_BYTES, Math.floor(PACKET_MS * this.#bytesPerMs));
    for (let at = 0; at < chunk.length; at += size) yield chunk.subarray(at, at + size);
  }

  /** Returns the time at which the bytes will have passed the bottleneck. */
  #enqueue(bytes: number, direction: Direction): number {
    const startMs = Math.max(performance.now(), this.#freeAtMs[direction]);
    this.#freeAtMs[direction] = startMs + bytes / this.#bytesPerMs;
    return this.#freeAtMs[direction];
  }

  get #bytesPerMs(): number {
    return (this.#speed.bitsPerSecond ?? Number.POSITIVE_INFINITY) / 8_000;
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on('error', () => {});
    socket.once('close', () => this.#sockets.delete(socket));
  }
}

/** Resolves once the socket accepts more data or has closed. */
function drained(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      socket.off('drain', done).off('close', done);
      resolve();
    };
    socket.on('drain', done).on('close', done);
  });
}
