// The checks that need new connections or a longer memory: their names, and the texts of their findings.

export const CONDITION_MESSAGES = {
  'check.split-brain': { en: 'Single leader', zh: '领导者唯一性' },
  'title.split-brain': { en: 'Cluster has a split brain', zh: '集群发生脑裂' },
  'consequence.split-brain': {
    en: 'Each side accepts writes that the other never gets. Do not reconnect them: one side would exit, and its writes would be lost.',
    zh: '每一侧都在接受另一侧收不到的写入。请勿恢复它们之间的连接，否则其中一侧会退出，其写入将丢失。',
  },

  'check.mixed-clusters': { en: 'Single cluster', zh: '集群唯一性' },
  'title.mixed-clusters': { en: 'Addresses lead to several clusters', zh: '地址指向多个集群' },
  'consequence.mixed-clusters': {
    en: 'Each client reads and writes the cluster that it happens to reach, so keys seem to appear and disappear.',
    zh: '每个客户端读写的是它碰巧连接到的集群，因此键会时有时无。',
  },

  'check.member-foreign': { en: "Members' cluster IDs", zh: '成员的集群 ID' },
  'title.member-foreign': {
    en: "Another cluster serves a member's address",
    zh: '成员的地址由另一个集群提供服务',
  },
  'consequence.member-foreign': {
    en: "The member does not count towards the quorum. Its clients do not see this cluster's keys, and their writes do not reach it.",
    zh: '该成员不计入法定人数。其客户端看不到本集群的键，它们的写入也不会进入本集群。',
  },

  'check.auth-diverged': { en: 'Equal users and roles', zh: '用户和角色一致性' },
  'title.auth-diverged': { en: 'Users or roles differ', zh: '用户或角色不一致' },
  'consequence.auth-diverged': {
    en: 'A request is allowed or denied depending on the member. A write that only some members allow also makes their data diverge.',
    zh: '请求是否被允许取决于所连接的成员。只有部分成员允许的写入还会导致数据不一致。',
  },

  'check.wrong-certificate': { en: 'Certificate names and issuers', zh: '证书名称和签发者' },
  'title.wrong-certificate': { en: 'Member has the wrong certificate', zh: '成员的证书不正确' },
  'consequence.wrong-certificate': {
    en: 'Clients that verify the certificate cannot open a connection to this member.',
    zh: '会验证证书的客户端无法与该成员建立连接。',
  },

  'check.crash-loop': { en: 'Restarts', zh: '重启次数' },
  'title.crash-loop': { en: 'Member keeps restarting', zh: '成员反复重启' },
  'consequence.crash-loop': {
    en: "Each restart disconnects the member's clients, and the cluster cannot rely on the member for its quorum.",
    zh: '每次重启都会断开该成员的客户端，集群也无法依靠它构成法定人数。',
  },

  'check.descriptors': { en: 'File descriptors', zh: '文件描述符' },
  'title.descriptors': { en: 'File descriptors are running out', zh: '文件描述符即将耗尽' },
  'consequence.descriptors': {
    en: 'At the limit, the member accepts no new clients. Open connections continue to work, which hides the problem.',
    zh: '达到上限后，该成员不再接受新客户端。已有连接仍可使用，因此问题不易察觉。',
  },

  'check.stale-endpoint': { en: 'Addresses of the connection', zh: '连接的地址' },
  'title.stale-endpoint': { en: 'Address leads to no member', zh: '地址不指向任何成员' },
  'consequence.stale-endpoint': {
    en: 'Clients with the same list of addresses have one member fewer to fail over to, and may wait for this address.',
    zh: '使用相同地址列表的客户端少了一个可切换的成员，还可能因等待该地址而延迟。',
  },

  'check.advertised-url': { en: 'Advertised client URLs', zh: '公布的客户端 URL' },
  'title.advertised-url': { en: 'Advertised client URL is wrong', zh: '公布的客户端 URL 不正确' },
  'consequence.advertised-url': {
    en: 'Clients that take their addresses from the member list miss this member, as do etcdctl commands with --cluster.',
    zh: '从成员列表获取地址的客户端无法连接该成员，带 --cluster 的 etcdctl 命令也是如此。',
  },
  'check.forced-start': {
    en: 'Temporary flags',
    zh: '临时参数',
  },
  'title.forced-start': {
    en: 'Member runs with --force-new-cluster',
    zh: '成员仍带有 --force-new-cluster 参数',
  },
  'consequence.forced-start': {
    en: 'If it restarts with this flag, it drops all other members, and the writes that it has missed are lost.',
    zh: '如果它带着该参数重启，会移除所有其他成员，它未收到的写入也会丢失。',
  },
  'evidence.forcedStart': {
    en: 'Its last known command line has --force-new-cluster, which applies at every start.',
    zh: '其最近已知的命令行中有 --force-new-cluster，该参数在每次启动时都会生效。',
  },
  'check.peer-url': {
    en: 'Peer URLs',
    zh: '对等 URL',
  },
  'title.peer-url': {
    en: 'Peer address has changed',
    zh: '对等地址已变更',
  },
  'title.peerUrlDiffers': {
    en: 'Peer URL differs from the member list',
    zh: '对等 URL 与成员列表不一致',
  },
  'consequence.peer-url': {
    en: 'The other members connect only to the listed address. If that is outdated, this member can be cut off, and cannot receive a snapshot.',
    zh: '其他成员只会连接列表中的地址。如果该地址已过时，此成员可能被隔离，也无法接收快照。',
  },
  'evidence.peerUrl': {
    en: 'It was started with the peer URL {urls}, but the member list has {listed}.',
    zh: '它启动时使用的对等 URL 是 {urls}，但成员列表中是 {listed}。',
  },

  'title.noQuorumHere': {
    en: 'No quorum, or cut off from it',
    zh: '失去法定人数，或与多数成员隔离',
  },
  'title.noneServes': {
    en: 'No member serves requests',
    zh: '没有成员在处理请求',
  },
  'consequence.noneServes': {
    en: 'Writes and linearizable reads at these addresses fail.',
    zh: '发往这些地址的写入和线性一致读都会失败。',
  },
  'title.downOrCutOff': {
    en: 'Member is down or cut off',
    zh: '成员已宕机或被隔离',
  },
  'title.notServing': {
    en: 'Member does not serve clients',
    zh: '成员不为客户端提供服务',
  },
  'title.noDescriptors': {
    en: 'File descriptors are exhausted',
    zh: '文件描述符已耗尽',
  },
  'title.noNewConnections': {
    en: 'Member serves no new connections',
    zh: '成员不处理新连接',
  },
  'title.restartsOrDrops': {
    en: 'Member keeps restarting or disconnecting',
    zh: '成员反复重启或断开连接',
  },
  'title.sharedUrl': {
    en: 'All members advertise one URL',
    zh: '所有成员公布同一个 URL',
  },
  'title.stall.defragmentation': {
    en: 'Member is being defragmented',
    zh: '成员正在整理碎片',
  },
  'title.stall.snapshot': {
    en: 'Defragmentation is held up by a snapshot download',
    zh: '碎片整理被快照下载阻塞',
  },
  'title.stall.network': {
    en: "Member's messages do not reach the leader",
    zh: '成员的消息无法到达领导者',
  },
  'title.diskOrNetwork': {
    en: 'Disk or network is slow',
    zh: '磁盘或网络缓慢',
  },
  'title.memberOrNetwork': {
    en: 'Network or a member is slow',
    zh: '网络或某个成员缓慢',
  },
  'title.notCompactedYet': {
    en: 'History has not been compacted yet',
    zh: '历史尚未压缩',
  },
  'consequence.notCompactedYet': {
    en: 'An automatic compaction that is set by a variable or a configuration file may still be due. Without one, the database grows until it reaches its quota.',
    zh: '通过环境变量或配置文件设置的自动压缩可能尚未到期。如果没有设置，数据库会一直增长，直至达到配额。',
  },
  'consequence.peerCertificate': {
    en: 'With an expired peer certificate, the member cannot reconnect to the others. Open connections continue to work until a restart.',
    zh: '成员间证书过期后，该成员无法重新连接其他成员。已有连接在重启之前仍可使用。',
  },

  'part.list': {
    en: '{first}; {second}',
    zh: '{first}; {second}',
  },
  'part.side': {
    en: '{names} under the leader {leader}, at revision {revision}',
    zh: '{names} 的领导者为 {leader}，修订版本为 {revision}',
  },
  'part.cluster': {
    en: '{clusterId} at {urls}',
    zh: '{clusterId} 位于 {urls}',
  },
  'part.user': {
    en: 'the user {name}',
    zh: '用户 {name}',
  },
  'part.role': {
    en: 'the role {name}',
    zh: '角色 {name}',
  },
  'state.responds': {
    en: '{url} responds',
    zh: '{url} 有响应',
  },
  'state.waiting': {
    en: '{url} accepts connections but does not respond',
    zh: '{url} 接受连接但没有响应',
  },
  'state.refused': {
    en: '{url} refuses connections',
    zh: '{url} 拒绝连接',
  },
  'state.silent': {
    en: '{url} is silent',
    zh: '{url} 没有任何响应',
  },
  'state.failed': {
    en: 'a connection to {url} fails',
    zh: '与 {url} 的连接失败',
  },

  'evidence.split': {
    en: '{n} groups of members serve requests under one cluster ID: {sides}.',
    zh: '有 {n} 组成员以同一个集群 ID 处理请求：{sides}。',
  },
  'evidence.mixed': {
    en: 'New connections reach {n} clusters instead of one: {clusters}.',
    zh: '新连接到达了 {n} 个不同的集群：{clusters}。',
  },
  'evidence.twins': {
    en: 'New connections to {url} report the same IDs, but the revision keeps falling back, as from {high} to {low}. Separate servers that were started with the same flags do that.',
    zh: '与 {url} 的新连接报告相同的 ID，但修订版本反复回退，例如从 {high} 回到 {low}。用相同参数启动的多个独立服务器会出现这种情况。',
  },
  'evidence.foreign': {
    en: 'Its address {url} is served by the cluster {clusterId} instead of {own}. A member that starts with an empty data folder can form a cluster of its own.',
    zh: '其地址 {url} 由集群 {clusterId} 而不是 {own} 提供服务。以空数据目录启动的成员可能自行组成一个集群。',
  },
  'evidence.auth': {
    en: "Its users and roles differ from the majority's: {what}.",
    zh: '其用户和角色与多数成员不同：{what}。',
  },
  'evidence.noMajorityAuth': {
    en: 'The users and roles of {names} differ, and no majority agrees: {what}.',
    zh: '{names} 的用户和角色不同，且没有形成多数：{what}。',
  },
  'evidence.rejected.name': {
    en: 'Its certificate {subject} is valid for {detail}, but not for {url}.',
    zh: '其证书 {subject} 适用于 {detail}，但不适用于 {url}。',
  },
  'evidence.rejected.issuer': {
    en: 'Its certificate {subject} was issued by "{detail}", which this connection does not trust. The certificate of another member is accepted.',
    zh: '其证书 {subject} 由“{detail}”签发，当前连接不信任该签发者，而其他成员的证书可被接受。',
  },
  'evidence.rejected.other': {
    en: 'Its certificate {subject} is rejected with {detail}, although that of another member is accepted.',
    zh: '其证书 {subject} 因 {detail} 被拒绝，而其他成员的证书可被接受。',
  },
  'evidence.expiresShortLived': {
    en: '{certificate} expires on {date}, and has less than a fifth of its lifetime left.',
    zh: '{certificate} 将于 {date} 过期，剩余有效期不足五分之一。',
  },
  'evidence.restarts': {
    en: 'It has restarted {n} times in the last 15 minutes, most recently {seconds} s ago; the limit is {threshold}.',
    zh: '该成员在过去 15 分钟内重启了 {n} 次，最近一次在 {seconds} 秒前，上限为 {threshold} 次。',
  },
  'evidence.losses': {
    en: 'It started {seconds} s ago, and the other members have lost their connection to it {n} times; the limit is {threshold} in 15 minutes.',
    zh: '该成员于 {seconds} 秒前启动，其他成员已与它断开连接 {n} 次，上限为 15 分钟内 {threshold} 次。',
  },
  'evidence.restartsAlone': {
    en: 'It started again {life} s after its previous start. It is the only voter and has reached term {term}, which rises with each start.',
    zh: '该成员在上次启动 {life} 秒后再次启动。它是唯一的投票成员，任期已达到 {term}，而每次启动都会增加任期。',
  },
  'evidence.outages': {
    en: 'Its connections have failed and recovered {n} times in the last 15 minutes, unlike those of another member; the limit is {threshold}.',
    zh: '过去 15 分钟内该成员的连接中断并恢复了 {n} 次，而其他成员没有，上限为 {threshold} 次。',
  },
  'evidence.descriptors': {
    en: '{open} of {limit} file descriptors are open, and etcd accepts at most {usable} client connections.',
    zh: '{limit} 个文件描述符中已打开 {open} 个，而 etcd 最多接受 {usable} 个客户端连接。',
  },
  'evidence.atMetricsPort': {
    en: 'According to {url}: {usage}',
    zh: '根据 {url} 的指标：{usage}',
  },
  'evidence.onlyOldConnections': {
    en: 'It responds on an open connection, but new ones time out. It is out of file descriptors, or a proxy or firewall limits its connections.',
    zh: '该成员在已有连接上有响应，但新连接会超时。它的文件描述符已耗尽，或者代理或防火墙限制了连接数。',
  },
  'evidence.onlyPeerConnections': {
    en: 'It is running and accepts connections, but serves none. It is out of file descriptors, or it is still starting.',
    zh: '该成员正在运行并接受连接，但不处理任何连接。它的文件描述符已耗尽，或者仍在启动。',
  },
  'evidence.staleEndpoint': {
    en: 'Every member responds at another address, but {address}. It may belong to a member that was removed.',
    zh: '所有成员都在其他地址上响应，但 {address}。它可能属于已移除的成员。',
  },
  'evidence.advertisesOther': {
    en: 'It advertises {url}, where {name} responds instead.',
    zh: '该成员公布了 {url}，但在该地址响应的是 {name}。',
  },
  'evidence.advertisesShared': {
    en: 'It advertises {url}, where only {name} responds. That is intended only for a load balancer or a virtual address.',
    zh: '该成员公布了 {url}，但在该地址只有 {name} 响应。只有负载均衡器或虚拟地址才应如此。',
  },
  'evidence.advertisesDead': {
    en: "It responds at {url}, but its advertised URL fails while the other members' work: {address}.",
    zh: '该成员在 {url} 上响应，但它公布的 URL 不可用，而其他成员的可用：{address}。',
  },
  'evidence.advertisesLocal': {
    en: 'It is one of {n} members that advertise {url}, which each client takes for its own machine.',
    zh: '包括该成员在内有 {n} 个成员公布了 {url}，每个客户端都会把它当作自己所在的机器。',
  },
  'evidence.waiting': {
    en: 'No member serves requests: {addresses}. A member that has just started does not respond until a quorum is running.',
    zh: '没有成员在处理请求：{addresses}。刚启动的成员在凑齐法定人数之前不会响应。',
  },
  'evidence.waitingLeaderless': {
    en: 'The metrics show a running member without a leader: {addresses}. A member that has just started does not respond until it has joined a quorum.',
    zh: '指标显示有成员正在运行但没有领导者：{addresses}。刚启动的成员在加入法定多数之前不会响应。',
  },
  'evidence.mayBeWaiting': {
    en: 'No address serves a new connection: {addresses}. Members do that after a start until they can reach a quorum, and also when they are frozen or out of file descriptors.',
    zh: '没有任何地址处理新连接：{addresses}。成员启动后在连接到法定多数之前会如此，卡死或文件描述符耗尽时也会如此。',
  },
  'evidence.acceptsOnly': {
    en: '{url} accepts connections but does not respond. The member is frozen or out of file descriptors, or it has started and cannot reach a quorum.',
    zh: '{url} 接受连接但没有响应。该成员已卡死、文件描述符已耗尽，或者启动后无法连接到法定多数。',
  },
  'evidence.stall.unknown': {
    en: '{symptom} Its disk may hang, or its messages may be lost in the network.',
    zh: '{symptom}可能是其磁盘挂起，也可能是其消息在网络中丢失。',
  },
  'evidence.stall.network': {
    en: '{symptom} It keeps sending to the leader, which receives nothing from it.',
    zh: '{symptom}它一直在向领导者发送消息，但领导者什么也没有收到。',
  },
  'evidence.stall.defragmentation': {
    en: '{symptom} A defragmentation is running on it.',
    zh: '{symptom}它正在整理碎片。',
  },
  'evidence.stall.snapshot': {
    en: '{symptom} A defragmentation is running on it, and cannot finish until a client has finished downloading a snapshot.',
    zh: '{symptom}它正在整理碎片，而整理要等客户端下载完快照才能结束。',
  },
  'evidence.disksUnchecked': {
    en: '{symptom} The disks of {names} were not checked, and a slow one has the same effect.',
    zh: '{symptom}尚未检查 {names} 的磁盘，磁盘缓慢也会造成同样的现象。',
  },
  'certificate.peer': {
    en: 'The peer certificate {subject}',
    zh: '成员间证书 {subject}',
  },

  'gap.oneLeader': {
    en: 'Fewer than two members served a read and named their leader.',
    zh: '处理了读取并报告其领导者的成员少于两个。',
  },
  'gap.noClusterId': {
    en: 'No new connection has reached a server that names its cluster.',
    zh: '没有新连接到达会报告所属集群的服务器。',
  },
  'gap.advertised': {
    en: 'The advertised client URLs cannot be verified from here.',
    zh: '从本机无法验证公布的客户端 URL。',
  },
  'gap.peerAuthority': {
    en: "The CA of the peer certificate is neither sent by the member nor in this connection's CA file.",
    zh: '成员间证书的 CA 既未由该成员发送，也不在此连接的 CA 文件中。',
  },
  'gap.peerClient': {
    en: 'The member shows the certificate of --peer-client-cert-file only to its peers.',
    zh: '该成员只向其他成员出示 --peer-client-cert-file 指定的证书。',
  },
  'gap.peerLoopback': {
    en: "The peer port was not tried, because its address is valid only on the member's own host.",
    zh: '未尝试连接对等端口，因为其地址仅在该成员所在的主机上有效。',
  },
  'gap.peerPort': {
    en: 'The peer port cannot be reached from here, or shows no certificate.',
    zh: '从本机无法连接对等端口，或该端口未出示证书。',
  },
  'gap.commandLine': {
    en: 'The member does not report its command line, or shares its address with others.',
    zh: '该成员不报告其命令行，或与其他成员共用地址。',
  },
  'gap.notInFlags': {
    en: 'The setting is not on the command line, and etcd does not report its variables or configuration file.',
    zh: '该设置不在命令行中，而 etcd 不报告其环境变量或配置文件。',
  },
  'gap.allRejected': {
    en: "No member's certificate is accepted, so the connection's own CA or server name may be wrong.",
    zh: '没有任何成员的证书被接受，因此可能是连接自身的 CA 或服务器名称有误。',
  },
  'gap.authNotCompared': {
    en: "The members' users and roles have not been compared in the last hour.",
    zh: '过去一小时内未比较各成员的用户和角色。',
  },
  'gap.authFailed': {
    en: 'The users and roles were not compared: {error}.',
    zh: '未能比较用户和角色：{error}。',
  },

  'reason.hashSplit': {
    en: 'the members serve under different leaders',
    zh: '各成员的领导者不同',
  },
  'reason.authChanged': {
    en: 'they changed during the comparison',
    zh: '比较期间它们发生了变化',
  },
  'reason.authTooFew': {
    en: 'fewer than two working members can be reached from here',
    zh: '从本机可连接且正常工作的成员少于两个',
  },
  'reason.authTooLarge': {
    en: 'there are more than {max}',
    zh: '数量超过 {max} 个',
  },
  'reason.authUnsafe': {
    en: 'reading them can leave a member of this etcd version unable to restart',
    zh: '读取它们可能导致此版本的 etcd 成员无法重启',
  },
} as const;
