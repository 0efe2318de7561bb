import type { Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
  empty: 'No data yet',
  gap: 'no data',
  range: '{label}; from {least} to {most} since {time}',
  unknown: 'Unknown',
  warn: 'Warning',
  danger: 'Critical',
} as const;

const zh: Translation<typeof en> = {
  empty: '暂无数据',
  gap: '无数据',
  range: '{label}；自 {time} 起在 {least} 到 {most} 之间',
  unknown: '未知',
  warn: '警告',
  danger: '严重',
};

export const plotMessages: Messages<typeof en> = { en, zh };
