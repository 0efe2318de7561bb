/** Experiments on quotas, compaction and defragmentation, each on a temporary single-node cluster. */

import { experimentsMessage } from '#messages/experiments.ts';
import { AlarmRequest_AlarmAction } from '#proto/etcd/rpc.ts';
import { RemoteError } from '#remote/errors.ts';
import { failure } from '../../shared/errors.ts';
import type { ExperimentRun } from './experiment-run.ts';
import type { OwnCluster } from './own-cluster.ts';

const MIB = 1024 * 1024;
const WAIT_MS = 15_000;
export const SMALL_QUOTA_BYTES = 16 * MIB;
/** Far more puts than fit into the quota. */
const MAX_FILLS = 64;

/** Shows that reads and watches of a compacted revision fail with an explicit error. */
export async function compactedRead(experiment: ExperimentRun): Promise<void> {
  const first = await experiment.put('writer', 'seat', 'v1');
  await experiment.put('writer', 'seat', 'v2');
  const last = await experiment.put('writer', 'seat', 'v3');
  const old = () =>
    experiment.range('a', `key=seat revision=${first}`, {
      key: experiment.key('seat'),
      revision: first,
    });
  const before = (await old()).kvs[0]?.value.toString();
  await compact(experiment, last);
  const error = (await experiment.refusal(old())) ?? '';
  const now = await experiment.get('a', 'seat');
  experiment.narrate(
    'A new watch requests all events since revision {revision}.',
    '此时才打开的监听请求自修订版本 {revision} 以来的全部事件。',
    { revision: first },
  );
  const late = await experiment.watch('late', 'seat', first);
  await experiment.until(() => late.compactRevision !== null, WAIT_MS);
  const revision = late.compactRevision ?? 0;
  experiment.check(
    'Revision {revision} was readable before, and is now rejected: {error}',
    '修订版本 {revision} 先前可读，现在被拒绝：{error}',
    before === 'v1' && error !== '',
    { revision: first, error },
  );
  experiment.check(
    'The latest value is still readable.',
    '最新的值仍在。',
    now?.value.toString() === 'v3',
  );
  experiment.check(
    'The watch was cancelled, with {revision} as the oldest available revision.',
    '监听被取消，并得知最旧可用的修订版本是 {revision}。',
    revision === last,
    { revision },
  );
}

/** Shows that a cluster at its quota rejects puts until space is freed and the alarm is disarmed. */
export async function quotaAlarm(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [node = ''] = own.names;
  experiment.narrate(
    'One key is written repeatedly with 1 MiB values until the {mib} MiB quota is reached, because old versions are retained.',
    '反复写入同一个键，每次 1 MiB，直到 {mib} MiB 已满：旧版本都会保留。',
    { mib: SMALL_QUOTA_BYTES / MIB },
  );
  const value = Buffer.alloc(MIB, 'x');
  const put = () => experiment.etcd.put({ key: experiment.key('blob'), value });
  let puts = 0;
  let last: unknown = null;
  while (puts < MAX_FILLS && last === null) {
    experiment.signal.throwIfAborted();
    await put().then(
      () => {
        puts += 1;
      },
      (error: unknown) => {
        last = error;
      },
    );
  }
  if (!(last instanceof RemoteError) || last.code !== 'NoSpace') {
    throw last ?? failure('FailedPrecondition', experimentsMessage('quotaNotReached'));
  }
  const error = (await experiment.refusal(experiment.put('writer', 'note', 'small'))) ?? '';
  const read = await experiment.range('a', 'key=blob keys_only=true', {
    key: experiment.key('blob'),
    keysOnly: true,
  });
  experiment.narrate(
    'Compaction removes the old versions, and defragmentation frees the space.',
    '压缩清除旧版本，碎片整理释放空间。',
  );
  await compact(experiment, read.header?.revision ?? 0);
  await experiment.call(
    { who: { node }, method: 'Defragment', request: '' },
    () => experiment.etcd.defragment(own.url(node)),
    () => 'OK',
  );
  const still = (await experiment.refusal(experiment.put('writer', 'note', 'small'))) ?? '';
  await experiment.call(
    { who: 'a', method: 'Alarm', request: 'action=DEACTIVATE' },
    async () => {
      for (const { memberID, alarm } of (await experiment.etcd.alarms()).alarms) {
        const action = AlarmRequest_AlarmAction.DEACTIVATE;
        await experiment.etcd.alarm({ action, memberID, alarm });
      }
    },
    () => 'OK',
  );
  const revision = await experiment.put('writer', 'note', 'small');
  experiment.check(
    'After {puts} puts, all further puts were rejected: {error}',
    '写入 {puts} 次之后，后续写入全部被拒绝：{error}',
    error !== '',
    { puts, error },
  );
  experiment.check('Reads still worked.', '读取照常。', read.kvs.length === 1);
  experiment.check(
    'Freeing space was not enough: {error}',
    '仅释放空间还不够：{error}',
    still !== '',
    {
      error: still,
    },
  );
  experiment.check(
    'After the alarm was disarmed, the next put succeeded at revision {revision}.',
    '解除告警后，下一次写入被接受，修订版本 {revision}。',
    revision > 0,
    { revision },
  );
}

