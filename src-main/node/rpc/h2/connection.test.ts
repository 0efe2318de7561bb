// @module-tag integration
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterEach, describe, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { bidi, unary } from '../service.ts';
import { Chat, Say, serve, signalled, stopAll } from '../testing/harness.ts';
import { BANDWIDTH_PROBE } from './bandwidth-probe.ts';
import { type ConnectionOptions, H2Connection } from './connection.ts';
import { ErrorCode, Flag, FrameType, Setting } from './frames.ts';
import * as limits from './limits.ts';
import { frameBytes, GRPC_REQUEST, grpcMessage, RawClient, uint32 } from './testing/raw-client.ts';

const clients: RawClient[] = [];

afterEach(async () => {
  for (const { socket } of clients.splice(0)) socket.destroy();
  await stopAll();
});

async function open(port: number, settings: readonly (readonly [number, number])[] = []) {
  const client = await RawClient.connect(port, settings);
  clients.push(client);
  return client;
}

async function echo(options: Parameters<typeof serve>[1] = {}) {
  const { port } = await serve([unary(Say, async (text) => text)], options);
  return open(port);
}

/** Waits for GOAWAY and for the connection to close, and returns the error code. */
async function goAway(client: RawClient): Promise<number> {
  const frame = await client.ofType(FrameType.GOAWAY);
  await client.closed;
  return frame.payload.readUInt32BE(4);
}

async function resetCode(client: RawClient, id: number): Promise<number> {
  const frame = await client.next((each) => each.id === id && each.type === FrameType.RST_STREAM);
  return frame.payload.readUInt32BE(0);
}

