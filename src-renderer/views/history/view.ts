import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'history',
  group: 'data',
  order: 60,
  needs: 'history',
  text: {
    en: { label: 'History', detail: 'recent changes, deleted keys, your operations' },
    zh: { label: '历史', detail: '最近的变更、已删除的键、你的操作' },
  },
  keywords: 'changes deleted operations revert 变更 已删除 操作 还原',
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
