/** Checks of key and lease operations. */
import { expect } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { bytes, text } from '#services/testing/client.ts';
import type { Check } from './checks.ts';
import { below, ROOT, type Scene } from './scene.ts';

const key = (name: string) => bytes(ROOT + name);
const prefix = key;
const scope = (name: string) => ({ kind: 'prefix' as const, prefix: prefix(name) });
/** More than the number of members, so that a member that rejects requests is tried at least once. */
const ROUNDS = 6;
/** Enough data that the server is still reading when the import check is closed. */
const LARGE_KEYS = 48;
const LARGE_BYTES = 300_000;
const CLOSED_AFTER_MS = 80;

async function writesAndReads(scene: Scene): Promise<void> {
  const revision = await scene.put('kv/a', '1');
  await scene.put('kv/b', '2');
  const detail = await scene.get('kv/a');
  expect(detail).toMatchObject({ modRevision: revision, version: 1, lease: null });
  expect(text(detail?.value)).toBe('1');
  const write = { key: key('kv/a'), value: bytes('3') };
  const late = scene.call('keys.put', { ...write, expectModRevision: revision - 1 });
  await expect(late).rejects.toMatchObject({ code: 'Conflict' });
  await scene.call('keys.put', { ...write, expectModRevision: revision });
  expect(await scene.contents('kv/')).toEqual({ 'kv/a': '3', 'kv/b': '2' });
  const page = await scene.call('keys.list', { prefix: prefix('kv/'), limit: 1 });
  expect(page).toMatchObject({ count: 2, rows: [{ version: 2 }] });
  expect(await scene.call('keys.delete', { keys: [key('kv/a')] })).toMatchObject({ deleted: 1 });
  expect(await scene.get('kv/a')).toBeNull();
}

async function everyCallSucceeds(scene: Scene): Promise<void> {
  for (let round = 0; round < ROUNDS; round++) {
    await scene.put('rounds/a', `${round}`);
    expect(text((await scene.get('rounds/a'))?.value)).toBe(`${round}`);
    expect(await scene.call('keys.count', below('rounds/'))).toMatchObject({ count: 1 });
    const { id } = await scene.call('leases.grant', { ttl: 600 });
    expect(await scene.call('leases.ttl', { id })).toMatchObject({ grantedTtl: 600 });
    expect(await scene.call('leases.revoke', { ids: [id] })).toEqual({ revoked: 1 });
  }
}

async function runsTransactions(scene: Scene): Promise<void> {
  await scene.put('txn/a', '1');
  const compare = { key: key('txn/a'), target: 'value', operator: '=' } as const;
  const run = (value: string) =>
    scene.call('keys.txn', {
      compare: [{ ...compare, value: bytes(value) }],
      success: [
        { kind: 'put', key: key('txn/b'), value: bytes('2') },
        { kind: 'get', key: key('txn/'), prefix: true },
        { kind: 'delete', key: key('txn/a') },
      ],
      failure: [{ kind: 'get', key: key('txn/a') }],
    });
  expect(await run('1')).toMatchObject({
    succeeded: true,
    results: [{ kind: 'put' }, { kind: 'get', count: 2 }, { kind: 'delete', deleted: 1 }],
  });
  expect(await run('1')).toMatchObject({ succeeded: false, results: [{ kind: 'get', count: 0 }] });
}

async function keepsLeases(scene: Scene): Promise<void> {
  const { id } = await scene.call('leases.grant', { ttl: 600 });
  await scene.put('lease/a', '1', id);
  expect(await scene.get('lease/a')).toMatchObject({ lease: id });
  // A list may omit a lease that it does not know, but must not report that the key has none.
  const { rows } = await scene.call('keys.list', { prefix: prefix('lease/'), limit: 9 });
  expect(rows[0]?.lease).not.toBeNull();
  const past = await scene.call('keys.history', { key: key('lease/a'), limit: 9 });
  expect(past.versions[0]?.lease).not.toBeNull();
  const held = await scene.call('leases.keys', { id });
  expect(held.keys.map(text)).toEqual([`${ROOT}lease/a`]);
  expect((await scene.call('leases.renew', { id })).ttl).toBe(600);
  expect(await scene.call('leases.keepAlive', { id, on: true })).toEqual({ on: true });
  // A later write keeps the lease.
  await scene.put('lease/a', '2');
  expect(await scene.get('lease/a')).toMatchObject({ lease: id });
  expect(await scene.call('leases.revoke', { ids: [id] })).toEqual({ revoked: 1 });
  expect(await scene.get('lease/a')).toBeNull();
}

