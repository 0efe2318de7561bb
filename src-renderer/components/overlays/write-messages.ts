import type { Messages } from '#lib/i18n/catalogue.ts';

const en = {
  target: 'This changes the cluster {name}',
  notAllowed: 'User {user} has no permission to write this key.',
  actionWithSubject: '{action} ({subject})',
  actionInCluster: '{action} in {cluster}',
  aboutCluster: 'In {cluster}:',
  aboutKey: '{key} in {cluster}:',
  showAll: 'Show the whole message',
  notApplied: '{action} failed.',
  applied: '{action} ended with an error.',
  unknown: '{action} was not confirmed.',
} as const;

export const writeMessages: Messages<typeof en> = {
  en,
  zh: {
    target: '此操作将更改集群 {name}',
    notAllowed: '用户 {user} 没有写入此键的权限。',
    actionWithSubject: '{action}（{subject}）',
    actionInCluster: '在 {cluster} 中{action}',
    aboutCluster: '在 {cluster} 中：',
    aboutKey: '{cluster} 中的 {key}：',
    showAll: '显示完整消息',
    notApplied: '{action}：操作失败。',
    applied: '{action}：操作结束时出错。',
    unknown: '{action}：操作未得到确认。',
  },
};
