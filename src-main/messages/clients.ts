// Messages of the request inspector: results, their reasons, and nodes that cannot record.
import { defineMessages } from '#base/message.ts';

export const clientsMessage = defineMessages('clients', {
  ok: { en: 'OK', zh: '成功' },
  false: { en: 'Comparison false', zh: '比较不成立' },
  opened: { en: 'Opened', zh: '已打开' },
  closed: { en: 'Stream closed', zh: '流已关闭' },
  cancelled: { en: 'Cancelled', zh: '已取消' },
  expired: { en: 'Expired', zh: '已过期' },
  noLease: { en: 'No such lease', zh: '租约不存在' },
  oneKey: { en: '1 key', zh: '1 个键' },
  keys: { en: '{n} keys', zh: '{n} 个键' },
  deleted: { en: '{n} deleted', zh: '已删除 {n} 个' },
  ttl: { en: 'TTL {n} s', zh: 'TTL {n} 秒' },
  put: { en: 'put', zh: '写入' },
  delete: { en: 'delete', zh: '删除' },
  get: { en: 'get', zh: '读取' },
  watch: { en: 'watch', zh: '监听' },
  unwatch: { en: 'end watch', zh: '结束监听' },
  withLease: { en: 'with lease', zh: '带租约' },
  noKey: { en: 'not found', zh: '不存在' },
  noOperation: { en: '(no operation ran)', zh: '（未执行任何操作）' },
  progressRequest: { en: 'progress request', zh: '进度请求' },
  moreEffects: { en: 'and {n} more', zh: '及另外 {n} 项' },
  unknownEffects: { en: 'and perhaps more than was recorded', zh: '可能还有未记录的操作' },
  falseComparison: {
    en: 'Comparison {position} was false: it expected {target} {operator} {expected} for {key}, but the actual {target} was {actual}.',
    zh: '第 {position} 个比较不成立：期望 {key} 的 {target} {operator} {expected}，但实际的 {target} 为 {actual}。',
  },
  falseNoKey: {
    en: 'Comparison {position} was false: it expected {target} {operator} {expected} for {key}, but no such key existed.',
    zh: '第 {position} 个比较不成立：期望 {key} 的 {target} {operator} {expected}，但该键不存在。',
  },
  largeValue: { en: '(a value over 16 KiB)', zh: '（超过 16 KiB 的值）' },
  maskedValue: { en: '(a masked value)', zh: '（已遮蔽的值）' },
  needsRoot: { en: 'The user lacks the root role.', zh: '该用户没有 root 角色。' },
  needsRead: {
    en: 'The user lacks read permission on {keys}.',
    zh: '该用户没有 {keys} 的读权限。',
  },
  needsWrite: {
    en: 'The user lacks write permission on {keys}.',
    zh: '该用户没有 {keys} 的写权限。',
  },
  neverRenewed: {
    en: 'The lease was never renewed. It was granted {seconds} s earlier with a TTL of {ttl} s. Keys deleted: {keyCount}.',
    zh: '该租约从未续约。它在 {seconds} 秒前授予，TTL 为 {ttl} 秒。已删除的键：{keyCount} 个。',
  },
  lastRenewed: {
    en: 'The lease was last renewed {seconds} s earlier, and its TTL was {ttl} s. Keys deleted: {keyCount}.',
    zh: '该租约最后一次续约在 {seconds} 秒前，TTL 为 {ttl} 秒。已删除的键：{keyCount} 个。',
  },
  notRenewedSinceElection: {
    en: 'The lease was not renewed after the leader election {seconds} s earlier, and its TTL was {ttl} s. Keys deleted: {keyCount}.',
    zh: '该租约在 {seconds} 秒前的领导者选举之后未再续约，TTL 为 {ttl} 秒。已删除的键：{keyCount} 个。',
  },
  lastGrantedOrRenewed: {
    en: 'The lease was granted or last renewed {seconds} s earlier, and its TTL was {ttl} s. Keys deleted: {keyCount}.',
    zh: '该租约的授予或最后一次续约在 {seconds} 秒前，TTL 为 {ttl} 秒。已删除的键：{keyCount} 个。',
  },
  expiryInjected: {
    en: 'An injected failure expired the lease, whose TTL was {ttl} s. Keys deleted: {keyCount}.',
    zh: '注入的故障使该租约过期，其 TTL 为 {ttl} 秒。已删除的键：{keyCount} 个。',
  },
  expiryAbandoned: {
    en: 'The lease’s holder exited while expiry was paused, so the lease was revoked. Its TTL was {ttl} s. Keys deleted: {keyCount}.',
    zh: '该租约的持有方在暂停过期期间退出，因此租约已被撤销，其 TTL 为 {ttl} 秒。已删除的键：{keyCount} 个。',
  },
  appliedButLost: { en: 'Applied, response lost', zh: '已生效，响应丢失' },
  responseLost: {
    en: 'The write was applied at revision {revision}. An injected failure then replaced its response with an error.',
    zh: '该写入已在修订版本 {revision} 生效，随后注入的故障将其响应替换为错误。',
  },
  testInjected: { en: 'The test injected the failure {action}.', zh: '测试注入了故障 {action}。' },
  testInjectedOn: {
    en: 'The test injected the failure {action} on node {node}.',
    zh: '测试在节点 {node} 上注入了故障 {action}。',
  },
  testHealed: { en: 'The test healed the cluster.', zh: '测试修复了集群。' },
  testHealedNode: { en: 'The test healed node {node}.', zh: '测试修复了节点 {node}。' },
  testReset: {
    en: 'The test reset the cluster to its seed.',
    zh: '测试将集群重置为其初始数据。',
  },
  loopbackOnly: {
    en: 'node {name} reports its clients and requests only on 127.0.0.1',
    zh: '节点 {name} 仅在 127.0.0.1 上报告其客户端和请求',
  },
  loopbackOnlyHint: {
    en: 'Connect to 127.0.0.1 on the machine that runs the cluster, instead of its client host.',
    zh: '请在运行该集群的机器上连接 127.0.0.1，而不是其客户端主机地址。',
  },
  noRecorder: {
    en: 'member {name} is not a Raftdeck node, so it cannot report its clients and requests',
    zh: '成员 {name} 不是 Raftdeck 节点，无法报告其客户端和请求',
  },
  noRecorderHint: {
    en: 'Run your client against a local cluster of Raftdeck nodes.',
    zh: '请让客户端连接由 Raftdeck 节点组成的本地集群。',
  },
  rootOnly: {
    en: 'only a user with the root role may see clients and their requests',
    zh: '只有拥有 root 角色的用户才能查看客户端及其请求',
  },
  rootOnlyHint: { en: 'Log in as such a user.', zh: '请以这样的用户登录。' },
  nodeFailed: {
    en: 'the clients and requests of node {name} are missing: {cause}',
    zh: '缺少节点 {name} 的客户端和请求：{cause}',
  },
  notRoutable: { en: 'it has no reachable address', zh: '它没有可访问的地址' },
});
