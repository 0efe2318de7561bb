/** Stages drills on one etcd, and reads its keys. */
import { prefixEnd } from '#base/bytes.ts';
import { RequestOp } from '#proto/etcd/rpc.ts';
import { inParallel } from '#services/shared/parallel.ts';
import type { TestClient } from '../../support/client.ts';
import { type Drill, HEARTBEATS, type Request, type Write } from './accident.ts';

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

/** The first and the last revision of an accident. */
export type Span = [number, number];

const KEYS_PER_REQUEST = 100;
const PUTS_IN_FLIGHT = 128;

export async function stage(
  client: TestClient,
  store: Store,
  drills: readonly Drill[],
): Promise<Map<Drill, Span>> {
  const beat = (count: number) =>
    inParallel([...Array(count).keys()], PUTS_IN_FLIGHT, async (i) => {
      await client.put(`${HEARTBEATS}${i % 20}`, String(i));
    });
  const create = async (keys: Write[]) => {
    for (let i = 0; i < keys.length; i += KEYS_PER_REQUEST)
      await send(client, keys.slice(i, i + KEYS_PER_REQUEST));
  };
  for (let i = 0; i < store.ballastMib; i++) await client.put(`~ballast/${i}`, 'x'.repeat(2 ** 20));
  await create(
    Array.from({ length: 2_000 }, (_, i) => ({ key: `/catalogue/${i}`, value: 'item' })),
  );
  await create(drills.flatMap(({ keys }) => keys.old));
  await client.compact(await send(client, []));
  await beat(1_500);
  for (const { keys } of drills) await create(keys.recent);
  await beat(1_000);
  const spans = new Map<Drill, Span>();
  for (const drill of drills) {
    await create(drill.keys.new);
    const revisions: number[] = [];
    for (const request of drill.accident) {
      if (revisions.length > 0) await beat(drill.pause);
      revisions.push(await send(client, request));
    }
    spans.set(drill, [Math.min(...revisions), Math.max(...revisions)]);
    for (const request of drill.afterwards) await send(client, request);
  }
  await beat(store.revisions);
  return spans;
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
