/** No call reaches a member of another cluster. Real etcd counts the calls that it receives. */
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { type AddressInfo, connect, createServer } from 'node:net';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { KVService, MaintenanceService, PutRequest, RangeRequest } from '#proto/etcd/rpc.ts';
import { FaultSet, StepRequest } from '#proto/raftdeck/inspect.ts';
import {
  type ClusterOptions,
  startMember,
  TestCluster,
  type TestMember,
} from '#test/support/cluster.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { Access, type AccessSettings } from './access.ts';
import { ClusterIdentity } from './cluster-identity.ts';
import { EtcdConnection } from './connection.ts';
import { toRemoteError } from './errors.ts';
import { renewOnce } from './lease-keeper.ts';
import { surveyAddresses } from './survey.ts';
import { ETCD, hasEtcd } from './testing/etcd.ts';
import { etcdctl } from './testing/etcdctl.ts';
import { TestFront } from './testing/front.ts';
import { WatchSubscription } from './watch/watch.ts';

const key = Buffer.from('/k');
const FOREIGN = /belongs to another cluster/;
/** Gives a busy machine time to respond to a survey. */
const SLOW = { timeoutMs: 30_000 };

const ctl = (etcd: TestMember, ...args: string[]) =>
  etcdctl('--endpoints', etcd.clientUrl, ...args);
const idOf = (etcd: TestMember) =>
  BigInt(/"cluster_id":(\d+)/.exec(ctl(etcd, 'get', 'x', '-w', 'json'))?.[1] ?? '');

async function start(options: ClusterOptions = {}): Promise<TestMember> {
  const etcd = await startMember('etcd', [], options);
  onTestFinished(() => etcd.dispose());
  return etcd;
}

async function recreate(etcd: TestMember, token: string): Promise<void> {
  await etcd.kill();
  await rm(etcd.dataDir, { recursive: true });
  await etcd.start('--initial-cluster-token', token);
}

function open(urls: string[], clusterId?: bigint, settings: AccessSettings = {}) {
  const access = new Access({ ...SLOW, ...settings });
  const changes: [bigint, bigint | undefined][] = [];
  access.identity = new ClusterIdentity({
    clusterId,
    addresses: () => urls,
    survey: (all) => surveyAddresses(all, access),
    onChange: (...change) => changes.push(change),
  });
  const connection = new EtcdConnection(urls, { access });
  onTestFinished(() => connection.dispose());
  return { connection, changes, identity: access.identity };
}

/** Returns how often the server has received each RPC, from its own metrics. */
async function received({ clientUrl }: TestMember): Promise<Map<string, string>> {
  const text = await (await fetch(`${clientUrl}/metrics`)).text();
  const lines = text.matchAll(/^grpc_server_started_total\{grpc_method="(\w+)".*\} (\d+)$/gm);
  return new Map([...lines].map(([, method = '', count = '']) => [method, count]));
}

async function methodsReceivedDuring(
  etcd: TestMember,
  work: () => Promise<void>,
): Promise<string[]> {
  const before = await received(etcd);
  await work();
  const changed = [...(await received(etcd))].filter(
    ([name, n]) => (before.get(name) ?? '0') !== n,
  );
  return changed.map(([name]) => name).sort();
}

type Call = (c: EtcdConnection, url: string) => Promise<unknown>;
const put = { request: { $case: 'requestPut', value: PutRequest.create({ key }) } } as const;

