// The texts of a diagnosis. Except for `reason`, they are titles and complete sentences, which clients show unchanged.
import { defineMessages } from '#base/message.ts';
import { CHECK_MESSAGES } from './diagnosis-checks.ts';
import { CONDITION_MESSAGES } from './diagnosis-conditions.ts';

export const diagnosisMessage = defineMessages('diagnosis', {
  ...CHECK_MESSAGES,
  ...CONDITION_MESSAGES,

  'evidence.tooFew': {
    en: '{running} of {voters} voting members respond, and {quorum} are needed.',
    zh: '{voters} 个投票成员中有 {running} 个响应，需要 {quorum} 个。',
  },
  'evidence.noMajority': {
    en: '{running} of {voters} voting members respond, but no {quorum} of them work together.',
    zh: '{voters} 个投票成员中有 {running} 个响应，但无法凑齐 {quorum} 个协同工作的成员。',
  },
  'evidence.leaderlessHere': {
    en: 'No leader is known to {names}. The other members cannot be reached from here, so they may be down or may serve on their own.',
    zh: '{names} 没有领导者。从本机无法连接其他成员，它们可能已宕机，也可能仍在独立提供服务。',
  },
  'evidence.noDatabase': {
    en: 'The nodes respond, but none of them reaches the database.',
    zh: '节点有响应，但都无法连接数据库。',
  },
  'evidence.nodeNoDatabase': {
    en: 'This node cannot reach the database, although others can.',
    zh: '该节点无法连接数据库，其他节点可以。',
  },
  'evidence.paused': { en: 'Its process is paused.', zh: '其进程已暂停。' },
  'evidence.stopped': { en: 'Its process is stopped.', zh: '其进程已停止。' },
  'evidence.crashed': { en: 'Its process has crashed.', zh: '其进程已崩溃。' },
  'evidence.silent': { en: 'It does not respond: {error}.', zh: '该成员没有响应：{error}。' },
  'evidence.silentForApp': {
    en: 'It does not respond to clients, although the other members are connected to it: {error}.',
    zh: '其他成员与它保持连接，但它不响应客户端：{error}。',
  },
  'evidence.downForPeers': {
    en: 'It cannot be reached from here or from {names}, so it is down or cut off.',
    zh: '从本机和 {names} 都无法连接该成员，它已宕机或被隔离。',
  },
  'evidence.silentForLeader': {
    en: 'The leader has received nothing from it for {seconds} s, so it is frozen or cut off.',
    zh: '领导者已有 {seconds} 秒没有收到该成员的任何消息，它已卡死或被隔离。',
  },
  'evidence.unstarted': {
    en: 'It is in the member list, but has never joined the cluster.',
    zh: '该成员在成员列表中，但从未加入集群。',
  },
  'evidence.isolated': {
    en: 'It has had no leader for more than 2 s, while other members serve requests.',
    zh: '该成员已超过 2 秒没有领导者，而其他成员仍在处理请求。',
  },
  'evidence.statusHangs': {
    en: 'It serves its metrics, but its Status requests time out after {seconds} s.',
    zh: '该成员能提供指标，但其 Status 请求在 {seconds} 秒后超时。',
  },
  'evidence.stalled': {
    en: 'It responds and names a leader, but its linearizable reads time out after {seconds} s.',
    zh: '该成员有响应且报告有领导者，但其线性一致读在 {seconds} 秒后超时。',
  },
  'evidence.stalledBehind': {
    en: 'It responds, but is {entries} entries behind, and its linearizable reads time out after {seconds} s.',
    zh: '该成员有响应，但落后 {entries} 个条目，其线性一致读在 {seconds} 秒后超时。',
  },
  'evidence.backlog': {
    en: 'It is {entries} entries behind, and has taken none for more than 2 s.',
    zh: '该成员落后 {entries} 个条目，且已超过 2 秒没有接收任何条目。',
  },
  'evidence.disconnected': {
    en: 'It has no connection to {names}.',
    zh: '该成员与 {names} 之间没有连接。',
  },
  'operation.walSyncs': { en: 'A sync of the write-ahead log', zh: '预写日志刷盘' },
  'operation.commits': { en: 'A commit of the database', zh: '数据库提交' },
  'evidence.disk': {
    en: '{operation} takes {ms} ms on average; the limit is {threshold} ms.',
    zh: '{operation}平均耗时 {ms} ms，上限为 {threshold} ms。',
  },
  'evidence.diskSinceStart': {
    en: '{operation} has taken {ms} ms on average since the member started; the limit is {threshold} ms.',
    zh: '自该成员启动以来，{operation}平均耗时 {ms} ms，上限为 {threshold} ms。',
  },
  'evidence.slowMember': {
    en: 'Two in five status requests take at least {ms} ms longer than its fastest; the limit is {threshold} ms.',
    zh: '五分之二的状态请求比其最快的一次至少慢 {ms} ms，上限为 {threshold} ms。',
  },
  'evidence.roundTrip': {
    en: 'A round trip to {names} takes up to {ms} ms; the limit is {threshold} ms.',
    zh: '与 {names} 的往返时间最长为 {ms} ms，上限为 {threshold} ms。',
  },
  'evidence.roundTrips': {
    en: 'Round trips between {names} take up to {ms} ms; the limit is {threshold} ms.',
    zh: '{names} 之间的往返时间最长为 {ms} ms，上限为 {threshold} ms。',
  },
  'evidence.slowReads': {
    en: '{n} of {total} linearizable reads waited about {ms} ms for the other members; the limit is {threshold} ms.',
    zh: '{total} 次线性一致读中有 {n} 次等待其他成员约 {ms} ms，上限为 {threshold} ms。',
  },
  'evidence.flapping': {
    en: 'The leader has changed {n} times in the last 15 minutes; the limit is {threshold}.',
    zh: '过去 15 分钟内领导者变更了 {n} 次，上限为 {threshold} 次。',
  },
  'evidence.flappingNow': {
    en: 'The leader changed during this sample, and {n} times since the members started; the limit is {threshold} in 15 minutes.',
    zh: '本次采样期间领导者发生了变更，自成员启动以来共变更 {n} 次，上限为 15 分钟内 {threshold} 次。',
  },
  'evidence.quota': {
    en: 'The database uses {percent}% of its quota ({size} of {quota}); the limit is {threshold}%.',
    zh: '数据库已使用配额的 {percent}%（{size} / {quota}），上限为 {threshold}%。',
  },
  'evidence.full': { en: 'The NOSPACE alarm is active.', zh: 'NOSPACE 告警已触发。' },
  'evidence.fullAt': {
    en: 'The NOSPACE alarm is active, and the database uses {percent}% of its quota ({size} of {quota}).',
    zh: 'NOSPACE 告警已触发，数据库已使用配额的 {percent}%（{size} / {quota}）。',
  },
  'evidence.filling': {
    en: 'At the current rate, the database reaches its quota in about {minutes} min.',
    zh: '按当前速度，数据库将在约 {minutes} 分钟后达到配额。',
  },
  'evidence.fragmented': {
    en: '{percent}% of {size} is in use, and {free} is free; the limit is {threshold}%.',
    zh: '{size} 中有 {percent}% 在使用，{free} 空闲，下限为 {threshold}%。',
  },
  'evidence.neverCompacted': {
    en: 'The history has {n} revisions and was never compacted; the limit is {threshold}.',
    zh: '历史中有 {n} 个修订版本且从未压缩，上限为 {threshold} 个。',
  },
  'evidence.sinceCompaction': {
    en: 'The history has grown by {n} revisions since its last compaction; the limit is {threshold}.',
    zh: '自上次压缩以来历史增加了 {n} 个修订版本，上限为 {threshold} 个。',
  },
  'evidence.largeReads': {
    en: 'It sends {rate}/s, or {size} per read; the limits are 10 MB/s and 1 MB.',
    zh: '该成员每秒发送 {rate}，平均每次读取 {size}，上限分别为 10 MB/s 和 1 MB。',
  },
  'evidence.watchLeak': {
    en: 'It has {n} watchers, {added} more than {seconds} s ago; the limit is {threshold}.',
    zh: '该成员有 {n} 个监听者，比 {seconds} 秒前多 {added} 个，上限为 {threshold} 个。',
  },
  'evidence.slowWatchers': {
    en: 'The number of watchers that stay behind is {n}; it should be 0.',
    zh: '持续落后的监听者有 {n} 个，应为 0。',
  },
  'evidence.leaseLeak': {
    en: 'There are {n} leases for {keys} keys; the limit is {threshold}, or one per key.',
    zh: '共有 {n} 个租约、{keys} 个键，上限为 {threshold} 个或每键一个。',
  },
  'certificate.server': { en: 'The server certificate {subject}', zh: '服务器证书 {subject}' },
  'certificate.authority': { en: 'The CA certificate {subject}', zh: 'CA 证书 {subject}' },
  'certificate.client': { en: 'The client certificate {subject}', zh: '客户端证书 {subject}' },
  'evidence.expires': {
    en: '{certificate} expires on {date}. Full days left: {days}; the limit is {threshold}.',
    zh: '{certificate} 将于 {date} 过期，剩余 {days} 天，下限为 {threshold} 天。',
  },
  'evidence.expired': {
    en: '{certificate} expired on {date}.',
    zh: '{certificate} 已于 {date} 过期。',
  },
  'evidence.staleMember': {
    en: 'The member {id} has left the cluster, but the database still lists it. A server at its address is another member, whose data must be kept.',
    zh: '成员 {id} 已离开集群，但数据库仍列有它。其地址上的服务器是另一个成员，必须保留该成员的数据。',
  },
  'evidence.unsafeVersion': {
    en: 'It runs etcd {version}, and etcd recommends at least {fixed} for production.',
    zh: '该成员运行 etcd {version}，etcd 建议生产环境至少使用 {fixed}。',
  },
  'evidence.versionSkew': {
    en: 'The members run {n} versions instead of one: {list}.',
    zh: '成员运行着 {n} 个不同版本：{list}。',
  },
  'evidence.evenVoters': {
    en: 'The cluster has {n} voting members, which tolerate as many failures as {odd}.',
    zh: '集群有 {n} 个投票成员，可容忍的故障数与 {odd} 个相同。',
  },
  'evidence.corruptAlarmRemoved': {
    en: 'The alarm names {id}, a member that has been removed. An alarm outlives its member.',
    zh: '告警指明的成员 {id} 已被移除。成员被移除后，其告警仍会保留。',
  },
  'evidence.corruptAlarm': {
    en: 'etcd has raised the CORRUPT alarm.',
    zh: 'etcd 已触发 CORRUPT 告警。',
  },
  'evidence.hashes': {
    en: "At revision {revision}, the hash of its data differed from the majority's.",
    zh: '在修订版本 {revision}，其数据的哈希值与多数成员不同。',
  },
  'evidence.revisions': {
    en: "After the same log entries, its revision differed from the majority's. The higher one was {revision}.",
    zh: '应用相同的日志条目后，其修订版本与多数成员不同，较高者为 {revision}。',
  },
  'evidence.noMajorityData': {
    en: 'At revision {revision}, {names} had different data, and no majority agreed.',
    zh: '在修订版本 {revision}，{names} 的数据不同，且没有形成多数。',
  },

  'gap.sampling': { en: 'There are too few samples so far.', zh: '样本尚不足。' },
  'gap.unconfirmed': {
    en: 'The first samples suggest a problem, which is not confirmed yet.',
    zh: '初步样本显示可能存在问题，尚未确认。',
  },
  'gap.unreachable': { en: 'No member responds.', zh: '没有成员响应。' },
  'gap.quorum': {
    en: 'The members that can be reached from here serve no reads, and the state of the others is unknown.',
    zh: '从本机可连接的成员不处理读取，其他成员的状态未知。',
  },
  'gap.noQuorum': { en: 'No member serves requests.', zh: '没有成员在处理请求。' },
  'gap.noLeader': { en: 'The member has no leader.', zh: '该成员没有领导者。' },
  'gap.memberList': {
    en: 'The member list is not available.',
    zh: '无法获取成员列表。',
  },
  'gap.stray': {
    en: 'Nothing responds at {url}, and no member advertises that address.',
    zh: '{url} 没有响应，且没有成员公布该地址。',
  },
  'gap.oneMember': {
    en: 'Fewer than two members report their version.',
    zh: '报告版本的成员少于两个。',
  },
  'gap.unstarted': { en: 'The member has never started.', zh: '该成员从未启动。' },
  'gap.unroutable': { en: 'The member cannot be reached from here.', zh: '从本机无法连接该成员。' },
  'gap.denied': {
    en: 'The member denies its status to this user.',
    zh: '该成员拒绝向当前用户提供状态。',
  },
  'gap.silent': { en: 'The member does not respond.', zh: '该成员没有响应。' },
  'gap.defragmenting': { en: 'The member is being defragmented.', zh: '该成员正在整理碎片。' },
  'gap.learner': { en: 'A learner serves no linearizable reads.', zh: '学习者不处理线性一致读。' },
  'gap.metrics': { en: 'The metrics are not available: {error}.', zh: '无法获取指标：{error}。' },
  'gap.metric': { en: 'The member does not export this metric.', zh: '该成员不导出此指标。' },
  'gap.noQuota': { en: 'The member reports no quota.', zh: '该成员未报告配额。' },
  'gap.noWrites': {
    en: 'The member wrote too little during the sample.',
    zh: '采样期间该成员的写入太少。',
  },
  'gap.noReads': {
    en: 'The member served too few reads during the sample.',
    zh: '采样期间该成员处理的读取太少。',
  },
  'gap.timeouts': { en: "The member's reads time out.", zh: '该成员的读取超时。' },
  'gap.overloaded': {
    en: 'This machine is too busy to measure latency.',
    zh: '本机过于繁忙，无法测量延迟。',
  },
  'gap.jitter': {
    en: "All members respond unevenly, which this machine's network can also cause.",
    zh: '所有成员的响应时间都不稳定，这也可能是本机网络造成的。',
  },
  'gap.unevenStatus': {
    en: 'Reads are slow, but so are requests that need no other member.',
    zh: '读取缓慢，但不依赖其他成员的请求同样缓慢。',
  },
  'gap.busy': {
    en: 'Reads are slow, but the rate of writes can explain that.',
    zh: '读取缓慢，但可能是写入速率所致。',
  },
  'gap.elections': {
    en: 'Earlier elections cannot be dated without the metrics.',
    zh: '没有指标就无法确定之前选举的时间。',
  },
  'gap.undatedElections': {
    en: 'The leader has changed {n} times since the members started, at unknown times.',
    zh: '自成员启动以来领导者变更了 {n} 次，时间未知。',
  },
  'gap.leases': {
    en: 'The leases have not been counted, which needs a quorum and may need the root role.',
    zh: '尚未统计租约。统计需要法定人数，可能还需要 root 角色。',
  },
  'gap.keys': { en: 'This user may not count the keys.', zh: '当前用户无权统计键的数量。' },
  'gap.noTls': { en: 'The connection does not use TLS.', zh: '该连接未使用 TLS。' },
  'gap.handshake': {
    en: 'A new TLS handshake with the member has not succeeded.',
    zh: '与该成员的新 TLS 握手尚未成功。',
  },
  'gap.peerCertificates': {
    en: 'Peer certificates are read only when all checks are run.',
    zh: '只有运行全部检查时才会读取成员间证书。',
  },
  'gap.notHashed': {
    en: "The members' hashes have not been compared in the last hour.",
    zh: '过去一小时内未比较成员的哈希值。',
  },
  'gap.memberNotHashed': {
    en: 'The member was not part of the last comparison.',
    zh: '该成员未参与上次比较。',
  },
  'gap.hashFailed': {
    en: 'The hashes were not compared: {error}.',
    zh: '未能比较哈希值：{error}。',
  },

  'reason.hashTooLarge': {
    en: 'a database of more than 100 MiB is hashed only on request',
    zh: '超过 100 MiB 的数据库只在明确请求时才计算哈希值',
  },
  'reason.hashTooFew': {
    en: 'fewer than two members can be hashed from here',
    zh: '从本机可计算哈希值的成员少于两个',
  },
  'reason.hashCompacting': {
    en: 'the members are at different compactions',
    zh: '各成员的压缩进度不同',
  },
  'reason.hashLate': { en: 'the time ran out', zh: '时间已用完' },
  'reason.notHttp': { en: 'the port serves only gRPC', zh: '该端口只提供 gRPC' },
  'reason.otherServer': {
    en: 'the address serves the metrics of another server',
    zh: '该地址提供的是其他服务器的指标',
  },
  'reason.wouldStop': {
    en: 'without {name}, too few members work together for a quorum',
    zh: '没有 {name} 时，能协同工作的成员不足法定人数',
  },
  'reason.repairFirst': {
    en: 'repair {names} first, or confirm that writes may stop',
    zh: '请先修复 {names}，或确认允许写入停止',
  },
  'reason.unverified': {
    en: 'cannot verify that the quorum survives the change, because the progress of {names} is unknown',
    zh: '无法确认变更后仍有法定人数，因为 {names} 的进度未知',
  },
  'reason.verifyFirst': {
    en: 'connect to the leader or to all members, or confirm the change without this check',
    zh: '请连接领导者或所有成员，或在不作此检查的情况下确认变更',
  },
});
