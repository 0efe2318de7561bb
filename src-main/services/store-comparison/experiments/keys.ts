/** Experiments on keys, transactions, locks and elections. */
import { prefixEnd } from '#base/bytes.ts';
import {
  Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  DeleteRangeRequest,
  type RequestOp,
} from '#proto/etcd/rpc.ts';
import { type CampaignResponse, ElectionService } from '#proto/etcd/v3election.ts';
import { LockService } from '#proto/etcd/v3lock.ts';
import type { ExperimentRun } from './experiment-run.ts';
import { putOp } from './requests.ts';

const LONG_TTL_SECONDS = 60;
const WAIT_MS = 15_000;
/** The default of --max-txn-ops. */
const MAX_TXN_OPS = 128;
/** The comparison operators, and the result of each when the other operand is smaller. */
const OPERATORS = [
  ['=', Compare_CompareResult.EQUAL, false],
  ['!=', Compare_CompareResult.NOT_EQUAL, true],
  ['>', Compare_CompareResult.GREATER, true],
  ['<', Compare_CompareResult.LESS, false],
] as const;

/** Shows that the key space is flat: a prefix is a range of keys, not a key itself. */
export async function prefixRange(experiment: ExperimentRun): Promise<void> {
  const below = ['fruit/apple', 'fruit/apple/red', 'fruit/pear'];
  for (const name of ['fruit/pear', 'fruitcake', 'fruit/apple/red', 'fruit/apple']) {
    await experiment.put('writer', name, 'x');
  }
  const key = experiment.key('fruit/');
  const range = { key, rangeEnd: prefixEnd(key) };
  const found = await experiment.range('a', 'key=fruit/ range_end=fruit0', range);
  const keys = found.kvs.map((kv) => experiment.shortKey(kv.key));
  const folder = await experiment.get('a', 'fruit/');
  const gone = await experiment.call(
    { who: 'a', method: 'DeleteRange', request: 'key=fruit/ range_end=fruit0' },
    () => experiment.etcd.deleteRange({ ...DeleteRangeRequest.create(), ...range }),
    ({ deleted, header }) => `deleted=${deleted} revision=${header?.revision ?? 0}`,
  );
  const other = await experiment.get('a', 'fruitcake');
  experiment.check(
    'The prefix contains these keys, in byte order: {keys}.',
    '该前缀之下按字节顺序有：{keys}。',
    keys.join() === below.join(),
    { keys: keys.join(', ') },
  );
  experiment.check(
    'The key “fruit/” does not exist: a folder is only a range of keys.',
    '不存在键 “fruit/”：文件夹只是一个键的范围。',
    folder === null,
  );
  const isExact = gone.deleted === below.length && other !== null;
  experiment.check(
    'One request deleted all {deleted} keys, and left the key that only starts similarly.',
    '一个请求删除了全部 {deleted} 个，只是开头相似的键保留。',
    isExact,
    { deleted: gone.deleted },
  );
}

/** Shows that keys can be read at an earlier revision, and that a re-created key starts again at version 1. */
export async function pastRead(experiment: ExperimentRun): Promise<void> {
  await experiment.put('writer', 'seat', 'Ann');
  const then = await experiment.put('writer', 'table', 'four');
  experiment.narrate(
    'The current revision is {revision}. Next, “seat” is overwritten and “table” is deleted.',
    '当前修订版本为 {revision}。接下来覆盖 “seat” 并删除 “table”。',
    { revision: then },
  );
  await experiment.put('writer', 'seat', 'Bob');
  await experiment.call(
    { who: 'writer', method: 'DeleteRange', request: 'key=table' },
    () => experiment.etcd.deleteRange({ key: experiment.key('table') }),
    ({ deleted }) => `deleted=${deleted}`,
  );
  const past = async (name: string) => {
    const request = { key: experiment.key(name), revision: then };
    const { kvs } = await experiment.range('a', `key=${name} revision=${then}`, request);
    return kvs[0]?.value.toString() ?? '';
  };
  const [seat, table] = [await past('seat'), await past('table')];
  const now = await experiment.get('a', 'table');
  await experiment.put('writer', 'table', 'six');
  const again = await experiment.get('a', 'table');
  experiment.check(
    'At revision {revision}, both keys have their old values: “{seat}” and “{table}”.',
    '在修订版本 {revision} 两者保持当时的样子：“{seat}” 与 “{table}”。',
    seat === 'Ann' && table === 'four',
    { seat, table, revision: then },
  );
  experiment.check(
    'At the current revision, the deleted key does not exist.',
    '在当前修订版本中，被删除的键已不存在。',
    now === null,
  );
  const startsOver = again?.version === 1 && again.createRevision > then;
  experiment.check(
    'The re-created key starts over: version {version}, created at revision {created}.',
    '重新创建后从头计数：版本 {version}，创建于修订版本 {created}。',
    startsOver,
    {
      version: again?.version ?? 0,
      created: again?.createRevision ?? 0,
    },
  );
}

