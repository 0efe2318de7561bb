// @module-tag full
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { hasPostgres, sharedPostgres, type TestPostgres } from '#test/support/postgres.ts';
import { rangeRequest } from '../apply/testing/machine.ts';
import { RecordingSink, watchSpec } from '../apply/testing/watchers.ts';
import { RETAINED_COMMITS } from './history-cleaner.ts';
import type { DatabaseNode } from './node.ts';
import { getValue, nodeForTest, openNode, putKey, readRange } from './testing/nodes.ts';
import { DatabaseProxy } from './testing/proxy.ts';

const TABLES = ['head', 'live', 'past', 'log', 'block', 'lease', 'setting'];
const BACK_UP = TABLES.map(
  (t) => `DROP TABLE IF EXISTS old_${t}; CREATE TABLE old_${t} AS TABLE ${t}`,
).join(';');
const RESTORE = TABLES.map((t) => `DELETE FROM ${t}; INSERT INTO ${t} TABLE old_${t}`).join(';');
const BUMP = 1_000_000_000;

type Observe = (late: DatabaseNode, other: DatabaseNode) => Promise<unknown>;

/** The other ways in which a node learns of a commit. */
const OBSERVATIONS: Record<string, Observe> = {
  'its own lease grant': (late) =>
    late.propose({ $case: 'leaseGrant', value: { ID: 1n, TTL: 600 } }),
  'a read': (late, other) => putKey(other, 'owner', 'lost').then(() => getValue(late, 'owner')),
  'a new role': async (late, other) => {
    await other.propose({ $case: 'roleAdd', value: { name: 'lost' } });
    await late.linearizableRead();
  },
  'a watch': async (late, other) => {
    const sink = new RecordingSink(late.state);
    late.state.hub.watch(watchSpec({ key: 'owner' }), sink);
    await putKey(other, 'owner', 'lost');
    await expect.poll(() => sink.events).toHaveLength(1);
  },
};

