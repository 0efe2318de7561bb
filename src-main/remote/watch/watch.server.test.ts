import { cp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type handleBidiStreamingCall,
  type handleUnaryCall,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
} from '@grpc/grpc-js';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { prefixEnd } from '#base/bytes.ts';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { expectToCross } from '#base/testing/thresholds.ts';
import { until } from '#base/testing/wait.ts';
import { type AuthenticateRequest, AuthenticateResponse, AuthService } from '#proto/etcd/auth.ts';
import { Event, type KeyValue } from '#proto/etcd/kv.ts';
import {
  KVService,
  type RangeRequest,
  RangeResponse,
  ResponseHeader,
  type WatchRequest,
  WatchResponse,
  WatchService,
} from '#proto/etcd/rpc.ts';
import { addLearner, startMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { Access } from '../access.ts';
import { EtcdConnection } from '../connection.ts';
import { hasEtcd } from '../testing/etcd.ts';
import { WatchSubscription } from './watch.ts';
import type { WatchReport } from './watch-types.ts';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

const prefix = Buffer.from('k/');

function watch(connection: EtcdConnection, options: { startRevision?: number } = {}) {
  const reports: WatchReport[] = [];
  const subscription = new WatchSubscription(
    connection,
    {
      key: prefix,
      rangeEnd: prefixEnd(prefix),
      startRevision: options.startRevision ?? 0,
      prevKv: true,
    },
    (report) => reports.push(report),
  );
  cleanups.push(() => subscription.dispose());
  return { reports, subscription };
}

function connect(endpoint: string | string[], access = new Access()): EtcdConnection {
  const connection = new EtcdConnection([endpoint].flat(), { access });
  cleanups.push(() => connection.dispose());
  return connection;
}

function eventsOf(reports: WatchReport[]): Event[] {
  return reports.flatMap((report) => (report.kind === 'events' ? report.events : []));
}

const kinds = (reports: WatchReport[]) => reports.map((report) => report.kind);
const opened = (reports: WatchReport[], times = 1) =>
  until(
    `the watch is opened ${times} times`,
    () => kinds(reports).filter((kind) => kind === 'opened').length >= times,
  );

describe.skipIf(!hasEtcd)('WatchSubscription with a real etcd', () => {
  it('reports a compaction and resumes at the compact revision', async () => {
    const etcd = await startMember('etcd');
    cleanups.push(() => etcd.dispose());
    const connection = connect(etcd.clientUrl);
    for (let i = 0; i < 10; i++) await connection.put({ key: Buffer.from('k/a') });
    await connection.compact({ revision: 8, physical: true });
    const { reports } = watch(connection, { startRevision: 2 });
    await opened(reports);
    await until('the rest came', () => eventsOf(reports).length >= 4);
    expect(reports.filter(({ kind }) => kind === 'compacted')).toMatchObject([
      { compactRevision: 8 },
    ]);
    expect(eventsOf(reports).map((event) => event.kv?.modRevision)).toEqual([8, 9, 10, 11]);
  });

  it('reports a restore to an older revision, and resumes from there', async () => {
    const etcd = await startMember('etcd');
    cleanups.push(() => etcd.dispose());
    const connection = connect(etcd.clientUrl);
    const put = () => connection.put({ key: Buffer.from('k/a') });
    await put();
    await etcd.kill();
    const older = join(etcd.dir, 'older');
    await cp(etcd.dataDir, older, { recursive: true });
    await etcd.start();
    for (let i = 0; i < 20; i++) await put();
    const { reports } = watch(connection);
    await opened(reports);
    await etcd.kill();
    await rm(etcd.dataDir, { recursive: true });
    await rename(older, etcd.dataDir);
    await etcd.start();
    await opened(reports, 2);
    await connect(etcd.clientUrl).put({ key: Buffer.from('k/new') });
    await until('the event came', () => eventsOf(reports).length > 0);
    expect(eventsOf(reports)[0]?.kv?.key.toString()).toBe('k/new');
    expect(reports).toContainEqual({ kind: 'replaced', revision: 2 });
  });

  it('opens on a voting member instead of a learner', async () => {
    const voter = await startMember('etcd');
    cleanups.push(() => voter.dispose());
    const learner = await addLearner([voter]);
    cleanups.push(() => learner.dispose());
    const connection = connect([learner.clientUrl, voter.clientUrl]);
    const watches = [watch(connection), watch(connection)];
    for (const { reports } of watches) {
      await opened(reports);
      expect(kinds(reports)).toEqual(['opened']);
    }
  });

  it('applies backpressure while paused, and loses no events', inFull, async () => {
    const etcd = await startMember('etcd');
    cleanups.push(() => etcd.dispose());
    const connection = connect(etcd.clientUrl);
    const { reports, subscription } = watch(connection);
    await opened(reports);
    subscription.pause();
    const value = Buffer.alloc(64 * 1024, 1);
    for (let i = 0; i < 300; i++) await connection.put({ key: Buffer.from(`k/${i}`), value });
    // Events that the stream had buffered may have arrived. The rest wait on the server.
    expect(eventsOf(reports).length).toBeLessThan(250);
    subscription.resume();
    await until('all came', () => eventsOf(reports).length >= 300);
    const names = eventsOf(reports).map((event) => event.kv?.key.toString());
    expect(names).toEqual(Array.from({ length: 300 }, (_, i) => `k/${i}`));
  });

  it('delivers all events of a large transaction with one revision', async () => {
    const etcd = await startMember('etcd');
    cleanups.push(() => etcd.dispose());
    const connection = connect(etcd.clientUrl);
    const { reports } = watch(connection, { startRevision: 1 });
    await opened(reports);
    const ops = Array.from({ length: 100 }, (_, i) => ({
      request: {
        $case: 'requestPut' as const,
        value: {
          key: Buffer.from(`k/${String(i).padStart(3, '0')}`),
          value: Buffer.alloc(10_000),
          lease: 0n,
          prevKv: false,
          ignoreValue: false,
          ignoreLease: false,
        },
      },
    }));
    await connection.txn({ success: ops });
    await until('all came', () => eventsOf(reports).length >= 100);
    expect(new Set(eventsOf(reports).map((event) => event.kv?.modRevision)).size).toBe(1);
    expect(eventsOf(reports).length).toBe(100);
  });
});

type WatchCall = ServerDuplexStream<WatchRequest, WatchResponse>;

/** Starts a watch server that runs one script per stream and reports `store.revision`. */
async function scriptedServer(...scripts: ((call: WatchCall, request: WatchRequest) => void)[]) {
  const requests: WatchRequest[] = [];
  const server = new Server();
  const store = { revision: 0, kvs: [] as KeyValue[] };
  const signIns = { count: 0 };
  server.addService(
    { range: KVService.range },
    {
      range: ((_call, callback) => {
        const header = { ...ResponseHeader.create(), revision: store.revision };
        callback(null, {
          ...RangeResponse.create(),
          header,
          kvs: store.kvs,
          count: store.kvs.length,
        });
      }) satisfies handleUnaryCall<RangeRequest, RangeResponse>,
    },
  );
  server.addService(
    { authenticate: AuthService.authenticate },
    {
      authenticate: ((_call, callback) => {
        signIns.count += 1;
        callback(null, { ...AuthenticateResponse.create(), token: `t${signIns.count}` });
      }) satisfies handleUnaryCall<AuthenticateRequest, AuthenticateResponse>,
    },
  );
  const onWatch: handleBidiStreamingCall<WatchRequest, WatchResponse> = (call) => {
    call.on('error', () => {});
    call.on('data', (request: WatchRequest) => {
      // A client that is going to log in first identifies the server with an anonymous watch.
      const { requestUnion: union } = request;
      if (union?.$case !== 'createRequest' || !union.value.key.equals(prefix)) return;
      // This is the probe of a silent stream.
      if (union.value.filters.length > 0) {
        call.write(response({ created: true, canceled: true, watchId: -1 }, 0));
        return;
      }
      requests.push(request);
      scripts[requests.length - 1]?.(call, request);
    });
  };
  server.addService(WatchService, { watch: onWatch });
  const port = await new Promise<number>((resolve) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_, bound) =>
      resolve(bound),
    );
  });
  cleanups.push(() => server.forceShutdown());
  return { endpoint: `127.0.0.1:${port}`, requests, store, signIns };
}

