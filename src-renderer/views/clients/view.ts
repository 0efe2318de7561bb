import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'swap',
  group: 'cluster',
  order: 30,
  needs: 'clients',
  text: {
    en: { label: 'Clients', detail: 'connected applications, watchers, record requests' },
    zh: { label: '客户端', detail: '已连接的应用、监听方、记录请求' },
  },
  keywords:
    'clients requests watchers connections inspector record debug 客户端 请求 连接 记录 调试',
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
