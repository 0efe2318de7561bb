import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'cube',
  group: 'data',
  order: 70,
  needs: 'kubernetes',
  text: {
    en: { label: 'Kubernetes', detail: 'k8s kinds, namespaces, recover as manifests' },
    zh: { label: 'Kubernetes', detail: 'k8s 类型、命名空间、导出清单以恢复' },
  },
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
