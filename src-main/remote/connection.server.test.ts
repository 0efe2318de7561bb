import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { status as GrpcStatus, Server, ServerCredentials, type sendUnaryData } from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import {
  type KVServer,
  KVService,
  MaintenanceService,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  type RequestOp,
  ResponseHeader,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import { Access } from './access.ts';
import type { EndpointChannel } from './channel.ts';
import { connect, connected } from './testing/connect.ts';

const FUTURE = {
  code: GrpcStatus.OUT_OF_RANGE,
  details: 'etcdserver: mvcc: required revision is a future revision',
};

/**
 * Starts a fake KV server that counts its calls. Its state lags at `revision`, and only a linearizable range waits for
 * newer data.
 */
async function kvServer(
  onPut: 'answer' | 'hang' | 'fail' = 'answer',
  { revision = Number.POSITIVE_INFINITY, catchesUp = true, at = '127.0.0.1:0' } = {},
) {
  const counts = { put: 0, range: 0, txn: 0 };
  const server = new Server();
  const unused = () => {};
  const service: KVServer = {
    range({ request }, callback) {
      counts.range += 1;
      const waits = catchesUp && !request.serializable;
      callback(request.revision > revision && !waits ? FUTURE : null, RangeResponse.create());
    },
    rangeStream: unused,
    put(_call, callback) {
      counts.put += 1;
      const header = { ...ResponseHeader.create(), revision: 12 };
      if (onPut === 'answer') callback(null, { ...PutResponse.create(), header });
      if (onPut === 'fail') {
        callback({ code: GrpcStatus.UNAVAILABLE, details: 'etcdserver: request timed out' });
      }
    },
    deleteRange: unused,
    txn(_call, callback) {
      counts.txn += 1;
      callback(null, TxnResponse.create());
    },
    compact: unused,
  };
  server.addService(KVService, service);
  return { endpoint: await listen(server, at), counts, server };
}

async function listen(server: Server, at = '127.0.0.1:0'): Promise<string> {
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync(at, ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  onTestFinished(() => server.forceShutdown());
  return `127.0.0.1:${port}`;
}

/** Starts a TCP server that stays silent or speaks another protocol. */
async function tcpServer(onConnection: (socket: Socket) => void): Promise<string> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => {});
    onConnection(socket);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const key = Buffer.from('k');

describe('EtcdConnection', () => {
  it('names the endpoint that refuses the connection', async () => {
    const endpoint = await closedEndpoint();
    await expect(connect([endpoint]).range({ key })).rejects.toMatchObject({
      code: 'Unavailable',
      message: `cannot connect to ${endpoint}: connection refused`,
      outcome: 'unsent',
    });
  });

  it('connects to a server that started after it refused earlier connections', async () => {
    const at = await closedEndpoint();
    const connection = connect([at]);
    // Each refusal increases the reconnect backoff.
    for (let i = 0; i < 3; i++) await connection.range({ key }).catch(() => {});
    const { counts } = await kvServer('answer', { at });
    await connection.put({ key });
    expect(counts.put).toBe(1);
  });

  it('passes the revision of each response header to onRevision', async () => {
    const revisions: number[] = [];
    const onRevision = (revision: number) => revisions.push(revision);
    const connection = connect([(await kvServer()).endpoint], { onRevision });
    await connection.put({ key });
    await connection.range({ key });
    expect(revisions).toEqual([12]);
  });

  it('fails over reads and unsent writes to a reachable endpoint', async () => {
    const alive = await kvServer();
    const connection = connect([await closedEndpoint(), await closedEndpoint(), alive.endpoint]);
    for (let i = 0; i < 6; i++) await connection.put({ key });
    for (let i = 0; i < 6; i++) await connection.range({ key });
    expect(alive.counts).toMatchObject({ put: 6, range: 6 });
  });

  it('rejects reads and writes after dispose() with "the connection was closed"', async () => {
    const connection = connect([(await kvServer()).endpoint]);
    connection.dispose();
    for (const ask of ['put', 'range'] as const) {
      const closed = { code: 'Cancelled', message: 'the connection was closed' };
      await expect(connection[ask]({ key })).rejects.toMatchObject(closed);
    }
  });

  it('prefers the reachable endpoint after another one has failed', async () => {
    const alive = await kvServer();
    const connection = connect([await closedEndpoint(), alive.endpoint]);
    await connection.range({ key });
    const first = () => connection.candidates()[0]?.endpoint.address;
    const isKnown = async () => [first(), first()].every((one) => one === alive.endpoint);
    await until('the other one is known', async () => (await isKnown()) || undefined);
    for (let i = 0; i < 3; i++) expect(first()).toBe(alive.endpoint);
  });

  it('does not retry a write whose response was lost, and reports an unknown outcome', async () => {
    const lost = await kvServer('hang');
    const other = await kvServer();
    const connection = connect([lost.endpoint, other.endpoint]);
    const write = connection.put({ key });
    // The connection breaks after the request has arrived.
    while (lost.counts.put === 0) await new Promise((resolve) => setImmediate(resolve));
    lost.server.forceShutdown();
    await expect(write).rejects.toMatchObject({
      outcome: 'unknown',
      message: expect.stringContaining('may or may not have been applied'),
    });
    expect(lost.counts.put).toBe(1);
    expect(other.counts.put).toBe(0);
  });

  it('does not retry a write that timed out on the server', async () => {
    const failing = await kvServer('fail');
    const other = await kvServer();
    const write = connect([failing.endpoint, other.endpoint]).put({ key });
    await expect(write).rejects.toMatchObject({ code: 'Timeout', outcome: 'unknown' });
    expect(other.counts.put).toBe(0);
  });

  it('sends a read-only transaction as ranges, because it can crash some etcd versions', async () => {
    const { endpoint, counts } = await kvServer();
    const connection = connect([endpoint]);
    const get = (): RequestOp => ({
      request: { $case: 'requestRange', value: { ...RangeRequest.create(), key } },
    });
    const { responses } = await connection.txn({ success: [get(), get()] });
    expect(responses).toHaveLength(2);
    expect(counts).toEqual({ put: 0, range: 2, txn: 0 });
    const put = { ...PutRequest.create(), key };
    await connection.txn({ success: [{ request: { $case: 'requestPut', value: put } }] });
    expect(counts.txn).toBe(1);
  });

  it('retries a read on another member if one does not have the revision yet', async () => {
    const behind = await kvServer('answer', { revision: 5 });
    const ahead = await kvServer();
    const connection = connect([behind.endpoint, ahead.endpoint]);
    for (let i = 0; i < 4; i++) await connection.range({ key, revision: 9, serializable: true });
    expect(ahead.counts.range).toBe(4);
  });

  it('retries a read as linearizable if the only member does not have the revision yet', async () => {
    const behind = await kvServer('answer', { revision: 5 });
    await connect([behind.endpoint]).range({ key, revision: 9, serializable: true });
    expect(behind.counts.range).toBe(2);
  });

  it('reports a future revision if no member has it', async () => {
    const all = [1, 2].map(() => kvServer('answer', { revision: 5, catchesUp: false }));
    const servers = await Promise.all(all);
    const connection = connect(servers.map(({ endpoint }) => endpoint));
    const range = connection.range({ key, revision: 9, serializable: true });
    await expect(range).rejects.toMatchObject({ message: 'this revision does not exist yet' });
  });

  it('reports a slow defragmentation as still running', async () => {
    const server = new Server();
    const calls: string[] = [];
    const { defragment } = MaintenanceService;
    server.addService({ defragment }, { defragment: () => calls.push('defragment') });
    const endpoint = await listen(server);
    const connection = await connected(endpoint);
    await expect(connection.defragment(endpoint, { timeoutMs: 300 })).rejects.toMatchObject({
      message: expect.stringContaining('the defragmentation is still running'),
      aftermath: 'ongoing',
    });
    await expect.poll(() => calls).toHaveLength(1);
    const nobody = await closedEndpoint();
    await expect(connection.defragment(nobody)).rejects.toMatchObject({ aftermath: undefined });
  });

  it('reports a slow compaction as still running, because it has been committed', async () => {
    const { endpoint } = await kvServer();
    // Scales the timeout from two minutes to half a second.
    const connection = await connected(endpoint, { access: new Access({ timeoutMs: 20 }) });
    await expect(connection.compact({ revision: 5, physical: true })).rejects.toMatchObject({
      message: expect.stringContaining('the compaction is still running'),
      aftermath: 'ongoing',
    });
    await expect(connection.compact({ revision: 5, physical: false })).rejects.toMatchObject({
      message: expect.stringContaining('may or may not have been applied'),
    });
  });

  it('fails over a read from an endpoint that hangs', async () => {
    const hanging = await tcpServer(() => {});
    const alive = await kvServer();
    const connection = connect([hanging, alive.endpoint], { attemptTimeoutMs: 200 });
    await connection.range({ key });
    expect(alive.counts.range).toBe(1);
  });

  it('reports a write as unsent if it times out before connecting', async () => {
    const hanging = await tcpServer(() => {});
    const write = connect([hanging], { timeoutMs: 300 }).put({ key });
    await expect(write).rejects.toMatchObject({ outcome: 'unsent', code: 'Timeout' });
  });

  it("scales a call's timeout by the timeout of the profile", async () => {
    const hanging = await kvServer('hang');
    // This is 1/250 of the default 5 s, so the 150 s timeout is scaled by the same factor.
    const access = new Access({ timeoutMs: 20 });
    const startedAtMs = performance.now();
    const write = connect([hanging.endpoint], { access, timeoutMs: 150_000 }).put({ key });
    await expect(write).rejects.toMatchObject({ code: 'Timeout' });
    expect(performance.now() - startedAtMs).toBeGreaterThan(250);
  });

  it('hints at the URL scheme if a TLS client reaches a plaintext endpoint', async () => {
    const plain = await tcpServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));
    await expect(connect([`https://${plain}`]).range({ key })).rejects.toMatchObject({
      code: 'Unavailable',
      hint: expect.stringContaining('http:// or https://'),
    });
  });

  it('reports a call as unsent if the host name does not resolve', async () => {
    const range = connect(['no-such-host.invalid:2379'], { timeoutMs: 4_000 }).range({ key });
    await expect(range).rejects.toMatchObject({ outcome: 'unsent' });
  });

  it('names the method that an endpoint does not implement', async () => {
    const { endpoint } = await kvServer();
    await expect(connect([endpoint]).memberList()).rejects.toMatchObject({
      code: 'Unsupported',
      message: `${endpoint} does not support MemberList`,
    });
  });

  it('cancels a call when its signal is aborted', async () => {
    const { endpoint } = await kvServer('hang');
    const abort = new AbortController();
    const write = connect([endpoint]).put({ key }, { signal: abort.signal });
    abort.abort();
    await expect(write).rejects.toMatchObject({ code: 'Cancelled' });
  });

  it('does not send a write whose signal is already aborted, and reports it as unsent', async () => {
    const { endpoint, counts } = await kvServer();
    const connection = connect([endpoint]);
    const signal = AbortSignal.abort();
    const failure = { code: 'Cancelled', outcome: 'unsent', message: 'Put was cancelled' };
    await expect(connection.put({ key }, { signal })).rejects.toMatchObject(failure);
    await connection.range({ key });
    expect(counts).toMatchObject({ put: 0, range: 1 });
  });

  it('rejects calls after dispose()', async () => {
    const connection = connect([await closedEndpoint()]);
    connection.dispose();
    await expect(connection.range({ key })).rejects.toMatchObject({ code: 'Cancelled' });
  });

  it('stops using an endpoint that setEndpoints() removed', async () => {
    const alive = await kvServer();
    const connection = connect([alive.endpoint]);
    await connection.range({ key });
    connection.setEndpoints([await closedEndpoint()]);
    await expect(connection.range({ key })).rejects.toMatchObject({ code: 'Unavailable' });
    expect(alive.counts.range).toBe(1);
  });
});