describe.skipIf(!hasPostgres)('a node that reconnects', () => {
  let postgres: TestPostgres;
  let url: string;

  beforeAll(async () => {
    postgres = await sharedPostgres();
    url = postgres.database();
  });

  /** Opens a node, backs up the database, lets the node observe more commits, and disconnects it. */
  async function disconnectAfter(observe: Observe) {
    const proxy = await DatabaseProxy.to(postgres.port);
    onTestFinished(() => proxy.close());
    const onReset = vi.fn();
    const other = await openNode('other', url);
    await putKey(other, 'owner', 'old');
    const late = await nodeForTest('late', proxy.url(url), onReset);
    postgres.sql(BACK_UP);
    await observe(late, other);
    await other.stop();
    proxy.switchTo(undefined);
    return { late, onReset, reconnect: () => proxy.switchTo(postgres.port) };
  }

  async function writeAgain(puts: number): Promise<DatabaseNode> {
    const node = await nodeForTest('new', url);
    for (let i = 0; i < puts; i++) await putKey(node, 'new');
    return node;
  }

  async function expectDetection(observe: Observe, puts: number): Promise<void> {
    const { late, onReset, reconnect } = await disconnectAfter(observe);
    postgres.sql(RESTORE);
    await writeAgain(puts);
    reconnect();
    await expect(getValue(late, 'owner')).rejects.toMatchObject({ code: 'Timeout' });
    await expect(putKey(late, 'owner')).rejects.toMatchObject({ code: 'Timeout' });
    expect(onReset.mock.calls).toEqual([[expect.any(String), 'lost']]);
  }

  test.each([0, 1, 3])('detects the loss of its put after %i new commits', (puts) =>
    expectDetection((late) => putKey(late, 'owner', 'lost'), puts),
  );

  test.each(Object.entries(OBSERVATIONS))('detects the loss of %s', (_, observe) =>
    expectDetection(observe, 3),
  );

  test('continues if nothing was lost, even if its last commit was compacted', async () => {
    const { late, onReset, reconnect } = await disconnectAfter((node) =>
      putKey(node, 'owner', 'kept'),
    );
    await compactAll(await writeAgain(3));
    reconnect();
    expect(await getValue(late, 'owner')).toBe('kept');
    expect(onReset).not.toHaveBeenCalled();
  });

  test('verifies its last commit if only the next revision was compacted', async () => {
    const { late } = await disconnectAfter((node) => putKey(node, 'owner'));
    const revision = await compactAll(await writeAgain(1));
    // The node has this state after the server restarts.
    const previous = late.handover && { ...late.handover, instance: 'former' };
    const next = await nodeForTest('late', url, undefined, { previous });
    expect(next.state.revision).toBe(revision);
  });

  test('resets without advancing the revision if a restored database has compacted its last commit', async () => {
    const { late, onReset, reconnect } = await disconnectAfter((node) => putKey(node, 'owner'));
    postgres.sql(
      'ALTER TABLE head RENAME TO former; CREATE TABLE head (LIKE former INCLUDING ALL); INSERT INTO head TABLE former; DROP TABLE former',
    );
    const revision = await compactAll(await writeAgain(3));
    reconnect();
    await expect(getValue(late, 'owner')).rejects.toThrow();
    expect(onReset.mock.calls).toEqual([[expect.any(String), 'unverified']]);
    const next = await nodeForTest('late', url, undefined, { previous: late.handover });
    expect(next.state.revision).toBe(revision);
  });

  test('advances the revision once for all nodes, and keeps the keys', async () => {
    const { late } = await disconnectAfter((node) => putKey(node, 'owner', 'lost'));
    const lostRevision = late.state.revision;
    postgres.sql(RESTORE);
    const onReset = vi.fn();
    const unaffected = await nodeForTest('unaffected', url, onReset);
    const reopen = (name: string) => nodeForTest(name, url, undefined, { previous: late.handover });
    const [a, b] = await Promise.all([reopen('a'), reopen('b')]);
    const revision = lostRevision + BUMP;
    for (const { state } of [a, b, await reopen('c')]) {
      expect([state.revision, state.compactRevision]).toEqual([revision, revision]);
    }
    expect(a.tokenSecret).toEqual(b.tokenSecret);
    expect(a.tokenSecret).not.toEqual(late.tokenSecret);
    // A client may have moved to this node with a lost revision.
    await expect(unaffected.linearizableRead()).rejects.toThrow();
    expect(onReset).toHaveBeenCalledOnce();

    const [resumed, fresh] = [lostRevision + 1, revision].map((startRevision) => {
      const sink = new RecordingSink(a.state);
      a.state.hub.watch(watchSpec({ key: 'next', startRevision }), sink);
      return sink;
    });
    expect(await putKey(b, 'next')).toBe(revision + 1);
    await expect.poll(() => resumed?.compactedAt).toBe(revision);
    await expect.poll(() => fresh?.events).toMatchObject([{ revision: revision + 1 }]);
    const old = readRange(a, rangeRequest({ key: 'owner', revision: lostRevision }));
    await expect(old).rejects.toMatchObject({ code: 'Compacted' });
    await a.reads.compacted(revision);
    expect(await getValue(a, 'owner')).toBe('old');
  });

  test('neither serves nor changes the database of another cluster', async () => {
    const { late, reconnect } = await disconnectAfter((node) => putKey(node, 'owner'));
    postgres.sql(`${RESTORE}; UPDATE head SET cluster = cluster # 1`);
    const before = postgres.sql('SELECT turn, revision FROM head');
    reconnect();
    const reopened = nodeForTest('late', url, undefined, { previous: late.handover });
    await expect(reopened).rejects.toThrow('a different cluster');
    expect(postgres.sql('SELECT turn, revision FROM head')).toEqual(before);
  });

  /** Removes all but the newest rows of the log, and returns the revision. */
  async function compactAll(node: DatabaseNode): Promise<number> {
    postgres.sql(`UPDATE head SET turn = turn + ${RETAINED_COMMITS}`);
    const { revision } = node.state;
    await node.propose({ $case: 'compaction', value: { revision, physical: true } });
    await node.reads.compacted(revision);
    return revision;
  }
});

describe.skipIf(!hasPostgres)('a dump that is restored under open connections', () => {
  const requests: Record<string, (node: DatabaseNode) => Promise<unknown>> = {
    'a read': (node) => getValue(node, 'owner'),
    'a write': (node) => putKey(node, 'owner', 'during'),
  };

  test.each(Object.entries(requests))('does not serve %s until it is complete', async (_, send) => {
    const postgres = await sharedPostgres();
    const url = postgres.database();
    const onReset = vi.fn();
    const node = await nodeForTest('running', url, onReset);
    // After several puts the node writes without reading first.
    for (let i = 0; i < 3; i++) await putKey(node, 'owner', 'kept');
    // A parallel restore can finish all other tables before `live`.
    postgres.sql(
      'ALTER TABLE head RENAME TO old_head; CREATE TABLE head (LIKE old_head INCLUDING ALL); ' +
        'INSERT INTO head TABLE old_head; DROP TABLE old_head; ' +
        'ALTER TABLE live RENAME TO old_live; CREATE TABLE live (LIKE old_live)',
    );
    await expect(send(node)).rejects.toMatchObject({ code: 'Timeout' });
    expect(onReset.mock.calls).toEqual([[expect.any(String), 'replaced']]);
    const reopen = () => nodeForTest('running', url, undefined, { previous: node.handover });
    await expect(reopen()).rejects.toThrow('incomplete');

    postgres.sql('INSERT INTO live TABLE old_live; ALTER TABLE live ADD PRIMARY KEY (key)');
    const next = await reopen();
    expect([await getValue(next, 'owner'), next.state.revision]).toEqual(['kept', 4]);
  });
});
