import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import type { BulkAction, BulkProgress, BulkScope } from '#contract/keys/bulk.ts';
import type { PlanPreview, PlanRules } from '#contract/keys/plan.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import type { StreamSink, StreamSource } from '../../session/stream.ts';
import { leaseToHex } from '../../shared/ids.ts';
import { newBulk } from '../../testing/bulk.ts';
import { remoteError } from '../../testing/remote-error.ts';
import type { BulkOperations } from './bulk-operations.ts';

let server: TestMember;
let etcd: EtcdConnection;
let bulk: BulkOperations;
const ALL = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };

const put = async (key: string, value: string, lease = 0n) =>
  (await etcd.put({ key: Buffer.from(key), value: Buffer.from(value), lease })).header?.revision ??
  0;
const contents = async (): Promise<Record<string, string>> =>
  Object.fromEntries(
    (await etcd.range(ALL)).kvs.map((kv) => [kv.key.toString(), kv.value.toString()]),
  );
const below = (prefix: string): BulkScope => ({ kind: 'prefix', prefix: Buffer.from(prefix) });
const named = (...keys: string[]): BulkScope => ({
  kind: 'keys',
  keys: keys.map((key) => Buffer.from(key)),
});
type Change = BulkAction & { rules?: PlanRules };
const rename = (
  kind: 'copy' | 'move',
  from: string,
  to: string,
  rules: PlanRules = {},
): Change => ({
  kind,
  from: Buffer.from(from),
  to: Buffer.from(to),
  rules,
});

/** Returns all items of a stream after it closes, or throws its error. */
function gather<T>(
  open: (sink: StreamSink<T>) => StreamSource | Promise<StreamSource>,
  onItem?: (item: T) => void,
) {
  return new Promise<T[]>((resolve, reject) => {
    const items: T[] = [];
    const sink: StreamSink<T> = {
      push: (item) => {
        items.push(item);
        onItem?.(item);
      },
      end: (error) => (error === undefined ? resolve(items) : reject(error)),
    };
    Promise.resolve(open(sink)).catch(reject);
  });
}
async function check(scope: BulkScope, { rules, ...action }: Change): Promise<PlanPreview> {
  const items = await gather<PlanPreview>((sink) => bulk.check({ scope, action, rules }, sink));
  return items.at(-1) as PlanPreview;
}
async function run(
  scope: BulkScope,
  { rules, ...action }: Change,
  revision: number,
  onItem?: (item: BulkProgress) => void,
): Promise<BulkProgress> {
  const open = (sink: StreamSink<BulkProgress>) =>
    bulk.run({ scope, action, rules, revision }, sink);
  return (await gather(open, onItem)).at(-1) as BulkProgress;
}
async function undo(id: string): Promise<BulkProgress> {
  return (await gather<BulkProgress>((sink) => bulk.undo({ id }, sink))).at(-1) as BulkProgress;
}

