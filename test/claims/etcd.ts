import { Metadata } from '@grpc/grpc-js';
import { onTestFinished } from 'vitest';
import { prefixEnd } from '#base/bytes.ts';
import { until } from '#base/testing/wait.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { WatchRequest, type WatchResponse } from '#proto/etcd/rpc.ts';
import { compareMod } from '#services/keys/keys.ts';
import { putOp } from '#services/store-comparison/experiments/requests.ts';
import type { Observations } from '#services/store-comparison/test-results.ts';
import { TestClient } from '../support/client.ts';
import { startMember, TestCluster } from '../support/cluster.ts';
import { builtEtcd } from '../support/etcd-versions.ts';
import {
  CONTENDERS,
  compareAndSwap,
  largestValue,
  lockOrder,
  OFFLINE_CHANGES,
  relayTo,
  type Subject,
  VALUES,
} from './subject.ts';

const PROGRAM = builtEtcd('3.7.4');
export const hasRecentEtcd: boolean = PROGRAM !== undefined;

const command = [PROGRAM ?? ''] as const;
const DEFAULT_TIMING = ['--heartbeat-interval', '100', '--election-timeout', '1000'];
/** Written last under a watched prefix, so that the test knows when every earlier event has arrived. */
const END = 'end';

export async function startEtcd(): Promise<Subject> {
  const member = await startMember('etcd', DEFAULT_TIMING, { command });
  const { client } = member;
  const put = async (key: string, value: string) =>
    (await client.put(key, value)).header?.revision ?? 0;
  /** Calls the JSON gateway. */
  const post = async (path: string, body: unknown): Promise<Record<string, string>> => {
    const response = await fetch(`${member.clientUrl}/v3/${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
    });
    if (!response.ok) throw new Error(await response.text());
    return (await response.json()) as Record<string, string>;
  };
  const eventsUntilEnd = async (prefix: string, events: KeyValue[]) => {
    await put(prefix + END, '');
    await until('the last event', () => events.at(-1)?.key.toString() === prefix + END);
    return events.slice(0, -1);
  };

  return {
    version: (await client.status()).version,
    dispose: () => member.dispose(),

    async missedEvents() {
      const { stream, events } = watch(member.address, 'busy/', await put('busy/key', VALUES[0]));
      await until('the first event', () => events.length > 0);
      stream.pause();
      for (const value of VALUES.slice(1)) await put('busy/key', value);
      stream.resume();
      return { written: VALUES.length, seen: (await eventsUntilEnd('busy/', events)).length };
    },

    async reconnect() {
      const relay = await relayTo(member.address);
      const before = watch(relay.address, 'cut/', await put('cut/kept', '0'));
      const { modRevision } = await until('the first event', () => before.events[0]);
      await relay.whileCut(async () => {
        for (const value of ['1', '2']) await put('cut/kept', value);
        await put('cut/brief', '');
        await client.delete('cut/brief');
      });
      const events = await eventsUntilEnd(
        'cut/',
        watch(relay.address, 'cut/', modRevision + 1).events,
      );
      const sawShortLivedKey = events.some(({ key }) => key.toString() === 'cut/brief');
      return { changes: OFFLINE_CHANGES, seen: events.length, sawShortLivedKey };
    },

    async shortestTtl() {
      return { seconds: Number((await post('lease/grant', { TTL: 1 })).TTL), shorter: 'raised' };
    },

    async lockOrder() {
      const lock = async () =>
        post('lock/lock', {
          name: btoa('lock'),
          lease: (await post('lease/grant', { TTL: 600 })).ID,
        });
      const held = await lock();
      const granted: string[] = [];
      const waiting: Promise<unknown>[] = [];
      for (const name of CONTENDERS) {
        const unlock = ({ key }: Record<string, string>) => {
          granted.push(name);
          return post('lock/unlock', { key });
        };
        waiting.push(lock().then(unlock));
        await until(
          `${name} to wait`,
          async () => (await client.local('lock/')).size > waiting.length,
        );
      }
      await post('lock/unlock', { key: held.key });
      await Promise.all(waiting);
      return lockOrder(granted);
    },

    compareAndSwap() {
      const key = Buffer.from('cas');
      return compareAndSwap({
        create: () => put('cas', ''),
        writeIf: async (revision) =>
          (
            await client.txn({
              compare: [compareMod(key, revision)],
              success: [putOp(key, 'won')],
            })
          ).succeeded,
        remove: () => client.delete('cas'),
      });
    },

    valueSize: () =>
      largestValue((value) =>
        put('size', value).then(
          () => 'accepted',
          (error: Error) =>
            /too large|larger than max/.test(error.message) ? 'error' : Promise.reject(error),
        ),
      ),

    async oldValue() {
      const revision = await put('history', 'old');
      await put('history', 'latest');
      return {
        returned: (await client.at('history', revision)).kvs[0]?.value.toString() as
          | 'old'
          | 'latest',
      };
    },

    withoutQuorum,
  };
}

async function withoutQuorum(): Promise<Observations['withoutQuorum']> {
  const cluster = await TestCluster.start({
    engine: 'etcd',
    count: 3,
    command,
    fastElections: true,
  });
  onTestFinished(() => cluster.dispose());
  const survivor = cluster.at(0);
  const reads = (serializable: boolean) =>
    survivor.client.get('key', serializable).then(
      ({ kvs }) => kvs.length === 1,
      () => false,
    );
  await survivor.client.put('key', 'value');
  await until('a read with a quorum', () => reads(false));
  await Promise.all(cluster.others(survivor).map((member) => member.kill()));
  await until('the loss of the leader', async () => (await survivor.client.status()).leader === 0n);
  return { defaultRead: await reads(false), staleRead: await reads(true) };
}

/** Watches a prefix over a new connection, until the test finishes. */
function watch(address: string, prefix: string, startRevision: number) {
  const client = new TestClient(address);
  const stream = client.watcher.watch(new Metadata());
  onTestFinished(() => {
    stream.cancel();
    client.close();
  });
  const events: KeyValue[] = [];
  stream.on('data', (response: WatchResponse) =>
    events.push(...response.events.flatMap(({ kv }) => kv ?? [])),
  );
  stream.on('error', () => {});
  const key = Buffer.from(prefix);
  const value = { key, rangeEnd: prefixEnd(key), startRevision };
  stream.write(WatchRequest.fromPartial({ requestUnion: { $case: 'createRequest', value } }));
  return { stream, events };
}
