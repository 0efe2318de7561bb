// The steps for a cluster that has its members: access, space, versions, speed and clients.

export const UPKEEP_STEPS = {
  // Access.
  'renew-certificate': {
    en: 'Renew the certificate on {names}, and replace its files in place, including any intermediate CA. etcd reads them for each new connection, so it needs no restart. Check the dates of the peer certificates too.',
    zh: '请续期 {names} 上的证书，并原地替换其文件（包括中间 CA）。etcd 会在每次建立新连接时读取这些文件，因此无需重启。请同时检查成员间证书的有效期。',
  },
  'renew-client': {
    en: 'Renew the client certificate of this connection, and those of other clients that were issued with it.',
    zh: '请续期此连接的客户端证书，以及与它同时签发的其他客户端证书。',
  },
  'replace-certificate': {
    en: "Give {name} a certificate from the cluster's CA that is valid for {url}, and replace its files in place. It needs no restart, and its data is not affected.",
    zh: '请为 {name} 提供由集群 CA 签发且对 {url} 有效的证书，并原地替换其文件。无需重启，其数据不受影响。',
  },
  'renew-authority': {
    en: 'Renew the CA certificate with its existing key, and give it to all clients and members. Then restart the members one at a time, and wait until each serves again.',
    zh: '请使用现有密钥续期 CA 证书，并分发给所有客户端和成员。然后逐个重启成员，每次等待该成员恢复服务。',
  },
  'free-descriptors': {
    en: "On the host of {names}, find the client that holds the most connections, and make it close them. If they are all needed, raise etcd's limit of open files. Restarting a member only moves them to the others.",
    zh: '请在 {names} 的主机上找出占用连接最多的客户端，并让它关闭这些连接。如果这些连接都是必需的，请调高 etcd 的打开文件数上限。重启成员只会把连接转移到其他成员。',
  },
  'drop-address': {
    en: 'No member has the address {urls}. Unless you are replacing its member, remove it from this connection and from the settings of your clients.',
    zh: '没有成员使用地址 {urls}。除非正在替换该地址的成员，否则请从此连接和各客户端的配置中将其删除。',
  },
  'advertise-url': {
    en: 'Set --advertise-client-urls of {name} to an address at which clients reach it, such as {url}. Restart it, and wait until it serves again.',
    zh: '请将 {name} 的 --advertise-client-urls 设为客户端可访问的地址，例如 {url}。然后重启该成员，并等待其恢复服务。',
  },

  // Space.
  'reclaim-full': {
    en: 'Compact the history, defragment one member at a time with the leader last, and disarm the NOSPACE alarm.',
    zh: '压缩历史，逐个整理成员的碎片（领导者最后），并解除 NOSPACE 告警。',
  },
  reclaim: {
    en: 'Compact the history, and defragment one member at a time with the leader last.',
    zh: '压缩历史，并逐个整理成员的碎片（领导者最后）。',
  },
  'reclaim-now': {
    en: 'Only if {names} cannot be brought back soon: run raftdeck storage reclaim with --force now, although reads then fail too while each member is defragmented. Run it again when a missing member returns, because its full database raises the alarm again.',
    zh: '仅当 {names} 无法很快恢复时：请立即运行 raftdeck storage reclaim 并加上 --force，但整理每个成员的碎片期间读取也会失败。缺失的成员恢复后请再运行一次，因为它已满的数据库会再次触发告警。',
  },
  'reclaim-skips-learner': {
    en: 'The command skips the learner {names}, and cannot disarm the alarm while the learner is full. In that case, stop the learner, run etcdutl defrag --data-dir with its data folder as the user that runs etcd, start it, and run the command again.',
    zh: '该命令会跳过学习者 {names}，只要学习者的数据库仍是满的，就无法解除告警。此时请停止该学习者，以运行 etcd 的用户对其数据目录运行 etcdutl defrag --data-dir，重新启动它，然后再次运行该命令。',
  },
  'reclaim-old': {
    en: 'Compact all but the last {n} revisions, and free their space.',
    zh: '压缩最近 {n} 个修订版本之前的历史，并释放其空间。',
  },
  'defragment-now': {
    en: 'Only if {names} cannot be brought back soon: run raftdeck storage defragment --force and then raftdeck storage disarm nospace --force now, although reads then fail too while each member is defragmented. Repeat both when a missing member returns, because its full database raises the alarm again.',
    zh: '仅当 {names} 无法很快恢复时：请立即运行 raftdeck storage defragment --force，再运行 raftdeck storage disarm nospace --force，但整理每个成员的碎片期间读取也会失败。缺失的成员恢复后请重复这两条命令，因为它已满的数据库会再次触发告警。',
  },
  'save-if-full': {
    en: 'Only if a member is still too full, or the NOSPACE alarm returns: save a snapshot with raftdeck backup, which keeps the history.',
    zh: '仅当仍有成员过满或 NOSPACE 告警再次出现时：请用 raftdeck backup 保存快照，以保留历史。',
  },
  'reclaim-if-full': {
    en: 'Only if a member is still too full, or the NOSPACE alarm returns: compact the history and free its space with raftdeck storage reclaim.',
    zh: '仅当仍有成员过满或 NOSPACE 告警再次出现时：请用 raftdeck storage reclaim 压缩历史并释放其空间。',
  },
  'make-space-first': {
    en: 'The current values alone nearly fill the quota, which a reclaim would not change. Find the largest keys with raftdeck keys usage and delete those that you no longer need, or raise --quota-backend-bytes on one member at a time.',
    zh: '当前值本身就几乎占满了配额，回收无法改变这一点。请用 raftdeck keys usage 找出最大的键并删除不再需要的键，或逐个成员调高 --quota-backend-bytes。',
  },
  'make-space-first-local': {
    en: 'The current values alone nearly fill the quota, which a reclaim would not change. Delete the keys that you no longer need, or choose Raise quota in Storage.',
    zh: '当前值本身就几乎占满了配额，回收无法改变这一点。请删除不再需要的键，或在“存储”中调高配额。',
  },
  'make-space': {
    en: 'Only if the database is still too full: find the largest keys with raftdeck keys usage and delete them, or raise --quota-backend-bytes on one member at a time. Then reclaim the space again.',
    zh: '仅当数据库仍然过满时：请用 raftdeck keys usage 找出最大的键并删除，或逐个成员调高 --quota-backend-bytes，然后再次回收空间。',
  },
  'make-space-local': {
    en: 'Only if the database is still too full: delete the largest keys, or choose Raise quota in Storage. Then reclaim the space again.',
    zh: '仅当数据库仍然过满时：请删除最大的键，或在“存储”中调高配额，然后再次回收空间。',
  },
  'raise-quota': {
    en: 'The quota of {names} is smaller than that of the others. Set --quota-backend-bytes={bytes} there, and restart one member at a time.',
    zh: '{names} 的配额小于其他成员。请为其设置 --quota-backend-bytes={bytes}，并逐个重启成员。',
  },
  defragment: {
    en: 'Defragment one member at a time, with the leader last. This keeps the history.',
    zh: '逐个整理成员的碎片（领导者最后）。历史会保留。',
  },
  'needs-disk': {
    en: 'Each member needs up to {size} of free disk space for the new database file, so check that with df first.',
    zh: '每个成员最多需要 {size} 空闲磁盘空间来存放新的数据库文件，请先用 df 确认。',
  },
  'needs-disk-unknown': {
    en: 'Each member needs free disk space for a second copy of its database, so check that with df first.',
    zh: '每个成员都需要足够的空闲磁盘空间来存放数据库的第二份副本，请先用 df 确认。',
  },
  'free-disk': {
    en: 'A defragmentation has failed on {names}, probably for lack of disk space. While none is running, delete any file member/snap/db.tmp.* there, which is an incomplete copy, and no other file of etcd. Then free more space or enlarge the disk.',
    zh: '{names} 上曾有碎片整理失败，可能是因为磁盘空间不足。请在没有碎片整理运行时删除其中的 member/snap/db.tmp.* 文件，它们是不完整的副本；请勿删除 etcd 的其他文件。然后释放更多空间或为磁盘扩容。',
  },
  'if-disk-free': {
    en: 'Only if every member now has that space: take this step with raftdeck {args}.',
    zh: '仅当每个成员现在都有这么多空间时：请用 raftdeck {args} 执行此步骤。',
  },
  'raise-quota-instead': {
    en: 'Only if a disk cannot get that space: set --quota-backend-bytes={bytes} on all members instead, and restart one at a time. etcd reuses its free pages before the file grows, but enlarge the disk soon.',
    zh: '仅当某块磁盘无法腾出这些空间时：请改为在所有成员上设置 --quota-backend-bytes={bytes}，并逐个重启。etcd 会先复用空闲页再增大文件，但请尽快为磁盘扩容。',
  },
  'compact-all': {
    en: 'Compact the history to the current revision.',
    zh: '将历史压缩到当前修订版本。',
  },
  'compact-old': {
    en: 'Compact all but the last {n} revisions, that is, to the current revision minus {n}.',
    zh: '压缩最近 {n} 个修订版本之前的历史，即压缩到当前修订版本减去 {n}。',
  },
  'how-to-compact': {
    en: 'Use Storage, or run etcdctl compact REVISION with the address of a voter; etcdctl endpoint status -w json prints the current revision. Wait until the log of {names} reports "finished scheduled compaction".',
    zh: '请使用“存储”，或对一个投票成员的地址运行 etcdctl compact REVISION；etcdctl endpoint status -w json 会输出当前修订版本。等待 {names} 的日志出现“finished scheduled compaction”。',
  },
  'defragment-learner': {
    en: 'etcd cannot defragment a running learner. Stop {names}, run etcdutl defrag --data-dir with its data folder as the user that runs etcd, and start it again.',
    zh: 'etcd 无法整理运行中的学习者。请停止 {names}，以运行 etcd 的用户对其数据目录运行 etcdutl defrag --data-dir，然后重新启动。',
  },
  'disarm-nospace': {
    en: 'Disarm the NOSPACE alarm. Raftdeck first checks that every member has free space.',
    zh: '解除 NOSPACE 告警。Raftdeck 会先确认每个成员都有可用空间。',
  },
  'auto-compact': {
    en: 'Set --auto-compaction-retention, for example to 1h. Restart the members one at a time, and wait until each serves again.',
    zh: '请设置 --auto-compaction-retention（例如 1h）。然后逐个重启成员，每次等待该成员恢复服务。',
  },
  'auto-compact-local': {
    en: 'Choose Auto-compaction in Storage, which restarts the nodes one at a time.',
    zh: '请在“存储”中设置自动压缩，节点会逐个重启。',
  },
  'growth-is-history': {
    en: 'The writes to {writtenKeys} mostly change existing keys, so they add history, which only compaction frees.',
    zh: '对 {writtenKeys} 的写入大多是变更现有的键，因此增加的是历史，只有压缩才能释放。',
  },
  'if-growth-is-history': {
    en: 'Only if the growth is history, from keys that are rewritten or deleted: limit the history with auto-compaction.',
    zh: '仅当增长来自被改写或删除的键留下的历史时：请用自动压缩来限制历史。',
  },
  'limit-history': {
    en: 'Unless a client such as kube-apiserver compacts, set or shorten --auto-compaction-retention, so that the writes of two such periods fit in the quota. Restart the members one at a time, and wait until each serves again.',
    zh: '如果没有 kube-apiserver 等客户端负责压缩，请设置或缩短 --auto-compaction-retention，使两个保留期内的写入量不超过配额。然后逐个重启成员，每次等待该成员恢复服务。',
  },
  'limit-history-local': {
    en: 'Choose Auto-compaction in Storage, with a retention short enough that the writes of two such periods fit in the quota. This restarts the nodes one at a time.',
    zh: '请在“存储”中设置自动压缩，使两个保留期内的写入量不超过配额。节点会逐个重启。',
  },
  'check-compaction': {
    en: 'Find out whether the members have auto-compaction in their variables or configuration file. Do not compact before that, because the history may be kept on purpose.',
    zh: '请查明成员的环境变量或配置文件中是否启用了自动压缩。在此之前请勿压缩，历史可能是有意保留的。',
  },
  'find-growth': {
    en: 'If the database is still growing, find the keys that receive the bytes, and stop the client that writes them. Do that before any snapshot, because compaction frees no space during a download.',
    zh: '如果数据库仍在增长，请找出写入量最大的键，并停止写入它们的客户端。请先完成这一步再下载快照，因为下载期间压缩不会释放空间。',
  },
  'stop-writer': {
    en: 'Stop or throttle the client that writes {writtenKeys}, which received the most bytes in a recent sample: {rate} per second.',
    zh: '请停止写入 {writtenKeys} 的客户端或对其限流。在最近的采样中，该处的写入量最大：每秒 {rate}。',
  },
  'stop-last-writer': {
    en: 'Stop or throttle the client that writes {writtenKeys}, which received the most bytes just before the alarm.',
    zh: '请停止写入 {writtenKeys} 的客户端或对其限流。告警前不久，该处的写入量最大。',
  },
  'find-last-writer': {
    en: 'Find the keys that received the last writes before the alarm, and stop the client that wrote them. Otherwise it fills the database again.',
    zh: '请找出告警前最后写入的键，并停止写入它们的客户端，否则它会再次写满数据库。',
  },
  'download-too-slow': {
    en: 'Do not start it while the growth continues: the space lasts about {minutes} min, so its {size} would have to download faster than {rate} per second.',
    zh: '增长仍在持续时请勿开始：剩余空间约可维持 {minutes} 分钟，{size} 的快照须以每秒 {rate} 以上的速度下载才能及时完成。',
  },

  // Versions, speed and clients.
  'upgrade-patch': {
    en: 'Upgrade {names} to the latest patch release of the same series, one at a time with the leader last. Choose at least 3.4.38 or 3.5.23: before those, a defragmentation can corrupt a member that is receiving a snapshot.',
    zh: '请将 {names} 逐个升级到同一系列的最新补丁版本（领导者最后）。至少应为 3.4.38 或 3.5.23：在更早的版本中，碎片整理可能损坏正在接收快照的成员。',
  },
  'add-metrics': {
    en: "Find out whether the disks or the network are slow: add the members' metrics addresses, with --metrics-endpoints or in the connection. Do not change etcd's timeouts before that.",
    zh: '请查明是磁盘慢还是网络慢：通过 --metrics-endpoints 或在连接中添加成员的指标地址。在此之前请勿修改 etcd 的超时设置。',
  },
  'find-delay': {
    en: "Find out on the members' hosts whether the disk, the CPU or the network is slow, because the samples do not distinguish them. Do not change etcd's timeouts before that.",
    zh: '样本无法区分原因，请在成员主机上查明是磁盘、CPU 还是网络缓慢。在此之前请勿修改 etcd 的超时设置。',
  },
  'relieve-disk': {
    en: 'Find out what else uses the disk of {names}, and stop or move that. If the disk itself is too slow, plan a move to a dedicated SSD.',
    zh: '请查明还有哪些程序在使用 {names} 的磁盘，并将其停止或移走。如果磁盘本身太慢，请计划迁移到专用 SSD。',
  },
  'relieve-cpu': {
    en: 'Check the host of {names} for CPU limits, steal time and swapping, and remove the cause. If there is none, measure the network between this machine and that host.',
    zh: '请检查 {names} 所在主机是否存在 CPU 限制、CPU 窃取时间或内存交换，并消除原因。如果都不存在，请测量本机与该主机之间的网络。',
  },
  'measure-network': {
    en: 'Measure the latency and the packet loss at the peer URLs of {names}, and repair the link. If the distance is intended, plan to raise --heartbeat-interval and --election-timeout on all members.',
    zh: '请测量 {names} 的对等 URL 的延迟和丢包率，并修复链路。如果距离是预期的，请计划在所有成员上调高 --heartbeat-interval 和 --election-timeout。',
  },
  'find-pauses': {
    en: "Look for pauses, CPU limits, slow disks and packet loss in the members' logs around each election, and remove the cause. The number of changes then stops rising, but the finding can stay for 15 minutes unless the members restart.",
    zh: '请在成员日志中查看每次选举前后是否有暂停、CPU 限制、磁盘缓慢或丢包，并消除原因。之后变更次数不再增加，但除非成员重启，此问题仍可能显示 15 分钟。',
  },
  'limit-reads': {
    en: 'Find the largest prefixes and the clients that list them, and make those clients use a limit or a watch.',
    zh: '请找出最大的前缀及列出它们的客户端，并让这些客户端使用分页限制或监听。',
  },
  'cancel-watches': {
    en: 'Find the client of {names} that creates watches without cancelling them. Restarting that client frees them.',
    zh: '请找出连接 {names} 且创建监听后不取消的客户端。重启该客户端即可释放这些监听。',
  },
  'read-events': {
    en: 'Find the client of {names} that does not read its events, and restart it. On the host, its connection has a large send queue.',
    zh: '请找出连接 {names} 但不读取事件的客户端，并重启它。在主机上，其连接的发送队列很长。',
  },
  'revoke-leases': {
    en: 'Find the client that grants a lease per operation, and make it reuse or revoke them. Do not revoke leases that have keys, because that deletes the keys.',
    zh: '请找出每次操作都申请租约的客户端，并让它复用或撤销租约。请勿撤销带有键的租约，否则这些键会被删除。',
  },
} as const;
