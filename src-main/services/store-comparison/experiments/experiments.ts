/**
 * The table of experiments that the comparison offers, with each one's question and the cluster that it needs. Experiments
 * make real calls, and compute their results from the responses.
 */
import type { ComparisonText } from '#contract/store-comparison/topics.ts';
import { KEPT_ENTRIES, laggard, mirror, onDisk, restore } from './copies.ts';
import type { ExperimentRun } from './experiment-run.ts';
import { health, jsonGateway, roles, v2Reads } from './http.ts';
import {
  compareAll,
  election,
  lockQueue,
  oneRevision,
  pastRead,
  prefixRange,
  txnLimits,
} from './keys.ts';
import { anyMember, keepAlive, leaseFailover, leaseMinimum, oneLease } from './leases.ts';
import { compactedRead, defragment, quotaAlarm, requestSize, SMALL_QUOTA_BYTES } from './limits.ts';
import { learner, memberAdd, quorumGuard, startList } from './members.ts';
import type { OwnCluster } from './own-cluster.ts';
import { firstEntry, oneOrder, preVote, quorumReads, staleCandidate } from './quorum.ts';
import { casLoses, leaseExpiry, lockFencing, watchHistory } from './rivals.ts';
import { farMembers, slowDisk } from './slow.ts';
import type { ClusterSpec } from './temporary-clusters.ts';
import { oneStream } from './watches.ts';

interface SharedExperiment {
  about: ComparisonText;
  /** The experiment runs on the user's cluster, under its own prefix. */
  own?: undefined;
  run: (experiment: ExperimentRun) => Promise<void>;
}
export interface IsolatedExperiment {
  about: ComparisonText;
  /** The temporary cluster that the experiment needs, because it would disrupt a cluster in use. */
  own: ClusterSpec;
  run: (experiment: ExperimentRun, own: OwnCluster) => Promise<void>;
}
export type Experiment = SharedExperiment | IsolatedExperiment;

const about = (en: string, zh: string) => ({ about: { en, zh } });
const THREE: { own: ClusterSpec } = { own: { nodes: 3 } };
const ONE: { own: ClusterSpec } = { own: { nodes: 1 } };

