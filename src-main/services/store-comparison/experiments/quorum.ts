/** Experiments on quorum and elections. Each runs on a temporary cluster, because members have to fail. */

import { scoped } from '#base/disposable.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { compareMod } from '../../keys/keys.ts';
import type { ExperimentRun } from './experiment-run.ts';
import { type OwnCluster, SETTLE_MS } from './own-cluster.ts';
import { putOp } from './requests.ts';

export async function quorumReads(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [cutOff = ''] = own.followers;
  const { leader } = own;
  experiment.narrate(
    '{leader} is the leader. {follower} will be partitioned.',
    '{leader} 是领导者；将隔离 {follower}。',
    { leader, follower: cutOff },
  );
  await own.put(leader, 'v1');
  const before = await own.read(cutOff);
  await own.cut(cutOff);
  // A member that receives nothing for an election timeout drops its leader.
  await experiment.until(() => own.isLeaderless(cutOff), SETTLE_MS);
  experiment.narrate(
    '{node} has received nothing for an election timeout and has no leader. Clients can still reach it.',
    '{node} 在一个选举超时内没有收到任何消息，已知没有领导者。客户端仍可访问它。',
    { node: cutOff },
  );
  experiment.narrate(
    'The other two members form a majority and keep working.',
    '另外两个成员构成多数，继续工作。',
  );
  const written = await own.put(leader, 'v2');
  const linearizable = await own.tryRead(cutOff);
  const serializable = await own.tryRead(cutOff, { serializable: true });
  const there = await own.read(leader);
  await own.heal();
  await experiment.until(async () => !(await own.isLeaderless(cutOff)), SETTLE_MS);
  const healed = (await own.tryRead(cutOff)).value ?? '';

  const error = linearizable.error ?? '';
  experiment.check(
    'The member without a quorum rejected a linearizable read: {error}',
    '没有法定人数的成员拒绝了线性一致读取：{error}',
    linearizable.value === null && error !== '',
    { error },
  );
  const stale = serializable.value ?? '';
  experiment.check(
    'It served a serializable read: “{value}”.',
    '它响应了可串行化读取：“{value}”。',
    serializable.value !== null,
    { value: stale },
  );
  experiment.check(
    'That value, “{value}”, was older than the committed one.',
    '该值“{value}”早于已提交的值。',
    before === 'v1' && stale === 'v1',
    { value: stale },
  );
  experiment.check(
    'The majority kept accepting writes: “{value}”.',
    '多数一侧其间继续工作：“{value}”。',
    written > 0 && there === 'v2',
    { value: there },
  );
  experiment.check(
    'After the partition healed, a linearizable read on the same member returned the new value: “{value}”.',
    '分区恢复后，同一成员的线性一致读取返回新值：“{value}”。',
    healed === 'v2',
    { value: healed },
  );
}

/** Shows that a member does not vote for a candidate whose log is behind its own. */
export async function staleCandidate(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const { leader } = own;
  const [behind = '', upToDate = ''] = own.followers;
  await own.put(leader, 'v1');
  await own.kill(behind);
  await own.put(leader, 'v2');
  await own.kill(leader);
  experiment.narrate(
    '{upToDate} has “v2” in its log and is waiting for votes. {behind} was down during that write and now restarts.',
    '{upToDate} 的日志中有 “v2”，正在等待选票。写入时 {behind} 已停止，现在恢复。',
    { upToDate, behind },
  );
  await own.start(behind);
  const elected = await own.nextLeader(leader);
  let copy = '';
  await experiment.until(async () => {
    copy = (await own.tryRead(behind)).value ?? '';
    return copy !== '';
  }, SETTLE_MS);
  experiment.check('{name} was elected.', '{name} 当选。', elected === upToDate, { name: elected });
  experiment.check(
    '{behind} now also has the committed value: “{copy}”.',
    '已提交的内容 {behind} 现在也有：“{copy}”。',
    copy === 'v2',
    { behind, copy },
  );
}

/** Shows that pre-vote keeps a partitioned member from raising its term and disrupting the cluster. */
export async function preVote(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [cutOff = ''] = own.followers;
  await own.cut(cutOff);
  const before = await own.status(cutOff);
  await experiment.until(() => own.isLeaderless(cutOff), SETTLE_MS);
  experiment.narrate(
    '{node} receives no messages, and keeps sending pre-vote requests.',
    '{node} 收不到任何消息，不断发送预投票请求。',
    { node: cutOff },
  );
  const election = own.cluster.supervisor?.definition.timing.electionMs ?? 0;
  await experiment.pause(8 * election);
  const alone = await own.status(cutOff);
  // On a busy machine the others may have changed leader meanwhile, which the partitioned member did not cause.
  const others = await own.status(own.leader);
  await own.heal();
  await experiment.until(async () => !(await own.isLeaderless(cutOff)), SETTLE_MS);
  const after = await own.status(own.leader);
  const term = before.raftTerm;
  experiment.check(
    'After eight election timeouts in isolation, it was still in term {term}.',
    '独自经过八个选举超时之后，它仍处于任期 {term}。',
    alone.raftTerm === term,
    { term: alone.raftTerm },
  );
  experiment.check(
    'It rejoined without causing an election: the cluster has the same leader, in term {term}.',
    '它重新加入时没有引发选举：集群的领导者不变，任期为 {term}。',
    after.raftTerm === others.raftTerm && after.leader === others.leader,
    { term: after.raftTerm },
  );
}