/** Shows that a transaction is atomic, has an operation limit, and may write each key only once. */
export async function txnLimits(experiment: ExperimentRun): Promise<void> {
  const puts = (count: number) =>
    Array.from({ length: count }, (_, i) => putOp(experiment.key(`item/${i}`), 'x'));
  const send = (success: RequestOp[], summary: string) => experiment.txn('a', summary, { success });
  await send(puts(MAX_TXN_OPS), `put item/0 … item/${MAX_TXN_OPS - 1}`);
  const key = experiment.key('item/');
  const request = { key, rangeEnd: prefixEnd(key), keysOnly: true };
  const { kvs } = await experiment.etcd.range(request);
  const revisions = new Set(kvs.map((kv) => kv.modRevision));
  const tooMany = puts(MAX_TXN_OPS + 1);
  const many = (await experiment.refusal(send(tooMany, `${tooMany.length} puts`))) ?? '';
  const same = [putOp(experiment.key('item/0'), 'x'), putOp(experiment.key('item/0'), 'x')];
  const twice = (await experiment.refusal(send(same, 'put item/0, put item/0'))) ?? '';
  const isWhole = kvs.length === MAX_TXN_OPS && revisions.size === 1;
  experiment.check(
    '{n} operations were accepted, and all share revision {revision}.',
    '{n} 个操作被接受，全部属于同一修订版本 {revision}。',
    isWhole,
    { n: kvs.length, revision: kvs[0]?.modRevision ?? 0 },
  );
  experiment.check(
    '{n} operations were rejected: {error}',
    '{n} 个操作被拒绝：{error}',
    many !== '',
    {
      n: tooMany.length,
      error: many,
    },
  );
  experiment.check(
    'Writing the same key twice was rejected: {error}',
    '对同一键写两次被拒绝：{error}',
    twice !== '',
    { error: twice },
  );
}

/** Shows that the second candidate waits until the leader resigns. */
export async function election(experiment: ExperimentRun): Promise<void> {
  const campaign = async (who: 'a' | 'b', value: string) => {
    const { id: lease } = await experiment.grant(who, LONG_TTL_SECONDS);
    const request = { name: experiment.key('boss'), lease, value: Buffer.from(value) };
    return experiment.call(
      { who, method: 'Campaign', request: `name=boss value="${value}"` },
      () => experiment.unary(ElectionService.campaign, request, 2 * WAIT_MS),
      ({ leader }) => `leader rev=${leader?.rev ?? 0}`,
    );
  };
  const leader = () =>
    experiment.call(
      { who: 'observer', method: 'Leader', request: 'name=boss' },
      () => experiment.unary(ElectionService.leader, { name: experiment.key('boss') }, WAIT_MS),
      ({ kv }) => `"${kv?.value.toString() ?? ''}"`,
    );
  const byA = await campaign('a', 'A');
  let byB: CampaignResponse | null = null;
  const waiting = campaign('b', 'B').then((response) => {
    byB = response;
    return response;
  });
  // If the run is stopped, the promise may reject before it is awaited.
  waiting.catch(() => {});
  const key = experiment.key('boss/');
  const inLine = async () => {
    const request = { key, rangeEnd: prefixEnd(key), countOnly: true };
    return (await experiment.etcd.range(request)).count === 2;
  };
  await experiment.until(inLine, WAIT_MS);
  const first = (await leader()).kv?.value.toString() ?? '';
  const isWaiting = byB === null;
  experiment.narrate(
    'B is still waiting in the queue. Now A resigns.',
    'B 一直在排队。现在 A 退出。',
  );
  await experiment.call(
    { who: 'a', method: 'Resign', request: `rev=${byA.leader?.rev ?? 0}` },
    () => experiment.unary(ElectionService.resign, { leader: byA.leader }, WAIT_MS),
    () => 'OK',
  );
  const { leader: next } = await waiting;
  const second = (await leader()).kv?.value.toString() ?? '';
  experiment.check(
    '“{value}” was the leader while the other candidate waited.',
    '“{value}” 当选时另一方在等待。',
    first === 'A' && isWaiting,
    { value: first },
  );
  experiment.check(
    'Then “{value}” became the leader.',
    '随后 “{value}” 成为领导者。',
    second === 'B',
    {
      value: second,
    },
  );
  const [a, b] = [byA.leader?.rev ?? 0, next?.rev ?? 0];
  experiment.check(
    'B’s revision is greater than A’s: {b} after {a}.',
    'B 的修订版本大于 A 的：先 {a}，后 {b}。',
    b > a,
    { a, b },
  );
}

