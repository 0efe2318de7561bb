// Messages about local node processes and data folders.
import { defineMessages } from '#base/message.ts';

export const supervisorMessage = defineMessages('supervisor', {
  // Data folders
  notDataDir: {
    en: '{dir} is not a Raftdeck data folder: it is not empty and has no {marker}',
    zh: '{dir} 不是 Raftdeck 数据目录：该目录非空，且没有 {marker}',
  },
  notDataDirHint: {
    en: 'Nothing was changed. Choose an empty or new folder with --data-dir.',
    zh: '未做任何更改。请用 --data-dir 指定一个空目录或新目录。',
  },
  badMarker: {
    en: '{file} is not a valid marker of a Raftdeck data folder',
    zh: '{file} 不是有效的 Raftdeck 数据目录标记文件',
  },
  newerLayout: {
    en: '{dir} has layout version {found}; this version of Raftdeck supports {supported}',
    zh: '{dir} 的布局版本为 {found}；当前 Raftdeck 仅支持 {supported}',
  },
  upgradeHint: {
    en: 'Open it with the newer version of Raftdeck that created it.',
    zh: '请使用创建它的较新版本 Raftdeck 打开。',
  },
  folderOfApp: {
    en: '{dir} holds the app\'s clusters, not a cluster of "raftdeck up"',
    zh: '{dir} 存放的是应用的集群，而不是“raftdeck up”的集群',
  },
  folderOfUp: {
    en: '{dir} holds a cluster of "raftdeck up", not the app\'s clusters',
    zh: '{dir} 存放的是“raftdeck up”的集群，而不是应用的集群',
  },
  otherFolderHint: {
    en: 'Choose another folder with --data-dir.',
    zh: '请用 --data-dir 指定其他目录。',
  },
  unwritable: {
    en: 'cannot use {dir} as data folder: {cause}',
    zh: '无法将 {dir} 用作数据目录：{cause}',
  },
  otherOwnerHint: {
    en: '{path} belongs to {owner}, who has probably run Raftdeck on this data folder. As root, run: {command}',
    zh: '{path} 属于 {owner}，该用户可能曾在此数据目录上运行 Raftdeck。请以 root 身份运行：{command}',
  },
  unwritableHint: {
    en: 'Choose a writable folder with --data-dir.',
    zh: '请用 --data-dir 指定一个可写的目录。',
  },
  accessDenied: { en: 'permission denied', zh: '权限不足' },
  readOnlyFileSystem: { en: 'the file system is read-only', zh: '文件系统为只读' },
  diskFull: { en: 'the disk is full', zh: '磁盘已满' },
  pathHasFile: { en: 'a part of the path is a file', zh: '路径中有一部分是文件' },
  cannotCreate: { en: 'the folder cannot be created there', zh: '无法在该位置创建目录' },

  // Cluster definitions
  invalidDefinition: { en: 'invalid cluster definition: {cause}', zh: '集群定义无效：{cause}' },
  invalidField: { en: '{field}: {cause}', zh: '{field}: {cause}' },
  corruptDefinition: {
    en: '{file} is not a cluster definition: {cause}',
    zh: '{file} 不是集群定义：{cause}',
  },
  corruptDefinitionHint: {
    en: 'The file was not changed. Repair it, or move it away to start over.',
    zh: '该文件未被修改。请修复它，或将其移走后重新开始。',
  },
  invalidJson: { en: 'not valid JSON ({details})', zh: '不是有效的 JSON（{details}）' },
  newerSchema: {
    en: '{file} has schema version {found}; this version of Raftdeck reads {supported}',
    zh: '{file} 的格式版本为 {found}；当前 Raftdeck 仅支持 {supported}',
  },
  idMismatch: {
    en: 'the definition has a different cluster ID: {id}',
    zh: '定义中的集群 ID 不一致：{id}',
  },
  strictOnEtcd: {
    en: 'only bundled nodes support this setting, etcd does not',
    zh: '仅内置节点支持此设置，etcd 不支持',
  },
  strictOnDatabase: {
    en: 'nodes on a database do not wait for each other',
    zh: '基于数据库的节点不会互相等待',
  },
  v2OnDatabase: {
    en: 'nodes on a database do not serve the etcd v2 API',
    zh: '基于数据库的节点不提供 etcd v2 API',
  },
  temporaryOnDatabase: {
    en: 'a cluster on a database cannot be temporary, because its keys stay in the database',
    zh: '基于数据库的集群不能是临时集群，因为键会保留在数据库中',
  },
  restoreOnDatabase: {
    en: 'to restore a snapshot into a database, run: raftdeck node --database-url URL --experimental-restore-from FILE',
    zh: '如需将快照恢复到数据库，请运行：raftdeck node --database-url URL --experimental-restore-from FILE',
  },
  timingOnDatabase: {
    en: 'nodes on a database have no election timing and no quota',
    zh: '基于数据库的节点没有选举时间设置，也没有配额',
  },

  // Clusters and nodes
  noSuchCluster: { en: 'there is no cluster {id}', zh: '集群 {id} 不存在' },
  noSuchNode: {
    en: 'cluster {cluster} has no node {node}',
    zh: '集群 {cluster} 中没有节点 {node}',
  },
  tooManyClusters: {
    en: 'the data folder has reached the limit of {count} cluster folders',
    zh: '数据目录已达到 {count} 个集群目录的上限',
  },
  folderExists: { en: 'the folder {dir} already exists', zh: '目录 {dir} 已存在' },
  mayBeRunning: {
    en: 'node {node} may still be running (pid {pid}), so its files were kept',
    zh: '节点 {node} 可能仍在运行（pid {pid}），因此保留了它的文件',
  },
  mayBeRunningHint: {
    en: 'Check process {pid}, and try again after it has exited.',
    zh: '请检查进程 {pid}，并在它退出后重试。',
  },
  noProcessList: {
    en: 'node {node} may still be running, because the system did not list its processes; its files were kept',
    zh: '系统未列出进程，节点 {node} 可能仍在运行，因此保留了它的文件',
  },
  noProcessListHint: {
    en: 'Try again, or make sure that the node has exited and delete {dir} yourself.',
    zh: '请重试；或者确认该节点已退出，然后自行删除 {dir}。',
  },
  restartedMeanwhile: {
    en: 'node {node} was restarted during this change',
    zh: '节点 {node} 在此变更期间被重新启动',
  },
  changeDuringShutdown: {
    en: "cannot change the cluster's nodes: Raftdeck is shutting down",
    zh: '无法更改集群的节点：Raftdeck 正在退出',
  },
  startDuringShutdown: {
    en: 'cannot start node {node}: Raftdeck is shutting down',
    zh: '无法启动节点 {node}：Raftdeck 正在退出',
  },
  spawnFailed: { en: 'cannot start {path}: {details}', zh: '无法启动 {path}：{details}' },
  notRunning: { en: 'node {node} is not running', zh: '节点 {node} 未在运行' },
  unkillable: {
    en: 'node {node} (pid {pid}) did not exit after SIGKILL',
    zh: '节点 {node}（pid {pid}）在收到 SIGKILL 后仍未退出',
  },
  cannotPause: {
    en: 'on Windows, only a running Raftdeck node of this release can be paused, and {node} is not one',
    zh: '在 Windows 上只能暂停本版本中正在运行的 Raftdeck 节点，而 {node} 不是',
  },
  stateUnknown: {
    en: 'cannot determine whether process {pid} is node {node}, because the system did not report its start time',
    zh: '无法判断进程 {pid} 是否为节点 {node}，因为系统未报告其启动时间',
  },
  stateUnknownHint: {
    en: 'Try again, or end process {pid} yourself if it is the node.',
    zh: '请重试；如果进程 {pid} 就是该节点，也可以自行结束它。',
  },
  nodeDiskFull: {
    en: 'the disk of {dir} is full: free some space',
    zh: '{dir} 所在的磁盘已满：请释放空间',
  },
  stderrUnreadable: {
    en: "(cannot read the node's stderr: {details})",
    zh: '（无法读取节点的 stderr：{details}）',
  },

  // Ports. The parameter `step` is one of the first two names.
  clientPort: { en: 'client port {port} of node {node}', zh: '节点 {node} 的客户端端口 {port}' },
  peerPort: { en: 'peer port {port} of node {node}', zh: '节点 {node} 的对等端口 {port}' },
  portUnusable: { en: 'cannot bind {step}: {code}', zh: '无法绑定{step}：{code}' },
  portInUse: { en: '{step} is in use', zh: '{step} 已被占用' },
  portInUseBy: {
    en: '{step} is in use by pid {pid} ({command})',
    zh: '{step} 已被 pid {pid}（{command}）占用',
  },
  peerPortInUseHint: {
    en: 'Stop that process, or use other ports: "clusters start" takes --other-ports, "up" takes another --port, and a new cluster takes --base-port.',
    zh: '请停止该进程，或使用其他端口：“clusters start”支持 --other-ports，“up”可指定另一个 --port，新集群支持 --base-port。',
  },
  portInUseHint: {
    en: 'Stop that process, or start the cluster on other ports: "up", "clusters create" and "clusters set" take --port.',
    zh: '请停止该进程，或使用其他端口启动集群：“up”、“clusters create”和“clusters set”均支持 --port。',
  },
  otherServer: {
    en: 'the server at {url} was not started with the arguments of node {node}, so Raftdeck does not use it',
    zh: '{url} 上的服务器不是用节点 {node} 的参数启动的，因此 Raftdeck 不使用它',
  },
  otherServerHint: {
    en: 'Stop that server or make your wrapper pass all its arguments on to etcd, and then stop and start this cluster, which is kept. To use the server instead, remove this cluster, run the server yourself, and add it as a connection: raftdeck connections add NAME --endpoints {url}',
    zh: '请停止该服务器或让包装脚本把全部参数传给 etcd，然后停止并重新启动此集群（集群已保留）。如需改用该服务器，请移除此集群，自行运行该服务器，并将其添加为连接：raftdeck connections add NAME --endpoints {url}',
  },
  noFreePorts: {
    en: 'cannot find {count} consecutive free ports starting at {from}',
    zh: '从 {from} 起找不到 {count} 个连续的空闲端口',
  },
  noFreePortsHint: {
    en: 'Choose other ports with --base-port.',
    zh: '请用 --base-port 指定其他端口。',
  },

  // etcd binaries
  notAbsolute: { en: '{path} is not an absolute path', zh: '{path} 不是绝对路径' },
  notEtcd: {
    en: '{path} is not etcd: --version printed no etcd version',
    zh: '{path} 不是 etcd：--version 未输出 etcd 版本',
  },
  etcdTooOld: {
    en: '{path} is etcd {version}; {oldest} or newer is needed',
    zh: '{path} 是 etcd {version}；需要 {oldest} 或更高版本',
  },
  versionTimeout: {
    en: '{path} --version did not finish within 5 s',
    zh: '{path} --version 未在 5 秒内结束',
  },
  cannotRun: { en: '{path} cannot be run: {details}', zh: '无法运行 {path}：{details}' },
  etcdPathHint: {
    en: 'Enter the path of an etcd binary, such as /usr/local/bin/etcd.',
    zh: '请输入 etcd 可执行文件的路径，例如 /usr/local/bin/etcd。',
  },
  restoreFailed: {
    en: 'the snapshot could not be restored: {cause}',
    zh: '无法恢复快照：{cause}',
  },
  partialRestore: {
    en: 'only {nodes} received the data. Remove the cluster and create it again',
    zh: '只有 {nodes} 获得了数据。请移除该集群后重新创建',
  },
  snapshotMissing: {
    en: '{snapshot} is missing. Put the file back, or remove the cluster',
    zh: '{snapshot} 不存在。请放回该文件，或移除该集群',
  },
  restoreToolMissing: {
    en: 'neither of these programs exists: {programs}',
    zh: '以下程序均不存在：{programs}',
  },
  restoreToolMissingHint: {
    en: 'Install etcdutl or etcdctl in the folder of the etcd binary, or use the bundled nodes.',
    zh: '请将 etcdutl 或 etcdctl 安装到 etcd 可执行文件所在的目录，或使用内置节点。',
  },
  exitedWithCode: { en: 'exited with code {code}', zh: '退出码 {code}' },
  exitedWithCodeAndCause: {
    en: 'exited with code {code}: {cause}',
    zh: '退出码 {code}：{cause}',
  },
  killedBy: { en: 'killed by {signal}', zh: '被 {signal} 终止' },
  killedByWithCause: { en: 'killed by {signal}: {cause}', zh: '被 {signal} 终止：{cause}' },
  nodeError: { en: 'raftdeck node: {cause}', zh: 'raftdeck node：{cause}' },
  nodeErrorWithAdvice: {
    en: 'raftdeck node: {cause}\n  {advice}',
    zh: 'raftdeck node：{cause}。{advice}',
  },
});
