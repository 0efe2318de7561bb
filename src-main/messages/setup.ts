/** Messages about the flags, the port, the seed and the reset of a local cluster. */
import { defineMessages, type Text } from '#base/message.ts';

export const setupMessage = defineMessages('setup', {
  notAFlag: {
    en: '"{flag}" is not a flag; write NAME or NAME=VALUE',
    zh: '“{flag}”不是参数；请写成 NAME 或 NAME=VALUE',
  },
  flagAddress: {
    en: 'a local cluster sets {flag} itself; choose its addresses with --port and --client-host',
    zh: '本地集群会自行设置 {flag}；请用 --port 和 --client-host 指定地址',
  },
  flagListener: {
    en: '{flag} cannot be used, because all nodes would get the same address; use the client port for /metrics and /health',
    zh: '不能使用 {flag}，因为所有节点会得到同一个地址；请通过客户端端口访问 /metrics 和 /health',
  },
  relativePath: {
    en: '{flag} has the relative path {path}, which a later start may not find; give the full path',
    zh: '{flag} 使用了相对路径 {path}，以后启动时可能找不到；请提供完整路径',
  },
  flagTls: {
    en: '{flag} cannot be used, because a local cluster generates its own certificates; enable them with --tls or "clusters secure"',
    zh: '不能使用 {flag}，因为本地集群自行生成证书；请用 --tls 或“clusters secure”启用',
  },
  flagWithTls: {
    en: '{flag} cannot be used, because a local cluster with TLS generates its own certificates, and requires one from every client; give your clients the generated ones instead',
    zh: '不能使用 {flag}，因为启用 TLS 的本地集群自行生成证书，并要求每个客户端提供证书；请改为让客户端使用生成的证书',
  },
  flagManaged: {
    en: {
      one: '{flag} cannot be used, because a local cluster manages its members, data and logs itself; remove it',
      other:
        '{flag} cannot be used, because a local cluster manages its members, data and logs itself; remove them',
    },
    zh: '不能使用 {flag}，因为本地集群自行管理成员、数据和日志；请移除此类参数',
  },
  refusals: {
    en: '{earlier}. {last}',
    zh: '{earlier}. {last}',
  },
  flagsDropped: {
    en: 'a local cluster manages its members, certificates and logs itself',
    zh: '本地集群自行管理成员、证书和日志',
  },
  badQuota: {
    en: '--quota-backend-bytes must be a number of bytes, not "{value}"',
    zh: '--quota-backend-bytes 必须是字节数，而不是“{value}”',
  },
  badMode: {
    en: '--auto-compaction-mode must be periodic or revision, not "{value}"',
    zh: '--auto-compaction-mode 必须是 periodic 或 revision，而不是“{value}”',
  },
  modeAlone: {
    en: '--auto-compaction-mode and --auto-compaction-retention must be given together',
    zh: '--auto-compaction-mode 和 --auto-compaction-retention 必须同时指定',
  },
  flagsRejected: {
    en: 'a node cannot start with these flags: {cause}',
    zh: '节点无法使用这些参数启动：{cause}',
  },
  seedRejected: {
    en: 'cannot load {path}: {cause}',
    zh: '无法加载 {path}：{cause}',
  },
  seedKeys: {
    en: { one: 'The seed has {n} key.', other: 'The seed has {n} keys.' },
    zh: '初始数据包含 {n} 个键。',
  },
  seedEmpty: {
    en: 'the file contains no keys, so the cluster is empty.',
    zh: '文件中没有键，因此集群为空。',
  },
  seedLeased: {
    en: {
      one: 'Skipped {n} key that had a lease. To write it, import the file with --include-leased.',
      other:
        'Skipped {n} keys that had a lease. To write them, import the file with --include-leased.',
    },
    zh: '已跳过 {n} 个原本带有租约的键。如需写入，请使用 --include-leased 导入该文件。',
  },
  seedAndSnapshot: {
    en: 'a restore takes its data from the snapshot, so it cannot also have a seed',
    zh: '恢复的数据来自快照，因此不能再指定初始数据',
  },
  seedOnDatabase: {
    en: 'a cluster on a database cannot be seeded or reset, because other nodes may share its keys; use "keys import" and "keys delete"',
    zh: '数据库上的集群不能加载初始数据或重置，因为其他节点可能共用这些键；请使用“keys import”和“keys delete”',
  },
  noLeader: {
    en: 'the node did not elect itself in time',
    zh: '节点未能及时选举自己为领导者',
  },
  portRunning: {
    en: 'port {port} is in use by the cluster {id}',
    zh: '端口 {port} 正被集群 {id} 使用',
  },
  portRunningHint: {
    en: 'Stop {id} first, or choose another port.',
    zh: '请先停止 {id}，或选择其他端口。',
  },
  portTooHigh: {
    en: 'the other nodes need the ports that follow; choose a port up to {port}',
    zh: '其他节点需要使用后续端口；请选择不大于 {port} 的端口',
  },
  ownPeerPort: {
    en: 'the nodes of this cluster use port {port} for each other; choose another port',
    zh: '此集群的节点之间使用端口 {port} 通信；请选择其他端口',
  },
  peersMoveLaterHint: {
    en: 'Stop that process, and start this cluster once. It then moves to other peer ports, and both can run together.',
    zh: '请停止该进程，然后启动一次此集群。集群会改用其他对等端口，之后两者即可同时运行。',
  },
  peersNotMoved: {
    en: 'the nodes keep their peer ports: {cause}. The next start tries again. If authentication is enabled, run "etcdctl auth disable" first.',
    zh: '节点保留原有的对等端口：{cause}。下次启动时会重试。如果已启用身份认证，请先运行“etcdctl auth disable”。',
  },
  peersNotMovedHint: {
    en: 'The peer ports cannot move: {cause}. Stop that process, or run "etcdctl auth disable" before the next start.',
    zh: '无法更改对等端口：{cause}。请停止该进程，或在下次启动前运行“etcdctl auth disable”。',
  },
  peersNotRegistered: {
    en: 'the nodes have moved to other peer ports, but the member list still has the old ones: {cause}. Before you add a member, correct it with "etcdctl member update".',
    zh: '节点已改用其他对等端口，但成员列表中仍有旧端口：{cause}。添加成员前，请用“etcdctl member update”更正。',
  },
  revisionUnreadable: {
    en: '{file} does not contain a revision; delete it, and restart the clients that watch keys',
    zh: '{file} 中没有有效的修订版本；请删除该文件，并重启正在监听键的客户端',
  },
  plainResetHint: {
    en: 'To reset without raising the revision, add --no-raise-revision or clear that option in the dialog. Then restart the clients that watch keys.',
    zh: '如需在不提高修订版本的情况下重置，请加上 --no-raise-revision 或在对话框中取消该选项，然后重启监听键的客户端。',
  },
  busy: {
    en: 'another change of this cluster is not complete; start the cluster if it is stopped, and try again shortly',
    zh: '此集群的另一项更改尚未完成；如果集群已停止请先启动，稍后重试',
  },
  notPrepared: {
    en: 'the cluster keeps its data and settings, because the change failed: {cause}',
    zh: '更改失败，集群保留原有的数据和设置：{cause}',
  },
  rolledBack: {
    en: 'the change was undone, because a node did not start: {cause}',
    zh: '有节点未能启动，更改已撤销：{cause}',
  },
});

/** Returns the reasons as sentences, each of which can still be translated. There must be at least one. */
export function allRefusals(reasons: readonly Text[]): Text {
  return reasons.reduce((earlier, last) => setupMessage('refusals', { earlier, last }));
}

/** Returns each reason once, with all the flags that it applies to as one list. */
export function flagsByReason<Reason>(
  flags: readonly (readonly [name: string, reason: Reason])[],
): { reason: Reason; flag: string; n: number }[] {
  return [...new Set(flags.map(([, reason]) => reason))].map((reason) => {
    const names = flags.filter(([, own]) => own === reason).map(([name]) => `--${name}`);
    const distinct = [...new Set(names)];
    return { reason, flag: distinct.join(', '), n: distinct.length };
  });
}
