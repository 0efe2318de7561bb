// Messages about tunnels: proxies, TLS, SSH and Kubernetes.
import { defineMessages } from '#base/message.ts';

export const tunnelMessage = defineMessages('tunnels', {
  // Proxies
  proxyRefused: {
    en: 'the proxy {proxy} refused {address}: {details}',
    zh: '代理 {proxy} 拒绝连接 {address}：{details}',
  },
  proxyLoginHint: {
    en: 'The proxy requires credentials: http://user:password@host:port.',
    zh: '该代理需要凭据：http://user:password@host:port。',
  },
  proxyRefusedHint: {
    en: "Ask the proxy's administrator to allow this port. To bypass a proxy from the environment, add the host to no_proxy.",
    zh: '请联系代理管理员放行该端口。如需绕过环境变量中的代理，请将主机加入 no_proxy。',
  },
  proxyUnreachable: {
    en: 'the proxy {proxy} is unreachable: {cause}',
    zh: '无法访问代理 {proxy}：{cause}',
  },
  proxyUnreachableHint: {
    en: 'Check that the proxy is running. To bypass a proxy from the environment, add the host to no_proxy.',
    zh: '请确认代理正在运行。如需绕过环境变量中的代理，请将主机加入 no_proxy。',
  },
  bothRoutesFailed: {
    en: 'the direct connection failed ({direct}), and {proxied}',
    zh: '直接连接失败（{direct}），且{proxied}',
  },
  bothRoutesFailedHint: {
    en: 'Check that the server is running at this address. If it needs a proxy, check {variable}.',
    zh: '请确认服务器正在该地址上运行。如果需要代理，请检查 {variable}。',
  },
  invalidProxy: { en: '"{text}" is not a proxy URL', zh: '“{text}”不是有效的代理 URL' },
  invalidProxyHint: {
    en: 'Use http://host:port or socks5://host:port.',
    zh: '请使用 http://host:port 或 socks5://host:port。',
  },

  // TLS
  tlsKeyUsage: {
    en: "the key usage of the server's certificate does not allow signatures",
    zh: '服务器证书的密钥用途不允许签名',
  },
  tlsKeyUsageHint: {
    en: 'Reissue the certificate with the key usage digitalSignature. Go clients such as etcdctl do not check this.',
    zh: '请重新签发证书，并加入 digitalSignature 密钥用途。etcdctl 等 Go 客户端不检查此项。',
  },

  // SSH
  sshMissing: { en: 'ssh is not installed on this machine', zh: '本机未安装 ssh' },
  sshMissingHint: { en: 'Install OpenSSH.', zh: '请安装 OpenSSH。' },
  sshForwardFailed: {
    en: 'the SSH host {host} cannot reach {address}',
    zh: 'SSH 主机 {host} 无法访问 {address}',
  },
  sshForwardFailedHint: {
    en: 'Check that etcd is running there and that this is its client port.',
    zh: '请确认 etcd 正在该地址运行，且这是其客户端端口。',
  },
  sshForwardUnknownHint: {
    en: 'Check that etcd listens at this address, and that the SSH host allows TCP forwarding.',
    zh: '请确认 etcd 正在监听该地址，且 SSH 主机允许 TCP 转发。',
  },
  sshSocketFailedHint: {
    en: 'Check that the socket exists, that the SSH user can write to it, and that the SSH host allows forwarding (AllowStreamLocalForwarding).',
    zh: '请确认套接字存在、SSH 用户对其有写权限，且 SSH 主机允许转发（AllowStreamLocalForwarding）。',
  },
  socketNeedsSsh: {
    en: 'the socket {path} cannot be reached through a proxy or Kubernetes',
    zh: '无法通过代理或 Kubernetes 访问套接字 {path}',
  },
  socketNeedsSshHint: { en: 'Connect directly or through SSH.', zh: '请直接连接或通过 SSH 连接。' },
  socketNotAbsolute: {
    en: 'the socket {path} needs an absolute path through SSH',
    zh: '通过 SSH 连接时，套接字 {path} 必须使用绝对路径',
  },
  socketNotAbsoluteHint: {
    en: 'Use three slashes, as in unix:///var/lib/rancher/k3s/server/kine.sock.',
    zh: '请使用三个斜杠，例如 unix:///var/lib/rancher/k3s/server/kine.sock。',
  },
  sshForwardForbidden: {
    en: 'the SSH login succeeded, but {host} does not allow forwarding to {address}',
    zh: 'SSH 登录成功，但 {host} 不允许转发到 {address}',
  },
  sshForwardForbiddenHint: {
    en: "Check AllowTcpForwarding and PermitOpen in the host's sshd_config, and the restrictions of your key.",
    zh: '请检查该主机 sshd_config 中的 AllowTcpForwarding 和 PermitOpen，以及密钥的限制。',
  },
  sshHostUnreachable: {
    en: 'cannot reach the SSH host {host}: {cause}',
    zh: '无法访问 SSH 主机 {host}：{cause}',
  },
  sshHostKeyUnknown: {
    en: 'the host key of the SSH host {host} has not been accepted',
    zh: 'SSH 主机 {host} 的主机密钥尚未被接受',
  },
  sshHostKeyChanged: {
    en: 'the host key of the SSH host {host} has changed',
    zh: 'SSH 主机 {host} 的主机密钥已变更',
  },
  sshHostKeyChangedHint: {
    en: 'Someone may be intercepting the connection. Verify the new key before you update known_hosts.',
    zh: '连接可能被拦截。请先核实新密钥，再更新 known_hosts。',
  },
  sshLoginFailed: {
    en: 'the SSH login to {host} failed: {cause}',
    zh: 'SSH 登录 {host} 失败：{cause}',
  },
  sshFailed: { en: 'ssh to {host}: {cause}', zh: '通过 ssh 连接 {host}：{cause}' },
  sshFailedHint: {
    en: 'Check that "ssh {host}" works in a terminal.',
    zh: '请确认“ssh {host}”能在终端中正常运行。',
  },

  // Kubeconfig
  kubeconfigMissing: { en: 'there is no kubeconfig at {files}', zh: '{files} 处没有 kubeconfig' },
  kubeconfigMissingHint: {
    en: 'Enter the path of your kubeconfig, or start Raftdeck with KUBECONFIG set.',
    zh: '请输入 kubeconfig 的路径，或在设置 KUBECONFIG 后启动 Raftdeck。',
  },
  kubeNoContexts: { en: 'there is no context in {files}', zh: '{files} 中没有上下文' },
  kubeEntryMissing: {
    en: '{entry} was not found in the kubeconfig {files}',
    zh: '在 kubeconfig {files} 中找不到 {entry}',
  },
  notKubeconfig: { en: '{where} is not a kubeconfig', zh: '{where} 不是 kubeconfig' },
  kubeconfigInvalid: {
    en: 'the kubeconfig {where} is invalid: {details}',
    zh: 'kubeconfig {where} 无效：{details}',
  },
  kubeFileUnreadable: {
    en: 'cannot read a file that the kubeconfig refers to: {cause}',
    zh: '无法读取 kubeconfig 引用的文件：{cause}',
  },
  kubeLoginExpired: {
    en: 'the "{provider}" token in the kubeconfig has expired',
    zh: 'kubeconfig 中“{provider}”的令牌已过期',
  },
  kubeLoginExpiredHint: {
    en: 'Run any kubectl command in this context to refresh it.',
    zh: '在此上下文中运行任意 kubectl 命令即可刷新。',
  },
  kubePluginEmpty: {
    en: 'the credential plugin "{command}" returned no credentials',
    zh: '凭据插件“{command}”未返回凭据',
  },
  kubePluginFailed: {
    en: 'the credential plugin "{command}" failed: {cause}',
    zh: '凭据插件“{command}”运行失败：{cause}',
  },
  kubePluginMissingHint: {
    en: 'Install the plugin, or start Raftdeck from a terminal that has it in PATH.',
    zh: '请安装该插件，或从 PATH 中包含该插件的终端启动 Raftdeck。',
  },
  kubePluginFailedHint: {
    en: 'Log in with the plugin in a terminal, then try again.',
    zh: '请在终端中通过该插件登录，然后重试。',
  },
  exitCode: { en: 'exit code {code}', zh: '退出码 {code}' },

  // Kubernetes API
  kubeForbidden: {
    en: 'Kubernetes does not let {user} {verb} {resource} in the namespace {namespace}',
    zh: 'Kubernetes 不允许 {user} 在命名空间 {namespace} 中对 {resource} 执行 {verb}',
  },
  kubeForbiddenEverywhere: {
    en: 'Kubernetes does not let {user} {verb} {resource} in all namespaces',
    zh: 'Kubernetes 不允许 {user} 在所有命名空间中对 {resource} 执行 {verb}',
  },
  kubeForbiddenHint: {
    en: 'Ask a Kubernetes administrator to grant this permission.',
    zh: '请联系 Kubernetes 管理员授予该权限。',
  },
  kubeUnauthorized: {
    en: 'Kubernetes rejected the credentials of this context',
    zh: 'Kubernetes 拒绝了此上下文的凭据',
  },
  kubeUnauthorizedHint: {
    en: 'The credentials may have expired. Check that kubectl works in this context.',
    zh: '凭据可能已过期。请确认 kubectl 能在此上下文中正常工作。',
  },
  kubeStatus: {
    en: 'Kubernetes returned {status}: {details}',
    zh: 'Kubernetes 返回 {status}：{details}',
  },
  kubectlHint: {
    en: 'Check that kubectl works in this context.',
    zh: '请确认 kubectl 能在此上下文中正常工作。',
  },
  kubeUnreachable: {
    en: 'Kubernetes at {host} is unreachable: {cause}',
    zh: '无法访问位于 {host} 的 Kubernetes：{cause}',
  },
  kubeUnreachableHint: {
    en: 'Check that kubectl can reach it from this machine.',
    zh: '请确认 kubectl 能从本机访问该集群。',
  },
  podPortClosed: {
    en: 'nothing listens on port {port} of {pod}',
    zh: '{pod} 的端口 {port} 上没有服务在监听',
  },
  podPortClosedHint: {
    en: "Check that this is etcd's client port.",
    zh: '请确认这是 etcd 的客户端端口。',
  },
  podPortFailed: {
    en: 'cannot forward port {port} of {pod}: {details}',
    zh: '无法转发 {pod} 的端口 {port}：{details}',
  },
  noPodForHost: {
    en: 'no pod in {namespace} has the address {host}',
    zh: '{namespace} 中没有地址为 {host} 的 Pod',
  },
  noPodForHostHint: { en: 'The member may have been removed.', zh: '该成员可能已被移除。' },
  secretMissing: {
    en: 'there is no Secret {name} in the namespace {namespace}',
    zh: '命名空间 {namespace} 中没有 Secret {name}',
  },
  noEtcdPods: {
    en: 'there is no etcd in the namespace {namespace} with {labels}',
    zh: '命名空间 {namespace} 中没有带 {labels} 标签的 etcd',
  },
  noEtcdPodsHint: {
    en: 'Edit the connection of this cluster and search for etcd again.',
    zh: '请编辑此集群的连接并重新查找 etcd。',
  },
});
