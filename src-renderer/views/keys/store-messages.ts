// The texts for ZooKeeper and Consul, which have metadata of their own and no revisions.
import type { Messages } from '#lib/i18n/catalogue.ts';

const en = {
  statusLevels: 'Folders are read when you open them',
  copyTo: 'Copy to…',
  gone: 'It was listed but no longer exists.',
  exportIntro:
    'Keys are read one after another, so changes during the export may be missed. Metadata is not exported.',
  exported: { one: '{n} key, {size}, in {file}', other: '{n} keys, {size}, in {file}' },
  unreadable: {
    one: 'You may not read {n} subtree, so its keys are missing here: {keys}',
    other: 'You may not read {n} subtrees, so their keys are missing here: {keys}',
  },
  none: 'none',
  created: 'Created',
  modified: 'Modified',
  dataVersion: 'Data version',
  childVersion: 'Child version',
  aclVersion: 'ACL version',
  children: 'Children',
  ephemeralOwner: 'Ephemeral owner',
  acl: 'ACL',
  aclHidden: 'not readable',
  createIndex: 'Create index',
  modifyIndex: 'Modify index',
  lockIndex: 'Lock index',
  flags: 'Flags',
  session: 'Session',
} as const;

export const keysStoreMessages: Messages<typeof en> = {
  en,
  zh: {
    statusLevels: '文件夹在展开时才读取',
    copyTo: '复制到…',
    gone: '该键曾被列出，但现已不存在。',
    exportIntro: '键是逐个读取的，导出期间的更改可能被遗漏。元数据不会导出。',
    exported: '{n} 个键，{size}，已保存到 {file}',
    unreadable: '你无权读取 {n} 个子树，此处缺少其中的键：{keys}',
    none: '无',
    created: '创建时间',
    modified: '修改时间',
    dataVersion: '数据版本',
    childVersion: '子节点版本',
    aclVersion: 'ACL 版本',
    children: '子节点',
    ephemeralOwner: '临时节点所有者',
    acl: 'ACL',
    aclHidden: '无权读取',
    createIndex: '创建索引',
    modifyIndex: '修改索引',
    lockIndex: '锁索引',
    flags: '标志',
    session: '会话',
  },
};
