// The name of each check, and the title, consequence and advice of its finding.

export const CHECK_MESSAGES = {
  'check.no-quorum': { en: 'Quorum', zh: '法定人数' },
  'title.no-quorum': { en: 'No quorum', zh: '失去法定人数' },
  'consequence.no-quorum': {
    en: 'Writes and linearizable reads fail until a majority of the voting members works again.',
    zh: '在多数投票成员恢复之前，写入和线性一致读都会失败。',
  },
  'advice.no-quorum': {
    en: 'Bring back the missing members or repair the network between them. Restore a backup only if a majority is lost for good.',
    zh: '请恢复缺失的成员，或修复它们之间的网络。只有在多数成员永久丢失时才应从备份恢复。',
  },

  'check.no-database': { en: 'Database connection', zh: '数据库连接' },
  'title.no-database': { en: 'Database unreachable', zh: '无法连接数据库' },
  'consequence.no-database': {
    en: 'A node serves no reads or writes while it cannot reach its database.',
    zh: '节点无法连接数据库时，不能处理任何读写。',
  },
  'advice.no-database': {
    en: "Check that the database is running, and read the node's log for the connection error.",
    zh: '请确认数据库正在运行，并在节点日志中查看连接错误。',
  },

  'check.diverged': { en: 'Data consistency', zh: '数据一致性' },
  'title.diverged': { en: 'Data has diverged', zh: '数据不一致' },
  'consequence.diverged': {
    en: 'Clients get different data depending on the member that they reach.',
    zh: '客户端连接到不同成员时会得到不同的数据。',
  },
  'advice.diverged': {
    en: 'Stop the member that differs and keep a copy of its data folder. Then remove it, add it again with an empty folder, and compare the data.',
    zh: '请停止数据不同的成员并保留其数据目录的副本，然后移除该成员，用空目录重新添加，再比较数据。',
  },

  'check.certificate-expiry': { en: 'Certificate dates', zh: '证书有效期' },
  'title.certificate-expiry': { en: 'Certificate expires soon', zh: '证书即将过期' },
  'consequence.certificate-expiry': {
    en: 'No client can open a new connection with an expired certificate. Open connections continue to work, which hides the problem.',
    zh: '证书过期后客户端无法建立新连接。已有连接仍可使用，因此问题不易察觉。',
  },
  'advice.certificate-expiry': {
    en: 'Renew the certificate, and check the dates of the peer certificates too.',
    zh: '请续期该证书，并同时检查成员间证书的有效期。',
  },

  'check.member-down': { en: 'Member availability', zh: '成员可用性' },
  'title.member-down': { en: 'Member is down', zh: '成员已宕机' },
  'consequence.member-down': {
    en: 'The cluster can tolerate one failure fewer, and the clients of this member must use another.',
    zh: '集群可容忍的故障数减少一个，该成员的客户端必须改用其他成员。',
  },
  'advice.member-down': {
    en: "Check the member's process, host and log, and start it again. Replace it if its data is lost.",
    zh: '请检查该成员的进程、主机和日志，然后重新启动。如果数据已丢失，请替换该成员。',
  },

  'check.member-stalled': { en: 'Member progress', zh: '成员进度' },
  'title.member-stalled': { en: 'Member has stalled', zh: '成员已停滞' },
  'consequence.member-stalled': {
    en: 'The member does not count towards the quorum, and requests to it hang. Do not stop or remove another member.',
    zh: '该成员不计入法定人数，发往它的请求会挂起。请勿停止或移除其他成员。',
  },
  'advice.member-stalled': {
    en: "Check whether the member's disk hangs, or whether it is being defragmented or is receiving a snapshot. Restart it if it does not recover.",
    zh: '请检查该成员的磁盘是否挂起，或是否正在碎片整理、接收快照。如果无法恢复，请重启该成员。',
  },

  'check.member-isolated': { en: 'Contact with the leader', zh: '与领导者的联系' },
  'title.member-isolated': { en: 'Member is isolated', zh: '成员被隔离' },
  'consequence.member-isolated': {
    en: 'The member does not count towards the quorum. Its clients cannot write, and their watches and serializable reads are out of date.',
    zh: '该成员不计入法定人数。其客户端无法写入，监听和可串行化读的数据也已过时。',
  },
  'advice.member-isolated': {
    en: "Check the network, the firewall and the peer certificates between this member and the others' peer URLs.",
    zh: '请检查该成员与其他成员的对等 URL 之间的网络、防火墙和成员间证书。',
  },

  'check.peer-disconnected': { en: 'Links between members', zh: '成员间链路' },
  'title.peer-disconnected': { en: 'Link between members is down', zh: '成员间链路中断' },
  'consequence.peer-disconnected': {
    en: 'These members cannot form a quorum together, so writes may stop if the leader fails.',
    zh: '这些成员无法共同构成法定人数，领导者故障时写入可能停止。',
  },
  'advice.peer-disconnected': {
    en: "Check the network, the firewall and the peer certificates between these members' peer URLs.",
    zh: '请检查这些成员的对等 URL 之间的网络、防火墙和成员间证书。',
  },

  'check.member-unstarted': { en: 'Added members', zh: '新添加的成员' },
  'title.member-unstarted': { en: 'Member has never started', zh: '成员从未启动' },
  'consequence.member-unstarted': {
    en: 'The member raises the quorum without voting, so the cluster can tolerate fewer failures.',
    zh: '该成员提高了法定人数却不参与投票，集群可容忍的故障数因此减少。',
  },
  'advice.member-unstarted': {
    en: 'Start the member with --initial-cluster-state=existing, or remove it.',
    zh: '请使用 --initial-cluster-state=existing 启动该成员，或将其移除。',
  },

  'check.quota': { en: 'Space quota', zh: '空间配额' },
  'title.quota': { en: 'Database is nearly full', zh: '数据库即将写满' },
  'consequence.quota': {
    en: 'When any member reaches its quota, the whole cluster rejects writes.',
    zh: '任一成员达到配额后，整个集群都会拒绝写入。',
  },
  'advice.quota': {
    en: 'Compact the history and defragment, delete keys, or raise --quota-backend-bytes.',
    zh: '请压缩历史并整理碎片、删除键，或调高 --quota-backend-bytes。',
  },

  'check.slow-disk': { en: 'Disk latency', zh: '磁盘延迟' },
  'title.slow-disk': { en: 'Disk is slow', zh: '磁盘缓慢' },
  'consequence.slow-disk': {
    en: 'Every write waits for the disks of a majority. A slow leader also misses heartbeats, which causes elections.',
    zh: '每次写入都要等待多数成员的磁盘。领导者磁盘缓慢还会延误心跳，从而引发选举。',
  },
  'advice.slow-disk': {
    en: "Find out what else uses the member's disk, and move its data to a dedicated SSD.",
    zh: '请查明还有哪些程序在使用该成员的磁盘，并将其数据移到专用 SSD。',
  },

  'check.slow-member': { en: 'Member responsiveness', zh: '成员响应速度' },
  'title.slow-member': { en: 'Member is short of CPU time', zh: '成员 CPU 时间不足' },
  'consequence.slow-member': {
    en: 'Requests to this member are delayed. If it is the leader, all writes are delayed and it may lose an election.',
    zh: '发往该成员的请求会延迟。如果它是领导者，所有写入都会延迟，还可能引发选举。',
  },
  'advice.slow-member': {
    en: "Check the member's host for CPU limits, steal time and swapping.",
    zh: '请检查该成员所在主机是否存在 CPU 限制、CPU 窃取时间或内存交换。',
  },

  'check.slow-peer': { en: 'Latency between members', zh: '成员间延迟' },
  'title.slow-peer': { en: 'Network between members is slow', zh: '成员间网络缓慢' },
  'consequence.slow-peer': {
    en: 'Writes and linearizable reads that cross this link are delayed, and late heartbeats can cause elections.',
    zh: '经过该链路的写入和线性一致读会延迟，心跳延误还可能引发选举。',
  },
  'advice.slow-peer': {
    en: 'Measure the latency and packet loss between the peer URLs. If the distance is intended, raise --heartbeat-interval and --election-timeout.',
    zh: '请测量对等 URL 之间的延迟和丢包率。如果距离是预期的，请调高 --heartbeat-interval 和 --election-timeout。',
  },

  'check.leader-flapping': { en: 'Leader stability', zh: '领导者稳定性' },
  'title.leader-flapping': { en: 'Leader changes often', zh: '领导者频繁变更' },
  'consequence.leader-flapping': {
    en: 'Requests fail or wait during each election.',
    zh: '每次选举期间，请求都会失败或等待。',
  },
  'advice.leader-flapping': {
    en: "Look for pauses, CPU limits, slow disks and packet loss in the members' logs around each election.",
    zh: '请在成员日志中查看每次选举前后是否有暂停、CPU 限制、磁盘缓慢或丢包。',
  },

  'check.large-reads': { en: 'Size of reads', zh: '读取大小' },
  'title.large-reads': { en: 'Clients read large ranges', zh: '客户端读取大范围数据' },
  'consequence.large-reads': {
    en: 'etcd builds each response in memory, which delays other requests and can exhaust its memory.',
    zh: 'etcd 在内存中构建每个响应，这会延误其他请求，并可能耗尽内存。',
  },
  'advice.large-reads': {
    en: 'Find the largest prefixes and the clients that list them, and make those clients use a limit or a watch.',
    zh: '请找出最大的前缀及列出它们的客户端，并让这些客户端使用分页限制或监听。',
  },

  'check.watch-leak': { en: 'Number of watchers', zh: '监听者数量' },
  'title.watch-leak': { en: 'Watches are leaking', zh: '监听泄漏' },
  'consequence.watch-leak': {
    en: 'Each watcher takes memory until its client cancels it or disconnects.',
    zh: '每个监听者都会占用内存，直到其客户端取消监听或断开连接。',
  },
  'advice.watch-leak': {
    en: 'Find the client that creates watches without cancelling them. Restarting it frees them.',
    zh: '请找出创建监听后不取消的客户端。重启该客户端即可释放这些监听。',
  },

  'check.slow-watchers': { en: 'Watch delivery', zh: '监听事件投递' },
  'title.slow-watchers': { en: 'Watchers are falling behind', zh: '监听者落后' },
  'consequence.slow-watchers': {
    en: 'These clients work with outdated data, and lose their watches at the next compaction.',
    zh: '这些客户端使用的是过时数据，并会在下次压缩时失去监听。',
  },
  'advice.slow-watchers': {
    en: 'Find the client that does not read its events. Its connection may have a large send queue.',
    zh: '请找出不读取事件的客户端。其连接的发送队列可能很长。',
  },

  'check.lease-leak': { en: 'Number of leases', zh: '租约数量' },
  'title.lease-leak': { en: 'Leases are leaking', zh: '租约泄漏' },
  'consequence.lease-leak': {
    en: 'Each lease takes memory, and many that expire together delay writes.',
    zh: '每个租约都会占用内存，大量租约同时过期会延误写入。',
  },
  'advice.lease-leak': {
    en: 'Find the client that grants a lease per operation, and make it reuse or revoke them.',
    zh: '请找出每次操作都申请租约的客户端，并让它复用或撤销租约。',
  },

  'check.no-compaction': { en: 'Compaction', zh: '压缩' },
  'title.no-compaction': { en: 'History is not compacted', zh: '历史未压缩' },
  'consequence.no-compaction': {
    en: 'The database grows with every write until it reaches its quota.',
    zh: '数据库会随每次写入增长，直至达到配额。',
  },
  'advice.no-compaction': {
    en: 'Compact the history now, and start the members with --auto-compaction-retention.',
    zh: '请立即压缩历史，并使用 --auto-compaction-retention 启动成员。',
  },

  'check.fragmented': { en: 'Fragmentation', zh: '碎片' },
  'title.fragmented': { en: 'Database is fragmented', zh: '数据库碎片过多' },
  'consequence.fragmented': {
    en: 'The free pages count towards the quota, and make snapshots larger.',
    zh: '空闲页也计入配额，并使快照变大。',
  },
  'advice.fragmented': {
    en: 'Defragment one member at a time, the leader last. A member serves no requests meanwhile.',
    zh: '请逐个整理成员的碎片，最后整理领导者。整理期间该成员不处理请求。',
  },

  'check.unsafe-version': { en: 'Known unsafe versions', zh: '已知不安全的版本' },
  'title.unsafe-version': { en: 'Version can corrupt data', zh: '该版本可能损坏数据' },
  'consequence.unsafe-version': {
    en: 'A crash under load or during a defragmentation can leave this member with different data.',
    zh: '在高负载或碎片整理期间崩溃，可能导致该成员的数据不一致。',
  },
  'advice.unsafe-version': {
    en: 'Upgrade to the latest patch release of the same series.',
    zh: '请升级到同一系列的最新补丁版本。',
  },

  'check.version-skew': { en: 'Equal versions', zh: '版本一致性' },
  'title.version-skew': { en: 'Members run different versions', zh: '成员版本不一致' },
  'consequence.version-skew': {
    en: 'The cluster offers only the features of its oldest member. Mixed versions are meant only for the duration of an upgrade.',
    zh: '集群只提供最旧成员支持的功能。版本混用只应出现在升级过程中。',
  },
  'advice.version-skew': {
    en: 'Complete the upgrade, one member at a time.',
    zh: '请逐个成员完成升级。',
  },

  'check.even-voters': { en: 'Number of voters', zh: '投票成员数量' },
  'title.even-voters': { en: 'Number of voters is even', zh: '投票成员数为偶数' },
  'consequence.even-voters': {
    en: 'The additional voter raises the quorum without letting the cluster tolerate another failure.',
    zh: '多出的投票成员提高了法定人数，却没有增加集群可容忍的故障数。',
  },
  'advice.even-voters': {
    en: 'Add or remove one voting member.',
    zh: '请添加或移除一个投票成员。',
  },

  'title.full': { en: 'Database is full', zh: '数据库已满' },
  'title.filling': { en: 'Database is filling up', zh: '数据库正在快速增长' },
  'title.expired': { en: 'Certificate has expired', zh: '证书已过期' },
  'consequence.full': {
    en: 'The cluster rejects writes. Reads and deletions still work.',
    zh: '集群拒绝写入，读取和删除仍可进行。',
  },
  'consequence.nonVoterDown': {
    en: 'Its clients must use another member.',
    zh: '其客户端必须改用其他成员。',
  },
  'consequence.learnerUnstarted': {
    en: 'The learner has no copy of the data, and may block the addition of another.',
    zh: '该学习者没有数据副本，还可能妨碍添加其他学习者。',
  },
  'advice.full': {
    en: 'Compact the history, defragment every member, and then disarm the alarm.',
    zh: '请压缩历史、整理每个成员的碎片，然后解除告警。',
  },
  'advice.readLog': {
    en: "Read the node's log for the cause, and then start it again.",
    zh: '请在节点日志中查找原因，然后重新启动。',
  },
  'advice.bringBack': { en: 'Start or resume the node.', zh: '请启动或恢复该节点。' },
} as const;