function response(part: Partial<WatchResponse>, revision: number): WatchResponse {
  const header = { clusterId: 1n, memberId: 1n, revision, raftTerm: 1 };
  return { ...WatchResponse.create(), header, ...part };
}

function event(name: string, modRevision: number): Event {
  const kv = {
    key: Buffer.from(name),
    value: Buffer.alloc(0),
    createRevision: modRevision,
    modRevision,
    version: 1,
    lease: 0n,
  };
  return { ...Event.create(), kv };
}

describe('WatchSubscription', () => {
  it('resumes within a revision that a broken stream delivered only in part', async () => {
    const { endpoint, requests, store } = await scriptedServer(
      (call) => {
        call.write(response({ created: true }, 4));
        const events = [event('a', 5), event('b', 6)];
        call.write(response({ events, fragment: true }, 7));
        // The rest of revision 6 never arrives.
        setImmediate(() => call.emit('error', Object.assign(new Error('gone'), { code: 14 })));
      },
      (call) => {
        call.write(response({ created: true }, 7));
        const events = [event('b', 6), event('c', 6), event('d', 7)];
        call.write(response({ events }, 7));
      },
    );
    store.kvs = [event('b', 6).kv as KeyValue];
    const { reports } = watch(connect(endpoint));
    await until('all came', () => eventsOf(reports).length >= 4);
    expect(eventsOf(reports).map((e) => e.kv?.key.toString())).toEqual(['a', 'b', 'c', 'd']);
    const again = requests[1]?.requestUnion;
    expect(again?.$case === 'createRequest' && again.value.startRevision).toBe(6);
  });

  it('requests fragments only after an oversized response, and fails if they do not help', async () => {
    expectToCross('watch: oversized response');
    const oversized = (call: ServerDuplexStream<WatchRequest, WatchResponse>) => {
      call.write(response({ created: true }, 4));
      const error = new Error('trying to send message larger than max');
      setImmediate(() => call.emit('error', Object.assign(error, { code: 8 })));
    };
    const { endpoint, requests } = await scriptedServer(oversized, oversized);
    const { reports } = watch(connect(endpoint), { startRevision: 2 });
    await until('the watch failed', () => kinds(reports).includes('failed'));
    expect(requests.map(({ requestUnion }) => requestUnion?.value)).toMatchObject([
      { fragment: false, startRevision: 2 },
      { fragment: true, startRevision: 2 },
    ]);
  });

  it('resumes after the last progress notification', async () => {
    const { endpoint, requests } = await scriptedServer(
      (call) => {
        call.write(response({ created: true }, 4));
        call.write(response({}, 90));
        setImmediate(() => call.emit('error', Object.assign(new Error('gone'), { code: 14 })));
      },
      (call) => call.write(response({ created: true }, 95)),
    );
    const { reports } = watch(connect(endpoint));
    await opened(reports, 2);
    const again = requests[1]?.requestUnion;
    expect(again?.$case === 'createRequest' && again.value.startRevision).toBe(91);
  });

  it('delivers an event that arrives after progress has passed it', async () => {
    const { endpoint } = await scriptedServer((call) => {
      call.write(response({ created: true }, 4));
      call.write(response({}, 90));
      call.write(response({ events: [event('late', 7)] }, 90));
    });
    const { reports } = watch(connect(endpoint));
    await until('the event came', () => eventsOf(reports).length > 0);
  });

  it("starts at the current revision if kine's cached revision lags", async () => {
    const { endpoint, requests } = await scriptedServer(
      (call) => call.write(response({ created: true }, 14)),
      (call) => {
        call.write(response({ created: true }, 20));
        call.write(response({ events: [event('earlier', 20), event('later', 21)] }, 21));
      },
    );
    const connection = connect(endpoint);
    vi.spyOn(connection, 'isKine', 'get').mockReturnValue(true);
    const { reports } = watch(connection);
    await opened(reports);
    expect(reports[0]).toMatchObject({ kind: 'opened', revision: 20, nextRevision: 21 });
    expect(requests[1]?.requestUnion?.value).toMatchObject({ startRevision: 15 });
    await until('an event arrives', () => eventsOf(reports).length > 0);
    expect(eventsOf(reports).map((e) => e.kv?.key.toString())).toEqual(['later']);
  });

  it("fails with the server's reason if the server cancels the watch", async () => {
    const { endpoint, requests } = await scriptedServer((call) => {
      const cancelReason = 'rpc error: permission denied';
      call.write(response({ created: true, canceled: true, cancelReason }, 4));
    });
    const { reports } = watch(connect(endpoint));
    await until('it failed', () => kinds(reports).includes('failed'));
    expect(reports).toEqual([{ kind: 'failed', error: 'rpc error: permission denied' }]);
    expect(requests).toHaveLength(1);
  });

  it('does not mistake a lagging member for a restored store', async () => {
    const { endpoint, store } = await scriptedServer((call) => {
      call.write(response({ created: true }, 4));
      call.write(response({ events: [event('a', 90)] }, 90));
    });
    store.revision = 95;
    const { reports } = watch(connect(endpoint), { startRevision: 90 });
    await until('the event came', () => eventsOf(reports).length > 0);
    expect(kinds(reports)).toEqual(['opened', 'events']);
  });

  it('reports a replaced cluster if the cluster ID changes', async () => {
    const { endpoint } = await scriptedServer(
      (call) => {
        call.write(response({ created: true }, 4));
        setImmediate(() => call.emit('error', Object.assign(new Error('gone'), { code: 14 })));
      },
      (call) => {
        const header = { clusterId: 2n, memberId: 1n, revision: 70, raftTerm: 1 };
        call.write({ ...response({ created: true }, 70), header });
      },
      (call) => call.write(response({ created: true }, 70)),
    );
    const { reports } = watch(connect(endpoint));
    await until('the notification', () => kinds(reports).includes('replaced'));
    expect(reports).toContainEqual({ kind: 'replaced', revision: 70 });
  });

  it.each([
    'rpc error: code = Unauthenticated desc = etcdserver: invalid auth token',
    // etcd 3.5.0 to 3.5.5 report an invalid token like this.
    'rpc error: code = PermissionDenied desc = etcdserver: permission denied',
  ])('logs in again after "%s"', async (cancelReason) => {
    const tokens: unknown[] = [];
    const refuse = (call: WatchCall) => {
      tokens.push(...call.metadata.get('token'));
      call.write(response({ created: true, canceled: true, cancelReason }, 4));
    };
    const { endpoint } = await scriptedServer(refuse, (call) => {
      tokens.push(...call.metadata.get('token'));
      call.write(response({ created: true }, 4));
    });
    const access = new Access({ user: { name: 'a', password: 'b' } });
    const { reports } = watch(connect(endpoint, access));
    await opened(reports);
    expect(kinds(reports)).toEqual(['opened']);
    expect(tokens).toEqual(['t1', 't2']);
  });

  it('fails if permission is still denied after a second login', async () => {
    const cancelReason = 'etcdserver: permission denied';
    const refuse = (call: WatchCall) =>
      call.write(response({ created: true, canceled: true, cancelReason }, 4));
    const { endpoint, signIns } = await scriptedServer(refuse, refuse, refuse);
    const access = new Access({ user: { name: 'a', password: 'b' } });
    const { reports } = watch(connect(endpoint, access));
    await until('it failed', () => kinds(reports).includes('failed'));
    expect(signIns.count).toBe(2);
  });

  it('keeps reconnecting while the endpoint is unreachable', async () => {
    const { reports } = watch(connect(await closedEndpoint()));
    await until(
      'it tried twice',
      () => kinds(reports).filter((kind) => kind === 'reconnecting').length >= 2,
    );
    expect(kinds(reports)).not.toContain('failed');
  });

  it('cancels its stream on dispose(), and ignores an event that the server still sends', async () => {
    const calls: WatchCall[] = [];
    const accept = (call: WatchCall) => {
      calls.push(call);
      call.write(response({ created: true }, 4));
    };
    const connection = connect((await scriptedServer(accept, accept)).endpoint);
    const { reports, subscription } = watch(connection);
    await opened(reports);
    const control = watch(connection);
    await opened(control.reports);
    subscription.dispose();
    subscription.dispose();
    // Both streams share a connection, so the control watch receives its event last.
    for (const call of calls) call.write(response({ events: [event('a', 5)] }, 5));
    await until('the control watch has the event', () => eventsOf(control.reports).length > 0);
    expect(kinds(reports)).toEqual(['opened']);
    await until('the stream is cancelled', () => calls[0]?.cancelled === true);
    expect(kinds(reports)).toEqual(['opened']);
  });
});
