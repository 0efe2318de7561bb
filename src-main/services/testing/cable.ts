import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** A TCP proxy that can drop a server's responses and then cut the connections. */
export class Cable {
  readonly #sockets = new Set<Socket>();
  readonly #server = createServer((near) => this.#join(near));
  #port: number;
  #isMute = false;
  #isBroken = false;
  #mutesNext = false;

  constructor(url: string) {
    this.#port = Number(new URL(url).port);
  }

  async open(): Promise<string> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Leads new connections to another server, as a port that was forwarded again does. */
  redirect(url: string): void {
    this.#port = Number(new URL(url).port);
  }

  mute(): void {
    this.#isMute = true;
  }

  muteNextConnection(): void {
    this.#mutesNext = true;
  }

  /** Simulates waking from sleep: existing connections are dead but not closed, and new ones work. */
  forget(): void {
    for (const socket of this.#sockets) socket.pause();
  }

  /** Closes all connections. If `isBroken`, new ones fail until the cable is repaired. */
  cut(isBroken = false): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#isMute = false;
    this.#isBroken = isBroken;
  }

  heal(): void {
    this.#isBroken = false;
  }

  close(): void {
    this.cut();
    this.#server.close();
  }

  #join(near: Socket): void {
    if (this.#isBroken) {
      near.destroy();
      return;
    }
    const far = connect(this.#port, '127.0.0.1');
    const both = [near, far];
    for (const socket of both) {
      this.#sockets.add(socket);
      socket.on('error', () => {});
      socket.on('close', () => {
        this.#sockets.delete(socket);
        for (const one of both) one.destroy();
      });
    }
    near.on('data', (bytes) => far.write(bytes));
    const isMute = this.#mutesNext;
    this.#mutesNext = false;
    far.on('data', (bytes) => this.#isMute || isMute || near.write(bytes));
  }
}
