/** The texts of a plan's notices. They hold both before and after the run. */
const en = {
  replaces: {
    one: 'This overwrites {n} key at the destination.',
    other: 'This overwrites {n} keys at the destination.',
  },
  deletesCreated: {
    one: 'This deletes {n} key that these revisions created.',
    other: 'This deletes {n} keys that these revisions created.',
  },
  occupied: {
    one: 'This skips {n} key whose destination exists.',
    other: 'This skips {n} keys whose destinations exist.',
  },
  outdated: {
    one: 'This skips {n} key that was written since the search, and may no longer match.',
    other: 'This skips {n} keys that were written since the search, and may no longer match.',
  },
  changedAgain: {
    one: 'This skips {n} key with a later change.',
    other: 'This skips {n} keys with a later change.',
  },
  notUndone: {
    one: 'This skips {n} key with a later change or an expired lease.',
    other: 'This skips {n} keys with a later change or an expired lease.',
  },
  overwritesLater: {
    one: 'This overwrites a later change of {n} key.',
    other: 'This overwrites a later change of {n} keys.',
  },
  partial: {
    one: '{n} key is only partly reverted, because of a change between the selected ones.',
    other: '{n} keys are only partly reverted, because of changes between the selected ones.',
  },
  unchecked: {
    one: 'Raftdeck could not check whether {n} key was deleted again on purpose, because the later history is too large or cannot be read.',
    other:
      'Raftdeck could not check whether {n} keys were deleted again on purpose, because the later history is too large or cannot be read.',
  },
  uncertain: {
    one: 'A response was lost, so up to {n} more key may change.',
    other: 'A response was lost, so up to {n} more keys may change.',
  },
  outside: {
    one: 'This skips {n} key of the file outside the prefix.',
    other: 'This skips {n} keys of the file outside the prefix.',
  },
  missing: { one: 'Not found: {n} key.', other: 'Not found: {n} keys.' },
  unwritable: {
    one: 'This user may not write {n} key. Ask an administrator to revert it.',
    other: 'This user may not write {n} keys. Ask an administrator to revert them.',
  },
  skipsTerminating: {
    one: 'This skips {n} key that Kubernetes had marked for deletion. Export it as a manifest instead.',
    other:
      'This skips {n} keys that Kubernetes had marked for deletion. Export them as manifests instead.',
  },
  writesTerminating: {
    one: '{n} Kubernetes object is marked for deletion, and will be deleted again with any contents.',
    other:
      '{n} Kubernetes objects are marked for deletion, and will be deleted again with any contents.',
  },
  maybeTerminating: {
    one: '{n} Kubernetes object is encrypted, and may be marked for deletion. Exporting it as a manifest is safer.',
    other:
      '{n} Kubernetes objects are encrypted, and may be marked for deletion. Exporting them as manifests is safer.',
  },
  same: { one: 'No change is needed for {n} key.', other: 'No change is needed for {n} keys.' },
  keepsLease: { one: '{n} key keeps its lease.', other: '{n} keys keep their leases.' },
  leavesLease: {
    one: '{n} key leaves its current lease.',
    other: '{n} keys leave their current leases.',
  },
  leaseStays: {
    one: '{n} key has a lease, which is not revoked.',
    other: '{n} keys have leases, which are not revoked.',
  },
  withheld: {
    one: 'This skips {n} key with a lease.',
    other: 'This skips {n} keys with a lease.',
  },
  permanent: {
    one: '{n} key does not get its lease back, and will never expire.',
    other: '{n} keys do not get their leases back, and will never expire.',
  },
} as const;

const zh: Record<keyof typeof en, string> = {
  replaces: '将覆盖目标位置的 {n} 个键。',
  deletesCreated: '将删除这些修订版本创建的 {n} 个键。',
  occupied: '跳过目标键已存在的 {n} 个键。',
  outdated: '跳过搜索之后被写入、可能已不再匹配的 {n} 个键。',
  changedAgain: '跳过之后又被更改的 {n} 个键。',
  notUndone: '跳过之后又被更改或租约已过期的 {n} 个键。',
  overwritesLater: '将覆盖 {n} 个键之后的更改。',
  partial: '{n} 个键只被部分还原，因为所选更改之间还有其他更改。',
  unchecked: 'Raftdeck 无法检查 {n} 个键之后是否被有意再次删除，因为之后的历史过大或无法读取。',
  uncertain: '有响应丢失，因此最多还有 {n} 个键可能被更改。',
  outside: '跳过文件中不在该前缀下的 {n} 个键。',
  missing: '未找到 {n} 个键。',
  unwritable: '该用户无权写入 {n} 个键。请让管理员还原它们。',
  skipsTerminating: '跳过已被 Kubernetes 标记为删除的 {n} 个键。请改为导出清单。',
  writesTerminating: '{n} 个 Kubernetes 对象已被标记为删除，将连同其内容被再次删除。',
  maybeTerminating: '{n} 个 Kubernetes 对象已加密，可能已被标记为删除。导出为清单更安全。',
  same: '{n} 个键无需更改。',
  keepsLease: '{n} 个键保留其租约。',
  leavesLease: '{n} 个键将脱离当前租约。',
  leaseStays: '{n} 个键带有租约，租约本身不会被撤销。',
  withheld: '跳过带有租约的 {n} 个键。',
  permanent: '{n} 个键无法恢复其租约，将永不过期。',
};

export const planNoticeMessages = { en, zh };
