import type { Messages, Translation } from '#lib/i18n/catalogue.ts';

/** Messages of the dialogs that change a local cluster's settings and reset its data. */
const en = {
  settings: 'Port, quota and flags…',
  settingsTitle: 'Settings of {name}',
  settingsText: 'The data stays. Running nodes restart together.',
  port: 'Client port',
  portHint: 'The first node uses this port, and each further node adds 2.',
  errPort: 'Enter a port from 1 to 65535.',
  flags: 'etcd flags',
  flagsHint: 'One per line, as in --max-txn-ops=1000. They are tested before any node stops.',
  ignored: 'Saved, but these flags have no effect on the nodes: {flags}',
  apply: 'Apply',
  applying: 'Applying…',
  reset: 'Reset data…',
  resetTitle: 'Reset {name}?',
  resetText:
    'All keys, history, leases and users are deleted, and this cannot be undone. The name, addresses and certificates stay.',
  source: 'New data',
  source_seed: 'Its seed',
  source_empty: 'Empty',
  source_file: 'From a file',
  path: 'Snapshot or file of keys',
  pathHint: 'Enter the full path on the machine that runs Raftdeck.',
  watchers:
    'Clients reconnect automatically. Restart those that watch keys, because a reset lowers the revision.',
  resetDo: 'Reset',
  resetting: 'Resetting…',
};

const zh: Translation<typeof en> = {
  settings: '端口、配额和参数…',
  settingsTitle: '{name} 的设置',
  settingsText: '数据会保留。运行中的节点将一起重启。',
  port: '客户端端口',
  portHint: '第一个节点使用此端口，其后每个节点加 2。',
  errPort: '请输入 1 到 65535 之间的端口。',
  flags: 'etcd 参数',
  flagsHint: '每行一个，例如 --max-txn-ops=1000。停止任何节点之前会先测试这些参数。',
  ignored: '已保存，但这些参数对节点无效：{flags}',
  apply: '应用',
  applying: '正在应用…',
  reset: '重置数据…',
  resetTitle: '重置 {name}？',
  resetText: '所有键、历史、租约和用户都将被删除，且无法撤销。名称、地址和证书保持不变。',
  source: '新数据',
  source_seed: '初始数据',
  source_empty: '空',
  source_file: '来自文件',
  path: '快照或键文件',
  pathHint: '请输入运行 Raftdeck 的机器上的完整路径。',
  watchers: '客户端会自动重连。修订版本会回退，因此请重启正在监听键的客户端。',
  resetDo: '重置',
  resetting: '正在重置…',
};

export const setupMessages: Messages<typeof en> = { en, zh };
