/** Compares and applies between a real etcd and a Raftdeck node, through the dispatcher. */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import { until } from '#base/testing/wait.ts';
import type { CompareProgress } from '#contract/compare/compare.ts';
import { COMPARE_KINDS } from '#contract/compare/kinds.ts';
import type { StreamInput } from '#contract/streams.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { TestClient as EtcdClient } from '#test/support/client.ts';
import { removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { hasConsul, TestConsul } from '#test/support/consul.ts';
import { inFull } from '#test/support/full.ts';
import { has } from '#test/support/programs/find.ts';
import type { App } from '../app/app.ts';
import { bytes, openApp, TestClient, text } from '../testing/client.ts';
import { remoteError } from '../testing/remote-error.ts';
import { ValueDecoder } from '../values/value-decoder.ts';
import { Comparison } from './comparison.ts';

const EVERYTHING = { overwrite: true, delete: true, includesLeased: true };
const filter = { kinds: [...COMPARE_KINDS], text: '' };
const selection = { filter, isAll: true, folders: [], keys: [] };

describe('a comparison', () => {
  const dataDir = tempDir();
  const ids = { one: '', two: '', again: '' };
  let members: TestMember[];
  let one: EtcdClient;
  let two: EtcdClient;
  let app: App;
  let client: TestClient;
  beforeAll(async () => {
    members = await Promise.all([startMember(ANY_ENGINE), startMember('raftdeck')]);
    const [first, second] = members.map(({ address }) => `http://${address}`) as [string, string];
    [one, two] = [new EtcdClient(first), new EtcdClient(second)];
    app = await openApp(dataDir);
    client = new TestClient(app);
    for (const [name, url] of Object.entries({ one: first, two: second, again: first })) {
      const { id } = await client.call('clusters.addRemote', { name, endpoints: [url] });
      Object.assign(ids, { [name]: id });
    }
  });
  afterAll(async () => {
    await app.close();
    for (const etcd of [one, two]) etcd.close();
    await Promise.all(members.map((member) => member.dispose()));
    removeDir(dataDir);
  });

  const side = (clusterId: string, prefix: string, revision = 0) => ({
    clusterId,
    prefix: bytes(prefix),
    revision,
  });
  const stored = async (etcd: EtcdClient, prefix: string) =>
    Object.fromEntries(await etcd.local(prefix));

  async function compare(input: StreamInput<'compare.run'>): Promise<CompareProgress> {
    const stream = client.open('compare.run', input);
    onTestFinished(() => void stream.close());
    await until('the comparison', () => stream.items.at(-1)?.isDone || stream.ends[0]);
    if (stream.ends[0]) throw stream.ends[0];
    return stream.items.at(-1) as CompareProgress;
  }

  async function ended<N extends 'compare.apply' | 'keys.bulkUndo'>(
    name: N,
    input: StreamInput<N>,
  ) {
    const { items, ends } = client.open<'compare.apply' | 'keys.bulkUndo'>(name, input);
    await until(name, () => ends.length > 0);
    if (ends[0]) throw ends[0];
    return items.at(-1);
  }

  const apply = (clusterId: string, id: string, more: Partial<StreamInput<'compare.apply'>> = {}) =>
    ended('compare.apply', {
      clusterId,
      id,
      to: 'right',
      selection,
      rules: EVERYTHING,
      ...more,
    });

  it('inherits only the keys that were selected in the previous comparison', async () => {
    for (const name of ['api/a', 'api/b', 'host', 'other']) await one.put(`/kept/${name}`, 'v');
    for (const etcd of [one, two]) await etcd.put('/kept/api/equal', 'v');
    const sides = { left: side(ids.one, '/kept/'), right: side(ids.two, '/kept/') };
    const { id } = await compare(sides);
    const earlier = [{ ...selection, filter: { ...filter, words: ['host'] } }];
    const folders = [{ name: bytes('api/'), isOn: true }];
    const ticked = { ...selection, earlier, isAll: null, folders };
    for (const name of ['api/danger', 'zz/host']) await one.put(`/kept/${name}`, 'v');
    await one.delete('/kept/api/equal');
    const next = await compare({ ...sides, inherits: { id, selection: ticked } });
    const inherited = { ...selection, filter: { ...filter, onlyInherited: true } };
    const input = { id: next.id, selection: inherited, limit: 10 };
    const named = Object.values(await client.call('compare.preview', input)).flatMap(
      ({ names }) => names,
    );
    expect(named.map((name) => text(name))).toEqual(['api/a', 'api/b', 'host']);
  });

  it('compares two revisions on a distant cluster, with large values after small ones', async () => {
    expectToCross('compare: large values', 'reads: distant cluster');
    const distance = vi.spyOn(EtcdConnection.prototype, 'roundTripMs', 'get').mockReturnValue(50);
    onTestFinished(() => distance.mockRestore());
    const keys = Array.from({ length: 600 }, (_, i) => `/distant/${1_000 + i}`);
    const write = (valueAt: (i: number) => string) =>
      Promise.all(
        keys.map((key, i) => two.put(key, valueAt(i).repeat(i % 200 === 199 ? 20_000 : 1))),
      );
    await write(() => 'a');
    const { header } = await two.put('/distant-mark', '');
    await write((i) => (i % 2 === 0 ? 'a' : 'b'));
    const left = side(ids.two, '/distant/', header?.revision);
    const found = await compare({ left, right: side(ids.two, '/distant/') });
    expect(found).toMatchObject({ counts: { left: 0, right: 0, changed: 300 }, same: 300 });
  });

  it('skips a Kubernetes object that is marked for deletion, on request', async () => {
    const metadata = { deletionTimestamp: '2026-01-01T00:00:00Z' };
    await one.put('/marked/a', JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata }));
    await one.put('/marked/b', 'k8s:enc:aescbc:v1:key1:x');
    const { id } = await compare({
      left: side(ids.one, '/marked/'),
      right: side(ids.two, '/marked/'),
    });
    const rules = { skipsTerminating: true };
    const preview = await client.call('compare.applyCheck', { id, selection, to: 'right', rules });
    expect(preview).toMatchObject({ writes: 1, terminating: 1, maybeTerminating: 1 });
    expect(await apply(ids.two, id, { rules })).toMatchObject({ changed: 1 });
  });

  it('applies across clusters, skips keys that changed since, and can be undone', async () => {
    for (const name of ['new', 'raced', 'same', 'value']) await one.put(`/a/${name}`, '1');
    const before = { '/b/extra': '2', '/b/raced': '2', '/b/same': '1', '/b/value': '2' };
    for (const [key, value] of Object.entries(before)) await two.put(key, value);
    const { id, ...found } = await compare({
      left: side(ids.one, '/a/'),
      right: side(ids.two, '/b/'),
    });
    expect(found).toMatchObject({
      counts: { left: 1, right: 1, changed: 2 },
      same: 1,
      isSameStore: false,
    });
    await two.put('/b/raced', 'theirs');
    const done = await apply(ids.two, id);
    expect(done).toMatchObject({ ended: 'done', changed: 3, conflicts: 1 });
    expect(await stored(two, '/b/')).toEqual({
      '/b/new': '1',
      '/b/raced': 'theirs',
      '/b/same': '1',
      '/b/value': '1',
    });
    await ended('keys.bulkUndo', { clusterId: ids.two, id: done?.id ?? '' });
    expect(await stored(two, '/b/')).toEqual({ ...before, '/b/raced': 'theirs' });

    await apply(ids.one, id, { to: 'left', rules: {} });
    expect(await stored(one, '/a/')).toMatchObject({
      '/a/extra': '2',
      '/a/new': '1',
      '/a/value': '1',
    });
  });

  it('compares one key, or a selection, without its neighbours', async () => {
    for (const name of ['k', 'k2', 'sub/1', 'sub/2']) await one.put(`/s/${name}`, '1');
    const key = { left: side(ids.one, '/s/k'), right: side(ids.two, '/t/k'), isKey: true };
    expect((await compare(key)).counts).toEqual({ left: 1, right: 0, changed: 0 });
    await two.put('/t/other', '2');
    const { id } = await compare({
      left: side(ids.one, '/s/'),
      right: side(ids.two, '/t/'),
      within: { kind: 'several', keys: [bytes('/s/k')], ranges: [{ prefix: bytes('/s/sub/') }] },
    });
    await apply(ids.two, id);
    const written = Object.keys(await stored(two, '/t/'));
    expect(written).toEqual(['/t/k', '/t/other', '/t/sub/1', '/t/sub/2']);
  });

  it('reads a selection in key order, also if its parts overlap or reach beyond the prefix', async () => {
    for (const name of ['a', 'b', 'c/1', 'c/2', 'd', 'x', 'y']) await one.put(`/u/${name}`, '1');
    await one.put('/v', 'outside');
    for (const name of ['a', 'y']) await two.put(`/w/${name}`, '1');
    await two.put('/x', 'outside');
    const keys = ['/u/d', '/u/c/2', '/u/a'].map((key) => bytes(key));
    const ranges = [{ prefix: bytes('/u/x'), rangeEnd: bytes('\0') }, { prefix: bytes('/u/c/') }];
    const sides = { left: side(ids.one, '/u/'), right: side(ids.two, '/w/') };
    const found = await compare({ ...sides, within: { kind: 'several', keys, ranges } });
    expect(found).toMatchObject({ same: 2, counts: { left: 4, right: 0, changed: 0 } });
  });

  it('obeys the protections of the cluster that is written', async () => {
    await one.put('/p/key', '1');
    const { id } = await compare({ left: side(ids.one, '/p/'), right: side(ids.again, '/q/') });
    await client.call('clusters.guard', { clusterId: ids.again });
    await expect(apply(ids.again, id)).rejects.toMatchObject({ code: 'Unconfirmed' });
    await client.call('clusters.setReadOnly', { clusterId: ids.again, readOnly: true });
    await expect(apply(ids.again, id)).rejects.toMatchObject({ code: 'PermissionDenied' });
    await expect(apply(ids.two, id)).rejects.toMatchObject({ code: 'InvalidArgument' });
    expect(await stored(one, '/q/')).toEqual({});
    await client.call('clusters.setReadOnly', { clusterId: ids.again, readOnly: false });
    await client.call('clusters.unguard', { clusterId: ids.again }, 'again');
  });

  it('writes nothing if the target connection now points to another cluster', async () => {
    await one.put('/m/key', '1');
    const [first = '', second = ''] = members.map(({ address }) => address);
    const { id: clusterId } = await client.call('clusters.addRemote', {
      name: 'moved',
      endpoints: [first],
    });
    const { id } = await compare({ left: side(ids.one, '/m/'), right: side(clusterId, '/moved/') });
    await client.call('profiles.edit', { clusterId, name: 'moved', endpoints: [second] });
    await expect(apply(clusterId, id)).rejects.toMatchObject({ code: 'FailedPrecondition' });
    expect(await stored(two, '/moved/')).toEqual({});
  });

  it.runIf(has('etcdctl'))(
    'refuses to delete keys that are missing from a damaged snapshot',
    inFull,
    async () => {
      const path = join(dataDir, 'damaged.db');
      etcdctl(`--endpoints=${members[0]?.address}`, 'snapshot', 'save', path);
      const content = await readFile(path);
      await writeFile(path, content.fill(0, content.length - 8));
      const snapshot = await client.call('snapshots.open', { path, verify: true });
      await two.put('/kept/key', '1');
      const { id } = await compare({
        left: side(snapshot.id, '/kept/'),
        right: side(ids.two, '/kept/'),
      });
      await expect(apply(ids.two, id)).rejects.toMatchObject({ code: 'FailedPrecondition' });
      expect(await stored(two, '/kept/')).toEqual({ '/kept/key': '1' });
    },
  );

  it('recognises one cluster behind two connections, and never deletes a nested side', async () => {
    await one.put('/n/x', 'new');
    await one.put('/n/old/x', 'old');
    const { id, ...found } = await compare({
      left: side(ids.again, '/n/old/'),
      right: side(ids.one, '/n/'),
    });
    expect(found).toMatchObject({
      isSameStore: true,
      excluded: 1,
      counts: { right: 0, changed: 1 },
    });
    await apply(ids.one, id);
    expect(await stored(one, '/n/')).toEqual({ '/n/x': 'old', '/n/old/x': 'old' });
  });

  it('reverts changes after their history is compacted, masks secrets, and counts leases', async () => {
    const secret = (password: string) =>
      JSON.stringify({
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name: 's' },
        data: { password },
      });
    await one.put('/h/rewritten', '1');
    await one.put('/h/secret', secret('b2xk'));
    const then = (await one.put('/h/gone', '1')).header?.revision ?? 0;
    await one.put('/h/rewritten', '1');
    await one.put('/h/secret', secret('bmV3'));
    await one.delete('/h/gone');
    const lease = await client.call('leases.grant', { clusterId: ids.one, ttl: 600 });
    await client.call('keys.put', {
      clusterId: ids.one,
      key: bytes('/h/lock'),
      value: bytes(''),
      lease: lease.id,
    });
    const sides = { left: side(ids.one, '/h/', then), right: side(ids.one, '/h/') };
    const { id, revisions } = await compare(sides);
    await one.compact(revisions.right);

    const { rows } = await client.call('compare.page', { id, filter, page: 0 });
    expect(rows.map(({ kind, name }) => `${kind} ${text(name)}`)).toEqual([
      'folder ',
      'left gone',
      'right lock',
      'changed secret',
    ]);
    expect(JSON.stringify(rows)).toContain('password: ');
    expect(JSON.stringify(rows)).not.toMatch(/b2xk|bmV3/);
    const rules = { ...EVERYTHING, includesLeased: false };
    const preview = await client.call('compare.applyCheck', { id, selection, to: 'right', rules });
    expect(preview).toMatchObject({ leased: 1, withheld: 1 });
    await apply(ids.one, id, { rules });
    expect(await stored(one, '/h/')).toEqual({
      '/h/gone': '1',
      '/h/lock': '',
      '/h/rewritten': '1',
      '/h/secret': secret('b2xk'),
    });
    await expect(compare(sides)).rejects.toMatchObject({
      code: 'Compacted',
      message: expect.stringContaining('of one'),
    });
    await expect(apply(ids.one, id, { to: 'left' })).rejects.toMatchObject({
      code: 'InvalidArgument',
    });
  });

  it('restarts if a compaction overtakes the scan', async () => {
    for (let i = 0; i < 20; i++) await one.put(`/c/${i}`, '1');
    const connection = new EtcdConnection([`http://${members[0]?.address}`]);
    onTestFinished(() => connection.dispose());
    let pages = 0;
    const range: EtcdConnection['range'] = async (request, options) => {
      if (text(request.key).startsWith('/c/') && request.limit && ++pages === 2) {
        await one.compact((await one.put('/c/late', '1')).header?.revision ?? 0);
      }
      return connection.range(request, options);
    };
    const etcd = {
      range,
      txn: connection.txn.bind(connection),
      leaseTimeToLive: connection.leaseTimeToLive.bind(connection),
    };
    const common = { etcd, name: 'one', values: new ValueDecoder(null) };
    const sides = {
      left: { ...side(ids.one, '/c/'), ...common },
      right: { ...side(ids.one, '/d/'), ...common },
    };
    const comparison = new Comparison(sides, { isKey: false });
    onTestFinished(() => comparison.close());
    const reports: CompareProgress[] = [];
    await comparison.run((progress) => reports.push(progress));
    expect(reports.at(-1)).toMatchObject({ isDone: true, counts: { left: 21 } });
    comparison.close();
    await expect(comparison.values(0)).rejects.toMatchObject({ code: 'NotFound' });
  });

  it('writes nothing from a comparison that was closed', async () => {
    await two.put('/closed/key', '1');
    const sides = { left: side(ids.one, '/closed/'), right: side(ids.two, '/closed/') };
    const stream = client.open('compare.run', sides);
    const { id } = await until('the comparison', () => stream.items.find(({ isDone }) => isDone));
    stream.close();
    await expect(apply(ids.two, id)).rejects.toMatchObject({ code: 'NotFound' });
    expect(await stored(two, '/closed/')).toEqual({ '/closed/key': '1' });
  });

  it.for([
    { lookup: 'Timeout', code: 'Timeout' },
    { lookup: 'Unsupported', code: 'PermissionDenied' },
  ] as const)(
    'writes nothing to an alias of a read-only cluster if identifying it fails with $lookup',
    async ({ lookup, code }) => {
      await one.put('/alias/key', '1');
      const { id } = await compare({
        left: side(ids.again, '/none/'),
        right: side(ids.one, '/alias/'),
      });
      await client.call('clusters.setReadOnly', { clusterId: ids.again, readOnly: true });
      const list = vi
        .spyOn(EtcdConnection.prototype, 'memberList')
        .mockRejectedValue(remoteError(lookup));
      onTestFinished(async () => {
        list.mockRestore();
        await client.call('clusters.setReadOnly', { clusterId: ids.again, readOnly: false });
      });
      await expect(apply(ids.one, id)).rejects.toMatchObject({ code });
      expect(await stored(one, '/alias/')).toEqual({ '/alias/key': '1' });
    },
  );

  it.runIf(hasConsul)(
    'keeps a key that was created in Consul after the comparison',
    inFull,
    async () => {
      const consul = await TestConsul.start();
      onTestFinished(() => consul.dispose());
      const source = await client.call('clusters.addRemote', {
        name: 'kv',
        endpoints: [consul.url],
      });
      await two.put('late/key', '1');
      const { id } = await compare({
        left: side(source.id, 'late/'),
        right: side(ids.two, 'late/'),
      });
      await consul.put({ 'late/key': '1' });
      await expect(apply(ids.two, id)).rejects.toMatchObject({
        message: expect.stringContaining('late/key exists in kv'),
      });
      expect(await stored(two, 'late/')).toEqual({ 'late/key': '1' });
    },
  );
});
