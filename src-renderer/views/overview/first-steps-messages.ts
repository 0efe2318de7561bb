import type { Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
  title: 'Try it',
  idle: 'This practice cluster runs on your computer, and is safe to experiment with.',
  running: 'A sample application is using this practice cluster.',
  stopped: 'The sample application is not running, but its keys remain.',
  stop: 'Stop it and remove its keys',
  remove: 'Remove its keys',
  close: 'Dismiss',
  sampleText: 'About 200 keys, leases and live changes',
  keys: 'Browse keys',
  keysText: 'Edit a setting, and see its history',
  watch: 'Watch changes',
  watchText: 'See each write as it happens',
  fail: 'Stop the leader',
  failText: 'See the others elect a new one',
  app: 'Connect to my etcd',
  appText: 'Directly, or through SSH or Kubernetes',
} as const;

const zh: Translation<typeof en> = {
  title: '试一试',
  idle: '这个练习集群运行在本机上，可以放心试验。',
  running: '一个示例应用正在使用这个练习集群。',
  stopped: '示例应用没有运行，但它的键仍然存在。',
  stop: '停止并删除它的键',
  remove: '删除它的键',
  close: '不再显示',
  sampleText: '约 200 个键，以及租约和实时变更',
  keys: '浏览键',
  keysText: '编辑一项配置，并查看它的历史',
  watch: '监听变更',
  watchText: '实时查看每一次写入',
  fail: '停止领导者',
  failText: '观察其余节点选出新的领导者',
  app: '连接我的 etcd',
  appText: '直接连接，或通过 SSH、Kubernetes',
};

export const firstStepsMessages: Messages<typeof en> = { en, zh };
