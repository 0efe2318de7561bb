import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { creations, newFolder } from '../../testing/bulk.ts';
import { remoteError } from '../../testing/remote-error.ts';
import { type BulkChange, type BulkStep, MAX_BULK_BYTES, MAX_BULK_OPS } from '../bulk-change.ts';
import { MAX_CONFLICTS_NAMED, NOTHING_DONE, type RunProgress } from './bulk-progress.ts';
import { type BulkOptions, runBulk } from './bulk-runner.ts';
import { undoSteps } from './bulk-undo.ts';
import { OperationFile } from './operation-file.ts';

let server: TestMember;
let etcd: EtcdConnection;
let journal: OperationFile;
let path: string;
const ALL = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };
const LEASE_GONE = 0x77n;

const name = (i: number) => `k${String(i).padStart(4, '0')}`;
const names = (count: number) => Array.from({ length: count }, (_, i) => name(i));
const put = async (key: string, value: string, lease = 0n) =>
  (await etcd.put({ key: Buffer.from(key), value: Buffer.from(value), lease })).header?.revision ??
  0;
const old = (value: string, lease = 0n) => ({ value: Buffer.from(value), lease });
const step = (...changes: BulkChange[]): BulkStep => ({ changes, cursor: 0 });
const deletion = (key: string, revision: number, value: string): BulkChange => ({
  key: Buffer.from(key),
  expectModRevision: revision,
  put: null,
  old: old(value),
});
/** Builds a step that moves a key with the given mod revision. */
const move = (from: string, to: string, revision: number): BulkStep =>
  step(
    { key: Buffer.from(to), expectModRevision: 0, put: old(`of ${from}`), old: null },
    deletion(from, revision, '1'),
  );
async function contents(): Promise<Record<string, string>> {
  const { kvs } = await etcd.range(ALL);
  return Object.fromEntries(kvs.map((kv) => [kv.key.toString(), kv.value.toString()]));
}
const run = (steps: Iterable<BulkStep>, options: BulkOptions = {}) =>
  runBulk(etcd, steps, { journal, ...options });
const undo = (): Promise<RunProgress> => runBulk(etcd, undoSteps(journal));

