// Messages about what a user's role forbids.
import { defineMessages } from '#base/message.ts';

export const usersMessage = defineMessages('users', {
  forbiddenKeys: {
    en: {
      one: 'permission denied: {user} may not change {n} key: {keys}',
      other: 'permission denied: {user} may not change {n} keys: {keys}',
    },
    zh: '权限不足：{user} 无权更改 {n} 个键：{keys}',
  },
  forbiddenLease: {
    en: '{user} may not attach a key to the lease of {key}, because it holds keys that this user may not write; nothing was changed',
    zh: '{user} 无权将键绑定到 {key} 的租约，因为该租约包含此用户无权写入的键；未更改任何内容',
  },
  forbiddenLeaseHint: {
    en: 'Detach the key from its lease first, or ask an administrator to move it.',
    zh: '请先解除该键与租约的绑定，或让管理员移动它。',
  },
  forbiddenKeysHint: {
    en: 'Nothing was written. Leave the forbidden keys out, or ask an administrator for read and write permission on them.',
    zh: '未写入任何内容。请排除这些键，或向管理员申请它们的读写权限。',
  },
  reclaimNeedsRoot: {
    en: 'permission denied: only root may defragment, so nothing was changed',
    zh: '权限不足：只有 root 可以整理碎片，因此未做任何更改',
  },
  unknownName: {
    en: 'the cluster has no user named {name}, so a login is required',
    zh: '集群中没有名为 {name} 的用户，因此需要登录',
  },
  useRoot: { en: 'Log in as a user with the root role.', zh: '请以具有 root 角色的用户登录。' },
  tooManyRanges: {
    en: 'this user can read {n} separate ranges, and one watch can cover only {max}; watch a prefix instead',
    zh: '该用户可读取 {n} 个不相连的范围，而一个监听最多覆盖 {max} 个；请改为监听某个前缀',
  },
  cannotOrder: {
    en: 'the server reports no progress, so the events of several prefixes cannot be ordered; watch each prefix separately',
    zh: '服务器不报告进度，因此无法对多个前缀的事件排序；请分别监听每个前缀',
  },
});
