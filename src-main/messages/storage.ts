// Messages about the quota, the alarms, different data, and the scan that measures what fills the database.
import { defineMessages } from '#base/message.ts';

export const storageMessage = defineMessages('storage', {
  noQuota: { en: 'nodes on a SQL database have no quota', zh: '使用 SQL 数据库的节点没有配额' },
  quotaLower: {
    en: 'the new quota must be at least the current one, {bytes} bytes',
    zh: '新配额不得小于当前配额（{bytes} 字节）',
  },
  stillFull: {
    en: '{name} still uses {size} of its quota of {quota}, so the next write would raise the NOSPACE alarm',
    zh: '{name} 仍占用 {size}，配额为 {quota}，下次写入会触发 NOSPACE 告警',
  },
  almostFull: {
    en: '{name} still uses {size} of its quota of {quota}, so a large write would raise the NOSPACE alarm',
    zh: '{name} 仍占用 {size}，配额为 {quota}，较大的写入会触发 NOSPACE 告警',
  },
  shrinkVoter: {
    en: 'delete keys or raise the quota, and then compact and defragment again',
    zh: '请删除键或提高配额，然后重新压缩并进行碎片整理',
  },
  shrinkLearner: {
    en: 'a running learner cannot be defragmented: stop {name} (member ID {id}) and run etcdutl defrag --data-dir with its data folder as the user that runs etcd, or remove it if you no longer need it; then try again',
    zh: '运行中的学习者无法进行碎片整理：请停止 {name}（成员 ID {id}），并以运行 etcd 的用户对其数据目录运行 etcdutl defrag --data-dir；如果不再需要它，也可以将其移除。然后重试',
  },
  learnerQuotaUnknown: {
    en: 'the alarm stays active, because the learner {name} is larger than the voters and its quota is unknown',
    zh: '告警未解除，因为学习者 {name} 比投票成员大，且其配额未知',
  },
  sizeUnknown: {
    en: 'the alarm stays active, because the size of {names} is unknown',
    zh: '告警未解除，因为 {names} 的大小未知',
  },
  reachMember: {
    en: 'make each member reachable and defragment it, or remove it; then try again',
    zh: '请恢复与每个成员的连接并进行碎片整理，或将其移除，然后重试',
  },
  learnerSkipped: { en: 'etcd does not defragment a learner', zh: 'etcd 不对学习者进行碎片整理' },
  reclaimCorrupt: {
    en: 'the CORRUPT alarm is active, and compaction or defragmentation would delete the evidence',
    zh: 'CORRUPT 告警尚未解除，压缩或碎片整理会删除相关证据',
  },
  findCorrupt: { en: 'find the member that differs first', zh: '请先找出数据不一致的成员' },
  reclaimDiverged: {
    en: 'the data of {names} differs, and compaction or defragmentation would delete the evidence',
    zh: '{names} 的数据不一致，压缩或碎片整理会删除相关证据',
  },
  corruptFirst: {
    en: 'NOSPACE stays active during a CORRUPT alarm, because some etcd versions would then accept writes on different data',
    zh: 'CORRUPT 告警期间不会解除 NOSPACE 告警，否则某些 etcd 版本会在数据不一致时接受写入',
  },
  stillDiffers: {
    en: 'the CORRUPT alarm stays active, because the data of {names} differs',
    zh: 'CORRUPT 告警未解除，因为 {names} 的数据不一致',
  },
  replaceDiffering: {
    en: 'save a snapshot of each member, and then remove the one that differs',
    zh: '请先保存每个成员的快照，再移除数据不一致的成员',
  },
  notCompared: {
    en: 'the CORRUPT alarm stays active, because the data of {names} could not be compared with that of another member',
    zh: 'CORRUPT 告警未解除，因为无法将 {names} 的数据与其他成员比较',
  },
  membersUnknown: {
    en: 'the CORRUPT alarm stays active, because this address provides no list of the members to compare',
    zh: 'CORRUPT 告警未解除，因为此地址不提供可供比较的成员列表',
  },
  compareOrRemove: {
    en: 'make every member reachable at its own address, or remove it; then try again',
    zh: '请确保可以通过各自的地址访问每个成员，或将其移除，然后重试',
  },
  corruptReturned: { en: 'the CORRUPT alarm was raised again', zh: 'CORRUPT 告警再次触发' },
  removesSound: {
    en: '{name} was not removed, because it is {names} whose data differs from the majority',
    zh: '未移除 {name}，因为与多数成员数据不一致的是 {names}',
  },
  removesUndecided: {
    en: '{name} was not removed, because the data of {names} is in doubt and {name} may have the right data',
    zh: '未移除 {name}，因为 {names} 的数据存疑，而 {name} 的数据可能是正确的',
  },
  decideFirst: {
    en: 'save a snapshot of each member, and find out which data is right first',
    zh: '请先保存每个成员的快照，并确定哪份数据正确',
  },
  reclaimMemberGone: {
    en: 'nothing was changed, because {name} can no longer be defragmented',
    zh: '未作任何更改，因为已无法对 {name} 进行碎片整理',
  },
  reclaimAgain: { en: 'check the members, and try again', zh: '请检查各成员，然后重试' },
  reclaimOutage: {
    en: 'nothing was changed, because defragmenting {name} would cost the quorum',
    zh: '未作任何更改，因为对 {name} 进行碎片整理会失去法定人数',
  },
  repairFirst: { en: 'repair {names}, and try again', zh: '请修复 {names}，然后重试' },
  alarmReturned: { en: 'the NOSPACE alarm was raised again', zh: 'NOSPACE 告警再次触发' },
  findFull: { en: 'find the member that is full', zh: '请找出已写满的成员' },
  sampleDenied: {
    en: 'this user may not read any keys, so their writes cannot be watched',
    zh: '当前用户无权读取任何键，因此无法监听写入',
  },
  sampleLogin: {
    en: 'log in as a user who may read the keys, such as root',
    zh: '请以有权读取这些键的用户（例如 root）登录',
  },
  sampleRejected: {
    en: 'the cluster rejected the watch: {reason}',
    zh: '集群拒绝了监听：{reason}',
  },
  sampleCut: {
    en: 'the watch was interrupted before it had measured the writes',
    zh: '监听在测得写入量之前被中断',
  },
  scanDenied: {
    en: 'this user may not read all keys in the scanned range',
    zh: '当前用户无权读取扫描范围内的所有键',
  },
  scanPrefix: {
    en: 'scan a prefix that the user may read, or log in as root',
    zh: '请扫描该用户可读的前缀，或以 root 登录',
  },
  scanCompacted: {
    en: 'the history was compacted during each of {n} attempts to scan it',
    zh: '{n} 次扫描期间历史均被压缩',
  },
  scanSnapshot: {
    en: 'save a snapshot, open it and scan that instead',
    zh: '请保存快照，打开后改为扫描快照',
  },
  replayCut: {
    en: 'the connection was lost, and replaying this large history again could exhaust etcd’s memory',
    zh: '连接已断开，再次回放如此庞大的历史可能耗尽 etcd 的内存',
  },
  checkMemory: {
    en: 'check that the member is running and has free memory before you try again',
    zh: '请先确认该成员正在运行且有可用内存，然后重试',
  },
});
