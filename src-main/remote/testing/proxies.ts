/** Small local proxies, for members that are reachable only through them. */
import { once } from 'node:events';
import { createServer as createHttp, type RequestListener } from 'node:http';
import { createServer as createHttps } from 'node:https';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

/** Maps each host:port that a proxy knows to a local port. */
export type Members = ReadonlyMap<string, number>;

export interface TestProxy {
  url: string;
  /** The requested addresses. */
  asked: string[];
  close(): void;
}

/** An HTTP CONNECT proxy with an optional password. A function returns the password that is valid now. With `tls` it serves HTTPS. */
export async function httpProxy(
  members: Members,
  password?: string | (() => string),
  tls?: { cert: Buffer; key: Buffer },
): Promise<TestProxy> {
  const asked: string[] = [];
  const reject: RequestListener = (_, response) => response.writeHead(400).end();
  const server = tls === undefined ? createHttp(reject) : createHttps(tls, reject);
  server.on('connect', (request, socket: Socket) => {
    socket.on('error', () => {});
    const where = request.url ?? '';
    asked.push(where);
    const current = typeof password === 'function' ? password() : password;
    const wanted = `Basic ${Buffer.from(`me:${current}`).toString('base64')}`;
    const { authorization, 'proxy-authorization': given } = request.headers;
    if (authorization !== undefined || (password !== undefined && given !== wanted)) {
      socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
      return;
    }
    const port = members.get(where);
    if (port === undefined) socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    else join(socket, port, 'HTTP/1.1 200 OK\r\n\r\n');
  });
  return started(server, tls === undefined ? 'http' : 'https', asked);
}

const SOCKS_CONNECTED = Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]);
const SOCKS_REFUSED = Buffer.from([5, 2, 0, 1, 0, 0, 0, 0, 0, 0]);

/** A SOCKS5 proxy that resolves names itself. */
export async function socksProxy(members: Members): Promise<TestProxy> {
  const asked: string[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.once('data', () => {
      socket.write(Buffer.from([5, 0]));
      socket.once('data', (request: Buffer) => {
        const end = 5 + (request[4] ?? 0);
        const where = `${request.subarray(5, end)}:${request.readUInt16BE(end)}`;
        asked.push(where);
        const port = members.get(where);
        if (port === undefined) socket.end(SOCKS_REFUSED);
        else join(socket, port, SOCKS_CONNECTED);
      });
    });
  });
  return started(server, 'socks5', asked);
}

function join(socket: Socket, port: number, greeting: string | Buffer): void {
  const member = connect(port, '127.0.0.1', () => {
    socket.write(greeting);
    socket.pipe(member).pipe(socket);
  });
  member.on('error', () => socket.destroy());
  socket.on('close', () => member.destroy());
}

async function started(server: Server, scheme: string, asked: string[]): Promise<TestProxy> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const close = () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { url: `${scheme}://127.0.0.1:${port}`, asked, close };
}