const EXPERIMENTS: Readonly<Record<string, Experiment>> = {
  'watch-history': {
    run: watchHistory,
    ...about(
      'A key is written three times in quick succession. Does a watch see all three writes, and does a watch that is opened afterwards?',
      '一个键被连续快速写入三次。监听能全部看到吗？事后才打开的监听呢？',
    ),
  },
  'lock-fencing': {
    run: lockFencing,
    ...about(
      'A acquires a lock and stalls until its lease expires. B acquires the lock and writes. Then A wakes up and writes too, unaware that it lost the lock. What stops it?',
      'A 获取锁后停顿，直到租约过期。B 获取锁并写入。随后 A 恢复，在不知已失去锁的情况下也写入。什么能阻止它？',
    ),
  },
  'lease-expiry': {
    run: leaseExpiry,
    ...about(
      'Three keys are attached to a lease that is never renewed, and a fourth key has no lease. Which keys remain, and how long does the expiry take?',
      '三个键绑定在无人续约的租约上，第四个没有租约。之后哪些还在，用了多久？',
    ),
  },
  'cas-loses': {
    run: casLoses,
    ...about(
      'A and B read the same revision, and both write based on it. Which write wins, and what does the loser get back?',
      'A 与 B 读到同一修订版本，并都以此为据写入。谁会成功，另一方得知什么？',
    ),
  },
  'prefix-range': {
    run: prefixRange,
    ...about(
      'Keys like fruit/apple look like files in a folder. What does etcd find under “fruit/”, and does the folder itself exist?',
      'fruit/apple 这样的键看起来像文件夹中的文件。etcd 在 “fruit/” 之下找到什么，文件夹真的存在吗？',
    ),
  },
  'past-read': {
    run: pastRead,
    ...about(
      'Two keys are written, then one is changed and the other deleted. Can both still be read as of the earlier revision?',
      '写入两个键，然后修改一个、删除另一个。还能读到两者在同一时刻的样子吗？',
    ),
  },
  'txn-limits': {
    run: txnLimits,
    ...about(
      'Three transactions are sent: one with 128 operations, one with 129, and one that writes a key twice. Which are accepted?',
      '一个含 128 个操作的事务，一个含 129 个，还有一个对同一键写两次。哪些会被接受？',
    ),
  },
  election: {
    run: election,
    ...about(
      'A and B both campaign in an election. Which one becomes the leader, what does the other do meanwhile, and when does it take over?',
      'A 与 B 都想成为领导者。谁当选，另一方其间做什么，何时轮到它？',
    ),
  },
  'lease-kept': {
    run: keepAlive,
    ...about(
      'A key is attached to a three-second lease that another client renews. Does the key still exist after twice the TTL, and when is it deleted?',
      '一个键绑定在三秒的租约上，由另一方续约。两倍时间之后它还在吗，何时消失？',
    ),
  },
  'quorum-reads': {
    run: quorumReads,
    ...THREE,
    ...about(
      'One of three members is partitioned. How does it respond to a linearizable read and to a serializable read?',
      '三个成员中的一个被隔离。它如何响应线性一致读取与可串行化读取？',
    ),
  },
  'v2-reads': {
    run: v2Reads,
    own: { nodes: 3, v2Api: true },
    ...about(
      'One of three members is partitioned. How does it respond to v2 API clients, with and without quorum=true?',
      '三个成员中的一个被隔离。它如何响应 v2 API 的客户端，使用和不使用 quorum=true 有何不同？',
    ),
  },
  'quorum-guard': {
    run: quorumGuard,
    ...THREE,
    ...about(
      'One of three members is down. Can a healthy member be removed? Can the failed one?',
      '三个成员中有一个已宕机。可以移除健康的成员吗？可以移除宕机的成员吗？',
    ),
  },
  learner: {
    run: learner,
    ...ONE,
    ...about(
      'A learner joins a single-member cluster and is then killed. Does it have the data, does it accept writes, and does its failure affect the cluster?',
      '一个学习者加入单成员集群，随后被终止。它有数据吗？接受写入吗？它的故障会影响集群吗？',
    ),
  },
  'compacted-read': {
    run: compactedRead,
    ...ONE,
    ...about(
      'The history is compacted. What happens to a read and a watch that request an older revision?',
      '历史被压缩。请求更旧修订版本的读取和监听会得到什么？',
    ),
  },
  'quota-alarm': {
    run: quotaAlarm,
    own: { nodes: 1, quotaBytes: SMALL_QUOTA_BYTES },
    ...about(
      'A store with a quota of 16 MiB is filled. What still works, and how does it recover?',
      '填满配额为 16 MiB 的存储。什么仍可用，如何恢复？',
    ),
  },
  defragment: {
    run: defragment,
    own: { nodes: 1, engine: 'etcd' },
    ...about(
      'The history is compacted. Does the database file shrink, or only after defragmentation? Requires etcd on this machine.',
      '压缩历史后，数据库文件会变小吗，还是要在碎片整理之后？需要本机装有 etcd。',
    ),
  },
  'request-size': {
    run: requestSize,
    ...ONE,
    ...about(
      'A value of 1 MiB and a value of 2 MiB are written. Which is accepted?',
      '分别写入 1 MiB 和 2 MiB 的值。哪个会被接受？',
    ),
  },
  'compare-all': {
    run: compareAll,
    ...about(
      'A transaction can compare a key’s value, version, revisions and lease with four operators. All twenty combinations are tested.',
      '事务可以用四种方式比较键的值、版本、修订版本和租约。二十种组合逐一尝试。',
    ),
  },
  'one-lease': {
    run: oneLease,
    ...about(
      'Three keys are attached to one lease, then one of them is written again with another lease. Which keys does each lease delete?',
      '三个键绑定在一个租约上。随后其中一个以另一租约重新写入。哪个键随哪个租约消失？',
    ),
  },
  'lock-queue': {
    run: lockQueue,
    ...about(
      'B requests a lock that A holds. When does B get a response?',
      'B 请求 A 持有的锁。它何时得到响应？',
    ),
  },
  'one-stream': {
    run: oneStream,
    ...about(
      'Three watches share one stream: on a key, on a prefix, and on deletions only. Which events does each receive, and until when?',
      '三个监听共用一个流：一个键、一个前缀、仅限删除。各自看到什么，到何时为止？',
    ),
  },
  'one-revision': {
    run: oneRevision,
    ...ONE,
    ...about(
      'Several keys are written, two of them in one transaction, and then all are deleted. Which revisions does that use?',
      '写入不同的键，在一个事务中同时写入两个，再全部删除。这占用哪些修订版本？',
    ),
  },
  'lease-minimum': {
    run: leaseMinimum,
    own: { nodes: 1, timing: 'etcd' },
    ...about(
      'A one-second lease is requested on a cluster with etcd’s default timeouts. What TTL is granted?',
      '在使用 etcd 默认超时的集群上请求一秒的租约。会授予多少？',
    ),
  },
  'any-member': {
    run: anyMember,
    ...THREE,
    ...about(
      'A key is written with a lease through one member, and that connection is closed. Can the other members renew the lease and read the key?',
      '经由一个成员写入带租约的键，然后关闭该连接。其他成员能为租约续约并读取该键吗？',
    ),
  },
  'stale-candidate': {
    run: staleCandidate,
    ...THREE,
    ...about(
      'The leader fails, and one of the two remaining members lacks the last write. Which of them is elected?',
      '失去领导者，另外两个成员中有一个缺少最后一次写入。谁会当选？',
    ),
  },
  'pre-vote': {
    run: preVote,
    ...THREE,
    ...about(
      'A member is partitioned for many election timeouts and then rejoins. Does the leader have to step down?',
      '一个成员被隔离了许多个选举超时，然后恢复。领导者需要让位吗？',
    ),
  },
  'first-entry': {
    run: firstEntry,
    ...THREE,
    ...about(
      'The leadership is transferred while no client writes. What does the new leader do first?',
      '无人写入时更换领导者。新领导者首先做什么？',
    ),
  },
  'one-order': {
    run: oneOrder,
    ...THREE,
    ...about(
      'Each write through one member is read back through another. Then three clients increment one key through three members.',
      '经由一个成员写入后从另一个成员读取；三个客户端经由三个成员为同一个键加一。',
    ),
  },
  'lease-failover': {
    run: leaseFailover,
    ...THREE,
    ...about(
      'The leader changes after part of a lease’s TTL has elapsed. How much time is left?',
      '租约已过去一部分时更换领导者。还剩多少？',
    ),
  },
  'member-add': {
    run: memberAdd,
    ...THREE,
    ...about(
      'A fourth member is added but never started. How does the cluster list it, and how many members may fail now?',
      '添加第四个成员但不启动。集群如何列出它？现在能容忍几个成员故障？',
    ),
  },
  'start-list': {
    run: startList,
    ...THREE,
    ...about(
      'Every node is started with a list of all members. Does that list still apply after the membership changes?',
      '每个节点启动时都带有全部成员的列表。成员变更之后，该列表还有效吗？',
    ),
  },
  'on-disk': {
    run: onDisk,
    ...ONE,
    ...about(
      'A value is written. Can it be read from the node’s files?',
      '写入一个值。能在节点的文件中读到它吗？',
    ),
  },
  restore: {
    run: restore,
    ...THREE,
    ...about(
      'Two of three members are permanently lost. What can be recovered from the third?',
      '三个成员中有两个永久丢失。能从第三个成员恢复什么？',
    ),
  },
  laggard: {
    run: laggard,
    own: { nodes: 3, snapshotCount: KEPT_ENTRIES },
    ...about(
      'A member misses more writes than the leader’s log retains. How does it catch up?',
      '一个成员错过的写入多于领导者日志所含。它如何追上？',
    ),
  },
  mirror: {
    run: mirror,
    ...ONE,
    ...about(
      'A prefix is copied to a second cluster and then followed with a watch, as etcdctl make-mirror does. Are any writes missed, and does the copy ever lag?',
      '把一个前缀复制到第二个集群，再用监听跟随，与 etcdctl make-mirror 相同。会遗漏吗，副本会落后吗？',
    ),
  },
  'slow-disk': {
    run: slowDisk,
    ...THREE,
    ...about(
      'Every disk sync takes 200 ms longer, first on one of three members and then on two. How long does a put take?',
      '每次落盘多用 200 毫秒，先是三块磁盘中的一块，然后是两块。写入需要多久？',
    ),
  },
  'far-members': {
    run: farMembers,
    ...THREE,
    ...about(
      'The latency between members rises to 50 ms, then beyond the election timeout. What happens to writes and to the leader?',
      '成员之间的延迟先增至 50 毫秒，再超过选举超时。写入和领导者会怎样？',
    ),
  },
  health: {
    run: health,
    ...ONE,
    ...about(
      'What does a member report to a monitoring system over HTTP?',
      '成员通过 HTTP 向监控系统报告什么？',
    ),
  },
  'json-gateway': {
    run: jsonGateway,
    own: { nodes: 1, engine: 'etcd' },
    ...about(
      'A key is written as JSON over HTTP and read over gRPC, and vice versa. Requires etcd on this machine.',
      '以 JSON 经 HTTP 写入键并经 gRPC 读取，再反过来。需要本机装有 etcd。',
    ),
  },
  roles: {
    run: roles,
    own: { nodes: 3, engine: 'etcd' },
    ...about(
      'Who can do what before authentication is enabled, and afterwards? Requires etcd on this machine.',
      '启用身份认证之前谁可以做什么，之后呢？需要本机装有 etcd。',
    ),
  },
};

export const EXPERIMENT_IDS: readonly string[] = Object.keys(EXPERIMENTS);

export function experimentOf(id: string): Experiment | null {
  return Object.hasOwn(EXPERIMENTS, id) ? (EXPERIMENTS[id] ?? null) : null;
}
