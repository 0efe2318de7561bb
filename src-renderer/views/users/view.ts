import type { ViewEntry } from '#components/view-entry.ts';

export default {
  icon: 'user',
  group: 'cluster',
  order: 40,
  needs: 'users',
  text: {
    en: { label: 'Users and roles', detail: 'passwords, permissions, authentication' },
    zh: { label: '用户与角色', detail: '密码、权限、身份认证' },
  },
  keywords: 'users roles authentication permissions rbac login 用户 角色 身份认证 权限 登录',
  load: () => import('./index.svelte'),
} satisfies ViewEntry;
