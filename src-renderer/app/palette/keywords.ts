// Synonyms for the palette's search. English and Chinese both match, whatever the UI language.
import { VIEWS } from '../view-registry.ts';

const BACKUP = 'backup snapshot dump 备份 快照';
const RESTORE = 'restore recover 恢复 还原';
const UNDO = 'undo revert rollback resume 撤销 回滚';
const DELETE = 'delete remove 删除 移除';
const TUNNEL = 'ssh kubernetes k8s kubectl tunnel proxy tls 隧道 代理';
const DIAGNOSE = 'diagnose doctor health findings 诊断 健康';

/** By the items that the menus of a key, a folder and the selection share. */
const KEY_MENU = {
  move: 'rename move mv 重命名 移动',
  copy: 'duplicate clone copy cp 副本 克隆 复制',
  lease: 'ttl expire expiry expiration leased attach detach 过期 租约',
  delete: DELETE,
  star: 'bookmark favourite favorite pin unstar 书签 收藏',
};

/** By item id. A view also has the keywords of its actions, because those are offered only while it is open. */
const KEYWORDS: Readonly<Record<string, string | undefined>> = {
  ...Object.fromEntries(VIEWS.map(({ name, keywords }) => [`view-${name}`, keywords])),
  undo: UNDO,
  'hide-values': 'show values mask secrets privacy screen sharing 显示值 遮盖 隐私 共享屏幕',
  'cluster-sample-start': 'demo example data try 演示 示例 数据',
  'action-overview.checks': DIAGNOSE,
  'action-overview.examine-log': `${DIAGNOSE} crash journalctl 崩溃`,
  'action-keys.operations': UNDO,
  'action-keys.create': 'new create add put set 新建 添加',
  ...Object.fromEntries(
    Object.entries(KEY_MENU).flatMap(([action, words]) => [
      [`action-keys.key-${action}`, `${words} key 键`],
      [`action-keys.folder-${action}`, `${words} folder prefix directory 文件夹 前缀`],
      [`action-keys.bulk-${action}`, `${words} bulk selection keys 批量`],
    ]),
  ),
  'action-keys.find': 'search find filter grep 搜索 查找',
  'action-keys.trash': `${RESTORE} undelete trash 回收站`,
  'action-keys.past': 'as of time travel earlier 历史 回溯',
  'action-keys.bookmarks': 'bookmark favourite favorite 书签',
  'action-keys.compare': 'diff difference 差异 对比',
  'action-keys.export': 'export backup dump download 导出 备份',
  'action-keys.import': 'import restore upload 导入 恢复',
  'action-keys.schemas': 'protobuf proto descriptor schema decode 解码',
  'action-keys.encryption': 'kubernetes k8s secret encryption decrypt aescbc 加密 解密',
  'action-keys.txn': 'transaction txn 事务',
  'action-storage.reclaim': 'reclaim free space shrink nospace alarm 回收 释放 告警',
  'action-storage.backups': 'backup schedule cron 备份 定时',
  'action-storage.snapshot': BACKUP,
  'action-storage.restore': `${RESTORE} ${BACKUP}`,
  'action-storage.compact': 'compact compaction 压缩',
  'action-storage.space': 'usage size largest quota treemap measure 用量 大小 占用 配额',
  'action-storage.defragment': 'defragment 碎片整理',
  'action-kubernetes.export': `${RESTORE} k8s kubectl yaml namespace 清单 命名空间`,

  'cluster-remove': DELETE,
  'cluster-profile': `${TUNNEL} connection 连接`,
  'cluster-secure': 'tls ssl certificate security 证书 安全',
  'cluster-clone': 'clone copy cluster 克隆 复制 集群',
  'cluster-duplicate': 'clone copy cluster connection 克隆 复制 集群 连接',
  'cluster-backup': 'backup 备份',
  'cluster-export': 'download cluster 下载 集群',
  'cluster-guard': 'confirmation protect guard 确认 保护',
  'cluster-read-only': 'read-only readonly 只读',
  'cluster-beside': 'split pane 分屏 并排',

  connect: `${TUNNEL} connect remote 连接 远程`,
  'open-snapshot': `${RESTORE} dump archive 归档`,
  'export-connections': 'share clusters 分享 集群',
  'add-cluster': 'new create local 新建 本地',
  manual: 'help manual guide docs documentation tutorial 帮助 手册 指南 文档 教程',
  settings: 'settings preferences options 设置',
  shortcuts: 'shortcuts keybindings hotkeys 快捷键',
};

/** A single Latin letter would match too many keywords. */
const TOO_SHORT = /^[a-z]$/;

/**
 * Returns the keyword by which a query finds an item, or null. Each word of the query must start a keyword or occur in
 * the label, so that "delete cluster" finds "Remove cluster".
 */
export function matchKeyword(id: string, label: string, words: readonly string[]): string | null {
  const keywords = KEYWORDS[id]?.split(' ') ?? [];
  let first: string | null = null;
  for (const word of words) {
    if (label.toLowerCase().includes(word)) continue;
    const keyword = keywords.find((candidate) => candidate.startsWith(word));
    if (keyword === undefined || TOO_SHORT.test(word)) return null;
    first ??= keyword;
  }
  return first;
}
