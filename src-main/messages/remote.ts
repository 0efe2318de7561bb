// Messages of the etcd client.
import { defineMessages } from '#base/message.ts';

export const remoteMessage = defineMessages('remote', {
  // kine
  kineReadOnly: {
    en: '{name} is kine, which Raftdeck opens read-only',
    zh: '{name} 是 kine，Raftdeck 以只读方式打开它',
  },
  kineReadOnlyHint: {
    en: 'Change Kubernetes objects with kubectl, or copy the keys to an etcd cluster.',
    zh: '请使用 kubectl 修改 Kubernetes 对象，或将键复制到 etcd 集群。',
  },
  kineLacks: {
    en: '{name} is kine, which lacks this feature of etcd',
    zh: '{name} 是 kine，不具备 etcd 的此项功能',
  },
  kineLacksCall: {
    en: '{endpoint} is kine, which does not support {method}',
    zh: '{endpoint} 是 kine，不支持 {method}',
  },
  kineLacksHint: {
    en: 'Its keys can be read, watched, compared, exported and copied to etcd.',
    zh: '可以读取、监听、比较和导出它的键，也可以将键复制到 etcd。',
  },
  kineNoLogin: {
    en: 'authentication is not enabled, because kine has no users',
    zh: '未启用身份验证，因为 kine 没有用户',
  },
  kineTooOld: {
    en: '{endpoint} is an old version of kine, which cannot list its keys completely',
    zh: '{endpoint} 是旧版 kine，无法完整列出其键',
  },
  kineTooOldHint: {
    en: 'Upgrade to kine 0.16.3 or later, or to a k3s that includes it.',
    zh: '请升级到 kine 0.16.3 或更高版本，或包含该版本的 k3s。',
  },
  kineOrder: {
    en: 'the database of kine at {endpoint} does not sort keys by their bytes, so a list could be incomplete',
    zh: '{endpoint} 处 kine 的数据库不按字节对键排序，列表可能不完整',
  },
  // Errors from etcd
  compacted: { en: 'this revision has been compacted', zh: '该修订版本已被压缩' },
  compactedHint: { en: 'Read the current revision instead.', zh: '请改为读取当前修订版本。' },
  futureRevision: { en: 'this revision does not exist yet', zh: '该修订版本尚不存在' },
  noSpace: {
    en: 'the database has reached its quota: the cluster rejects writes',
    zh: '数据库已达到配额：集群拒绝写入',
  },
  noSpaceHint: {
    en: 'In the Storage view, choose Reclaim to compact, defragment and disarm the NOSPACE alarm.',
    zh: '请在“存储”视图中选择“回收”，以压缩历史、整理碎片并解除 NOSPACE 告警。',
  },
  responseTooLarge: {
    en: 'the response from {endpoint} is too large: {details}',
    zh: '{endpoint} 的响应过大：{details}',
  },
  requestTooLarge: {
    en: 'the request exceeds the maximum message size',
    zh: '请求超过了消息大小上限',
  },
  sizeLimit: {
    en: 'the message exceeds a size limit: {details}',
    zh: '消息超过了大小限制：{details}',
  },
  sizeLimitHint: {
    en: 'etcd accepts requests of up to 1.5 MiB unless --max-request-bytes is set.',
    zh: '除非设置了 --max-request-bytes，etcd 最多接受 1.5 MiB 的请求。',
  },
  learner: {
    en: '{endpoint} is a learner and does not support {method}',
    zh: '{endpoint} 是学习者，不支持 {method}',
  },
  learnerHint: { en: 'Add the endpoint of a voting member.', zh: '请添加一个投票成员的端点。' },
  starting: { en: '{endpoint} is still starting', zh: '{endpoint} 仍在启动' },
  proposalDropped: {
    en: '{endpoint} is temporarily not accepting writes',
    zh: '{endpoint} 暂时不接受写入',
  },
  noLeader: { en: 'no leader', zh: '没有领导者' },
  noLeaderHint: {
    en: 'More than half of the members must be running and able to reach each other.',
    zh: '必须有超过半数的成员在运行且能互相通信。',
  },
  serverTimeoutHint: {
    en: 'The cluster may have lost its quorum or be electing a leader.',
    zh: '集群可能已失去法定人数，或正在选举领导者。',
  },
  overloaded: {
    en: '{endpoint} is overloaded: too many requests',
    zh: '{endpoint} 已过载：请求过多',
  },
  corrupt: {
    en: 'the cluster rejected the request because its members have different data',
    zh: '各成员的数据不一致，集群拒绝了该请求',
  },
  corruptHint: {
    en: 'Compare the members in the Storage view.',
    zh: '请在“存储”视图中比较各成员。',
  },
  rootRequired: {
    en: 'the root user and its root role cannot be removed while authentication is enabled',
    zh: '启用身份认证时，不能移除 root 用户及其 root 角色',
  },
  defragmentDiskFull: {
    en: '{endpoint} was not defragmented, because its disk has no space for a second copy of the database; etcd can leave the incomplete copy {file} in its data folder, which keeps that disk full',
    zh: '{endpoint} 的磁盘容纳不下数据库的第二份副本，因此未进行碎片整理；etcd 可能在数据目录中留下不完整的副本 {file}，使磁盘一直处于写满状态',
  },
  defragmentDiskFullHint: {
    en: 'delete that file and no other file of etcd, then free as much space as the database has in use or raise the quota instead; raftdeck doctor prints the steps',
    zh: '请删除该文件，但不要删除 etcd 的其他文件；然后腾出与数据库已用大小相当的空间，或改为调高配额；raftdeck doctor 会给出具体步骤',
  },
  leaseExists: { en: 'this lease already exists', zh: '该租约已存在' },
  leaseExistsHint: {
    en: 'Choose another ID, or let the server choose one.',
    zh: '请换一个 ID，或让服务器分配。',
  },
  wrongPassword: {
    en: 'the cluster rejected this user name or password',
    zh: '集群拒绝了该用户名或密码',
  },
  wrongPasswordHint: {
    en: 'Check the user name and password.',
    zh: '请检查用户名和密码。',
  },
  passwordMissing: {
    en: 'a password is required to log in as {user}',
    zh: '以 {user} 登录需要密码',
  },
  passwordMissingHint: { en: 'Enter the user’s password.', zh: '请输入该用户的密码。' },
  // The past tense keeps this message true in a form that stays open after the login.
  notLoggedIn: {
    en: 'the request was rejected because no user was logged in (user name is empty)',
    zh: '请求被拒绝，因为当时没有用户登录（user name is empty）',
  },
  loginRequiredHint: {
    en: 'Log in with a user name and password, then try again.',
    zh: '请使用用户名和密码登录，然后重试。',
  },
  permissionDenied: {
    en: 'permission denied: this user has no role that allows it',
    zh: '权限不足：该用户没有允许此操作的角色',
  },
  permissionDeniedHint: {
    en: 'Switch to another user under Users and roles, or ask an administrator for access.',
    zh: '请在“用户与角色”中切换用户，或向管理员申请权限。',
  },
  noReason: { en: 'the server gave no reason', zh: '服务器未说明原因' },

  // Connections
  invalidEndpoint: {
    en: '"{text}" is not an endpoint: use host:port, optionally with http:// or https://, or unix:///path',
    zh: '“{text}”不是有效的端点：请使用 主机:端口，可加 http:// 或 https://，或使用 unix:///路径',
  },
  socketPathTooLong: {
    en: 'the socket path {path} is longer than {max} bytes',
    zh: '套接字路径 {path} 超过了 {max} 字节',
  },
  socketPathTooLongHint: {
    en: 'Use a symbolic link with a shorter path.',
    zh: '请使用路径较短的符号链接。',
  },
  socketMissing: {
    en: 'cannot connect to {endpoint}: the socket does not exist',
    zh: '无法连接到 {endpoint}：套接字不存在',
  },
  socketMissingHint: {
    en: 'Check that the server is running and that the path is correct.',
    zh: '请确认服务器正在运行，且路径正确。',
  },
  socketDenied: {
    en: 'cannot connect to {endpoint}: permission denied',
    zh: '无法连接到 {endpoint}：权限不足',
  },
  socketDeniedHint: {
    en: 'Connect as a user who can write to the socket. The socket of k3s belongs to root.',
    zh: '请以对该套接字有写权限的用户连接。k3s 的套接字属于 root。',
  },
  connectionRefused: {
    en: 'cannot connect to {endpoint}: connection refused',
    zh: '无法连接到 {endpoint}：连接被拒绝',
  },
  connectionRefusedHint: {
    en: 'Check that the node is running and that the host and port are correct.',
    zh: '请确认节点正在运行，且主机和端口正确。',
  },
  unresolved: { en: 'cannot resolve the address of {endpoint}', zh: '无法解析 {endpoint} 的地址' },
  unresolvedHint: {
    en: "Check the host name and this machine's DNS settings.",
    zh: '请检查主机名和本机的 DNS 设置。',
  },
  certificateRequired: {
    en: '{endpoint} requires a client certificate that it trusts',
    zh: '{endpoint} 需要受其信任的客户端证书',
  },
  certificateRequiredHint: {
    en: 'Add a certificate and its key to the connection, or pass --cert FILE --key FILE to a command.',
    zh: '请为该连接添加证书及其私钥，或为命令传入 --cert FILE --key FILE。',
  },
  tlsFailed: {
    en: 'the TLS connection to {endpoint} failed: {details}',
    zh: '与 {endpoint} 的 TLS 连接失败：{details}',
  },
  tlsFailedHint: {
    en: 'Check whether this endpoint uses http:// or https://.',
    zh: '请确认该端点使用的是 http:// 还是 https://。',
  },
  unreachable: { en: 'cannot reach {endpoint}: {details}', zh: '无法访问 {endpoint}：{details}' },
  unreachableOnMacHint: {
    en: 'Check the network, and that Raftdeck or your terminal is allowed in System Settings › Privacy & Security › Local Network.',
    zh: '请检查网络，并确认已在“系统设置 › 隐私与安全性 › 本地网络”中允许 Raftdeck 或终端。',
  },
  unreachableHint: {
    en: 'Check the network between this machine and the endpoint.',
    zh: '请检查本机与该端点之间的网络。',
  },
  cannotConnect: {
    en: 'cannot connect to {endpoint}: {details}',
    zh: '无法连接到 {endpoint}：{details}',
  },
  cannotConnectHint: {
    en: 'Check that the node is running, and that the host, port and scheme (http:// or https://) are correct.',
    zh: '请确认节点正在运行，且主机、端口和协议（http:// 或 https://）正确。',
  },
  closedEarly: {
    en: 'cannot connect to {endpoint}: it accepts the connection and then closes it',
    zh: '无法连接到 {endpoint}：对方接受连接后随即将其关闭',
  },
  closedEarlyHint: {
    en: "Check the scheme (http:// or https://). If this port is forwarded, check the forwarder's target and etcd's --listen-client-urls.",
    zh: '请检查协议（http:// 或 https://）。如果该端口经过转发，请检查转发目标和 etcd 的 --listen-client-urls。',
  },
  noHttp2: {
    en: 'cannot connect to {endpoint}: the server does not offer HTTP/2',
    zh: '无法连接到 {endpoint}：服务器不提供 HTTP/2',
  },
  noHttp2Hint: {
    en: 'Check the port and the scheme. A proxy must pass gRPC: nginx needs http2 and grpc_pass.',
    zh: '请检查端口和协议。代理必须转发 gRPC：nginx 需要 http2 和 grpc_pass。',
  },
  notGrpc: {
    en: '{endpoint} responded to {method} with HTTP {status} instead of gRPC',
    zh: '{endpoint} 对 {method} 返回了 HTTP {status}，而不是 gRPC 响应',
  },
  notGrpcHint: {
    en: 'Check that the proxy passes gRPC to etcd for this host name, or set the TLS server name.',
    zh: '请确认代理会将该主机名的 gRPC 请求转发给 etcd，或设置 TLS 服务器名称。',
  },
  proxyWithoutEtcd: {
    en: 'the proxy at {endpoint} cannot reach etcd (HTTP {status})',
    zh: '{endpoint} 处的代理无法访问 etcd（HTTP {status}）',
  },
  proxyWithoutEtcdHint: {
    en: "Check that etcd is running, and that the proxy has etcd's client address.",
    zh: '请确认 etcd 正在运行，且代理配置的是 etcd 的客户端地址。',
  },
  proxySizeLimit: {
    en: 'the request exceeds the size limit of the proxy at {endpoint} (HTTP 413)',
    zh: '请求超过了 {endpoint} 处代理的大小限制（HTTP 413）',
  },
  proxySizeLimitHint: {
    en: "Raise the proxy's limit. nginx accepts 1 MiB unless client_max_body_size is set.",
    zh: '请提高代理的限制。除非设置了 client_max_body_size，nginx 最多接受 1 MiB。',
  },
  streamReset: {
    en: '{endpoint} reset the stream of {method}',
    zh: '{endpoint} 重置了 {method} 的流',
  },
  streamResetHint: {
    en: 'The node may have stopped, or a proxy may have timed out.',
    zh: '节点可能已停止，或代理已超时。',
  },
  tooManyPings: {
    en: '{endpoint} closed the connection because of too many keepalive pings',
    zh: '{endpoint} 因保活 ping 过于频繁而关闭了连接',
  },
  tooManyPingsHint: {
    en: "Raftdeck now pings less often. To avoid this, set the connection's keepalive above the server's --grpc-keepalive-min-time.",
    zh: 'Raftdeck 已降低 ping 的频率。要避免此问题，请将连接的保活间隔设为大于服务器的 --grpc-keepalive-min-time。',
  },
  sessionNotFound: {
    en: 'Warning: Raftdeck cannot control HTTP/2 sessions on Node.js {version}, so large transfers may be slow or time out. Please report this.',
    zh: '警告：Raftdeck 无法在 Node.js {version} 上控制 HTTP/2 会话，大量数据的传输可能变慢或超时。请报告此问题。',
  },
  connectionLost: { en: 'the connection to {endpoint} was lost', zh: '与 {endpoint} 的连接已断开' },
  connectionLostHint: { en: 'The node may have stopped.', zh: '节点可能已停止。' },
  timeout: {
    en: '{endpoint} did not respond to {method} in time',
    zh: '{endpoint} 未能及时响应 {method}',
  },
  timeoutHint: {
    en: 'The node may be paused, overloaded or unreachable.',
    zh: '节点可能已暂停、过载或无法访问。',
  },
  notResponding: { en: '{endpoint} is not responding', zh: '{endpoint} 没有响应' },
  timedOut: { en: 'timed out', zh: '已超时' },
  cancelled: { en: '{method} was cancelled', zh: '{method} 已取消' },
  unsupported: { en: '{endpoint} does not support {method}', zh: '{endpoint} 不支持 {method}' },
  unsupportedHint: {
    en: 'Check that this is an etcd v3 endpoint, version 3.4 or later.',
    zh: '请确认这是 etcd v3 端点，且版本为 3.4 或更高。',
  },
  noEndpoint: { en: 'no endpoint is available', zh: '没有可用的端点' },
  closed: { en: 'the connection was closed', zh: '连接已关闭' },
  streamEnded: { en: 'the server closed the stream', zh: '服务器关闭了流' },
  noSrvRecords: {
    en: '{domain} has no DNS SRV records for etcd',
    zh: '{domain} 没有 etcd 的 DNS SRV 记录',
  },
  noSrvRecordsHint: {
    en: 'One of these records is required: {names}.',
    zh: '需要以下记录之一：{names}。',
  },
  dnsFailed: { en: 'the DNS lookup failed: {cause}', zh: 'DNS 查询失败：{cause}' },

  // Cluster identity
  otherCluster: {
    en: '{address} belongs to another cluster (ID {id}), so Raftdeck does not use it',
    zh: '{address} 属于另一个集群（ID {id}），因此 Raftdeck 不使用该地址',
  },
  otherClusterLocalHint: {
    en: 'Stop the server that listens on this port, then start the node.',
    zh: '请先停止占用该端口的服务器，再启动节点。',
  },
  otherClusterHint: {
    en: 'Remove this address from the connection. If the cluster was restored or re-created, start all its members or remove the addresses that no longer respond.',
    zh: '请从连接中移除该地址。如果集群已恢复或重建，请启动其所有成员，或移除不再响应的地址。',
  },
  differentClusters: {
    en: '{first} and {second} belong to different clusters',
    zh: '{first} 和 {second} 属于不同的集群',
  },
  differentClustersHint: {
    en: 'Keep the addresses of one cluster, and use a separate connection for the other.',
    zh: '请只保留一个集群的地址，并为另一个集群单独创建连接。',
  },
  clusterReplaced: {
    en: 'the cluster was restored or re-created during this operation',
    zh: '操作期间集群已被恢复或重建',
  },
  clusterReplacedHint: {
    en: 'Check the data in the new cluster, then start the operation again.',
    zh: '请检查新集群中的数据，然后重新开始操作。',
  },

  // Unknown outcomes
  writeApplied: { en: '{cause}; the write was applied', zh: '{cause}；写入已生效' },
  writeMaybeApplied: {
    en: '{cause}; the write may or may not have been applied',
    zh: '{cause}；无法确定写入是否已生效',
  },
  writeAppliedHint: {
    en: 'Check the current state before you retry.',
    zh: '重试前请先检查当前状态。',
  },
  compactionOngoing: {
    en: 'the compaction is still running on {endpoint}',
    zh: '{endpoint} 上的压缩仍在进行',
  },
  defragmentationOngoing: {
    en: 'the defragmentation is still running on {endpoint}',
    zh: '{endpoint} 上的碎片整理仍在进行',
  },
  ongoingHint: {
    en: 'Do not start it again. Check later whether it has finished.',
    zh: '请勿重复启动，稍后再检查是否已完成。',
  },

  // Leases and watches
  leaseGone: { en: 'this lease has expired or was revoked', zh: '该租约已过期或已被撤销' },
  renewalTimeout: { en: 'the lease renewal timed out', zh: '续约超时' },
  tooManyLeases: {
    en: 'cannot keep more than {count} leases alive',
    zh: '最多只能为 {count} 个租约自动续约',
  },
  watchTimeout: {
    en: '{endpoint} did not open the watch in time',
    zh: '{endpoint} 未能及时建立监听',
  },
  watchCancelled: { en: 'the server cancelled the watch', zh: '服务器取消了监听' },

  // Certificates. The parameter `step` is one of the first four names.
  caCertificate: { en: 'CA certificate', zh: 'CA 证书' },
  clientCertificate: { en: 'client certificate', zh: '客户端证书' },
  clientKey: { en: 'client key', zh: '客户端私钥' },
  password: { en: 'password', zh: '密码' },
  editConnectionHint: { en: 'Edit the connection of this cluster.', zh: '请编辑此集群的连接。' },
  caIsKey: {
    en: 'the CA certificate contains a key instead of a certificate',
    zh: '提供的 CA 证书是私钥，而不是证书',
  },
  caIsKeyHint: {
    en: "Provide the certificate of the CA that signed the server's certificate.",
    zh: '请提供签发服务器证书的 CA 的证书。',
  },
  keyWithoutCertificate: {
    en: 'there is a client key but no client certificate',
    zh: '提供了客户端私钥，但缺少客户端证书',
  },
  certificateWithoutKey: {
    en: 'there is a client certificate but no client key',
    zh: '提供了客户端证书，但缺少客户端私钥',
  },
  provideBothHint: {
    en: 'Provide both the certificate and its key.',
    zh: '请同时提供证书及其私钥。',
  },
  keyMismatch: {
    en: 'the client key does not match the client certificate of {subject}',
    zh: '客户端私钥与 {subject} 的客户端证书不匹配',
  },
  keyMismatchHint: {
    en: 'Provide the key that the certificate was issued for.',
    zh: '请提供与该证书对应的私钥。',
  },
  keyEncrypted: { en: 'the client key requires a passphrase', zh: '客户端私钥需要口令' },
  wrongPassphrase: { en: 'the passphrase of the client key is wrong', zh: '客户端私钥的口令错误' },
  passphraseHint: { en: 'Enter the correct passphrase.', zh: '请输入正确的口令。' },
  invalidKeyHint: {
    en: 'Use a complete PEM file with the line "-----BEGIN PRIVATE KEY-----".',
    zh: '请使用包含“-----BEGIN PRIVATE KEY-----”行的完整 PEM 文件。',
  },
  invalidCertificate: { en: 'the {step} is not a valid certificate', zh: '{step}不是有效的证书' },
  invalidChain: {
    en: 'cannot read the {step}: certificate {number} of {count} is damaged',
    zh: '无法读取{step}：共 {count} 个证书，第 {number} 个已损坏',
  },
  invalidCertificateHint: {
    en: 'Use a complete PEM file with the line "-----BEGIN CERTIFICATE-----", or a DER file.',
    zh: '请使用包含“-----BEGIN CERTIFICATE-----”行的完整 PEM 文件，或 DER 文件。',
  },
  pkcs12Passphrase: {
    en: 'the passphrase of the client certificate (PKCS#12) is wrong or missing',
    zh: '客户端证书（PKCS#12）的口令错误或缺失',
  },
  pkcs12Legacy: {
    en: 'the client certificate (PKCS#12) uses a legacy encryption that is not supported',
    zh: '客户端证书（PKCS#12）使用了不受支持的旧式加密',
  },
  pkcs12LegacyHint: {
    en: 'Convert it with: openssl pkcs12 -legacy -in old.p12 -nodes -out client.pem',
    zh: '请用以下命令转换：openssl pkcs12 -legacy -in old.p12 -nodes -out client.pem',
  },
  pkcs12Hint: {
    en: 'Use a PEM file with the line "-----BEGIN CERTIFICATE-----", or a PKCS#12 file.',
    zh: '请使用包含“-----BEGIN CERTIFICATE-----”行的 PEM 文件，或 PKCS#12 文件。',
  },
  pastedLocked: { en: 'the pasted {step} is locked', zh: '粘贴的{step}已锁定' },
  pastedLockedHint: { en: 'Unlock it in the settings.', zh: '请在设置中解锁。' },
  pastedLost: {
    en: 'the pasted {step} is no longer stored: paste it again',
    zh: '粘贴的{step}已不再保存：请重新粘贴',
  },
  notInSecret: { en: 'the {step} is not in the Secret {name}', zh: 'Secret {name} 中没有{step}' },
  fileTooLarge: { en: 'the file is too large ({size} bytes)', zh: '文件过大（{size} 字节）' },
  unreadable: { en: 'cannot read the {step}: {cause}', zh: '无法读取{step}：{cause}' },
  unreadableHint: {
    en: "Check the path and the file's permissions.",
    zh: '请检查路径和文件权限。',
  },
});
