import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

const HOST = '127.0.0.1';

/** TCP relays on the loopback interface that delay all bytes, without limiting the bandwidth. */
export class DelayedNetwork {
  /** May be changed while connections are open. */
  roundTripMs = 0;
  readonly #servers: Server[] = [];

  /** Returns a port that leads to the given one. */
  async relay(port: number): Promise<number> {
    const server = createServer({ noDelay: true }, (near) => {
      const far = connect({ host: HOST, port, noDelay: true });
      this.#forward(near, far);
      this.#forward(far, near);
    });
    this.#servers.push(server);
    await once(server.listen(0, HOST), 'listening');
    return (server.address() as AddressInfo).port;
  }

  /** Stops accepting connections. Open ones close with their servers. */
  close(): void {
    for (const server of this.#servers) server.close();
  }

  #forward(from: Socket, to: Socket): void {
    // A timer runs the oldest action instead of its own, so a change of the delay cannot reorder bytes.
    const actions: (() => void)[] = [];
    const runOldest = () => actions.shift()?.();
    const delay = (action: () => void) => {
      actions.push(action);
      if (this.roundTripMs === 0) runOldest();
      else setTimeout(runOldest, this.roundTripMs / 2);
    };
    from.on('data', (chunk: Buffer) => delay(() => to.write(chunk)));
    from.on('error', () => from.destroy());
    from.on('close', () => delay(() => to.end()));
  }
}
