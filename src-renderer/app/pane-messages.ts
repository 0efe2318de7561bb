import type { Messages, Translation } from '../lib/i18n/catalogue.ts';

/** Messages for side panes. */
const en = {
  cluster: 'Cluster in this pane',
  close: 'Close pane',
  open: 'Open side pane',
  openNamed: 'Open {name} to the side',
} as const;

const zh: Translation<typeof en> = {
  cluster: '此窗格中的集群',
  close: '关闭窗格',
  open: '打开侧边窗格',
  openNamed: '在侧边打开 {name}',
};

export const paneMessages: Messages<typeof en> = { en, zh };
