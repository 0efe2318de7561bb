import { Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { LeaseKeepAliveResponse } from '#proto/etcd/rpc.ts';
import { type Engine, TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { etcdWanted, NOT_COMPARED, raftdeckWanted } from './support/compat.ts';
import { failure, type GrpcClients, type GrpcFailure, WatchCall } from './support/grpc.ts';
import { bytes } from './support/ops.ts';

const NO_LEADER: GrpcFailure = { code: status.UNAVAILABLE, message: 'etcdserver: no leader' };
const TIMED_OUT: GrpcFailure = {
  code: status.UNAVAILABLE,
  message: 'etcdserver: request timed out',
};
const REQUIRE_LEADER = { hasleader: 'true' };

/** A KeepAlive stream and its final status. */
class KeepAlive {
  readonly responses: LeaseKeepAliveResponse[] = [];
  readonly ended: Promise<GrpcFailure>;
  readonly send: (ID: bigint) => void;
  readonly close: () => void;

  constructor(clients: GrpcClients, required: boolean) {
    const metadata = new Metadata();
    if (required) metadata.set('hasleader', 'true');
    const stream = clients.lease.leaseKeepAlive(metadata);
    stream.on('data', (response: LeaseKeepAliveResponse) => this.responses.push(response));
    stream.on('error', () => {});
    this.ended = new Promise((resolve) =>
      stream.on('status', ({ code, details }) => resolve({ code, message: details })),
    );
    this.send = (ID) => void stream.write({ ID });
    this.close = () => stream.cancel();
  }
}

/** Sends a put with this metadata and returns its error status. */
function putFailure(clients: GrpcClients, metadata: Record<string, string>): Promise<GrpcFailure> {
  const sent = new Metadata();
  for (const [name, value] of Object.entries(metadata)) sent.set(name, value);
  const request = {
    key: bytes('nl/put'),
    value: bytes(''),
    lease: 0n,
    prevKv: false,
    ignoreValue: false,
    ignoreLease: false,
  };
  return failure(
    new Promise<void>((resolve, reject) => {
      const done = (error: ServiceError | null) => (error ? reject(error) : resolve());
      clients.kv.put(request, sent, { deadline: Date.now() + 15_000 }, done);
    }),
  );
}

/** Returns what a member's clients see after the other two members are killed. */
async function withoutQuorum(kind: Engine): Promise<unknown> {
  const cluster = await TestCluster.start({ engine: kind, count: 3, fastElections: true });
  try {
    const alone = cluster.at(0);
    const others = cluster.others(alone);
    const { clients } = alone;
    await clients.set('nl/a', '1');
    const bound = new WatchCall(clients, REQUIRE_LEADER);
    const free = new WatchCall(clients);
    const other = new WatchCall(clients, { hasleader: 'no' });
    for (const watch of [bound, free, other]) watch.create({ key: bytes('nl/a') });
    for (const watch of [bound, free, other]) await watch.responses(1);
    const keepAlive = new KeepAlive(clients, true);
    await clients.grant(7301n, 600);
    keepAlive.send(7301n);
    await until('a renewal', () => keepAlive.responses.length === 1);

    for (const member of others) await member.kill();
    const ended = [await bound.ended, await keepAlive.ended];
    expect(ended).toEqual([NO_LEADER, NO_LEADER]);
    const late = new WatchCall(clients, REQUIRE_LEADER);
    late.create({ key: bytes('nl/a') });
    const responses = [
      await late.ended,
      await putFailure(clients, REQUIRE_LEADER),
      // Serializable reads still work, as do streams that do not require a leader.
      (await clients.range({ key: bytes('nl/a'), serializable: true })).count,
    ];
    expect(responses.slice(0, 2)).toEqual([NO_LEADER, NO_LEADER]);
    // etcd's error for a put that times out without a leader varies by version.
    const timedOut = await putFailure(clients, {});
    if (kind === 'raftdeck') expect(timedOut).toEqual(TIMED_OUT);

    for (const member of others) member.run();
    await until('a put again', () =>
      clients.set('nl/a', '2').then(
        () => true,
        () => undefined,
      ),
    );
    const events = [await free.events(1), await other.events(1)];
    free.close();
    other.close();
    return [ended, responses, events.map(([event]) => `${event?.kv?.value}`)];
  } finally {
    await cluster.dispose();
  }
}

test.runIf(raftdeckWanted)(
  'streams that require a leader fail when the member has none',
  inFull,
  async ({ skip }) => {
    const both = [withoutQuorum('raftdeck'), ...(etcdWanted ? [withoutQuorum('etcd')] : [])];
    // Waits for both, so that a failure of one does not leave the other running.
    await Promise.allSettled(both);
    const [ours, theirs] = await Promise.all(both);
    skip(!etcdWanted, NOT_COMPARED);
    expect(ours).toEqual(theirs);
  },
);
