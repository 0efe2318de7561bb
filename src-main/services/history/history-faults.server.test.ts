/** Checks the history of a real etcd with restricted users, hung members and lost data. etcdctl verifies the writes. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { MAX_OPERATIONS_KEPT } from '#contract/keys/operations.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth } from '#remote/testing/etcdctl.ts';
import { removeDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { bytes } from '../testing/client.ts';
import { below, finalItem, HistoryScene } from '../testing/history-scene.ts';

describe.skipIf(!hasEtcd)('the history of etcd', inFull, () => {
  it('lets a restricted user revert their part of a revision, and undo that', async () => {
    const scene = await HistoryScene.start();
    scene.ctl('put', '/app/a', '1');
    scene.ctl('put', '/secret', '1');
    scene.ctl('del', '/', '--prefix');
    enableAuth((...args) => scene.ctl(...args));
    await scene.connect({ user: { name: 'somebody', password: 'word' } });
    const stored = () => scene.ctl('--user=root:secret', 'get', '/', '--prefix');
    await expect(scene.page()).rejects.toMatchObject({ code: 'PermissionDenied' });
    expect((await scene.page(below('/app/'))).entries).toHaveLength(2);
    const revert = await scene.preview(4, below('/app/'));
    const { id } = await revert.run();
    expect(stored()).toBe('/app/a\n1\n');
    await scene.undo(id);
    expect(stored()).toBe('');
  });

  it('lists net changes to a restricted user, within their prefix', async () => {
    const scene = await HistoryScene.start();
    for (const key of ['/app/a', '/app/old/1', '/app/old/2', '/secret']) scene.ctl('put', key, '1');
    scene.ctl('compact', '5');
    for (const value of ['2', '3']) scene.ctl('put', '/app/a', value);
    scene.ctl('del', '/app/old/', '/t');
    enableAuth((...args) => scene.ctl(...args));
    await scene.connect({ user: { name: 'somebody', password: 'word' } });
    const read = (prefix: string) =>
      scene.client.call('history.page', {
        listedAt: 8,
        clusterId: scene.clusterId,
        filter: below(prefix),
        upTo: 8,
      });
    await expect(read('')).rejects.toMatchObject({ code: 'PermissionDenied' });
    const { after, entries } = await read('/app/');
    expect(after).toBe(5);
    expect(entries).toMatchObject([
      { revision: 8, counts: { deleted: 2 }, folder: new Uint8Array(bytes('/app/old/')) },
      { revision: 7, counts: { changed: 1 }, isNet: true },
      { revision: 6, counts: { changed: 1 }, isNet: true },
    ]);
  });

  it('lists a save of several keys as one entry, and undoes it after a compaction and a restart', async () => {
    const scene = await HistoryScene.start();
    scene.ctl('put', '/a', '1');
    scene.ctl('put', '/b', '2');
    const { undoId = '' } = await scene.client.call('keys.changeAll', {
      clusterId: scene.clusterId,
      changes: [
        { key: bytes('/a'), value: bytes('new'), expectModRevision: 2 },
        { key: bytes('/b'), value: null, expectModRevision: 3 },
        { key: bytes('/c'), value: bytes(''), expectModRevision: 0 },
      ],
    });
    await scene.whileClosed(() => scene.ctl('compact', '4'));
    expect(await scene.operation(undoId)).toMatchObject({
      entry: { counts: { created: 1, changed: 1, deleted: 1 } },
      spans: [{ after: 3, upTo: 4 }],
    });
    await scene.undo(undoId);
    expect(scene.ctl('get', '/', '--prefix')).toBe('/a\n1\n/b\n2\n');
  });

  it('rejects a preview and an undo from before the cluster was wiped', async () => {
    const scene = await HistoryScene.start();
    const member = scene.etcd.at(0);
    for (const value of ['1', '2', '3']) scene.ctl('put', '/a', value);
    const { id } = await (await scene.preview(4)).run();
    const revert = await scene.preview(3);
    await scene.whileClosed(async () => {
      await member.kill();
      removeDir(member.dataDir);
      await member.start();
      for (const value of ['x', 'y', 'z', 'y']) scene.ctl('put', '/a', value);
    });
    await expect(revert.run()).rejects.toMatchObject({ code: 'FailedPrecondition' });
    await expect(scene.undo(id)).rejects.toMatchObject({ code: 'FailedPrecondition' });
    expect((await scene.operation(id)).spans).toEqual([]);
    expect(scene.ctl('get', '/a')).toBe('/a\ny\n');
  });

  it.each(['kept', 'typo'])(
    'detaches the lease that a reverted put of "%s" attached',
    async (value) => {
      const scene = await HistoryScene.start();
      const lease = scene.ctl('lease', 'grant', '600').split(' ')[1] ?? '';
      scene.ctl('put', '/a', 'kept');
      scene.ctl('put', '/a', value, '--lease', lease);
      expect(await scene.preview(3)).toMatchObject({ same: 0, leased: 1, writes: 0 });
      await (await scene.preview(3, below(''), true)).run();
      scene.ctl('lease', 'revoke', lease);
      expect(scene.ctl('get', '/a')).toBe('/a\nkept\n');
    },
  );

  it('attaches the lease that a reverted put removed, unless it has expired', async () => {
    const scene = await HistoryScene.start();
    const lease = scene.ctl('lease', 'grant', '600').split(' ')[1] ?? '';
    scene.ctl('put', '/a', 'old', '--lease', lease);
    scene.ctl('put', '/a', 'new');
    const { id } = await (await scene.preview(3, below(''), true)).run();
    expect(scene.ctl('lease', 'timetolive', lease, '--keys')).toContain('[/a]');
    await scene.undo(id);
    scene.ctl('lease', 'revoke', lease);
    await (await scene.preview(3, below(''), true)).run();
    expect(scene.ctl('get', '/a')).toBe('/a\nold\n');
  });

  it('keeps the journal of a bulk deletion however many reverts are undone', async () => {
    const scene = await HistoryScene.start();
    scene.ctl('put', '/bulk/a', 'kept');
    scene.ctl('put', '/other', '1');
    const deletion = await finalItem(scene.client, 'keys.bulkRun', {
      clusterId: scene.clusterId,
      scope: { kind: 'prefix', prefix: bytes('/bulk/') },
      action: { kind: 'delete' },
      revision: 3,
    });
    let { id } = await (await scene.preview(3)).run();
    for (let i = 0; i < 2 * MAX_OPERATIONS_KEPT; i++) ({ id } = await scene.undo(id));
    await scene.undo(deletion.id);
    expect(scene.ctl('get', '/bulk/a')).toBe('/bulk/a\nkept\n');
  });

  it('records no revision for the time of a sleep, until a member responds again', async () => {
    const realNow = Date.now;
    let sleptMs = 0;
    const wallClock = vi.spyOn(Date, 'now').mockImplementation(() => realNow() + sleptMs);
    onTestFinished(() => wallClock.mockRestore());
    const { client, clusterId, etcd } = await HistoryScene.start();
    const { items } = client.open('cluster.overview', { clusterId });
    const timeline = () => client.call('storage.timeline', { clusterId });
    await until('the first sample', async () => (await timeline()).length > 0);
    etcd.at(0).signal('SIGSTOP');
    const count = items.length;
    await until('the last response is published', () => items.length > count);
    sleptMs = 3_600_000;
    const asleepAtMs = Date.now() - sleptMs / 2;
    await client.overviewWhere(
      clusterId,
      ({ cluster }) => cluster.health === 'unreachable',
      'the outage',
    );
    expect((await timeline()).filter(({ atMs }) => atMs > asleepAtMs)).toEqual([]);
    expect(await client.call('history.revisions', { clusterId, timesMs: [asleepAtMs] })).toEqual([
      null,
    ]);
  });

  it('records only the writes of the branch that ran, and undoes them', async () => {
    const scene = await HistoryScene.start();
    for (const key of ['/a', '/dir/1', '/dir/2']) scene.ctl('put', key, 'old');
    const before = scene.ctl('get', '/', '--prefix');
    const common = { clusterId: scene.clusterId, undoable: true };
    const missing = { kind: 'delete', key: bytes('/missing') } as const;
    await scene.client.call('keys.txn', {
      ...common,
      compare: [],
      success: [missing],
      failure: [],
    });
    await scene.client.call('keys.txn', {
      ...common,
      compare: [{ key: bytes('/a'), target: 'mod', operator: '=', value: 0 }],
      success: [{ kind: 'delete', key: bytes('/a') }],
      failure: [
        missing,
        { kind: 'put', key: bytes('/a'), value: bytes('new') },
        { kind: 'put', key: bytes('/b'), value: bytes('') },
        { kind: 'delete', key: bytes('/dir/1') },
        { kind: 'delete', key: bytes('/dir/'), prefix: true },
      ],
    });
    scene.ctl('compact', '5');
    expect((await scene.operation('b1')).entry.counts).toEqual({
      created: 1,
      changed: 1,
      deleted: 2,
    });
    await scene.undo('b1');
    expect(scene.ctl('get', '/', '--prefix')).toBe(before);
  });

  it('reverts named keys without replaying the history, if that revision changed them', async () => {
    const scene = await HistoryScene.start();
    scene.ctl('put', '/a', 'old');
    scene.ctl('put', '/b', 'other');
    scene.ctl('put', '/a', 'typo');
    const preview = (key: string) => scene.preview(4, below(''), false, [key]);
    await expect(preview('/b')).rejects.toMatchObject({ code: 'Compacted' });
    await (await preview('/a')).run();
    expect(scene.ctl('get', '/a')).toBe('/a\nold\n');
    const metrics = await (await fetch(`${scene.etcd.at(0).clientUrl}/metrics`)).text();
    expect(metrics).toMatch(/^etcd_debugging_mvcc_events_total 0$/m);
  });

  it('restores only the deleted key of a rename under the deletions filter', async () => {
    const scene = await HistoryScene.start();
    scene.ctl('put', '/old', 'v');
    await scene.client.call('keys.txn', {
      clusterId: scene.clusterId,
      compare: [],
      success: [
        { kind: 'delete', key: bytes('/old') },
        { kind: 'put', key: bytes('/new'), value: bytes('v') },
      ],
      failure: [],
    });
    await (await scene.preview(3, below('', { onlyDeletions: true }))).run();
    expect(scene.ctl('get', '/', '--prefix')).toBe('/new\nv\n/old\nv\n');
  });
});
