/** Experiments on quorum and votes, each on a cluster of its own, since members have to fail. */
import { EtcdConnection } from '../../../remote/connection.ts';
import type { ExperimentRun } from './experiment-run.ts';
import { type OwnCluster, SETTLE_MS } from './own-cluster.ts';
import { modRevisionIs, putOp } from './requests.ts';

export async function quorumReads(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [cutOff = ''] = own.followers;
  const { leader } = own;
  experiment.say(
    '{leader} leads; {follower} will be cut off.',
    '{leader} 是领导者；将隔离 {follower}。',
    { leader, follower: cutOff },
  );
  await own.put(leader, 'v1');
  const before = await own.read(cutOff);
  await own.cut(cutOff);
  // A member that has heard nothing for an election time-out knows that it has no leader.
  await experiment.until(() => own.isLeaderless(cutOff), SETTLE_MS);
  experiment.say(
    '{node} has heard nothing for an election time-out, and knows of no leader. Clients still reach it.',
    '{node} 在一个选举超时内没有收到任何消息，已知没有领导者。客户端仍可访问它。',
    { node: cutOff },
  );
  experiment.say('The other two are a majority, and go on.', '另外两个成员构成多数，继续工作。');
  const written = await own.put(leader, 'v2');
  const linearizable = await own.tryRead(cutOff);
  const serializable = await own.tryRead(cutOff, { serializable: true });
  const there = await own.read(leader);
  await own.heal();
  await experiment.until(async () => !(await own.isLeaderless(cutOff)), SETTLE_MS);
  const healed = (await own.tryRead(cutOff)).value ?? '';

  const error = linearizable.error ?? '';
  experiment.check(
    'The member without a majority refused a linearizable read: {error}',
    '没有多数的成员拒绝了线性一致读取：{error}',
    linearizable.value === null && error !== '',
    { error },
  );
  const stale = serializable.value ?? '';
  experiment.check(
    'It answered a serializable read: “{value}”.',
    '它回答了串行化读取：“{value}”。',
    serializable.value !== null,
    { value: stale },
  );
  experiment.check(
    'That answer, “{value}”, was older than what had been committed.',
    '该回答“{value}”早于已提交的内容。',
    before === 'v1' && stale === 'v1',
    { value: stale },
  );
  experiment.check(
    'The majority went on meanwhile: “{value}”.',
    '多数一侧其间继续工作：“{value}”。',
    written > 0 && there === 'v2',
    { value: there },
  );
  experiment.check(
    'Healed, the same member answers linearizably with the new value: “{value}”.',
    '恢复后，同一成员以线性一致方式回答新值：“{value}”。',
    healed === 'v2',
    { value: healed },
  );
}

/** Of two that are left, the one that lacks an entry gets no vote of the one that has it. */
export async function staleCandidate(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const { leader } = own;
  const [behind = '', upToDate = ''] = own.followers;
  await own.put(leader, 'v1');
  await own.kill(behind);
  await own.put(leader, 'v2');
  await own.kill(leader);
  experiment.say(
    '{upToDate} has “v2” in its log, and waits for votes. {behind} was down when it was written, and comes back now.',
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
    'What had been committed is there for {behind} too: “{copy}”.',
    '已提交的内容 {behind} 现在也有：“{copy}”。',
    copy === 'v2',
    { behind, copy },
  );
}

/** Who was cut off asks for votes without a new term first, and so disturbs nobody. */
export async function preVote(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [cutOff = ''] = own.followers;
  await own.cut(cutOff);
  const before = await own.status(cutOff);
  await experiment.until(() => own.isLeaderless(cutOff), SETTLE_MS);
  experiment.say(
    '{node} hears nobody, and asks again and again whether it would be elected.',
    '{node} 收不到任何消息，反复询问自己能否当选。',
    { node: cutOff },
  );
  const election = own.cluster.supervisor?.definition.timing.electionMs ?? 0;
  await experiment.pause(8 * election);
  const alone = await own.status(cutOff);
  // A busy machine may have cost the others their leader meanwhile, which is no doing of the one that was cut off.
  const others = await own.status(own.leader);
  await own.heal();
  await experiment.until(async () => !(await own.isLeaderless(cutOff)), SETTLE_MS);
  const after = await own.status(own.leader);
  const term = before.raftTerm;
  experiment.check(
    'After eight election time-outs alone it was still in term {term}.',
    '独自经过八个选举超时之后，它仍处于任期 {term}。',
    alone.raftTerm === term,
    { term: alone.raftTerm },
  );
  experiment.check(
    'Back again, it disturbed nobody: the others still have their leader, in term {term}.',
    '恢复后，它没有打扰任何成员：其他成员仍有原来的领导者，任期为 {term}。',
    after.raftTerm === others.raftTerm && after.leader === others.leader,
    { term: after.raftTerm },
  );
}

