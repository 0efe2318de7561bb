import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { get, serve, signalled, stopAll } from '../testing/harness.ts';
import type { PlainPost } from './connection.ts';

/** More than the system takes for a client that reads nothing. */
const BIG = 12_000_000;

let port: number;
let socket: Socket;
let received: string;
let waiting: PlainPost[];
let stop: (graceMs: number) => Promise<void>;
beforeEach(async () => {
  waiting = [];
  const posts = (post: PlainPost) => {
    if (post.path === '/wait') waiting.push(post);
    else if (post.path === '/big') reply(post, 'x'.repeat(BIG));
    else if (post.path === '/echo') reply(post, `${post.body}`);
    else return false;
    return true;
  };
  const { server, ...served } = await serve([], {
    posts,
    http1: (request, response) => {
      let body = '';
      request.on('data', (chunk) => (body += chunk));
      request.on('end', () => response.end(`node: ${request.method} ${request.url} ${body};`));
    },
  });
  port = served.port;
  stop = (graceMs) => server.stop(graceMs);
  socket = connect(port, '127.0.0.1').setNoDelay(true);
  await once(socket, 'connect');
  received = '';
  socket.on('data', (chunk) => (received += chunk));
});
afterEach(async () => {
  socket.destroy();
  await stopAll();
});

function reply(post: PlainPost, text: string): void {
  post.writeHead(200, { 'content-length': Buffer.byteLength(text) });
  post.end(text);
}

const post = (path: string, body: string, more = '') =>
  `POST ${path} HTTP/1.1\r\nHost: a\r\nContent-Length: ${body.length}\r\n${more}\r\n${body}`;
/** What came back, without heads. */
const bodies = () => received.replaceAll(/HTTP\/1.1 200 OK\r\n.*?\r\n\r\n/gs, '');

describe('short posts', () => {
  it('are answered one after the other, also if they came together', async () => {
    socket.write(post('/wait', 'a') + post('/echo', 'b,') + post('/echo', 'c;'));
    await expect.poll(() => waiting).toHaveLength(1);
    expect(received).toBe('');
    reply(waiting[0] as PlainPost, 'ä,');
    await expect.poll(bodies).toBe('ä,b,c;');
    socket.write(post('/echo', 'd;', 'Connection: keep-alive\r\n'));
    await expect.poll(bodies).toBe('ä,b,c;d;');
    expect(received).toContain('\r\nConnection: keep-alive\r\nKeep-Alive: timeout=120\r\n');
  });

  it('may have a body that comes later', async () => {
    const text = post('/echo', 'late');
    for (const part of [text.slice(0, -4), text.slice(-4, -2), text.slice(-2)]) {
      await new Promise<void>((done) => socket.write(part, () => setImmediate(done)));
    }
    await expect.poll(bodies).toBe('late');
  });

  it('get no more answers while the client reads none', async () => {
    socket.pause();
    socket.write(post('/big', '') + post('/wait', ''));
    // Others are served meanwhile.
    for (let i = 0; i < 20; i++) await get(port, '/');
    expect(waiting).toHaveLength(0);
    socket.resume();
    await expect.poll(() => waiting).toHaveLength(1);
  });

  it('tell of a client that leaves before it is answered, and of no other', async () => {
    const left = signalled<string>();
    socket.write(post('/wait', ''));
    await expect.poll(() => waiting).toHaveLength(1);
    waiting[0]?.once('close', () => left.resolve('left'));
    socket.destroy();
    expect(await left.promise).toBe('left');
    reply(waiting[0] as PlainPost, 'too late');
  });
});

it('a status without a name is answered, too', async () => {
  socket.write(post('/wait', ''));
  await expect.poll(() => waiting).toHaveLength(1);
  // As grpc-gateway tells that a call was cancelled.
  waiting[0]?.writeHead(499, { 'content-length': 0 });
  waiting[0]?.end('');
  await expect.poll(() => received).toMatch(/^HTTP\/1.1 499 unknown\r\n/);
});

describe('the rest of a connection goes to Node, from the first request on that is', () => {
  it.each([
    ['of another method', 'GET /x HTTP/1.1\r\nHost: a\r\n\r\n', 'GET /x '],
    ['not wanted', post('/x', 'body'), 'POST /x body'],
    [
      'chunked',
      'POST /echo HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n',
      'POST /echo hi',
    ],
    ['long', post('/echo', 'x'.repeat(20_000)), `POST /echo ${'x'.repeat(20_000)}`],
    [
      'of a client that will leave',
      post('/echo', 'bye', 'Connection: close\r\n'),
      'POST /echo bye',
    ],
  ])('%s', async (_, request, answer) => {
    socket.write(post('/echo', 'a;') + request);
    await expect.poll(bodies).toBe(`a;node: ${answer};`);
  });

  it.each([
    ['two lengths', post('/echo', 'a', 'Content-Length: 2\r\n')],
    ['a length and chunks', post('/echo', '0\r\n\r\n', 'Transfer-Encoding: chunked\r\n')],
    ['a folded line', post('/echo', 'a', 'X: 1\r\n 2\r\n').replace('Host', 'Host ')],
    ['a bare line feed', post('/echo', 'a', 'X: 1\nContent-Length: 5\r\n')],
  ])('doubtful: %s', async (_, request) => {
    socket.write(request);
    await expect.poll(() => received).toMatch(/^HTTP\/1.1 400 /);
  });
});

it('a server that stops waits for a client that reads slowly, and no longer', async () => {
  socket.pause();
  socket.write(post('/big', ''));
  // Whoever comes later is answered later.
  await get(port, '/');
  const stopped = stop(60_000);
  socket.resume();
  await stopped;
  await expect.poll(() => bodies().length).toBe(BIG);
});

it('a server that stops waits for answers, and for nothing else', async () => {
  socket.write(post('/wait', ''));
  await expect.poll(() => waiting).toHaveLength(1);
  const stopped = stop(60_000);
  reply(waiting[0] as PlainPost, 'last');
  await stopped;
  await expect.poll(bodies).toBe('last');
  expect(received).toContain('\r\nConnection: close\r\n');
});
