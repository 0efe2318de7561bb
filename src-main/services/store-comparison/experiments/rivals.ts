/** Experiments with several competing clients. */
import type { KeyValue } from '#proto/etcd/kv.ts';
import {
  Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  RangeRequest,
  type RequestOp,
} from '#proto/etcd/rpc.ts';
import { compareMod } from '../../keys/keys.ts';
import type { ExperimentRun, ExperimentWatch } from './experiment-run.ts';
import { putOp } from './requests.ts';

/** Long enough for a slow machine to write before the expiry, and short enough to wait for. */
const SHORT_TTL_SECONDS = 3;
const LONG_TTL_SECONDS = 60;
const EVENT_WAIT_MS = 10_000;
/** How long after its TTL the experiment waits for a lease to expire. */
const EXPIRY_SLACK_MS = 15_000;

/** Shows that a watch sees every change, even if it is opened afterwards. */
export async function watchHistory(experiment: ExperimentRun): Promise<void> {
  const first = await experiment.put('writer', 'seat', 'v1');
  const stream = await experiment.watch('stream', 'seat', first + 1);
  const written: number[] = [];
  for (const value of ['v2', 'v3', 'v4'])
    written.push(await experiment.put('writer', 'seat', value));
  const last = written.at(-1) ?? 0;
  await experiment.until(() => lastRevision(stream) >= last, EVENT_WAIT_MS);
  experiment.narrate(
    'A new watch requests all events since revision {revision}.',
    '此时才打开的监听请求自修订版本 {revision} 以来的全部事件。',
    { revision: first + 1 },
  );
  const late = await experiment.watch('late', 'seat', first + 1);
  await experiment.until(() => lastRevision(late) >= last, EVENT_WAIT_MS);

  const seen = revisionsOf(stream);
  experiment.check(
    'The watch saw {seen} of {of} changes, in order.',
    '监听看到 {of} 次变更中的 {seen} 次，顺序一致。',
    same(seen, written),
    { seen: seen.length, of: written.length },
  );
  const replayed = revisionsOf(late);
  experiment.check(
    'The watch that was opened afterwards saw {seen} of {of}.',
    '事后打开的监听看到 {of} 次中的 {seen} 次。',
    same(replayed, written),
    { seen: replayed.length, of: written.length },
  );
}

/** Shows that of two conditional writes based on the same read, the second fails. */
export async function casLoses(experiment: ExperimentRun): Promise<void> {
  const stock = await experiment.put('writer', 'stock', '10');
  experiment.narrate('A and B read the same key.', 'A 与 B 读取同一个键。');
  const byA = await experiment.get('a', 'stock');
  const byB = await experiment.get('b', 'stock');
  experiment.narrate(
    'Both write, each on condition that the key is still at revision {revision}.',
    '双方写入，条件都是该键仍处于修订版本 {revision}。',
    { revision: byA?.modRevision ?? 0 },
  );
  const first = await compareAndSwap(experiment, 'a', byA, '9, taken by A');
  const second = await compareAndSwap(experiment, 'b', byB, '9, taken by B');
  const left = await experiment.get('writer', 'stock');
  experiment.check(
    'The first write succeeded.',
    '先写入者成功。',
    first.succeeded && byA?.modRevision === stock,
  );
  experiment.check(
    'The second write failed: the key was no longer at revision {revision}.',
    '后写入者被拒绝：该键已不在修订版本 {revision}。',
    !second.succeeded,
    { revision: byB?.modRevision ?? 0 },
  );
  const shown = second.responses[0]?.response;
  const saw = shown?.$case === 'responseRange' ? shown.value.kvs[0]?.value.toString() : undefined;
  experiment.check(
    'The same transaction read the winning value: “{value}”.',
    '同一事务读到了胜出的值：“{value}”。',
    saw === '9, taken by A',
    { value: saw ?? '' },
  );
  const value = left?.value.toString() ?? '';
  experiment.check(
    'The key holds the winner’s value: “{value}”.',
    '留下的是胜出者的值：“{value}”。',
    value === '9, taken by A' && left?.version === 2,
    { value },
  );
}

/** Shows that a lease that is not renewed expires, and deletes only its own keys. */
export async function leaseExpiry(experiment: ExperimentRun): Promise<void> {
  const beganMs = experiment.clock.nowMs();
  const lease = await experiment.grant('a', SHORT_TTL_SECONDS);
  const names = ['node/1', 'node/2', 'node/3'];
  const watches: ExperimentWatch[] = [];
  for (const name of names) {
    const revision = await experiment.put('a', name, 'alive', lease.id);
    watches.push(await experiment.watch('observer', name, revision + 1));
  }
  await experiment.put('a', 'config', 'stays');
  experiment.narrate('The {ttl} s lease is not renewed.', '不为这个 {ttl} 秒的租约续约。', {
    ttl: lease.ttl,
  });
  const gone = () => watches.filter((watch) => watch.events.length > 0).length;
  await experiment.until(() => gone() === names.length, lease.ttl * 1_000 + EXPIRY_SLACK_MS);
  const tookMs = Math.round(experiment.clock.nowMs() - beganMs);
  const left: string[] = [];
  for (const name of names) if ((await experiment.get('observer', name)) !== null) left.push(name);
  const other = await experiment.get('observer', 'config');
  experiment.check(
    '{gone} of the lease’s {of} keys were deleted.',
    '租约的 {of} 个键中有 {gone} 个已被删除。',
    left.length === 0,
    {
      gone: names.length - left.length,
      of: names.length,
    },
  );
  experiment.check('The key without a lease still exists.', '没有租约的键仍在。', other !== null);
  const seconds = (tookMs / 1_000).toFixed(1);
  experiment.check(
    'The expiry took {seconds} s, no less than the granted {ttl} s.',
    '用了 {seconds} 秒：不少于授予的 {ttl} 秒。',
    tookMs >= lease.ttl * 1_000,
    { ttl: lease.ttl, seconds },
  );
}

