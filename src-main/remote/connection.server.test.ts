import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { setTimeout as after } from 'node:timers/promises';
import { status as GrpcStatus, Server, ServerCredentials, type sendUnaryData } from '@grpc/grpc-js';
import { afterEach, describe, expect, it, vi } from 'vitest';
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
import { addLearner, startMember, TestCluster, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { Access } from './access.ts';
import type { EndpointChannel } from './channel.ts';
import { EtcdConnection } from './connection.ts';
import { renewOnce } from './lease-keeper.ts';
import { hasEtcd } from './testing/etcd.ts';
import { enableAuth, etcdctl } from './testing/etcdctl.ts';
import { SlowLink } from './testing/slow-link.ts';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

function connect(endpoints: string[], options = {}): EtcdConnection {
  const connection = new EtcdConnection(endpoints, options);
  cleanups.push(() => connection.dispose());
  return connection;
}

/** Connects in advance, because connecting could use up a short call timeout on a busy machine. */
async function connected(endpoint: string, options = {}): Promise<EtcdConnection> {
  const connection = connect([endpoint], options);
  await connection.candidates()[0]?.ready(30_000);
  return connection;
}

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
  cleanups.push(() => server.forceShutdown());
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
  cleanups.push(() => {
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

describe.skipIf(!hasEtcd)('EtcdConnection with a real etcd', () => {
  it('fails with NoLeader instead of timing out when the quorum is lost', async () => {
    const members = (await TestCluster.start({ engine: 'etcd', count: 3, fastElections: true }))
      .members;
    cleanups.push(() => Promise.all(members.map((member) => member.dispose())));
    const [first, ...others] = members;
    const connection = connect([first?.clientUrl ?? '']);
    await connection.put({ key });
    await Promise.all(others.map((member) => member.kill()));
    await until('the last member notices', async () => {
      const { leader } = await connection.status(first?.clientUrl ?? '');
      return leader === 0n ? true : undefined;
    });
    await expect(connection.put({ key })).rejects.toMatchObject({
      code: 'NoLeader',
      outcome: 'unsent',
    });
    await expect(connection.range({ key })).rejects.toMatchObject({ code: 'NoLeader' });
  });

  it('routes no reads to a hung member, and uses it again after it recovers', inFull, async () => {
    const members = (await TestCluster.start({ engine: 'etcd', count: 3, fastElections: true }))
      .members;
    cleanups.push(() => Promise.all(members.map((member) => member.dispose())));
    const leads = await Promise.all(members.map((member) => member.leads()));
    const hanging = members[leads.indexOf(false)] as TestMember;
    const urls = members.map(({ clientUrl }) => clientUrl);
    // Long timeouts keep a busy machine from being mistaken for a hung member.
    const connection = connect(urls, { attemptTimeoutMs: 30_000, timeoutMs: 30_000 });
    const isHanging = ({ endpoint }: EndpointChannel) => endpoint.url === hanging.clientUrl;
    const asked = vi.spyOn(connection.candidates().find(isHanging) as EndpointChannel, 'unary');
    hanging.signal('SIGSTOP');
    await expect(
      connection.rangeAt(hanging.clientUrl, { key }, { timeoutMs: 300 }),
    ).rejects.toMatchObject({ code: 'Timeout' });
    asked.mockClear();
    await until('the member is probed', async () => {
      await connection.range({ key });
      return asked.mock.results[0];
    });
    await Promise.allSettled(asked.mock.results.map(({ value }) => value));
    for (let i = 0; i < 4; i++) await connection.range({ key });
    const forCallers = asked.mock.calls.filter(
      ([, request]) => !(request as RangeRequest).countOnly,
    );
    expect(forCallers).toEqual([]);
    hanging.signal('SIGCONT');
    await until('it is asked again', () =>
      Promise.resolve(connection.candidates().findIndex(isHanging) === 0 || undefined),
    );
  });

  it('reports NoLeader if the login is impossible because the quorum is lost', inFull, async () => {
    const members = (await TestCluster.start({ engine: 'etcd', count: 2, fastElections: true }))
      .members;
    cleanups.push(() => Promise.all(members.map((member) => member.dispose())));
    const [left, lost] = members as [TestMember, TestMember];
    enableAuth((...args) => etcdctl('--endpoints', left.address, ...args));
    await lost.kill();
    const user = { name: 'root', password: 'secret' };
    const connection = connect([left.clientUrl], { access: new Access({ user }) });
    await until('the other one notices', async () => {
      const { leader } = await connection.status(left.clientUrl);
      return leader === 0n || undefined;
    });
    // Regression: a login timed out while the member was still waiting for its peer.
    await until('a write is rejected immediately', () =>
      connection.put({ key }).catch(({ code }) => (code === 'NoLeader' ? true : undefined)),
    );
  });

  it('writes over new and existing connections while a follower hangs', inFull, async () => {
    const members = (await TestCluster.start({ engine: 'etcd', count: 3, fastElections: true }))
      .members;
    cleanups.push(() => Promise.all(members.map((member) => member.dispose())));
    const leading = await Promise.all(members.map((member) => member.leads()));
    const hanging = members[leading.indexOf(false)] as TestMember;
    const others = members.filter((member) => member !== hanging);
    const urls = [hanging, ...others].map(({ clientUrl }) => clientUrl);
    const old = connect(urls);
    for (const channel of old.candidates()) expect(await channel.ready(30_000)).toBe(true);
    // Waits, because a member that responded recently is assumed to be alive.
    await after(3_100);
    hanging.signal('SIGSTOP');
    await connect(urls).put({ key });
    for (const _ of urls) await old.put({ key });
  });

  it('logs in at the next member if the first one hangs', inFull, async () => {
    const members = await Promise.all([startMember('etcd'), startMember('etcd')]);
    cleanups.push(() => Promise.all(members.map((member) => member.dispose())));
    for (const { address } of members) {
      enableAuth((...args) => etcdctl('--endpoints', address, ...args));
    }
    members[0]?.signal('SIGSTOP');
    for (const ask of ['put', 'range'] as const) {
      const access = new Access({ user: { name: 'root', password: 'secret' } });
      const connection = connect(
        members.map(({ clientUrl }) => clientUrl),
        { access },
      );
      await connection[ask]({ key });
    }
  });

  it('reconnects if a network change has silently dropped the connection', inFull, async () => {
    const link = await SlowLink.open({ roundTripMs: 2, bitsPerSecond: 100_000_000 });
    cleanups.push(() => link.close());
    const etcd = await startMember('etcd');
    cleanups.push(() => etcd.dispose());
    link.leadsTo(etcd.clientUrl);
    // gRPC keepalive alone would take many minutes to notice.
    const connection = connect([link.url], { access: new Access({ keepAliveMs: 3_600_000 }) });
    await connection.put({ key, value: Buffer.from('v') });
    const limits = { timeoutMs: 60_000 };
    link.forget();
    const [{ kvs }, { header }] = await Promise.all([
      connection.range({ key }, limits),
      connection.status(link.url, limits),
    ]);
    expect(kvs[0]?.value.toString()).toBe('v');
    expect(header?.revision).toBe(2);

    // Waits, because a write goes unchecked to a member that responded recently.
    await after(3_100);
    link.forget();
    const put = await connection.put({ key }, limits);
    expect(put.header?.revision).toBe(3);
  });

  it('keeps a connection whose round trip takes more than a second', inFull, async () => {
    const link = await SlowLink.open({ roundTripMs: 1_400, bitsPerSecond: 1_000_000 });
    cleanups.push(() => link.close());
    const etcd = await startMember('etcd');
    cleanups.push(() => etcd.dispose());
    link.leadsTo(etcd.clientUrl);
    const connection = connect([link.url]);
    for (let read = 0; read < 4; read++) await connection.range({ key }, { timeoutMs: 60_000 });
    expect(link.accepted).toBe(1);
  });

  it('extends the timeout while a large value crosses a slow link', inFull, async () => {
    const link = await SlowLink.open({ roundTripMs: 20, bitsPerSecond: 1_000_000 });
    cleanups.push(() => link.close());
    const etcd = await startMember('etcd');
    cleanups.push(() => etcd.dispose());
    link.leadsTo(etcd.clientUrl);
    const connection = await connected(link.url, { timeoutMs: 1_000 });
    const value = Buffer.alloc(250_000, 'x');
    await connection.put({ key, value });
    const { kvs } = await connection.range({ key });
    expect(kvs[0]?.value.equals(value)).toBe(true);
    etcd.signal('SIGSTOP');
    await expect(connection.range({ key })).rejects.toMatchObject({ code: 'Timeout' });
    etcd.signal('SIGCONT');
  });

  it('retries on another member if a learner rejects a call', async () => {
    const voter = await startMember('etcd');
    cleanups.push(() => voter.dispose());
    const learner = await addLearner([voter]);
    cleanups.push(() => learner.dispose());
    const connection = connect([learner.clientUrl, voter.clientUrl]);
    /** Marks all members healthy, so that every other call starts at the learner. */
    const forgive = () => {
      for (const channel of connection.candidates()) connection.report(channel, true);
    };
    for (let i = 0; i < 4; i++) {
      forgive();
      await connection.put({ key });
      forgive();
      await connection.range({ key });
    }
    const { ID } = await connection.leaseGrant({ TTL: 60, ID: 0n });
    for (let i = 0; i < 3; i++) {
      forgive();
      expect(await renewOnce(connection, ID)).toBe(60);
    }
    await expect(connect([learner.clientUrl]).put({ key })).rejects.toMatchObject({
      outcome: 'unsent',
      message: expect.stringMatching(/ is a learner and does not support Put$/),
    });
  });

  it('succeeds with the first call after the server restarted while it was idle', async () => {
    const etcd = await startMember('etcd');
    cleanups.push(() => etcd.dispose());
    const connection = connect([etcd.clientUrl]);
    await connection.put({ key, value: Buffer.from('v') });
    // No call is made while etcd is down.
    await etcd.kill();
    await etcd.start();
    const { kvs } = await connection.range({ key });
    expect(kvs[0]?.value.toString()).toBe('v');
  });

  it('reconnects automatically after a server restart', async () => {
    const etcd = await startMember('etcd');
    cleanups.push(() => etcd.dispose());
    const connection = connect([etcd.clientUrl]);
    await connection.put({ key, value: Buffer.from('v') });
    await etcd.kill();
    await expect(connection.range({ key })).rejects.toMatchObject({ code: 'Unavailable' });
    await etcd.start();
    const read = () => connection.range({ key }).catch(() => undefined);
    const { kvs } = await until('it responds again', read);
    expect(kvs[0]?.value.toString()).toBe('v');
  });
});
