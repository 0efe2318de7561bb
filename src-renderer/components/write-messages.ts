import type { Messages } from '../lib/i18n/catalogue.ts';

const en = {
  target: 'This changes the cluster {name}',
  undo: 'Undo',
  redo: 'Redo',
  undone: 'Undone: {key} is back to its previous state.',
  redone: 'Redone: the change to {key} is applied again.',
  leaseDropped: 'Its lease has expired, so it has no lease now.',
  changedSince: 'Not undone: {key} was changed again later, and that change is kept.',
  leaseExpired: 'Not undone: the lease of {key} has expired, so the key would not exist now.',
  undoFailed: 'Could not undo: {error}',
  notAllowed: 'User {user} has no permission to write this key.',
} as const;

export const writeMessages: Messages<typeof en> = {
  en,
  zh: {
    target: '此操作将更改集群 {name}',
    undo: '撤销',
    redo: '重做',
    undone: '已撤销：{key} 已恢复到之前的状态。',
    redone: '已重做：已重新应用对 {key} 的更改。',
    leaseDropped: '其租约已过期，因此现在没有租约。',
    changedSince: '未撤销：{key} 之后又被更改，已保留该更改。',
    leaseExpired: '未撤销：{key} 的租约已过期，该键现在本不应存在。',
    undoFailed: '无法撤销：{error}',
    notAllowed: '用户 {user} 没有写入此键的权限。',
  },
};
