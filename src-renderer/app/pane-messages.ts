import type { Messages, Translation } from '../lib/i18n/catalogue.ts';

/** Words of clusters side by side. */
const en = {
  cluster: 'Cluster shown here',
  close: 'Close this side',
  open: 'Show another beside',
  openNamed: 'Show {name} beside',
} as const;

const zh: Translation<typeof en> = {
  cluster: '此处显示的集群',
  close: '关闭此侧',
  open: '并排显示另一个',
  openNamed: '并排显示 {name}',
};

export const paneMessages: Messages<typeof en> = { en, zh };
