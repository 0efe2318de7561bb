import type { Catalogue, Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
  title: 'Reclaim space',
  intro: 'Permanently deletes old versions of keys and frees their space. Current values are kept.',
  planning: 'Checking the members…',
  planFailed: 'The members could not be checked, and nothing was changed. {error}',
  again: 'Check again',

  kubernetesCompacts:
    'The Kubernetes API server already compacts this store, so a defragmentation is probably enough. A further compaction would interrupt its paged lists, and delete the history that a recovery needs.',
  compactAnyway: 'Compact anyway',
  lossTitle: 'History that is lost',
  keep: 'Recent revisions to keep',
  keepProblem: 'Enter a whole number of revisions, 0 or higher.',
  loss: {
    one: 'Revision {from} can no longer be read, watched or restored.',
    other: '{n} revisions, {from} to {to}, can no longer be read, watched or restored.',
  },
  lossUncounted: 'The revisions before {revision} can no longer be read, watched or restored.',
  lossNone: 'No history is deleted.',
  lossWatches: 'Watches that are still behind are cancelled.',
  period: 'This is the history from {from} to {to}.',
  periodUntil: 'This history ends by {to}, and began before Raftdeck observed the cluster.',
  periodUnknown: 'Raftdeck has not observed when this history was written.',
  unscanned:
    'This history has not been scanned. To learn which keys filled the database, cancel and choose Scan first.',
  compacted:
    'The history has been compacted since the last scan, so the scan does not show which keys fill it now.',
  grown:
    'The database has grown by {size} since the last scan. To learn which keys filled it, cancel and scan again.',
  culprits: 'Keys and prefixes with the most history',
  culprit: '{size} of history',

  steps: 'Steps',
  stepCompact: 'Compact to revision {revision}',
  stepDefrag: 'Pause and defragment {name}',
  stepDefragLeader: 'Pause and defragment {name}, the leader',
  stepDisarm: 'Disarm the NOSPACE alarm',
  state_waiting: 'Waiting',
  state_running: 'Running…',
  state_done: 'Done',
  state_failed: 'Failed',
  state_skipped: 'Not run',
  vacuum: 'The database reuses the space of deleted history after its next vacuum.',

  diverged:
    'The members have different data, and compaction would delete the evidence. Repair that first.',
  corrupt:
    'The CORRUPT alarm is active, and compaction would delete the evidence. Compare the members first.',
  nothing: 'Nothing can be compacted or defragmented.',
  needsConsent: 'Accept the outage first.',
  skipped: '{name} is skipped: {reason}',
  elsewhere: 'Disarm anyway, because I have defragmented these members myself',

  revisions: { one: '1 revision', other: '{n} revisions' },
  history: 'the history',
  members: { one: '1 member', other: '{n} members' },
  submit: 'Reclaim',
  submitBoth: 'Delete {lost}, defragment {members}',
  submitCompact: 'Delete {lost}',
  submitDefrag: 'Defragment {members}',

  shrank: 'The database shrank from {before} to {after}.',
  sameSize: 'The database did not shrink, and takes {after}.',
  tight: 'Still nearly full: {names}. Delete keys or raise the quota.',
  wasSkipped: 'Not defragmented: {names}.',
} as const satisfies Catalogue;

const zh: Translation<typeof en> = {
  title: '回收空间',
  intro: '永久删除键的旧版本并释放其空间，当前值保留。',
  planning: '正在检查各成员…',
  planFailed: '无法检查各成员，未作任何更改。{error}',
  again: '重新检查',

  kubernetesCompacts:
    'Kubernetes API 服务器已在压缩此存储，因此只做碎片整理很可能就已足够。再次压缩会中断其分页列表请求，并删除恢复所需的历史。',
  compactAnyway: '仍然压缩',
  lossTitle: '将丢失的历史',
  keep: '保留最近的修订版本数',
  keepProblem: '请输入不小于 0 的整数作为修订版本数。',
  loss: {
    one: '修订版本 {from} 将无法再读取、监听或恢复。',
    other: '{n} 个修订版本（{from} 至 {to}）将无法再读取、监听或恢复。',
  },
  lossUncounted: '{revision} 之前的修订版本将无法再读取、监听或恢复。',
  lossNone: '不会删除任何历史。',
  lossWatches: '尚未追上的监听会被取消。',
  period: '这是 {from} 至 {to} 的历史。',
  periodUntil: '这段历史最晚到 {to}，开始于 Raftdeck 观测此集群之前。',
  periodUnknown: 'Raftdeck 未观测到这段历史的写入时间。',
  compacted: '上次扫描之后历史已被压缩，因此扫描结果无法说明现在是哪些键占用了它。',
  unscanned: '这段历史尚未扫描。要查明是哪些键占满了数据库，请先取消，然后选择“扫描”。',
  grown: '上次扫描后数据库又增长了 {size}。要查明是哪些键占满了它，请先取消，然后重新扫描。',
  culprits: '历史最多的键和前缀',
  culprit: '历史 {size}',

  steps: '步骤',
  stepCompact: '压缩至修订版本 {revision}',
  stepDefrag: '暂停 {name} 并整理碎片',
  stepDefragLeader: '暂停领导者 {name} 并整理碎片',
  stepDisarm: '解除 NOSPACE 告警',
  state_waiting: '等待',
  state_running: '进行中…',
  state_done: '完成',
  state_failed: '失败',
  state_skipped: '未执行',
  vacuum: '数据库会在下次清理（vacuum）后重新使用已删除历史的空间。',

  diverged: '各成员的数据不一致，压缩会删除相关证据。请先修复数据不一致的问题。',
  corrupt: 'CORRUPT 告警尚未解除，压缩会删除相关证据。请先比对各成员。',
  nothing: '没有可以执行的压缩或碎片整理。',
  needsConsent: '请先确认接受服务中断。',
  skipped: '将跳过 {name}：{reason}',
  elsewhere: '我已自行整理这些成员的碎片，仍然解除告警',

  revisions: ' {n} 个修订版本',
  history: '历史',
  members: '{n} 个成员',
  submit: '回收',
  submitBoth: '删除{lost}，整理 {members}',
  submitCompact: '删除{lost}',
  submitDefrag: '整理 {members}',

  shrank: '数据库已从 {before} 缩小到 {after}。',
  sameSize: '数据库没有缩小，现为 {after}。',
  tight: '仍然即将写满：{names}。请删除键或提高配额。',
  wasSkipped: '未进行碎片整理：{names}。',
};

export const reclaimMessages: Messages<typeof en> = { en, zh };
