import type { Translation } from '#lib/i18n/catalogue.ts';

const en = {
  store: 'This cluster stores Kubernetes objects.',
  offer: 'Writes from here bypass the API server.',
  preselected: 'Writes from here bypass the API server, so read-only access is recommended.',
  connected: 'Connected read-only, because this cluster stores Kubernetes objects',
  decline: 'Keep write access',
} as const;

const zh: Translation<typeof en> = {
  store: '此集群存储着 Kubernetes 对象。',
  offer: '从这里写入会绕过 API 服务器。',
  preselected: '从这里写入会绕过 API 服务器，因此建议使用只读访问。',
  connected: '此集群存储着 Kubernetes 对象，因此已以只读方式连接',
  decline: '保留写入权限',
};

export const offerMessages = { en, zh };
