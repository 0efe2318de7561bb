import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'database',
  group: 'data',
  order: 50,
  needs: 'usage',
  text: {
    en: { label: 'Storage', detail: 'compact, defragment, backup, snapshot, restore, quota' },
    zh: { label: '存储', detail: '压缩、碎片整理、备份、快照、恢复、配额' },
  },
  keywords:
    'storage quota alarm nospace 存储 配额 告警 backup snapshot dump 备份 快照 restore recover 恢复 还原 compact compaction 压缩 defragment 碎片整理',
  resolves: ['diverged', 'quota', 'no-compaction', 'fragmented'],
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
