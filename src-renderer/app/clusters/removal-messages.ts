import type { Messages } from '#lib/i18n/catalogue.ts';

const en = {
  drafts: 'Drafts',
  draftsGone: {
    one: '1 unsaved change will be deleted',
    other: '{n} unsaved changes will be deleted',
  },
  undo: 'Undo data',
  undoGone: {
    one: 'the undo data of 1 operation will be deleted',
    other: 'the undo data of {n} operations will be deleted',
  },
  counting: 'counting…',
  none: 'none',
  unknown: 'could not be counted; anything stored will be deleted',
  workspace: 'Also deleted',
  workspaceGone: 'saved passwords, tabs, starred keys, watches and recent transactions',
  leftDrafts: {
    one: '1 unsaved change is stored for a cluster that is no longer listed.',
    other: '{n} unsaved changes are stored for clusters that are no longer listed.',
  },
  leftTransactions: 'Recent transactions are stored for a cluster that is no longer listed.',
  leftUnknown:
    'Recent transactions, and possibly unsaved changes, are stored for a cluster that is no longer listed.',
  leftWhy:
    'An earlier version may have removed the cluster, or it may be in another data folder or a damaged file.',
  leftDelete: 'Delete',
  leftKeep: 'Keep for now',
} as const;

export const removalMessages: Messages<typeof en> = {
  en,
  zh: {
    drafts: '草稿',
    draftsGone: '将删除 {n} 项未保存的更改',
    undo: '撤销数据',
    undoGone: '将删除 {n} 项操作的撤销数据',
    counting: '正在统计…',
    none: '无',
    unknown: '无法统计；已存储的内容都将被删除',
    workspace: '同时删除',
    workspaceGone: '已保存的密码、标签页、加星的键、监听和最近的事务',
    leftDrafts: '有 {n} 项未保存的更改属于已不在列表中的集群。',
    leftTransactions: '仍存有已不在列表中的集群的最近事务。',
    leftUnknown: '仍存有已不在列表中的集群的最近事务，可能还有未保存的更改。',
    leftWhy: '该集群可能已被早期版本移除，也可能位于其他数据文件夹或已损坏的文件中。',
    leftDelete: '删除',
    leftKeep: '暂时保留',
  },
};
