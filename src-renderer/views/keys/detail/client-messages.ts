import type { Catalogue, Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
  watchedBy: 'Watched by',
  nobody: 'no client',
  more: 'and {n} more',
  maybeMore: 'and perhaps others',
  unknown: 'unknown',
  writtenBy: 'Last written by',
  notRecorded: 'not recorded',
} as const satisfies Catalogue;

const zh: Translation<typeof en> = {
  watchedBy: '监听方',
  nobody: '没有客户端',
  more: '及另外 {n} 个',
  maybeMore: '可能还有其他客户端',
  unknown: '未知',
  writtenBy: '最后写入方',
  notRecorded: '未记录',
};

export const keyClientMessages: Messages<typeof en> = { en, zh };