describe('an HTTP/2 connection', () => {
  it('accepts an :authority that is a URL, as etcdctl sends it', async () => {
    const client = await echo();
    client.request(1, 'hello', { ':authority': 'http://127.0.0.1:2379' });
    const { body, trailers } = await client.response(1);
    expect(body).toEqual(grpcMessage('hello'));
    expect(trailers).toEqual({ 'grpc-status': '0' });
  });

  it('accepts padding, priorities, CONTINUATION, trailers and unknown frames', async () => {
    const client = await echo();
    const block = client.block(GRPC_REQUEST);
    const head = Buffer.concat([Buffer.of(3), uint32(0), Buffer.of(16), block.subarray(0, 10)]);
    const padded = Buffer.concat([head, Buffer.alloc(3)]);
    client.send(0xbe, 0xff, 0, Buffer.from('what is this'));
    client.send(FrameType.HEADERS, Flag.PADDED | Flag.PRIORITY, 1, padded);
    client.send(FrameType.CONTINUATION, 0, 1, block.subarray(10, 20));
    client.send(FrameType.CONTINUATION, Flag.END_HEADERS, 1, block.subarray(20));
    client.send(FrameType.PRIORITY, 0, 1, Buffer.alloc(5));
    const message = grpcMessage('pieces');
    for (const byte of message) {
      client.send(FrameType.DATA, Flag.PADDED, 1, Buffer.of(2, byte, 0, 0));
    }
    client.headers(1, { 'x-trailer': 'yes' }, Flag.END_HEADERS | Flag.END_STREAM);
    expect((await client.response(1)).body).toEqual(message);
  });

  it('acknowledges a PING', async () => {
    const client = await echo();
    client.send(FrameType.PING, 0, 0, Buffer.from('12345678'));
    const pong = await client.ofType(FrameType.PING);
    expect(pong).toMatchObject({ flags: Flag.ACK, payload: Buffer.from('12345678') });
  });

  it('closes at the fourth idle PING if a minimum interval is set', async () => {
    const client = await echo({ minPingIntervalMs: 5_000 });
    for (let i = 0; i < 4; i++) client.send(FrameType.PING, 0, 0, Buffer.alloc(8));
    const { payload } = await client.ofType(FrameType.GOAWAY);
    expect(payload.readUInt32BE(4)).toBe(ErrorCode.ENHANCE_YOUR_CALM);
    expect(payload.subarray(8).toString()).toBe('too_many_pings');
  });

  it("acknowledges grpc-go's bandwidth probe", async () => {
    const client = await echo();
    client.send(FrameType.PING, 0, 0, BANDWIDTH_PROBE);
    const response = client.ofType(FrameType.PING);
    expect(await response).toMatchObject({ flags: Flag.ACK, payload: BANDWIDTH_PROBE });
  });

  it.each([
    ['GET', { ':method': 'GET' }, '405'],
    ['another content type', { 'content-type': 'text/plain' }, '415'],
    ['a content type with a gRPC prefix only', { 'content-type': 'application/grpcx' }, '415'],
  ])('responds to %s with an HTTP error status', async (_what, headers, status) => {
    const client = await echo();
    client.headers(1, { ...GRPC_REQUEST, ...headers }, Flag.END_HEADERS | Flag.END_STREAM);
    expect((await client.response(1)).trailers).toMatchObject({ ':status': status });
  });

  it.each([
    ['an uppercase header name', { 'X-Capital': '1' }],
    ['a connection header', { connection: 'close' }],
    ['a te header other than trailers', { te: 'gzip' }],
    ['an unknown pseudo-header', { ':what': '1' }],
    ['no path', { ':path': '' }],
  ])('resets a request with %s, and serves the next one', async (_what, headers) => {
    const client = await echo();
    const { te: _, 'content-type': type, ...pseudo } = GRPC_REQUEST;
    client.headers(1, { ...pseudo, ...headers, 'content-type': type ?? '' });
    expect(await resetCode(client, 1)).toBe(ErrorCode.PROTOCOL_ERROR);
    client.request(3, 'next');
    expect((await client.response(3)).body).toEqual(grpcMessage('next'));
  });

  it('decompresses gzip within the size limit, and rejects invalid compression', async () => {
    const client = await echo({ maxReceiveBytes: 10_000 });
    const send = (id: number, payload: Buffer, encoding: string | undefined): void => {
      client.headers(id, { ...GRPC_REQUEST, ...(encoding && { 'grpc-encoding': encoding }) });
      client.send(FrameType.DATA, Flag.END_STREAM, id, grpcMessage(payload, 1));
    };
    send(1, gzipSync('packed'), 'gzip');
    expect((await client.response(1)).body).toEqual(grpcMessage('packed'));
    send(3, gzipSync(Buffer.alloc(1_000_000)), 'gzip');
    expect((await client.response(3)).trailers).toMatchObject({ 'grpc-status': '8' });
    send(5, Buffer.from('no gzip'), 'gzip');
    expect((await client.response(5)).trailers).toMatchObject({ 'grpc-status': '13' });
    send(7, gzipSync('packed'), undefined);
    expect((await client.response(7)).trailers).toMatchObject({ 'grpc-status': '13' });
    send(9, Buffer.from('?'), 'zstd');
    expect((await client.response(9)).trailers).toMatchObject({ 'grpc-status': '12' });
  });

  it('responds to a malformed gRPC request with an error status', async () => {
    const client = await echo();
    const send = (id: number, payload: Buffer): void => {
      client.headers(id, GRPC_REQUEST);
      client.send(FrameType.DATA, Flag.END_STREAM, id, payload);
    };
    const failed = async (id: number, status: string): Promise<void> => {
      expect((await client.response(id)).trailers).toMatchObject({ 'grpc-status': status });
    };
    send(1, Buffer.alloc(0));
    await failed(1, '13');
    send(3, grpcMessage('cut off').subarray(0, 8));
    await failed(3, '13');
    send(5, Buffer.concat([grpcMessage('one'), grpcMessage('two')]));
    await failed(5, '13');
    client.request(7, 'x', { 'grpc-timeout': 'soon' });
    await failed(7, '13');
    client.request(9, 'x', { ':path': '/test.Echo/Nothing' });
    await failed(9, '12');
  });

  it('limits buffered partial requests, and fails those of the connection with the most', async () => {
    const { port } = await serve([unary(Say, async (text) => String(text.length))], {
      maxHalfRequestBytes: 50_000,
    });
    const [hostile, innocent] = [await open(port), await open(port)];
    const half = (client: RawClient, id: number, part: Buffer) => {
      client.headers(id, GRPC_REQUEST);
      client.send(FrameType.DATA, 0, id, part);
    };
    const message = grpcMessage('x'.repeat(20_000));
    half(innocent, 1, message.subarray(0, 10_000));
    innocent.send(FrameType.PING, 0, 0, Buffer.alloc(8));
    await innocent.ofType(FrameType.PING);
    for (const id of [1, 3, 5, 7]) half(hostile, id, message.subarray(0, 15_000));
    for (const id of [1, 3, 5]) {
      expect((await hostile.response(id)).trailers).toMatchObject({ 'grpc-status': '8' });
    }
    innocent.send(FrameType.DATA, Flag.END_STREAM, 1, message.subarray(10_000));
    expect((await innocent.response(1)).body).toEqual(grpcMessage('20000'));
    // Each completed request releases its buffered bytes.
    for (const id of [3, 5, 7, 9]) {
      half(innocent, id, message.subarray(0, 15_000));
      innocent.send(FrameType.DATA, Flag.END_STREAM, id, message.subarray(15_000));
      expect((await innocent.response(id)).trailers).toEqual({ 'grpc-status': '0' });
    }
  });

  it('rejects an oversized message from its length prefix, and resets the stream', async () => {
    const client = await echo({ maxReceiveBytes: 1000 });
    client.headers(1, GRPC_REQUEST);
    client.send(FrameType.DATA, 0, 1, Buffer.concat([Buffer.of(0), uint32(1001)]));
    const { trailers } = await client.response(1);
    expect(trailers).toMatchObject({
      'grpc-status': '8',
      'grpc-message': 'grpc: received message larger than max (1001 vs. 1000)',
    });
    expect(await resetCode(client, 1)).toBe(ErrorCode.NO_ERROR);
    // Data that crosses the reset in flight is harmless.
    client.send(FrameType.DATA, Flag.END_STREAM, 1, Buffer.alloc(1001));
    client.request(3, 'next');
    expect((await client.response(3)).body).toEqual(grpcMessage('next'));
  });
});

