import type { Catalogue, Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
  more: '{n} more',
  menu: 'More tabs',
  close: 'Close {name}',
} as const satisfies Catalogue;

const zh: Translation<typeof en> = {
  more: '另有 {n} 个',
  menu: '更多标签页',
  close: '关闭 {name}',
};

export const tabMessages: Messages<typeof en> = { en, zh };