describe('EtcdConnection during an election', () => {
  /** Starts a member that rejects the first `refusals` calls. */
  async function electing(refusals: number, details = 'etcdserver: no leader') {
    const member = { refusals, calls: 0, endpoint: '' };
    const reply = (response: object) => (_call: unknown, done: sendUnaryData<object>) => {
      member.calls += 1;
      if (member.refusals-- > 0) done({ code: GrpcStatus.UNAVAILABLE, details });
      else done(null, response);
    };
    const server = new Server();
    const calls = { range: reply(RangeResponse.create()), put: reply(PutResponse.create()) };
    server.addService(KVService, calls);
    member.endpoint = await listen(server);
    return member;
  }
  const longTimeouts = { electionWaitMs: 30_000, timeoutMs: 60_000 };

  it.each(['range', 'put'] as const)('retries a %s until a leader is elected', async (call) => {
    const member = await electing(2);
    await connect([await closedEndpoint(), member.endpoint], longTimeouts)[call]({ key });
    expect(member.calls).toBe(3);
  });

  it('does not retry a write that the former leader may have accepted', async () => {
    const member = await electing(1, 'etcdserver: leader changed');
    const put = connect([member.endpoint], longTimeouts).put({ key });
    await expect(put).rejects.toMatchObject({ code: 'NoLeader', outcome: 'unknown' });
    expect(member.calls).toBe(1);
  });

  it('stops waiting for a leader after one wait has failed, until a call succeeds', async () => {
    const member = await electing(Number.POSITIVE_INFINITY);
    const connection = connect([member.endpoint], { ...longTimeouts, electionWaitMs: 300 });
    const refused = { code: 'NoLeader', outcome: 'unsent' };
    await expect(connection.put({ key })).rejects.toMatchObject(refused);
    Object.assign(member, { calls: 0, refusals: 2 });
    await expect(connection.put({ key })).rejects.toMatchObject(refused);
    await expect(connection.range({ key })).rejects.toMatchObject(refused);
    expect(member.calls).toBe(2);
    await connection.put({ key });
    member.refusals = 1;
    await connection.put({ key });
    expect(member.calls).toBe(5);
  });

  it.each(['cancelled', 'closed'])('stops retrying once it is %s', async (how) => {
    const member = await electing(Number.POSITIVE_INFINITY);
    const connection = connect([member.endpoint], longTimeouts);
    const abort = new AbortController();
    const [channel] = connection.candidates() as [EndpointChannel];
    const unary = channel.unary.bind(channel);
    vi.spyOn(channel, 'unary').mockImplementationOnce((...call) =>
      unary(...call).finally(() => (how === 'closed' ? connection.dispose() : abort.abort())),
    );
    const put = connection.put({ key }, { signal: abort.signal });
    await expect(put).rejects.toMatchObject({ code: 'Cancelled', outcome: 'unsent' });
    expect(member.calls).toBe(1);
  });
});
