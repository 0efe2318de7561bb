import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'server',
  group: 'cluster',
  order: 10,
  needs: 'raft',
  text: {
    en: { label: 'Raft', detail: 'elections, fault lab, scenarios' },
    zh: { label: 'Raft', detail: '选举、故障实验室、场景' },
  },
  keywords: 'election partition chaos fault 选举 分区 故障',
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
