import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Logger } from '#base/logger.ts';
import { TestBackend } from '#node/api/testing/backend.ts';
import { LiveBackend } from '#node/api/testing/live-backend.ts';
import { JsonCalls } from '#node/gateway/calls.ts';
import { createGateway } from '#node/gateway/gateway.ts';
import { testApi } from '#node/gateway/v2/testing/api.ts';
import { CallCounts } from '#node/rpc/call-counts.ts';
import { CLIENT_PREFACE, FRAME_HEADER_BYTES, FrameType } from '#node/rpc/h2/frames.ts';
import { HpackDecoder } from '#node/rpc/h2/hpack/decoder.ts';
import { createH2Server } from '#node/rpc/h2/server.ts';
import { frameBytes, RawClient } from '#node/rpc/h2/testing/raw-client.ts';
import type { RpcServer } from '#node/rpc/server.ts';
import { bidi, type MethodImplementation, serverStream, unary } from '#node/rpc/service.ts';
import { Chat, Count, Say } from '#node/rpc/testing/harness.ts';
import { oneOf } from '../mutate.ts';
import { Finding, type Target } from '../target.ts';
import { mutatedText } from '../text.ts';
import { conversation, sampleConversations } from './h2-frames.ts';

const MAX_INPUT_BYTES = 256 * 1024;
const MAX_RECEIVE_BYTES = 64 * 1024;
/** The maximum number of response messages per call. */
const MAX_COUNT = 50;
/** Bugs are logged as errors. This error comes from the test handlers below and is expected. */
const HARMLESS = /not text/;

const SERVICES = [
  unary(Say, async (text) => text),
  serverStream(Count, async (text, responses) => {
    for (let i = 0; i < Math.min(Number(text) || 0, MAX_COUNT); i++) responses.write(`${i}`);
  }),
  bidi(Chat, async (requests, responses) => {
    for await (const batch of requests) for (const text of batch) responses.write(text);
  }),
];

const RANGE: MethodImplementation = {
  kind: 'unary',
  path: '/etcdserverpb.KV/Range',
  invoke: async () => Buffer.alloc(0),
};

interface Running {
  server: RpcServer;
  port: number;
  /** The errors logged since the last check. */
  errors: string[];
}

async function serve(): Promise<Running> {
  const errors: string[] = [];
  const nothing = () => {};
  const error = (message: string, fields: object = {}) => {
    errors.push(`${message} ${JSON.stringify(fields)}`);
  };
  const logger: Logger = { debug: nothing, info: nothing, warn: nothing, error };
  const v2 = testApi(new LiveBackend(), logger, new AbortController().signal);
  const calls = new JsonCalls({
    logger,
    services: [{ name: 'etcdserverpb.KV', methods: [RANGE] }],
    counts: new CallCounts(),
    maxReceiveBytes: MAX_RECEIVE_BYTES,
    stopping: new AbortController().signal,
  });
  const server = createH2Server({
    services: [{ name: 'test.Echo', methods: SERVICES }],
    listen: [{ host: '127.0.0.1', port: 0 }],
    maxReceiveBytes: MAX_RECEIVE_BYTES,
    http1: createGateway(new TestBackend(), { logger, v2, calls }),
    logger,
  });
  const [address] = await server.start();
  return { server, port: address?.port ?? 0, errors };
}

function checkErrors({ errors }: Running): void {
  const defect = errors.find((one) => !HARMLESS.test(one));
  errors.length = 0;
  if (defect !== undefined) throw new Finding(defect);
}

/** Sends the parts one at a time and returns everything that the server sent until it finished. */
async function responseTo(port: number, parts: Buffer[], isThrough: (response: Buffer) => boolean) {
  const socket = connect(port, '127.0.0.1').setNoDelay(true);
  const chunks: Buffer[] = [];
  socket.on('error', () => {});
  const closed = once(socket, 'close');
  for (const part of parts) {
    socket.write(part);
    // Let the server, which runs on this thread, read each part before the next one is written.
    for (let i = 0; i < 3; i++) await new Promise((resolve) => setImmediate(resolve));
  }
  await through(socket, chunks, isThrough);
  socket.end();
  await closed;
  return Buffer.concat(chunks);
}

function through(socket: Socket, chunks: Buffer[], isThrough: (response: Buffer) => boolean) {
  return new Promise<void>((resolve) => {
    socket.on('close', resolve).on('end', resolve);
    socket.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      if (isThrough(Buffer.concat(chunks))) resolve();
    });
    if (isThrough(Buffer.alloc(0))) resolve();
  });
}

interface ResponseFrame {
  type: number;
  payload: Buffer;
}

function framesOf(bytes: Buffer, start = 0): { frames: ResponseFrame[]; end: number } {
  const frames: ResponseFrame[] = [];
  let at = start;
  while (at + FRAME_HEADER_BYTES <= bytes.length) {
    const end = at + FRAME_HEADER_BYTES + bytes.readUIntBE(at, 3);
    if (end > bytes.length) break;
    frames.push({
      type: bytes[at + 3] as number,
      payload: bytes.subarray(at + FRAME_HEADER_BYTES, end),
    });
    at = end;
  }
  return { frames, end: at };
}

