// Messages about opening and restoring snapshot files.
import { defineMessages } from '#base/message.ts';

export const snapshotsMessage = defineMessages('snapshots', {
  readOnly: { en: '{name} is a snapshot, which cannot be changed', zh: '{name} 是快照，无法修改' },
  readOnlyHint: {
    en: 'Copy its keys to a cluster, or restore it as a new cluster.',
    zh: '请将其中的键复制到集群，或将它恢复为新集群。',
  },
  notOpen: { en: '{name} is not an opened snapshot', zh: '{name} 不是已打开的快照' },
  tooMany: {
    en: 'cannot open more than {max} snapshots at a time',
    zh: '最多只能同时打开 {max} 个快照',
  },
  tooManyHint: { en: 'Close a snapshot first.', zh: '请先关闭一个快照。' },
  notEtcd: {
    en: '{path} is a bbolt database, but not one of etcd',
    zh: '{path} 是 bbolt 数据库，但不是 etcd 的数据库',
  },
  truncatedEmpty: {
    en: '{path} is truncated, and no key can be read from it',
    zh: '{path} 已被截断，无法从中读取任何键',
  },
  damagedEmpty: {
    en: '{path} is damaged, and no key can be read from it',
    zh: '{path} 已损坏，无法从中读取任何键',
  },
  truncated: { en: '{path} is truncated', zh: '{path} 已被截断' },
  damaged: { en: '{path} is damaged', zh: '{path} 已损坏' },
  salvageHint: {
    en: 'Copy the file again, or use "Open snapshot" or raftdeck open to recover the keys that are readable.',
    zh: '请重新复制该文件，或使用“打开快照”或 raftdeck open 找回仍可读取的键。',
  },
  noSuchFile: { en: 'there is no such file', zh: '文件不存在' },
  busy: {
    en: 'cannot read {path}, because a running member keeps rewriting it',
    zh: '无法读取 {path}，因为运行中的成员在不断改写它',
  },
  busyHint: {
    en: 'Try again after its compaction has finished, or save a snapshot from the member.',
    zh: '请在压缩完成后重试，或从该成员保存快照。',
  },
  serverExited: {
    en: 'the process that reads {path} exited unexpectedly ({details})',
    zh: '读取 {path} 的进程意外退出（{details}）',
  },
  serverExitedHint: { en: 'Open the file again.', zh: '请重新打开该文件。' },
  noSnapshotInArchive: {
    en: 'the archive {path} contains no etcd snapshot',
    zh: '压缩包 {path} 中没有 etcd 快照',
  },
  severalEntries: {
    en: 'the archive {path} contains several databases: {entries}',
    zh: '压缩包 {path} 中有多个数据库：{entries}',
  },
  noSuchEntry: {
    en: 'the archive {path} has no database named {entry}, only {entries}',
    zh: '压缩包 {path} 中没有名为 {entry} 的数据库，只有 {entries}',
  },
  entryHint: {
    en: 'Unpack the one that you need, or choose it with --entry NAME.',
    zh: '请解压所需的数据库，或用 --entry NAME 选择。',
  },
  noEntries: {
    en: '{path} is not a zip or tar file, so it has no entry to choose',
    zh: '{path} 不是 zip 或 tar 文件，没有可选择的条目',
  },
  inArchive: { en: '{entry} in the archive {path}', zh: '{path} 中的 {entry}' },
  packed: {
    en: '{path} is packed in the {format} format, which Raftdeck cannot unpack here',
    zh: '{path} 使用 {format} 格式打包，Raftdeck 无法在此解压',
  },
  packedHint: {
    en: 'Unpack it with "{command}", and open the result.',
    zh: '请用“{command}”解压，再打开解压后的文件。',
  },
  sqlite: {
    en: '{path} is an SQLite database, as kine and k3s use, and not an etcd snapshot',
    zh: '{path} 是 SQLite 数据库（kine 和 k3s 使用），不是 etcd 快照',
  },
  sqliteHint: {
    en: 'Read it with sqlite3; the keys are in the table "kine".',
    zh: '请用 sqlite3 读取，键位于“kine”表中。',
  },
  wal: {
    en: '{path} is a write-ahead log of etcd, not a snapshot',
    zh: '{path} 是 etcd 的预写日志，不是快照',
  },
  walHint: {
    en: 'Open member/snap/db of the same data folder.',
    zh: '请打开同一数据目录中的 member/snap/db。',
  },
  folder: { en: '{path} is a folder, not a file', zh: '{path} 是文件夹，不是文件' },
  folderHint: {
    en: 'Choose a snapshot in it. The database of an etcd data folder is member/snap/db.',
    zh: '请选择其中的快照。etcd 数据目录的数据库是 member/snap/db。',
  },
  cannotUnpack: { en: 'cannot unpack {path}: {cause}', zh: '无法解压 {path}：{cause}' },
  unpackHint: {
    en: 'Unpack it with another tool, and open the snapshot itself.',
    zh: '请用其他工具解压，再打开其中的快照。',
  },
  unsupportedZip: {
    en: 'it is encrypted, or compressed with a method other than Deflate',
    zh: '它已加密，或使用了 Deflate 以外的压缩方法',
  },
  unpackedTooLarge: {
    en: '{path} unpacks to more than the limit of {max} GiB',
    zh: '{path} 解压后超过 {max} GiB 的上限',
  },
  uploadTooLarge: {
    en: 'cannot upload more than {max} GiB; enter the path of the file instead',
    zh: '上传的文件不能超过 {max} GiB，请改为输入文件路径',
  },
  noUpload: {
    en: 'the upload was interrupted; choose the file again',
    zh: '上传已中断，请重新选择文件',
  },
  noSpace: {
    en: 'not enough disk space in {folder} for a temporary copy of {path}',
    zh: '{folder} 所在磁盘空间不足，无法存放 {path} 的临时副本',
  },
  restoreFailed: {
    en: 'cannot restore the snapshot, so the cluster was not created: {cause}',
    zh: '无法恢复快照，集群未创建：{cause}',
  },
});