const CALLS: Record<string, Call> = {
  read: (c) => c.read(KVService.range, RangeRequest.create({ key })),
  write: (c) => c.write(KVService.put, PutRequest.create({ key })),
  range: (c) => c.range({ key }),
  rangeStream: (c) => c.rangeStream({ key }).next(),
  put: (c) => c.put({ key }),
  deleteRange: (c) => c.deleteRange({ key }),
  txn: (c) => c.txn({ success: [put] }),
  pinnedTo: (c) => c.pinnedTo(1n).range({ key }),
  compact: (c) => c.compact({ revision: 1, physical: false }),
  leaseGrant: (c) => c.leaseGrant({ TTL: 60, ID: 0n }),
  leaseRevoke: (c) => c.leaseRevoke(1n),
  leaseTimeToLive: (c) => c.leaseTimeToLive(1n, false),
  // A burst reports no error. Its caller repeats each query that has no response.
  leaseBurst: async (c) => {
    const [first] = await c.leaseBurst(Array(100).fill(1n), 1, new AbortController().signal);
    return first ?? c.leaseTimeToLive(1n, true);
  },
  leases: (c) => c.leases(),
  memberList: (c) => c.memberList(),
  confirmQuorum: (c) => c.confirmQuorum({}),
  memberListAt: (c, url) => c.memberListAt(url),
  memberAdd: (c) => c.memberAdd({ peerURLs: ['http://127.0.0.1:1'], isLearner: true }),
  memberRemove: (c) => c.memberRemove(1n),
  memberUpdate: (c) => c.memberUpdate(1n, []),
  memberPromote: (c) => c.memberPromote(1n),
  moveLeader: (c, url) => c.moveLeader(url, 1n),
  alarms: (c) => c.alarms(),
  alarm: (c) => c.alarm({}),
  status: (c, url) => c.status(url),
  defragment: (c, url) => c.defragment(url),
  rangeAt: (c, url) => c.rangeAt(url, { key }),
  putAt: (c, url) => c.putAt(url, { key }),
  hashKv: (c, url) => c.hashKv(url, 0),
  inspectRaft: (c, url) => c.inspectRaft(url, 0),
  checkOwnServer: (c, url) => c.checkOwnServer(url),
  recordedRequests: (c, url) => c.recordedRequests(url, { reader: 'r', holdMs: 0, from: 0 }, {}),
  clients: (c, url) => c.clients(url, key, {}),
  faults: (c, url) => c.faults(url),
  failureStep: (c, url) => c.failureStep(url, StepRequest.create(), {}),
  setFaults: (c, url) => c.setFaults(url, FaultSet.create()),
  keepAlive: (c) => renewOnce(c, 1n),
  watch: (c) =>
    new Promise((resolve, reject) => {
      const options = { key, rangeEnd: Buffer.alloc(0), startRevision: 0, prevKv: false };
      const watch = new WatchSubscription(c, options, (report) => {
        watch.dispose();
        if (report.kind === 'reconnecting') reject(report.error);
        else resolve(report);
      });
    }),
  snapshot: async (c, url) => {
    const channel = c.openChannel(url);
    await once(channel.serverStream(MaintenanceService.snapshot, {}), 'data')
      .catch((error) => Promise.reject(toRemoteError(error, { endpoint: url, method: 'Snapshot' })))
      .finally(() => channel.dispose());
  },
};

it('the table of calls in this test covers every method of EtcdConnection', () => {
  const methods = Object.getOwnPropertyNames(EtcdConnection.prototype);
  expect(methods.filter((name) => !(name in CALLS))).toEqual(['mayBe']);
});

