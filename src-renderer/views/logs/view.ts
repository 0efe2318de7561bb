import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'log',
  group: 'cluster',
  order: 50,
  needs: 'processes',
  text: {
    en: { label: 'Logs', detail: 'node errors and warnings' },
    zh: { label: '日志', detail: '节点的错误和警告' },
  },
  keywords: 'logs 日志',
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