async function undoesBulkChanges(scene: Scene): Promise<void> {
  const { id } = await scene.call('leases.grant', { ttl: 600 });
  const names = ['bulk/a', 'bulk/b', 'bulk/c'];
  for (const name of names) await scene.put(name, `of ${name}`, id);
  await scene.put('bulk/free', 'of nobody');
  const before = await scene.contents('bulk/');
  const leases = async () => {
    const all = await Promise.all(names.map((name) => scene.get(name)));
    return all.map((detail) => detail?.lease);
  };
  const detach = { scope: scope('bulk/'), action: { kind: 'lease' as const, lease: null } };
  const remove = { scope: scope('bulk/'), action: { kind: 'delete' as const } };
  for (const [change, changes] of [
    [detach, 3],
    [remove, 4],
  ] as const) {
    const checked = await scene.last('keys.bulkCheck', change);
    expect(checked).toMatchObject({ total: 4, onLease: 3, isDone: true });
    expect(checked.writes + checked.deletes).toBe(changes);
    const { revision } = checked;
    const done = await scene.last('keys.bulkRun', { ...change, revision });
    expect(done).toMatchObject({ changed: changes, conflicts: 0, ended: 'done', canUndo: true });
    expect((await leases()).filter(Boolean)).toEqual([]);
    const back = await scene.last('keys.bulkUndo', { id: done.id });
    expect(back).toMatchObject({ changed: changes, conflicts: 0, ended: 'done' });
    expect(await scene.contents('bulk/')).toEqual(before);
    expect(await leases()).toEqual([id, id, id]);
  }
}

async function importsAndUndoes(scene: Scene): Promise<void> {
  for (const name of ['file/a', 'file/b']) await scene.put(name, `of ${name}`);
  const before = await scene.contents('file/');
  const items = await scene.gather('keys.export', { scope: scope('file/'), format: 'jsonl' });
  expect(items.at(-1)).toEqual({ kind: 'done', keys: 2 });
  const file = items.map((item) => (item.kind === 'chunk' ? item.text : '')).join('');
  await scene.deleteAll('file/');
  const { id } = await scene.call('keys.importOpen', { format: 'jsonl' });
  await scene.call('keys.importChunk', { id, bytes: bytes(file) });
  const checked = await scene.last('keys.importCheck', { id });
  expect(checked).toMatchObject({ writes: 2, replaces: 0, faultCount: 0, isDone: true });
  const { revision } = checked;
  const done = await scene.last('keys.importRun', { id, revision });
  expect(done).toMatchObject({ changed: 2, conflicts: 0, ended: 'done' });
  expect(await scene.contents('file/')).toEqual(before);
  await scene.last('keys.bulkUndo', { id: done.id });
  expect(await scene.contents('file/')).toEqual({});
}

/** Scans all keys during concurrent writes, so that the members are at different revisions. */
async function scansDuringWrites(scene: Scene): Promise<void> {
  const count = 40;
  const names = Array.from({ length: count }, (_, i) => `all/${i}`);
  await Promise.all(names.map((name) => scene.put(name, 'needle')));
  const where = { prefix: prefix('all/') };
  const what = { mode: 'contains', text: 'needle', inValues: true } as const;
  const found = async () => {
    const items = await scene.gather('keys.search', { ...where, ...what });
    return items.flatMap(({ hits }) => hits).length;
  };
  await until('all members have the keys', async () => (await found()) === count);
  let isBusy = true;
  const write = async () => {
    for (let i = 0; isBusy; i++) await scene.put('newest', `${i}`);
  };
  const writers = Promise.all([write(), write()]);
  try {
    for (let round = 0; round < ROUNDS; round++) {
      expect(await found()).toBe(count);
      const exported = { scope: scope('all/'), format: 'jsonl' } as const;
      expect(await scene.last('keys.export', exported)).toEqual({ kind: 'done', keys: count });
    }
  } finally {
    isBusy = false;
    await writers;
  }
}

