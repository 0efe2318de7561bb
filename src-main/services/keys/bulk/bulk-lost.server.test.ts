/** Tests bulk operations that lose their connection or are overtaken by a compaction. */

import { cp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import { until } from '#base/testing/wait.ts';
import type { BulkAction, BulkProgress } from '#contract/keys/bulk.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { TxnRequest } from '#proto/etcd/rpc.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import type { StreamSink, StreamSource } from '../../session/stream.ts';
import { creations, newBulk, newFolder } from '../../testing/bulk.ts';
import { BulkOperations } from './bulk-operations.ts';
import { runBulk } from './bulk-runner.ts';
import { MAX_REVISIONS_READ } from './txn-outcome.ts';

type Txn = EtcdConnection['txn'];

const ALL = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };
const SCOPE = { kind: 'prefix' as const, prefix: Buffer.from('d/') };
const KEYS = 300;
const DELETE: BulkAction = { kind: 'delete' };
const MOVE = {
  kind: 'move',
  from: Buffer.from('d/'),
  to: Buffer.from('e/'),
} as const;

/** Drops the nth write or its response, and the calls that follow it. */
class ShakyConnection extends EtcdConnection {
  #writes = 0;
  #cutAt = 0;
  #isDone = true;
  #failures = 0;
  /** A larger write is rejected, as a proxy would. */
  maxWriteBytes = Number.POSITIVE_INFINITY;
  /** Simulates other clients' activity during the outage. */
  meanwhile: () => Promise<unknown> = async () => {};

  /** Fails `failures` calls, starting with the given write. */
  cut(write: number, { isDone = true, failures = 1 } = {}): void {
    this.#writes = 0;
    this.#cutAt = write;
    this.#isDone = isDone;
    this.#failures = failures;
  }

  heal(): void {
    this.#cutAt = 0;
  }

