import type { Messages } from '#lib/i18n/catalogue.ts';

const en = {
  about_full: 'Logged in as {name}, with full access',
  about_limited: 'Logged in as {name}, with access to some keys',
  about_readOnly: 'Logged in as {name}, read only',
  readOnly: 'read only',
} as const;

export const userMessages: Messages<typeof en> = {
  en,
  zh: {
    about_full: '已登录为 {name}，拥有完全访问权限',
    about_limited: '已登录为 {name}，可访问部分键',
    about_readOnly: '已登录为 {name}，只读',
    readOnly: '只读',
  },
};
