import type { Messages } from '#lib/i18n/catalogue.ts';

const en = {
  updating: 'As of {time}. Updating…',
} as const;

export const updatingMessages: Messages<typeof en> = {
  en,
  zh: {
    updating: '截至 {time}，正在更新…',
  },
};
