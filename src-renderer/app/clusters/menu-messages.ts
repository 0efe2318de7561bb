import type { Messages, Translation } from '#lib/i18n/catalogue.ts';

/** Messages of a cluster's menu: duplicates, exports, and protections that come from another connection. */
const en = {
  duplicate: 'Duplicate…',
  backUp: 'Back up…',
  exportKeys: 'Export keys…',
  exportConnection: 'Export connection…',
  exportTitle: 'Export {name}',
  exportWhat: 'What to export',
  what_one: 'This connection',
  what_all: 'All connections',
  exportConnections:
    'Saves the addresses, user, tunnel and protections as a file for “Import connections”.',
  exportDo: 'Export',
  allowWritingTo: 'Allow writing to {name}…',
  readOnlyVia: '{name} has the same cluster ID and is read-only, so Raftdeck rejects all changes',
  guardedVia:
    '{name} has the same cluster ID, so you must type that name before any destructive action',
  staysReadOnly:
    '{name} has the same cluster ID and is also read-only. Raftdeck rejects changes until you allow writing there too.',
} as const;

const zh: Translation<typeof en> = {
  duplicate: '创建副本…',
  backUp: '备份…',
  exportKeys: '导出键…',
  exportConnection: '导出连接…',
  exportTitle: '导出 {name}',
  exportWhat: '导出内容',
  what_one: '此连接',
  what_all: '所有连接',
  exportConnections: '将地址、用户、隧道和保护设置保存为文件，供“导入连接”使用。',
  exportDo: '导出',
  allowWritingTo: '允许写入 {name}…',
  readOnlyVia: '{name} 的集群 ID 相同且为只读，因此 Raftdeck 会拒绝所有更改',
  guardedVia: '{name} 的集群 ID 相同，因此任何破坏性操作都需要先输入该名称',
  staysReadOnly:
    '{name} 的集群 ID 相同，并且也是只读。在那里也允许写入之前，Raftdeck 仍会拒绝更改。',
};

export const clusterMenuMessages: Messages<typeof en> = { en, zh };
