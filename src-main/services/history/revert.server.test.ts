/** Reverts selections on a real etcd, whose recent revisions are replayed. */

import { describe, expect, it, onTestFinished } from 'vitest';
import type { SelectedRevision } from '#contract/history/history.ts';
import type { StreamInput } from '#contract/streams.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { TestClient as EtcdClient } from '#test/support/client.ts';
import { inFull } from '#test/support/full.ts';
import { mapInParallel } from '../shared/parallel.ts';
import { bytes, text } from '../testing/client.ts';
import { below, finalItem, HistoryScene } from '../testing/history-scene.ts';
import { MAX_CHANGES_AMONG } from './neighbours.ts';

async function open() {
  const scene = await HistoryScene.start();
  const etcd = new EtcdClient(scene.etcd.at(0).clientUrl);
  onTestFinished(() => etcd.close());
  const revisionOf = async (write: Promise<unknown>) => {
    await write;
    return (await etcd.get('/')).header?.revision ?? 0;
  };
  const preview = async (
    revisions: number[],
    more: Partial<StreamInput<'history.revertCheck'>> = {},
  ) => {
    const { client, clusterId } = scene;
    const revision = Math.max(...revisions);
    const selection = revisions.map((one) => ({ revision: one, keys: [] }));
    const input = { clusterId, filter: below(''), revision, selection };
    const check = await finalItem(client, 'history.revertCheck', { ...input, ...more });
    const { revision: checkedAt, digest } = check;
    const page = { clusterId, revision, checkedAt, digest, offset: 0, limit: 40 };
    return {
      check,
      list: async () =>
        (await client.call('history.revertKeys', page)).map(
          ({ key, verdict, ifOverwritten, summary }) =>
            [text(key), verdict, ifOverwritten, summary?.right].filter(Boolean).join(' '),
        ),
      run: (choices: Pick<StreamInput<'history.revert'>, 'rules'> = {}) =>
        finalItem(client, 'history.revert', {
          ...input,
          ...more,
          ...choices,
          checkedAt,
          digest,
        }),
    };
  };
  return { scene, etcd, revisionOf, preview };
}

