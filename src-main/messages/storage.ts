// Messages about the quota, and the scan that measures what fills the database.
import { defineMessages } from '#base/message.ts';

export const storageMessage = defineMessages('storage', {
  noQuota: { en: 'nodes on a SQL database have no quota', zh: '使用 SQL 数据库的节点没有配额' },
  quotaLower: {
    en: 'the new quota must be at least the current one, {bytes} bytes',
    zh: '新配额不得小于当前配额（{bytes} 字节）',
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
  scanStalled: {
    en: 'the cluster sent no history for {seconds} seconds',
    zh: '集群在 {seconds} 秒内未发送任何历史',
  },
  scanSnapshot: {
    en: 'save a snapshot, open it and scan that instead',
    zh: '请保存快照，打开后改为扫描快照',
  },
  replayFailed: { en: 'cannot read the history: {reason}', zh: '无法读取历史：{reason}' },
});
