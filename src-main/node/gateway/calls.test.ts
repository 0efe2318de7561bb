import { connect, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { CallCounts } from '../rpc/call-counts.ts';
import type { MethodImplementation } from '../rpc/service.ts';
import { serve, stopAll } from '../rpc/testing/harness.ts';
import { JsonCalls } from './calls.ts';

const MAX_RECEIVE_BYTES = 10_000;
const BIG_RESPONSE = Buffer.concat([Buffer.of(0x1a, 0x80, 0x80, 0x04), Buffer.alloc(65_536)]);

let port: number;
let stopping: AbortController;
let written: number;
let authenticator: unknown[];
let aborted: Promise<void>;
const sockets: Socket[] = [];

beforeEach(async () => {
  written = 0;
  authenticator = [];
  stopping = new AbortController();
  let onAbort = () => {};
  aborted = new Promise((resolve) => {
    onAbort = resolve;
  });
  const methods: MethodImplementation[] = [
    {
      kind: 'serverStream',
      path: '/etcdserverpb.Maintenance/Snapshot',
      invoke: (_, responses, { signal }) =>
        new Promise((resolve) => {
          const write = () => {
            do written++;
            while (!signal.aborted && responses.write(BIG_RESPONSE));
          };
          responses.onDrain(write);
          signal.addEventListener('abort', () => {
            onAbort();
            resolve();
          });
          write();
        }),
    },
    { kind: 'unary', path: '/etcdserverpb.KV/Put', invoke: async () => Buffer.alloc(0) },
    {
      kind: 'unary',
      path: '/etcdserverpb.KV/Range',
      invoke: async (_, { metadata, signal }) => {
        await new Promise((resolve) =>
          signal.addEventListener('abort', () => setImmediate(resolve)),
        );
        authenticator.push(metadata.get('authorization'));
        return Buffer.alloc(0);
      },
    },
  ];
  const calls = new JsonCalls({
    logger: silentLogger,
    services: [{ name: 'test', methods }],
    counts: new CallCounts(),
    maxReceiveBytes: MAX_RECEIVE_BYTES,
    stopping: stopping.signal,
  });
  ({ port } = await serve([], {
    http1: (request, response) => calls.handle(request.url as string, request, response),
  }));
});

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await stopAll();
});

const request = (path: string, body: string, bytes = body.length, more = '') =>
  `POST ${path} HTTP/1.1\r\nhost: a\r\n${more}content-length: ${bytes}\r\n\r\n${body}`;

function post(path: string, body: string, bytes = body.length): Socket {
  const socket = connect(port, '127.0.0.1');
  sockets.push(socket);
  socket.write(request(path, body, bytes));
  return socket;
}

const firstLine = (socket: Socket) =>
  new Promise<string>((resolve) => {
    socket.once('data', (data: Buffer) => resolve(data.toString().split('\r\n', 1)[0] as string));
  });

test('applies backpressure to a stream that is not read, and aborts it on disconnect', async () => {
  const socket = post('/v3/maintenance/snapshot', '{}');
  socket.pause();
  await expect.poll(() => written).toBeGreaterThan(0);
  let before = -1;
  await expect
    .poll(() => {
      const same = before === written;
      before = written;
      return same;
    })
    .toBe(true);
  expect(written).toBeLessThan(1_000);
  socket.destroy();
  await aborted;
});

test('closes a stream with an error when the server stops', async () => {
  const socket = post('/v3/maintenance/snapshot', '{}');
  const end = new Promise<string>((resolve) => {
    let last = '';
    socket.on('data', (data: Buffer) => {
      last = (last + data.toString()).slice(-200);
      if (last.includes('"error"')) resolve(last);
    });
  });
  await firstLine(socket);
  stopping.abort();
  expect(await end).toContain('the server is shutting down');
});

test('rejects an oversized body before it has arrived, and keeps the connection usable', async () => {
  const socket = post('/v3/kv/put', '{', 20_000);
  expect(await firstLine(socket)).toBe('HTTP/1.1 429 Too Many Requests');
  const next = firstLine(socket);
  socket.write(' '.repeat(19_999));
  socket.write(request('/v3/kv/put', '{}'));
  expect(await next).toBe('HTTP/1.1 200 OK');
});

test('keeps serving after a client disconnects in the middle of a body', async () => {
  const socket = post('/v3/kv/put', '{"key"', 100);
  socket.end();
  await new Promise((resolve) => socket.on('close', resolve).resume());
  expect(await firstLine(post('/v3/kv/put', '{}'))).toBe('HTTP/1.1 200 OK');
});

test('a handler that runs past its deadline still sees the headers of its own request', async () => {
  const late = (token: string) =>
    request('/v3/kv/range', '{}', 2, `grpc-timeout: 20m\r\nauthorization: ${token}\r\n`);
  const socket = post('/v3/kv/put', '{}');
  socket.write(late('ann') + late('bob') + request('/v3/kv/put', '{}'));
  await expect.poll(() => authenticator).toEqual(['ann', 'bob']);
});
