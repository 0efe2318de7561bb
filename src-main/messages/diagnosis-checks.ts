// The name of each check, and the title and consequence of its finding.

export const CHECK_MESSAGES = {
  'check.no-quorum': { en: 'Quorum', zh: '法定人数' },
  'title.no-quorum': { en: 'No quorum', zh: '失去法定人数' },
  'consequence.no-quorum': {
    en: 'Writes and linearizable reads fail until a majority of the voting members works again.',
    zh: '在多数投票成员恢复之前，写入和线性一致读都会失败。',
  },

  'check.no-database': { en: 'Database connection', zh: '数据库连接' },
  'title.no-database': { en: 'Database unreachable', zh: '无法连接数据库' },
  'consequence.no-database': {
    en: 'A node serves no reads or writes while it cannot reach its database.',
    zh: '节点无法连接数据库时，不能处理任何读写。',
  },

  'check.diverged': { en: 'Data consistency', zh: '数据一致性' },
  'title.diverged': { en: 'Data has diverged', zh: '数据不一致' },
  'title.corruptAlarm': { en: 'CORRUPT alarm is active', zh: 'CORRUPT 告警尚未解除' },
  'consequence.corruptAlarm': {
    en: 'Writes fail until the alarm is disarmed, and the members may have different data.',
    zh: '解除告警之前写入都会失败，且各成员的数据可能不一致。',
  },
  'consequence.diverged': {
    en: 'Clients get different data depending on the member that they reach.',
    zh: '客户端连接到不同成员时会得到不同的数据。',
  },

  'check.certificate-expiry': { en: 'Certificate dates', zh: '证书有效期' },
  'title.certificate-expiry': { en: 'Certificate expires soon', zh: '证书即将过期' },
  'consequence.certificate-expiry': {
    en: 'No client can open a new connection with an expired certificate. Open connections continue to work, which hides the problem.',
    zh: '证书过期后客户端无法建立新连接。已有连接仍可使用，因此问题不易察觉。',
  },

  'check.member-down': { en: 'Member availability', zh: '成员可用性' },
  'title.member-down': { en: 'Member is down', zh: '成员已宕机' },
  'consequence.member-down': {
    en: 'The cluster can tolerate one failure fewer, and the clients of this member must use another.',
    zh: '集群可容忍的故障数减少一个，该成员的客户端必须改用其他成员。',
  },

  'check.member-stalled': { en: 'Member progress', zh: '成员进度' },
  'title.member-stalled': { en: 'Member has stalled', zh: '成员已停滞' },
  'consequence.member-stalled': {
    en: 'The member does not count towards the quorum, and requests to it hang. Do not stop or remove another member.',
    zh: '该成员不计入法定人数，发往它的请求会挂起。请勿停止或移除其他成员。',
  },

  'check.member-isolated': { en: 'Contact with the leader', zh: '与领导者的联系' },
  'title.member-isolated': { en: 'Member is isolated', zh: '成员被隔离' },
  'consequence.member-isolated': {
    en: 'The member does not count towards the quorum. Its clients cannot write, and their watches and serializable reads are out of date.',
    zh: '该成员不计入法定人数。其客户端无法写入，监听和可串行化读的数据也已过时。',
  },

  'check.peer-disconnected': { en: 'Links between members', zh: '成员间链路' },
  'title.peer-disconnected': { en: 'Link between members is down', zh: '成员间链路中断' },
  'consequence.peer-disconnected': {
    en: 'These members cannot form a quorum together, so writes may stop if the leader fails.',
    zh: '这些成员无法共同构成法定人数，领导者故障时写入可能停止。',
  },

  'check.member-unstarted': { en: 'Added members', zh: '新添加的成员' },
  'title.member-unstarted': { en: 'Member has never started', zh: '成员从未启动' },
  'consequence.member-unstarted': {
    en: 'The member raises the quorum without voting, so the cluster can tolerate fewer failures.',
    zh: '该成员提高了法定人数却不参与投票，集群可容忍的故障数因此减少。',
  },

  'check.quota': { en: 'Space quota', zh: '空间配额' },
  'title.quota': { en: 'Database is nearly full', zh: '数据库即将写满' },
  'consequence.quota': {
    en: 'When any member reaches its quota, the whole cluster rejects writes.',
    zh: '任一成员达到配额后，整个集群都会拒绝写入。',
  },

  'check.slow-disk': { en: 'Disk latency', zh: '磁盘延迟' },
  'title.slow-disk': { en: 'Disk is slow', zh: '磁盘缓慢' },
  'consequence.slow-disk': {
    en: 'Every write waits for the disks of a majority. A slow leader also misses heartbeats, which causes elections.',
    zh: '每次写入都要等待多数成员的磁盘。领导者磁盘缓慢还会延误心跳，从而引发选举。',
  },

  'check.slow-member': { en: 'Member responsiveness', zh: '成员响应速度' },
  'title.slow-member': {
    en: 'Member lacks CPU time or has an uneven network',
    zh: '成员 CPU 时间不足或网络不稳定',
  },
  'consequence.slow-member': {
    en: 'Requests to this member are delayed. If it is the leader, all writes are delayed and it may lose an election.',
    zh: '发往该成员的请求会延迟。如果它是领导者，所有写入都会延迟，还可能引发选举。',
  },

  'check.slow-peer': { en: 'Latency between members', zh: '成员间延迟' },
  'title.slow-peer': { en: 'Network between members is slow', zh: '成员间网络缓慢' },
  'consequence.slow-peer': {
    en: 'Writes and linearizable reads that cross this link are delayed, and late heartbeats can cause elections.',
    zh: '经过该链路的写入和线性一致读会延迟，心跳延误还可能引发选举。',
  },

  'check.leader-flapping': { en: 'Leader stability', zh: '领导者稳定性' },
  'title.leader-flapping': { en: 'Leader changes often', zh: '领导者频繁变更' },
  'consequence.leader-flapping': {
    en: 'Requests fail or wait during each election.',
    zh: '每次选举期间，请求都会失败或等待。',
  },

  'check.large-reads': { en: 'Size of reads', zh: '读取大小' },
  'title.large-reads': { en: 'Clients read large ranges', zh: '客户端读取大范围数据' },
  'consequence.large-reads': {
    en: 'etcd builds each response in memory, which delays other requests and can exhaust its memory.',
    zh: 'etcd 在内存中构建每个响应，这会延误其他请求，并可能耗尽内存。',
  },

  'check.watch-leak': { en: 'Number of watchers', zh: '监听者数量' },
  'title.watch-leak': { en: 'Number of watches keeps growing', zh: '监听数量持续增长' },
  'consequence.watch-leak': {
    en: 'Each watcher takes memory until its client cancels it or disconnects.',
    zh: '每个监听者都会占用内存，直到其客户端取消监听或断开连接。',
  },

  'check.slow-watchers': { en: 'Watch delivery', zh: '监听事件投递' },
  'title.slow-watchers': { en: 'Watchers are falling behind', zh: '监听者落后' },
  'consequence.slow-watchers': {
    en: 'These clients work with outdated data, and lose their watches at the next compaction.',
    zh: '这些客户端使用的是过时数据，并会在下次压缩时失去监听。',
  },

  'check.lease-leak': { en: 'Number of leases', zh: '租约数量' },
  'title.lease-leak': { en: 'Leases are leaking', zh: '租约泄漏' },
  'consequence.lease-leak': {
    en: 'Each lease takes memory, and many that expire together delay writes.',
    zh: '每个租约都会占用内存，大量租约同时过期会延误写入。',
  },

  'check.no-compaction': { en: 'Compaction', zh: '压缩' },
  'title.no-compaction': { en: 'History is not compacted', zh: '历史未压缩' },
  'consequence.no-compaction': {
    en: 'The database grows with every write until it reaches its quota.',
    zh: '数据库会随每次写入增长，直至达到配额。',
  },

  'check.fragmented': { en: 'Fragmentation', zh: '碎片' },
  'title.fragmented': { en: 'Database is fragmented', zh: '数据库碎片过多' },
  'consequence.fragmented': {
    en: 'The free pages count towards the quota, and make snapshots larger.',
    zh: '空闲页也计入配额，并使快照变大。',
  },

  'check.member-stale': { en: 'Stale members', zh: '残留成员' },
  'title.member-stale': { en: 'Stale member', zh: '残留成员' },
  'consequence.member-stale': {
    en: 'etcd adds no member while it is listed. Removing it can crash etcd 3.6, and from 3.7 it counts towards the quorum.',
    zh: '只要它仍在列表中，etcd 就不会添加成员。移除它可能使 etcd 3.6 崩溃；从 3.7 起，它还会计入法定人数。',
  },

  'check.unsafe-version': { en: 'Known unsafe versions', zh: '已知不安全的版本' },
  'title.unsafe-version': { en: 'Version can corrupt data', zh: '该版本可能损坏数据' },
  'consequence.unsafe-version': {
    en: 'A crash under load or during a defragmentation can leave this member with different data.',
    zh: '在高负载或碎片整理期间崩溃，可能导致该成员的数据不一致。',
  },

  'check.version-skew': { en: 'Equal versions', zh: '版本一致性' },
  'title.version-skew': { en: 'Members run different versions', zh: '成员版本不一致' },
  'consequence.version-skew': {
    en: 'The cluster offers only the features of its oldest member. Mixed versions are meant only for the duration of an upgrade.',
    zh: '集群只提供最旧成员支持的功能。版本混用只应出现在升级过程中。',
  },

  'check.even-voters': { en: 'Number of voters', zh: '投票成员数量' },
  'title.even-voters': { en: 'Number of voters is even', zh: '投票成员数为偶数' },
  'consequence.even-voters': {
    en: 'The additional voter raises the quorum without letting the cluster tolerate another failure.',
    zh: '多出的投票成员提高了法定人数，却没有增加集群可容忍的故障数。',
  },

  'title.full': { en: 'Database is full', zh: '数据库已满' },
  'title.filling': { en: 'Database is filling up', zh: '数据库正在快速增长' },
  'title.expired': { en: 'Certificate has expired', zh: '证书已过期' },
  'consequence.full': {
    en: 'The cluster rejects writes. Reads and deletions still work.',
    zh: '集群拒绝写入，读取和删除仍可进行。',
  },
  'consequence.downNoQuorum': {
    en: 'The member does not count towards the quorum, which the cluster needs to accept writes.',
    zh: '该成员不计入法定人数，而集群需要法定人数才能接受写入。',
  },
  'consequence.nonVoterDown': {
    en: 'Its clients must use another member.',
    zh: '其客户端必须改用其他成员。',
  },
  'consequence.learnerUnstarted': {
    en: 'The learner has no copy of the data, and may block the addition of another.',
    zh: '该学习者没有数据副本，还可能妨碍添加其他学习者。',
  },
} as const;
