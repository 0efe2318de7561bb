import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** A message from the server has a type byte, and then a length that includes itself. */
const HEADER_BYTES = 5;

/** A proxy in front of PostgreSQL that can switch servers and replace the response to a commit. It does not support TLS. */
export class DatabaseProxy {
  /** The SQLSTATE that replaces the response to the next committed batch. It is cleared once it was used. */
  commitError: string | undefined;
  readonly #sockets = new Set<Socket>();
  readonly #server = createServer({ noDelay: true }, (client) => this.#forward(client));
  #target: number | undefined;

  static async to(port: number): Promise<DatabaseProxy> {
    const proxy = new DatabaseProxy();
    proxy.#target = port;
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  /** Returns the URL that reaches the same database through this proxy. */
  url(direct: string): string {
    const { port } = this.#server.address() as AddressInfo;
    const url = Object.assign(new URL(direct), { port });
    url.searchParams.set('sslmode', 'disable');
    return url.href;
  }

  /** Closes all connections. New ones go to this port, or are closed if there is none. */
  switchTo(port: number | undefined): void {
    this.#target = port;
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.switchTo(undefined);
    this.#server.close();
  }

  #forward(client: Socket): void {
    if (this.#target === undefined) {
      client.destroy();
      return;
    }
    const server = connect({ port: this.#target, host: '127.0.0.1', noDelay: true });
    for (const [socket, other] of [
      [client, server],
      [server, client],
    ] as const) {
      this.#sockets.add(socket.on('error', () => {}));
      socket.on('close', () => {
        this.#sockets.delete(socket);
        other.destroy();
      });
    }
    let isWriter = false;
    client.on('data', (bytes) => {
      isWriter ||= bytes.includes('INSERT INTO log');
      server.write(bytes);
    });
    let pending = Buffer.alloc(0);
    let completion = Buffer.alloc(0);
    server.on('data', (bytes: Buffer) => {
      pending = Buffer.concat([pending, bytes]);
      while (pending.length >= HEADER_BYTES && pending.length > pending.readInt32BE(1)) {
        const message = pending.subarray(0, 1 + pending.readInt32BE(1));
        pending = pending.subarray(message.length);
        // CommandComplete is held until the next message shows whether the transaction has ended.
        const held =
          isWriter && isCommit(completion, message) ? this.#replace(completion) : completion;
        const isCompletion = message.toString('latin1', 0, 1) === 'C';
        client.write(isCompletion ? held : Buffer.concat([held, message]));
        completion = isCompletion ? message : Buffer.alloc(0);
      }
    });
  }

  #replace(completion: Buffer): Buffer {
    if (this.commitError === undefined) return completion;
    const error = Buffer.from(`E....SERROR\0C${this.commitError}\0Mreplaced by the proxy\0\0`);
    error.writeInt32BE(error.length - 1, 1);
    this.commitError = undefined;
    return error;
  }
}

/** Whether a write has completed and ReadyForQuery reports that no transaction is open. */
function isCommit(completion: Buffer, next: Buffer): boolean {
  const tag = completion.toString('latin1', HEADER_BYTES);
  return /^(?:COMMIT|INSERT 0 1)\0/.test(tag) && next.toString('latin1') === 'Z\0\0\0\x05I';
}