/** Shows that the store has a single revision counter, which every change increments. */
export async function oneRevision(experiment: ExperimentRun): Promise<void> {
  const [chair, table] = [experiment.key('chair'), experiment.key('table')];
  const first = await experiment.put('a', 'chair', '1');
  const second = await experiment.put('b', 'table', '1');
  const summary = 'put chair="2", put table="2"';
  const success = [putOp(chair, '2'), putOp(table, '2')];
  const both = (await experiment.txn('a', summary, { success })).header?.revision ?? 0;
  const all = { key: experiment.key(''), rangeEnd: prefixEnd(experiment.key('')) };
  const { kvs } = await experiment.range('b', 'all keys', all);
  const { header } = await experiment.call(
    { who: 'b', method: 'DeleteRange', request: 'all keys' },
    () => experiment.etcd.deleteRange(all),
    ({ deleted, header }) => `deleted=${deleted} revision=${header?.revision ?? 0}`,
  );
  const gone = header?.revision ?? 0;
  await experiment.call(
    { who: 'a', method: 'Compact', request: `revision=${gone}` },
    () => experiment.etcd.compact({ revision: gone, physical: false }),
    () => 'OK',
  );
  const end = (await experiment.range('b', 'all keys', all)).header?.revision ?? 0;
  experiment.check(
    'Two puts, a transaction and a delete used revisions {first}, {second}, {both} and {gone}.',
    '两次写入、一个事务和一次删除依次取得修订版本 {first}、{second}、{both} 和 {gone}。',
    second === first + 1 && both === first + 2 && gone === first + 3,
    { first, second, both, gone },
  );
  experiment.check(
    'Both keys of the transaction have revision {both}.',
    '事务中的两个键都属于修订版本 {both}。',
    kvs.length === 2 && kvs.every((kv) => kv.modRevision === both),
    { both },
  );
  experiment.check(
    'Reads and the compaction used no revision: the store is still at {end}.',
    '读取和压缩不占用修订版本：存储处于 {end}。',
    end === gone,
    { end },
  );
}

/** Tests every compare target with every operator. */
export async function compareAll(experiment: ExperimentRun): Promise<void> {
  const { id: lease } = await experiment.grant('a', LONG_TTL_SECONDS);
  await experiment.put('writer', 'seat', 'a');
  await experiment.put('writer', 'seat', 'b', lease);
  const kv = await experiment.get('a', 'seat');
  const key = experiment.key('seat');
  const numbers = {
    version: kv?.version ?? 0,
    createRevision: kv?.createRevision ?? 0,
    modRevision: kv?.modRevision ?? 0,
    lease,
  };
  const { VERSION, CREATE, MOD, LEASE, VALUE } = Compare_CompareTarget;
  const targets = { version: VERSION, createRevision: CREATE, modRevision: MOD, lease: LEASE };
  let right = 0;
  const tryOne = async (summary: string, compare: Compare, expected: boolean) => {
    const { succeeded } = await experiment.txn('a', `if ${summary}`, { compare: [compare] });
    if (succeeded === expected) right += 1;
  };
  for (const [sign, result, isSo] of OPERATORS) {
    for (const [name, target] of Object.entries(targets)) {
      const is = BigInt(numbers[name as keyof typeof numbers]);
      const than = is - 1n;
      const targetUnion = { $case: name, value: than } as Compare['targetUnion'];
      const compare = { ...Compare.create(), key, target, result, targetUnion };
      await tryOne(`${name}(seat) ${sign} ${than}`, compare, isSo);
    }
    const targetUnion = { $case: 'value', value: Buffer.from('a') } as const;
    const compare = { ...Compare.create(), key, target: VALUE, result, targetUnion };
    await tryOne(`value(seat) ${sign} "a"`, compare, isSo);
  }
  const total = OPERATORS.length * (Object.keys(targets).length + 1);
  experiment.check(
    'Each field of the key was compared with a smaller value: {right} of {total} results were correct.',
    '将该键的各字段分别与更小的值比较：{total} 个结果中有 {right} 个正确。',
    right === total,
    { right, total },
  );
}

/** Shows that Lock blocks until the previous holder unlocks. */
export async function lockQueue(experiment: ExperimentRun): Promise<void> {
  const leases = [await experiment.grant('a', 60), await experiment.grant('b', 60)] as const;
  const byA = await experiment.lock('a', 'lock', leases[0].id, WAIT_MS);
  let hasB = false;
  const waiting = experiment.lock('b', 'lock', leases[1].id, 2 * WAIT_MS).then((lock) => {
    hasB = true;
    return lock;
  });
  // If the run is stopped, the promise may reject before it is awaited.
  waiting.catch(() => {});
  const key = experiment.key('lock/');
  const inLine = async () =>
    (await experiment.etcd.range({ key, rangeEnd: prefixEnd(key), countOnly: true })).count === 2;
  await experiment.until(inLine, WAIT_MS);
  await experiment.pause(500);
  const hadToWait = !hasB;
  await experiment.call(
    { who: 'a', method: 'Unlock', request: `key=${experiment.shortKey(byA.key)}` },
    () => experiment.unary(LockService.unlock, { key: byA.key }, WAIT_MS),
    () => 'OK',
  );
  const byB = await waiting;
  experiment.check(
    'While A held the lock, B’s request was blocked.',
    'A 持有锁时，B 的请求一直阻塞。',
    hadToWait,
  );
  const key2 = experiment.shortKey(byB.key);
  experiment.check(
    'After A unlocked, B’s request returned: B holds {key}.',
    'A 解锁后，B 的请求返回：B 持有 {key}。',
    hasB && !byB.key.equals(byA.key),
    { key: key2 },
  );
}
