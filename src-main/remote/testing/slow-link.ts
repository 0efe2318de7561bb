import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as after } from 'node:timers/promises';

export interface LinkSpeed {
  /** The round-trip time. */
  roundTripMs: number;
  bitsPerSecond: number;
}

const PACKET_BYTES = 1_400;
/** The queue limit per direction, as in a router. */
const MAX_QUEUE_BYTES = 64 * 1024;

/** Forwards a local port over a simulated slow network, whose bandwidth all connections share. */
export class SlowLink {
  /** The number of connections that have been opened. */
  accepted = 0;
  readonly #server: Server;
  readonly #speed: LinkSpeed;
  readonly #sockets = new Set<Socket>();
  /** When the last queued byte of each direction will have been sent, by performance.now(). */
  readonly #freeAtMs = { there: 0, back: 0 };
  #targetPort = 0;
  #forgotten: ReadonlySet<Socket> = new Set();

  private constructor(speed: LinkSpeed) {
    this.#speed = speed;
    this.#server = createServer({ noDelay: true }, (near) => {
      this.accepted += 1;
      const far = connect({ host: '127.0.0.1', port: this.#targetPort, noDelay: true });
      for (const socket of [near, far]) this.#track(socket);
      void this.#carry(near, far, 'there');
      void this.#carry(far, near, 'back');
    });
  }

  static async open(speed: LinkSpeed): Promise<SlowLink> {
    const link = new SlowLink(speed);
    link.#server.listen(0, '127.0.0.1');
    await once(link.#server, 'listening');
    return link;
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

  async #carry(from: Socket, to: Socket, direction: 'there' | 'back'): Promise<void> {
    let last = Promise.resolve();
    try {
      for await (const chunk of from as AsyncIterable<Buffer>) {
        for (let at = 0; at < chunk.length; at += PACKET_BYTES) {
          const packet = chunk.subarray(at, at + PACKET_BYTES);
          const arrival = after(this.#send(packet.length, direction) + this.#speed.roundTripMs / 2);
          last = Promise.all([last, arrival]).then(() => {
            if (!this.#forgotten.has(to)) to.write(packet);
          });
        }
        const waitingMs = this.#send(0, direction) - this.#msOf(MAX_QUEUE_BYTES);
        if (waitingMs > 0) await after(waitingMs);
      }
    } catch {
      // It was cut.
    }
    await last;
    to.destroy();
  }

  /** Queues `bytes`, and returns the time until the queue is empty. */
  #send(bytes: number, direction: 'there' | 'back'): number {
    const now = performance.now();
    this.#freeAtMs[direction] = Math.max(now, this.#freeAtMs[direction]) + this.#msOf(bytes);
    return this.#freeAtMs[direction] - now;
  }

  #msOf(bytes: number): number {
    return (8_000 * bytes) / this.#speed.bitsPerSecond;
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on('error', () => {});
    socket.once('close', () => this.#sockets.delete(socket));
  }
}
