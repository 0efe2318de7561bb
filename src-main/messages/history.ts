// Messages about the history of a cluster's keys.
import { defineMessages } from '#base/message.ts';

export const historyMessage = defineMessages('history', {
  timeout: {
    en: 'the server did not replay its history in time',
    zh: '服务器未能及时回放历史',
  },
  timeoutHint: { en: 'Try again, or enter a longer prefix.', zh: '请重试，或输入更长的前缀。' },
  wentBack: {
    en: 'the cluster went back from revision {from} to {to} while its history was read',
    zh: '读取历史期间，集群从修订版本 {from} 回退到了 {to}',
  },
  wentBackHint: {
    en: 'Check whether it was restored or replaced, and list its changes again.',
    zh: '请检查集群是否已被恢复或替换，然后重新列出其更改。',
  },
  busyHint: { en: 'Try again when the cluster is less busy.', zh: '请在集群负载较低时重试。' },
  replayCompacted: {
    en: 'the history was compacted while it was being read',
    zh: '历史在读取过程中被压缩',
  },
  unproven: {
    en: 'the server or its proxy did not confirm that it has sent the complete history',
    zh: '服务器或其代理未确认已发送完整的历史',
  },
  unprovenHint: {
    en: 'Log in as a user who can read all keys, or change the connection’s endpoints to bypass the proxy, and try again.',
    zh: '请以可读取所有键的用户登录，或修改连接的端点以绕过代理，然后重试。',
  },
  expensive: {
    en: 'replaying {n} revisions of history can take up to {size} of memory on an etcd member, and delays its writes',
    zh: '回放 {n} 个修订版本的历史最多可能占用一个 etcd 成员 {size} 的内存，并会延迟其写入',
  },
  noSnapshot: {
    en: '{cost}; reading a snapshot instead has failed: {reason}',
    zh: '{cost}；改为读取快照也已失败：{reason}',
  },
  longReplay: {
    en: 'replaying {n} revisions of history can keep an etcd member busy for minutes, and delays its writes',
    zh: '回放 {n} 个修订版本的历史可能使一个 etcd 成员繁忙数分钟，并会延迟其写入',
  },
  expensiveUnknown: {
    en: 'replaying {n} revisions of history can take three times the size of the database in memory on an etcd member, and that size is unknown',
    zh: '回放 {n} 个修订版本的历史可能占用一个 etcd 成员三倍于数据库大小的内存，而数据库大小未知',
  },
  previousUnknown: {
    en: 'the values before revision {revision} are no longer in the history',
    zh: '历史中已没有修订版本 {revision} 之前的值',
  },
  previousUnknownHint: {
    en: 'Open an earlier snapshot to restore them.',
    zh: '如需恢复，请打开更早的快照。',
  },
  previewOutdated: {
    en: 'the cluster’s history no longer matches the preview',
    zh: '集群的历史与预览不再一致',
  },
});