describe('runBulk', () => {
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });
  beforeEach(async () => {
    await etcd.deleteRange(ALL);
    const firstKey = Buffer.from('k');
    const work = { kind: 'undo', of: 'b1', writesPerKey: 1 } as const;
    const header = { startedAtMs: 0, etcdId: 0n, firstKey, work };
    path = join(newFolder(), 'journal');
    journal = await OperationFile.create(path, header);
    return () => journal.close();
  });

  it('fills transactions of at most 128 operations, and undoes them', async () => {
    const done = await run(creations(names(300), (i) => `v${i}`));
    expect(done).toMatchObject({ ended: 'done', changed: 300, conflicts: 0, transactions: 3 });
    expect(Math.ceil(300 / MAX_BULK_OPS)).toBe(3);
    expect(Object.keys(await contents())).toHaveLength(300);
    expect(await undo()).toMatchObject({ ended: 'done', changed: 300, conflicts: 0 });
    expect(await contents()).toEqual({});
  });

  it('limits the size of a transaction in bytes', async () => {
    const done = await run(creations(names(7), () => Buffer.alloc(MAX_BULK_BYTES / 4, 'x')));
    expect(done).toMatchObject({ ended: 'done', changed: 7, transactions: 3 });
  });

  it('skips a step if one of its keys changed, and applies the others', async () => {
    const a = await put('a', '1');
    const b = await put('b', '1');
    await put('taken', 'mine');
    const c = await put('c', '1');
    await put('b', 'changed meanwhile');
    const done = await run([move('a', 'a2', a), move('b', 'b2', b), move('c', 'taken', c)]);
    expect(done).toMatchObject({ ended: 'done', changed: 2, conflicts: 2, transactions: 1 });
    expect(done.conflictSample.map((conflict) => String(conflict.key))).toEqual(['b', 'taken']);
    const after = { a2: 'of a', b: 'changed meanwhile', c: '1', taken: 'mine' };
    expect(await contents()).toEqual(after);
    await undo();
    expect(await contents()).toEqual({ ...after, a2: undefined, a: '1' });
  });

  it('samples a limited number of conflicts, but counts and journals all', async () => {
    for (const key of names(40)) await put(key, 'there');
    const done = await run(creations(names(40)));
    expect(done).toMatchObject({ changed: 0, conflicts: 40, transactions: 0 });
    expect(done.conflictSample).toHaveLength(MAX_CONFLICTS_NAMED);
    const skipped = [];
    for await (const keys of journal.skippedKeys()) skipped.push(...keys);
    expect(skipped.map(({ key }) => String(key))).toEqual(names(40));
  });

  it('writes every unmodified key while another client keeps changing others', async () => {
    const busy = names(20);
    const writes = busy.map((key) => () => put(key, 'of others'));
    const racing = {
      range: etcd.range.bind(etcd),
      leaseTimeToLive: etcd.leaseTimeToLive.bind(etcd),
      txn: async (...request: Parameters<typeof etcd.txn>) => {
        await writes.pop()?.();
        return etcd.txn(...request);
      },
    };
    const done = await runBulk(racing, creations(names(100)), { journal });
    expect(done).toMatchObject({ changed: 80, conflicts: 20, ended: 'done' });
  });

  it('prepares the next transaction while one is in flight', async () => {
    let isGathered = () => {};
    const gathered = new Promise<void>((resolve) => (isGathered = resolve));
    const waiting = {
      range: etcd.range.bind(etcd),
      leaseTimeToLive: etcd.leaseTimeToLive.bind(etcd),
      txn: async (...request: Parameters<typeof etcd.txn>) => {
        await gathered;
        return etcd.txn(...request);
      },
    };
    const steps = function* () {
      yield* creations(names(2 * MAX_BULK_OPS));
      isGathered();
    };
    const done = await runBulk(waiting, steps(), { journal });
    expect(done).toMatchObject({ changed: 2 * MAX_BULK_OPS, transactions: 2, ended: 'done' });
  });

  it('does not undo a key that was changed later', async () => {
    const revision = await put('a', 'old');
    const gone = await put('gone', 'old');
    const change = { key: Buffer.from('a'), expectModRevision: revision, old: old('old') };
    await run([step({ ...change, put: old('bulk') }), step(deletion('gone', gone, 'old'))]);
    await put('a', 'newer');
    expect(await undo()).toMatchObject({ changed: 1, conflicts: 1 });
    expect(await contents()).toEqual({ a: 'newer', gone: 'old' });
  });

  it('keeps values in a lease change, and restores on undo only the leases that still exist', async () => {
    const lease = (await etcd.leaseGrant({ TTL: 600, ID: 0x55n })).ID;
    await etcd.leaseGrant({ TTL: 600, ID: LEASE_GONE });
    const kept = await put('kept', 'v', lease);
    const lost = await put('lost', 'v', LEASE_GONE);
    const detach = (key: string, expectModRevision: number, before: bigint): BulkStep =>
      step({
        key: Buffer.from(key),
        expectModRevision,
        put: { value: null, lease: 0n },
        old: { value: null, lease: before },
      });
    const done = await run([detach('kept', kept, lease), detach('lost', lost, LEASE_GONE)]);
    expect(done).toMatchObject({ changed: 2, conflicts: 0 });
    await etcd.leaseRevoke(LEASE_GONE);
    expect(await contents()).toEqual({ kept: 'v', lost: 'v' });
    expect(await undo()).toMatchObject({ ended: 'done', changed: 1, leaseEnded: 1 });
    const { kvs } = await etcd.range(ALL);
    expect(kvs.map((kv) => [kv.key.toString(), kv.lease])).toEqual([
      ['kept', lease],
      ['lost', 0n],
    ]);
  });

  it('stops between two transactions when cancelled, and can be undone', async () => {
    const abort = new AbortController();
    const done = await run(creations(names(300)), {
      signal: abort.signal,
      onProgress: () => abort.abort(),
    });
    expect(done).toMatchObject({ ended: 'cancelled', changed: MAX_BULK_OPS, uncertain: 0 });
    await undo();
    expect(await contents()).toEqual({});
  });

  it("skips and names a value that exceeds the server's limit, and writes the others", async () => {
    const values = ['v', Buffer.alloc(2 * 1024 * 1024), 'v'];
    const done = await run(creations(['a', 'big', 'b'], (i) => values[i] ?? ''));
    expect(done).toMatchObject({ ended: 'failed', changed: 2, uncertain: 0 });
    expect(done.thrown).toMatchObject({
      code: 'TooLarge',
      message: expect.stringMatching(/: big /),
    });
    expect(await contents()).toEqual({ a: 'v', b: 'v' });
  });

  it('does not record a rejected transaction as ambiguous', async () => {
    const revision = await put('a', 'old');
    const refusal = {
      code: 'NoSpace',
      outcome: 'refused',
      elsewhere: false,
      endpoint: '',
    } as const;
    const full = {
      range: etcd.range.bind(etcd),
      leaseTimeToLive: etcd.leaseTimeToLive.bind(etcd),
      txn: async (...request: Parameters<typeof etcd.txn>) => {
        if (request[0].compare === undefined) return etcd.txn(...request);
        throw new RemoteError(refusal, 'the quota is used up');
      },
    };
    const done = await runBulk(full, [step(deletion('a', revision, 'old'))], { journal });
    expect(done).toMatchObject({ ended: 'failed', changed: 0, uncertain: 0 });
    const again = await OperationFile.open(path, { withPending: true });
    expect(again.pending?.attempts).toMatchObject([{ mayBeApplied: false }]);
    await again.close();
  });

  it('can be undone after a compaction', async () => {
    const done = await run([
      step(deletion('a', await put('a', 'old'), 'old')),
      ...creations(['made']),
    ]);
    await etcd.compact({ revision: done.revision, physical: true });
    expect(await undo()).toMatchObject({ ended: 'done', changed: 2, conflicts: 0 });
    expect(await contents()).toEqual({ a: 'old' });
  });

  it('reports no changes for an empty list of steps', async () => {
    expect(await run([])).toEqual({ ...NOTHING_DONE, ended: 'done' });
  });

  it.each([
    ['InvalidArgument', 'etcdserver: too many operations in txn request'],
    ['NotFound', 'etcdserver: requested lease not found'],
  ] as const)(
    'neither splits nor skips a single move that is rejected with %s',
    async (code, text) => {
      const revision = await put('a', '1');
      const txn = vi.spyOn(etcd, 'txn').mockRejectedValueOnce(remoteError(code, text));
      const done = await run([move('a', 'b', revision)]).finally(() => txn.mockRestore());
      expect(done).toMatchObject({ ended: 'failed', changed: 0, thrown: { code } });
      expect(await contents()).toEqual({ a: '1' });
    },
  );
});
