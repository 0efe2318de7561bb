import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'key',
  group: 'data',
  order: 20,
  needs: null,
  text: {
    en: { label: 'Keys', detail: 'edit, search, import, export, transactions' },
    zh: { label: '键', detail: '编辑、搜索、导入、导出、事务' },
  },
  keywords: 'keys values delete import export transaction 键 值 删除 导入 导出 事务',
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
