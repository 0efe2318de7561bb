import type { Messages, Translation } from '#lib/i18n/catalogue.ts';

/** Messages for opening and closing snapshots. */
const en = {
  title: 'Open a snapshot',
  intro: 'Browse it read-only and copy keys back. The file is never changed.',
  formats:
    "A snapshot of etcd 3.4 to 3.7 or a member's member/snap/db, also in a .gz, .zip or .tar.gz file of up to {max} GiB unpacked.",
  about: 'Read a backup without restoring it, and get deleted keys back.',
  choose: 'Choose file…',
  drop: 'or drop the file anywhere in the window',
  path: 'Or enter its path',
  pathHint: 'Faster for a large file, and the snapshot is reopened after a restart.',
  lost_missing: 'The snapshot {name} was not reopened, because the file no longer exists.',
  lost_changed: 'The snapshot {name} was not reopened, because the file has changed.',
  lost_uploaded:
    'The snapshot {name} was not reopened, because its path is unknown. Open it by its path to keep it.',
  lost_failed: 'The snapshot {name} was not reopened.',
  dismiss: 'Dismiss',
  open: 'Open',
  uploading: 'Copying {name}…',
  unpacking: 'Unpacking {name}…',
  indexing: 'Reading the keys of {name}…',
  progress: 'Progress',
  notASnapshot: '{name} is not an etcd snapshot or an archive. To import keys, drop it on Keys.',
  unreadable: 'Cannot read {name}. If it is in use or has changed, enter its path instead.',
  truncated: 'This file is truncated: its last {size} are missing.',
  damaged: 'This file is damaged: parts of it cannot be read.',
  mismatch: 'This file is damaged: its checksum does not match.',
  unreliable:
    'Keys may be missing, values may be outdated or corrupt, and deleted keys may appear. Check each value before you restore it.',
  otherEntries: 'Showing {entry}. The archive also contains {others}.',
  close: 'Close snapshot',
} as const;

const zh: Translation<typeof en> = {
  title: '打开快照',
  intro: '以只读方式浏览，并可将键复制回集群。文件不会被修改。',
  formats:
    'etcd 3.4 至 3.7 的快照或成员的 member/snap/db，也可以是解压后不超过 {max} GiB 的 .gz、.zip 或 .tar.gz 文件。',
  about: '无需恢复即可读取备份，并找回已删除的键。',
  choose: '选择文件…',
  drop: '或将文件拖放到窗口任意位置',
  path: '或输入文件路径',
  pathHint: '打开大文件更快，且重启后会重新打开该快照。',
  lost_missing: '未重新打开快照 {name}：文件已不存在。',
  lost_changed: '未重新打开快照 {name}：文件已更改。',
  lost_uploaded: '未重新打开快照 {name}：路径未知。通过路径打开即可保留。',
  lost_failed: '未重新打开快照 {name}。',
  dismiss: '忽略',
  open: '打开',
  uploading: '正在复制 {name}…',
  unpacking: '正在解压 {name}…',
  indexing: '正在读取 {name} 的键…',
  progress: '进度',
  notASnapshot: '{name} 不是 etcd 快照或压缩包。如需导入键，请将它拖放到“键”页面。',
  unreadable: '无法读取 {name}。如果文件正在使用或已更改，请改为输入其路径。',
  truncated: '此文件已被截断：缺少末尾的 {size}。',
  damaged: '此文件已损坏：部分内容无法读取。',
  mismatch: '此文件已损坏：校验和不匹配。',
  unreliable: '键可能缺失，值可能已过时或损坏，已删除的键也可能出现。恢复前请检查每个值。',
  otherEntries: '正在显示 {entry}。压缩包中还有 {others}。',
  close: '关闭快照',
};

export const openSnapshotMessages: Messages<typeof en> = { en, zh };
