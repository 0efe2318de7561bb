import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { type WebSocket, WebSocketServer } from 'ws';
import type { Pair } from './certificates.ts';

/** The port-forwarding part of a kubelet. The API server passes a client's WebSocket to it. */
export class Kubelet {
  readonly port: number;
  /** Maps "namespace/pod:port" to a local port. */
  readonly ports = new Map<string, number>();
  /** The forwarded targets, in order. */
  readonly asked: string[] = [];
  readonly #server: Server;
  readonly #open = new Set<WebSocket>();

  private constructor(server: Server) {
    this.#server = server;
    this.port = (server.address() as AddressInfo).port;
    const sockets = new WebSocketServer({
      noServer: true,
      handleProtocols: (offered) => [...offered][0] ?? false,
    });
    server.on('upgrade', (asked, socket, head) => {
      const url = new URL(asked.url ?? '', 'https://kubelet');
      const [, , namespace, pod] = url.pathname.split('/');
      const port = Number(url.searchParams.get('port'));
      sockets.handleUpgrade(asked, socket, head, (client) => {
        this.#open.add(client.once('close', () => this.#open.delete(client)));
        this.#forward(client, `${namespace}/${pod}:${port}`, port);
      });
    });
  }

  static async start({ cert, key }: Pair): Promise<Kubelet> {
    const server = createServer({ cert: await readFile(cert), key: await readFile(key) });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return new Kubelet(server);
  }

  /** Simulates a brief network failure of the node. */
  cut(): void {
    for (const client of this.#open) client.terminate();
  }

  close(): void {
    this.cut();
    this.#server.close();
  }

  /** Channel 0 carries the data and channel 1 the errors. Each starts with the port as two bytes. */
  #forward(client: WebSocket, where: string, port: number): void {
    this.asked.push(where);
    const greeting = Buffer.alloc(2);
    greeting.writeUInt16LE(port);
    const send = (channel: number, bytes: Buffer) =>
      client.send(Buffer.concat([Buffer.from([channel]), bytes]));
    for (const channel of [0, 1]) send(channel, greeting);
    const target = this.ports.get(where);
    const fail = () => {
      send(1, Buffer.from(`error forwarding port ${port} to pod: connect: connection refused`));
      client.close();
    };
    if (target === undefined) {
      fail();
      return;
    }
    const member: Socket = connect(target, '127.0.0.1');
    member.on('data', (bytes: Buffer) => send(0, bytes));
    member.once('error', fail).once('close', () => client.close());
    client.on('message', (message: Buffer) => member.write(message.subarray(1)));
    client.once('close', () => member.destroy());
  }
}
