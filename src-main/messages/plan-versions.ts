// The steps that change etcd's version, and those that remove the obstacles to an upgrade.

export const VERSION_STEPS = {
  'upgrade-rest': {
    en: 'Upgrade {names} to {version}, one at a time with the leader last, and wait until each serves again.',
    zh: '请将 {names} 逐个升级到 {version}（领导者最后），每次等待该成员恢复服务。',
  },
  'upgrade-minor': {
    en: 'Upgrade {names} to the latest release of etcd {version}, one at a time with the leader last, and wait until each serves again.',
    zh: '请将 {names} 逐个升级到 etcd {version} 的最新版本（领导者最后），每次等待该成员恢复服务。',
  },
  'upgrade-with-auth': {
    en: 'If authentication is enabled, etcd does not support this as a rolling upgrade. In that case, stop all members and upgrade them together.',
    zh: '如果启用了认证，etcd 不支持以滚动方式进行此次升级。此时请停止所有成员并一起升级。',
  },
  'upgrade-required': {
    en: 'Upgrade {names} to the latest release of etcd {version}, at least {patch}. Restart one member at a time with the leader last, and wait until each serves again.',
    zh: '请将 {names} 升级到 etcd {version} 的最新版本（至少 {patch}）。逐个重启成员（领导者最后），每次等待该成员恢复服务。',
  },
  'upgrade-supplied': {
    en: 'Upgrade {names} to etcd {version}, one at a time, and wait until each serves again.',
    zh: '请将 {names} 逐个升级到 etcd {version}，每次等待该成员恢复服务。',
  },
  'upgrade-supplied-patch': {
    en: 'Upgrade {names} to etcd {patch} or a later release of {version}, one at a time, and wait until each serves again.',
    zh: '请将 {names} 逐个升级到 etcd {patch} 或 {version} 的更高补丁版本，每次等待该成员恢复服务。',
  },
  'supplying-release': {
    en: 'The release {release} has etcd {patch}.',
    zh: '{release} 版本带有 etcd {patch}。',
  },
  'return-version': {
    en: 'Return {names} to the latest release of etcd {version}, one at a time and with the existing data. That is possible while another member still runs {version}.',
    zh: '请将 {names} 逐个回退到 etcd {version} 的最新版本，并保留现有数据。只要还有其他成员运行 {version}，就可以这样回退。',
  },
  downgrade: {
    en: 'Continue the enabled downgrade. Use only settings that etcd {version} has, because an unknown flag keeps it from starting. Once the status of each member shows the storage version {version}, restart {names} with the latest release of etcd {version}, one at a time with the leader last, and wait until each serves again.',
    zh: '请继续已启用的降级。请只使用 etcd {version} 支持的设置，因为未知参数会导致它无法启动。待每个成员的状态都显示存储版本为 {version} 后，用 etcd {version} 的最新版本逐个重启 {names}（领导者最后），每次等待该成员恢复服务。',
  },
  'cancel-downgrade': {
    en: 'No member has been downgraded yet, so run etcdctl downgrade cancel, unless you still want etcd {version}.',
    zh: '目前还没有成员降级，因此除非仍要改用 etcd {version}，否则请运行 etcdctl downgrade cancel。',
  },
  'check-upgrade': {
    en: 'Check whether the cluster can be upgraded, and follow the steps of that check before you upgrade another member.',
    zh: '请检查集群能否升级，并在升级其他成员之前先执行该检查给出的步骤。',
  },
  'check-download': {
    en: 'Check again without the limits of size and time, which reads every database completely. If a database cannot be read, its results remain unknown.',
    zh: '请取消大小和时间限制后重新检查，这会完整读取每个数据库。无法读取的数据库，其结果仍然未知。',
  },
  'resolve-unknown': {
    en: 'Resolve the stated causes of the unknown results. If authentication is enabled, take the remaining steps as root, with --user root on the command line.',
    zh: '请排除上述导致结果未知的原因。如果启用了认证，请以 root 身份执行其余步骤（命令行中使用 --user root）。',
  },
  'read-metrics': {
    en: "Raftdeck checks the members' processes, links and quotas itself if you add their metrics addresses, with --metrics-endpoints or in the connection.",
    zh: '如果通过 --metrics-endpoints 或在连接中添加成员的指标地址，Raftdeck 会自行检查其进程、链路和配额。',
  },
  'check-hosts': {
    en: 'Check the following on the hosts of {names}, and correct it before you restart any member.',
    zh: '请在 {names} 的主机上检查以下各项，并在重启任何成员之前予以纠正。',
  },
  'check-forced': {
    en: 'No variable or configuration file may set force-new-cluster.',
    zh: '任何环境变量或配置文件都不得设置 force-new-cluster。',
  },
  'check-listener': {
    en: 'Each member must listen at its peer URL in the member list.',
    zh: '每个成员都必须在成员列表中它的对等 URL 上监听。',
  },
  'check-peer-dates': {
    en: 'The certificates in peer-cert-file, peer-trusted-ca-file and any peer-client-cert-file must be valid for {days} more days, which openssl x509 -noout -enddate -in FILE shows. Raftdeck can read the peer certificate of a member only if the connection reaches its peer port.',
    zh: 'peer-cert-file、peer-trusted-ca-file 以及 peer-client-cert-file（如有）中的证书，其剩余有效期必须至少为 {days} 天，可用 openssl x509 -noout -enddate -in FILE 查看。只有当连接能访问成员的对等端口时，Raftdeck 才能读取其成员间证书。',
  },
  'check-process': {
    en: 'The recent log must show no repeated starts, no lost connections to peers and no "too many open files".',
    zh: '最近的日志中不得出现反复启动、与其他成员的连接中断或“too many open files”。',
  },
  'check-quota': {
    en: 'The database must be below {percent}% of quota-backend-bytes, whose default is 2 GiB.',
    zh: '数据库大小必须低于 quota-backend-bytes（默认 2 GiB）的 {percent}%。',
  },
  'repair-first': {
    en: 'Examine the cluster, and repair it before you upgrade it.',
    zh: '请检查集群，并在升级之前先修复。',
  },
  republish: {
    en: "Restart all members once more on their current version, one at a time. Each start corrects the member's row in every database.",
    zh: '请以当前版本再次逐个重启所有成员。每次启动都会在所有数据库中更正该成员的记录。',
  },
  'replace-outdated': {
    en: 'Only if a member still has stale rows after that, replace that member, so that it receives a new database.',
    zh: '仅当此后仍有成员存在残留记录时，才替换该成员，使其获得新的数据库。',
  },
  'force-snapshot': {
    en: 'Restart {names} one at a time with --snapshot-count=1, and wait until each logs "saved snapshot" and serves again.',
    zh: '请使用 --snapshot-count=1 逐个重启 {names}，每次等待该成员记录“saved snapshot”并恢复服务。',
  },
  'end-force-snapshot': {
    en: 'Then restore the previous --snapshot-count, and restart each of them again.',
    zh: '然后恢复原来的 --snapshot-count，并再次逐个重启。',
  },
  'prepare-removal': {
    en: 'Without both restarts, removing a stale member crashes etcd 3.6.',
    zh: '如果没有完成这两次重启，移除残留成员会使 etcd 3.6 崩溃。',
  },
  'remove-stale': {
    en: 'Remove the stale member {name} by its ID. Do not stop a server or delete any data for it.',
    zh: '请按 ID 移除残留成员 {name}。不要为此停止任何服务器或删除任何数据。',
  },
  'remove-through': {
    en: 'Not every member lists it, so run raftdeck {args} with only the address of {name} in --endpoints.',
    zh: '并非所有成员都列有它，因此请运行 raftdeck {args}，并在 --endpoints 中只给出 {name} 的地址。',
  },
  'change-flags': {
    en: 'Change the listed settings of {names}, and restart one member at a time. Keep the value of a replaced flag.',
    zh: '请修改 {names} 上列出的设置，并逐个重启成员。被替换的参数请保留其值。',
  },
  'feature-gates': {
    en: 'Set a feature gate to false if its flag was false, and join the gates with commas in one --feature-gates.',
    zh: '如果原参数为 false，请将对应的特性开关设为 false；多个特性开关请用逗号合并到一个 --feature-gates 中。',
  },
  'compare-flags': {
    en: 'Search the flags, ETCD_ variables and configuration files of {names} for the settings that etcd {version} no longer has: {flags}. Change them as {url} describes, because etcd ignores some of them and fails to start with others.',
    zh: '请在 {names} 的参数、ETCD_ 环境变量和配置文件中查找 etcd {version} 不再支持的设置：{flags}。请按 {url} 修改，因为 etcd 会忽略其中一部分，另一部分则会导致启动失败。',
  },
  'check-variables': {
    en: 'Check the ETCD_ variables of {names}, which etcd does not report. etcd {version} ignores the variables of the flags that it no longer has, which {url} lists.',
    zh: '请查看 {names} 的 ETCD_ 环境变量，etcd 不会报告它们。etcd {version} 会忽略已废弃参数对应的环境变量，这些参数见 {url}。',
  },
  'unset-variables': {
    en: 'Unset {variables}, or the new version does not start.',
    zh: '请取消设置 {variables}，否则新版本无法启动。',
  },
  'check-v2': {
    en: 'Run etcdutl check v2store --data-dir DIR for each member, where DIR is a new copy of its data folder. Do that even if the v2 API was never enabled, because /health can write v2 requests too. Use etcdutl {patch} or a later release of {version}. Do not upgrade until it finds no v2 content in any copy.',
    zh: '请为每个成员运行 etcdutl check v2store --data-dir DIR，其中 DIR 是其数据目录的新副本。即使从未启用 v2 API 也要执行，因为 /health 也可能写入 v2 请求。请使用 etcdutl {patch} 或 {version} 的更高补丁版本。在所有副本中都查不到 v2 内容之前，请勿升级。',
  },
  'if-v2': {
    en: 'Only if that finds v2 content: make sure that no member has enable-v2 set, and continue with this step.',
    zh: '仅当发现 v2 内容时：请确认没有任何成员设置了 enable-v2，然后继续此步骤。',
  },
  'if-v2-keys': {
    en: 'Only if it still finds v2 content: the v2 store has keys. Restart one member with --enable-v2, which is temporary.',
    zh: '仅当仍然发现 v2 内容时：v2 存储中存在键。请临时使用 --enable-v2 重启一个成员。',
  },
  'clear-v2': {
    en: 'Stop the clients of the v2 API, and save or migrate its keys, which no snapshot contains. Delete all v2 keys, users and roles.',
    zh: '请停止使用 v2 API 的客户端，并保存或迁移 v2 的键（快照不包含它们）。删除所有 v2 的键、用户和角色。',
  },
  'end-v2': {
    en: 'Then restart that member without --enable-v2, and repeat the previous step.',
    zh: '然后去掉 --enable-v2 重启该成员，并重复上一步。',
  },
  'snapshot-v2': {
    en: 'v2 requests stay in the WAL until the next Raft snapshot, so force one now that the v2 API is off.',
    zh: 'v2 请求在下一次 Raft 快照之前仍留在 WAL 中，因此请在 v2 API 关闭后强制生成一次快照。',
  },
  'check-v2-again': {
    en: 'Then repeat the check with etcdutl on new copies.',
    zh: '然后对新的副本再次用 etcdutl 检查。',
  },
  'verify-upgrade': {
    en: 'Examine the cluster, to confirm that all members work.',
    zh: '检查集群，确认所有成员都正常工作。',
  },
} as const;