describe('flow control', () => {
  it('sends a 1 MB response through a 1,000-byte window', async () => {
    const text = 'x'.repeat(1_000_000);
    const { port } = await serve([unary(Say, async () => text)]);
    const client = await open(port, [[Setting.INITIAL_WINDOW_SIZE, 1000]]);
    client.request(1, 'go');
    const ofStream = (): Promise<unknown> =>
      client.next(({ id, type }) => id === 1 && type === FrameType.DATA);
    let bytes = 0;
    while (bytes < text.length + 5) {
      await ofStream();
      const data = client.frames.filter(({ type }) => type === FrameType.DATA);
      const total = data.reduce((sum, { payload }) => sum + payload.length, 0);
      // The server never exceeds the window.
      expect(total).toBeLessThanOrEqual(1000 + bytes);
      const increment = total - bytes;
      bytes = total;
      if (increment === 0) continue;
      client.send(FrameType.WINDOW_UPDATE, 0, 1, uint32(increment));
      client.send(FrameType.WINDOW_UPDATE, 0, 0, uint32(increment));
    }
    expect((await client.next(({ id }) => id === 1)).fields).toEqual({ 'grpc-status': '0' });
  });

  it('applies a change of the initial window size, even if a window becomes negative', async () => {
    const text = 'x'.repeat(3000);
    const { port } = await serve([unary(Say, async () => text)]);
    const client = await open(port, [[Setting.INITIAL_WINDOW_SIZE, 1000]]);
    client.request(1, 'go');
    const isData = ({ type }: { type: number }): boolean => type === FrameType.DATA;
    expect((await client.next(isData)).payload).toHaveLength(1000);
    const setWindow = (bytes: number): void => {
      const payload = Buffer.alloc(6);
      payload.writeUInt16BE(Setting.INITIAL_WINDOW_SIZE);
      payload.writeUInt32BE(bytes, 2);
      client.send(FrameType.SETTINGS, 0, 0, payload);
    };
    setWindow(0);
    client.send(FrameType.WINDOW_UPDATE, 0, 1, uint32(1500));
    expect((await client.next(isData)).payload).toHaveLength(500);
    setWindow(100_000);
    expect((await client.next(isData)).payload).toHaveLength(1505);
  });

  it('accepts a 5 MB request', async () => {
    const { client } = await serve([unary(Say, async (text) => String(text.length))], {
      maxReceiveBytes: 6_000_000,
    });
    const response = await new Promise((resolve, reject) => {
      client.makeUnaryRequest(
        Say.path,
        (text: string) => Buffer.from(text),
        String,
        'x'.repeat(5_000_000),
        (error, value) => (error ? reject(error) : resolve(value)),
      );
    });
    expect(response).toBe('5000000');
  });

  it('closes the connection if a client exceeds the window of an unread stream', async () => {
    const { port } = await serve([bidi(Chat, () => new Promise(() => {}))]);
    const client = await open(port);
    client.headers(1, { ...GRPC_REQUEST, ':path': Chat.path });
    const message = grpcMessage(Buffer.alloc(16_000));
    for (let sent = 0; sent <= limits.STREAM_RECEIVE_WINDOW_BYTES; sent += message.length) {
      client.send(FrameType.DATA, 0, 1, message);
    }
    expect(await goAway(client)).toBe(ErrorCode.FLOW_CONTROL_ERROR);
    // The handler consumed nothing, so the stream received no flow-control credit.
    expect(client.frames.some(({ id, type }) => id === 1 && type === FrameType.WINDOW_UPDATE)).toBe(
      false,
    );
  });
});

