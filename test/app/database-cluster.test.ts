// @module-tag full
/** Tests local clusters whose nodes store their keys in PostgreSQL. */
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { sleep, systemClock } from '#base/clock.ts';
import { silentLogger } from '#base/logger.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { type App, createApp } from '#services/app/app.ts';
import { bytes, TestClient, text } from '#services/testing/client.ts';
import { builtNodes } from '../support/built-nodes.ts';
import { hasPostgres, sharedPostgres, type TestPostgres } from '../support/postgres.ts';
import { post } from './gateway-calls.ts';
import { requireBuild } from './raftdeck.ts';

requireBuild();

const PASSWORD = 'pä#ss/%w?rd';

let dir = '';
let postgres: TestPostgres;
let app: App;
let client: TestClient;

beforeEach(async () => {
  if (!hasPostgres) return;
  postgres = await sharedPostgres();
  dir = await mkdtemp(join(tmpdir(), 'database-cluster-'));
  await open();
});
afterEach(async () => {
  await app?.close();
  await rm(dir, { recursive: true, force: true });
});

async function open(): Promise<void> {
  app = await createApp({
    dataDir: dir,
    hostKind: 'browser',
    logger: silentLogger,
    launcher: builtNodes,
  });
  client = new TestClient(app);
}

async function create(url: string, nodes: 1 | 3 = 1) {
  const basePort = await freeBasePort(2 * nodes + 2);
  const engine = { kind: 'database', url } as const;
  return client.call('clusters.createLocal', { name: 'shop', nodes, basePort, engine });
}

const put = (clusterId: string, value: string) =>
  client.call('keys.put', { clusterId, key: bytes('a'), value: bytes(value) });
async function readValue(clusterId: string): Promise<string> {
  return text((await client.call('keys.get', { clusterId, key: bytes('a') }))?.value);
}

/** Returns the contents of all files in the data folder. */
async function written(): Promise<string> {
  const files = (await readdir(dir, { recursive: true, withFileTypes: true })).filter((entry) =>
    entry.isFile(),
  );
  const texts = files.map((file) => readFile(join(file.parentPath, file.name), 'latin1'));
  return (await Promise.all(texts)).join('\n');
}

