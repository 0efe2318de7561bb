import type { Catalogue, Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
  open: 'Check an upgrade…',
  title: 'Check an upgrade',
  running: 'Examining the cluster for about 10 s, and then its databases…',
  again: 'Check again',
  download: 'Read the entire databases',
  steps: 'What to do, in this order',
  yes: 'Yes',
  no: 'No',
  unknown: 'Unknown',
} as const satisfies Catalogue;

const zh: Translation<typeof en> = {
  open: '检查升级条件…',
  title: '检查升级条件',
  running: '正在检查集群（约 10 秒），随后检查其数据库…',
  again: '重新检查',
  download: '完整读取数据库',
  steps: '请按顺序操作',
  yes: '是',
  no: '否',
  unknown: '未知',
};

export const upgradeMessages: Messages<typeof en> = { en, zh };