/** Shows that a fencing token, not the lock itself, stops a client that has unknowingly lost its lock. */
export async function lockFencing(experiment: ExperimentRun): Promise<void> {
  const ofA = await experiment.grant('a', SHORT_TTL_SECONDS);
  const lockA = await experiment.lock('a', 'lock', ofA.id, EVENT_WAIT_MS);
  const tokenA = await lockToken(experiment, 'a', lockA.key);
  experiment.narrate(
    'A holds the lock. Its key was created at revision {token}, which is the fencing token.',
    'A 持有锁。其键创建于修订版本 {token}，即防护令牌（fencing token）。',
    { token: tokenA },
  );
  const early = await guardedPut(experiment, 'a', { key: lockA.key, token: tokenA, value: 'by A' });
  experiment.narrate(
    'A stalls and does not renew its {ttl} s lease. B is waiting for the lock.',
    'A 停顿，不再为其 {ttl} 秒的租约续约。B 正在等待锁。',
    { ttl: ofA.ttl },
  );
  const ofB = await experiment.grant('b', LONG_TTL_SECONDS);
  const lockB = await experiment.lock('b', 'lock', ofB.id, ofA.ttl * 1_000 + EXPIRY_SLACK_MS);
  const tokenB = await lockToken(experiment, 'b', lockB.key);
  await guardedPut(experiment, 'b', { key: lockB.key, token: tokenB, value: 'by B' });
  await experiment.put('b', 'unguarded', 'by B');
  experiment.narrate('A wakes up and still uses token {token}.', 'A 恢复，仍使用令牌 {token}。', {
    token: tokenA,
  });
  const tooLate = { key: lockA.key, token: tokenA, value: 'by A, too late' };
  const refused = await guardedPut(experiment, 'a', tooLate);
  await experiment.put('a', 'unguarded', 'by A, too late');
  const guarded = await experiment.get('observer', 'account');
  const unguarded = await experiment.get('observer', 'unguarded');

  experiment.check(
    'B’s token is greater than A’s: {b} after {a}.',
    'B 的令牌大于 A 的：先 {a}，后 {b}。',
    early.succeeded && tokenB > tokenA,
    { a: tokenA, b: tokenB },
  );
  experiment.check(
    'A’s write with its old token {token} was rejected.',
    'A 使用旧令牌 {token} 的写入被拒绝。',
    !refused.succeeded,
    { token: tokenA },
  );
  const kept = guarded?.value.toString() ?? '';
  experiment.check(
    'The key that the token protects kept B’s value: “{value}”.',
    '受令牌保护的键保留了 B 的值：“{value}”。',
    kept === 'by B',
    { value: kept },
  );
  const lost = unguarded?.value.toString() ?? '';
  experiment.check(
    'The unprotected key was overwritten despite the lock: “{value}”.',
    '没有保护的键被覆盖，有锁也无济于事：“{value}”。',
    lost === 'by A, too late',
    { value: lost },
  );
}

/** Returns the revision that created the lock's key, or 0 if the key no longer exists. */
async function lockToken(experiment: ExperimentRun, who: 'a' | 'b', key: Buffer): Promise<number> {
  return (await experiment.get(who, experiment.shortKey(key)))?.createRevision ?? 0;
}

function guardedPut(
  experiment: ExperimentRun,
  who: 'a' | 'b',
  { key, token, value }: { key: Buffer; token: number; value: string },
) {
  const summary = `if create_revision(${experiment.shortKey(key)})=${token} then put account="${value}"`;
  const compare = {
    ...Compare.create(),
    key,
    target: Compare_CompareTarget.CREATE,
    result: Compare_CompareResult.EQUAL,
    targetUnion: { $case: 'createRevision' as const, value: BigInt(token) },
  };
  const success = [putOp(experiment.key('account'), value)];
  return experiment.txn(who, summary, { compare: [compare], success });
}

function compareAndSwap(
  experiment: ExperimentRun,
  who: 'a' | 'b',
  read: KeyValue | null,
  value: string,
) {
  const revision = read?.modRevision ?? 0;
  const key = experiment.key('stock');
  const summary = `if mod_revision(stock)=${revision} then put stock="${value}" else get stock`;
  const get: RequestOp = {
    request: { $case: 'requestRange', value: { ...RangeRequest.create(), key } },
  };
  return experiment.txn(who, summary, {
    compare: [compareMod(key, revision)],
    success: [putOp(key, value)],
    failure: [get],
  });
}

function revisionsOf(watch: ExperimentWatch): number[] {
  return watch.events.map((event) => event.kv?.modRevision ?? 0);
}

function lastRevision(watch: ExperimentWatch): number {
  return revisionsOf(watch).at(-1) ?? 0;
}

function same(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((value, i) => value === b[i]);
}