/** Shows that compaction frees space inside the file, and only defragmentation shrinks the file. */
export async function defragment(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [node = ''] = own.names;
  const value = Buffer.alloc(MIB, 'x');
  let revision = 0;
  experiment.narrate(
    'One key is written ten times with 1 MiB values.',
    '写入同一个键十次，每次 1 MiB。',
  );
  const puts = 10;
  for (let i = 0; i < puts; i++) {
    const { header } = await experiment.etcd.put({ key: experiment.key('blob'), value });
    revision = header?.revision ?? 0;
  }
  const mib = async () => {
    const { dbSize, dbSizeInUse } = await own.status(node);
    return { file: Math.round(dbSize / MIB), used: Math.round(dbSizeInUse / MIB) };
  };
  // etcd commits to its file a moment after it responds.
  await experiment.until(async () => (await mib()).used >= puts, WAIT_MS);
  const full = await mib();
  await compact(experiment, revision);
  // Freed pages count as free only after the next write.
  await experiment.until(async () => {
    await experiment.etcd.put({ key: experiment.key('small') });
    return (await mib()).used < full.used;
  }, WAIT_MS);
  const compacted = await mib();
  await experiment.call(
    { who: { node }, method: 'Defragment', request: '' },
    () => experiment.etcd.defragment(own.url(node)),
    () => 'OK',
  );
  const small = await mib();
  experiment.check(
    'After the compaction the file was still {file} MiB, of which {used} MiB were in use.',
    '压缩之后文件仍为 {file} MiB，其中使用 {used} MiB。',
    compacted.file >= full.file,
    compacted,
  );
  experiment.check(
    'After defragmentation the file was {file} MiB.',
    '碎片整理之后为 {file} MiB。',
    small.file < compacted.file,
    small,
  );
}

/** Shows the request size limit of 1.5 MiB. */
export async function requestSize(experiment: ExperimentRun): Promise<void> {
  const put = (mib: number) =>
    experiment.call(
      { who: 'a', method: 'Put', request: `key=blob value of ${mib} MiB` },
      () =>
        experiment.etcd.put({ key: experiment.key('blob'), value: Buffer.alloc(mib * MIB, 'x') }),
      ({ header }) => `revision=${header?.revision ?? 0}`,
    );
  const small = await put(1);
  const error = (await experiment.refusal(put(2))) ?? '';
  const left = await experiment.range('a', 'key=blob', {
    key: experiment.key('blob'),
    keysOnly: true,
  });
  experiment.check(
    'The 1 MiB value was accepted.',
    '1 MiB 的值被接受。',
    (small.header?.revision ?? 0) > 0,
  );
  experiment.check(
    'The 2 MiB value was rejected: {error}',
    '2 MiB 的值被拒绝：{error}',
    error !== '',
    {
      error,
    },
  );
  experiment.check(
    'The key kept its first value.',
    '该键保留了第一个值。',
    left.kvs[0]?.version === 1,
  );
}

async function compact(experiment: ExperimentRun, revision: number): Promise<void> {
  await experiment.call(
    { who: 'a', method: 'Compact', request: `revision=${revision}` },
    () => experiment.etcd.compact({ revision, physical: true }),
    () => 'OK',
  );
}
