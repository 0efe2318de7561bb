import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'book',
  group: 'bottom',
  order: 10,
  needs: null,
  text: {
    en: { label: 'ZooKeeper, Consul', detail: 'comparison with etcd, choose a store' },
    zh: { label: 'ZooKeeper、Consul', detail: '与 etcd 对比、存储选型' },
  },
  keywords: 'choose compare stores etcd zookeeper consul 选型 对比',
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