async function measuresUsage(scene: Scene): Promise<void> {
  for (const name of ['usage/a', 'usage/a', 'usage/b']) await scene.put(name, 'value');
  await scene.call('keys.delete', { keys: [key('usage/b')] });
  await scene.put('after-usage', '');
  const where = { prefix: prefix('usage/') };
  await scene.gather('storage.scanUsage', where);
  const report = await scene.call('storage.usage', { ...where, order: 'bytes', limit: 9 });
  expect(report?.topKeys).toMatchObject([
    { key: key('usage/a'), versions: 2, keys: 1 },
    { key: key('usage/b'), versions: 2, isDeleted: true },
  ]);
}

async function showsHistory(scene: Scene): Promise<void> {
  const written = [];
  for (const value of ['1', '2', '3']) written.push(await scene.put('past/a', value));
  const page = await scene.call('keys.history', { key: key('past/a'), limit: 9 });
  expect(page.versions.map(({ modRevision }) => modRevision)).toEqual(written.reverse());
  expect(page.end).toBe('created');
  const { revision } = await scene.call('keys.delete', { keys: [key('past/a')] });
  const deletions = await scene.call('keys.deletions', { key: key('past/a') });
  expect(deletions).toMatchObject({ revisions: [revision], isComplete: true });
  const deletedKeys = await scene.call('keys.deleted', { prefix: prefix('past/') });
  expect(deletedKeys).toMatchObject({ keys: [{ deletedRevision: revision }], isComplete: true });
  const old = await scene.call('keys.get', { key: key('past/a'), revision: revision - 1 });
  expect(text(old?.value)).toBe('3');
  const bounds = await scene.call('keys.bounds', { prefix: prefix('past/') });
  expect(bounds.newest).toBeGreaterThanOrEqual(revision);
}

/** Closing an import check cancels its in-flight reads, which crashed some etcd versions. */
async function mayBeClosed(scene: Scene): Promise<void> {
  const value = 'x'.repeat(LARGE_BYTES);
  const names = Array.from({ length: LARGE_KEYS }, (_, i) => `large/${i}`);
  for (const name of names) await scene.put(name, value);
  const lines = names.map((name) => JSON.stringify({ key: ROOT + name, value: 'other' }));
  const { id } = await scene.call('keys.importOpen', { format: 'jsonl' });
  await scene.call('keys.importChunk', { id, bytes: bytes(lines.join('\n')) });
  const check = { id, rules: { overwrite: true } };
  for (let afterMs = 0; afterMs < CLOSED_AFTER_MS; afterMs += 4) {
    const stream = scene.open('keys.importCheck', check);
    await new Promise((resolve) => setTimeout(resolve, afterMs));
    stream.close();
  }
  expect(await scene.last('keys.importCheck', check)).toMatchObject({ replaces: LARGE_KEYS });
  expect(scene.members.map((member) => member.hasEnded)).not.toContain(true);
  await scene.deleteAll('large/');
}

export const KEY_CHECKS: readonly Check[] = [
  { title: 'writes, reads, lists and deletes keys', run: writesAndReads },
  { title: 'succeeds with every call, whichever member serves it', run: everyCallSucceeds },
  { title: 'runs the branch of a transaction that its comparison selects', run: runsTransactions },
  { title: 'shows and keeps leases', run: keepsLeases },
  { title: 'undoes bulk changes, including lease attachments', run: undoesBulkChanges },
  { title: 'imports a file and undoes it', run: importsAndUndoes },
  {
    title: 'cancels an import check without crashing the server',
    run: mayBeClosed,
    only: ['direct'],
  },
  { title: 'searches, exports and measures while others write', run: scansDuringWrites },
  { title: 'ranks keys by their retained versions', run: measuresUsage },
  { title: 'shows history and deleted keys', run: showsHistory },
];
