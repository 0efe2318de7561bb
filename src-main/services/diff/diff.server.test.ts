/** Compares and applies between a real etcd and a Raftdeck node, through the dispatcher. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { TestClient as EtcdClient } from '../../../test/support/client.ts';
import { removeDir, startMember, type TestMember, tempDir } from '../../../test/support/cluster.ts';
import { until } from '../../base/testing/wait.ts';
import type { DiffProgress } from '../../contract/diff/diff.ts';
import { DIFF_KINDS } from '../../contract/diff/kinds.ts';
import type { StreamInput } from '../../contract/streams.ts';
import { EtcdConnection } from '../../remote/connection.ts';
import { hasEtcd } from '../../remote/testing/etcd.ts';
import type { App } from '../app/app.ts';
import { bytes, openApp, TestClient, text } from '../testing/client.ts';
import { ValueDecoder } from '../values/value-decoder.ts';
import { Comparison } from './comparison.ts';

const filter = { kinds: [...DIFF_KINDS], text: '' };
const selection = { filter, isAll: true, folders: [], indexes: [] };

describe.runIf(hasEtcd)('a comparison', () => {
  const dataDir = tempDir();
  let members: TestMember[];
  let one: EtcdClient;
  let two: EtcdClient;
  let app: App;
  let client: TestClient;
  beforeAll(async () => {
    members = await Promise.all([startMember('etcd'), startMember('raftdeck')]);
    const [first, second] = members.map(({ address }) => `http://${address}`) as [string, string];
    [one, two] = [new EtcdClient(first), new EtcdClient(second)];
    app = await openApp(dataDir);
    client = new TestClient(app);
    for (const [name, url] of Object.entries({ one: first, two: second, again: first })) {
      await client.call('clusters.addRemote', { name, endpoints: [url] });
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

  async function compare(input: StreamInput<'diff.compare'>): Promise<DiffProgress> {
    const stream = client.open('diff.compare', input);
    onTestFinished(stream.close);
    await until('the comparison', () => stream.items.at(-1)?.isDone || stream.ends[0]);
    if (stream.ends[0]) throw stream.ends[0];
    return stream.items.at(-1) as DiffProgress;
  }

  async function ended<N extends 'diff.apply' | 'keys.bulkUndo'>(name: N, input: StreamInput<N>) {
    const { items, ends } = client.open<'diff.apply' | 'keys.bulkUndo'>(name, input);
    await until(name, () => ends.length > 0);
    if (ends[0]) throw ends[0];
    return items.at(-1);
  }

  const apply = (clusterId: string, id: string, more: Partial<StreamInput<'diff.apply'>> = {}) =>
    ended('diff.apply', {
      clusterId,
      id,
      to: 'right',
      selection,
      ...{ kinds: filter.kinds, skipsLeased: false },
      ...more,
    });

  it('applies across clusters, skips keys that changed since, and can be undone', async () => {
    for (const name of ['new', 'raced', 'same', 'value']) await one.put(`/a/${name}`, '1');
    const before = { '/b/extra': '2', '/b/raced': '2', '/b/same': '1', '/b/value': '2' };
    for (const [key, value] of Object.entries(before)) await two.put(key, value);
    const { id, ...found } = await compare({ left: side('one', '/a/'), right: side('two', '/b/') });
    expect(found).toMatchObject({
      counts: { left: 1, right: 1, changed: 2 },
      same: 1,
      isSameStore: false,
    });
    await two.put('/b/raced', 'theirs');
    const done = await apply('two', id);
    expect(done).toMatchObject({ ended: 'done', changed: 3, conflicts: 1 });
    expect(await stored(two, '/b/')).toEqual({
      '/b/new': '1',
      '/b/raced': 'theirs',
      '/b/same': '1',
      '/b/value': '1',
    });
    await ended('keys.bulkUndo', { clusterId: 'two', id: done?.id ?? '' });
    expect(await stored(two, '/b/')).toEqual({ ...before, '/b/raced': 'theirs' });

    await apply('one', id, { to: 'left', kinds: ['right'] });
    expect(await stored(one, '/a/')).toMatchObject({
      '/a/extra': '2',
      '/a/new': '1',
      '/a/value': '1',
    });
  });

  it('obeys the protections of the cluster that is written', async () => {
    await one.put('/p/key', '1');
    const { id } = await compare({ left: side('one', '/p/'), right: side('again', '/q/') });
    await client.call('clusters.guard', { clusterId: 'again' });
    await expect(apply('again', id)).rejects.toMatchObject({ code: 'Unconfirmed' });
    await client.call('clusters.setReadOnly', { clusterId: 'again', readOnly: true });
    await expect(apply('again', id)).rejects.toMatchObject({ code: 'PermissionDenied' });
    await expect(apply('two', id)).rejects.toMatchObject({ code: 'InvalidArgument' });
    expect(await stored(one, '/q/')).toEqual({});
  });

  it('recognises one cluster behind two connections, and never deletes a nested side', async () => {
    await one.put('/n/x', 'new');
    await one.put('/n/old/x', 'old');
    const { id, ...found } = await compare({
      left: side('again', '/n/old/'),
      right: side('one', '/n/'),
    });
    expect(found).toMatchObject({
      isSameStore: true,
      excluded: 1,
      counts: { right: 0, changed: 1 },
    });
    await apply('one', id);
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
    const lease = await client.call('leases.grant', { clusterId: 'one', ttlSeconds: 600 });
    await client.call('keys.put', {
      clusterId: 'one',
      key: bytes('/h/lock'),
      value: bytes(''),
      lease: lease.id,
    });
    const sides = { left: side('one', '/h/', then), right: side('one', '/h/') };
    const { id, revisions } = await compare(sides);
    await one.compact(revisions.right);

    const { rows } = await client.call('diff.page', { id, filter, page: 0 });
    expect(rows.map(({ kind, name }) => `${kind} ${text(name)}`)).toEqual([
      'folder ',
      'left gone',
      'right lock',
      'changed secret',
    ]);
    expect(JSON.stringify(rows)).toContain('password: ');
    expect(JSON.stringify(rows)).not.toMatch(/b2xk|bmV3/);
    expect((await client.call('diff.preview', { id, selection, limit: 0 })).right.leased).toBe(1);
    await apply('one', id, { skipsLeased: true });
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
    await expect(apply('one', id, { to: 'left' })).rejects.toMatchObject({
      code: 'InvalidArgument',
    });
  });

  it('starts again if a compaction overtakes the scan', async () => {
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
      left: { ...side('one', '/c/'), ...common },
      right: { ...side('one', '/d/'), ...common },
    };
    const comparison = new Comparison(sides, false);
    onTestFinished(() => comparison.close());
    const reports: DiffProgress[] = [];
    await comparison.run((progress) => reports.push(progress));
    expect(reports.at(-1)).toMatchObject({ isDone: true, counts: { left: 21 } });
  });
});
