/** Reads and reverts the history of a real etcd and of a Raftdeck node, through the dispatcher. */

import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { HistoryEntry, HistoryFilter } from '#contract/history/history.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { TestClient as EtcdClient } from '#test/support/client.ts';
import { removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import type { App } from '../app/app.ts';
import { bytes, openApp, TestClient, text } from '../testing/client.ts';
import { below, finalItem } from '../testing/history-scene.ts';
import * as events from './events.ts';
import { PAGE_ENTRIES } from './page-windows.ts';

function describeEntry({ changes, summary }: HistoryEntry): string {
  const keys = changes.map(({ kind, key }) => `${kind} ${text(key)}`);
  return `${keys.join(', ')}: ${summary?.left} → ${summary?.right}`;
}

describe.each([...new Set([ANY_ENGINE, 'raftdeck'] as const)])('the history of %s', (engine) => {
  const dataDir = tempDir();
  let member: TestMember;
  let etcd: EtcdClient;
  let app: App;
  let client: TestClient;
  let clusterId: string;
  beforeAll(async () => {
    member = await startMember(engine);
    const url = `http://${member.address}`;
    etcd = new EtcdClient(url);
    await etcd.put('/app/db/host', 'db1');
    await etcd.put('/app/db/user', 'shop');
    app = await openApp(dataDir);
    client = new TestClient(app);
    clusterId = (await client.call('clusters.addRemote', { name: 'shop', endpoints: [url] })).id;
  });
  afterAll(async () => {
    await app.close();
    etcd.close();
    await member.dispose();
    removeDir(dataDir);
  });

  it('fails if the cluster is below the revision of an earlier page', async () => {
    const filter = { prefix: bytes('/'), isKey: false, onlyDeletions: false };
    const { newest } = await client.call('history.page', { clusterId, filter });
    await client.call('history.page', { clusterId, filter, newest });
    await expect(
      client.call('history.page', { clusterId, filter, newest: newest + 1 }),
    ).rejects.toMatchObject({
      messageRef: { id: 'history.wentBack' },
    });
  });

  /** Reads a page and then its summaries, as the view does. */
  async function page(filter: HistoryFilter, span = {}) {
    const read = await client.call('history.page', { clusterId, filter, ...span });
    const summarized = read.entries.map(async (entry) => {
      const changes = entry.changes
        .slice(0, 1)
        .map(({ key, revision }) => ({ key: Buffer.from(key), revision }));
      const [summary = null] = await client.call('history.summaries', { clusterId, changes });
      return { ...entry, summary };
    });
    return { ...read, entries: await Promise.all(summarized) };
  }

  const stored = async (prefix: string) => Object.fromEntries(await etcd.local(prefix));
  const put = async (key: string, value: string) =>
    (await etcd.put(key, value)).header?.revision ?? 0;

  async function putTogether(keys: string[], value: string, lease = 0n): Promise<number> {
    const success = keys.map((key) => ({
      request: {
        $case: 'requestPut' as const,
        value: { key: Buffer.from(key), value: Buffer.from(value), lease },
      },
    }));
    return (await etcd.txn({ success })).header?.revision ?? 0;
  }

  async function preview(revision: number, filter = below(''), includesLeased = false) {
    const input = { clusterId, filter, revision, rules: { includesLeased } };
    const check = await finalItem(client, 'history.revertCheck', input);
    const run = (digest = check.digest) =>
      finalItem(client, 'history.revert', { ...input, checkedAt: check.revision, digest });
    return { ...check, run };
  }

  it('lists an edit and a deletion of keys that predate the connection, and reverts both', async () => {
    await etcd.put('/app/db/host', 'typo');
    await etcd.delete('/app/db/user');
    expect((await page(below(''))).entries.map(describeEntry)).toEqual([
      'deleted /app/db/user: shop → null',
      'changed /app/db/host: db1 → typo',
      'created /app/db/user: null → shop',
      'created /app/db/host: null → db1',
    ]);
    expect((await page(below('', { onlyDeletions: true }))).entries).toHaveLength(1);
    expect((await page(below('/app/db/h', { isKey: true }))).entries).toEqual([]);

    const edit = await preview(4);
    expect(edit).toMatchObject({ writes: 1, deletes: 0 });
    const { id } = await edit.run();
    await (await preview(5)).run();
    expect(await stored('/app/')).toEqual({ '/app/db/host': 'db1', '/app/db/user': 'shop' });
    await finalItem(client, 'keys.bulkUndo', { clusterId, id });
    expect(await stored('/app/')).toMatchObject({ '/app/db/host': 'typo' });
  });

  it('lists a transaction once, and skips keys that changed before or after the preview', async () => {
    const keys = ['/txn/a', '/txn/b', '/txn/c', '/txn-other'];
    await putTogether(keys, 'old');
    const revision = await putTogether(keys, 'new');
    expect((await page(below('/txn/'))).entries).toMatchObject([
      { revision, counts: { changed: 3 } },
      { counts: { created: 3 } },
    ]);
    await put('/txn/a', 'theirs');
    const revert = await preview(revision, below('/txn/'));
    expect(revert).toMatchObject({ writes: 2, skipped: 1 });
    await put('/txn/b', 'theirs');
    await expect(revert.run('another preview')).rejects.toMatchObject({
      code: 'FailedPrecondition',
    });
    expect(await revert.run()).toMatchObject({ changed: 1, conflicts: 1 });
    expect(await stored('/txn')).toEqual({
      '/txn/a': 'theirs',
      '/txn/b': 'theirs',
      '/txn/c': 'old',
      '/txn-other': 'new',
    });
  });

  it('reverts a creation only while the key is the one that was created', async () => {
    const first = await put('/again', 'same');
    await etcd.delete('/again');
    const second = await put('/again', 'same');
    expect(await preview(first)).toMatchObject({ deletes: 0, skipped: 1 });
    await (await preview(second)).run();
    expect(await stored('/again')).toEqual({});
  });

  it('replays the history again for a revert only if another preview came in between', async () => {
    const older = await preview(await put('/previewed/a', 'v'));
    const last = await preview(await put('/previewed/b', 'v'));
    const replay = vi.spyOn(events, 'replayChanges');
    onTestFinished(() => replay.mockRestore());
    await older.run();
    expect(replay).toHaveBeenCalledOnce();
    await last.run();
    expect(replay).toHaveBeenCalledOnce();
    expect(await stored('/previewed/')).toEqual({});
  });

  it('reads past hidden keys, and finds a change by its previous value', async () => {
    const after = await put('/noisy/level', 'info');
    await put('/noisy/level', 'debug');
    await Promise.all(
      Array.from({ length: PAGE_ENTRIES + 1 }, (_, i) => put(`/noisy/beat/${i % 5}`, `${i}`)),
    );
    for (const search of [
      { words: [], hiddenPrefixes: [bytes('/noisy/beat/')] },
      { words: ['INFO'] },
    ]) {
      const { entries } = await page(below('/noisy/'), { after, search });
      expect(entries.map(describeEntry)).toEqual(['changed /noisy/level: info → debug']);
    }
  });

  it('restores a key whose lease has ended only on request', async () => {
    const { id } = await client.call('leases.grant', { clusterId, ttl: 600 });
    const deletion = (await putTogether(['/lock'], 'held', BigInt(`0x${id}`))) + 1;
    await client.call('leases.revoke', { clusterId, ids: [id] });
    const change = { clusterId, key: bytes('/lock'), revision: deletion };
    expect(await client.call('history.values', change)).toMatchObject({ formerLease: id });
    expect(await preview(deletion)).toMatchObject({ writes: 0, leased: 1 });
    await (await preview(deletion, below(''), true)).run();
    expect((await etcd.get('/lock')).kvs).toMatchObject([{ lease: 0n }]);
  });

  it('pages backwards without gaps or repeats', inFull, async () => {
    const writes = Array.from({ length: 2.5 * PAGE_ENTRIES }, async (_, i) => {
      const [revision] = await Promise.all([put(`/many/${i}`, 'x'), put('/noise', 'x')]);
      return revision;
    });
    const written = (await Promise.all(writes)).sort((a, b) => b - a);
    const first = await page(below('/many/'));
    const second = await page(below('/many/'), { upTo: first.after });
    const third = await page(below('/many/'), { upTo: second.after });
    const entries = [first, second, third].flatMap((one) => one.entries);
    expect(entries.map(({ revision }) => revision)).toEqual(written);
    expect(first.entries).toHaveLength(PAGE_ENTRIES);
    expect(third).toMatchObject({ after: 1, isConfirmed: true });
    expect((await page(below('/many/'), { after: written[2] })).entries).toHaveLength(2);
  });

  it('summarises the fields that users set, and masks secrets', async () => {
    const deployment = (generation: number, replicas: number) =>
      JSON.stringify({
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { name: 'web', generation },
        spec: { paused: false, replicas },
        status: { replicas: 13 - replicas },
      });
    await put('/registry/deployments/shop/web', deployment(1, 4));
    await put('/registry/deployments/shop/web', deployment(2, 9));
    expect((await page(below('/registry/d'))).entries).toMatchObject([
      { summary: { left: 'spec.replicas: 4', right: '9' } },
      { summary: { left: null, right: 'replicas: 4' } },
    ]);
    for (const password of ['aHVudGVyMg==', 'aHVudGVyMw==']) {
      const secret = {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name: 'db' },
        data: { password },
      };
      await put('/registry/secrets/shop/db', JSON.stringify(secret));
    }
    const { entries } = await page(below('/registry/s'));
    expect(entries).toHaveLength(2);
    expect(entries.map(describeEntry).join()).not.toMatch(/aHVudGVy|hunter/);
  });

  it('refuses to revert an edit at the compact revision, and reports the compaction', async () => {
    await put('/edge', 'one');
    const revision = await put('/edge', 'two');
    const revert = await preview(revision);
    await etcd.compact(revision);
    expect(await page(below('/edge'))).toMatchObject({ entries: [], compactedAt: revision });
    await expect(preview(revision)).rejects.toMatchObject({ code: 'Compacted' });
    await expect(revert.run()).rejects.toMatchObject({ code: 'Compacted' });
    expect(await stored('/edge')).toEqual({ '/edge': 'two' });
  });

  it('describes an operation of several transactions as one entry, after a compaction', async () => {
    const keys = Array.from({ length: 200 }, (_, i) => `/bulk/${i}`);
    await putTogether(keys.slice(0, 100), 'kept');
    const before = await putTogether(keys.slice(100), 'kept');
    const scope = { kind: 'prefix', prefix: bytes('/bulk/') } as const;
    const { id, revision } = await finalItem(client, 'keys.bulkRun', {
      clusterId,
      scope,
      action: { kind: 'delete' },
      revision: before,
    });
    expect(await preview(before + 1)).toMatchObject({ scanned: 128, total: 128, isDone: true });
    await etcd.compact(revision);
    expect(
      await client.call('history.operation', { clusterId, id, filter: below('') }),
    ).toMatchObject({
      entry: { revision, counts: { deleted: 200 }, summary: { left: 'kept' } },
      spans: [{ after: before, upTo: before + 2 }],
    });
    const change = { key: bytes('/bulk/99'), revision, operation: id };
    const values = await client.call('history.values', { clusterId, ...change });
    expect([values.before && text(values.before), values.after]).toEqual(['kept', null]);
  });

  it('keeps the times that it has observed across a restart', async () => {
    const timeOf = async (revision: number) =>
      (await client.call('history.times', { clusterId, revisions: [revision] }))[0];
    const sampled = (revision: number) =>
      until('a sample', async () => {
        const [now] = await client.call('history.revisions', { clusterId, timesMs: [Date.now()] });
        return now === revision;
      });
    client.open('cluster.overview', { clusterId });
    await sampled(await put('/timed', 'unobserved'));
    const revision = await put('/timed', 'observed');
    await sampled(revision);
    await app.close();
    const closedAtMs = Date.now();
    app = await openApp(dataDir);
    client = new TestClient(app);
    expect(await client.call('history.revisions', { clusterId, timesMs: [closedAtMs] })).toEqual([
      revision,
    ]);
    expect(await timeOf(revision)).toBeLessThanOrEqual(closedAtMs);
    expect(await timeOf(2)).toBeNull();
  });
});
