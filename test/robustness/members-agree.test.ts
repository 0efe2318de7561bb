import { expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { until } from '#base/testing/wait.ts';
import { type GrpcClients, outcome, WatchCall } from '../compat/support/grpc.ts';
import { bytes, del, get, nested, type Op, put, versionIs } from '../compat/support/ops.ts';
import { inFull } from '../support/full.ts';
import { threeNodes } from '../support/temporary.ts';

const WHOLE = { key: Buffer.of(0), rangeEnd: Buffer.of(0) };
const ROUNDS = 400;

/** Returns everything that a client can read from one member's local state. */
async function stateOf(clients: GrpcClients, from: number, head: number) {
  const revisions = [];
  for (let revision = from; revision <= head; revision += 7) {
    revisions.push((await clients.range({ ...WHOLE, revision, serializable: true })).kvs);
  }
  const watch = new WatchCall(clients);
  const value = { ...WHOLE, startRevision: from, prevKv: true };
  watch.send({ requestUnion: { $case: 'createRequest', value } });
  await until('all history', () => {
    const last = watch.received.at(-1)?.events.at(-1)?.kv?.modRevision ?? 0;
    return last >= head || undefined;
  });
  watch.close();
  const events = watch.received.flatMap((response) => response.events);
  const { leases } = await new Promise<{ leases: { ID: bigint }[] }>((resolve, reject) =>
    clients.lease.leaseLeases({}, (error, response) => (error ? reject(error) : resolve(response))),
  );
  const { kvs, count } = await clients.range({ ...WHOLE, serializable: true });
  return { revisions, events, leases, kvs, count };
}

test(
  'members have identical state after random concurrent requests, including failed ones',
  inFull,
  async () => {
    const members = await threeNodes();
    const random = seededRandom(20261123);
    const pick = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
    const key = () => pick(['a', 'b', 'c', 'd', 'e', 'f']);
    const lease = () => pick([0n, 0n, 9001n, 9002n, 9003n]);
    let head = await (members[0] as GrpcClients).revision();
    let compacted = 0;

    const op = (depth: number): Op => {
      switch (random.below(depth > 1 ? 4 : 5)) {
        case 0:
          return put(key(), String(random.below(9)), { lease: lease(), prevKv: true });
        case 1:
          return put(key(), '', { ignoreValue: true });
        case 2:
          return del(key(), pick(['', '', 'e', '\0']), true);
        case 3:
          // The revision is sometimes compacted and sometimes in the future.
          return get(key(), 'z', { revision: pick([0, head, head - 3, compacted - 1, head + 2]) });
        default:
          return nested(txn(depth + 1));
      }
    };
    const txn = (depth: number) => ({
      compare: [versionIs(key(), random.below(3))],
      success: Array.from({ length: random.below(4) }, () => op(depth)),
      failure: Array.from({ length: random.below(3) }, () => op(depth)),
    });
    const request = (clients: GrpcClients): Promise<unknown> => {
      switch (random.below(8)) {
        case 0:
          return clients.grant(pick([9001n, 9002n, 9003n]), 600);
        case 1:
          return clients.revoke(pick([9001n, 9002n, 9003n]));
        case 2:
          return clients.put({ key: bytes(key()), value: bytes('p'), lease: lease() });
        case 3:
          compacted = Math.max(compacted, head - 20);
          return clients.compact(pick([compacted, compacted, compacted - 1, head + 50]));
        default:
          return clients.txn(txn(0));
      }
    };

    const failures = new Map<string, number>();
    for (let round = 0; round < ROUNDS; round++) {
      const clients = pick(members);
      // Sends concurrent requests through different members, so that only the log determines their order.
      const responses = await Promise.all(
        [clients, pick(members)].map((to) => outcome(request(to))),
      );
      for (const response of responses as { header?: { revision: number }; message?: string }[]) {
        if (response.message)
          failures.set(response.message, (failures.get(response.message) ?? 0) + 1);
        head = Math.max(head, response.header?.revision ?? 0);
      }
    }
    for (const message of [
      'etcdserver: mvcc: required revision has been compacted',
      'etcdserver: mvcc: required revision is a future revision',
      'etcdserver: key not found',
      'etcdserver: requested lease not found',
      'etcdserver: duplicate key given in txn request',
    ]) {
      expect(failures.get(message), message).toBeGreaterThan(0);
    }

    // A linearizable read brings each member up to date.
    const heads = [];
    for (const clients of members) heads.push(await clients.revision());
    expect(new Set(heads)).toEqual(new Set([head]));
    const states = [];
    for (const member of members) states.push(await stateOf(member, compacted, head));
    expect(states[0]?.events.length).toBeGreaterThan(20);
    expect(states[1]).toEqual(states[0]);
    expect(states[2]).toEqual(states[0]);
  },
);