describe.runIf(hasEtcd)('a connection with an address of another cluster', () => {
  let own: TestMember;
  let other: TestMember;
  beforeAll(async () => {
    [own, other] = await Promise.all([startMember('etcd'), startMember('etcd')]);
  });
  afterAll(() => Promise.all([own?.dispose(), other?.dispose()]));

  it('sends nothing to either cluster while neither has been chosen', async () => {
    const connection = new EtcdConnection([own.clientUrl, other.clientUrl], {
      access: new Access(SLOW),
    });
    onTestFinished(() => connection.dispose());
    await expect(connection.put({ key: Buffer.from('/unchosen') })).rejects.toThrow(
      `${own.address} and ${other.address} belong to different clusters`,
    );
    expect(ctl(own, 'get', '/unchosen') + ctl(other, 'get', '/unchosen')).toBe('');
  });

  it('sends every write to the known cluster, and reports the other address', async () => {
    const { connection, identity, changes } = open([other.clientUrl, own.clientUrl], idOf(own));
    const methods = await methodsReceivedDuring(other, async () => {
      for (let i = 0; i < 8; i++) await connection.put({ key: Buffer.from(`/known/${i}`) });
      await expect(connection.status(other.clientUrl)).rejects.toThrow(FOREIGN);
    });
    expect(methods).toEqual(['Status']);
    expect(ctl(own, 'get', '/known/', '--prefix', '--keys-only').match(/known/g)).toHaveLength(8);
    expect(identity.rejection?.endpoint).toBe(other.address);
    expect(changes).toEqual([]);
  });

  it('does not call another cluster at an address that a member advertises', async () => {
    const { connection } = open([own.clientUrl]);
    await expect(connection.putAt(other.clientUrl, { key })).rejects.toThrow(FOREIGN);
  });

  it('stays with one cluster behind a load balancer that alternates between two', async () => {
    let count = 0;
    const balancer = createServer((socket) => {
      const { port } = new URL((count++ % 2 === 0 ? own : other).clientUrl);
      const upstream = connect(Number(port), '127.0.0.1');
      for (const end of [socket, upstream]) end.on('error', () => {});
      socket.pipe(upstream).pipe(socket);
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void balancer.close());
    await once(balancer, 'listening');
    const url = `http://127.0.0.1:${(balancer.address() as AddressInfo).port}`;
    const { connection, changes } = open([url]);
    await connection.put({ key });
    const second = connection.openChannel(url);
    onTestFinished(() => second.dispose());
    const write = () => second.unary(KVService.put, PutRequest.create({ key }), SLOW);
    await expect(write()).rejects.toThrow(FOREIGN);
    expect((await write()).header?.clusterId).toBe(idOf(own));
    expect(changes).toEqual([[idOf(own), undefined]]);
  });
});

const SERVERS = { installed: hasEtcd ? ETCD : undefined, '3.7': builtEtcd('3.7.4') };

describe.each(Object.entries(SERVERS))('etcd (%s) of another cluster', (_, path) => {
  it.runIf(path && hasEtcd)(
    'receives no call and no password, even while the expected cluster is down',
    async () => {
      const options = { command: [path ?? ''] as const, flags: ['--bcrypt-cost=4'] };
      const [own, other] = await Promise.all([start(options), start(options)]);
      const user = { name: 'root', password: 'secret' };
      const { connection } = open([own.clientUrl, other.clientUrl], idOf(own), { user });
      ctl(other, 'user', 'add', 'root:secret');
      ctl(other, 'auth', 'enable');
      await own.kill();
      const outcomes: Record<string, string> = {};
      const methods = await methodsReceivedDuring(other, async () => {
        const calls = Object.entries(CALLS).map(async ([name, call]) => {
          outcomes[name] = await call(connection, other.clientUrl).then(() => 'sent', String);
        });
        await Promise.all(calls);
      });
      // A stream reports the last address that it tried, which may be the stopped one.
      const isStream = (name: string) => ['watch', 'keepAlive', 'rangeStream'].includes(name);
      for (const [name, outcome] of Object.entries(outcomes)) {
        expect(outcome, name).toMatch(isStream(name) ? /another cluster|refused/ : FOREIGN);
      }
      // Both are anonymous, and are how the server is identified.
      expect(methods.filter((name) => name !== 'Watch')).toEqual(['Status']);
    },
  );

  it.runIf(path && hasEtcd)('is recognized behind a gRPC proxy before any login', async () => {
    const options = { command: [path ?? ''] as const, flags: ['--bcrypt-cost=4'] };
    const [own, other] = await Promise.all([start(options), start(options)]);
    const proxy = await TestFront.grpcProxy([other.clientUrl], options.command);
    onTestFinished(() => proxy.dispose());
    ctl(other, 'user', 'add', 'root:secret');
    ctl(other, 'auth', 'enable');
    const { conflict } = await surveyAddresses([own.clientUrl, proxy.url], new Access(SLOW));
    expect(conflict?.message).toMatch(/belong to different clusters/);
    const user = { name: 'root', password: 'secret' };
    const { connection } = open([own.clientUrl, proxy.url], idOf(own), { user });
    const methods = await methodsReceivedDuring(other, () =>
      expect(connection.putAt(proxy.url, { key })).rejects.toThrow(FOREIGN),
    );
    expect(methods).not.toContain('Authenticate');
  });
});

describe.runIf(hasEtcd)('a cluster that is re-created', () => {
  it('is adopted and reported once, while an operation pinned to the former cluster stops', async () => {
    const etcd = await start();
    const before = idOf(etcd);
    const { connection, changes } = open([etcd.clientUrl], before);
    const pinned = connection.pinnedTo(before);
    await pinned.txn({ success: [put] });
    await recreate(etcd, 'second');
    await expect(pinned.txn({ success: [put] })).rejects.toThrow(/restored or re-created/);
    expect(ctl(etcd, 'get', '/k')).toBe('');
    await Promise.all([connection.put({ key }), connection.range({ key })]);
    expect(changes).toEqual([[idOf(etcd), before]]);
  });

  it('is adopted only when all addresses report the new ID', async () => {
    const members = (await TestCluster.start({ engine: 'etcd', count: 3, fastElections: true }))
      .members;
    onTestFinished(async () => void (await Promise.all(members.map((one) => one.dispose()))));
    const [first, , last] = members as [TestMember, TestMember, TestMember];
    const urls = members.map(({ clientUrl }) => clientUrl);
    const { connection, changes } = open(urls, 1n);
    await last.kill();
    await expect(connection.status(first.clientUrl)).rejects.toThrow(FOREIGN);
    await last.start();
    await Promise.all(urls.map((url) => connection.status(url)));
    expect(changes).toEqual([[idOf(first), 1n]]);
  });

  it('is noticed behind a gRPC proxy, whose connection stays open', async () => {
    const etcd = await start();
    const proxy = await TestFront.grpcProxy([etcd.clientUrl]);
    onTestFinished(() => proxy.dispose());
    const before = idOf(etcd);
    const { connection, changes } = open([proxy.url], before);
    await connection.put({ key });
    await recreate(etcd, 'second');
    await expect.poll(() => connection.range({ key }).then(({ count }) => count)).toBe(0);
    expect(changes).toEqual([[idOf(etcd), before]]);
  });
});

describe.runIf(hasEtcd)('two servers with the same IDs', () => {
  it('are distinguished by their revisions, unlike two addresses of one server', async () => {
    const first = await start();
    const twin = await start({ advertisePeer: async () => first.peerUrl });
    expect(idOf(twin)).toBe(idOf(first));
    ctl(twin, 'put', 'a', 'b');
    const conflictWith = async (url: string) =>
      (await surveyAddresses([first.clientUrl, url], new Access(SLOW))).conflict?.message;
    expect(await conflictWith(twin.clientUrl)).toMatch(/belong to different clusters/);
    expect(await conflictWith(first.clientUrl.replace('127.0.0.1', 'localhost'))).toBeUndefined();
  });
});
