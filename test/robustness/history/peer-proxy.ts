import { connect, createServer, type Server, type Socket } from 'node:net';

/** The current network conditions. */
interface Weather {
  delayMs(): number;
  /** Whether to drop this chunk and close the connection. */
  loses(): boolean;
  /** Whether to discard bytes and keep the connection open, as a faulty relay does. */
  discards(): boolean;
  isHeld(): boolean;
}

/** One direction of a connection. Bytes are never reordered. */
class Lane {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #underway: { chunk: Buffer; arrivesAtMs: number }[] = [];

  constructor(from: Socket, to: Socket, { delayMs, loses, discards, isHeld }: Weather) {
    this.#from = from;
    this.#to = to;
    let isInGap = false;
    from.on('data', (received: Buffer) => {
      if (loses()) {
        from.destroy();
        return;
      }
      if (isInGap && discards()) return;
      isInGap = discards();
      // A gap starts inside a chunk, so that it damages a frame or a TLS record.
      const chunk = isInGap ? received.subarray(0, received.length >> 1) : received;
      const arrivesAtMs = performance.now() + delayMs();
      this.#underway.push({ chunk, arrivesAtMs });
      if (this.#underway.length === 1) this.#deliver();
    });
    from.on('close', () => this.#underway.length > 0 || to.destroySoon());
    to.on('drain', () => isHeld() || from.resume());
  }

  #deliver(): void {
    for (;;) {
      const [first] = this.#underway;
      // The close of a connection must not overtake its last bytes.
      if (first === undefined && this.#from.destroyed) this.#to.destroySoon();
      if (first === undefined || this.#to.destroyed) return;
      const restMs = first.arrivesAtMs - performance.now();
      if (restMs > 0) {
        setTimeout(() => this.#deliver(), Math.ceil(restMs));
        return;
      }
      this.#underway.shift();
      if (!this.#to.write(first.chunk)) this.#from.pause();
    }
  }
}

/** The proxy through which peers reach one member. It can cut, stall, delay or drop traffic. */
export class PeerProxy {
  readonly #server: Server;
  readonly #pairs = new Set<[Socket, Socket]>();
  readonly port: number;
  readonly #latencyMs: number;
  #isDiscarding = false;
  #isCut = false;
  #isStalled = false;
  #delayMs: () => number = () => 0;
  #loses: () => boolean = () => false;

  private constructor(server: Server, port: number, latencyMs: number) {
    this.#latencyMs = latencyMs;
    this.#server = server;
    this.port = port;
  }

  /** `latencyMs` delays each direction permanently. */
  static async start(toPort: number, latencyMs = 0): Promise<PeerProxy> {
    const server = createServer({ noDelay: true });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = server.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    const proxy = new PeerProxy(server, port, latencyMs);
    server.on('connection', (from) => proxy.#join(from, toPort));
    return proxy;
  }

  /** Blocks all traffic and drops the data in flight. */
  cut(): void {
    this.#isCut = true;
    for (const pair of this.#pairs) for (const socket of pair) socket.destroy();
  }

  /** Holds everything sent to the member, without losing it. */
  stall(): void {
    this.#isStalled = true;
    for (const [from] of this.#pairs) from.pause();
  }

  /** Delays each chunk in both directions. */
  slow(delayMs: () => number): void {
    this.#delayMs = delayMs;
  }

  /** Drops a chunk, in either direction, whenever `loses` returns true, and closes its connection. */
  lose(loses: () => boolean): void {
    this.#loses = loses;
  }

  /** Discards all bytes in both directions, without closing a connection. */
  discard(): void {
    this.#isDiscarding = true;
  }

  /** Removes all faults. */
  heal(): void {
    this.#isDiscarding = false;
    this.#isCut = false;
    this.#delayMs = () => 0;
    this.#loses = () => false;
    if (!this.#isStalled) return;
    this.#isStalled = false;
    for (const [from] of this.#pairs) from.resume();
  }

  close(): void {
    this.cut();
    this.#server.close();
  }

  #join(from: Socket, toPort: number): void {
    if (this.#isCut) {
      from.destroy();
      return;
    }
    const to = connect({ port: toPort, host: '127.0.0.1', noDelay: true });
    const pair: [Socket, Socket] = [from, to];
    this.#pairs.add(pair);
    const forget = () => from.destroyed && to.destroyed && this.#pairs.delete(pair);
    for (const socket of pair) socket.on('error', () => {}).on('close', forget);
    const weather = {
      delayMs: () => this.#latencyMs + this.#delayMs(),
      loses: () => this.#loses(),
      discards: () => this.#isDiscarding,
    };
    new Lane(from, to, { ...weather, isHeld: () => this.#isStalled });
    new Lane(to, from, { ...weather, isHeld: () => false });
    if (this.#isStalled) from.pause();
  }
}
