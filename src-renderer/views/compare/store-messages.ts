// The texts for comparing with ZooKeeper or Consul, and for copying from them.
import type { Messages } from '#lib/i18n/catalogue.ts';

const en = {
  checking: 'Checking what cannot be copied…',
  obstacles: 'What cannot be carried over',
  noObstacles: 'No obstacle was found in the source’s keys.',
  consulHides: 'Consul hides the keys that your token may not read.',
  unreadable: { one: '{n} unreadable subtree', other: '{n} unreadable subtrees' },
  unreadableText: 'Not copied. Connect with a login or token that may read them.',
  oversized: { one: '{n} oversized value', other: '{n} oversized values' },
  oversizedText: 'Skipped, unless etcd’s --max-request-bytes is above its default of 1.5 MiB.',
  ephemeral: { one: '{n} ephemeral node', other: '{n} ephemeral nodes' },
  ephemeralText: 'Left out by default. Their owners must create them again, with an etcd lease.',
  session: { one: '{n} key held by a session', other: '{n} keys held by a session' },
  sessionText: 'Left out by default. Their owners must acquire them again, with an etcd lease.',
  sequential: { one: '{n} sequential node', other: '{n} sequential nodes' },
  sequentialText:
    'Their names are kept. etcd has no counter, so clients must name new keys differently.',
  acl: { one: '{n} node with an ACL', other: '{n} nodes with an ACL' },
  aclText: 'Copied without the ACL. Protect them with etcd roles.',
  flags: { one: '{n} key with flags', other: '{n} keys with flags' },
  flagsText: 'Copied without the flags.',
} as const;

export const obstacleMessages: Messages<typeof en> = {
  en,
  zh: {
    checking: '正在检查无法复制的内容…',
    obstacles: '无法迁移的内容',
    noObstacles: '未在源端的键中发现障碍。',
    consulHides: 'Consul 会隐藏你的令牌无权读取的键。',
    unreadable: '{n} 个无法读取的子树',
    unreadableText: '不会复制。请使用有读取权限的登录名或令牌连接。',
    oversized: '{n} 个过大的值',
    oversizedText: '将被跳过，除非 etcd 的 --max-request-bytes 高于默认的 1.5 MiB。',
    ephemeral: '{n} 个临时节点',
    ephemeralText: '默认不复制。其所有者须使用 etcd 租约重新创建。',
    session: '{n} 个被会话持有的键',
    sessionText: '默认不复制。其所有者须使用 etcd 租约重新获取。',
    sequential: '{n} 个顺序节点',
    sequentialText: '名称保持不变。etcd 没有计数器，客户端须改用其他方式为新键命名。',
    acl: '{n} 个带 ACL 的节点',
    aclText: '复制时不含 ACL。请使用 etcd 角色保护它们。',
    flags: '{n} 个带标志的键',
    flagsText: '复制时不含标志。',
  },
};
