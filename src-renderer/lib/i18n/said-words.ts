/**
 * Errors come from main in English, with names and numbers in them. These are the Chinese words of those that people meet;
 * {x} stands for what differs. Words of etcd and of the system stay as they are, so that they can be searched for.
 */
export const SAID: Readonly<Record<string, string>> = {
  'the change stopped at step {n} of {total} ({what}): {other}':
    '更改在第 {n} 步（共 {total} 步）中止（{what}）：{other}',
  'the cluster acknowledged the change, but reading it back failed: {what}':
    '集群已确认更改，但回读失败：{what}',
  'the change did not take effect: {what}': '更改未生效：{what}',
  'the current state could not be read': '无法读取当前状态',
  'Check the current state, then repeat the change.': '请检查当前状态，然后重新更改。',
  'Check the current state before you rely on the change.': '请先检查当前状态，再依赖此更改。',
  'Check whether another client changed it, then repeat the change.':
    '请检查是否有其他客户端修改了它，然后重新更改。',
  'user {name} already exists': '用户 {name} 已存在',
  'user {name} does not exist': '用户 {name} 不存在',
  'user {name} exists and has no roles': '用户 {name} 存在，但没有角色',
  'user {name} has the roles {roles}': '用户 {name} 拥有角色 {roles}',
  'user {name} cannot log in with the new password': '用户 {name} 无法用新密码登录',
  'the role {name} already exists': '角色 {name} 已存在',
  'the role {name} does not exist': '角色 {name} 不存在',
  'role {name} does not exist': '角色 {name} 不存在',
  'role {name} exists and has no permissions': '角色 {name} 存在，但没有权限',
  'role {name} has the permissions {list}': '角色 {name} 拥有权限 {list}',
  'Choose another name, or edit the existing one.': '请换一个名称，或编辑已有的项目。',
  'Create the user first.': '请先创建该用户。',
  'Create the role first.': '请先创建该角色。',
  'If root was created without a password, switch access control off and on again to set one.':
    '如果 root 创建时没有密码，请停用再启用访问控制以设置密码。',
  'If the user was created without a password, delete the user and create it again with one.':
    '如果该用户创建时没有密码，请删除后带密码重新创建。',
  'Create the user again if it is missing, then repeat the change.':
    '如果该用户不存在，请重新创建，然后重新更改。',
  'Make sure that the user exists and has these roles, then repeat the change: {roles}.':
    '请确认该用户存在并拥有以下角色，然后重新更改：{roles}。',
  'the permission on {range} has changed since the role was loaded, so nothing was saved':
    '{range} 的权限在加载角色后已发生变化，因此未保存任何内容',
  'Reload the role and repeat your change.': '请重新加载该角色，然后重新更改。',
  'another client deleted role {name}, so nothing was saved':
    '其他客户端删除了角色 {name}，因此未保存任何内容',
  'Create the role again if you still need it.': '如果仍需要该角色，请重新创建。',
  'the range {range} is empty': '范围 {range} 为空',
  'Give an end that sorts after the first key.': '请填写排在第一个键之后的终点。',
  'the root role always allows everything': 'root 角色始终允许所有操作',
  'Use a role with another name to limit access.': '如需限制访问，请使用其他名称的角色。',
  'access control is on': '访问控制已启用',
  'access control is off': '访问控制未启用',
  'access control is on, but root cannot log in with this password':
    '访问控制已启用，但 root 无法用此密码登录',
  'another client has switched access control on, so nothing was changed':
    '其他客户端已启用访问控制，因此未做任何更改',
  'Log in with the password that was set there.': '请使用该客户端设置的密码登录。',
  'the search_path of the database user does not include the schema {name}':
    '数据库用户的 search_path 不包含模式 {name}',
  'Add the schema to search_path, and grant the user access to it.':
    '请将该模式加入 search_path，并授予该用户访问权限。',
  'the access settings in the database cannot be decoded: {why}':
    '无法解码数据库中的访问控制设置：{why}',
  'Restore the database from a backup.': '请从备份恢复数据库。',
  'connect to the primary': '请连接到主库',
  'connect to the primary, or turn default_transaction_read_only off':
    '请连接到主库，或关闭 default_transaction_read_only',
  'finish restoring the database': '请先完成数据库的恢复',
  'cannot read the journal {path}: {why}': '无法读取日志 {path}：{why}',
  'If a newer version of Raftdeck wrote it, use that version. Otherwise remove the operation from the list.':
    '如果它由更新版本的 Raftdeck 写入，请使用该版本；否则请将此操作从列表中移除。',
  'the history of this cluster does not contain this operation, so the cluster was restored or re-created':
    '此集群的历史中没有该操作，说明集群已被恢复或重新创建',
  '{address} belongs to another cluster (ID {id}), so Raftdeck does not use it':
    '{address} 属于另一个集群（ID {id}），因此 Raftdeck 不会使用它',
  'Stop the server that listens on this port, then start the node.':
    '请停止监听此端口的服务器，然后启动该节点。',
  'Remove this address from the connection. If the cluster was restored or re-created, start all its members or remove the addresses that no longer respond.':
    '请从连接中移除此地址。如果集群已恢复或重新创建，请启动其所有成员，或移除不再响应的地址。',
  '{first} and {second} belong to different clusters': '{first} 和 {second} 属于不同的集群',
  'Keep the addresses of one cluster, and use a separate connection for the other.':
    '只保留一个集群的地址，并为另一个集群单独创建连接。',
  'the cluster was restored or re-created during this operation':
    '集群在此操作期间被恢复或重新创建',
  'Check the data in the new cluster, then start the operation again.':
    '请检查新集群中的数据，然后重新开始此操作。',
  // How a node ended. What holds another sentence comes first; a test compares all of them with src-main.
  'exited with code {n}: {what}': '已退出，代码 {n}：{what}',
  'exited with code {n}': '已退出，代码 {n}',
  'killed by {signal}: {what}': '被 {signal} 终止：{what}',
  'killed by {signal}': '被 {signal} 终止',
  'raftdeck node: {what}\n  {advice}': '{what}。{advice}',
  'raftdeck node: {what}': '{what}',
  'the database cannot be used: {why}; {advice}': '无法使用数据库：{why}；{advice}',
  'the database cannot be used: {why}': '无法使用数据库：{why}',
  'it wants a password: write it into the URL, or set PGPASSWORD':
    '它需要密码：请写入 URL，或设置 PGPASSWORD',
  'make it with createdb': '请用 createdb 创建它',
  'make that user, or let it in (pg_hba.conf)': '请创建该用户，或允许其登录（pg_hba.conf）',
  'correct the password in the URL': '请更正 URL 中的密码',
  'the user must own the database, or be allowed to create tables there':
    '该用户必须拥有该数据库，或有权在其中创建表',
  'start the database, or correct --database-url': '请启动数据库，或更正 --database-url',
  'use a name that is in its certificate': '请使用其证书中的名称',
  'add sslrootcert=FILE to its URL, with the certificate of its authority':
    '请在其 URL 中添加 sslrootcert=FILE，指向其颁发机构的证书',
  'the database has tables of another program: {names}': '数据库中有其他程序的表：{names}',
  'Create a database for the nodes alone, and name it in --database-url.':
    '请为这些节点单独创建数据库，并在 --database-url 中指定。',
  'the database is in format {format}, this version knows {n}':
    '数据库的格式为 {format}，此版本只支持 {n}',
  'Start the version that made it, or a newer one.': '请启动创建它的版本，或更新的版本。',
  // A connection.
  '{what}; the write was applied': '{what}；写入已生效',
  '{what}; the write may or may not have been applied': '{what}；写入可能已生效，也可能没有',
  'this revision has been compacted away': '该修订版本已被压缩清除',
  'Read the current revision instead.': '请改为读取当前修订版本。',
  'this revision does not exist yet': '该修订版本尚不存在',
  'the database has reached its quota: the cluster refuses writes':
    '数据库已达到配额：集群拒绝写入',
  'In the Storage view: compact, defragment each member, then disarm the NOSPACE alarm.':
    '请在“存储”视图中压缩、对每个成员进行碎片整理，然后解除 NOSPACE 告警。',
  'the answer of {endpoint} is too large: {why}': '{endpoint} 的应答过大：{why}',
  'the message is larger than any server takes': '消息超过任何服务器可接受的大小',
  'the message exceeds a size limit: {why}': '消息超过大小限制：{why}',
  'etcd takes requests of up to 1.5 MiB unless --max-request-bytes says otherwise.':
    'etcd 接受最大 1.5 MiB 的请求，除非 --max-request-bytes 另有规定。',
  '{endpoint} is a learner, which takes no {method}': '{endpoint} 是学习者，不接受 {method}',
  'Add the endpoint of a member that votes.': '请添加有投票权的成员的端点。',
  '{endpoint} is still starting': '{endpoint} 仍在启动',
  '{endpoint} takes no changes at the moment': '{endpoint} 目前不接受更改',
  'The cluster may have lost its quorum or be electing a leader.':
    '集群可能失去了法定人数，或正在选举领导者。',
  '{endpoint} is overloaded: too many requests': '{endpoint} 过载：请求过多',
  'the members have different data: the cluster refuses this': '成员的数据不一致：集群拒绝此操作',
  'The Storage view compares the members.': '“存储”视图可以比较各成员。',
  'user root and its role root stay while access control is on':
    '启用访问控制时，用户 root 及其角色 root 不能移除',
  'the cluster refused this user name or password': '集群拒绝了此用户名或密码',
  'Check both. Users and roles is where this app logs in as somebody else.':
    '请检查两者。可在“用户与角色”中以其他用户登录。',
  'This cluster wants a user name and a password: the app logs in under Users and roles.':
    '此集群需要用户名和密码：应用在“用户与角色”中登录。',
  'permission denied: this user has no role that allows it': '权限不足：此用户没有允许该操作的角色',
  'Root gives roles more rights under Users and roles. Members, snapshots and compaction are for root alone.':
    'root 可在“用户与角色”中为角色增加权限。成员、快照和压缩仅限 root。',
  'cannot connect to {endpoint}: connection refused': '无法连接到 {endpoint}：连接被拒绝',
  'cannot connect to {endpoint}: {why}': '无法连接到 {endpoint}：{why}',
  'Is the node running, and are host and port right?': '节点是否在运行？主机和端口是否正确？',
  'Is the node running, and are host and port right? Check whether this endpoint is http:// or https://.':
    '节点是否在运行？主机和端口是否正确？请确认此端点是 http:// 还是 https://。',
  'cannot find the address of {endpoint}': '找不到 {endpoint} 的地址',
  'Check the host name and the DNS of this machine.': '请检查主机名以及本机的 DNS。',
  'no TLS connection to {endpoint}: {why}': '无法与 {endpoint} 建立 TLS 连接：{why}',
  'Check whether this endpoint is http:// or https://.': '请确认此端点是 http:// 还是 https://。',
  'cannot reach {endpoint}: {why}': '无法到达 {endpoint}：{why}',
  'Check the network between this machine and the endpoint.': '请检查本机与该端点之间的网络。',
  'the connection to {endpoint} broke': '与 {endpoint} 的连接已中断',
  'The node may have stopped.': '节点可能已停止。',
  '{endpoint} did not answer {method} in time': '{endpoint} 未及时应答 {method}',
  'The node may be paused, overloaded or cut off.': '节点可能已暂停、过载或断网。',
  '{method} was cancelled': '{method} 已取消',
  '{endpoint} does not offer {method}': '{endpoint} 不提供 {method}',
  'Is it an etcd v3 endpoint, of version 3.4 or later?': '它是 3.4 或更高版本的 etcd v3 端点吗？',
  'Look at the current state before you repeat it.': '重复操作之前请先查看当前状态。',
  '{endpoint} is not done yet and goes on with {what}': '{endpoint} 尚未完成，仍在继续：{what}',
  'Do not start it again: look later whether it is done.': '请勿重新开始，稍后查看是否完成。',
  'the database does not answer': '数据库无响应',
  'The database may be away or busy.': '数据库可能无法连接或正忙。',
  // The way into Kubernetes.
  'Kubernetes does not let {user} {verb} {resource} in the namespace {namespace}':
    'Kubernetes 不允许 {user} 在命名空间 {namespace} 中对 {resource} 执行 {verb}',
  'Kubernetes does not let {user} {verb} {resource} in all namespaces':
    'Kubernetes 不允许 {user} 在所有命名空间中对 {resource} 执行 {verb}',
  'Somebody who may change roles there can allow it.': '有权修改那里角色的人可以授权。',
  'Kubernetes does not know the user of this context': 'Kubernetes 不认识此上下文的用户',
  'Kubernetes answers {status}: {why}': 'Kubernetes 应答 {status}：{why}',
  'The log-in may have ended. Does kubectl work in this context?':
    '登录可能已失效。kubectl 在此上下文中能否正常工作？',
  'Does kubectl work in this context?': 'kubectl 在此上下文中能否正常工作？',
  'Kubernetes at {server} is not reached: {why}': '无法到达 {server} 的 Kubernetes：{why}',
  'Does kubectl reach it from this machine?': '本机的 kubectl 能否到达它？',
  'there is no kubeconfig at {path}': '{path} 处没有 kubeconfig',
  'Give the path of yours. KUBECONFIG names it as well, where the app was started with it.':
    '请填写 kubeconfig 的路径。若应用启动时设有 KUBECONFIG，也会使用它。',
  '{path} is no kubeconfig': '{path} 不是 kubeconfig 文件',
  '{path} cannot be used: {why}': '{path} 无法使用：{why}',
  'the kubeconfig names a file: {why}': 'kubeconfig 中指定的文件有问题：{why}',
  'the log-in of "{name}" in the kubeconfig has expired': 'kubeconfig 中 "{name}" 的登录已过期',
  'Run any kubectl command in this context: it logs in again.':
    '请在此上下文中运行任意 kubectl 命令：它会重新登录。',
  '"{command}", which the kubeconfig names, gave no log-in':
    'kubeconfig 指定的 "{command}" 未提供登录信息',
  '"{command}", which the kubeconfig names for logging in, failed: {why}':
    'kubeconfig 指定的登录程序 "{command}" 失败：{why}',
  'Install it, or start this app from a terminal that finds it.':
    '请安装该程序，或从能找到它的终端启动本应用。',
  'Log in with it in a terminal, then try again.': '请先在终端中用它登录，然后重试。',
  'there is no Secret {name} in the namespace {namespace}':
    '命名空间 {namespace} 中没有 Secret {name}',
  'no pod in {namespace} is {host}': '{namespace} 中没有名为 {host} 的 Pod',
  'Was the member removed?': '该成员是否已被移除？',
  'there is no etcd in the namespace {namespace} with {labels}':
    '命名空间 {namespace} 中没有带 {labels} 的 etcd',
  'Look for it again: edit the connection of this cluster.': '请编辑此集群的连接，重新查找。',
  'nothing listens on {port}': '{port} 上没有程序在监听',
  'Is it the client port of etcd?': '它是 etcd 的客户端端口吗？',
  '{port} is not forwarded: {why}': '{port} 未能转发：{why}',
  'there is no {what} in {path}': '{path} 中没有 {what}',
  // Services, and the page itself.
  'the connection to Raftdeck is lost': '与 Raftdeck 的连接已断开',
  'there is no leader now': '目前没有领导者',
  '{name} is marked read-only': '{name} 已标记为只读',
  'Allow writing in the menu of the cluster first, if that is what you want.':
    '如确需修改，请先在集群菜单中允许写入。',
  'passwords and keys are locked': '密码和密钥已锁定',
  'Unlock them first.': '请先解锁。',
  'the passphrase is too short': '口令太短',
  'Take at least 8 characters: whoever has the file can try many.':
    '请至少使用 8 个字符：拿到文件的人可以反复尝试。',
  'the DNS of {domain} names no etcd': '{domain} 的 DNS 中没有 etcd',
  'It has no records {names}.': '其中没有 {names} 记录。',
  'the DNS does not answer: {why}': 'DNS 没有应答：{why}',
  'a certificate or key that was pasted before is not kept': '之前粘贴的证书或密钥未被保留',
  'paste it again': '请重新粘贴',
  'the {what} that was pasted is locked': '粘贴的{what}已锁定',
  'Unlock it in the settings.': '请在设置中解锁。',
  'the {what} that was pasted is no longer kept: paste it again':
    '粘贴的{what}未被保留：请重新粘贴',
  'Edit the connection of this cluster.': '请编辑此集群的连接。',
  'The authority that you gave did not sign this server’s certificate.':
    '你提供的颁发机构没有签发此服务器的证书。',
  'client key': '客户端私钥',
  'client certificate': '客户端证书',
  'CA certificate': ' CA 证书',
  'this lease has expired or is revoked': '此租约已过期或已撤销',
  'lease {id} has expired or is revoked': '租约 {id} 已过期或已撤销',
  'the key no longer exists; revision {n} was expected': '该键已不存在；预期修订版本为 {n}',
  'another operation on many keys is running on this cluster': '此集群正在执行另一个批量操作',
  'Wait for its end, or cancel it; in a terminal: raftdeck keys cancel':
    '请等待其结束或将其取消；终端命令：raftdeck keys cancel',
  'a gRPC proxy does not tell who the members are': 'gRPC 代理不会说明成员有哪些',
  '{name} cannot be reached from here': '从这里无法到达 {name}',
  'it is the last voter: the cluster would end with it':
    '它是最后一个有投票权的成员：移除后集群将不复存在',
  'no member answers': '没有成员应答',
  '{kind} port {port} of node {node} is in use by {program}':
    '节点 {node} 的端口 {port} 正被 {program} 占用',
  '{kind} port {port} of node {node} is in use': '节点 {node} 的端口 {port} 已被占用',
  'stop that process, or start the cluster with other ports':
    '请结束该进程，或改用其他端口启动集群。',
  'Look at the current value, then decide again.': '请先查看当前的值，再作决定。',
  'the key is at mod revision {n} now; {what}': '该键已在修订版本 {n} 修改；{what}',
  'revision {n} was expected': '预期修订版本为 {n}',
  'it was expected not to exist': '预期它不存在',
  'the key has another value at the same mod revision {n}: the cluster was restored':
    '该键在同一修订版本 {n} 下的值不同：集群曾被恢复',
  'the key comes and goes faster than it can be written': '该键的创建和删除过于频繁，来不及写入',
  'a key has at least one byte': '键至少有一个字节',
  'permission denied: not all may be read': '权限不足：并非全部可读',
  'the watch was refused: {what}': '监听被拒绝：{what}',
  '{endpoint} did not open the watch in time': '{endpoint} 未及时打开监听',
  'the server ended the stream': '服务器结束了流',
  'no endpoint to ask': '没有可询问的端点',
  'no endpoint to call': '没有可调用的端点',
  'the connection is closed': '连接已关闭',
  'no answer in time': '未及时应答',
  'the renewal was not answered in time': '续约未及时得到应答',
  '{n} leases are kept alive already': '已有 {n} 个租约正在保持存活',
  '"{text}" is not an endpoint: host:port, optionally with http:// or https://':
    '"{text}" 不是端点：应为 host:port，可带 http:// 或 https://',
  '"{url}" is no proxy': '"{url}" 不是代理',
  'Write http://host:port or socks5://host:port.':
    '请写成 http://host:port 或 socks5://host:port。',
  'it has {n} bytes': '它有 {n} 字节',
  // Proxies, ssh, and certificates that were given.
  'It wants a user: http://user:password@host:port.':
    '它需要用户：http://user:password@host:port。',
  'Ask whoever runs it to allow the port. {advice}': '请让其管理者允许该端口。{advice}',
  'Is it running? {advice}': '它是否在运行？{advice}',
  'A proxy that the environment names is not used for the hosts in no_proxy.':
    '环境变量中的代理不会用于 no_proxy 中的主机。',
  'Give the certificate of the authority that signed the server’s.':
    '请提供签发服务器证书的颁发机构的证书。',
  'what was given as the {what} is a key': '作为{what}提供的是私钥',
  'there is a {what} and no {other}': '有{what}，但没有{other}',
  'Give both.': '请两者都提供。',
  'the {what} does not belong to the {other} of {subject}': '{what}不属于 {subject} 的{other}',
  'Give the key that the certificate was made with.': '请提供制作该证书时使用的私钥。',
  'the {what} has a passphrase': '{what}设有口令',
  'Give it.': '请提供口令。',
  'the passphrase of the {what} (PKCS#12) is wrong or missing': '{what}（PKCS#12）的口令错误或缺失',
  'the passphrase of the {what} is wrong': '{what}的口令错误',
  'Type it in again.': '请重新输入。',
  'Type it in.': '请输入口令。',
  'the {what} cannot be read: number {n} of {count} is damaged':
    '无法读取{what}：{count} 个中的第 {n} 个已损坏',
  'the {what} cannot be read: {why}': '无法读取{what}：{why}',
  'the {what} cannot be read': '无法读取{what}',
  'It is a PEM file with a line "-----BEGIN PRIVATE KEY-----". Is it whole?':
    '它应为含有 "-----BEGIN PRIVATE KEY-----" 行的 PEM 文件。文件是否完整？',
  'It is a PEM file with a line "-----BEGIN CERTIFICATE-----", or a DER file. Is it whole?':
    '它应为含有 "-----BEGIN CERTIFICATE-----" 行的 PEM 文件，或 DER 文件。文件是否完整？',
  'It is a PEM file with a line "-----BEGIN CERTIFICATE-----", or PKCS#12.':
    '它应为含有 "-----BEGIN CERTIFICATE-----" 行的 PEM 文件，或 PKCS#12 文件。',
  'the {what} (PKCS#12) is encrypted in an old way that is no longer read':
    '{what}（PKCS#12）使用了不再支持的旧加密方式',
  'This makes a new file of it: openssl pkcs12 -legacy -in old.p12 -nodes -out client.pem':
    '此命令可生成新文件：openssl pkcs12 -legacy -in old.p12 -nodes -out client.pem',
  'the {what} is not in the Secret {name}': 'Secret {name} 中没有{what}',
  'cannot read the {what}: {why}': '无法读取{what}：{why}',
  'Check the path, and who may read the file.': '请检查路径，以及谁有权读取该文件。',
  'there is no ssh on this machine': '本机没有 ssh',
  'Install OpenSSH.': '请安装 OpenSSH。',
  '{host} does not reach {address}': '{host} 无法到达 {address}',
  'Is etcd running there, and is it the client port?': 'etcd 是否在那里运行？它是客户端端口吗？',
  'Does "ssh {host}" work in a terminal?': '在终端中 "ssh {host}" 能否正常工作？',
  'ssh to {host}: {what}': '通过 ssh 连接 {host}：{what}',
  'the connection ended': '连接已结束',
  'the password of its database is locked': '其数据库的密码已锁定',
  // Searches, changes of many keys, and files of keys.
  'the text to search for must have 1 to {n} characters': '要搜索的文本须为 1 到 {n} 个字符',
  'the pattern took more than {n} ms for a page': '该模式处理一页超过了 {n} 毫秒',
  'Make the pattern simpler: nested repetitions are slow.': '请简化该模式：嵌套的重复很慢。',
  'the search has ended': '搜索已结束',
  'this operation has been undone already': '此操作已经撤销',
  'there is nothing left to do of this operation': '此操作已没有剩余工作',
  'this operation runs': '此操作正在执行',
  'Cancel it first; in a terminal: raftdeck keys cancel':
    '请先将其取消；终端命令：raftdeck keys cancel',
  'this operation is undone in part': '此操作已部分撤销',
  'there is no lease {id}, or it has ended': '没有租约 {id}，或它已结束',
  'the keys are there already: the new prefix is the old one': '这些键已在该处：新旧前缀相同',
  'a key does not begin with the prefix that is to be replaced: {key}':
    '有键不以要替换的前缀开头：{key}',
  'a key would be left without a name': '有键将没有名称',
  'a lease is not found, though all of them run': '找不到某个租约，尽管它们都未到期',
  'left alone, since the cluster takes no request of their size: {keys} ({n} in all); the others are done':
    '因集群不接受这样大的请求而未更改：{keys}（共 {n} 个）；其余已完成',
  'Say which one it is.': '请指明是哪一种。',
  'Mend them, or leave out what has any.': '请修正，或略去有问题的条目。',
  'the file is not there any more': '该文件已不存在',
  'Choose it again.': '请重新选择。',
  'what this operation changed is not known any more': '已无法得知此操作更改了什么',
  'this was done on another cluster than this one': '此操作是在另一个集群上执行的',
  'the cluster is older than what was done here': '集群的数据早于此处执行的操作',
  'the key is empty': '键为空',
  'the key has {n} bytes, more than {max}': '键有 {n} 字节，超过 {max}',
  'an object with "key" and "value" is expected': '此处应为带有 "key" 和 "value" 的对象',
  'the reading of the file has ended': '文件读取已结束',
  'the key {key} stands in the file twice': '键 {key} 在文件中出现了两次',
  'NAME=value is expected': '此处应为 NAME=value',
  'a quotation mark is not closed': '引号没有闭合',
  'a key is expected here; if the value above has several lines, save it with {command}':
    '此处应为键；若上面的值有多行，请用 {command} 保存',
  'the value of this key is missing': '缺少此键的值',
  '{n} cells: name two columns "key" and "value" in the first row':
    '{n} 个单元格：请在第一行将两列命名为 "key" 和 "value"',
  'a key and a value are expected': '此处应为一个键和一个值',
  'names with values, or a list of keys, are expected': '此处应为带有值的名称，或键的列表',
  'a ConfigMap or a Secret is expected, not: {kind}':
    '此处应为 ConfigMap 或 Secret，而不是：{kind}',
  'wrong checksum': '校验和错误',
  '{key} cannot be a variable: {what}': '{key} 不能作为变量：{what}',
  'the disk of {folder} is too full: {n} MiB more are needed, and {free} MiB are free':
    '{folder} 所在磁盘空间不足：还需要 {n} MiB，可用 {free} MiB',
  'make room there, or set TMPDIR to another folder': '请腾出空间，或将 TMPDIR 设为其他目录',
  'Let the undoing go on to its end first, or put that away.': '请先让撤销完成，或将其移除。',
  'Put this operation away: what it changed is not there.':
    '请移除此操作：它所更改的内容已不存在。',
  'the file may be {kinds}, which come to other keys': '该文件可能是 {kinds}，而它们会得到不同的键',
  'the file has faults: line {n}: {what}': '文件有错误：第 {n} 行：{what}',
  'Export fewer keys, or in another format.': '请导出较少的键，或使用其他格式。',
  // Members.
  '{name} was started and does not answer yet': '{name} 已启动，尚未应答',
  'See its log.': '请查看其日志。',
  'see its log': '请查看其日志',
  'see the logs': '请查看日志',
  'start it first': '请先启动它',
  'no node of this app has the id {id}': '此应用没有 ID 为 {id} 的节点',
  'it is the last node of the cluster': '它是集群的最后一个节点',
  'peer URLs are missing': '缺少 peer URL',
  'the ports of a local node are those it was made with': '本地节点的端口在创建时已确定',
  'this version of etcd would take the learner for a voter from then on, and could never promote it':
    '此版本的 etcd 此后会将该学习者视为投票成员，并且永远无法将其提升',
  'remove the learner, and add it anew with the right peer URLs':
    '请移除该学习者，并用正确的 peer URL 重新添加',
  'the answer names no member': '应答中没有成员',
  'there is no member {name}': '没有成员 {name}',
  'only {up} of {voters} voters would answer, and {n} are needed':
    '{voters} 个投票成员中只有 {up} 个会应答，而需要 {n} 个',
  'etcd refuses the change: too few of the voters that would be left have ever started':
    'etcd 拒绝此更改：剩余的投票成员中，曾经启动过的太少',
  'start the members that were added and never ran, or remove them first':
    '请先启动已添加但从未运行的成员，或将其移除',
  'the cluster takes no further learner': '集群不再接受更多学习者',
  'promote or remove the learner that is there first': '请先提升或移除现有的学习者',
  'a member with this peer URL belongs to the cluster already': '集群中已有使用此 peer URL 的成员',
  'the cluster has no such member: perhaps somebody has removed it':
    '集群中没有该成员：可能已被他人移除',
  'the member votes already': '该成员已有投票权',
  'etcd does not take these peer URLs': 'etcd 不接受这些 peer URL',
  'no node can be asked': '没有可询问的节点',
  'start or remove what is missing first': '请先启动或移除缺失的成员',
  'etcd refuses the change: not all voters have been connected for five seconds':
    'etcd 拒绝此更改：并非所有投票成员都已连接满五秒',
  'see in the Raft view which members do not answer, and start or remove them first':
    '请在 Raft 视图中查看哪些成员没有应答，并先启动或移除它们',
  '{name} does not answer at {address}: another member does':
    '在 {address} 应答的不是 {name}，而是另一个成员',
  'nobody waits for it any more': '已无人等待其结果',
  '{address} gives each call to another member: nothing can be done to {name} alone':
    '{address} 会将每次调用转给不同的成员：无法只对 {name} 执行操作',
  'connect to the address of the member itself': '请连接到该成员自己的地址',
  'a learner belongs to the cluster, or a member that Raftdeck does not run':
    '集群中有学习者，或有不由 Raftdeck 运行的成员',
  'promote or remove it first': '请先提升或移除它',
  '{name} is being defragmented': '{name} 正在进行碎片整理',
  'save the snapshot once that is done': '请在其完成后保存快照',
  'a snapshot of {name} is being taken: defragmented now, it would answer nothing until that ends':
    '正在获取 {name} 的快照：若此时整理碎片，它在快照结束前不会应答',
  'wait for the snapshot, or cancel it': '请等待快照完成，或将其取消',
  'Connect to a member itself.': '请直接连接到某个成员。',
  'etcd refuses the change, since not all members answer: {names}':
    '并非所有成员都有应答，因此 etcd 拒绝此更改：{names}',
  // Storage.
  '{name} is {n} entries behind the others: defragmented now, its data could end up different from theirs':
    '{name} 落后其他成员 {n} 个条目：若此时整理碎片，其数据可能与其他成员不一致',
  'wait until it has caught up': '请等待它追上',
  'the nodes are being restarted already': '节点已在重启',
  '{name} does not answer: without one more node the quorum would be lost':
    '{name} 没有应答：再少一个节点就会失去法定人数',
  '{name} has not come back; the nodes after it run on as they were':
    '{name} 没有恢复；其后的节点保持原样继续运行',
  'it has not started yet': '尚未启动',
  'not reached from here': '从这里无法到达',
  'learners tell no hash': '学习者不提供哈希',
  'it holds nothing, and others do': '它没有数据，而其他成员有',
  'the history was compacted meanwhile: compare again': '历史在此期间被压缩：请重新比较',
  'not running': '未运行',
  'it tells this user nothing': '它不向此用户提供信息',
  'the flags of a remote cluster are set where its members run':
    '远程集群的启动参数在其成员运行的机器上设置',
  // Raft.
  'the id of {name} is not known yet': '尚不知道 {name} 的 ID',
  'there is no node {name}': '没有节点 {name}',
  'this scenario fills the store, which takes too long with this quota':
    '此场景会写满存储，以当前配额耗时过长',
  'Create a local cluster with a quota of {n} MiB or less for it.':
    '请为此创建配额不超过 {n} MiB 的本地集群。',
  'every node must run and follow a leader first': '所有节点须先运行并跟随领导者',
  'this scenario needs {n} nodes': '此场景需要 {n} 个节点',
  'these nodes cannot be disturbed': '无法干扰这些节点',
  'it was not seen within {n} s': '在 {n} 秒内未观察到',
  'there is no scenario {id}': '没有场景 {id}',
  'a scenario plays on this cluster, or is being put right': '此集群上有场景正在运行或正在复原',
  'scenarios play on local clusters only': '场景只能在本地集群上运行',
  'Make one to try this.': '请创建一个来尝试。',
  'no member leads': '没有成员是领导者',
  'the quota was not reached': '未达到配额',
  'the members have not answered yet': '成员尚未应答',
  // Clusters.
  'there is no cluster {id}': '没有集群 {id}',
  'there is no remote cluster {id}': '没有远程集群 {id}',
  'there are {n} remote clusters already': '已有 {n} 个远程集群',
  '{name} is a remote cluster: its nodes are not run by this app':
    '{name} 是远程集群：其节点不由此应用运行',
  'nodes of a clone would serve the same keys, since these are in a database':
    '键在数据库中，克隆的节点会提供相同的键',
  'Save a snapshot, and make a cluster from it.': '请保存快照，并用它创建集群。',
  '{name} has no leader now, so its data cannot be copied': '{name} 目前没有领导者，无法复制其数据',
  'Start it first, or clone it without its data.': '请先启动它，或不带数据进行克隆。',
  'the copy of the data was damaged': '数据的副本已损坏',
  'Raftdeck makes no certificates for this cluster': 'Raftdeck 不为此集群生成证书',
  'a remote cluster is secured where its members run': '远程集群的安全设置在其成员运行的机器上进行',
  'it is being secured or opened already': '正在启用或关闭其安全设置',
  'all nodes are needed, and there is no a leader': '需要所有节点，而目前没有领导者',
  'all nodes are needed, and there is no {names}': '需要所有节点，而缺少 {names}',
  'the nodes of this cluster keep their keys themselves': '此集群的节点自行保存键',
  'only a connection into Kubernetes has Secrets': '只有 Kubernetes 中的连接才有 Secret',
  'this is no file of connections: {what}': '这不是连接文件：{what}',
  'Choose one that "Export connections" has written.': '请选择由“导出连接”生成的文件。',
  'Unlock the passwords, then start the cluster.': '请先解锁密码，再启动集群。',
  'this is not the passphrase': '口令不正确',
  'there is no keychain here': '此处没有钥匙串',
  'there is no passphrase': '没有口令',
  'the keychain loses what it is given': '钥匙串无法保存内容',
  '{path} is no absolute path': '{path} 不是绝对路径',
  '{path} is no snapshot of etcd': '{path} 不是 etcd 快照',
  'Take one with "Save snapshot" or etcdctl snapshot save.':
    '请用“保存快照”或 etcdctl snapshot save 获取。',
  '{path} has no checksum: nobody can tell whether it is whole':
    '{path} 没有校验和：无法判断它是否完整',
  '{path} is damaged: its checksum does not match': '{path} 已损坏：校验和不匹配',
  'Take the snapshot again, or copy the file again.': '请重新获取快照，或重新复制该文件。',
  'other programs have ports of {names}, and too few nodes are left to tell the cluster of new ones':
    '其他程序占用了 {names} 的端口，剩余节点太少，无法将新端口告知集群',
  'stop one of those programs first': '请先结束其中一个程序',
  // Nodes of this machine.
  'cluster {cluster} has no node {name}': '集群 {cluster} 没有节点 {name}',
  'the address of a database is like postgres://user:password@host:5432/database':
    '数据库地址的格式为 postgres://user:password@host:5432/database',
  'In the password write # as %23, / as %2F, ? as %3F and % as %25.':
    '密码中的 # 写作 %23，/ 写作 %2F，? 写作 %3F，% 写作 %25。',
  'invalid cluster definition: {what}': '集群定义无效：{what}',
  '{file} has schema version {version}; this version of Raftdeck reads {n}':
    '{file} 的格式版本为 {version}；此版本的 Raftdeck 只能读取 {n}',
  'open it with the newer Raftdeck that wrote it': '请用写入它的较新 Raftdeck 打开',
  '{file} is not a cluster definition: {what}': '{file} 不是集群定义：{what}',
  'it was left untouched: repair it, or move it away to start anew':
    '该文件未被改动：请修复它，或将其移走后重新开始',
  'give the path of an etcd binary, e.g. /usr/local/bin/etcd':
    '请填写 etcd 程序的路径，例如 /usr/local/bin/etcd',
  'cannot start {program}: {what}': '无法启动 {program}：{what}',
  'node {name} (pid {pid}) does not end, even when killed':
    '节点 {name}（pid {pid}）即使强制终止也未结束',
  'node {name} does not run': '节点 {name} 未运行',
  'no {n} free ports in a row from {port} on': '从 {port} 起没有连续 {n} 个空闲端口',
  'node {name} of {cluster} still runs (pid {pid})':
    '{cluster} 的节点 {name} 仍在运行（pid {pid}）',
  'node {name} was started again meanwhile': '节点 {name} 在此期间已重新启动',
  'the nodes of the cluster do not change any more: its supervisor ends':
    '集群的节点不再变动：应用正在退出',
  'node {name} is not started: its supervisor ends': '节点 {name} 未启动：应用正在退出',
  '{field} {value} is used twice': '{field} {value} 被使用了两次',
  'nodes on a database have no elections to time, and no quota':
    '使用数据库的节点没有选举时间，也没有配额',
  '{path} is no etcd: --version says nothing of the kind': '{path} 不是 etcd：--version 的输出不符',
  '{path} is etcd {version}; {n} or newer is needed':
    '{path} 是 etcd {version}；需要 {n} 或更新版本',
  '{path} --version did not end within 5 s': '{path} --version 在 5 秒内未结束',
  '{path} cannot be run: {what}': '无法运行 {path}：{what}',
  "etcd's data could not be restored: {what}": '无法恢复 etcd 的数据：{what}',
  'only {names} got it. Remove the cluster, and make it anew':
    '只有 {names} 得到了数据。请移除该集群并重新创建',
  '{path} is gone. Put it back, or remove the cluster':
    '{path} 已不存在。请放回该文件，或移除该集群',
  'neither of these is there: {names}': '以下程序都不存在：{names}',
  'etcdutl or etcdctl must lie beside the etcd binary; or choose the bundled nodes':
    'etcdutl 或 etcdctl 须与 etcd 程序位于同一目录；也可选择内置节点',
  'the disk of {folder} is full: free some room': '{folder} 所在磁盘已满：请腾出空间',
  'Windows cannot pause a process by signal': 'Windows 无法通过信号暂停进程',
  'choose others with --base-port': '请用 --base-port 选择其他端口',
  'there are {n} cluster folders already, the limit': '已有 {n} 个集群目录，达到上限',
  'port {port} belongs to another cluster of this data folder':
    '端口 {port} 属于此数据目录中的另一个集群',
  'stop the cluster first': '请先停止集群',
  'More than half of the members must run and reach each other.':
    '须有超过半数的成员运行并能互相连接。',
  'not connected': '未连接',
  // These may fit much else, and come last.
  '{what} refused {address}: {why}': '{what} 拒绝了 {address}：{why}',
  '{what} is not reached: {other}': '无法到达{what}：{other}',
  'the proxy {proxy} ({other})': '代理 {proxy}（{other}）',
  'set for this connection': '为此连接设置',
  'proxy-url in the kubeconfig': 'kubeconfig 中的 proxy-url',
  '{endpoint} does not answer': '{endpoint} 没有应答',
  '{path} is no file': '{path} 不是文件',
  '{path} exists already': '{path} 已存在',
  '{path} cannot be read: {what}': '无法读取 {path}：{what}',
  'cannot read {path}: {what}': '无法读取 {path}：{what}',
  'cannot write {path}: {what}': '无法写入 {path}：{what}',
  'cannot use {port}: {what}': '无法使用 {port}：{what}',
  // What parsers say of a value that is edited.
  'Unexpected end of JSON input': '内容不完整',
  "Unexpected token '{found}'": '此处不应有 {found}',
  'Unexpected string': '此处不应有字符串',
  'Unexpected number': '此处不应有数字',
  'Unexpected non-whitespace character after JSON at position {n}': 'JSON 结束之后还有内容',
  "Expected property name or '}'": '此处应为属性名或 }',
  'Expected double-quoted property name': '此处应为双引号中的属性名',
  "Expected ':' after property name": '属性名之后应为冒号',
  "Expected ',' or '}' after property value": '属性值之后应为逗号或 }',
  "Expected ',' or ']' after array element": '数组元素之后应为逗号或 ]',
  'Unterminated string': '字符串缺少结尾的引号',
  'Bad control character in string literal': '字符串中有控制字符，应写成转义形式',
  'Bad escaped character': '转义字符有误',
  'Bad Unicode escape': 'Unicode 转义有误',
  'No number after minus sign': '负号之后应为数字',
  'Unterminated fractional number': '小数点之后应为数字',
  'Exponent part is missing a number': '指数部分缺少数字',
  '{found} is not valid JSON': '{found} 不是有效的 JSON',
  '{found} closes no open tag': '{found} 没有对应的开始标签',
  'a tag is not closed': '有标签没有结束',
  'not well-formed': '格式有误',
  'All mapping items must start at the same column': '同一映射的各项应从同一列开始',
  'All sequence items must start at the same column': '同一序列的各项应从同一列开始',
  'Map keys must be unique': '键重复',
  'Nested mappings are not allowed in compact mappings': '一行中有多个冒号：值应加引号，或另起一行',
  'Implicit keys need to be on a single line': '键应写在一行内',
  'Implicit map keys need to be followed by map values': '键之后应有冒号和值',
  'Tabs are not allowed as indentation': '缩进不能用制表符',
  'Missing closing {found}': '缺少结尾的 {found}',
  'Unexpected {found} at node end': '此处不应有 {found}',
};
