import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'diff',
  group: 'unlisted',
  order: 10,
  needs: null,
  text: {
    en: { label: 'Compare keys', detail: 'diff of clusters, prefixes, revisions or snapshots' },
    zh: { label: '比较键', detail: '集群、前缀、修订版本或快照之间的差异' },
  },
  keywords: 'diff compare sync 差异 比较 对比 同步',
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
