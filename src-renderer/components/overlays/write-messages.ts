import type { Messages } from '#lib/i18n/catalogue.ts';

const en = {
  target: 'This changes the cluster {name}',
  notAllowed: 'User {user} has no permission to write this key.',
} as const;

export const writeMessages: Messages<typeof en> = {
  en,
  zh: {
    target: '此操作将更改集群 {name}',
    notAllowed: '用户 {user} 没有写入此键的权限。',
  },
};
