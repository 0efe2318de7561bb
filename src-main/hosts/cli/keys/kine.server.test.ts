/** Compares the commands and services on a real kine with etcdctl. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { until } from '#base/testing/wait.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import type { App } from '#services/app/app.ts';
import { storedObjects } from '#services/kubernetes-codec/testing/stored-objects.ts';
import { bytes, openApp, TestClient, text } from '#services/testing/client.ts';
import { startMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { builtSqliteKine } from '#test/support/kine.ts';
import { TestKine } from '#test/support/kine-server.ts';
import { TestPostgres } from '#test/support/postgres.ts';
import { has, programPath } from '#test/support/programs/find.ts';
import { removeDir, tempDir } from '#test/support/tools.ts';
import { type CommandResult, runInProcess } from '../testing/in-process.ts';

const TOTAL = 12_009;
const SET_UP_MS = 300_000;
const TEXT_KEYS = ['!first', '/a', '/a b', '/a/b', 'plain', '~last', 'ÿ/x', '中文/键', '😀'];
const BINARY_KEYS = [Buffer.from('/a\0b'), Buffer.from([0xff, 0xff, 1])];
const isAvailable = builtSqliteKine() !== undefined && has('etcdctl');

let dir: string;
beforeAll(() => {
  dir = tempDir();
});
afterAll(() => removeDir(dir));

const run = (url: string, ...args: string[]): Promise<CommandResult> =>
  runInProcess([...args, '--endpoints', url, '--data-dir', join(dir, 'cli')]);

/** Returns every key and value in base64, as etcdctl reads them. */
function allByEtcdctl(url: string): string[][] {
  const args = ['--endpoints', url, '--command-timeout=60s', 'get', '', '--prefix', '-w', 'json'];
  const output = execFileSync(programPath('etcdctl'), args, { maxBuffer: 1024 ** 3 });
  const { kvs }: { kvs: { key: string; value?: string }[] } = JSON.parse(output.toString());
  return kvs.map(({ key, value = '' }) => [key, value]);
}

function numbered(count: number): [string, string][] {
  return Array.from({ length: count }, (_, i) => [`/bulk/${i % 7}/key-${i}`, `value ${i}`]);
}

/** Returns the keys in base64, read in pages of `limit`. */
async function listed(client: TestClient, clusterId: string, limit: number): Promise<string[]> {
  const keys: string[] = [];
  let after: Uint8Array | undefined;
  do {
    const page = await client.call('keys.list', { clusterId, prefix: bytes(''), limit, after });
    keys.push(...page.rows.map(({ key }) => Buffer.from(key).toString('base64')));
    after = page.next ?? undefined;
  } while (after !== undefined);
  return keys;
}

