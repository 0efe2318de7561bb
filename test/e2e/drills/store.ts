/** Stages drills on one etcd, and reads its keys. */
import { prefixEnd } from '#base/bytes.ts';
import { RequestOp } from '#proto/etcd/rpc.ts';
import { inParallel } from '#services/shared/parallel.ts';
import type { TestClient } from '../../support/client.ts';
import { type Drill, HEARTBEATS, type Request, type Write } from './accident.ts';
import { TeamLog } from './model.ts';

export interface Store {
  name: string;
  /** The heartbeats after the accidents. */
  revisions: number;
  ballastMib: number;
}

/** They are on either side of History's thresholds. */
export const STORES: readonly Store[] = [
  { name: 'short history', revisions: 200, ballastMib: 0 },
  { name: 'long history', revisions: 14_000, ballastMib: 0 },
  { name: 'large database', revisions: 5_000, ballastMib: 200 },
  { name: 'busy history', revisions: 72_000, ballastMib: 0 },
];

const KEYS_PER_REQUEST = 100;
const PUTS_IN_FLIGHT = 128;

export async function stage(
  client: TestClient,
  store: Store,
  drills: readonly Drill[],
): Promise<Map<Drill, TeamLog>> {
  const beat = (count: number) =>
    inParallel([...Array(count).keys()], PUTS_IN_FLIGHT, async (i) => {
      await client.put(`${HEARTBEATS}${i % 20}`, String(i));
    });
  const logs = new Map(drills.map((drill) => [drill, new TeamLog()]));
  const write = async (drill: Drill, request: Request, isAccident = false) =>
    logs.get(drill)?.add(await send(client, request), request, isAccident);
  const create = async (drill: Drill, age: keyof Drill['keys']) => {
    for (const request of batchesOf(drill.keys[age])) await write(drill, request);
  };
  for (let i = 0; i < store.ballastMib; i++) await client.put(`~ballast/${i}`, 'x'.repeat(2 ** 20));
  const catalogue = Array.from({ length: 2_000 }, (_, i) => ({
    key: `/catalogue/${i}`,
    value: 'item',
  }));
  for (const request of batchesOf(catalogue)) await send(client, request);
  for (const drill of drills) await create(drill, 'old');
  await client.compact(await send(client, []));
  await beat(1_500);
  for (const drill of drills) await create(drill, 'recent');
  await beat(1_000);
  for (const drill of drills) {
    await create(drill, 'new');
    for (const request of drill.past) {
      await write(drill, request);
      await beat(drill.routinePause);
    }
    for (const [i, request] of drill.accident.entries()) {
      if (i > 0 && i % drill.batchSize === 0) await beat(drill.pause);
      await write(drill, request, true);
    }
    for (const request of drill.future) {
      await beat(drill.routinePause);
      await write(drill, request);
    }
  }
  await beat(store.revisions);
  return logs;
}

function batchesOf(writes: readonly Write[]): Request[] {
  return Array.from({ length: Math.ceil(writes.length / KEYS_PER_REQUEST) }, (_, i) =>
    writes.slice(i * KEYS_PER_REQUEST, (i + 1) * KEYS_PER_REQUEST),
  );
}

/** Returns all keys with their values. The ballast has its revision instead. */
export async function readStore(client: TestClient): Promise<Map<string, string>> {
  const [first, ballast] = [Buffer.of(0), Buffer.from('~')];
  const ranges = [
    { key: first, rangeEnd: ballast },
    { key: ballast, rangeEnd: first, keysOnly: true },
  ];
  const success = ranges.map((value) =>
    RequestOp.fromPartial({ request: { $case: 'requestRange', value } }),
  );
  const { responses } = await client.txn({ success });
  const rows = responses.flatMap(({ response }) =>
    response?.$case === 'responseRange' ? response.value.kvs : [],
  );
  return new Map(
    rows.map(({ key, value, modRevision }) => [String(key), String(value) || `@${modRevision}`]),
  );
}

/** Returns the revision. */
async function send(client: TestClient, request: Request): Promise<number> {
  const success = request.map(({ key: name, value, isPrefix }) => {
    const key = Buffer.from(name);
    const rangeEnd = isPrefix ? prefixEnd(key) : Buffer.alloc(0);
    return RequestOp.fromPartial({
      request:
        value === null
          ? { $case: 'requestDeleteRange', value: { key, rangeEnd } }
          : { $case: 'requestPut', value: { key, value: Buffer.from(value) } },
    });
  });
  return (await client.txn({ success })).header?.revision ?? 0;
}