describe('bulk operations', () => {
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });
  beforeEach(async () => {
    bulk = newBulk(etcd);
    await etcd.deleteRange(ALL);
  });

  it('delete the checked keys below a prefix, skip later changes, and can be undone', async () => {
    for (let i = 0; i < 300; i++) await put(`d/${i}`, `v${i}`);
    await put('e', 'stays');
    const before = await contents();
    const checked = await check(below('d/'), { kind: 'delete' });
    expect(checked).toMatchObject({ total: 300, scanned: 300, deletes: 300, isDone: true });
    expect(checked.sample).toHaveLength(8);
    // One key is changed and one is created after the check. Both are skipped.
    await put('d/7', 'changed');
    await put('d/new', 'made');
    const done = await run(below('d/'), { kind: 'delete' }, checked.revision);
    expect(done).toMatchObject({ changed: 299, conflicts: 1, ended: 'done', canUndo: true });
    expect(done.conflictSample[0]?.key).toEqual(Buffer.from('d/7'));
    expect(await contents()).toEqual({ 'd/7': 'changed', 'd/new': 'made', e: 'stays' });
    const back = await undo(done.id);
    expect(back).toMatchObject({ changed: 299, conflicts: 0, ended: 'done' });
    expect(await contents()).toEqual({ ...before, 'd/7': 'changed', 'd/new': 'made' });
    await expect(async () => undo(done.id)).rejects.toMatchObject({ code: 'NotFound' });
    // An undo can be undone too.
    expect(await undo(back.id)).toMatchObject({ changed: 299 });
  });

  it('process each key once if the selected folders and keys overlap', async () => {
    for (const key of ['a/1', 'a/b/2', 'c/1', 'd', 'e']) await put(key, key);
    const scope: BulkScope = {
      kind: 'several',
      ranges: ['a/', 'a/b/', 'c/'].map((prefix) => ({ prefix: Buffer.from(prefix) })),
      keys: ['a/1', 'd'].map((key) => Buffer.from(key)),
    };
    const checked = await check(scope, { kind: 'delete' });
    expect(checked).toMatchObject({ total: 4, scanned: 4, deletes: 4, isDone: true });
    const done = await run(scope, { kind: 'delete' }, checked.revision);
    expect(done).toMatchObject({ changed: 4, conflicts: 0 });
    expect(await contents()).toEqual({ e: 'e' });
    await undo(done.id);
    expect(Object.keys(await contents())).toHaveLength(5);
  });

  it('skip a key that is excluded from a folder, and can overwrite it', async () => {
    for (const key of ['a/keep', 'a/keep/x', 'a/x', 'b']) await put(key, key);
    const bytes = (text: string) => Buffer.from(text);
    const scope: BulkScope = {
      kind: 'several',
      ranges: [
        { prefix: bytes('a/'), rangeEnd: bytes('a/keep') },
        { prefix: bytes('a/keep\0'), rangeEnd: bytes('a0') },
      ],
      keys: [],
    };
    const checked = await check(scope, { kind: 'delete' });
    expect(checked).toMatchObject({ total: 2, deletes: 2 });
    await run(scope, { kind: 'delete' }, checked.revision);
    expect(await contents()).toEqual({ 'a/keep': 'a/keep', b: 'b' });
    await put('a/x', 'new');
    // The destination key is not itself being moved.
    const move = rename('move', 'a/x', 'a/keep', { overwrite: true });
    expect(await check(scope, move)).toMatchObject({ writes: 1, replaces: 1, kept: 0 });
  });

  it('move a prefix with values and leases, and replace existing keys only on request', async () => {
    const { ID } = await etcd.leaseGrant({ ID: 0n, TTL: 600 });
    await put('old/a', 'A', ID);
    await put('old/b', 'B');
    await put('new/b', 'in the way');
    const move = rename('move', 'old/', 'new/');
    const checked = await check(below('old/'), move);
    expect(checked).toMatchObject({ writes: 1, kept: 1, replaces: 0, onLease: 1 });
    expect(checked.sample.map(({ verdict }) => verdict)).toEqual(['add', 'kept']);
    const done = await run(below('old/'), move, checked.revision);
    expect(await contents()).toEqual({ 'new/a': 'A', 'new/b': 'in the way', 'old/b': 'B' });
    const moved = await etcd.range({ key: Buffer.from('new/a') });
    expect(moved.kvs[0]?.lease).toBe(ID);
    await undo(done.id);
    expect(await contents()).toEqual({ 'old/a': 'A', 'new/b': 'in the way', 'old/b': 'B' });

    const replacing = rename('move', 'old/', 'new/', { overwrite: true });
    const again = await check(below('old/'), replacing);
    expect(again).toMatchObject({ writes: 2, kept: 0, replaces: 1 });
    const replaced = await run(below('old/'), replacing, again.revision);
    expect(await contents()).toEqual({ 'new/a': 'A', 'new/b': 'B' });
    await undo(replaced.id);
    expect(await contents()).toEqual({ 'old/a': 'A', 'new/b': 'in the way', 'old/b': 'B' });
  });

  it('copy keys without their leases on request, also into the source prefix', async () => {
    const { ID } = await etcd.leaseGrant({ ID: 0n, TTL: 600 });
    await put('p/a', 'A', ID);
    await put('p/q/a', 'deeper');
    const copy = rename('copy', 'p/', 'p/q/', { overwrite: true, includesLeased: true });
    const checked = await check(below('p/'), copy);
    // p/q/a is itself a source key, so it is not overwritten.
    expect(checked).toMatchObject({ writes: 1, kept: 1 });
    await run(below('p/'), copy, checked.revision);
    expect(await contents()).toEqual({ 'p/a': 'A', 'p/q/a': 'deeper', 'p/q/q/a': 'deeper' });
    const one = rename('copy', 'p/a', 'z', { includesLeased: true });
    await run(named('p/a'), one, (await check(named('p/a'), one)).revision);
    expect((await etcd.range({ key: Buffer.from('z') })).kvs[0]?.lease).toBe(0n);
  });

  it('give keys a TTL on one new lease, and keep their values', async () => {
    const { ID } = await etcd.leaseGrant({ ID: 0n, TTL: 600 });
    await put('t/1', 'a');
    await put('t/2', 'b', ID);
    const action: BulkAction = { kind: 'lease', lease: null, ttl: 90 };
    const checked = await check(below('t/'), action);
    expect(checked).toMatchObject({ writes: 2, same: 0 });
    await expect(
      run(below('t/'), { ...action, lease: leaseToHex(ID) }, checked.revision),
    ).rejects.toMatchObject({ code: 'InvalidArgument' });
    await run(below('t/'), action, checked.revision);
    const [first] = (await etcd.range(ALL)).kvs;
    const lease = await etcd.leaseTimeToLive(first?.lease ?? 0n, true);
    expect([lease.grantedTTL, lease.keys.map(String).sort()]).toEqual([90, ['t/1', 't/2']]);
    expect(await contents()).toEqual({ 't/1': 'a', 't/2': 'b' });
  });

  it('attach keys to a lease without changing their values, and can be undone', async () => {
    const { ID } = await etcd.leaseGrant({ ID: 0n, TTL: 600 });
    for (const key of ['l/a', 'l/b', 'l/c']) await put(key, `of ${key}`);
    const onto: BulkAction = { kind: 'lease', lease: leaseToHex(ID) };
    const keys = named('l/a', 'l/b', 'l/none');
    const checked = await check(keys, onto);
    expect(checked).toMatchObject({ scanned: 2, writes: 2, same: 0 });
    const done = await run(keys, onto, checked.revision);
    const leases = async () =>
      (await etcd.range({ key: Buffer.from('l/'), rangeEnd: Buffer.from('l0') })).kvs.map(
        (kv) => kv.lease === ID,
      );
    expect(await leases()).toEqual([true, true, false]);
    expect(await check(keys, onto)).toMatchObject({ writes: 0, same: 2 });
    expect((await contents())['l/a']).toBe('of l/a');
    await undo(done.id);
    expect(await leases()).toEqual([false, false, false]);
  });

  it('reject a concurrent operation, an unknown undo ID and an invalid rename', async () => {
    await put('a/1', 'v');
    const { revision } = await check(below('a/'), { kind: 'delete' });
    let refused: Promise<unknown> | undefined;
    const second = run(below('a/'), { kind: 'delete' }, revision, (item) => {
      if (item.transactions > 0 || item.ended !== null) return;
      refused = run(below('a/'), { kind: 'delete' }, revision).catch((error: Error) => error);
    });
    await second;
    expect(await refused).toMatchObject({
      message: expect.stringMatching(/another bulk operation/),
    });
    await expect(undo('b9')).rejects.toThrow(/no record of this operation/);
    await put('a/1', 'again');
    for (const [from, to] of [
      ['a/', 'a/'],
      ['b/', 'c/'],
      ['a/1', ''],
    ] as const) {
      await expect(check(below('a/'), rename('move', from, to))).rejects.toMatchObject({
        code: 'InvalidArgument',
      });
    }
  });

  it('keep the journal of a running operation when it is dismissed', async () => {
    const revision = await put('a/1', 'v');
    let dismissal: Promise<unknown> | undefined;
    const { id } = await run(below('a/'), { kind: 'delete' }, revision, (item) => {
      dismissal ??= bulk.dismiss(item.id).catch((error: unknown) => error);
    });
    expect(await dismissal).toMatchObject({ code: 'FailedPrecondition' });
    await undo(id);
    expect(await contents()).toEqual({ 'a/1': 'v' });
  });

  it(
    'undo nothing while the history that identifies the cluster cannot be read',
    inFull,
    async () => {
      const { id } = await run(below('a/'), { kind: 'delete' }, await put('a/1', 'v'));
      const range = etcd.range.bind(etcd);
      const failing = vi.spyOn(etcd, 'range').mockImplementation(async (request, options) => {
        if (request.revision) throw remoteError('Timeout');
        return range(request, options);
      });
      await expect(undo(id).finally(() => failing.mockRestore())).rejects.toThrow(
        'injected failure',
      );
      expect(await contents()).toEqual({});
      await undo(id);
      expect(await contents()).toEqual({ 'a/1': 'v' });
    },
  );

  it('fail instead of skipping every key if the lease does not exist', async () => {
    const revision = await put('a/1', 'v');
    const action = { kind: 'lease', lease: leaseToHex(0x77n) } as const;
    await expect(run(below('a/'), action, revision)).rejects.toThrow(
      'lease 0000000000000077 does not exist',
    );
    expect(await contents()).toEqual({ 'a/1': 'v' });
  });
});
