import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'activity',
  group: 'data',
  order: 30,
  needs: 'watch',
  text: {
    en: { label: 'Watch', detail: 'live events' },
    zh: { label: '监听', detail: '实时事件' },
  },
  keywords: 'watch subscribe 监听 订阅',
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