/** A new leader commits an entry of its own term, though nobody writes. */
export async function firstEntry(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [next = ''] = own.followers;
  let before = await own.status(own.leader);
  // What members tell each other at their start is in the log, too.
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
    'The committed log grew from index {from} to {to}, by an entry of term {term}.',
    '已提交的日志从索引 {from} 增长到 {to}，新增条目属于任期 {term}。',
    after.raftTerm > before.raftTerm && lastTerm === after.raftTerm,
    { from: before.raftIndex, to: after.raftIndex, term: lastTerm },
  );
  experiment.check(
    'Nobody had written: the store is still at revision {revision}.',
    '没有人写入：存储仍处于修订版本 {revision}。',
    revisions[0] === revisions[1],
    { revision: revisions[1] ?? 0 },
  );
}

/** Reads after writes, through other members, and conditional writes through all of them at once. */
export async function oneOrder(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const rounds = 10;
  const key = experiment.key('seat');
  const at = (i: number) => own.url(own.names[i % own.names.length] ?? '');
  const { etcd } = experiment;
  experiment.say(
    '{rounds} writes, each through another member, and each read back at once through the next one.',
    '{rounds} 次写入，每次经由不同成员，并立即经由下一个成员读回。',
    { rounds },
  );
  let seen = 0;
  for (let i = 0; i < rounds; i++) {
    const written = await etcd.putAt(at(i), { key, value: Buffer.from(`v${i}`) });
    const read = (await etcd.rangeAt(at(i + 1), { key })).kvs[0];
    if (read?.modRevision === written.header?.revision) seen += 1;
  }
  experiment.say(
    'Now three clients count up one key, each through a member of its own and on condition that nobody was faster.',
    '现在三个客户端为同一个键加一，各自经由一个成员，条件是没有人抢先。',
  );
  const count = experiment.key('count');
  await etcd.put({ key: count, value: Buffer.from('0') });
  await Promise.all(
    own.names.map((name) => countUp(experiment, own.url(name), { key: count, rounds })),
  );
  const [end] = (await experiment.range('observer', 'key=count', { key: count })).kvs;
  const total = rounds * own.names.length;
  experiment.check(
    '{seen} of {rounds} reads saw the write that had been answered before they began.',
    '{rounds} 次读取中有 {seen} 次看到了开始之前已得到回答的写入。',
    seen === rounds,
    { seen, rounds },
  );
  experiment.check(
    'Of {total} additions none was lost: the key says {value}.',
    '{total} 次加一没有丢失：该键为 {value}。',
    end?.value.toString() === `${total}` && end.version === total + 1,
    { total, value: end?.value.toString() ?? '' },
  );
}

/** Adds one so many times; whoever finds that somebody was faster reads again. */
async function countUp(
  { signal }: ExperimentRun,
  url: string,
  { key, rounds }: { key: Buffer; rounds: number },
): Promise<void> {
  const etcd = new EtcdConnection([url]);
  try {
    for (let done = 0; done < rounds; ) {
      const [kv] = (await etcd.range({ key }, { signal })).kvs;
      const next = Number(kv?.value.toString() ?? 0) + 1;
      const compare = [modRevisionIs(key, kv?.modRevision ?? 0)];
      const { succeeded } = await etcd.txn(
        { compare, success: [putOp(key, `${next}`)] },
        { signal },
      );
      if (succeeded) done += 1;
    }
  } finally {
    etcd.dispose();
  }
}
