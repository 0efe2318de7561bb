// Compares the snapshot server's responses with those of the etcd that wrote the snapshot.
import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { idToHex } from '#base/bytes.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import {
  type DeepPartial,
  LeaseGrantRequest,
  RangeRequest,
  WatchCreateRequest,
  type WatchResponse,
} from '#proto/etcd/rpc.ts';
import { ETCD, hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { TestClient } from '#test/support/client.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { inFull } from '#test/support/full.ts';
import { openFile } from './files.ts';
import { loadSnapshot } from './load.ts';

const b = (text: string) => Buffer.from(text, 'latin1');
const ALL = { key: b('\0'), rangeEnd: b('\0') };
const LEASE = 0x7fed_cba9_8765_4321n;
const COMPACTED = 20;

const put = (key: string, value: string, lease = 0n) => ({
  request: { $case: 'requestPut' as const, value: { key: b(key), value: b(value), lease } },
});

async function start(binary: string | undefined): Promise<TestMember> {
  const options = binary === undefined ? {} : { command: [binary, '--logger', 'zap'] as const };
  const member = await startMember(binary === undefined ? 'raftdeck' : 'etcd', [], options);
  onTestFinished(() => member.dispose());
  return member;
}

async function load(path: string) {
  const file = await openFile(path);
  const options = { file, path, isPrivate: false, signal: new AbortController().signal };
  const { server, info } = await loadSnapshot(options).finally(() => file.close());
  const client = new TestClient(`unix:${server.tunnel.socketPath}`);
  onTestFinished(() => {
    client.close();
    return server.stop();
  });
  return { server, info, client };
}

/** Ends with a put to /last, and returns its revision. */
async function fill(client: TestClient): Promise<number> {
  const grant = LeaseGrantRequest.create({ ID: LEASE, TTL: 600 });
  await promisify(client.lease.leaseGrant.bind(client.lease))(grant);
  for (let i = 0; i < 40; i++) {
    const key = `/app/${(i * 7) % 11}`;
    if (i % 6 === 5) await client.delete(`/app/${((i - 1) * 7) % 11}`);
    else await client.txn({ success: [put(key, `${(i * 13) % 41}`, i % 4 === 0 ? LEASE : 0n)] });
  }
  await client.txn({ success: [put('/b\0\xff', ''), put('/big', 'x'.repeat(300_000))] });
  const many = Array.from({ length: 120 }, (_, i) => i);
  for (let n = 0; n < 20; n++)
    await client.txn({ success: many.map((i) => put(`/m/${i}/${n}`, 'v')) });
  await client.delete('/m/7/7');
  await client.compact(COMPACTED);
  return (await client.put('/last', '1')).header?.revision ?? 0;
}

/** Text is much faster to compare than buffers. */
function lineOf(kv: KeyValue | undefined): string {
  if (kv === undefined) return 'none';
  const { key, value, createRevision, modRevision, version, lease } = kv;
  return [key.toString('latin1'), createRevision, modRevision, version, lease, value].join(' ');
}

function range(client: TestClient, request: DeepPartial<RangeRequest>) {
  return new Promise((resolve) => {
    client.kv.range(RangeRequest.fromPartial(request), (error, response) =>
      resolve(
        error === null ? { ...response, header: 0, kvs: response.kvs.map(lineOf) } : error.message,
      ),
    );
  });
}

/** Returns the events up to the put to /last, or the compact revision. */
function replay(client: TestClient, request: DeepPartial<WatchCreateRequest>) {
  return new Promise((resolve) => {
    const events: WatchResponse['events'] = [];
    const stream = client.watcher.watch().on('error', () => {});
    stream.on('data', (response: WatchResponse) => {
      events.push(...response.events);
      if (!response.canceled && events.at(-1)?.kv?.key.toString() !== '/last') return;
      stream.cancel();
      const lines = events.map(({ type, kv, prevKv }) => `${type} ${lineOf(kv)} ${lineOf(prevKv)}`);
      resolve(response.compactRevision || lines);
    });
    const value = WatchCreateRequest.fromPartial(request);
    stream.write({ requestUnion: { $case: 'createRequest', value } });
  });
}

function rangeRequests(head: number): DeepPartial<RangeRequest>[] {
  const app = { key: b('/app/'), rangeEnd: b('/app0') };
  const revisions = [0, COMPACTED - 1, COMPACTED, 27, 33, 41, 50, head, head + 1];
  return [
    ...revisions.flatMap((revision) => [
      { ...app, revision },
      { ...ALL, revision, limit: 15 },
      { ...ALL, revision, countOnly: true },
      { key: b('/app/3'), revision },
      { key: b('/m/5'), rangeEnd: b('\0'), revision, limit: 4, sortOrder: 2 as const },
    ]),
    // The order of ties is unspecified, so there is no sort by version.
    ...([0, 2, 3, 4] as const).flatMap((sortTarget) =>
      ([0, 1, 2] as const).map((sortOrder) => ({
        ...app,
        sortTarget,
        sortOrder,
        limit: sortOrder * 2,
      })),
    ),
    { ...app, keysOnly: true, sortTarget: 4 },
    { ...app, minModRevision: 33, limit: 2 },
    { ...app, maxModRevision: 36, minCreateRevision: 10, maxCreateRevision: 30 },
    { key: b('/z'), rangeEnd: b('/a') },
    { key: b('') },
    ALL,
  ];
}

const SERVERS: [name: string, binary: string | undefined, isAvailable: boolean][] = [
  ['the installed etcd', ETCD, hasEtcd],
  ['etcd 3.7', builtEtcd('3.7.4'), builtEtcd('3.7.4') !== undefined],
  ['etcd 3.6', builtEtcd('3.6.17'), builtEtcd('3.6.17') !== undefined],
  ['etcd 3.5', builtEtcd('3.5.37'), builtEtcd('3.5.37') !== undefined],
  ['our node', undefined, true],
];

for (const [i, [name, binary, isAvailable]] of SERVERS.entries()) {
  describe.skipIf(!hasEtcd || !isAvailable)(name, i === 0 ? {} : inFull, () => {
    test('a loaded snapshot responds like the live server, and rejects writes', async () => {
      const member = await start(binary);
      const live = member.client;
      const head = await fill(live);
      const path = join(member.dir, 'snapshot.db');
      etcdctl('--endpoints', member.clientUrl, 'snapshot', 'save', path);
      const { server, info, client } = await load(path);
      expect(await server.checksum).toBe(true);
      expect(statSync(dirname(server.tunnel.socketPath ?? '')).mode & 0o777).toBe(0o700);
      expect(info).toMatchObject({
        revision: head,
        compactRevision: COMPACTED,
        leases: 1,
        damage: null,
        keys: (await live.local('')).size,
        members: [member.name],
        // Raftdeck writes its snapshots for etcd 3.5, so that every version can restore them.
        etcdVersion: binary === undefined ? '3.5' : (await live.status()).version.slice(0, 3),
      });
      if (binary !== undefined) {
        expect(info.likelyClusterId).toBe(idToHex((await live.status()).header?.clusterId ?? 0n));
      }

      for (const request of rangeRequests(head)) {
        expect([request, await range(client, request)]).toEqual([
          request,
          await range(live, request),
        ]);
      }
      for (const request of [
        { ...ALL, startRevision: COMPACTED + 1, prevKv: true },
        { key: b('/app/5'), rangeEnd: b('/m'), startRevision: 30, filters: [1 as const] },
        { ...ALL, startRevision: COMPACTED - 1 },
      ]) {
        expect(await replay(client, request)).toEqual(await replay(live, request));
      }

      const get = { request: { $case: 'requestRange' as const, value: { key: b('/last') } } };
      const ask = async (of: TestClient) => {
        const results: unknown[] = [];
        for (const compare of [
          { key: b('/last'), target: 3, targetUnion: { $case: 'value', value: b('1') } },
          { key: b('/none'), target: 3, result: 3, targetUnion: { $case: 'value', value: b('1') } },
          { key: b('/none'), target: 1, targetUnion: { $case: 'createRevision', value: 0n } },
          {
            ...ALL,
            target: 2,
            result: 2,
            targetUnion: { $case: 'modRevision', value: BigInt(head) },
          },
        ] as const) {
          const { succeeded, responses } = await of.txn({ compare: [compare], success: [get] });
          results.push(
            succeeded,
            responses.map(({ response }) => ({ ...response?.value, header: 0 })),
          );
        }
        const lease = await promisify(of.lease.leaseTimeToLive.bind(of.lease))({
          ID: LEASE,
          keys: true,
        });
        const { grantedTTL, keys } = lease as { grantedTTL: number; keys: Buffer[] };
        return [results, grantedTTL, keys.map(String).sort()];
      };
      expect(await ask(client)).toEqual(await ask(live));
      await expect(client.put('/a', '1')).rejects.toThrow('read-only');
      await expect(client.txn({ failure: [put('/a', '1')] })).rejects.toThrow('read-only');
    });
  });
}

test.skipIf(!hasEtcd)(
  "reads one consistent revision from a busy member's database",
  inFull,
  async () => {
    const member = await start(ETCD);
    const live = member.client;
    const write = (i: number) =>
      live.txn({ success: [0, 1, 2].map((n) => put(`/k/${i % 700}/${n}`, `${i}`.padEnd(9_000))) });
    let written = 0;
    while (written < 1_000) await Promise.all(Array.from({ length: 20 }, () => write(written++)));
    let isLoading = true;
    const writing = (async () => {
      while (isLoading) await write(written++);
    })();
    const { info, client } = await load(join(member.dataDir, 'member/snap/db')).finally(() => {
      isLoading = false;
    });
    await writing;
    expect(info).toMatchObject({
      checksum: 'absent',
      damage: null,
      versions: 3 * (info.revision - 1),
    });
    const some = { key: b('/k/1'), rangeEnd: b('/k/2'), revision: info.revision };
    const expected = await range(live, some);
    expect(expected).toMatchObject({ count: 333 });
    // The member now reuses the pages that the snapshot was read from.
    await live.compact(written);
    for (let i = 0; i < 200; i++) await write(i);
    expect(await range(client, some)).toEqual(expected);
  },
);
