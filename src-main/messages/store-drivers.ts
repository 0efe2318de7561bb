// Errors of the ZooKeeper and Consul clients. `store` is the product's name, and `address` is host:port.
import { defineMessages } from '#base/message.ts';

export const driverMessage = defineMessages('storeDrivers', {
  cannotConnect: {
    en: 'cannot connect to {store} at {address}: {cause}',
    zh: '无法连接到位于 {address} 的 {store}：{cause}',
  },
  cannotConnectHint: {
    en: 'Check the host and the port, and that the server is running.',
    zh: '请检查主机和端口，并确认服务器正在运行。',
  },
  tlsFailed: {
    en: 'the TLS handshake with {store} at {address} failed: {cause}',
    zh: '与位于 {address} 的 {store} 进行 TLS 握手失败：{cause}',
  },
  notTlsHint: {
    en: 'This port does not use TLS. Turn TLS off, or use the TLS port.',
    zh: '该端口未使用 TLS。请关闭 TLS，或改用 TLS 端口。',
  },
  certificatesHint: {
    en: 'Check the CA certificate, the server name and the client certificate.',
    zh: '请检查 CA 证书、服务器名称和客户端证书。',
  },
  timedOut: {
    en: '{store} at {address} did not respond within {seconds} s',
    zh: '位于 {address} 的 {store} 在 {seconds} 秒内没有响应',
  },
  timedOutHint: {
    en: 'Check that this is the client port and that the server has a quorum, or increase the timeout.',
    zh: '请确认这是客户端端口且服务器具有法定人数，或增大超时时间。',
  },
  lost: {
    en: '{store} at {address} closed the connection',
    zh: '位于 {address} 的 {store} 关闭了连接',
  },
  lostHint: {
    en: 'Check that the server has a quorum, and whether this port needs TLS or a client certificate.',
    zh: '请确认服务器具有法定人数，并检查该端口是否需要 TLS 或客户端证书。',
  },
  closed: { en: 'the connection to {store} was closed', zh: '与 {store} 的连接已关闭' },
  wrongProtocol: {
    en: 'the server at {address} does not respond like {store}',
    zh: '位于 {address} 的服务器的响应不像 {store}',
  },
  wrongProtocolHint: {
    en: "Use the port for clients. By default it is 2181 for ZooKeeper and 8500 for Consul's HTTP API.",
    zh: '请使用客户端端口。ZooKeeper 默认为 2181，Consul 的 HTTP API 默认为 8500。',
  },
  tooLarge: {
    en: 'a response of {store} is larger than {mebibytes} MiB',
    zh: '{store} 的一个响应超过了 {mebibytes} MiB',
  },
  tooLargeHint: { en: 'Use a longer prefix.', zh: '请使用更长的前缀。' },
  rejected: { en: '{store} rejected a read: {cause}', zh: '{store} 拒绝了读取请求：{cause}' },
  rejectedHint: {
    en: "Look for the reason in the server's log, then try again.",
    zh: '请在服务器日志中查找原因，然后重试。',
  },

  // ZooKeeper
  loginRejected: {
    en: 'ZooKeeper at {address} rejected the login',
    zh: '位于 {address} 的 ZooKeeper 拒绝了登录',
  },
  loginRejectedHint: {
    en: 'Check the user and the password. Only digest logins are supported, not SASL or Kerberos.',
    zh: '请检查用户名和密码。仅支持 digest 登录，不支持 SASL 或 Kerberos。',
  },
  noChroot: { en: 'the ZooKeeper node {path} does not exist', zh: 'ZooKeeper 节点 {path} 不存在' },
  noChrootHint: {
    en: 'Correct the path after the port, or remove it to browse from the root.',
    zh: '请更正端口后面的路径，或将其删除以从根节点浏览。',
  },
  rootDenied: {
    en: 'the ACL of the ZooKeeper node {path} does not allow reading it',
    zh: 'ZooKeeper 节点 {path} 的 ACL 不允许读取',
  },
  rootDeniedHint: {
    en: 'Check the user and the password, or add the path of a readable node after the port.',
    zh: '请检查用户名和密码，或在端口后面加上一个可读节点的路径。',
  },

  // Consul
  tokenRejected: { en: 'Consul does not know this ACL token', zh: 'Consul 无法识别该 ACL 令牌' },
  tokenNeeded: {
    en: 'Consul shows no keys without an ACL token',
    zh: '没有 ACL 令牌时，Consul 不显示任何键',
  },
  tokenHint: {
    en: 'Enter the SecretID of a token that may read keys.',
    zh: '请输入有权读取键的令牌的 SecretID。',
  },
  noDatacenter: {
    en: 'Consul cannot reach the datacenter "{datacenter}"',
    zh: 'Consul 无法访问数据中心“{datacenter}”',
  },
  noDatacenterHint: {
    en: 'Run "consul catalog datacenters" to list the names, or omit the datacenter.',
    zh: '请运行“consul catalog datacenters”查看名称，或不指定数据中心。',
  },
  noLeader: { en: 'the Consul servers have no leader', zh: 'Consul 服务器没有领导者' },
  noLeaderHint: {
    en: 'Start a majority of the servers, then try again.',
    zh: '请启动多数服务器，然后重试。',
  },
  needsTls: {
    en: 'Consul at {address} accepts only HTTPS',
    zh: '位于 {address} 的 Consul 只接受 HTTPS',
  },
  needsTlsHint: { en: 'Turn on TLS for this connection.', zh: '请为该连接启用 TLS。' },
  rateLimited: {
    en: "Consul's rate limit rejected a read {attempts} times",
    zh: 'Consul 的速率限制连续 {attempts} 次拒绝了读取请求',
  },
  rateLimitedHint: {
    en: "Try again later, or raise the limits in the agent's configuration.",
    zh: '请稍后重试，或提高代理配置中的 limits。',
  },
});
