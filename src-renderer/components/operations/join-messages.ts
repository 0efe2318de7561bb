import type { Messages } from '#lib/i18n/catalogue.ts';

const en = {
  missing: 'The prefix is joined to the names without a separator, as in this key:',
  doubled: 'The prefix doubles the separator, as in this key:',
} as const;

export const joinMessages: Messages<typeof en> = {
  en,
  zh: {
    missing: '前缀与名称之间没有分隔符，例如这个键：',
    doubled: '前缀使分隔符重复，例如这个键：',
  },
};
