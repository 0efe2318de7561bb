// Messages about opening and restoring snapshot files.
import { defineMessages } from '../base/message.ts';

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
