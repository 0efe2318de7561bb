import type { Catalogue, Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
  unsaved: { one: '1 unsaved change', other: '{n} unsaved changes' },
  review: 'Review all changes…',
  discardAll: 'Discard all',
  discarded: { one: 'Discarded 1 change.', other: 'Discarded {n} changes.' },
  restoreDiscarded: 'Undo',
  intro: 'They are saved in one transaction, and only if no other client has changed these keys.',
  save: { one: 'Save 1 change', other: 'Save {n} changes' },
  saved: {
    one: 'Saved 1 change in {cluster} at revision {revision}.',
    other: 'Saved {n} changes in {cluster} at revision {revision}.',
  },
  savedSplit: 'Saved {n} changes in {cluster} in {transactions} transactions.',
  savedPart: 'The save in {cluster} stopped after {saved} of {total} changes.',
  unfinished: 'The save in {cluster} was not confirmed. Review the changes in Keys.',
  alreadySaved: '{cluster} already has these changes.',
  kind_edit: 'Edit',
  kind_create: 'New',
  kind_delete: 'Delete',
  open: 'Open',
  merge: 'Merge…',
  useMine: 'Keep my change',
  blocked: 'Resolve the conflicts and invalid values first.',
  invalid: 'This value cannot be saved. Open the key to correct it.',
  modified:
    'Another client wrote this key at revision {revision}. Your change would replace that value.',
  removed: 'Another client deleted this key.',
  conflict:
    'The transaction wrote nothing, because another client changed {keys}. Your changes are kept.',
  failed: 'The transaction wrote nothing: {error}',
  unknown:
    'It is unknown whether the marked changes were saved. Save again to find out; nothing is written twice.',
  mayBeSaved: 'Outcome unknown',
  limit_operations:
    'Nothing was written, because the server allows fewer operations in a transaction (--max-txn-ops).',
  limit_bytes:
    'Nothing was written, because the changes exceed the server’s request size (--max-request-bytes).',
  splitWarning:
    'If you split them, clients can see a part of the changes, and a conflict stops the rest.',
  split: 'Save in several transactions',
  tooLarge: 'The old and new values exceed {size} together. Save the largest keys separately.',
  partial: {
    one: '1 change was saved, and can be undone in History: {keys}',
    other: '{n} changes were saved, and can be undone in History: {keys}',
  },
  willDelete: 'This key will be deleted when you save all changes.',
  cancelDeletion: 'Keep key',
} as const satisfies Catalogue;

const zh: Translation<typeof en> = {
  unsaved: '{n} 项未保存的更改',
  review: '检查所有更改…',
  discardAll: '全部放弃',
  discarded: '已放弃 {n} 项更改。',
  restoreDiscarded: '撤销',
  intro: '这些更改在一个事务中保存，且仅当其他客户端未修改这些键时才会写入。',
  save: '保存 {n} 项更改',
  saved: '已在 {cluster} 中保存 {n} 项更改，修订版本 {revision}。',
  savedSplit: '已在 {cluster} 中通过 {transactions} 个事务保存 {n} 项更改。',
  savedPart: '{cluster} 中的保存在完成 {total} 项更改中的 {saved} 项后停止。',
  unfinished: '{cluster} 中的保存未得到确认。请在“键”中检查这些更改。',
  alreadySaved: '{cluster} 已包含这些更改。',
  kind_edit: '编辑',
  kind_create: '新建',
  kind_delete: '删除',
  open: '打开',
  merge: '合并…',
  useMine: '保留我的更改',
  blocked: '请先解决冲突并更正无效的值。',
  invalid: '该值无法保存。请打开该键进行更正。',
  modified: '其他客户端在修订版本 {revision} 写入了该键。你的更改将替换该值。',
  removed: '其他客户端已删除该键。',
  conflict: '该事务未写入任何内容，因为其他客户端修改了 {keys}。你的更改已保留。',
  failed: '该事务未写入任何内容：{error}',
  unknown: '无法确定标记的更改是否已保存。再次保存即可确认，不会重复写入。',
  mayBeSaved: '结果未知',
  limit_operations: '未写入任何内容，因为操作数超过了服务器的事务上限（--max-txn-ops）。',
  limit_bytes: '未写入任何内容，因为更改超过了服务器的请求大小上限（--max-request-bytes）。',
  splitWarning: '拆分后，客户端可能只看到部分更改，且一旦冲突，其余更改将不再保存。',
  split: '分多个事务保存',
  tooLarge: '新旧值合计超过 {size}。请单独保存最大的键。',
  partial: '已保存 {n} 项更改，可在“历史”中撤销：{keys}',
  willDelete: '保存所有更改时将删除该键。',
  cancelDeletion: '保留该键',
};

export const keyChangesMessages: Messages<typeof en> = { en, zh };