describe('connection protection', () => {
  const ping = Buffer.alloc(8);
  const cases: [string, number, (client: RawClient) => void][] = [
    ['DATA on stream 0', ErrorCode.PROTOCOL_ERROR, (c) => c.send(FrameType.DATA, 0, 0, ping)],
    ['DATA on an idle stream', ErrorCode.PROTOCOL_ERROR, (c) => c.send(FrameType.DATA, 0, 5, ping)],
    ['an even stream ID', ErrorCode.PROTOCOL_ERROR, (c) => c.headers(2, GRPC_REQUEST)],
    ['a PUSH_PROMISE', ErrorCode.PROTOCOL_ERROR, (c) => c.send(FrameType.PUSH_PROMISE, 4, 1, ping)],
    ['a lone CONTINUATION', ErrorCode.PROTOCOL_ERROR, (c) => c.send(FrameType.CONTINUATION, 4, 1)],
    [
      'a frame inside a header block',
      ErrorCode.PROTOCOL_ERROR,
      (c) => {
        c.headers(1, GRPC_REQUEST, 0);
        c.send(FrameType.PING, 0, 0, ping);
      },
    ],
    ['a short PING', ErrorCode.FRAME_SIZE_ERROR, (c) => c.send(FrameType.PING, 0, 0, uint32(1))],
    [
      'SETTINGS of invalid length',
      ErrorCode.FRAME_SIZE_ERROR,
      (c) => c.send(FrameType.SETTINGS, 0, 0, ping),
    ],
    [
      'an oversized frame',
      ErrorCode.FRAME_SIZE_ERROR,
      (c) => c.send(FrameType.DATA, 0, 1, Buffer.alloc(16_385)),
    ],
    [
      'a window overflow',
      ErrorCode.FLOW_CONTROL_ERROR,
      (c) => c.send(FrameType.WINDOW_UPDATE, 0, 0, uint32(2 ** 31 - 1)),
    ],
    [
      'bad HPACK',
      ErrorCode.COMPRESSION_ERROR,
      (c) => c.send(FrameType.HEADERS, Flag.END_HEADERS, 1, Buffer.of(0x80)),
    ],
    [
      'too many CONTINUATION frames',
      ErrorCode.ENHANCE_YOUR_CALM,
      (c) => {
        c.send(FrameType.HEADERS, 0, 1, Buffer.of(0x82));
        for (let i = 0; i <= limits.MAX_CONTINUATION_FRAMES; i++) {
          c.send(FrameType.CONTINUATION, 0, 1, Buffer.of(0x82));
        }
      },
    ],
  ];
  it.each(cases)('sends GOAWAY after %s', async (_what, code, provoke) => {
    const client = await echo();
    provoke(client);
    expect(await goAway(client)).toBe(code);
  });

  /** The first call opens a stream and resets it. */
  const onClosed = (type: number, word: number) => (c: RawClient, i: number) => {
    if (i === 0) {
      c.headers(1, GRPC_REQUEST);
      c.send(FrameType.RST_STREAM, 0, 1, uint32(ErrorCode.CANCEL));
    }
    c.send(type, 0, 1, uint32(word));
  };
  const floods: [string, (client: RawClient, i: number) => void][] = [
    ['PING', (c) => c.send(FrameType.PING, 0, 0, ping)],
    ['SETTINGS', (c) => c.send(FrameType.SETTINGS, 0, 0)],
    ['unknown frames', (c) => c.send(0xaa, 0, 0)],
    ['empty DATA', (c, i) => (i === 0 ? c.headers(1, GRPC_REQUEST) : c.send(FrameType.DATA, 0, 1))],
    ['PRIORITY', (c, i) => c.send(FrameType.PRIORITY, 0, 2 * i + 1, Buffer.alloc(5))],
    ['RST_STREAM on a closed stream', onClosed(FrameType.RST_STREAM, ErrorCode.CANCEL)],
    ['WINDOW_UPDATE on a closed stream', onClosed(FrameType.WINDOW_UPDATE, 1)],
    [
      'rapid resets',
      (c, i) => {
        c.headers(2 * i + 1, GRPC_REQUEST);
        c.send(FrameType.RST_STREAM, 0, 2 * i + 1, uint32(ErrorCode.CANCEL));
      },
    ],
    [
      'oversized requests',
      (c, i) => {
        c.headers(2 * i + 1, GRPC_REQUEST);
        const prefix = Buffer.concat([Buffer.of(0), uint32(2 ** 31)]);
        c.send(FrameType.DATA, 0, 2 * i + 1, prefix);
      },
    ],
    [
      'requests for an unknown path',
      (c, i) => c.headers(2 * i + 1, { ...GRPC_REQUEST, ':path': '/none' }),
    ],
    [
      'streams that provoke a reset',
      (c, i) => {
        c.headers(2 * i + 1, GRPC_REQUEST);
        c.send(FrameType.WINDOW_UPDATE, 0, 2 * i + 1, uint32(0));
      },
    ],
  ];
  it.each(floods)('sends GOAWAY after a flood of %s', async (_what, send) => {
    const client = await echo();
    client.socket.cork();
    for (let i = 0; i < limits.MAX_CONTROL_FRAMES_PER_WINDOW + 10; i++) send(client, i);
    client.socket.uncork();
    expect(await goAway(client)).toBe(ErrorCode.ENHANCE_YOUR_CALM);
  });

  it.each(floods)('keeps serving another client during a flood of %s', async (_what, send) => {
    const { port } = await serve([unary(Say, (text) => Promise.resolve(text))]);
    const [hostile, innocent] = [await open(port), await open(port)];
    hostile.socket.cork();
    for (let i = 0; i < limits.MAX_CONTROL_FRAMES_PER_WINDOW + 10; i++) send(hostile, i);
    hostile.socket.uncork();
    for (let call = 0; call < 20; call++) {
      innocent.request(2 * call + 1, 'still here');
      expect((await innocent.response(2 * call + 1)).body).toEqual(grpcMessage('still here'));
    }
    await hostile.closed;
  });

  it('resets a request whose headers are too large', async () => {
    const client = await echo();
    const large: Record<string, string> = { ...GRPC_REQUEST };
    for (let i = 0; i < 7; i++) large[`x-${i}`] = 'v'.repeat(10_000);
    const block = client.block(large);
    client.send(FrameType.HEADERS, 0, 1, block.subarray(0, 16_384));
    for (let at = 16_384; at < block.length; at += 16_384) {
      const last = at + 16_384 >= block.length;
      const flags = last ? Flag.END_HEADERS : 0;
      client.send(FrameType.CONTINUATION, flags, 1, block.subarray(at, at + 16_384));
    }
    expect(await resetCode(client, 1)).toBe(ErrorCode.ENHANCE_YOUR_CALM);
    client.request(3, 'next');
    expect((await client.response(3)).body).toEqual(grpcMessage('next'));
  });

  it('refuses streams beyond the limit and serves the others', async () => {
    const maxStreamsPerConnection = 100;
    const release = signalled<void>();
    const { port } = await serve(
      [
        unary(Say, async (text) => {
          await release.promise;
          return text;
        }),
      ],
      { maxStreamsPerConnection },
    );
    const client = await open(port);
    client.socket.cork();
    const last = maxStreamsPerConnection * 2 + 1;
    for (let id = 1; id <= last; id += 2) client.request(id, 'x');
    client.socket.uncork();
    expect(await resetCode(client, last)).toBe(ErrorCode.REFUSED_STREAM);
    release.resolve();
    expect((await client.response(last - 2)).body).toEqual(grpcMessage('x'));
  });

  /** Starts a server without handlers and returns its port. */
  async function bare(
    times: Partial<ConnectionOptions>,
    onAccept: (socket: Socket) => void = () => {},
  ): Promise<number> {
    const listener = createServer((socket) => {
      new H2Connection(socket, {
        logger: silentLogger,
        maxStreams: 10,
        onRequest: () => {},
        schedule: (dirty) => setImmediate(() => dirty.flush()),
        onClose: () => listener.close(),
        ...times,
      });
      onAccept(socket);
    });
    await once(listener.listen(0, '127.0.0.1'), 'listening');
    const address = listener.address();
    return typeof address === 'object' ? (address?.port ?? 0) : 0;
  }

  it('closes a connection that sends no preface in time', async () => {
    const silent = connect(await bare({ prefaceTimeoutMs: 20 }), '127.0.0.1');
    silent.resume();
    await once(silent, 'close');
  });

  it('pauses the socket after each full chunk, so that other clients are served', async () => {
    const pausedAfter: boolean[] = [];
    const port = await bare({}, (socket) => {
      socket.on('data', (chunk) => {
        if (chunk.length >= limits.READ_CHUNK_BYTES) pausedAfter.push(socket.isPaused());
      });
    });
    const client = await open(port);
    const frame = frameBytes(0xaa, 0, 0, Buffer.alloc(16_000));
    client.socket.write(Buffer.concat(Array.from({ length: 100 }, () => frame)));
    client.send(FrameType.PING, 0, 0, ping);
    await client.ofType(FrameType.PING);
    expect(pausedAfter.length).toBeGreaterThan(0);
    expect(pausedAfter).not.toContain(false);
  });

  const idle: { what: string; most: number; onRequest: ConnectionOptions['onRequest'] }[] = [
    { what: 'reset', most: limits.MAX_RESETS_PER_TICK, onRequest: () => {} },
    {
      what: 'refused',
      most: limits.REFUSALS_BEFORE_PAUSE,
      onRequest: (stream) => stream.end([{ name: ':status', value: '404' }]),
    },
  ];
  it.each(idle)(
    'limits the calls per event-loop tick that are $what',
    async ({ most, onRequest }) => {
      const perTurn: number[] = [];
      let calls = 0;
      const port = await bare({
        onRequest: (stream, fields) => {
          calls += 1;
          onRequest(stream, fields);
        },
        schedule: (dirty) =>
          setImmediate(() => {
            perTurn.push(calls);
            calls = 0;
            dirty.flush();
          }),
      });
      const client = await open(port);
      client.socket.cork();
      for (let id = 1; id < 200; id += 2) {
        client.headers(id, GRPC_REQUEST);
        client.send(FrameType.RST_STREAM, 0, id, uint32(ErrorCode.CANCEL));
      }
      client.send(FrameType.PING, 0, 0, ping);
      client.socket.uncork();
      await client.ofType(FrameType.PING);
      expect(perTurn.reduce((sum, count) => sum + count)).toBe(100);
      expect(Math.max(...perTurn)).toBeLessThanOrEqual(most);
    },
  );

  it('limits the bytes that it reads after a connection has failed', async () => {
    const bytesRead = signalled<number>();
    const port = await bare({}, (socket) => {
      socket.on('error', () => {});
      socket.on('close', () => bytesRead.resolve(socket.bytesRead));
    });
    const client = await open(port);
    client.send(FrameType.PUSH_PROMISE, 4, 1, ping);
    client.socket.write(Buffer.alloc(50 * limits.MAX_LINGER_BYTES));
    const read = await bytesRead.promise;
    expect(read).toBeGreaterThan(limits.MAX_LINGER_BYTES);
    expect(read).toBeLessThan(10 * limits.MAX_LINGER_BYTES);
  });

  it('closes a connection whose client does not acknowledge a keepalive PING', async () => {
    const client = await open(await bare({ keepalive: { idleMs: 10, responseMs: 10 } }));
    expect((await client.ofType(FrameType.PING)).flags).toBe(0);
    await client.closed;
  });

  it('keeps an idle connection whose client acknowledges keepalive PINGs', async () => {
    const client = await open(await bare({ keepalive: { idleMs: 10, responseMs: 60_000 } }));
    for (let asked = 0; asked < 3; asked++) {
      const { payload } = await client.ofType(FrameType.PING);
      client.send(FrameType.PING, Flag.ACK, 0, payload);
    }
    expect(client.socket.closed).toBe(false);
  });
});

