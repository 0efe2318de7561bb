import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'overview',
  group: 'data',
  order: 10,
  needs: 'overview',
  text: {
    en: { label: 'Overview', detail: 'nodes, health, events' },
    zh: { label: '概览', detail: '节点、健康状况、事件' },
  },
  keywords:
    'overview status dashboard members learner leader metrics 概览 状态 成员 学习者 领导者 指标 diagnose doctor health findings 诊断 健康',
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
