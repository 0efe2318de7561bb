/** Experiments on copies of a cluster's data: on disk, in a snapshot, on a member and in another cluster. */
import { mkdtemp, readdir, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { prefixEnd } from '#base/bytes.ts';
import { errorMessage } from '#base/errors.ts';
import { cleanUp } from '#base/fs/clean-up.ts';
import { experimentsMessage } from '#messages/experiments.ts';
import { nodePaths } from '#supervisor/layout.ts';
import { downloadSnapshot } from '../../clusters/cluster-clone.ts';
import { failure } from '../../shared/errors.ts';
import { inParallel } from '../../shared/parallel.ts';
import { checkSnapshotFile } from '../../snapshots/check.ts';
import type { ExperimentRun } from './experiment-run.ts';
import { type OwnCluster, SETTLE_MS } from './own-cluster.ts';
import { putOp } from './requests.ts';

/** Log entries retained for lagging followers. etcd retains 5,000, which would take longer to write. */
export const KEPT_ENTRIES = 1_000;
/** Every KEPT_ENTRIES entries, the log is trimmed to that many. Two rounds drop entries, and the third is a margin. */
const MANY_PUTS = 3 * KEPT_ENTRIES;
const PUTS_AT_A_TIME = 256;

/** Shows that a value is stored in plain text in the node's files. */
export async function onDisk(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [name = ''] = own.names;
  const { supervisor } = own.cluster;
  const node = supervisor?.definition.nodes[0];
  if (supervisor === null || node === undefined) return;
  const secret = `the secret of ${experiment.prefix}`;
  await own.put(name, secret);
  const { dataDir } = nodePaths(supervisor.clusterDir, node);
  const files = (await readdir(dataDir, { recursive: true, withFileTypes: true })).filter((entry) =>
    entry.isFile(),
  );
  const holds = async (path: string) => (await readFile(path)).includes(secret);
  const found: string[] = [];
  for (const file of files) {
    const path = join(file.parentPath, file.name);
    if (await holds(path)) found.push(path.slice(dataDir.length + 1));
  }
  experiment.check(
    'The value appears in plain text in {n} of the {total} files in the data folder: {files}.',
    '该值以明文出现在数据目录 {total} 个文件中的 {n} 个里：{files}。',
    found.length > 0,
    { n: found.length, total: files.length, files: found.join(', ') },
  );
}

/** Restores a new cluster from a snapshot of the only surviving member of three. */
export async function restore(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const { leader: survivor } = own;
  await own.put(survivor, 'v1');
  for (const name of own.followers) await own.kill(name);
  await experiment.until(() => own.isLeaderless(survivor), SETTLE_MS);
  const refused = await own.refusalOfPut(survivor, 'v2');
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-experiment-'));
  try {
    const file = join(dir, 'survivor.db');
    await experiment.call(
      { who: { node: survivor }, method: 'Snapshot', request: '' },
      () => downloadSnapshot(own.cluster, file, survivor),
      () => 'saved',
    );
    await checkSnapshotFile(file);
    const bytes = await readFile(file);
    const damaged = join(dir, 'damaged.db');
    const middle = Math.floor(bytes.length / 2);
    bytes.writeUInt8(bytes.readUInt8(middle) ^ 1, middle);
    await writeFile(damaged, bytes);
    const found = await checkSnapshotFile(damaged).then(() => '', errorMessage);
    experiment.narrate('A new cluster is restored from that snapshot.', '新集群以该文件启动。');
    const copy = await own.another({ nodes: 1, restoreFrom: file }, 'restored');
    const value = await copy.read(copy.leader);
    const written = await copy.put(copy.leader, 'v2');
    const ids = [await own.status(survivor), await copy.status(copy.leader)].map(({ header }) =>
      (header?.clusterId ?? 0n).toString(16),
    );
    const [old = '', now = ''] = ids;
    experiment.check(
      'The only surviving member of three rejected a write: {error}',
      '三个成员中仅剩的一个不接受写入：{error}',
      refused !== '',
      { error: refused },
    );
    experiment.check(
      'Its snapshot has a checksum, which no longer matches after one bit is flipped.',
      '它的快照带有校验和；改变一个比特后便不再匹配。',
      found !== '',
    );
    experiment.check(
      'The new cluster has the value “{value}” and accepts writes.',
      '新集群拥有该值“{value}”，并接受写入。',
      value === 'v1' && written > 0,
      { value },
    );
    experiment.check(
      'It is a different cluster: its ID is {now}, and the old ID was {old}.',
      '它是另一个集群：其 ID 为 {now}，旧集群为 {old}。',
      now !== old,
      { now, old },
    );
  } finally {
    await cleanUp(dir);
  }
}

/** Shows that a follower that lags behind the start of the leader's log receives a snapshot. */
export async function laggard(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [behind = ''] = own.followers;
  await own.put(own.leader, 'v1');
  await own.cut(behind);
  experiment.narrate(
    '{n} puts are sent while {name} is partitioned. This leader retains the last {kept} log entries. etcd retains 5,000, and trims its log every 100 entries since 3.6, or every 100,000 in earlier versions.',
    '隔离 {name} 期间写入 {n} 次。此处领导者保留日志的最近 {kept} 条。etcd 保留 5,000 条，自 3.6 起每 100 条清理一次旧条目，此前每 100,000 条一次。',
    { n: MANY_PUTS, name: behind, kept: KEPT_ENTRIES },
  );
  const numbers = Array.from({ length: MANY_PUTS }, (_, i) => i);
  const url = own.url(own.leader);
  await inParallel(numbers, PUTS_AT_A_TIME, async (i) => {
    experiment.signal.throwIfAborted();
    await experiment.etcd.putAt(url, {
      key: experiment.key(`${i % 100}`),
      value: Buffer.from('x'),
    });
  });
  await own.put(own.leader, 'v2');
  const inspect = (name: string) => own.cluster.etcd.inspectRaft(own.url(name), 0);
  const [lacks, { firstIndex }] = [
    (await inspect(behind)).lastIndex + 1,
    await inspect(own.leader),
  ];
  await own.heal();
  let installed = 0;
  await experiment.until(async () => {
    installed = (await inspect(behind)).snapshotInstalled;
    return installed > 0;
  }, 2 * SETTLE_MS);
  const value = await own.read(behind);
  experiment.check(
    '{name} needed entry {lacks}, but the leader’s log started at {first}.',
    '{name} 需要条目 {lacks}，而领导者的日志从 {first} 开始。',
    firstIndex > lacks,
    { name: behind, lacks, first: firstIndex },
  );
  experiment.check(
    'It installed a snapshot that covers all entries up to {installed}, and has the latest value: “{value}”.',
    '它接收了代表截至条目 {installed} 的快照，并拥有最新的值：“{value}”。',
    installed >= lacks && value === 'v2',
    { installed, value },
  );
}

/** Works like `etcdctl make-mirror`: copies a prefix, then follows it with a watch from that revision. */
export async function mirror(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [source = ''] = own.names;
  const copy = await own.another({ nodes: 1 }, 'copy');
  const target = copy.cluster.etcd;
  await own.put(source, 'v1');
  await own.put(source, 'v2');
  const prefix = { key: experiment.key(''), rangeEnd: prefixEnd(experiment.key('')) };
  const { kvs, header } = await experiment.range({ node: source }, 'all keys', prefix);
  const success = kvs.map(({ key, value }) => putOp(key, value.toString()));
  await experiment.call(
    { who: { node: 'copy' }, method: 'Txn', request: `${success.length} put` },
    () => target.txn({ success }),
    ({ header: at }) => `revision=${at?.revision ?? 0}`,
  );
  const from = (header?.revision ?? 0) + 1;
  const follower = await experiment.watch('stream', 'seat', from);
  let copied = 0;
  const follow = async () => {
    const event = follower.events[copied]?.kv;
    if (event === undefined) return;
    await target.put({ key: event.key, value: event.value });
    copied += 1;
  };
  const rounds = 30;
  let behind = 0;
  experiment.narrate(
    'The watch continues from revision {from}. {rounds} writes follow, and the copy is read immediately after each.',
    '监听从修订版本 {from} 继续。随后写入 {rounds} 次，每次之后立即读取副本。',
    { from, rounds },
  );
  const writes = async () => {
    for (let i = 1; i <= rounds; i++) {
      await experiment.etcd.put({ key: experiment.key('seat'), value: Buffer.from(`w${i}`) });
      const [kv] = (await target.range({ key: experiment.key('seat') })).kvs;
      if (kv?.value.toString() !== `w${i}`) behind += 1;
    }
  };
  const written = writes();
  // The promise is awaited below. This prevents an unhandled rejection until then.
  written.catch(() => {});
  await experiment.until(async () => {
    await follow();
    return copied === rounds;
  }, SETTLE_MS);
  await written;
  const [there] = (
    await experiment.range({ node: source }, 'key=seat', { key: experiment.key('seat') })
  ).kvs;
  const [here] = (await target.range({ key: experiment.key('seat') })).kvs;
  if (there === undefined || here === undefined)
    throw failure('NotFound', experimentsMessage('keyMissing'));
  experiment.check(
    'None of the {rounds} writes was missed, and the copy has the same final value: “{value}”.',
    '{rounds} 次写入没有遗漏，副本最终的值相同：“{value}”。',
    copied === rounds && here.value.equals(there.value),
    { rounds, value: here.value.toString() },
  );
  experiment.check(
    'The copy lagged: {behind} times it did not yet have the value that was just written.',
    '其间副本落后：有 {behind} 次还没有刚写入的值。',
    behind > 0,
    { behind },
  );
  experiment.check(
    'The copy has its own revisions: revision {there} in the source is {here} in the copy.',
    '副本有自己的修订版本：源集群的 {there} 在副本中是 {here}。',
    here.modRevision !== there.modRevision,
    { there: there.modRevision, here: here.modRevision },
  );
}
