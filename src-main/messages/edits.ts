// Messages about undoing an edit.
import { defineMessages } from '#base/message.ts';

export const editsMessage = defineMessages('edits', {
  changedLater: {
    en: 'the key was written again later, and that value is kept',
    zh: '该键之后又被写入，已保留较新的值',
  },
  deletedLater: {
    en: 'the key was deleted later, and stays deleted',
    zh: '该键之后已被删除，将保持删除状态',
  },
  expiredLater: {
    en: 'the key no longer exists, and its lease has ended',
    zh: '该键已不存在，其租约已结束',
  },
  keyOrLeaseChanged: {
    en: 'the key or its lease has changed since',
    zh: '该键或其租约之后已发生变化',
  },
  blockedBy: {
    en: 'no key was changed because of {key}: {cause}',
    zh: '由于 {key}，未更改任何键：{cause}',
  },
  undoLaterChange: {
    en: 'If the later change is yours, undo it first. Otherwise, restore a version from the history of the key.',
    zh: '如果之后的更改是你做的，请先撤销它；否则请从该键的历史中恢复某个版本。',
  },
  seeHistory: {
    en: 'To get the key back, restore a version from its history.',
    zh: '如需找回该键，请从其历史中恢复某个版本。',
  },
  revertOwnEdit: {
    en: 'To keep the later change and revert only your edit, choose “Revert my edit…” in the app’s History.',
    zh: '如需保留之后的更改并仅还原你的编辑，请在应用的“历史”中选择“还原我的编辑…”。',
  },
  leaseEnded: {
    en: 'the lease of {key} has ended, so the restored key would never expire',
    zh: '{key} 的租约已结束，恢复后的键将永不过期',
  },
  revertWithLeased: {
    en: 'To include such keys, revert the change in History, or with raftdeck keys revert --include-leased.',
    zh: '要包含此类键，请在“历史”中还原该更改，或使用 raftdeck keys revert --include-leased。',
  },
});
