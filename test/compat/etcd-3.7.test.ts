/** Sends the same inputs to our node and to the etcd release that it reports, where older releases behave differently. */
import { Metadata, status as Status } from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ETCD_RELEASE } from '#base/etcd-release.ts';
import { until } from '#base/testing/wait.ts';
import {
  type DowngradeResponse,
  PutRequest,
  RangeRequest_SortTarget,
  type StatusResponse,
} from '#proto/etcd/rpc.ts';
import { EtcdConnection } from '#remote/connection.ts';
import {
  addLearner,
  type ClusterOptions,
  TestCluster,
  type TestMember,
} from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { CURRENT_ETCD, compatSuite } from './support/compat.ts';
import { call, failure, outcome } from './support/grpc.ts';
import { bytes, get, grpcCases, nested, type Op, put } from './support/ops.ts';

async function fetchJson({ clientUrl }: TestMember, path: string, body?: unknown) {
  const init = body ? { method: 'POST', body: JSON.stringify(body) } : {};
  return JSON.parse(await (await fetch(clientUrl + path, init)).text());
}

const inside = (levels: number, op: Op): Op =>
  levels === 0 ? op : nested({ success: [inside(levels - 1, op)] });

compatSuite(
  'behaviour that changed up to etcd 3.7',
  [],
  (compat) => {
    compat('reports the versions in Status, /version and Downgrade', async (target) => {
      const { maintenance } = target.clients;
      const status = await until('the storage version is set', async () => {
        const found = await call<StatusResponse>((...rest) => maintenance.status({}, ...rest));
        return found.storageVersion === '3.7.0' ? found : undefined;
      });
      const downgrade = (action: 0 | 2, version: string) =>
        call<DowngradeResponse>((...rest) => maintenance.downgrade({ action, version }, ...rest));
      const { version, storageVersion, dbSizeQuota, downgradeInfo } = status;
      return [
        { version, storageVersion, dbSizeQuota, downgradeInfo },
        await fetchJson(target, '/version'),
        (await downgrade(2, '')).version,
        await failure(downgrade(0, '3.5')),
        await failure(downgrade(0, 'old')),
      ];
    });

    compat('serves the Raft status and memory statistics at /debug/vars', async (target) => {
      const vars = await fetchJson(target, '/debug/vars');
      const { id, lead, vote, raftState, progress } = vars['raft.status'];
      expect([lead, vote]).toEqual([id, id]);
      expect(vars.memstats.HeapAlloc).toBeGreaterThan(0);
      expect(vars.file_descriptor_limit).toBeGreaterThan(0);
      return [raftState, progress[id].state];
    });

    grpcCases(compat)('accepts transactions nested up to 127 levels deep', async (clients) => {
      const responses: unknown[] = [];
      for (const levels of [32, 33, 60, 127, 128, 400]) {
        for (const op of [put('deep', `${levels}`), get('deep')]) {
          responses.push(await outcome(clients.txn({ success: [inside(levels, op)] })));
        }
      }
      expect((await clients.range({ key: bytes('deep') })).kvs[0]?.value.toString()).toBe('127');
      return responses;
    });

    compat('accepts a transaction nested 127 levels deep as JSON', async (target) => {
      let txn: unknown = { success: [{ request_put: { key: 'ag==' } }] };
      for (let i = 0; i < 127; i++) txn = { success: [{ request_txn: txn }] };
      const { succeeded } = await fetchJson(target, '/v3/kv/txn', txn);
      expect(succeeded).toBe(true);
    });

    compat('keeps the hash of a revision after compacting to it', async ({ clients }) => {
      const hashAt = async (revision: number) => {
        const { hash, compactRevision, hashRevision } = await clients.hashKv(revision);
        return { hash, compactRevision, hashRevision };
      };
      const hashes = new Map<number, unknown>();
      for (let round = 0; round < 3; round++) {
        for (const value of ['1', '2', '3']) await clients.set('k', value);
        await clients.set(`once/${round}`, 'x');
        await clients.deleteRange({ key: bytes(`once/${round - 1}`) });
        const revision = await clients.revision();
        hashes.set(revision, await hashAt(revision));
        await clients.compact(revision, true);
        for (const [at, before] of hashes) await expect.poll(() => hashAt(at)).toEqual(before);
      }
      return [...hashes, await hashAt(0)];
    });

    compat(
      'omits the lease in a keys-only range, unless it is sorted by value',
      async ({ clients }) => {
        await clients.grant(5n, 600);
        const key = bytes('leased');
        const { header } = await clients.put({ key, lease: 5n });
        await clients.set('later', '');
        const { KEY, MOD, VALUE } = RangeRequest_SortTarget;
        const rangeEnd = bytes('leasee');
        for (const scope of [{}, { rangeEnd }, { rangeEnd, revision: header?.revision ?? 0 }]) {
          const lease = async (sortTarget: RangeRequest_SortTarget) =>
            (await clients.range({ key, ...scope, keysOnly: true, sortTarget })).kvs[0]?.lease;
          expect([await lease(KEY), await lease(MOD), await lease(VALUE)]).toEqual([0n, 0n, 5n]);
        }
      },
    );

    compat(
      'the app enables its workaround for keys-only ranges without leases',
      async ({ clientUrl }) => {
        const connection = new EtcdConnection([clientUrl]);
        onTestFinished(() => connection.dispose());
        // A version that cannot be read in time counts as any version.
        await expect
          .poll(() => connection.mayBe('keysOnlyLoadsValues'), { timeout: 30_000 })
          .toBe(false);
        expect(await connection.mayBe('keysOnlyWithoutLease')).toBe(true);
      },
    );
  },
  { withInstalled: false },
);

const SERVERS: [string, ClusterOptions][] = [['Raftdeck', {}]];
if (CURRENT_ETCD !== undefined) {
  SERVERS.push([`etcd ${ETCD_RELEASE}`, { engine: 'etcd', command: [CURRENT_ETCD] }]);
}

async function start(options: ClusterOptions): Promise<TestCluster> {
  const cluster = await TestCluster.start(options);
  onTestFinished(() => cluster.dispose());
  return cluster;
}

describe.each(SERVERS)('members of %s', inFull, (_, options) => {
  it('a learner rejects a put with the status that makes a current client try the next endpoint', async () => {
    const learner = await addLearner((await start(options)).members, options);
    onTestFinished(() => learner.dispose());
    const metadata = new Metadata();
    metadata.set('client-api-version', '3.7');
    const request = PutRequest.fromPartial({ key: bytes('a') });
    const refused = call((_, limits, done) =>
      learner.clients.kv.put(request, metadata, limits, done),
    );
    expect(await failure(refused)).toEqual({
      code: Status.FAILED_PRECONDITION,
      message: 'etcdserver: rpc not supported for learner',
    });
  });

  it('a member can be added while one of four is down', async () => {
    const cluster = await start({ ...options, count: 4, fastElections: true });
    const leader = await cluster.leader();
    await cluster.others(leader)[0]?.kill();
    const request = { peerURLs: [`${leader.peerUrl.replace('http:', 'https:')}`], isLearner: true };
    const add = () => call((...rest) => leader.clients.cluster.memberAdd(request, ...rest));
    // The other members count once they have been connected for five election timeouts.
    await until('the member is added', () => add().then(Boolean, () => undefined));
  });
});