describe.skipIf(!isAvailable)('kine on SQLite', inFull, () => {
  let kine: TestKine;
  let expected: string[][];
  let app: App;
  let client: TestClient;
  let clusterId: string;
  const keys = (...args: string[]): Promise<CommandResult> => run(kine.url, 'keys', ...args);
  const lines = async (...args: string[]): Promise<string[]> => {
    const { code, stdout, stderr } = await keys(...args);
    expect(code, stderr).toBe(0);
    return stdout.trimEnd().split('\n');
  };

  beforeAll(async () => {
    kine = await TestKine.start();
    await kine.create(storedObjects().map(({ key, value }) => [key, value]));
    await kine.create([...TEXT_KEYS, ...BINARY_KEYS, '/gone'].map((key) => [key, 'needle']));
    await kine.create([['/leased', 'short-lived']], 3_600n);
    await kine.change('/gone', null);
    await kine.change('plain', 'second needle');
    await kine.create(numbered(TOTAL - allByEtcdctl(kine.url).length));
    expected = allByEtcdctl(kine.url);
    expect(expected).toHaveLength(TOTAL);
    app = await openApp(join(dir, 'app'));
    client = new TestClient(app);
    clusterId = (await client.call('clusters.addRemote', { name: 'k3s', endpoints: [kine.url] }))
      .id;
  }, SET_UP_MS);
  afterAll(async () => {
    await app?.close();
    await kine?.dispose();
  });

  it('rejects a write as the first call, and features that kine lacks', async () => {
    const put = client.call('keys.put', { clusterId, key: bytes('/new'), value: bytes('x') });
    await expect(put).rejects.toMatchObject({
      code: 'Unsupported',
      message: 'k3s is kine, which Raftdeck opens read-only',
    });
    await expect(client.call('users.table', { clusterId })).rejects.toMatchObject({
      message: 'k3s is kine, which lacks this feature of etcd',
    });
  });

  it('rejects every write of a command without a saved connection', async () => {
    const { modRevision } = JSON.parse((await lines('get', '/leased', '--json')).join(''));
    for (const args of [
      ['put', '/leased', 'v', '--if-rev', String(modRevision)],
      ['put', '/new', 'v'],
      ['delete', '/leased'],
      ['delete', '--prefix', '/bulk/', '--yes'],
      ['copy', '--prefix', '/a/', '--to', '/b/'],
    ]) {
      const { code, stderr } = await keys(...args);
      expect([code, stderr], args.join(' ')).toEqual([1, expect.stringContaining('is kine')]);
    }
    for (const args of [
      ['keys', 'usage'],
      ['backup', '--to', join(dir, 'backups')],
    ]) {
      const { code, stderr } = await run(kine.url, ...args);
      expect([code, stderr], args.join(' ')).toEqual([1, expect.stringContaining('is kine')]);
    }
    expect(allByEtcdctl(kine.url)).toEqual(expected);
  });

  it('requires confirmation for raftdeck exec', async () => {
    const at = ['--data-dir', join(dir, 'exec')];
    await runInProcess(['connections', 'add', 'k3s', '--endpoints', kine.url, ...at]);
    const etcdctl = ['--', programPath('etcdctl'), 'get', 'absent'];
    const exec = (...flags: string[]) =>
      runInProcess(['exec', '--cluster', 'k3s', ...at, ...flags, ...etcdctl]);
    expect((await exec()).code).toBe(125);
    expect((await exec('--confirm', 'k3s')).code).toBe(0);
  });

  it('rejects a write in the client as unsupported', async () => {
    const etcd = new EtcdConnection([kine.url]);
    const put = etcd.put({ key: Buffer.from('/new') }).finally(() => etcd.dispose());
    await expect(put).rejects.toMatchObject({ code: 'Unsupported', outcome: 'refused' });
  });

  it('is recognized by the connection test, also with a login that it cannot check', async () => {
    const input = { endpoints: [kine.url], user: { name: 'root', password: 'x' } };
    expect(await client.call('clusters.testEndpoints', input)).toMatchObject([
      { ok: true, server: 'kine', version: null, problem: 'authOff', isKubernetesStore: true },
    ]);
  });

  it('lists all keys, in pages, from an offset and by level', async () => {
    expect(await listed(client, clusterId, 500)).toEqual(expected.map(([key]) => key));
    const far = { clusterId, prefix: bytes(''), limit: 1, skip: TOTAL - 3 };
    const { rows } = await client.call('keys.list', far);
    expect(Buffer.from(rows[0]?.key ?? []).toString('base64')).toBe(expected.at(-3)?.[0]);
    expect(await lines('list')).toHaveLength(TOTAL);
    expect(await lines('list', '--one-level')).toEqual(
      expect.arrayContaining(['!first', '/', 'plain', '~last', '中文/', '😀']),
    );
    expect(await lines('list', '/bulk/', '--one-level')).toHaveLength(7);
  });

  it('reads a key with a lease, earlier versions and deleted keys', async () => {
    expect(await lines('get', '/leased')).toEqual(['short-lived']);
    const history = await client.call('keys.history', { clusterId, key: bytes('plain'), limit: 9 });
    expect(history).toMatchObject({ end: 'created', versions: [{ version: 0 }, { version: 1 }] });
    expect((await lines('history', 'plain')).join('\n')).toContain('second needle');
    expect(await lines('list', '--deleted')).toEqual([expect.stringContaining('/gone')]);
  });

  it('searches and exports all keys', async () => {
    expect(await lines('search', 'needle', '--values')).toHaveLength(
      TEXT_KEYS.length + BINARY_KEYS.length,
    );
    expect(await lines('export', '--format', 'jsonl')).toHaveLength(TOTAL);
  });

  it('copies all keys to etcd and compares them, but rejects a list of both', async () => {
    const member = await startMember(ANY_ENGINE);
    try {
      const to = ['--to-endpoints', member.address];
      expect((await keys('diff', ...to)).code).toBe(1);
      await lines('copy', '--all', '--include-leased', ...to);
      expect(allByEtcdctl(member.address)).toEqual(expected);
      await lines('diff', ...to);
      const mixed = await run(`${kine.url},${member.address}`, 'keys', 'list');
      expect(mixed.stderr).toContain('different clusters');
    } finally {
      await member.dispose();
    }
  }, 120_000);

  it('decodes objects, exports manifests and takes the inventory', async () => {
    const decoded = await lines('get', '/registry/deployments/shop/web', '--decode', 'json');
    expect(JSON.parse(decoded.join(''))).toMatchObject({ kind: 'Deployment' });
    const manifests = await lines('manifests', '--namespace', 'shop', '--secrets');
    const kinds = parseAllDocuments(manifests.join('\n')).map((one) => one.get('kind'));
    expect(kinds).toEqual(expect.arrayContaining(['Namespace', 'Deployment', 'Service']));
    const inventory = client.open('kubernetesStore.inventory', { clusterId, store: '/registry/' });
    await until('the inventory ends', () => inventory.ends.length > 0 || undefined);
    expect(inventory.ends).toEqual([undefined]);
    expect(inventory.items.at(-1)).toMatchObject({ kind: 'done' });
  });

  it('reports no leader, quorum or reclaimable space', async () => {
    const status = await run(kine.url, 'clusters', 'status');
    const doctor = await run(kine.url, 'doctor');
    expect(status.stdout).toMatch(/ responds: .*\n {2}kine \(read-only\)/);
    expect([doctor.code, doctor.stderr]).toEqual([2, expect.stringContaining('is kine')]);
    expect(status.stdout + doctor.stdout).not.toMatch(/leader|quorum|candidate|reclaim/i);
    const isUp = ({ cluster }: { cluster: { health: string; upCount: number } }) =>
      cluster.health === 'healthy' && cluster.upCount === 1;
    expect(await client.overviewWhere(clusterId, isUp, 'kine is healthy')).toMatchObject({
      cluster: { server: 'kine' },
      leader: null,
      term: null,
      nodes: [{ role: 'serving', dbSizeInUseBytes: null }],
      diagnosis: { findings: [] },
    });
  });

  it('watches a range without an end, and filters the events', async () => {
    const range = { clusterId, key: bytes('p'), rangeEnd: bytes('\0') };
    const watches = [
      client.open('watch.open', range),
      client.open('watch.open', { ...range, only: 'delete' }),
    ];
    await until(
      'the watches are open',
      () => watches.every(({ items }) => items.length > 0) || undefined,
    );
    await kine.change('/a', 'outside');
    await kine.change('~last', 'changed');
    await kine.change('plain', null);
    const seen = () =>
      watches.map(({ items }) =>
        items
          .flatMap((item) => (item.kind === 'events' ? item.events : []))
          .map(({ type, key, prevValue }) => `${type} ${text(key)} ${text(prevValue)}`),
      );
    await expect
      .poll(seen)
      .toEqual([
        ['put ~last needle', 'delete plain second needle'],
        ['delete plain second needle'],
      ]);
  });

  it("keeps the API server's compaction key apart from kine's own", async () => {
    await kine.create([['compact_rev_key_apiserver', '1|5']]);
    const page = { clusterId, prefix: bytes('compact'), limit: 1 };
    const first = await client.call('keys.list', page);
    const second = await client.call('keys.list', { ...page, after: first.next ?? undefined });
    const names = [...first.rows, ...second.rows].map(({ key }) => text(key));
    expect([names, second.next]).toEqual([['compact_rev_key', 'compact_rev_key_apiserver'], null]);
  });

  it('reads the history that remains after a compaction', async () => {
    execFileSync(programPath('etcdctl'), [
      '--endpoints',
      kine.url,
      '--command-timeout=60s',
      'compact',
      '3000',
    ]);
    expect(await client.call('keys.bounds', { clusterId })).toMatchObject({ compactedAt: 3_000 });
    expect(await lines('list', '--deleted')).toEqual([expect.stringContaining('plain')]);
    expect((await keys('list', '--rev', '2000')).stderr).toContain('compacted');
    const inventory = client.open('kubernetesStore.inventory', { clusterId, store: '/registry/' });
    await until('the inventory ends', () => inventory.ends.length > 0 || undefined);
    expect(inventory.ends).toEqual([undefined]);
  });

  it('is unreachable once it has stopped, and still known as kine after a restart of the app', async () => {
    await kine.dispose();
    await app.close();
    app = await openApp(join(dir, 'app'));
    const { cluster } = await new TestClient(app).overviewWhere(
      clusterId,
      (overview) => overview.cluster.health === 'unreachable',
      'kine is unreachable',
    );
    expect(cluster.server).toBe('kine');
  });
});

describe.skipIf(!isAvailable || !has('postgres'))('kine on PostgreSQL', inFull, () => {
  it('lists all keys, although the database accepts only text', {
    timeout: SET_UP_MS,
  }, async () => {
    const postgres = await TestPostgres.start();
    const kine = await TestKine.start(`${postgres.database()}?sslmode=disable`);
    const app = await openApp(join(dir, 'postgres'));
    try {
      await kine.create([...numbered(30), ...TEXT_KEYS.map((key) => [key, 'v'] as const)]);
      const client = new TestClient(app);
      const { id } = await client.call('clusters.addRemote', { name: 'pg', endpoints: [kine.url] });
      expect(await listed(client, id, 1)).toEqual(allByEtcdctl(kine.url).map(([key]) => key));
      expect((await run(kine.url, 'keys', 'list', 'ÿ')).stdout).toBe('ÿ/x\n');
    } finally {
      await app.close();
      await kine.dispose();
      await postgres.dispose();
    }
  });
});