describe.skipIf(!hasPostgres)('a cluster on a database', () => {
  it('keeps a lease while expiry is paused', async () => {
    const { id: clusterId, endpoints } = await create(postgres.guardedDatabase(PASSWORD));
    const node = { endpoint: endpoints[0] as string };
    const left = async () => (await post(node, 'lease/timetolive', { ID: 7 })).TTL;
    await client.call('clusters.pauseLeaseExpiry', { clusterId, isPaused: true });
    await post(node, 'lease/grant', { ID: 7, TTL: 1 });
    await sleep(3_500, systemClock);
    expect(await left()).not.toBe('-1');
    await client.call('clusters.pauseLeaseExpiry', { clusterId, isPaused: false });
    await expect.poll(left).toBe('-1');
  });

  it('serves its data after a restart, and does not store its password', async () => {
    const url = postgres.guardedDatabase(PASSWORD);
    const { id, engine, databaseUrl } = await create(url, 3);
    expect({ engine, databaseUrl }).toEqual({
      engine: 'database',
      databaseUrl: url.replace(/:[^:@]*@/, '@'),
    });
    await put(id, 'one');
    const whole = await client.overviewWhere(
      id,
      ({ cluster }) => cluster.health === 'healthy' && cluster.upCount === 3,
      'three nodes respond',
    );
    expect(whole.nodes.map(({ name }) => name)).toEqual(['n1', 'n2', 'n3']);
    expect(await written()).not.toContain(encodeURIComponent(PASSWORD));

    // The password is not stored unless the user opts in, so it must be entered again after a restart.
    await app.close();
    await open();
    const changed = await client.call('clusters.setDatabase', { clusterId: id, url });
    expect(changed.health).not.toBe('stopped');
    expect(await readValue(id)).toBe('one');
  });

  it('is not created if the nodes cannot use the database', async () => {
    const url = postgres.guardedDatabase(PASSWORD);
    const wrong = create(url.replace(/:[^:@]*@/, ':wrong@'));
    await expect(wrong).rejects.toMatchObject({
      code: 'FailedPrecondition',
      message: expect.stringContaining('correct the password in the URL'),
    });
    await expect(create('mysql://db/keys')).rejects.toMatchObject({ code: 'InvalidArgument' });
    expect(await client.call('clusters.list', {})).toEqual([]);
  });

  it('switches to another database, and keeps the old one if the new URL does not work', async () => {
    const first = postgres.guardedDatabase(PASSWORD);
    const { id } = await create(first, 3);
    await put(id, 'first');
    const whole = () =>
      client.overviewWhere(id, ({ cluster }) => cluster.upCount === 3, 'three nodes respond');
    const pids = async () => (await whole()).nodes.map(({ process }) => process?.pid);
    const before = await pids();
    const change = (url: string) => client.call('clusters.setDatabase', { clusterId: id, url });
    const wrong = change(first.replace(/:[^:@]*@/, ':wrong@'));
    await expect(wrong).rejects.toMatchObject({ code: 'FailedPrecondition' });
    expect(await readValue(id)).toBe('first');
    // Only the node that tried the new URL was restarted.
    expect((await pids()).slice(1)).toEqual(before.slice(1));
    await change(postgres.database());
    await whole();
    for (let i = 0; i < 3; i++) expect(await readValue(id)).toBe('');
  });

  it('starts once the password of its database is unlocked', async () => {
    const passphrase = 'a long passphrase';
    await client.call('secrets.keep', { keeping: 'passphrase', passphrase });
    const { id } = await create(postgres.guardedDatabase(PASSWORD));
    await put(id, 'kept');
    await app.close();
    await open();
    await app.startDefault();
    const [locked] = await client.call('clusters.list', {});
    expect(locked?.startFailure?.message).toBe("the password of the cluster's database is locked");
    await client.call('secrets.unlock', { passphrase });
    await client.overviewWhere(
      id,
      ({ cluster }) => cluster.health === 'healthy',
      'the cluster is healthy',
    );
    expect(await readValue(id)).toBe('kept');
  });

  it('rejects quota and election timing options', async () => {
    const engine = { kind: 'database', url: postgres.database() } as const;
    const made = { name: 'shop', nodes: 1, engine, start: false } as const;
    for (const more of [{ quotaBytes: 1_000_000 }, { timing: 'paper' } as const]) {
      await expect(client.call('clusters.createLocal', { ...made, ...more })).rejects.toMatchObject(
        {
          code: 'InvalidArgument',
        },
      );
    }
  });

  it('adds and removes nodes, but does not remove the last one', async () => {
    const { id } = await create(postgres.database());
    await put(id, 'one');
    const added = await client.call('members.add', { clusterId: id, insist: false });
    expect(added.name).toBe('n2');
    const first = await client.overviewWhere(id, ({ nodes }) => nodes.length === 2, 'two nodes');
    const memberId = first.nodes[0]?.memberId ?? '';
    await client.call('members.remove', {
      clusterId: id,
      id: memberId,
      deleteData: false,
      insist: false,
    });
    expect(await readValue(id)).toBe('one');
    const last = { clusterId: id, id: added.id, deleteData: false, insist: false };
    await expect(client.call('members.remove', last)).rejects.toMatchObject({
      code: 'FailedPrecondition',
    });
  });

  it('supports TLS and access control, but not cloning', async () => {
    const { id } = await create(postgres.database());
    const secured = await client.call('clusters.secure', { clusterId: id }, 'shop');
    expect(secured.endpoints[0]).toMatch(/^https:/);
    await put(id, 'safe');
    expect(await readValue(id)).toBe('safe');
    const clone = client.call('clusters.clone', { clusterId: id, name: 'twin', withData: true });
    await expect(clone).rejects.toMatchObject({ code: 'Unsupported' });
  });
});
