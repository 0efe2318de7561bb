// Messages about temporary clusters and the failures that can be triggered for clients.
import { defineMessages } from '#base/message.ts';

export const failuresMessage = defineMessages('failures', {
  noLeader: {
    en: 'the cluster has no leader, so the failure cannot be triggered',
    zh: '集群没有领导者，无法触发该故障',
  },
  healFirst: {
    en: 'Start the stopped nodes and heal other faults, then try again.',
    zh: '请启动已停止的节点并恢复其他故障，然后重试。',
  },
  noLease: { en: 'there is no matching lease to expire', zh: '没有可使其过期的匹配租约' },
  noLeaseHint: {
    en: 'Wait until the client holds its lease, and check the prefix.',
    zh: '请等待客户端持有租约，并检查前缀。',
  },
  noWatch: { en: 'there is no open watch that could fall behind', zh: '没有可能落后的活动监听' },
  noWatchHint: {
    en: 'Wait until the client has created its watch.',
    zh: '请等待客户端创建监听。',
  },
  notLocal: {
    en: 'only the leader of a local cluster can be killed',
    zh: '只能终止本地集群的领导者',
  },
  unknownFailure: {
    en: 'unknown failure "{name}"; use one of {names}',
    zh: '未知故障“{name}”；请使用以下之一：{names}',
  },
  badDelay: {
    en: 'the delay must be a whole number of milliseconds from 1 to {max}',
    zh: '延迟必须是 1 到 {max} 之间的整数毫秒数',
  },
  badLease: {
    en: '"{id}" is not a lease ID; give it in hexadecimal, as etcdctl prints it',
    zh: '“{id}”不是租约 ID；请按 etcdctl 的输出使用十六进制',
  },
  badNodeCount: {
    en: 'the number of nodes must be an integer from 1 to {max}',
    zh: '节点数必须是 1 到 {max} 之间的整数',
  },
  stopped: { en: 'the cluster has been stopped', zh: '集群已停止' },
  nodeExited: { en: 'node {name} exited ({cause})', zh: '节点 {name} 已退出（{cause}）' },
  nodeFailed: {
    en: 'node {name} failed at "{call}": {cause}',
    zh: '节点 {name} 执行“{call}”失败：{cause}',
  },
  nodeSilent: {
    en: 'node {name} did not respond to "{call}" within {seconds} s',
    zh: '节点 {name} 未在 {seconds} 秒内响应“{call}”',
  },
  nodeSilentHint: {
    en: 'Call reset(), which restarts a hung node. On a slow machine, raise timeoutMs.',
    zh: '请调用 reset() 重启无响应的节点。在较慢的机器上，请调大 timeoutMs。',
  },
  nodeDown: { en: 'node {name} is down', zh: '节点 {name} 未运行' },
  nodePaused: { en: 'node {name} is paused', zh: '节点 {name} 已暂停' },
  healNodeFirst: { en: 'Heal the node first.', zh: '请先恢复该节点。' },
  unknownNode: {
    en: 'unknown node "{name}"; use one of {names}',
    zh: '未知节点“{name}”；请使用以下之一：{names}',
  },
  noPeers: {
    en: 'a single node has no peers to be isolated from; start three nodes',
    zh: '单个节点没有可隔离的对等节点；请启动三个节点',
  },
  noLeaderAmong: { en: 'the cluster has no leader ({nodes})', zh: '集群没有领导者（{nodes}）' },
  healOrReset: {
    en: 'Heal the cluster, or reset it if its members were changed.',
    zh: '请恢复集群；如果成员已变更，请重置集群。',
  },
  notServing: {
    en: 'these nodes found no leader in time: {names}',
    zh: '以下节点未能及时找到领导者：{names}',
  },
  membersChanged: {
    en: 'the members of the cluster have changed; only a reset restores them',
    zh: '集群成员已变更；只有重置才能恢复',
  },
  notLost: {
    en: 'lost-response has not happened: no write changed a key with the prefix "{prefix}"',
    zh: 'lost-response 尚未发生：没有写入更改前缀为“{prefix}”的键',
  },
  lossCancelled: {
    en: 'lost-response was cancelled before a write changed a key with the prefix "{prefix}"',
    zh: '在有写入更改前缀为“{prefix}”的键之前，lost-response 已被取消',
  },
  nothingArmed: {
    en: 'no failure has been triggered since the last heal or reset',
    zh: '自上次恢复或重置以来未触发任何故障',
  },
  meanwhileLate: {
    en: '"meanwhile" did not finish within five minutes',
    zh: '“meanwhile”未在五分钟内完成',
  },
  unknownOption: {
    en: 'the option "{name}" is ignored; the options are {names}',
    zh: '已忽略选项“{name}”；可用的选项有 {names}',
  },
  takesNoOption: {
    en: 'the option "{name}" is ignored; this failure has no options',
    zh: '已忽略选项“{name}”；该故障没有选项',
  },
  needsObject: { en: '{name} must be an object', zh: '{name} 必须是对象' },
  needsText: { en: '{name} must be a string', zh: '{name} 必须是字符串' },
  needsTexts: { en: '{name} must be an array of strings', zh: '{name} 必须是字符串数组' },
  needsBoolean: { en: '{name} must be true or false', zh: '{name} 必须是 true 或 false' },
  needsPort: {
    en: '{name} must be an integer from 0 to 65535',
    zh: '{name} 必须是 0 到 65535 之间的整数',
  },
  needsMilliseconds: { en: '{name} must be a number of milliseconds', zh: '{name} 必须是毫秒数' },
  needsSeed: {
    en: '{name} must be a path, or an object with non-empty keys whose values are strings or bytes',
    zh: '{name} 必须是路径，或是键非空且值为字符串或字节的对象',
  },
  portsTooHigh: {
    en: 'the port is too high for {nodes} nodes',
    zh: '端口号过大，无法容纳 {nodes} 个节点',
  },
  portInUse: {
    en: 'another program is using port {port} of {host}',
    zh: '其他程序正在使用 {host} 的端口 {port}',
  },
  portUnusable: { en: 'cannot listen on port {port}: {cause}', zh: '无法监听端口 {port}：{cause}' },
  portHint: {
    en: 'Stop the program that uses the port, or choose another port.',
    zh: '请停止占用该端口的程序，或选择其他端口。',
  },
  flagPort: {
    en: 'a test cluster sets {flag} itself; use --port and --client-host, or the options "port" and "clientHost"',
    zh: '测试集群会自行设置 {flag}；请使用 --port 和 --client-host，或选项“port”和“clientHost”',
  },
  flagOwn: {
    en: '{flag} cannot be used, because a test cluster manages its nodes, their data and their peers itself',
    zh: '不能使用 {flag}，因为测试集群自行管理节点、数据和对等连接',
  },
  flagManaged: {
    en: {
      one: '{flag} conflicts with the way a test cluster starts, fails and resets its nodes; remove it',
      other:
        '{flag} conflict with the way a test cluster starts, fails and resets its nodes; remove them',
    },
    zh: '{flag} 与测试集群启动节点、注入故障和重置的方式冲突；请移除它',
  },
  flagTls: {
    en: {
      one: '{flag} has no effect without TLS; add --tls or the option "tls"',
      other: '{flag} have no effect without TLS; add --tls or the option "tls"',
    },
    zh: '未启用 TLS 时 {flag} 无效；请添加 --tls 或选项“tls”',
  },
  flagPeerTls: {
    en: {
      one: '{flag} has no effect, because the peers of a test cluster do not use TLS',
      other: '{flag} have no effect, because the peers of a test cluster do not use TLS',
    },
    zh: '{flag} 无效，因为测试集群的对等连接不使用 TLS',
  },
  flagShared: {
    en: '{flag} would give every node the same address; use it with one node only',
    zh: '{flag} 会让所有节点使用同一地址；只能用于单节点',
  },
  flagUnknown: {
    en: 'the nodes do not know {flag}; see raftdeck node --help',
    zh: '节点无法识别 {flag}；请查看 raftdeck node --help',
  },
  flagSeed: { en: '{flag} cannot be combined with a seed', zh: '{flag} 不能与初始数据同时使用' },
  flagIgnored: { en: '{flag} has no effect: {reason}', zh: '{flag} 无效：{reason}' },
  badVariable: {
    en: '"{entry}" is not a variable; write NAME or NAME=TEMPLATE',
    zh: '“{entry}”不是变量；请写成 NAME 或 NAME=TEMPLATE',
  },
  badPlaceholder: {
    en: '{placeholder} in the variable {name} has no value; this cluster has {known}',
    zh: '变量 {name} 中的 {placeholder} 没有值；此集群提供 {known}',
  },
  requestsDropped: {
    en: 'some requests were dropped, because there were too many',
    zh: '请求过多，部分请求已被丢弃',
  },
  ownedByTest: {
    en: '{name} is a test cluster, which exists for as long as the process that started it',
    zh: '{name} 是测试集群，其存续时间取决于启动它的进程',
  },
  clientUntold: {
    en: 'Raftdeck could not notify {names} that the pause no longer protects its lease. Restart that program, or it may act on a lost lease for hours.',
    zh: 'Raftdeck 无法通知 {names} 其租约已不再受暂停保护。请重启该程序，否则它可能在数小时内继续使用已失效的租约。',
  },
  clientsUntold: {
    en: 'Raftdeck could not notify {names} that the pause no longer protects their leases. Restart those programs, or they may act on lost leases for hours.',
    zh: 'Raftdeck 无法通知 {names} 其租约已不再受暂停保护。请重启这些程序，否则它们可能在数小时内继续使用已失效的租约。',
  },
  seedInvalid: {
    en: 'cannot use {path} as a seed: line {line}: {cause}',
    zh: '无法将 {path} 用作初始数据：第 {line} 行：{cause}',
  },
  seedInvalidHint: {
    en: 'Correct the file, or choose its format: Format in the window, --seed-format, or seedFormat.',
    zh: '请更正该文件，或指定其格式：窗口中的“格式”、--seed-format 或 seedFormat。',
  },
  seedEncodingHint: {
    en: 'Save the file as UTF-8, or choose its encoding, such as windows-1252, gb18030 or utf-16le: Encoding in the window, --seed-encoding, or seedEncoding.',
    zh: '请将文件另存为 UTF-8，或指定其编码（如 gb18030、windows-1252 或 utf-16le）：窗口中的“编码”、--seed-encoding 或 seedEncoding。',
  },
  seedAmbiguous: {
    en: 'the format of {path} is ambiguous',
    zh: '{path} 的格式不明确',
  },
  seedReadingsHint: {
    en: 'Choose a reading with its option, with Format in the window, or with seedFormat:\n{readings}',
    zh: '请用对应的选项、窗口中的“格式”，或用 seedFormat 选择一种读取方式：\n{readings}',
  },
  seedEncodingUnknown: {
    en: 'unknown seed encoding "{name}"; use one of {encodings}',
    zh: '未知的初始数据编码“{name}”，请使用以下之一：{encodings}',
  },
  seedFormatHint: {
    en: 'Set --seed-format or seedFormat to one of {formats}.',
    zh: '请将 --seed-format 或 seedFormat 设为以下之一：{formats}。',
  },
  seedFormatUnknown: { en: 'unknown seed format "{name}"', zh: '未知的初始数据格式“{name}”' },
});
