import type { Messages } from './i18n/catalogue.ts';

const en = {
  undo: 'Undo',
  redo: 'Redo',
  undoBypasses: 'Undo bypasses the Kubernetes API server.',
  redoBypasses: 'Redo bypasses the Kubernetes API server.',
  undone: 'Undone in {cluster} at revision {revision}.',
  redone: 'Redone in {cluster} at revision {revision}.',
  keysDeleted: { one: '{done} {n} key was deleted.', other: '{done} {n} keys were deleted.' },
  unchecked: '{done} Raftdeck could not check for a later deletion by another client.',
  partial:
    'Restored only {changed} of {total} keys. The others or their leases have changed since.',
  skipped: 'The key or its lease has changed since.',
  unconfirmed: 'Keys may have been restored; check the operation in History. {error}',
  writtenSince: 'Nothing was undone, because a key has been written again since.',
  deletedSince: 'Nothing was changed, because the key has been deleted or a lease has expired.',
  restoreInHistory: 'Restore in History',
  revertMine: 'Revert my edit…',
  revertMineHint: 'Keeps what other clients have written since',
  restoreReplaced: 'Restore the previous value…',
  undoFailed: 'Cannot undo: {error}',
  redoFailed: 'Cannot redo: {error}',
} as const;

export const undoMessages: Messages<typeof en> = {
  en,
  zh: {
    undo: '撤销',
    redo: '重做',
    undoBypasses: '撤销会绕过 Kubernetes API 服务器。',
    redoBypasses: '重做会绕过 Kubernetes API 服务器。',
    undone: '已在 {cluster} 中撤销，修订版本 {revision}。',
    redone: '已在 {cluster} 中重做，修订版本 {revision}。',
    keysDeleted: '{done}删除了 {n} 个键。',
    unchecked: '{done}Raftdeck 无法检查其他客户端之后是否执行过删除。',
    partial: '仅恢复了 {total} 个键中的 {changed} 个，其余的键或其租约之后已发生变化。',
    skipped: '该键或其租约之后已发生变化。',
    unconfirmed: '键可能已恢复，请在“历史”中检查该操作。{error}',
    writtenSince: '未撤销任何内容，因为键之后又被写入过。',
    deletedSince: '没有更改任何内容，因为该键已被删除或租约已过期。',
    restoreInHistory: '在历史中恢复',
    revertMine: '还原我的编辑…',
    revertMineHint: '保留其他客户端之后写入的内容',
    restoreReplaced: '恢复之前的值…',
    undoFailed: '无法撤销：{error}',
    redoFailed: '无法重做：{error}',
  },
};
