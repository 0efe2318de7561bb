import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'server',
  group: 'cluster',
  order: 20,
  needs: 'database',
  text: {
    en: { label: 'Database', detail: 'connections, locks, tables' },
    zh: { label: '数据库', detail: '连接、锁、表' },
  },
  keywords: 'database postgresql sql 数据库',
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