describe.skipIf(!hasEtcd)('the revert of a selection', () => {
  it('lists each key with its value, and is one operation with one undo', async () => {
    const { scene, etcd, revisionOf, preview } = await open();
    for (const name of ['a', 'b', 'c', 'd']) await etcd.put(`/app/${name}`, `good ${name}`);
    const revisions = [
      await revisionOf(etcd.delete('/app/a')),
      await revisionOf(etcd.put('/app/b', 'bad')),
      await revisionOf(etcd.put('/app/c', 'bad')),
    ];
    await etcd.put('/app/d', 'routine');
    revisions.push(await revisionOf(etcd.put('/app/b', 'worse')));
    revisions.push(await revisionOf(etcd.put('/app/e', 'stray')));
    await etcd.put('/app/c', 'by hand');
    const broken = await etcd.local('/app/');
    const { list, run } = await preview(revisions);
    expect(await list()).toEqual([
      '/app/c skipped restore good c',
      '/app/a restore good a',
      '/app/b restore good b',
      '/app/e delete',
    ]);
    const { id } = await run();
    expect(Object.fromEntries(await etcd.local('/app/'))).toEqual({
      '/app/a': 'good a',
      '/app/b': 'good b',
      '/app/c': 'by hand',
      '/app/d': 'routine',
    });
    await scene.whileClosed(() => {});
    const { clusterId } = scene;
    const { items } = scene.client.open('keys.operations', { clusterId });
    await expect.poll(() => items.at(-1)).toMatchObject([{ id, revertCount: 5 }]);
    await scene.undo(id);
    expect(await etcd.local('/app/')).toEqual(broken);
  });

  it(
    'lists the keys that have changed again first, and overwrites the named ones as they were previewed',
    inFull,
    async () => {
      const { scene, etcd, revisionOf, preview } = await open();
      const names = ['a', 'config', 'late', 'leader', 'status'];
      for (const name of names) await etcd.put(`/pg/${name}`, `good ${name}`);
      const revisions = [await revisionOf(etcd.put('/pg/stray', 'bad'))];
      for (const name of names) revisions.push(await revisionOf(etcd.delete(`/pg/${name}`)));
      for (const name of ['config', 'late', 'status', 'stray'])
        await etcd.put(`/pg/${name}`, 'new');
      const lease = /lease (\w+)/.exec(scene.ctl('lease', 'grant', '600'))?.[1];
      scene.ctl('put', `--lease=${lease}`, '/pg/leader', 'new');
      const overwrites = ['a', 'config', 'late', 'leader', 'stray', 'unselected'].map((name) =>
        Buffer.from(`/pg/${name}`),
      );
      const named = await preview(revisions, { rules: { except: overwrites } });
      expect(named.check).toMatchObject({ writes: 4, deletes: 1, skipped: 1, changedAgain: 5 });

      const { check, list, run } = await preview(revisions);
      expect(check).toMatchObject({ writes: 1, deletes: 0, skipped: 5, changedAgain: 5 });
      await etcd.put('/pg/late', 'after the preview');
      const broken = await etcd.local('/pg/');
      const outcome = await run({ rules: { except: overwrites } });
      expect(outcome).toMatchObject({ changed: 4, conflicts: 1 });
      expect(Object.fromEntries(await etcd.local('/pg/'))).toEqual({
        '/pg/a': 'good a',
        '/pg/config': 'good config',
        '/pg/late': 'after the preview',
        '/pg/leader': 'good leader',
        '/pg/status': 'new',
      });
      expect((await etcd.get('/pg/leader')).kvs[0]?.lease).toBe(BigInt(`0x${lease}`));
      expect(await list()).toEqual([
        ...names.slice(1).map((name) => `/pg/${name} skipped restore good ${name}`),
        '/pg/stray skipped delete',
        '/pg/a restore good a',
      ]);
      await scene.undo(outcome.id);
      expect(await etcd.local('/pg/')).toEqual(broken);
    },
  );

  it(
    'names the unselected changes that continue it, but no heartbeats and no reverted ones',
    inFull,
    async () => {
      const { scene, etcd, revisionOf, preview } = await open();
      const keysOf = (folder: string, length: number) =>
        Array.from({ length }, (_, i) => `${folder}${i}`);
      const keys = [...keysOf('/groups/', 6), ...keysOf('/users/', 20)];
      for (const key of keys) await etcd.put(key, 'v');
      const selection: SelectedRevision[] = [];
      for (const key of keys) {
        selection.push({ revision: await revisionOf(etcd.delete(key)), keys: [bytes(key)] });
        await etcd.put('/users/heartbeat', key);
      }
      const neighboursOf = async (selection: SelectedRevision[]) => {
        const revision = selection.at(-1)?.revision ?? 0;
        const input = { clusterId: scene.clusterId, filter: below(''), revision, selection };
        const found = await scene.client.call('history.otherKeys', input);
        return found.neighbours?.map(
          ({ side, change, count }) => `${side} ${text(change.key)} ${count}`,
        );
      };
      expect(await neighboursOf(selection)).toEqual([]);
      expect(await neighboursOf(selection.slice(6).toSpliced(4, 1).slice(0, -2))).toEqual([
        'before /groups/5 6',
        'among /users/4 1',
        'after /users/18 2',
      ]);
      for (const key of ['/groups/0', '/groups/5']) await etcd.put(key, 'v');
      expect(await neighboursOf(selection.slice(6))).toEqual(['before /groups/5 6']);
      await (await preview(selection.slice(0, 6).map(({ revision }) => revision))).run();
      expect(await neighboursOf(selection.slice(6))).toEqual([]);

      // The first and the last key of the unselected part already had the script's value.
      const flags = keysOf('/flags/', 20);
      for (const [i, key] of flags.entries()) await etcd.put(key, i % 9 === 0 ? 'off' : 'on');
      const script: SelectedRevision[] = [];
      for (const key of flags) {
        script.push({ revision: await revisionOf(etcd.put(key, 'off')), keys: [bytes(key)] });
      }
      expect(await neighboursOf(script.slice(10))).toEqual(['before /flags/9 10']);
    },
  );

  it('limits the changes among a long selection, and skips reverted ones', inFull, async () => {
    const { scene, etcd } = await open();
    const keys = Array.from({ length: 5 * MAX_CHANGES_AMONG }, (_, i) => `/app/${i}`);
    const written = await mapInParallel(keys, 64, async (key) => ({
      revision: (await etcd.put(key, 'v')).header?.revision ?? 0,
      keys: [bytes(key)],
    }));
    const selection = written.filter(({ revision }) => revision % 2 === 0);
    const revision = Math.max(...selection.map((one) => one.revision));
    const input = { clusterId: scene.clusterId, filter: below(''), revision, selection };
    const findAmong = async () =>
      (await scene.client.call('history.otherKeys', input)).neighbours?.find(
        ({ side }) => side === 'among',
      );
    const among = await findAmong();
    expect(among?.change.revision).toBe(revision - 1);
    expect(among?.count).toBeGreaterThanOrEqual(MAX_CHANGES_AMONG);
    expect(among?.count).toBeLessThan(2 * MAX_CHANGES_AMONG);

    const reverted = written
      .filter(({ revision }) => revision % 2 === 1)
      .sort((a, b) => b.revision - a.revision)
      .slice(0, 1.6 * MAX_CHANGES_AMONG);
    await mapInParallel(reverted, 64, ({ keys }) => etcd.delete(keys.map(text).join()));
    expect((await findAmong())?.count).toBeGreaterThanOrEqual(0.8 * MAX_CHANGES_AMONG);
  });

  it('attaches a lease that still exists, and skips a key whose lease ends after the preview', async () => {
    const { scene, etcd, revisionOf, preview } = await open();
    const leases: Record<string, string> = {};
    const revisions: number[] = [];
    for (const name of ['alive', 'gone', 'late']) {
      leases[name] = /lease (\w+)/.exec(scene.ctl('lease', 'grant', '600'))?.[1] ?? '';
      scene.ctl('put', `--lease=${leases[name]}`, `/services/${name}`, 'up');
      revisions.push(await revisionOf(etcd.delete(`/services/${name}`)));
    }
    scene.ctl('lease', 'revoke', leases.gone ?? '');
    expect((await preview(revisions)).check).toMatchObject({ writes: 2, leased: 1 });
    const more = { rules: { includesLeased: true } };
    const { check, run } = await preview(revisions, more);
    expect(check).toMatchObject({ writes: 3, permanent: 1 });
    scene.ctl('lease', 'revoke', leases.late ?? '');
    expect(await run()).toMatchObject({ changed: 2, leaseEnded: 1 });
    const leaseOf = async (name: string) => (await etcd.get(`/services/${name}`)).kvs[0]?.lease;
    expect(await Promise.all(Object.keys(leases).map(leaseOf))).toEqual([
      BigInt(`0x${leases.alive}`),
      0n,
      undefined,
    ]);
  });

  it('writes only the permitted keys of a restricted user, on request', inFull, async () => {
    const { scene, etcd, revisionOf, preview } = await open();
    const revisions: number[] = [];
    // The user may not attach a key to this lease, because it has another team's key too.
    const lease = `--lease=${/lease (\w+)/.exec(scene.ctl('lease', 'grant', '600'))?.[1]}`;
    scene.ctl('put', lease, '/other/held', 'v');
    for (const key of ['/calico/ipam/1', '/calico/ipam/2', '/calico/policy']) {
      scene.ctl('put', ...(key.endsWith('1') ? [lease] : []), key, 'v');
      revisions.push(await revisionOf(etcd.delete(key)));
    }
    for (const command of [
      'user add root:secret',
      'user grant-role root root',
      'role add net',
      'role grant-permission net --prefix read /calico/',
      'role grant-permission net --prefix readwrite /calico/ipam/',
      'user add net:word',
      'user grant-role net net',
      'auth enable',
    ])
      scene.ctl(...command.split(' '));
    await scene.connect({ user: { name: 'net', password: 'word' } });
    const filter = { ...below(''), acceptsReadable: true };
    const more = { filter, rules: { includesLeased: true } };
    const denied = await preview(revisions, more);
    expect(denied.check).toMatchObject({ writes: 3, unwritable: 1, forbidden: { count: 1 } });
    await expect(denied.run()).rejects.toMatchObject({ code: 'PermissionDenied' });
    const { check, run } = await preview(revisions, {
      filter,
      rules: { ...more.rules, skipsUnwritable: true },
    });
    expect(check).toMatchObject({ writes: 2, unwritable: 1, permanent: 1 });
    await run();
    const keys = scene.ctl('--user=net:word', 'get', '--prefix', '--keys-only', '/calico/');
    expect(keys.split(/\s+/).filter(Boolean)).toEqual(['/calico/ipam/1', '/calico/ipam/2']);
  });
});