/** Shows that a new leader commits an entry in its own term, even without client writes. */
export async function firstEntry(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [next = ''] = own.followers;
  let before = await own.status(own.leader);
  // Wait for the entries that members append at startup.
  await experiment.until(async () => {
    await experiment.pause(500);
    const last = before.raftIndex;
    before = await own.status(own.leader);
    return before.raftIndex === last;
  }, SETTLE_MS);
  await own.moveLeader(next);
  let after = await own.status(next);
  await experiment.until(async () => {
    after = await own.status(next);
    return after.raftIndex > before.raftIndex;
  }, SETTLE_MS);
  const { lastTerm } = await own.cluster.etcd.inspectRaft(own.url(next), 0);
  const revisions = [before.header?.revision ?? 0, after.header?.revision ?? 0];
  experiment.check(
    'The committed log grew from index {from} to {to}, with an entry of term {term}.',
    '已提交的日志从索引 {from} 增长到 {to}，新增条目属于任期 {term}。',
    after.raftTerm > before.raftTerm && lastTerm === after.raftTerm,
    { from: before.raftIndex, to: after.raftIndex, term: lastTerm },
  );
  experiment.check(
    'No client wrote anything: the store is still at revision {revision}.',
    '没有人写入：存储仍处于修订版本 {revision}。',
    revisions[0] === revisions[1],
    { revision: revisions[1] ?? 0 },
  );
}

/** Shows linearizability with reads after writes through different members, and with concurrent conditional writes. */
export async function oneOrder(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const rounds = 10;
  const key = experiment.key('seat');
  const at = (i: number) => own.url(own.names[i % own.names.length] ?? '');
  const { etcd } = experiment;
  experiment.narrate(
    '{rounds} writes go through the members in turn, and each is read back immediately through the next member.',
    '{rounds} 次写入，每次经由不同成员，并立即经由下一个成员读回。',
    { rounds },
  );
  let seen = 0;
  for (let i = 0; i < rounds; i++) {
    const written = await etcd.putAt(at(i), { key, value: Buffer.from(`v${i}`) });
    const read = (await etcd.rangeAt(at(i + 1), { key })).kvs[0];
    if (read?.modRevision === written.header?.revision) seen += 1;
  }
  experiment.narrate(
    'Now three clients increment one key with compare-and-swap, each through a different member.',
    '现在三个客户端各自经由不同的成员，用比较并交换为同一个键加一。',
  );
  const count = experiment.key('count');
  await etcd.put({ key: count, value: Buffer.from('0') });
  await Promise.all(
    own.names.map((name) => countUp(experiment, own.url(name), { key: count, rounds })),
  );
  const [end] = (await experiment.range('observer', 'key=count', { key: count })).kvs;
  const total = rounds * own.names.length;
  experiment.check(
    '{seen} of {rounds} reads saw the write that was acknowledged before they started.',
    '{rounds} 次读取中有 {seen} 次看到了在其开始前已确认的写入。',
    seen === rounds,
    { seen, rounds },
  );
  experiment.check(
    'None of the {total} increments was lost: the value is {value}.',
    '{total} 次加一没有丢失：该键为 {value}。',
    end?.value.toString() === `${total}` && end.version === total + 1,
    { total, value: end?.value.toString() ?? '' },
  );
}

/** Increments a key `rounds` times, retrying after each conflict. */
async function countUp(
  { signal }: ExperimentRun,
  url: string,
  { key, rounds }: { key: Buffer; rounds: number },
): Promise<void> {
  using etcd = scoped(new EtcdConnection([url]));
  for (let done = 0; done < rounds;) {
    const [kv] = (await etcd.range({ key }, { signal })).kvs;
    const next = Number(kv?.value.toString() ?? 0) + 1;
    const compare = [compareMod(key, kv?.modRevision ?? 0)];
    const { succeeded } = await etcd.txn({ compare, success: [putOp(key, `${next}`)] }, { signal });
    if (succeeded) done += 1;
  }
}