  override async txn(...request: Parameters<Txn>): ReturnType<Txn> {
    const isWrite = (request[0].compare?.length ?? 0) > 0;
    const bytes = TxnRequest.encode(TxnRequest.fromPartial(request[0])).finish().length;
    if (isWrite && bytes > this.maxWriteBytes) {
      const rule = {
        code: 'TooLarge',
        outcome: 'refused',
        elsewhere: false,
        endpoint: '',
      } as const;
      throw new RemoteError(rule, 'too large', { hint: "Raise the proxy's limit." });
    }
    const isCut = this.#cutAt > 0 && this.#writes >= this.#cutAt;
    if (!isCut && (!isWrite || ++this.#writes !== this.#cutAt)) return super.txn(...request);
    if (this.#failures === 0) return super.txn(...request);
    this.#failures--;
    if (!isCut) {
      if (this.#isDone) await super.txn(...request);
      await this.meanwhile();
    }
    throw new RemoteError(
      { code: 'Unavailable', outcome: 'unknown', elsewhere: false, endpoint: 'here' },
      'the connection broke',
    );
  }
}

let server: TestMember;
let etcd: ShakyConnection;
let bulk: BulkOperations;

const contents = async (): Promise<Record<string, string>> =>
  Object.fromEntries(
    (await etcd.range(ALL)).kvs.map((kv) => [kv.key.toString(), kv.value.toString()]),
  );
const revisionNow = async () => (await etcd.range({ ...ALL, limit: 1 })).header?.revision ?? 0;
const compact = async () => etcd.compact({ revision: await revisionNow(), physical: true });

/** Returns the last item of a stream and the error that closed it. */
function last(
  open: (sink: StreamSink<BulkProgress>) => Promise<StreamSource>,
  onItem?: (item: BulkProgress) => void,
): Promise<BulkProgress & { error: unknown }> {
  return new Promise((resolve) => {
    let item: BulkProgress;
    const end = (error?: unknown) => resolve({ ...item, error });
    const push = (next: BulkProgress) => {
      item = next;
      onItem?.(next);
    };
    open({ push, end }).catch(end);
  });
}
const run = async (action: BulkAction) => {
  const revision = await revisionNow();
  return last((sink) => bulk.run({ scope: SCOPE, action, revision }, sink));
};
const undo = (id: string, onItem?: (item: BulkProgress) => void) =>
  last((sink) => bulk.undo({ id }, sink), onItem);

describe('an interrupted bulk operation', () => {
  let before: Record<string, string>;
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new ShakyConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });
  beforeEach(async () => {
    etcd.heal();
    etcd.maxWriteBytes = Number.POSITIVE_INFINITY;
    etcd.meanwhile = async () => {};
    bulk = newBulk(etcd, { retryForMs: 1 });
    await etcd.deleteRange(ALL);
    const names = Array.from({ length: KEYS }, (_, i) => `d/${i}`);
    await runBulk(
      etcd,
      creations(names, (i) => `v${i}`),
    );
    before = await contents();
  });

  for (const [name, action] of [
    ['deletion', DELETE],
    ['move', MOVE],
  ] as const) {
    for (const isDone of [true, false]) {
      it(`undoes a ${name} whose ambiguous write was ${isDone ? '' : 'not '}applied`, async () => {
        etcd.cut(2, { isDone, failures: 2 });
        const done = await run(action);
        expect(done).toMatchObject({ ended: 'failed', changed: 128, uncertain: 128 });
        const back = await undo(done.id);
        expect(back).toMatchObject({ changed: isDone ? 256 : 128, conflicts: 0, left: 0 });
        expect(await contents()).toEqual(before);
      });
    }
  }

  it('finds the revision of an ambiguous deletion despite other writes and a compaction', async () => {
    const write = () => etcd.put({ key: Buffer.from('other'), value: Buffer.from('v') });
    // Compaction removes the keys' old revisions, but not their current values.
    await write();
    await compact();
    etcd.cut(1);
    etcd.meanwhile = async () => {
      for (let i = 0; i < 5; i++) await write();
      await etcd.put({ key: Buffer.from('d/0'), value: Buffer.from('made since') });
    };
    const done = await run(DELETE);
    expect(done).toMatchObject({ changed: KEYS, conflicts: 0 });
    expect(await undo(done.id)).toMatchObject({ changed: KEYS - 1, conflicts: 1 });
    expect(await contents()).toEqual({ ...before, 'd/0': 'made since', other: 'v' });
  });

  it('reports a deletion as unverified if its history is compacted, and still undoes it', async () => {
    etcd.cut(1);
    etcd.meanwhile = () =>
      etcd.put({ key: Buffer.from('other'), value: Buffer.from('v') }).then(compact);
    const done = await run(DELETE);
    expect(done).toMatchObject({ ended: 'done', changed: KEYS, unverified: 128 });
    expect(await undo(done.id)).not.toHaveProperty('unverified');
    expect(await contents()).toEqual({ ...before, other: 'v' });
  });

  it('reports a count as unverified if another client has replaced the keys and their history', async () => {
    const lease = (await etcd.leaseGrant({ ID: 0n, TTL: 600 })).ID.toString(16);
    etcd.cut(1);
    etcd.meanwhile = () => etcd.deleteRange(ALL).then(compact);
    const done = await run({ kind: 'lease', lease });
    expect(done).toMatchObject({ changed: 0, unverified: 128 });
    expect((await undo(done.id)).error).toMatchObject({
      message: expect.stringContaining('cannot tell whether a lost write of 128 keys'),
    });
  });

  it('undoes a lost write of existing keys although most of them were deleted and compacted', async () => {
    const lease = (await etcd.leaseGrant({ ID: 0n, TTL: 600 })).ID.toString(16);
    etcd.cut(1);
    etcd.meanwhile = () =>
      etcd.deleteRange({ key: Buffer.from('d/1'), rangeEnd: Buffer.from('d/2') }).then(compact);
    const done = await run({ kind: 'lease', lease });
    expect(await undo(done.id)).toMatchObject({ ended: 'done', error: undefined });
    expect((await etcd.range(ALL)).kvs.filter((kv) => kv.lease !== 0n)).toEqual([]);
  });

  it('does not take restored keys for the result of its undo', inFull, async () => {
    const copy = join(server.dir, 'before-undo');
    await server.kill();
    await cp(server.dataDir, copy, { recursive: true });
    await server.start();
    await until('it has reconnected', revisionNow);
    const { id } = await run(DELETE);
    etcd.cut(1, { isDone: false });
    etcd.meanwhile = async () => {
      await server.kill();
      await rm(server.dataDir, { recursive: true });
      await rename(copy, server.dataDir);
      await server.start();
      for (let i = 0; i < 10; i++) await server.client.put('other', 'v');
    };
    expect(await undo(id)).toMatchObject({ changed: 0 });
  });

  it('recognizes its own write after another client deleted one of its keys', async () => {
    etcd.cut(1);
    etcd.meanwhile = () => etcd.deleteRange({ key: Buffer.from('e/0') });
    const done = await run({ ...MOVE, kind: 'copy' });
    expect(done).toMatchObject({ changed: KEYS, conflicts: 0 });
    expect(await undo(done.id)).toMatchObject({ changed: KEYS - 1, conflicts: 1 });
    expect(await contents()).toEqual(before);
  });

  describe('whose new keys another client has consumed', () => {
    const COPY: BulkAction = { ...MOVE, kind: 'copy' };
    /** A copy checks its source too, so a transaction has half as many keys. */
    const FIRST = 64;
    const consume = () => etcd.deleteRange({ key: Buffer.from('e/'), rangeEnd: Buffer.from('e0') });
    const copies = async () => Object.keys(await contents()).filter((key) => key.startsWith('e/'));
    const resume = (id: string) => last((sink) => bulk.resume({ id }, sink));

    it.each([
      [0, true],
      [MAX_REVISIONS_READ, true],
      [MAX_REVISIONS_READ, false],
    ])('writes each key once, after %i other writes (applied: %s)', async (others, isDone) => {
      if (others > 0) expectToCross('bulk: lost write in a long history');
      etcd.cut(1, { isDone });
      etcd.meanwhile = async () => {
        await consume();
        await Promise.all(
          Array.from({ length: others + 1 }, () => etcd.put({ key: Buffer.from('x') })),
        );
      };
      expect(await run(COPY)).toMatchObject({ ended: 'done', changed: KEYS, conflicts: 0 });
      expect(await copies()).toHaveLength(isDone ? KEYS - FIRST : KEYS);
    });

    it('lists the uncertain keys after a restart, and resumes without repeating them', async () => {
      const folder = newFolder();
      bulk = new BulkOperations(etcd, folder, { retryForMs: 1 });
      etcd.cut(1, { failures: 2 });
      etcd.meanwhile = consume;
      const { id } = await run(COPY);
      bulk = new BulkOperations(etcd, folder);
      const listed = await new Promise<KeyOperation[]>((push, end) => bulk.follow({ push, end }));
      expect(listed[0]?.progress).toMatchObject({ changed: 0, uncertain: FIRST, canUndo: true });
      expect(await resume(id)).toMatchObject({ ended: 'done', changed: KEYS, uncertain: 0 });
      expect(await copies()).toHaveLength(KEYS - FIRST);
    });

    it('stops if their history is compacted, and writes them only when it is resumed', async () => {
      etcd.cut(1);
      etcd.meanwhile = () => consume().then(compact);
      const stopped = await run(COPY);
      expect(stopped).toMatchObject({ ended: 'failed', changed: 0, uncertain: FIRST });
      expect(stopped.error).toMatchObject({ message: expect.stringContaining('cannot tell') });
      expect(await copies()).toEqual([]);
      expect(await resume(stopped.id)).toMatchObject({ ended: 'done', changed: KEYS });
    });

    it('reports that an undo cannot revert a move whose outcome is unknown', async () => {
      etcd.cut(1);
      etcd.meanwhile = () => consume().then(compact);
      const { id } = await run(MOVE);
      const undone = await last((sink) => bulk.undo({ id }, sink));
      expect(undone.error).toMatchObject({ message: expect.stringContaining('cannot tell') });
    });

    it('counts a move as applied', async () => {
      etcd.cut(1);
      etcd.meanwhile = consume;
      expect(await run(MOVE)).toMatchObject({ ended: 'done', changed: 2 * KEYS, conflicts: 0 });
    });
  });

  it('does not take the separate deletions of another client for its own', async () => {
    const keys = [Buffer.from('d/0'), Buffer.from('d/1')];
    etcd.cut(1, { isDone: false });
    etcd.meanwhile = async () => {
      for (const key of keys.toReversed()) await etcd.deleteRange({ key });
    };
    const input = {
      scope: { kind: 'keys' as const, keys },
      action: DELETE,
      revision: await revisionNow(),
    };
    const done = await last((sink) => bulk.run(input, sink));
    expect(done).toMatchObject({ changed: 0, conflicts: 2, canUndo: false });
  });

  it.each(['d/!first', 'd/5middle', 'd/last'])(
    'undoes in smaller transactions below a size limit, and restores %s once that is raised',
    async (big) => {
      await etcd.put({ key: Buffer.from(big), value: Buffer.alloc(3_000) });
      const withBig = await contents();
      const done = await run(DELETE);
      etcd.maxWriteBytes = 2_000;
      for (let tries = 0; tries < 2; tries++) {
        const back = await undo(done.id);
        expect(back).toMatchObject({ ended: 'failed', changed: KEYS, uncertain: 0 });
        expect(back.error).toMatchObject({
          message: expect.stringContaining(big),
          hint: "Raise the proxy's limit.",
        });
        expect(await contents()).toEqual(before);
      }
      etcd.maxWriteBytes = Number.POSITIVE_INFINITY;
      expect(await undo(done.id)).toMatchObject({ ended: 'done', changed: KEYS + 1, conflicts: 0 });
      expect(await contents()).toEqual(withBig);
    },
  );

  it("does not mistake another client's write for its own", async () => {
    const key = Buffer.from('d/0');
    etcd.cut(1, { isDone: false });
    etcd.meanwhile = () => etcd.put({ key, value: Buffer.from('of others') });
    const scope = { kind: 'keys' as const, keys: [key] };
    const { ID } = await etcd.leaseGrant({ ID: 0n, TTL: 600 });
    const action: BulkAction = { kind: 'lease', lease: ID.toString(16) };
    const revision = await revisionNow();
    const done = await last((sink) => bulk.run({ scope, action, revision }, sink));
    expect(done).toMatchObject({ changed: 0, conflicts: 1, canUndo: false });
  });

  for (const isDone of [true, false]) {
    it(`resumes an undo that was interrupted ${isDone ? 'after' : 'before'} a write`, async () => {
      const done = await run(DELETE);
      etcd.cut(2, { isDone, failures: 2 });
      const cut = await undo(done.id);
      expect(cut).toMatchObject({ ended: 'failed', changed: 128, uncertain: 128, left: 172 });
      const rest = await undo(done.id);
      expect(rest).toMatchObject({ ended: 'done', changed: KEYS, conflicts: 0, left: 0 });
      expect(await contents()).toEqual(before);
      expect((await undo(done.id)).error).toMatchObject({ code: 'NotFound' });
    });
  }

  it('counts a key only once that was skipped before an undo was interrupted', async () => {
    const done = await run(DELETE);
    // This is the last key of the first transaction, which is sent again to find the conflict and then without the key.
    const key = Buffer.from(Object.keys(before)[127] as string);
    await etcd.put({ key, value: Buffer.from('of others') });
    etcd.cut(3, { failures: 2 });
    expect(await undo(done.id)).toMatchObject({ ended: 'failed', uncertain: 127 });
    const rest = await undo(done.id);
    expect(rest).toMatchObject({ ended: 'done', changed: KEYS - 1, conflicts: 1, left: 0 });
  });

  it('starts an operation while one that was cancelled at its start is still stopping', async () => {
    const input = { scope: SCOPE, action: DELETE, revision: await revisionNow() };
    const abandoned = bulk.run(input, { push() {}, end() {} }).then((source) => source.dispose());
    expect(await last((sink) => bulk.run(input, sink))).toMatchObject({ changed: KEYS });
    await abandoned;
  });

  it('resumes an undo that was cancelled repeatedly', async () => {
    const done = await run(DELETE);
    const cancel = (item: BulkProgress) => bulk.cancel(item.id);
    for (let i = 0; i < 5; i++) {
      expect(await undo(done.id, cancel)).toMatchObject({ ended: 'cancelled', left: KEYS });
    }
    const some = await undo(done.id, (item) => item.transactions === 1 && cancel(item));
    expect(some).toMatchObject({ ended: 'cancelled', changed: 128, left: 172 });
    expect(await undo(done.id)).toMatchObject({ changed: KEYS, conflicts: 0, left: 0 });
    expect(await contents()).toEqual(before);
  });

  it.for(['intact', 'compacted'])(
    'stops if the cluster was restored during an outage and has caught up, with its history %s',
    inFull,
    async (history) => {
      const copy = join(server.dir, 'copy');
      await server.kill();
      await cp(server.dataDir, copy, { recursive: true });
      await server.start();
      bulk = newBulk(etcd);
      etcd.cut(2, { isDone: false });
      etcd.meanwhile = async () => {
        await server.kill();
        await rm(server.dataDir, { recursive: true });
        await rename(copy, server.dataDir);
        await server.start();
        for (let i = 0; i < 5; i++) await server.client.put('other', 'v');
        if (history === 'compacted') await compact();
      };
      await until('it has reconnected', revisionNow);
      expect(await run(DELETE)).toMatchObject({
        ended: 'failed',
        error: { code: 'FailedPrecondition' },
      });
      expect(await contents()).toEqual({ ...before, other: 'v' });
    },
  );

  it('survives a compaction, and skips keys written after the check', async () => {
    const revision = await revisionNow();
    await etcd.put({ key: Buffer.from('d/0'), value: Buffer.from('newer') });
    await etcd.put({ key: Buffer.from('d/new'), value: Buffer.from('newer') });
    await compact();
    const input = { scope: SCOPE, action: DELETE, revision };
    const done = await last((sink) => bulk.run(input, sink));
    expect(done).toMatchObject({ ended: 'done', changed: KEYS - 1, conflicts: 1 });
    expect(await contents()).toEqual({ 'd/0': 'newer', 'd/new': 'newer' });
    await compact();
    expect(await undo(done.id)).toMatchObject({ ended: 'done', changed: KEYS - 1, left: 0 });
    expect(await contents()).toEqual({ ...before, 'd/0': 'newer', 'd/new': 'newer' });
  });
});