/** Checks that the server sent only valid HTTP/2. The last frame may be truncated. */
function checkResponse(response: Buffer): void {
  const decoder = new HpackDecoder(4096, 1e6);
  for (const { type, payload } of framesOf(response).frames) {
    if (type > FrameType.CONTINUATION || type === FrameType.PUSH_PROMISE) {
      throw new Finding(`the server sends a frame of type ${type}`);
    }
    if (type === FrameType.HEADERS) decoder.decode(payload, 0, payload.length);
  }
}

const LAST_WORD = Buffer.from('fuzzdone');

/** Fuzzes a real server over a socket. The input is everything that a client sends on one connection. */
export async function http2Target(): Promise<Target> {
  const running = await serve();
  const isDone = (response: Buffer) =>
    framesOf(response).frames.some(
      ({ type, payload }) =>
        type === FrameType.GOAWAY || (type === FrameType.PING && payload.equals(LAST_WORD)),
    );
  const ping = frameBytes(FrameType.PING, 0, 0, LAST_WORD);
  return {
    seeds: sampleConversations(),
    maxInputBytes: MAX_INPUT_BYTES,
    generate: conversation,
    async run(input) {
      const isWhole =
        input.subarray(0, CLIENT_PREFACE.length).equals(CLIENT_PREFACE) &&
        framesOf(input, CLIENT_PREFACE.length).end === input.length;
      // After a truncated frame, the server would not parse the PING as a frame.
      const response = isWhole
        ? // Send the PING separately, so that a read past the end of a frame is detected.
          await responseTo(running.port, [input, ping], isDone)
        : await responseTo(running.port, [input], () => true);
      if (input[0] === CLIENT_PREFACE[0]) checkResponse(response);
      checkErrors(running);
    },
    async check() {
      const client = await RawClient.connect(running.port);
      client.request(1, 'are you well?');
      const { body } = await client.response(1);
      client.socket.destroy();
      if (!body.includes('are you well?'))
        throw new Finding('the server does not echo a valid request');
    },
    close: () => running.server.stop(0),
  };
}

const FORM = 'Host: a\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: ';

const REQUESTS: readonly string[] = [
  `PUT /v2/keys/a/b HTTP/1.1\r\n${FORM}18\r\n\r\nvalue=1&ttl=900000`,
  `PUT /v2/keys/a?prevExist=true HTTP/1.1\r\n${FORM}7\r\n\r\nvalue=1`,
  `POST /v2/keys/%61 HTTP/1.1\r\n${FORM}8\r\n\r\ndir=true`,
  'GET /v2/keys/a?recursive=true&sorted=true HTTP/1.1\r\nHost: a\r\n\r\n',
  'GET /v2/keys/?wait=true&waitIndex=2&stream=true HTTP/1.1\r\nHost: a\r\n\r\n',
  'DELETE /v2/keys/a?recursive=true&prevIndex=9 HTTP/1.1\r\nHost: a\r\n\r\n',
  'GET /v2/stats/self HTTP/1.1\r\nHost: a\r\n\r\n',
  'GET /health HTTP/1.1\r\nHost: a\r\n\r\n',
  'GET /health?serializable=true&exclude=NOSPACE HTTP/1.1\r\nHost: a\r\n\r\n',
  'GET /version HTTP/1.0\r\n\r\n',
  'GET /metrics HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n',
  'POST /v3/kv/range HTTP/1.1\r\nHost: a\r\nContent-Length: 14\r\n\r\n{"key":"Zm9v"}',
  'POST /v3/kv/range HTTP/1.1\r\nHost: a\r\nConnection: keep-alive\r\nContent-Length: 2\r\n\r\n{}',
  'POST /health HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nabcde\r\n0\r\n\r\n',
  'GET http://a:1/health HTTP/1.1\r\nHost: a\r\nUpgrade: h2c\r\nConnection: Upgrade\r\n\r\n',
  'CONNECT a:1 HTTP/1.1\r\nHost: a\r\n\r\n',
  'OPTIONS * HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\n\r\n',
  'GET //%00/../health?%ff&&= HTTP/1.1\r\nHost: a\r\n\r\n',
];

/** Fuzzes HTTP/1, which the server accepts on the same port. */
export async function http1Target(): Promise<Target> {
  const running = await serve();
  return {
    seeds: REQUESTS.map((text) => Buffer.from(text)),
    generate: (random) =>
      Buffer.from(
        random.below(3) > 0
          ? mutatedText(random, REQUESTS)
          : Array.from({ length: 3 }, () => oneOf(random, REQUESTS)).join(''),
        'latin1',
      ),
    async run(input) {
      const response = await responseTo(running.port, [input], () => true);
      const isHttp = response.length === 0 || response.subarray(0, 7).toString() === 'HTTP/1.';
      const isH2 = input[0] === CLIENT_PREFACE[0];
      if (!isHttp && !isH2) throw new Finding('the response is neither HTTP/1 nor HTTP/2');
      checkErrors(running);
    },
    async check() {
      const response = await fetch(`http://127.0.0.1:${running.port}/version`);
      await response.text();
      if (response.status !== 200)
        throw new Finding(`the server responds with status ${response.status}`);
    },
    close: () => running.server.stop(0),
  };
}
