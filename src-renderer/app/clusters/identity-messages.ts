import type { Messages, Translation } from '#lib/i18n/catalogue.ts';

/** Messages about addresses that lead to another cluster than before. */
const en = {
  replaced: 'This is a different cluster now.',
  replacedText:
    'Its ID changed from {previousId} to {clusterId}: it was restored or re-created, or its addresses lead elsewhere. Raftdeck now uses the new cluster.',
  dismiss: 'Dismiss',
  edit: 'Edit connection…',
} as const;

const zh: Translation<typeof en> = {
  replaced: '这已是另一个集群。',
  replacedText:
    '集群 ID 已从 {previousId} 变为 {clusterId}：集群已从快照恢复或重新创建，或者其地址指向了别处。Raftdeck 现在使用新集群。',
  dismiss: '关闭',
  edit: '编辑连接…',
};

export const identityMessages: Messages<typeof en> = { en, zh };