describe('a client that does not read', () => {
  it('causes backpressure on its stream, and receives everything once it reads', async () => {
    const pieces = 200;
    const message = 'x'.repeat(64 * 1024);
    const full = signalled<number>();
    const { port } = await serve([
      bidi(Chat, (requests, responses) => {
        let written = 0;
        return new Promise((resolve) => {
          requests.onMessage(() => {});
          const fill = (): void => {
            while (written < pieces) {
              written += 1;
              if (!responses.write(message)) {
                full.resolve(written);
                return;
              }
            }
            resolve();
          };
          responses.onDrain(fill);
          fill();
        });
      }),
    ]);
    const client = await open(port, [[Setting.INITIAL_WINDOW_SIZE, 2 ** 31 - 1]]);
    client.send(FrameType.WINDOW_UPDATE, 0, 0, uint32(2 ** 30));
    client.socket.pause();
    client.headers(1, { ...GRPC_REQUEST, ':path': Chat.path });
    client.send(FrameType.DATA, 0, 1, grpcMessage('go'));
    expect(await full.promise).toBeLessThan(pieces);
    client.socket.resume();
    const { body, trailers } = await client.response(1);
    expect(body.length).toBe(pieces * (message.length + 5));
    expect(trailers).toEqual({ 'grpc-status': '0' });
  });
});
