import type { Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
  start: 'Start the sample application',
  starting: 'Starting',
  started: 'The sample application is running.',
  stop: 'Stop the sample application and remove its keys',
  remove: 'Remove the sample application’s keys',
  removed: {
    one: 'Removed {n} key of the sample application.',
    other: 'Removed {n} keys of the sample application.',
  },
  removedExcept: {
    one: 'Removed the sample application, and kept {n} key that you changed.',
    other: 'Removed the sample application, and kept {n} keys that you changed.',
  },
  expiring: {
    one: '{n} changed key is deleted when its lease expires.',
    other: '{n} changed keys are deleted when their leases expire.',
  },
  openStorage: 'Open Storage',
  paused_unavailable: 'The sample application is waiting for the cluster.',
  paused_readOnly: 'The sample application is paused, because the cluster is read-only.',
  paused_denied:
    'The sample application is paused until you log in as a user who may write its keys.',
  paused_space:
    'The sample application has stopped writing, because the database is nearly full. Reclaim space in Storage to resume it.',
  paused_history:
    'The sample application has stopped writing to keep the history small. Reclaim space in Storage to resume it.',
} as const;

const zh: Translation<typeof en> = {
  start: '启动示例应用',
  starting: '正在启动',
  started: '示例应用正在运行。',
  stop: '停止示例应用并删除它的键',
  remove: '删除示例应用的键',
  removed: '已删除示例应用的 {n} 个键。',
  removedExcept: '已移除示例应用，并保留了你改动过的 {n} 个键。',
  expiring: '其中 {n} 个键会在租约过期时被删除。',
  openStorage: '打开“存储”',
  paused_unavailable: '示例应用正在等待集群恢复。',
  paused_readOnly: '集群为只读，示例应用已暂停。',
  paused_denied: '示例应用已暂停，请以有权写入其键的用户登录。',
  paused_space: '数据库即将写满，示例应用已停止写入。在“存储”中回收空间后它会继续。',
  paused_history: '为避免历史过大，示例应用已停止写入。在“存储”中回收空间后它会继续。',
};

export const sampleMessages: Messages<typeof en> = { en, zh };
