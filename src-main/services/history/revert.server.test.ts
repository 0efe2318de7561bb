/** Reverts selections on a real etcd, whose recent revisions are replayed. */
import { describe, expect, it, onTestFinished } from 'vitest';
import type { StreamInput } from '#contract/streams.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { TestClient as EtcdClient } from '#test/support/client.ts';
import { text } from '../testing/client.ts';
import { below, finalItem, HistoryScene } from '../testing/history-scene.ts';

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
    rules: Partial<StreamInput<'history.revertCheck'>> = {},
  ) => {
    const { client, clusterId } = scene;
    const revision = Math.max(...revisions);
    const selection = revisions.map((one) => ({ revision: one, keys: [] }));
    const input = { clusterId, filter: below(''), revision, selection, includesLeased: false };
    const check = await finalItem(client, 'history.revertCheck', { ...input, ...rules });
    const { checkedAt, digest } = check;
    const { acceptsDenial: _, ...runRules } = rules;
    const page = { clusterId, revision, checkedAt, digest, offset: 0, limit: 40 };
    return {
      check,
      list: async () =>
        (await client.call('history.revertKeys', page)).map(({ key, verdict, summary }) =>
          [text(key), verdict, summary?.right].join(' ').trim(),
        ),
      run: () => finalItem(client, 'history.revert', { ...input, ...runRules, checkedAt, digest }),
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
      '/app/a restore good a',
      '/app/b restore good b',
      '/app/c skipped',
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
    expect((await preview(revisions)).check).toMatchObject({ restores: 0, leased: 3 });
    const rules = { includesLeased: true, attachesLeases: true };
    const { check, run } = await preview(revisions, rules);
    expect(check).toMatchObject({ restores: 3, permanent: 1 });
    scene.ctl('lease', 'revoke', leases.late ?? '');
    expect(await run()).toMatchObject({ changed: 2, leaseEnded: 1 });
    const leaseOf = async (name: string) => (await etcd.get(`/services/${name}`)).kvs[0]?.lease;
    expect(await Promise.all(Object.keys(leases).map(leaseOf))).toEqual([
      BigInt(`0x${leases.alive}`),
      0n,
      undefined,
    ]);
  });

  it('writes only the permitted keys of a restricted user, on request', async () => {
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
    const rules = { filter, includesLeased: true, attachesLeases: true };
    const denied = await preview(revisions, { ...rules, acceptsDenial: true });
    expect(denied.check).toMatchObject({ restores: 3, unwritable: 1, forbidden: { count: 1 } });
    await expect(denied.run()).rejects.toMatchObject({ code: 'PermissionDenied' });
    const { check, run } = await preview(revisions, { ...rules, skipsUnwritable: true });
    expect(check).toMatchObject({ restores: 2, unwritable: 1, permanent: 1 });
    await run();
    const keys = scene.ctl('--user=net:word', 'get', '--prefix', '--keys-only', '/calico/');
    expect(keys.split(/\s+/).filter(Boolean)).toEqual(['/calico/ipam/1', '/calico/ipam/2']);
  });
});
