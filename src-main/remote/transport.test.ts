// @module-tag integration
/** How the client connects, gives up and reconnects, with real sockets on a fake clock. */
import { once } from 'node:events';
import { constants, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import { Socket } from 'node:net';
import { setImmediate as nextTick } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { until } from '#base/testing/wait.ts';
import { MaintenanceService, StatusRequest, WatchService } from '#proto/etcd/rpc.ts';
import { Access } from './access.ts';
import { EndpointChannel } from './channel.ts';
import { parseEndpoint } from './endpoint.ts';
import { toRemoteError } from './errors.ts';
import { MAX_WINDOW_BYTES } from './flow/receive-window.ts';
import { controlSession } from './flow/session-flow.ts';
import { isReleased, StatusServer } from './testing/status-server.ts';

async function setUp(mode: StatusServer['mode']) {
  const [server, clock] = [await StatusServer.start(), new FakeClock()];
  const access = new Access({}, clock);
  server.mode = mode;
  const open = (): EndpointChannel => {
    const opened = new EndpointChannel(parseEndpoint(server.url), access);
    onTestFinished(() => opened.dispose());
    return opened;
  };
  const channel = open();
  const status = (on = channel) =>
    on.unary(MaintenanceService.status, StatusRequest.create(), { timeoutMs: 60_000 });
  const accepted = (count: number) => until(`connection ${count}`, () => server.sockets[count - 1]);
  /** Lets the sockets run between the timers. */
  const advance = async (totalMs: number) => {
    for (let ms = 0; ms < totalMs; ms += 100) {
      clock.advance(100);
      await nextTick();
    }
  };
  return { server, clock, access, channel, open, status, accepted, advance };
}

it('dials again after three seconds if a server accepts the connection and stays silent', async () => {
  const { server, clock, status, accepted } = await setUp('silent');
  const call = status();
  const first = await accepted(1);
  server.mode = 'serve';
  clock.advance(3_000);
  await expect(call).resolves.toMatchObject({ header: { clusterId: 1n } });
  clock.advance(15_000);
  await until('the first attempt is closed', () => isReleased(first));
});

it('dials again after three seconds although an outage delayed the previous handshake', async () => {
  const { server, clock, access, status, accepted } = await setUp('silent');
  access.roundTrip.observeHandshake(3_300);
  const call = status();
  await accepted(1);
  server.mode = 'serve';
  clock.advance(3_000);
  await expect(call).resolves.toMatchObject({ header: { clusterId: 1n } });
});

it('uses a late connection, so that a route on which every attempt is late still works', async () => {
  const { server, clock, status, accepted } = await setUp('silent');
  const call = status();
  const first = await accepted(1);
  clock.advance(3_000);
  const second = await accepted(2);
  server.answer(first);
  await expect(call).resolves.toBeDefined();
  await until('the second attempt is closed', () => isReleased(second));
});

it('ends the wait of a stream for a silent attempt once a later one has connected', async () => {
  const { server, clock, channel, accepted } = await setUp('silent');
  const failure = once(channel.duplex(WatchService.watch, { requireLeader: false }), 'error');
  await accepted(1);
  server.mode = 'serve';
  clock.advance(3_000);
  const [error] = await failure;
  expect(toRemoteError(error, { endpoint: '', method: 'Watch' }).outcome).toBe('unsent');
  expect(channel.isReady).toBe(true);
});

it('leaves no socket or timer if it is closed while a silent server is dialled', async () => {
  const { server, clock, channel, accepted } = await setUp('silent');
  const isReady = channel.ready(60_000);
  await accepted(1);
  clock.advance(3_000);
  await accepted(2);
  channel.dispose();
  expect(await isReady).toBe(false);
  await until('the sockets are closed', () => server.sockets.every(isReleased));
  expect(clock.pendingTimers).toBe(0);
});

it('dials a failing address once for all callers, and only while one of them waits', async () => {
  const { server, clock, open, status } = await setUp('close');
  await expect(status()).rejects.toMatchObject({
    message: expect.stringContaining('accepts the connection and then closes it'),
    hint: expect.stringContaining('--listen-client-urls'),
    outcome: 'unsent',
  });
  expect(clock.pendingTimers).toBe(0);
  clock.advance(60_000);
  const results = await Promise.allSettled([status(), status(open()), status(open())]);
  expect(results.map((result) => result.status)).toEqual(['rejected', 'rejected', 'rejected']);
  expect(server.sockets).toHaveLength(2);
});

it('dials without waiting for the backoff when the user retries', async () => {
  const { server, clock, access, status } = await setUp('close');
  await expect(status()).rejects.toThrow();
  server.mode = 'serve';
  const call = status();
  await until('the call waits', () => clock.pendingTimers > 1);
  access.allowRetry();
  await expect(call).resolves.toBeDefined();
});

it('interrupts a quiet stream within five seconds if its connection goes silent', async () => {
  const { server, clock, channel, status } = await setUp('serve');
  await status();
  server.muted.add(server.sessions[0]);
  const errors: unknown[] = [];
  channel.duplex(WatchService.watch, { requireLeader: true }).on('error', (e) => errors.push(e));
  clock.advance(4_500);
  await until('the stream fails', () => errors.length > 0, 5000);
  await until('the socket is closed', () => {
    clock.advance(1_000);
    return server.sessions[0]?.destroyed;
  });
  expect(clock.pendingTimers).toBe(0);
});

it('repeats a call on a new connection if the first goes silent before it is identified', async () => {
  const { server, clock, channel, status } = await setUp('serve');
  await channel.ready(60_000);
  const [session] = server.sessions as [ServerHttp2Session];
  server.muted.add(session);
  const [call, startedAtMs] = [status(), clock.nowMs()];
  await once(session, 'stream');
  await until('a new connection', () => {
    clock.advance(100);
    return server.sockets[1];
  });
  await expect(call).resolves.toMatchObject({ header: { clusterId: 1n } });
  // The call's own timeout is a minute.
  expect(clock.nowMs() - startedAtMs).toBeLessThan(30_000);
});

it('pings less often on later connections after too_many_pings, and names the cause', async () => {
  const { server, access, channel, status } = await setUp('serve');
  await status();
  const errors: Error[] = [];
  channel.duplex(WatchService.watch, { requireLeader: true }).on('error', (e) => errors.push(e));
  await status();
  server.sessions[0]?.goaway(constants.NGHTTP2_ENHANCE_YOUR_CALM, 0, Buffer.from('too_many_pings'));
  const error = await until('the stream fails', () => errors[0]);
  expect(access.keepAliveMs).toBe(20_000);
  expect(toRemoteError(error, { endpoint: 'a:1', method: 'Watch' }).message).toContain(
    'too many keepalive pings',
  );
});

it('repeats a read that is reset after GOAWAY on a new connection', async () => {
  const { server, clock, channel, status } = await setUp('serve');
  await status();
  const [session] = server.sessions as [ServerHttp2Session];
  server.muted.add(session);
  const call = status();
  const [stream] = (await once(session, 'stream')) as [ServerHttp2Stream];
  await nextTick();
  session.goaway();
  await until('the connection is retired', () => !channel.isReady);
  stream.destroy(new Error('reset'));
  await until('a new connection', () => {
    clock.advance(10);
    return server.sockets[1];
  });
  await expect(call).resolves.toMatchObject({ header: { clusterId: 1n } });
});

it('times out an identification whose response stops after its headers', async () => {
  const { server, channel, advance } = await setUp('serve');
  await channel.ready(1_000);
  const [session] = server.sessions as [ServerHttp2Session];
  server.stuck.add(session);
  const failure = channel.identify({ timeoutMs: 1_000 }).catch((error) => error);
  await once(session, 'stream');
  await nextTick();
  // The client has the headers once it has acknowledged a later ping.
  await new Promise((resolve) => session.ping(resolve));
  await advance(2_000);
  expect(await failure).toMatchObject({ code: 'Timeout' });
});

it.each([
  ['heartbeat', '/grpc.health.v1.Health/Check'],
  ['probe', '/etcdserverpb.KV/Range'],
])('cancels a %s whose response stops after its headers', async (check, path) => {
  const { server, clock, channel, status, advance } = await setUp('serve');
  await status();
  // A new connection is not probed.
  await advance(10_000);
  const [session] = server.sessions as [ServerHttp2Session];
  server.muted.add(session);
  const checks: ServerHttp2Stream[] = [];
  session.on('stream', (stream, headers) => {
    if (headers[':path'] !== path) return;
    stream.respond({ 'content-type': 'application/grpc' });
    checks.push(stream);
  });
  if (check === 'probe') status().catch(() => {});
  else channel.duplex(WatchService.watch, { requireLeader: true }).on('error', () => {});
  const stream = await until(`the first ${check}`, () => {
    clock.advance(100);
    return checks[0];
  });
  await new Promise((resolve) => session.ping(resolve));
  await advance(5_000);
  await until(`the ${check} is cancelled`, () => stream.closed);
});

describe('when a connection goes silent after GOAWAY', () => {
  type Context = Awaited<ReturnType<typeof setUp>>;

  async function retireDuring(
    start: (context: Context) => Promise<unknown>,
    behaviour: 'muted' | 'stuck',
  ) {
    const context = await setUp('serve');
    const { server, channel, status } = context;
    await status();
    const [session] = server.sessions as [ServerHttp2Session];
    server[behaviour].add(session);
    const call = start(context);
    const [stream] = (await once(session, 'stream')) as [ServerHttp2Stream];
    await nextTick();
    session.goaway();
    await until('the connection is retired', () => !channel.isReady);
    return { ...context, call, stream };
  }

  it('repeats a read whose response has started, and closes the connection', async () => {
    const { server, call, advance } = await retireDuring(({ status }) => status(), 'stuck');
    await advance(2_000);
    await expect(call).resolves.toMatchObject({ header: { clusterId: 1n } });
    await until('the connection is closed', () => server.sessions[0]?.destroyed);
  });

  it('keeps a read that may only be slow', async () => {
    const { call, stream, advance } = await retireDuring(({ status }) => status(), 'muted');
    await advance(10_000);
    stream.respond(
      { 'grpc-status': '7', 'grpc-message': 'the slow response' },
      { endStream: true },
    );
    await expect(call).rejects.toThrow('the slow response');
  });

  it('repeats a waiting read once another connection has died', async () => {
    const { access, call, advance } = await retireDuring(({ status }) => status(), 'muted');
    access.silences.emit();
    await advance(2_000);
    await expect(call).resolves.toMatchObject({ header: { clusterId: 1n } });
  });

  it('interrupts the streams within two heartbeats', async () => {
    const watch = ({ channel }: Context) =>
      once(channel.duplex(WatchService.watch, { requireLeader: true }).resume(), 'error');
    const { call, advance } = await retireDuring(watch, 'muted');
    await advance(4_000);
    expect(await call).toMatchObject([{ details: 'the connection was replaced' }]);
  });
});

it("controls grpc-js's HTTP/2 session, which it finds through an undocumented property", async () => {
  const { server, status } = await setUp('serve');
  await status();
  await until(
    'the stream window has been raised',
    () => server.sessions[0]?.remoteSettings.initialWindowSize === MAX_WINDOW_BYTES,
  );
});

it('warns if an open socket has no HTTP/2 session', () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  expect(controlSession(new Socket(), new Access().traffic)).toBeNull();
  expect(write).toHaveBeenCalledWith(expect.stringContaining('cannot control HTTP/2 sessions'));
});
