import type { Messages, Translation } from '#lib/i18n/catalogue.ts';

/** Messages of a cluster's menu: duplicates, exports, and protections that come from another connection. */
const en = {
  duplicate: 'Duplicate…',
  export: 'Export…',
  exportTitle: 'Export {name}',
  exportWhat: 'What to export',
  what_one: 'This connection',
  what_all: 'All connections',
  what_keys: 'Keys',
  exportConnections:
    'Saves the addresses, user, tunnel and protections as a file for “Import connections”.',
  exportKeys: 'Opens the export of the Keys view, where you choose the format.',
  exportDo: 'Export',
  next: 'Continue',
  allowWritingTo: 'Allow writing to {name}…',
  readOnlyVia: '{name} has the same cluster ID and is read-only, so Raftdeck rejects all changes',
  guardedVia:
    '{name} has the same cluster ID, so you must type that name before any destructive action',
  staysReadOnly:
    '{name} has the same cluster ID and is also read-only. Raftdeck rejects changes until you allow writing there too.',
} as const;

const zh: Translation<typeof en> = {
  duplicate: '创建副本…',
  export: '导出…',
  exportTitle: '导出 {name}',
  exportWhat: '导出内容',
  what_one: '此连接',
  what_all: '所有连接',
  what_keys: '键',
  exportConnections: '将地址、用户、隧道和保护设置保存为文件，供“导入连接”使用。',
  exportKeys: '打开“键”视图的导出，可在其中选择格式。',
  exportDo: '导出',
  next: '继续',
  allowWritingTo: '允许写入 {name}…',
  readOnlyVia: '{name} 的集群 ID 相同且为只读，因此 Raftdeck 会拒绝所有更改',
  guardedVia: '{name} 的集群 ID 相同，因此任何破坏性操作都需要先输入该名称',
  staysReadOnly:
    '{name} 的集群 ID 相同，并且也是只读。在那里也允许写入之前，Raftdeck 仍会拒绝更改。',
};

export const clusterMenuMessages: Messages<typeof en> = { en, zh };
