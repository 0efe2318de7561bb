import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'clock',
  group: 'data',
  order: 40,
  needs: 'leases',
  text: {
    en: { label: 'Leases', detail: 'locks, elections, grant, revoke, keep alive' },
    zh: { label: '租约', detail: '锁、选举、新建、续约、撤销租约' },
  },
  keywords: 'leases ttl revoke renew locks mutex elections holder 锁 选举 租约 续约 撤销租约',
  resolves: ['lease-leak'],
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
