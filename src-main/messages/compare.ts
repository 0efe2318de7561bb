// Messages about comparisons.
import { defineMessages } from '#base/message.ts';

export const compareMessage = defineMessages('compare', {
  closed: { en: 'the comparison is no longer open', zh: '该比较已关闭' },
  compareAgain: { en: 'Compare again.', zh: '请重新比较。' },
  compacted: {
    en: 'revision {revision} of {name} has been compacted',
    zh: '{name} 的修订版本 {revision} 已被压缩',
  },
  compactedHint: {
    en: 'Choose a later revision or a narrower prefix, or compare a snapshot.',
    zh: '请选择较新的修订版本或更小的前缀范围，或改为比较快照。',
  },
  futureRevision: {
    en: '{name} has no revision {revision} yet; its current revision is {newest}',
    zh: '{name} 尚无修订版本 {revision}，当前修订版本为 {newest}',
  },
  wrongTarget: {
    en: 'that side of the comparison is not the current state of this cluster',
    zh: '比较的这一侧不是此集群的当前状态',
  },
  replaced: {
    en: '{name} has been replaced or restored since the comparison',
    zh: '{name} 在比较之后已被替换或恢复',
  },
  nothingSelected: { en: 'no differences are selected', zh: '未选择任何差异' },
  noDeletesFromDamaged: {
    en: 'the snapshot is damaged, so keys that are missing from it are not deleted',
    zh: '快照已损坏，因此不会删除快照中缺失的键',
  },
});
