// Messages about keys, imports and bulk operations.
import { defineMessages } from '#base/message.ts';

export const keysMessage = defineMessages('keys', {
  // services/keys/key-edit.ts
  ttlWithLease: {
    en: 'a key can have either a TTL or an existing lease, but not both',
    zh: '键只能指定 TTL 或现有租约之一，不能同时指定',
  },
  // services/keys/bulk
  alreadyUndone: { en: 'this operation has already been undone', zh: '此操作已经撤销' },
  restSkipped: {
    en: 'an undo of this operation has finished, and had to skip the remaining keys',
    zh: '此操作的撤销已结束，其余的键均被跳过',
  },
  superseded: {
    en: 'a later undo has superseded this operation',
    zh: '此操作已被之后的撤销取代',
  },
  undoToRestore: {
    en: 'To revert the original change, undo {id}.',
    zh: '如需撤回最初的更改，请撤销 {id}。',
  },
  undoToApply: {
    en: 'To apply the original change again, undo {id}.',
    zh: '如需重新应用最初的更改，请撤销 {id}。',
  },
  seeOperations: {
    en: 'Check the list of operations for its state and for any skipped keys.',
    zh: '请在操作列表中查看其状态和被跳过的键。',
  },
  nothingToResume: {
    en: 'this operation has nothing left to resume',
    zh: '此操作没有可继续的内容',
  },
  stillRunning: { en: 'this operation is still running', zh: '此操作仍在执行' },
  cancelFirst: {
    en: 'Cancel it first. In a terminal, run: raftdeck keys cancel --cluster {clusterId}',
    zh: '请先将其取消。终端命令：raftdeck keys cancel --cluster {clusterId}',
  },
  finishUndoFirst: {
    en: 'Resume the undo until it completes, or dismiss the undo first.',
    zh: '请先继续完成撤销，或移除该撤销操作。',
  },
  partlyUndone: { en: 'this operation is partly undone', zh: '此操作已部分撤销' },
  operationRunning: {
    en: 'another bulk operation is running on this cluster',
    zh: '此集群正在执行另一个批量操作',
  },
  operationRunningIn: {
    en: 'another bulk operation is running on this cluster, in process {pid}',
    zh: '此集群正在执行另一个批量操作（进程 {pid}）',
  },
  removalDuringOperation: {
    en: 'cannot remove this cluster while a bulk operation is running on it, in process {pid}',
    zh: '此集群正在执行批量操作（进程 {pid}），因此无法移除',
  },
  claimInContainer: {
    en: 'That process runs in another container, on the host {host}. Wait for it to finish, or run: raftdeck keys cancel --cluster {clusterId}',
    zh: '该进程运行在主机 {host} 的另一个容器中。请等待其完成，或运行：raftdeck keys cancel --cluster {clusterId}',
  },
  claimOnHost: {
    en: 'That process runs on the host {host}. If you are sure that it has exited, delete {path}.',
    zh: '该进程运行在主机 {host} 上。如果确定它已退出，请删除 {path}。',
  },
  unwritableHint: {
    en: 'Free space on that disk, or make the folder writable.',
    zh: '请释放该磁盘的空间，或将该文件夹设为可写。',
  },
  waitOrCancel: {
    en: 'Wait for it to finish, or cancel it. In a terminal, run: raftdeck keys cancel --cluster {clusterId}',
    zh: '请等待其完成或将其取消。终端命令：raftdeck keys cancel --cluster {clusterId}',
  },
  leaseMissing: { en: 'lease {id} does not exist or has expired', zh: '租约 {id} 不存在或已过期' },
  unnamedKey: {
    en: 'the operation was stopped before it wrote {key}, which is not among the keys that you chose',
    zh: '操作在写入 {key} 之前已停止，因为该键不在你选择的键之中',
  },
  unnamedKeyHint: {
    en: 'This is a bug in Raftdeck. Undo the operation, and report it.',
    zh: '这是 Raftdeck 的缺陷。请撤销该操作并报告此问题。',
  },
  samePrefix: { en: 'the new prefix is the same as the old prefix', zh: '新前缀与旧前缀相同' },
  keyOutsidePrefix: {
    en: 'a key does not start with the prefix to replace: {key}',
    zh: '有键不以要替换的前缀开头：{key}',
  },
  emptyTarget: {
    en: 'replacing the prefix would produce an empty key',
    zh: '替换前缀后会产生空键',
  },
  leaseNotFound: {
    en: 'the cluster reported a missing lease, but all leases of these keys exist',
    zh: '集群报告租约不存在，但这些键的租约都存在',
  },
  oversizedSkipped: {
    en: 'keys that exceed the request size limit were skipped: {keys} ({n} in total); all other keys were processed',
    zh: '已跳过超出请求大小限制的键：{keys}（共 {n} 个）；其余键已处理',
  },
  outcomeUnknown: {
    en: 'cannot tell whether a lost write of {n} keys was applied, because keys are missing and their history is compacted or unreadable',
    zh: '无法确定响应丢失的 {n} 个键是否已写入：有键不存在，且其历史已被压缩或无法读取',
  },
  notUndone: {
    en: 'The undo has left these keys as they are, and has processed all others. Check their values.',
    zh: '撤销未改动这些键，其余键均已处理。请检查它们的值。',
  },
  resumeToWrite: {
    en: 'Another client may have deleted them since. Resuming the operation writes the missing keys anyway.',
    zh: '其他客户端可能已将其删除。继续该操作仍会写入缺少的键。',
  },
  requestLimit: {
    en: 'etcd limits requests to 1.5 MiB by default. Raise the limit with --max-request-bytes.',
    zh: 'etcd 默认将请求限制为 1.5 MiB，可用 --max-request-bytes 调高。',
  },
  ambiguousFormat: {
    en: 'the file format is ambiguous: it could be {formats}, which produce different keys',
    zh: '无法确定文件格式：可能是 {formats}，解析出的键各不相同',
  },
  specifyFormat: { en: 'Specify the format.', zh: '请指定格式。' },
  fileErrors: {
    en: 'the file has {n} errors, the first on line {line}: {cause}',
    zh: '文件有 {n} 处错误，第一处在第 {line} 行：{cause}',
  },
  fileError: {
    en: 'the file has an error on line {line}: {cause}',
    zh: '文件第 {line} 行有错误：{cause}',
  },
  fixOrSkip: {
    en: 'Fix the errors, or skip the entries that have them.',
    zh: '请修正错误，或跳过有错误的条目。',
  },
  stagedFileGone: { en: 'the file is no longer available', zh: '该文件已不可用' },
  chooseFileAgain: { en: 'Choose the file again.', zh: '请重新选择文件。' },
  operationUnknown: { en: 'there is no record of this operation', zh: '没有此操作的记录' },
  journalDiskFull: {
    en: 'cannot write the journal {path}: the disk is full',
    zh: '无法写入操作日志 {path}：磁盘已满',
  },
  journalDiskFullHint: {
    en: 'Free space on that disk, and keep the journal, which holds the undo data.',
    zh: '请释放该磁盘的空间，并保留操作日志，其中存有撤销数据。',
  },
  journalUnreadable: {
    en: 'cannot read the journal {path}: {cause}',
    zh: '无法读取操作日志 {path}：{cause}',
  },
  journalUnreadableHint: {
    en: 'If a newer version of Raftdeck wrote it, use that version. Otherwise remove the operation from the list.',
    zh: '如果它由更新版本的 Raftdeck 写入，请使用该版本；否则请将此操作从列表中移除。',
  },
  dismissForeign: {
    en: 'Dismiss this operation: its changes are not in this cluster.',
    zh: '请移除此操作：此集群中没有它所做的更改。',
  },
  otherCluster: {
    en: 'this operation ran on a different cluster',
    zh: '此操作是在另一个集群上执行的',
  },
  clusterOlder: {
    en: 'the current revision of the cluster is older than this operation, so the cluster was restored or re-created',
    zh: '集群的当前修订版本早于此操作，说明集群已被恢复或重新创建',
  },
  notInHistory: {
    en: 'the history of this cluster does not contain this operation, so the cluster was restored or re-created',
    zh: '此集群的历史中没有该操作，说明集群已被恢复或重新创建',
  },

  // services/keys
  historyDenied: {
    en: 'permission denied: this user cannot read the whole range',
    zh: '权限不足：此用户无权读取整个范围',
  },
  watchRejected: {
    en: 'the server rejected the watch: {reason}',
    zh: '服务器拒绝了监听：{reason}',
  },
  searchLength: {
    en: 'the search text must have 1 to {n} characters',
    zh: '搜索文本的长度必须为 1 到 {n} 个字符',
  },
  patternTimeout: {
    en: 'the pattern took more than {n} ms to match one page of keys',
    zh: '正则表达式匹配一页键的耗时超过 {n} 毫秒',
  },
  simplifyPattern: {
    en: 'Simplify the pattern. Nested repetitions are slow.',
    zh: '请简化正则表达式，嵌套的重复会很慢。',
  },
  searchCancelled: { en: 'the search was cancelled', zh: '搜索已取消' },
  checkCurrentValue: {
    en: 'Check the current value, then try again.',
    zh: '请先查看当前值，然后重试。',
  },
  keyFlapping: {
    en: 'cannot write the key: other clients keep creating and deleting it',
    zh: '无法写入该键：其他客户端在反复创建和删除它',
  },
  emptyKey: { en: 'the key must not be empty', zh: '键不能为空' },
  conflictDeleted: {
    en: 'the key no longer exists; expected revision {expected}',
    zh: '该键已不存在；预期的修订版本为 {expected}',
  },
  conflictExists: {
    en: 'the key already exists, at mod revision {now}',
    zh: '该键已存在，最后修改的修订版本为 {now}',
  },
  conflictModified: {
    en: 'the key was modified at revision {now}; expected revision {expected}',
    zh: '该键已在修订版本 {now} 被修改；预期的修订版本为 {expected}',
  },
  conflictRestored: {
    en: 'the key has a different value at the same mod revision {revision}, so the cluster was restored',
    zh: '该键在同一修订版本 {revision} 下的值不同，说明集群已被恢复',
  },

  // services/keys/files
  emptyFileKey: { en: 'the key is empty', zh: '键为空' },
  keyTooLong: {
    en: 'the key has {n} bytes; the limit is {max}',
    zh: '键有 {n} 字节，上限为 {max}',
  },
  recordExpected: {
    en: 'expected an object with "key" and "value"',
    zh: '此处应为带有 "key" 和 "value" 的对象',
  },
  fieldTwice: {
    en: 'both "{name}" and "{name}Base64" are set',
    zh: '同时设置了 "{name}" 和 "{name}Base64"',
  },
  fieldMissing: { en: 'the field "{name}" is missing', zh: '缺少字段 "{name}"' },
  fieldNotString: {
    en: '"{name}" is not a string; put it in quotes',
    zh: '"{name}" 不是字符串，请加上引号',
  },
  fieldMissingOrNotString: {
    en: '"{name}" is missing or is not a string',
    zh: '"{name}" 缺失或不是字符串',
  },
  fieldNotBase64: { en: '"{name}" is not valid base64', zh: '"{name}" 不是有效的 base64' },
  readingCancelled: { en: 'reading the file was cancelled', zh: '已取消读取文件' },
  invalidJson: { en: 'invalid JSON: {cause}', zh: 'JSON 无效：{cause}' },
  endInsteadOfToken: {
    en: 'expected "{expected}", but the file ends here',
    zh: '此处应为 "{expected}"，但文件已结束',
  },
  unexpectedToken: {
    en: 'expected "{expected}", but found "{found}"',
    zh: '此处应为 "{expected}"，实际为 "{found}"',
  },
  unterminatedValue: {
    en: 'the file ends inside the value that starts here',
    zh: '从此处开始的值尚未结束，文件已结束',
  },
  endInsteadOfValue: {
    en: 'expected a value, but the file ends here',
    zh: '此处应为值，但文件已结束',
  },
  tokenInsteadOfValue: {
    en: 'expected a value, but found "{found}"',
    zh: '此处应为值，实际为 "{found}"',
  },
  keysOnlyFile: {
    en: 'the file lists keys without values; export it again with etcdctl get -w json and without --keys-only, or with raftdeck keys export',
    zh: '文件只有键，没有值；请用 etcdctl get -w json（不加 --keys-only）或 raftdeck keys export 重新导出',
  },
  duplicateKey: { en: 'the key {key} appears in the file twice', zh: '键 {key} 在文件中重复出现' },
  assignmentExpected: { en: 'expected NAME=value', zh: '此处应为 NAME=value' },
  unclosedQuote: { en: 'a quote is not closed', zh: '引号没有闭合' },
  keyExpected: {
    en: 'expected a key; if the previous value has several lines, export it with etcdctl get -w json',
    zh: '此处应为键；如果上一个值有多行，请用 etcdctl get -w json 导出',
  },
  valueMissing: { en: 'the value of this key is missing', zh: '缺少此键的值' },
  tooManyCells: {
    en: 'the row has {n} cells; name two columns "key" and "value" in the first row',
    zh: '该行有 {n} 个单元格；请在第一行将两列命名为 "key" 和 "value"',
  },
  pairExpected: { en: 'expected a key and a value', zh: '此处应为一个键和一个值' },
  mappingExpected: { en: 'expected a mapping or a list of keys', zh: '此处应为映射或键的列表' },
  manifestExpected: {
    en: 'expected a ConfigMap or a Secret, but found the kind "{kind}"',
    zh: '此处应为 ConfigMap 或 Secret，实际类型为 "{kind}"',
  },
  zipFile: {
    en: 'the file is a zip archive or a spreadsheet; extract it, or save the sheet as CSV',
    zh: '该文件是 zip 压缩包或电子表格；请解压，或将工作表另存为 CSV',
  },
  gzipDamaged: { en: 'the compressed file is damaged or truncated', zh: '压缩文件已损坏或不完整' },
  variableCollision: {
    en: 'cannot export {key} as a variable: another key also maps to {name}',
    zh: '无法将 {key} 导出为变量：另一个键也对应 {name}',
  },
  variableNotText: {
    en: 'cannot export {key} as a variable: its value is not text',
    zh: '无法将 {key} 导出为变量：其值不是文本',
  },
  exportFewer: {
    en: 'Export fewer keys, or choose another format.',
    zh: '请减少导出的键，或选择其他格式。',
  },
});
