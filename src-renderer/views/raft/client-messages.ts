import type { Messages, Translation } from '#lib/i18n/catalogue.ts';

/** Messages of the fault lab's Clients tab. */
const en = {
  tab: 'Clients',
  note: 'Connect your application to this cluster, then trigger a failure that it will meet in production.',
  failure: 'Failure',
  prefix: 'Key prefix',
  prefixAll: 'All keys',
  effect: 'What happens',
  remedy: 'A correct client',
  trigger: 'Trigger failure',
  triggering: 'Triggering…',
  failed: 'Could not trigger the failure: {error}',

  'leader-dies': 'The leader dies',
  'leader-dies_effect':
    'The leader is killed, and calls fail or wait until the election ends. It restarts automatically only if the other nodes have no quorum.',
  'leader-dies_remedy': 'Knows every endpoint, sets deadlines, and retries on another node.',
  'leader-dies_done': 'Killed the leader, {leader}',

  'lost-response': 'A write is applied, but its response is lost',
  'lost-response_effect':
    'The next write is applied, but its call fails with UNAVAILABLE. This happens once, also to a write from this app.',
  'lost-response_remedy':
    'Treats the outcome as unknown, and retries only with a transaction that cannot apply twice.',
  'lost-response_done': 'The next write will lose its response',

  'connections-cut': 'All connections are cut',
  'connections-cut_effect':
    'Every node closes its client connections, which ends all watches and keep-alive streams. New connections are accepted.',
  'connections-cut_remedy':
    'Reconnects, and resumes each watch after the last revision that it received.',
  'connections-cut_done': { one: 'Cut {n} connection', other: 'Cut {n} connections' },

  'lease-expires': 'A lease expires under its holder',
  'lease-expires_effect':
    'The leases expire immediately, even while they are kept alive. Their keys and locks are deleted.',
  'lease-expires_remedy':
    'Makes each write conditional on its lock key, and acquires the lock again with a new lease.',
  'lease-expires_done': { one: 'Expired {n} lease', other: 'Expired {n} leases' },

  'watch-compacted': 'A watch falls behind a compaction',
  'watch-compacted_effect':
    'Every open watch misses two revisions and is cancelled. The compaction permanently deletes the history of all keys.',
  'watch-compacted_remedy':
    'Reads the keys again, replaces its cache, and watches from the revision after that read.',
  'watch-compacted_done': { one: '{n} watch fell behind', other: '{n} watches fell behind' },

  slow: 'Responses are slow',
  slow_effect:
    'Calls on keys, leases and locks are applied, but their responses arrive ten seconds late until you heal the cluster, also in this app.',
  slow_remedy: 'Gives each call a deadline, and treats a write that timed out as unknown.',
  slow_done: { one: '{n} node responds slowly', other: '{n} nodes respond slowly' },
} as const;

const zh: Translation<typeof en> = {
  tab: '客户端',
  note: '将你的应用连接到此集群，然后触发它在生产环境中会遇到的故障。',
  failure: '故障',
  prefix: '键前缀',
  prefixAll: '所有键',
  effect: '会发生什么',
  remedy: '正确的客户端',
  trigger: '触发故障',
  triggering: '正在触发…',
  failed: '无法触发故障：{error}',

  'leader-dies': '领导者崩溃',
  'leader-dies_effect':
    '领导者被终止，选举结束前调用会失败或等待。仅当其他节点不足法定人数时，它才会自动重启。',
  'leader-dies_remedy': '知道所有端点，设置截止时间，并在其他节点上重试。',
  'leader-dies_done': '已终止领导者 {leader}',

  'lost-response': '写入已应用，但响应丢失',
  'lost-response_effect':
    '下一次写入会被应用，但其调用以 UNAVAILABLE 失败。只发生一次，本应用的写入也不例外。',
  'lost-response_remedy': '将结果视为未知，只用不会重复应用的事务重试。',
  'lost-response_done': '下一次写入将丢失响应',

  'connections-cut': '所有连接被切断',
  'connections-cut_effect':
    '每个节点关闭其客户端连接，所有监听和续约流随之结束。新连接仍会被接受。',
  'connections-cut_remedy': '重新连接，并从最后收到的修订版本之后恢复每个监听。',
  'connections-cut_done': '已切断 {n} 个连接',

  'lease-expires': '租约在持有期间过期',
  'lease-expires_effect': '租约立即过期，即使仍在续约。其键和锁会被删除。',
  'lease-expires_remedy': '让每次写入都以其锁键为条件，并用新租约重新获取锁。',
  'lease-expires_done': '已使 {n} 个租约过期',

  'watch-compacted': '监听落后于压缩',
  'watch-compacted_effect':
    '每个活动监听都会错过两个修订版本并被取消。压缩会永久删除所有键的历史。',
  'watch-compacted_remedy': '重新读取键，替换其缓存，并从该次读取之后的修订版本开始监听。',
  'watch-compacted_done': '{n} 个监听已落后',

  slow: '响应变慢',
  slow_effect:
    '对键、租约和锁的调用会被应用，但在你恢复集群之前，响应会延迟十秒，本应用的调用也是如此。',
  slow_remedy: '为每次调用设置截止时间，并将超时的写入视为结果未知。',
  slow_done: '{n} 个节点的响应已变慢',
};

export const clientMessages: Messages<typeof en> = { en, zh };
