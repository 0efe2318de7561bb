// The results of the upgrade check, and the errors of the guards against etcd's bugs.
import { defineMessages } from '#base/message.ts';

export const upgradeMessage = defineMessages('upgrade', {
  'summary.yes': {
    en: 'The cluster can be upgraded to etcd {version}.',
    zh: '集群可以升级到 etcd {version}。',
  },
  'summary.unlessVariable': {
    en: 'The cluster can be upgraded to etcd {version}, unless a member has the variable {variables}.',
    zh: '只要没有成员设置环境变量 {variables}，集群就可以升级到 etcd {version}。',
  },
  'summary.no': {
    en: 'Do not upgrade to etcd {version} yet.',
    zh: '暂时不要升级到 etcd {version}。',
  },
  'summary.unknown': {
    en: 'No obstacle to etcd {version} was found, but some results are unknown.',
    zh: '未发现升级到 etcd {version} 的障碍，但部分结果未知。',
  },
  'summary.unlessV2': {
    en: 'No obstacle to etcd {version} was found, but the data folders must be checked for v2 data first.',
    zh: '未发现升级到 etcd {version} 的障碍，但必须先检查数据目录中是否有 v2 数据。',
  },
  'summary.noPath': {
    en: 'Raftdeck knows no upgrade from etcd {version}.',
    zh: 'Raftdeck 不了解从 etcd {version} 出发的升级路径。',
  },
  'summary.noVersion': {
    en: 'No member reports its version to this connection. Check the address, and log in as root.',
    zh: '没有成员向此连接报告版本。请检查地址，并以 root 身份登录。',
  },
  'title.health': {
    en: 'Can the members be restarted safely?',
    zh: '能否安全地重启成员？',
  },
  'title.path': {
    en: 'Do the versions allow the upgrade?',
    zh: '当前版本是否允许升级？',
  },
  'title.members': {
    en: 'Do the stored members allow it?',
    zh: '存储的成员是否允许升级？',
  },
  'title.learners': {
    en: 'Do the stored learners allow it?',
    zh: '存储的学习者是否允许升级？',
  },
  'title.flags': {
    en: 'Do the flags allow it?',
    zh: '启动参数是否允许升级？',
  },
  'title.v2-data': {
    en: 'Is the cluster free of v2 data?',
    zh: '集群是否已没有 v2 数据？',
  },
  finding: {
    en: '{title}. {evidence}',
    zh: '{title}. {evidence}',
  },
  harmless: {
    en: 'This finding does not prevent the upgrade: {title}.',
    zh: '以下发现不妨碍升级：{title}。',
  },
  notChecked: {
    en: 'Not checked: {ids}. {reason}',
    zh: '未检查：{ids}。{reason}',
  },
  notWorking: { en: 'The member makes no progress.', zh: '该成员没有进展。' },
  progressUnknown: { en: 'The progress of the member is unknown.', zh: '该成员的进展未知。' },
  needsPatch: {
    en: 'The member runs {version}, and the upgrade requires at least {patch}.',
    zh: '该成员运行 {version}，而升级至少需要 {patch}。',
  },
  skipsVersion: {
    en: 'The member runs {version}, which skips {next}.',
    zh: '该成员运行 {version}，跳过了 {next}。',
  },
  downgrading: { en: 'A downgrade to {version} is enabled.', zh: '已启用到 {version} 的降级。' },
  staleMembers: {
    en: 'The database lists members that have left the cluster: {names}.',
    zh: '数据库中列有已离开集群的成员：{names}。',
  },
  missingMembers: {
    en: 'The database lacks these members: {names}.',
    zh: '数据库中缺少这些成员：{names}。',
  },
  staleLearners: {
    en: 'The database lists these voters as learners: {names}.',
    zh: '数据库将这些投票成员记为学习者：{names}。',
  },
  mattersLater: {
    en: 'That does not affect {version}, but check again before the upgrade after it.',
    zh: '这不影响 {version}，但请在下一次升级之前重新检查。',
  },
  notDownloaded: {
    en: 'The database was not read, because it exceeds 100 MiB or the downloads took more than 30 s.',
    zh: '数据库超过 100 MiB，或下载耗时超过 30 秒，因此未读取。',
  },
  unreadable: {
    en: 'Cannot read the members in the database: {error}',
    zh: '无法读取数据库中的成员：{error}',
  },
  removeFlag: { en: 'Remove --{flag}.', zh: '请移除 --{flag}。' },
  replaceFlag: {
    en: 'Replace --{flag} with --{replacement}.',
    zh: '请将 --{flag} 替换为 --{replacement}。',
  },
  noCommandLine: {
    en: 'The member does not report the command line of etcd.',
    zh: '该成员未报告 etcd 的命令行。',
  },
  otherSettings: {
    en: 'The member may be configured by variables or a file, which are not visible.',
    zh: '该成员可能通过环境变量或配置文件配置，而这些内容无法查看。',
  },
  variablesHidden: {
    en: 'This covers the command line only, because ETCD_ variables are not visible.',
    zh: '此结果仅涵盖命令行，因为无法查看 ETCD_ 环境变量。',
  },
  servesV2: {
    en: 'The member serves the v2 API. Remove ETCD_ENABLE_V2, or enable-v2 in its configuration file.',
    zh: '该成员正在提供 v2 API。请移除 ETCD_ENABLE_V2，或其配置文件中的 enable-v2。',
  },
  hasV2Keys: { en: 'The v2 API has keys.', zh: 'v2 API 中存在键。' },
  writesV2: {
    en: 'The v2 API is on, so even /health writes v2 requests to the WAL.',
    zh: 'v2 API 已开启，因此连 /health 也会向 WAL 写入 v2 请求。',
  },
  v2Hidden: {
    en: 'This result is normal: only the data folders show v2 keys and requests while the v2 API is off.',
    zh: '此结果属于正常情况：v2 API 关闭时，只有数据目录才能显示 v2 的键和请求。',
  },
  staleRemoval: {
    en: '{name} is a stale member, and removing it can crash every member that runs etcd 3.6',
    zh: '{name} 是残留成员，移除它可能使所有运行 etcd 3.6 的成员崩溃',
  },
  mayBeStale: {
    en: "the leader's /debug/vars is unavailable or omits {name}, so it may be a stale member, whose removal crashes etcd 3.6",
    zh: '领导者的 /debug/vars 不可用或未列出 {name}，因此它可能是残留成员，移除它会使 etcd 3.6 崩溃',
  },
  confirmNotStale: {
    en: 'if it was a member only before a restore or a forced start, first restart each member with --snapshot-count=1 and again without it; in either case, confirm with raftdeck members remove {id} --prepared --cluster {clusterId}',
    zh: '如果它只在某次恢复或强制启动之前是成员，请先用 --snapshot-count=1 重启每个成员，再去掉该参数重启一次；无论哪种情况，都请用 raftdeck members remove {id} --prepared --cluster {clusterId} 确认',
  },
  followPlan: {
    en: 'follow the plan in the Overview or from raftdeck doctor',
    zh: '请按照概览或 raftdeck doctor 给出的方案操作',
  },
  promotionNeedsLeader: {
    en: 'with authentication, this etcd version promotes a learner only at the leader, and this connection reaches no leader',
    zh: '启用认证时，此 etcd 版本只能在领导者上提升学习者，而此连接无法访问领导者',
  },
  connectToLeader: { en: 'connect to the address of the leader', zh: '请连接到领导者的地址' },
  unsafeCompaction: {
    en: 'revision {revision} and those before it may each delete a key and put it again, and etcd loses such a key in a compaction',
    zh: '修订版本 {revision} 及之前的几个版本都可能先删除再写入同一个键，而 etcd 在压缩时会丢失这样的键',
  },
  compactElsewhere: {
    en: 'put or delete a single key, and compact to that revision',
    zh: '请写入或删除单个键，然后压缩到该修订版本',
  },
});
