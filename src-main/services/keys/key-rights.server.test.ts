import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '#base/clock.ts';
import type { BulkProgress, BulkScope } from '#contract/keys/bulk.ts';
import type { PlanPreview } from '#contract/keys/plan.ts';
import type { ImportCheck } from '#contract/keys/transfer.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { newBulk, newFolder } from '../testing/bulk.ts';
import { lastItem } from '../testing/last-item.ts';
import { ClusterAccess } from '../users/access.ts';
import { setRole } from '../users/role-changes.ts';
import { addUser } from '../users/user-changes.ts';
import { BulkOperations } from './bulk/bulk-operations.ts';
import { listKeys } from './key-list.ts';
import { listDeletedKeys } from './revisions/deleted-keys.ts';
import { replayDeletions } from './revisions/deletion-search.ts';
import { historyBounds } from './revisions/history-bounds.ts';

let server: TestMember;
let etcd: EtcdConnection;
let bulk: BulkOperations;

const put = async (key: string) =>
  (await etcd.put({ key: Buffer.from(key), value: Buffer.from('v') })).header?.revision ?? 0;

describe.skipIf(!hasEtcd)('a user with permissions on only one prefix', () => {
  beforeAll(async () => {
    server = await startMember('etcd');
    enableAuth((...args) => etcdctl('--endpoints', server.clientUrl, ...args));
    const access = new Access({ user: { name: 'somebody', password: 'word' } });
    etcd = new EtcdConnection([server.clientUrl], { access });
    bulk = newBulk(etcd);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });

  it('imports a file whose keys are not adjacent', async () => {
    for (const key of ['/app/b', '/app/c', '/app/d']) await put(key);
    const lines = ['/app/a', '/app/b', '/app/e'].map((key) => `{"key":"${key}","value":"file"}`);
    const id = bulk.imports.open({ format: 'jsonl' });
    await bulk.imports.add(id, Buffer.from(lines.join('\n')));
    const file = { id, rules: { overwrite: true } };
    const checked = await lastItem<ImportCheck>((sink) => bulk.checkImport(file, sink));
    expect(checked).toMatchObject({ writes: 3, replaces: 1, isDone: true });
    const { revision } = checked;
    const done = await lastItem<BulkProgress>((sink) =>
      bulk.runImport({ ...file, revision }, sink),
    );
    expect(done).toMatchObject({ changed: 3, conflicts: 0, ended: 'done' });
  });

  it('deletes selected folders and keys', async () => {
    for (const key of ['/app/x/1', '/app/y/1', '/app/z']) await put(key);
    const prefixes = ['/app/x/', '/app/y/'].map((text) => ({ prefix: Buffer.from(text) }));
    const scope: BulkScope = { kind: 'several', ranges: prefixes, keys: [Buffer.from('/app/z')] };
    const action = { kind: 'delete' } as const;
    const { deletes, revision } = await lastItem<PlanPreview>((sink) =>
      bulk.check({ scope, action }, sink),
    );
    expect(deletes).toBe(3);
    const done = await lastItem<BulkProgress>((sink) =>
      bulk.run({ scope, action, revision }, sink),
    );
    expect(done).toMatchObject({ changed: 3, ended: 'done' });
  });

  it('resumes an operation only once the role allows all of its remaining keys', async () => {
    const root = new Access({ user: { name: 'root', password: 'secret' } });
    const all = new EtcdConnection([server.clientUrl], { access: root });
    const grant = (right: 'read' | 'both') =>
      setRole(all, {
        name: 'extra',
        permissions: [{ right, key: Buffer.from('/b'), rangeEnd: Buffer.alloc(0) }],
      });
    await grant('read');
    await all.write(AuthService.userGrantRole, { user: 'somebody', role: 'extra' });
    await all.put({ key: Buffer.from('/b') });
    const revision = await put('/app/resumed');
    const keys = ['/app/resumed', '/b'].map((key) => Buffer.from(key));
    const request = {
      scope: { kind: 'keys' as const, keys },
      action: { kind: 'delete' as const },
      revision,
    };
    // Without the check, as in earlier releases, etcd stops the operation.
    const folder = newFolder();
    const unchecked = new BulkOperations(etcd, folder);
    await expect(lastItem((sink) => unchecked.run(request, sink))).rejects.toThrow('permission');
    const access = new ClusterAccess({ etcd, clock: systemClock, name: () => 'somebody' });
    const checked = new BulkOperations(etcd, folder, { access });
    const resume = () => lastItem<BulkProgress>((sink) => checked.resume({ id: 'b1' }, sink));
    await expect(resume()).rejects.toThrow('somebody may not change 1 key: /b');
    await grant('both');
    expect(await resume()).toMatchObject({ changed: 2, ended: 'done' });
    all.dispose();
  });

  it('finds deleted keys in that prefix, and gets PermissionDenied outside it', async () => {
    const key = Buffer.from('/app/gone');
    await put('/app/gone');
    await etcd.deleteRange({ key });
    const deletedIn = (prefix: string) =>
      listDeletedKeys(etcd, { clusterId: 'c', prefix: Buffer.from(prefix) }, {});
    expect((await deletedIn('/app/g')).keys.map((one) => `${one.key}`)).toEqual(['/app/gone']);
    await expect(deletedIn('/other/')).rejects.toMatchObject({ code: 'PermissionDenied' });
    // The user may read the first key of the range, but not the rest.
    const range = { key, rangeEnd: Buffer.from('0') };
    await expect(replayDeletions(etcd, range, () => {}, {})).rejects.toMatchObject({
      code: 'PermissionDenied',
    });
  });

  it('lists a key and finds its deletion if the permission covers only that key', async () => {
    const key = Buffer.from('/one/key');
    const root = new Access({ user: { name: 'root', password: 'secret' } });
    const all = new EtcdConnection([server.clientUrl], { access: root });
    await setRole(all, {
      name: 'reader',
      permissions: [{ right: 'read', key, rangeEnd: Buffer.alloc(0) }],
    });
    await addUser(all, { name: 'single', password: 'word', roles: ['reader'] });
    await all.put({ key, value: Buffer.from('v') });
    const single = new Access({ user: { name: 'single', password: 'word' } });
    const mine = new EtcdConnection([server.clientUrl], { access: single });
    const list = (rangeEnd?: Buffer) =>
      listKeys(mine, { clusterId: 'c', prefix: key, rangeEnd, skip: 0, limit: 60 } as never, {});
    try {
      await expect(list()).rejects.toMatchObject({ code: 'PermissionDenied' });
      const { rows, next } = await list(Buffer.from('/one/key\0'));
      expect([rows.map((row) => `${row.key}`), next]).toEqual([['/one/key'], null]);
      await all.deleteRange({ key });
      const { keys } = await listDeletedKeys(mine, { clusterId: 'c', prefix: key }, {});
      expect(keys.map((one) => `${one.key}`)).toEqual(['/one/key']);
    } finally {
      all.dispose();
      mine.dispose();
    }
  });

  it('gets the bounds of the history', async () => {
    const compactedAt = await put('/app/old');
    const newest = await put('/app/old');
    const root = new Access({ user: { name: 'root', password: 'secret' } });
    const all = new EtcdConnection([server.clientUrl], { access: root });
    await all.compact({ revision: compactedAt, physical: false });
    all.dispose();
    const bounds = await historyBounds(etcd, null, {}, Buffer.from('/app/'));
    expect(bounds).toEqual({ compactedAt, newest });
  });
});
