// The steps for a member that will not start. They are complete sentences, which clients show unchanged.
import { defineMessages } from '#base/message.ts';

export const startupStep = defineMessages('startupStep', {
  onlyFirst: {
    en: 'These steps cover only the first of the problems that the log shows.',
    zh: '这些步骤只针对日志所显示的第一个问题。',
  },
  onlyEarlier: {
    en: 'These steps are for the start before the last one. Follow them only if the member still fails in the same way.',
    zh: '这些步骤针对的是再前一次启动。仅当该成员仍以同样的方式失败时才执行。',
  },
  keepData: {
    en: 'Save this log, and leave the data folder as it is. Deleting data does not repair this.',
    zh: '请保存此日志，并保持数据目录不变。删除数据无法解决此问题。',
  },
  keepUnknown: {
    en: 'Save this log, and delete no data folder until you know which data is needed.',
    zh: '请保存此日志。在确定哪些数据仍然需要之前，不要删除任何数据目录。',
  },
  saveLocal: {
    en: 'Stop the node, and copy its data folder if you need what is in it.',
    zh: '请停止该节点；如果需要其中的数据，请复制它的数据目录。',
  },
  start: { en: 'Start the member.', zh: '启动该成员。' },
  restart: {
    en: 'If you changed a setting, restart the affected members one at a time, and wait for each to rejoin. If the cluster has no leader, do not wait.',
    zh: '如果修改了设置，请逐个重启受影响的成员，并等待每个成员重新加入。如果集群没有领导者，则无需等待。',
  },
  raiseQuota: {
    en: 'Only if the server exits before you can reclaim space: on each server in turn, set quota-backend-bytes well above the size of db/etcd/member/snap/db, such as quota-backend-bytes=4294967296 for twice the default. Once the servers stay up, follow the plan of raftdeck doctor to reclaim the space.',
    zh: '仅当服务器在回收空间之前就退出时：依次在每台服务器上将 quota-backend-bytes 设为明显大于 db/etcd/member/snap/db 的大小，例如 quota-backend-bytes=4294967296（默认值的两倍）。服务器能持续运行后，再按 raftdeck doctor 的计划回收空间。',
  },
  startIfExited: {
    en: 'Only if the member has exited: start it.',
    zh: '仅当该成员已退出时：启动它。',
  },
  restartForCa: {
    en: 'If you changed a flag or a CA, restart the affected members one at a time, and wait for each to rejoin. If the cluster has no leader, do not wait. A renewed certificate needs no restart.',
    zh: '如果修改了参数或 CA，请逐个重启受影响的成员，并等待每个成员重新加入。如果集群没有领导者，则无需等待。续期证书无需重启。',
  },
  verify: {
    en: 'Examine the cluster with raftdeck doctor. If the member fails again, examine its new log, because one cause can hide another.',
    zh: '用 raftdeck doctor 检查集群。如果该成员再次失败，请检查新的日志，因为一个原因可能掩盖另一个原因。',
  },

  findFailure: {
    en: "Read the last errors and the service manager's log. Check the member's data folder with raftdeck doctor --member-dir.",
    zh: '请阅读最后的错误和服务管理器的日志，并用 raftdeck doctor --member-dir 检查该成员的数据目录。',
  },
  findWait: {
    en: "Get a log that covers a complete start and the following minute, and examine the other members' logs too. If the log ends abruptly, check whether the process was killed.",
    zh: '请获取包含完整启动过程及其后一分钟的日志，并同时检查其他成员的日志。如果日志突然中断，请检查进程是否被强制终止。',
  },
  findKill: {
    en: "If the member is running, examine the cluster with raftdeck doctor. If it is not, look in the kernel's and the service manager's logs for a kill, such as by the OOM killer.",
    zh: '如果该成员正在运行，请用 raftdeck doctor 检查集群。否则，请在内核和服务管理器的日志中查找强制终止的记录，例如 OOM killer。',
  },
  findSignal: {
    en: 'Find out what sent the signal, such as an operator, a reboot or a failed liveness probe. If a kubeadm pod is stopped within minutes of each start, check that the kubelet and the container runtime use the same cgroup driver. Then start the member.',
    zh: '请查明信号的来源，例如运维人员、重启或失败的存活探针。如果 kubeadm 的 Pod 每次启动后几分钟内就被停止，请确认 kubelet 和容器运行时使用相同的 cgroup 驱动。然后启动该成员。',
  },
  'find.no-leader': {
    en: "The member has no leader, and the log does not show why. Run raftdeck doctor with the addresses of all members, and examine the other members' logs. Do not use --force-new-cluster while they can be brought back.",
    zh: '该成员没有领导者，但日志未显示原因。请用所有成员的地址运行 raftdeck doctor，并检查其他成员的日志。只要它们还能恢复，就不要使用 --force-new-cluster。',
  },
  'find.other-log': {
    en: "This log shows only that etcd does not respond. Examine etcd's own log: a static pod of kubeadm or RKE2 writes it below /var/log/pods, and k3s writes it to the same journal, from the server's start.",
    zh: '此日志只显示 etcd 没有响应。请检查 etcd 自己的日志：kubeadm 或 RKE2 的静态 Pod 将其写在 /var/log/pods 下；k3s 将其写入同一个 journal，请从服务器启动时开始查看。',
  },
  'find.slow': {
    en: 'The member is slow, but these lines do not show whether the disk, the CPU, the network or large requests are the reason. Run raftdeck doctor on the cluster while it is slow, which measures them.',
    zh: '该成员响应缓慢，但这些行无法说明原因是磁盘、CPU、网络还是大请求。请在集群缓慢时对其运行 raftdeck doctor 进行测量。',
  },

  findQuorum: {
    en: 'Find out whether the other members have a quorum, which a log cannot show: run raftdeck doctor with their addresses. Continue here only if they have one and their data agrees, even if doctor advises starting the stopped member. Otherwise bring them back first, and remove or empty nothing.',
    zh: '日志无法显示其他成员是否构成法定人数，请用它们的地址运行 raftdeck doctor 加以确认。只有在它们构成法定人数且数据一致时才能继续执行本计划，即使 doctor 建议启动已停止的成员；否则请先恢复它们，不要移除或清空任何内容。',
  },
  findQuorumLocal: {
    en: 'Check in the Overview that the other nodes have a leader. Otherwise start them first, and remove nothing.',
    zh: '请在概览中确认其他节点有领导者；否则请先启动它们，不要移除任何节点。',
  },
  backup: {
    en: 'Save a snapshot of the working members with raftdeck backup.',
    zh: '用 raftdeck backup 为正常工作的成员保存快照。',
  },
  remove: {
    en: 'If the cluster still lists the member, remove it with raftdeck members remove.',
    zh: '如果集群中仍列有该成员，请用 raftdeck members remove 将其移除。',
  },
  addLocal: {
    en: 'Add a new node in the Overview, or with raftdeck members add.',
    zh: '在概览中或用 raftdeck members add 添加一个新节点。',
  },
  skipToLastResort: {
    en: 'If that is impossible, skip to the step that begins with "Only if a majority cannot be brought back".',
    zh: '如果无法做到，请跳到以“仅当多数成员无法恢复时”开头的步骤。',
  },
  skipLastResort: {
    en: 'That completes the repair, so skip to the last step. The steps in between are only for a lost quorum.',
    zh: '修复至此完成，请跳到最后一步。中间的步骤仅适用于失去法定人数的情况。',
  },
  promote: {
    en: 'Make it a voter with raftdeck members promote.',
    zh: '用 raftdeck members promote 将其提升为投票成员。',
  },
  lastResortLocal: {
    en: 'Only if a majority cannot be brought back: restore a backup as a new cluster with raftdeck clusters restore.',
    zh: '仅当无法恢复多数成员时：用 raftdeck clusters restore 将备份恢复为新集群。',
  },
  repeatRestore: {
    en: 'Repeat the restore.',
    zh: '重新执行恢复。',
  },
  startRestored: {
    en: 'Stop here if the restore has failed again, and examine its output. Otherwise start the member.',
    zh: '如果恢复再次失败，请到此为止并检查其输出。否则，请启动该成员。',
  },
  confirmSingle: {
    en: 'The log shows a cluster of one member. Confirm that none was added since, because restoring one member of a larger cluster splits it.',
    zh: '日志显示集群只有一个成员。请确认此后没有添加过成员，因为只恢复较大集群中的一个成员会导致集群分裂。',
  },
  findMembers: {
    en: 'Find out whether the cluster has other members. Do not rely on --initial-cluster, which lacks those that were added later.',
    zh: '请查明集群是否还有其他成员。不要依赖 --initial-cluster，其中没有后来添加的成员。',
  },
  restoreLocal: {
    en: 'The cluster has no other node to copy the data from. Restore a backup as a new cluster with raftdeck clusters restore.',
    zh: '集群中没有其他节点可供复制数据。请用 raftdeck clusters restore 将备份恢复为新集群。',
  },
  salvageDatabase: {
    en: 'If raftdeck doctor --member-dir finds the database intact, restore the copy of member/snap/db instead, with --skip-hash-check. It is usually newer than a backup.',
    zh: '如果 raftdeck doctor --member-dir 显示数据库完好，请改用 --skip-hash-check 恢复 member/snap/db 的副本，它通常比备份更新。',
  },
  salvageCopy: {
    en: 'If raftdeck doctor --member-dir finds the database intact, make a snapshot from the copy of the data folder instead, which is usually newer than a backup.',
    zh: '如果 raftdeck doctor --member-dir 显示数据库完好，请改用数据目录的副本制作快照，它通常比备份更新。',
  },
  salvageKeys: {
    en: 'Without a backup, open the copy of member/snap/db as a snapshot in Raftdeck, and export the keys that are still readable.',
    zh: '如果没有备份，请在 Raftdeck 中将 member/snap/db 的副本作为快照打开，并导出仍可读取的键。',
  },
  saveSides: {
    en: 'If the stray member has served clients, save a snapshot through its own address with raftdeck backup. It may hold writes that the cluster lacks.',
    zh: '如果 ID 不符的成员曾为客户端提供服务，请通过它自己的地址用 raftdeck backup 保存快照。它可能含有集群中没有的写入。',
  },
  stopStray: {
    en: 'Stop the stray member, and copy its data folder. The following steps replace it.',
    zh: '停止 ID 不符的成员并复制其数据目录。以下步骤将替换该成员。',
  },

  'fix.disk-full': {
    en: "Free space on the data folder's disk, or enlarge it, and check its inodes too. Never delete files from the folder member, except for member/snap/db.tmp.*, which a failed defragmentation leaves. etcd needs at least 128 MB for its WAL, besides the database.",
    zh: '请释放数据目录所在磁盘的空间或为其扩容，并检查 inode。切勿删除 member 目录中的文件，碎片整理失败后留下的 member/snap/db.tmp.* 除外。除数据库外，etcd 的 WAL 至少需要 128 MB。',
  },
  'fix.disk-read-only': {
    en: "Read the kernel's log: a file system turns read-only after errors, and must then be repaired. Otherwise make the mount or volume writable, also in the service's sandbox.",
    zh: '请查看内核日志：文件系统出错后会变为只读，此时必须先修复。否则，请将挂载点或卷改为可写，包括服务沙箱中的设置。',
  },
  'fix.disk-error': {
    en: "Read the kernel's log, and repair or replace the disk. Then check the data folder with raftdeck doctor --member-dir.",
    zh: '请查看内核日志，修复或更换磁盘，然后用 raftdeck doctor --member-dir 检查数据目录。',
  },
  'fix.slow-disk': {
    en: "A sync of the WAL took more than a second, but should take about 10 ms. Find what else uses the disk, and check the volume's IOPS limit, or move the data folder to an SSD of its own, one member at a time. Longer timeouts only hide the delay.",
    zh: '一次 WAL 同步耗时超过一秒，而正常应约为 10 毫秒。请找出还有什么在使用该磁盘，检查卷的 IOPS 限额，或将数据目录迁移到独立的 SSD（每次一个成员）。延长超时只会掩盖延迟。',
  },
  'fix.filesystem-unsupported': {
    en: 'etcd needs shared memory maps, file locks and fsync, which shared folders of virtual machines and some network file systems lack. Copy the data folder to a local file system or a block volume, and point --data-dir to it.',
    zh: 'etcd 需要共享内存映射、文件锁和 fsync，而虚拟机的共享文件夹和某些网络文件系统不支持这些操作。请将数据目录复制到本地文件系统或块存储卷，并让 --data-dir 指向它。',
  },
  'fix.data-dir-unusable': {
    en: "Check that the data folder's path is the intended one, and that it is a folder that the user who runs etcd can read and write. --wal-dir must not be a mount point itself. If it holds an earlier member or a v2 proxy, find out with raftdeck doctor --member-dir whose data that is. Move aside what is no longer needed, instead of deleting it.",
    zh: '请确认数据目录的路径正确，确实是目录，且运行 etcd 的用户可以读写。--wal-dir 本身不能是挂载点。如果其中存有以前的成员或 v2 代理的数据，请用 raftdeck doctor --member-dir 查明数据的归属。不再需要的内容请移走，而不要删除。',
  },
  'fix.clock-skew': {
    en: "Compare the clocks of all members' hosts, and synchronise them with NTP. Raft does not depend on them, so look for another cause if requests fail. If the clocks agree, the other member responded slowly, which gives the same warning.",
    zh: '请比较所有成员主机的时钟，并用 NTP 同步。Raft 不依赖时钟，因此如果请求失败，请另找原因。如果时钟一致，则是另一个成员响应缓慢，这也会产生同样的警告。',
  },
  'fix.overloaded': {
    en: 'Run raftdeck doctor on the cluster while it is slow, which shows whether the disk, the CPU or large requests are the reason. A slow disk is the most common one. Also check CPU limits and swapping, and follow any steps of its plan that shrink the database. A restart does not reduce the load.',
    zh: '请在集群缓慢时对其运行 raftdeck doctor，它会显示原因是磁盘、CPU 还是大请求，其中磁盘缓慢最为常见。另请检查 CPU 限制和内存交换，并执行其计划中缩小数据库的步骤（如有）。重启不会降低负载。',
  },
  'fix.permission-denied': {
    en: 'Give the user that runs etcd access to the path in the line. That user must own the whole data folder, with mode 700, and be able to read the certificates and execute the program. Check SELinux labels too.',
    zh: '请让运行 etcd 的用户能够访问该行中的路径。该用户必须拥有整个数据目录（权限 700），并能读取证书和执行程序。另请检查 SELinux 标签。',
  },
  'fix.data-locked': {
    en: 'Find out whether another process has the database open, such as a second etcd, and stop the one that should not run. If there is none, wait, because a large database on a slow disk causes the same message.',
    zh: '请查明是否有其他进程（例如第二个 etcd）打开了数据库，并停止不应运行的那个。如果没有，请等待，因为慢速磁盘上的大型数据库也会产生同样的消息。',
  },
  'fix.out-of-memory': {
    en: 'Raise the memory limit of the service or container, or free memory on the host. Remove any limit on virtual memory, because etcd maps about 10 GB of address space.',
    zh: '请提高服务或容器的内存限额，或释放主机内存。etcd 会映射约 10 GB 的地址空间，因此请取消对虚拟内存的限制。',
  },
  'fix.too-many-files': {
    en: "Raise the process's limit on open files, for example to 65536. If it is already high, find the client that leaks connections.",
    zh: '请提高进程的打开文件数上限，例如提高到 65536。如果上限已经很高，请找出泄漏连接的客户端。',
  },
  'fix.database-damaged': {
    en: "The database cannot be repaired in place. Check the disk and the kernel's log before you reuse that disk, because such damage comes from a power failure, a faulty disk or an incomplete copy.",
    zh: '数据库无法就地修复。此类损坏源于断电、磁盘故障或不完整的复制，因此再次使用该磁盘前请检查磁盘和内核日志。',
  },
  'fix.database-missing': {
    en: 'If the database was only moved, put it back, start the member, and skip to the last step. Never delete snapshot or WAL files to force a start, because the member would run with wrong data.',
    zh: '如果数据库只是被移走，请将其放回，启动成员，然后跳到最后一步。切勿为了强行启动而删除快照或 WAL 文件，否则成员会带着错误的数据运行。',
  },
  'fix.wal-damaged': {
    en: "If this followed a downgrade, return to the newer version, and skip to the last step if the member then starts. Otherwise check the disk and the kernel's log before you reuse that disk. Never delete or shorten WAL files to force a start, because the member would forget writes that it has acknowledged.",
    zh: '如果问题出现在降级之后，请回到较新的版本；若成员随后能启动，请跳到最后一步。否则，再次使用该磁盘前，请检查磁盘和内核日志。切勿为了强行启动而删除或截断 WAL 文件，否则成员会丢失已确认的写入。',
  },
  'fix.raft-state-invalid': {
    en: "Find out whether files of different ages were combined, as by a partial restore or a copy of a running member, or whether the disk lost writes. If several members fail like this, search etcd's issues for the line before you replace any, because a bug can cause it too.",
    zh: '请查明是否混用了不同时间的文件（例如不完整的恢复或复制了运行中的成员），或磁盘是否丢失了写入。etcd 的缺陷也可能导致此问题，因此如果多个成员都这样失败，请先在 etcd 的 issue 中搜索该行，再替换成员。',
  },
  'fix.membership-damaged': {
    en: "If this followed an upgrade, return to the previous version, and skip to the last step if the member then starts. Otherwise find out whether its files were copied from another member, or restored without etcdutl snapshot restore, which rewrites the member list. If the whole cluster was just restored, repeat that with the etcdutl of the server's version and each member's own flags, and skip to the last step. Do not force a new cluster on this data.",
    zh: '如果问题出现在升级之后，请回到之前的版本；若成员随后能启动，请跳到最后一步。否则，请查明它的文件是否复制自其他成员，或恢复时未使用会重写成员列表的 etcdutl snapshot restore。如果整个集群刚刚恢复过，请使用与服务器版本相同的 etcdutl 和各成员自己的参数重新恢复，然后跳到最后一步。不要在此数据上强制创建新集群。',
  },
  'fix.default-member-id': {
    en: "If other members still have a quorum, do not restore: run raftdeck doctor with their addresses, and replace this member. Otherwise repeat the restore on every member, from the same snapshot into a new data folder, and use that folder. Use the etcdutl of the server's version, because older tools keep the snapshot's member list, and give it the member's --name, --initial-cluster and --initial-advertise-peer-urls. Do not force a new cluster on this data.",
    zh: '如果其他成员仍构成法定人数，请不要恢复，而应使用它们的地址运行 raftdeck doctor 并替换该成员。否则，请在每个成员上将同一个快照重新恢复到新的数据目录，并改用该目录。较旧的工具会保留快照中的成员列表，因此请使用与服务器版本相同的 etcdutl，并传入该成员的 --name、--initial-cluster 和 --initial-advertise-peer-urls。不要在此数据上强制创建新集群。',
  },
  'fix.corruption-alarm': {
    en: 'The member that logs this need not be the one with the wrong data. Do not disarm the alarm or compact yet. Compare the members with raftdeck doctor --hash, and follow its plan.',
    zh: '记录此消息的成员未必是数据有误的成员。暂时不要解除告警或压缩历史。请用 raftdeck doctor --hash 比较各成员，并按其计划操作。',
  },
  'fix.data-lost': {
    en: 'Check whether the original data still exists, for example on a volume that is not mounted or under another --data-dir. If so, start the member on it, and skip to the last step. Changing --initial-cluster-state does not bring the data back. Never force a new cluster on this member, because that discards the data of the others.',
    zh: '请检查原有数据是否仍然存在，例如位于未挂载的卷上或另一个 --data-dir 下。如果存在，请在其上启动成员，然后跳到最后一步。修改 --initial-cluster-state 无法找回数据。切勿在该成员上强制创建新集群，否则会丢弃其他成员的数据。',
  },
  'fix.data-inconsistent': {
    en: 'Do not disable the corruption check. Compare the running members with raftdeck doctor --hash, because one of them may be the member with the wrong data. If they differ, follow that plan instead.',
    zh: '不要关闭数据损坏检查。数据有误的也可能是某个运行中的成员，因此请用 raftdeck doctor --hash 比较它们。如果它们不一致，请改按该命令给出的计划操作。',
  },
  'fix.quota-exceeded': {
    en: 'The cluster rejects writes. Space can only be reclaimed while etcd runs, so start the member if it has exited. Run raftdeck doctor on the cluster, and follow its plan to reclaim space and disarm the alarm.',
    zh: '集群拒绝写入。只有 etcd 运行时才能回收空间，因此如果该成员已退出，请先启动它。请对集群运行 raftdeck doctor，并按其计划回收空间、解除告警。',
  },
  'fix.member-removed': {
    en: 'Find out why it was removed, and leave it stopped if that was intended. If another member was started with --force-new-cluster, the copy may hold writes that the cluster lacks. The member can only return as a new one.',
    zh: '请查明它被移除的原因；如果是有意为之，请让它保持停止。如果曾用 --force-new-cluster 启动过其他成员，副本中可能含有集群中没有的写入。该成员只能作为新成员重新加入。',
  },
  'fix.cluster-id-mismatch': {
    en: "Compare the cluster IDs in all members' logs. The stray member is the one outside the cluster that has your data, and need not be this one. If the cluster is new and has no data, instead give all members the same --initial-cluster and --initial-cluster-token, start them with empty folders, and skip to the last step. If both clusters are intended, as when a host was reused, keep both: remove the former member from the cluster that still lists its address, with raftdeck members remove, and skip to the last step.",
    zh: '请比较所有成员日志中的集群 ID。ID 不符的成员是指不属于存有您数据的集群的那个成员，未必是当前成员。如果集群是新建的且没有数据，请改为给所有成员设置相同的 --initial-cluster 和 --initial-cluster-token，用空目录启动它们，然后跳到最后一步。如果两个集群都是有意建立的（例如主机被重新利用），请保留两者：用 raftdeck members remove 从仍列有该地址的集群中移除原成员，然后跳到最后一步。',
  },
  'fix.initial-cluster': {
    en: 'Make --initial-cluster list each member once, and this one under its --name with exactly its --initial-advertise-peer-urls. If the member has run before, check --data-dir first, because etcd uses these flags only with an empty folder. A new member of a running cluster, such as a scaled-up pod, must first be added with raftdeck members add, unless its chart or operator does that, and needs the cluster state existing.',
    zh: '请让 --initial-cluster 中每个成员只出现一次，且该成员的名称与 --name 相同、地址与 --initial-advertise-peer-urls 完全一致。etcd 只在目录为空时使用这些参数，因此如果该成员以前运行过，请先检查 --data-dir。运行中集群的新成员（例如扩容产生的 Pod）必须先用 raftdeck members add 添加（除非其 Chart 或 Operator 会代为添加），且集群状态必须为 existing。',
  },
  'fix.member-list-mismatch': {
    en: 'Compare --initial-cluster with the members that the line lists. If this member is missing there, check with raftdeck doctor that the cluster is healthy, and add it with raftdeck members add. Then make the flag list exactly the members and their peer URLs. Promote a learner once it runs.',
    zh: '请将 --initial-cluster 与该行列出的成员进行比较。如果其中没有该成员，请先用 raftdeck doctor 确认集群健康，再用 raftdeck members add 添加它。然后让该参数恰好列出所有成员及其 Peer URL。学习者运行后请将其提升。',
  },
  'fix.member-id-missing': {
    en: "Bitnami's script needs the ID to rejoin the cluster. Check with etcdctl member list whether the cluster still lists the member. If so, write its ID into the file member_id in the data folder, or upgrade the image. If not, the member can only return as a new one, so first check the others with raftdeck doctor.",
    zh: 'Bitnami 的脚本需要该 ID 才能重新加入集群。请用 etcdctl member list 确认集群中是否仍列有该成员。如果有，请将它的 ID 写入数据目录中的 member_id 文件，或升级镜像。如果没有，该成员只能作为新成员重新加入，请先用 raftdeck doctor 检查其他成员。',
  },
  'fix.join-failed': {
    en: 'The member tries to join an existing cluster. If that exists, start its other members, and check the firewall and their addresses in --initial-cluster, or in --server for k3s and RKE2. Use the state new only for a cluster that has never run, because it would otherwise create a second one.',
    zh: '该成员正在尝试加入现有集群。如果集群已存在，请启动其他成员，并检查防火墙以及 --initial-cluster（k3s 和 RKE2 为 --server）中它们的地址。只有从未运行过的集群才能使用状态 new，否则会创建出第二个集群。',
  },
  'fix.join-refused': {
    en: 'Run raftdeck doctor with the addresses of the existing members. The cluster rejects a change while too many voters are unreachable, and a new learner while another one has not been promoted. Start those members, or remove one that is permanently gone, and then try again.',
    zh: '请用现有成员的地址运行 raftdeck doctor。当无法连接的投票成员过多时，集群会拒绝变更；当另一个学习者尚未提升时，集群会拒绝新的学习者。请启动这些成员，或移除已永久失效的成员，然后重试。',
  },
  'fix.member-duplicate': {
    en: "Find the member with this name or peer URL in the cluster's member list. If it is an earlier installation of this server, check with raftdeck doctor that the others have a quorum, and remove it; in k3s and RKE2, delete its Kubernetes node. If it is another server, give this one a different name and address.",
    zh: '请在集群的成员列表中找到使用该名称或 Peer URL 的成员。如果它是这台服务器以前的安装，请先用 raftdeck doctor 确认其他成员构成法定人数，再将其移除；在 k3s 和 RKE2 中，请删除它的 Kubernetes 节点。如果它是另一台服务器，请为当前服务器改用其他名称和地址。',
  },
  'fix.member-id-mismatch': {
    en: "Compare the peer URLs in the cluster's member list with the hosts that now have those addresses. If members have swapped addresses or data folders, swap them back, or update their peer URLs. If the list has a former member at this address, run raftdeck doctor, and follow its plan.",
    zh: '请将集群成员列表中的 Peer URL 与当前使用这些地址的主机进行比较。如果成员之间互换了地址或数据目录，请换回，或更新它们的 Peer URL。如果列表中该地址属于以前的成员，请运行 raftdeck doctor 并按其计划操作。',
  },
  'fix.discovery-unusable': {
    en: "Discovery only forms a new cluster, so check --data-dir first if the member has run before. A token works for one cluster, and needs its size and a unique name for each member. If the token already lists this member, it is from an earlier attempt, or the member has lost its data and must be replaced. SRV records must list every member's peer URL. You can also list the members in --initial-cluster instead.",
    zh: '发现机制只用于组建新集群，因此如果该成员以前运行过，请先检查 --data-dir。一个令牌只能用于一个集群，需要设置集群大小，且每个成员的名称必须唯一。如果令牌中已有该成员，则该令牌来自之前的尝试，或者该成员已丢失数据而必须替换。SRV 记录必须列出每个成员的 Peer URL。也可以改为在 --initial-cluster 中列出成员。',
  },
  'fix.peers-unreachable': {
    en: 'Keep this member running, and start it if it has stopped. Start the other members, or examine their logs if they fail. If they run, check the firewall and the peer address in the line, which comes from the stored member list even if --initial-cluster has changed. Do not use --force-new-cluster while they can be brought back.',
    zh: '请让该成员保持运行；如果它已停止，请将其启动。启动其他成员；如果它们启动失败，请检查它们的日志。如果它们在运行，请检查防火墙和该行中的 Peer 地址；即使 --initial-cluster 已更改，该地址仍来自保存的成员列表。只要它们还能恢复，就不要使用 --force-new-cluster。',
  },
  'fix.peer-url-wrong': {
    en: "Compare the peer URLs in the cluster's member list and in --initial-cluster with each member's --listen-peer-urls. The address in question is often a client port, such as 2379, or a proxy. Correct the list with raftdeck members update, or the flags if the member has never run.",
    zh: '请将集群成员列表和 --initial-cluster 中的对等 URL 与各成员的 --listen-peer-urls 进行比较。有问题的地址往往是客户端端口（如 2379）或代理。请用 raftdeck members update 更正成员列表；如果该成员从未运行过，则更正参数。',
  },
  'fix.peer-link-poor': {
    en: "Examine the other member's log first, because a member that is down or overloaded causes the same lines. Otherwise check the network between the two for packet loss, latency, a wrong MTU and saturation.",
    zh: '请先检查另一成员的日志，因为成员宕机或过载也会产生同样的日志行。否则请检查两者之间的网络是否存在丢包、延迟、MTU 错误或带宽饱和。',
  },
  'fix.snapshot-unsent': {
    en: 'Check that the receiving member runs, and has free space for a second copy of the database. If the transfer times out, check the network and any proxy between the members, and run raftdeck doctor, whose plan shrinks a database that has too much history or unused space. The leader retries automatically.',
    zh: '请检查接收方成员是否在运行，以及是否有足够空间存放数据库的第二份副本。如果传输超时，请检查成员之间的网络和代理，并运行 raftdeck doctor；如果数据库的历史或未使用空间过多，其计划会缩小数据库。领导者会自动重试。',
  },
  'fix.quorum-missing': {
    en: "Keep this member running, and start it if it has stopped. Start the other members, or examine their logs if they fail. If they run, their logs and this member's warnings show whether the network, a certificate or the member list keeps them apart. Do not use --force-new-cluster while they can be brought back.",
    zh: '请让该成员保持运行；如果它已停止，请将其启动。启动其他成员；如果它们启动失败，请检查它们的日志。如果它们在运行，可从它们的日志和该成员的警告中看出问题在于网络、证书还是成员列表。只要它们还能恢复，就不要使用 --force-new-cluster。',
  },
  'fix.peer-removed': {
    en: 'Find the member with the remote ID in the line, which is not the one that wrote it. Stop that member if its removal was intended. Otherwise examine its log for the steps that replace it, because it can only return as a new member.',
    zh: '请找到该行中远端 ID 对应的成员，它不是写下该行的成员。如果移除是有意的，请停止该成员。否则请检查它的日志以获得替换步骤，因为它只能作为新成员重新加入。',
  },
  'fix.learner-not-ready': {
    en: "This is normal for a short time after a member was added. If it lasts, examine the new member's own log, and check that it runs and that the leader can reach its peer URL. A large database takes longer to copy. Add no other member until it has been promoted.",
    zh: '刚添加成员后短时间内出现这种情况是正常的。如果持续出现，请检查新成员自己的日志，并确认它正在运行，且 Leader 能访问其 Peer URL。数据库越大，复制所需的时间越长。在它被提升之前，请勿添加其他成员。',
  },
  'fix.proxy-in-path': {
    en: 'Add the addresses of all members to NO_PROXY in the environment of the service or container, or remove HTTP_PROXY and HTTPS_PROXY there.',
    zh: '请在服务或容器的环境变量中将所有成员的地址加入 NO_PROXY，或删除其中的 HTTP_PROXY 和 HTTPS_PROXY。',
  },
  'fix.start-timed-out': {
    en: "etcd reports to systemd that it is ready only once it has a quorum. Start the other members at the same time, with systemctl start --no-block, and check that they can reach each other's peer URLs. If they already run, examine etcd's own lines from journalctl -u etcd. Raise TimeoutStartSec if a large database is still loading.",
    zh: 'etcd 只有在获得法定人数后才会向 systemd 报告就绪。请用 systemctl start --no-block 同时启动其他成员，并确认它们能互相访问 Peer URL。如果它们已在运行，请检查 journalctl -u etcd 中 etcd 自己的日志。如果大型数据库仍在加载，请增大 TimeoutStartSec。',
  },
  'fix.client-unauthenticated': {
    en: "Check the clients' passwords, and that they log in again when a token is rejected. A simple token expires after --auth-token-ttl, and is lost when a member restarts. With JWT, all members need the same keys.",
    zh: '请检查客户端的密码，并确认它们在令牌被拒绝时会重新登录。简单令牌会在 --auth-token-ttl 之后过期，并在成员重启时丢失。使用 JWT 时，所有成员必须使用相同的密钥。',
  },
  'fix.client-forbidden': {
    en: "Find the user and the key in the line or in the client's log, and grant one of the user's roles access to that key if the request is intended. A client with a certificate acts as the user in its Common Name.",
    zh: '请从该行或客户端日志中找出用户和键；如果该请求符合预期，请为该用户的某个角色授予该键的权限。使用证书的客户端以其 Common Name 对应的用户身份操作。',
  },
  'fix.client-request-large': {
    en: "Store smaller values, or split the transaction. Otherwise raise --max-request-bytes on all members, from its default of 1.5 MiB. If a response is too large, read fewer keys at a time, or raise the client's own limit.",
    zh: '请存储更小的值，或拆分事务。否则请在所有成员上调高 --max-request-bytes（默认 1.5 MiB）。如果是响应过大，请减少每次读取的键数，或调高客户端自身的上限。',
  },
  'fix.peer-unknown': {
    en: "After an upgrade to etcd 3.6, first run raftdeck doctor --upgrade, because stale members also cause this line. Compare the ID in the line with the cluster's member list. If the list lacks it, stop that former member. Otherwise the list of the member that rejects it is outdated. That is normal while a new member receives its first snapshot. If it lasts, check that it joined with an empty data folder and the cluster state existing.",
    zh: '如果刚升级到 etcd 3.6，请先运行 raftdeck doctor --upgrade，因为残留成员也会导致该日志。请将该行中的 ID 与集群的成员列表进行比较。如果列表中没有该 ID，请停止那个以前的成员。否则，说明拒绝连接的那个成员的列表已过时。新成员接收第一个快照期间出现这种情况是正常的；如果持续出现，请确认该成员加入时使用了空的数据目录，且集群状态为 existing。',
  },
  'fix.too-many-learners': {
    en: 'Raise --max-learners if the cluster has that many. If this followed an upgrade to etcd 3.6, return the member to the latest 3.5 release and upgrade all members to that first, because earlier releases did not store the promotion of a learner.',
    zh: '如果集群确有这么多学习者，请调高 --max-learners。如果问题出现在升级到 etcd 3.6 之后，请先让该成员回到最新的 3.5 版本，并将所有成员都升级到该版本，因为更早的版本不会保存学习者的提升。',
  },
  'fix.port-in-use': {
    en: 'Find the process that listens on the address in the line. It is often another etcd, so check that nothing depends on it before you stop it. Otherwise choose another port, and check that no listen URL is given twice.',
    zh: '请找出监听该行中地址的进程。它通常是另一个 etcd，停止前请确认没有其他服务依赖它。否则请改用其他端口，并确认监听 URL 没有重复。',
  },
  'fix.address-unavailable': {
    en: "If a listen URL has a host name, such as localhost, check what that resolves to, and correct /etc/hosts or DNS if it is wrong. Otherwise listen on an address that the host has, or give the address back to the host if it had it before. If the member's peer address changes, also update it in the cluster's member list and in its certificates.",
    zh: '如果监听 URL 使用主机名（例如 localhost），请检查它的解析结果，如有错误请更正 /etc/hosts 或 DNS。否则，请改为监听主机现有的地址；如果该地址原本属于此主机，也可以让主机重新获得它。如果成员的 Peer 地址有变，还需在集群的成员列表和它的证书中更新。',
  },
  'fix.address-changed': {
    en: "In the line, Found lists the cluster's members, and expect has this server's current name and address. Give the server its former name and address from Found, and restart it. If that is impossible, follow your distribution's procedure for replacing a server, after checking with raftdeck doctor that the others have a quorum.",
    zh: '该行中，Found 列出的是集群的成员，expect 是这台服务器当前的名称和地址。请让服务器恢复 Found 中它原来的名称和地址，然后重启。如果无法做到，请先用 raftdeck doctor 确认其他成员构成法定人数，再按发行版的流程替换该服务器。',
  },
  'fix.name-unresolved': {
    en: "Make the name in the line resolve on this member's host, or correct it and restart the member. In Kubernetes and Docker, a stopped member has no name, so start it. A headless service must also publish addresses that are not ready.",
    zh: '请让该行中的名称能在该成员的主机上解析，或更正该名称并重启该成员。在 Kubernetes 和 Docker 中，已停止的成员没有域名，因此请先启动它。Headless Service 还必须发布未就绪的地址。',
  },
  'fix.certificate-file': {
    en: 'Check the certificate, key and CA files in the flags. Each must exist and be PEM, each key must belong to its certificate, and every https URL needs a certificate and a key. In a --config-file, they belong under client-transport-security and peer-transport-security.',
    zh: '请检查参数中的证书、私钥和 CA 文件。每个文件都必须存在且为 PEM 格式，私钥必须与证书匹配，每个 https URL 都需要证书和私钥。在 --config-file 中，它们应写在 client-transport-security 和 peer-transport-security 之下。',
  },
  'fix.certificate-expired': {
    en: "Check the hosts' clocks first. Then renew the certificate with the same CA. It belongs to the other side of the connection in the line, but check all server, peer, client and CA certificates, because they often expire together.",
    zh: '请先检查各主机的时钟，然后用同一个 CA 续期证书。该证书属于该行中连接的对端，但证书往往同时到期，因此请检查所有服务端、Peer、客户端和 CA 证书。',
  },
  'fix.certificate-untrusted': {
    en: "The other side's certificate is not from a CA that this member trusts. Issue it from the cluster's CA, with any intermediate certificates, or correct --peer-trusted-ca-file or --trusted-ca-file.",
    zh: '对端的证书不是由该成员信任的 CA 签发的。请用集群的 CA 重新签发并附上中间证书，或更正 --peer-trusted-ca-file 或 --trusted-ca-file。',
  },
  'fix.certificate-name': {
    en: "Issue the other side's certificate again, with the address in the line among its subject alternative names. A peer certificate must also cover the address from which the member connects.",
    zh: '请重新签发对端的证书，并在主题备用名称中加入该行中的地址。Peer 证书还必须包含成员发起连接时使用的地址。',
  },
  'fix.certificate-usage': {
    en: 'Issue the certificate again with the extended key usages serverAuth and clientAuth. A member uses its peer and server certificates in both roles.',
    zh: '请重新签发证书，并包含 serverAuth 和 clientAuth 两种扩展密钥用途。成员会以这两种角色使用它的 Peer 证书和服务端证书。',
  },
  'fix.certificate-not-allowed': {
    en: 'Give the other side a client certificate that is not revoked, and whose name matches --peer-cert-allowed-cn or the allowed host name, if one is set.',
    zh: '请为对端提供未被吊销的客户端证书；如果设置了 --peer-cert-allowed-cn 或允许的主机名，证书的名称必须与之相符。',
  },
  'fix.certificate-rejected': {
    en: "Examine the log of the other side, which has the reason. Check this member's certificates for their dates, their CA, their addresses and the usages serverAuth and clientAuth, and check which CA the other side trusts.",
    zh: '原因记录在对端的日志中，请检查该日志。请检查该成员证书的有效期、CA、地址以及 serverAuth 和 clientAuth 用途，并确认对端信任哪个 CA。',
  },
  'fix.tls-mismatch': {
    en: "Use the same scheme, https or http, on both sides: in the listen URLs, in the cluster's member list, and in the clients' endpoints. Changing a flag does not change the peer URL in the member list.",
    zh: '请在两端使用相同的协议（https 或 http），包括监听 URL、集群的成员列表和客户端的端点。修改参数不会改变成员列表中的 Peer URL。',
  },
  'fix.tls-parameters': {
    en: "Make --tls-min-version, --tls-max-version and --cipher-suites overlap with those of the other side, and include a suite for the certificate's key type. If the address in the line is a security scanner, no change is needed.",
    zh: '请让 --tls-min-version、--tls-max-version 和 --cipher-suites 与对端的设置有交集，并包含适用于证书密钥类型的套件。如果该行中的地址是安全扫描器，则无需修改。',
  },
  'fix.version-change': {
    en: "Install the minor version that last ran on this data or, for a new member, the cluster's version. Upgrade one minor version at a time, on all members. A downgrade must first be enabled in the running cluster, with etcdctl downgrade.",
    zh: '请安装最近在此数据上运行过的次版本；对于新成员，请安装集群的版本。升级时所有成员每次只能升一个次版本。降级必须先在运行中的集群里用 etcdctl downgrade 启用。',
  },
  'fix.v2-data': {
    en: 'Return the member to etcd 3.5. etcd 3.6 rejects v2 keys, and also v2 requests in the WAL, which /health writes on etcd 3.4 or while the v2 API is on.',
    zh: '请让该成员回到 etcd 3.5。etcd 3.6 会拒绝 v2 的键，也会拒绝 WAL 中的 v2 请求；在 etcd 3.4 上或 v2 API 开启时，/health 就会写入这类请求。',
  },
  snapshotV2: {
    en: 'Before you upgrade again, migrate and delete any v2 keys, and turn the v2 API off on all members. Then restart each member on 3.5 with --snapshot-count=1, and again without it once it logs "saved snapshot".',
    zh: '再次升级前，请迁移并删除所有 v2 的键，并在所有成员上关闭 v2 API。然后使用 --snapshot-count=1 逐个重启 3.5 的成员，待其记录“saved snapshot”后去掉该参数再次重启。',
  },
  checkV2: {
    en: 'Do not upgrade until etcdutl check v2store of the latest 3.5 release finds no v2 content in a new copy of each data folder.',
    zh: '在最新 3.5 版本的 etcdutl check v2store 确认每个数据目录的新副本中都没有 v2 内容之前，请勿升级。',
  },
  'fix.flag-unknown': {
    en: 'Correct or remove the flag in the line, or install a version that has it. Check etcd --version, because the program may be too old for the flag, or too new: etcd 3.5 removed --debug and --log-output, 3.6 removed --enable-v2 and --proxy, and 3.7 removed the --experimental flags, most of which lost that prefix or became --feature-gates.',
    zh: '请更正或删除该行中的参数，或安装支持该参数的版本。请查看 etcd --version，因为程序可能过旧，也可能过新：etcd 3.5 移除了 --debug 和 --log-output，3.6 移除了 --enable-v2 和 --proxy，3.7 移除了 --experimental 系列参数，其中大多数去掉了该前缀或改为 --feature-gates。',
  },
  'fix.flag-invalid': {
    en: 'Correct the setting that the line names or, if the line is from the usage text, that the line before that text names. It can be a flag, an ETCD_ variable, or an entry of the YAML file in --config-file, which overrides both.',
    zh: '请更正该行指出的设置；如果该行属于用法说明，请看用法说明之前的那一行。它可能是参数、ETCD_ 环境变量，或 --config-file 指定的 YAML 文件中的条目；该文件会覆盖前两者。',
  },
  'fix.flag-conflict': {
    en: "Remove either the flag or the ETCD_ variable in the line. etcd reads the variables of the service's environment file itself, so the flag is usually redundant.",
    zh: '请删除该参数或该行中的 ETCD_ 环境变量。etcd 会自行读取服务环境文件中的变量，因此该参数通常是多余的。',
  },
  'fix.unsupported-platform': {
    en: 'Install an etcd release that supports this architecture, or set ETCD_UNSUPPORTED_ARCH to its name, such as arm64.',
    zh: '请安装支持此架构的 etcd 版本，或将 ETCD_UNSUPPORTED_ARCH 设为该架构的名称，例如 arm64。',
  },
  'fix.launch-failed': {
    en: "Check the service's definition, and any script or mount in the line. The program must exist, be executable and match the host's architecture, and its user, working directory and environment file must exist.",
    zh: '请检查服务的定义，以及该行提到的脚本或挂载。程序必须存在、可执行且与主机的架构一致，其用户、工作目录和环境文件也必须存在。',
  },
  'fix.image-unavailable': {
    en: "Check the image's name and tag in the line, and that the host can reach its registry and log in. On a host without access, import the image or use a mirror.",
    zh: '请检查该行中镜像的名称和标签，并确认主机能够访问并登录其镜像仓库。如果主机无法访问，请导入镜像或使用镜像源。',
  },
  'fix.restart-loop': {
    en: 'etcd did not crash, so find the sender in the log of the kubelet or the service manager. If a liveness or startup probe fails, correct its address, or allow more time. With kubeadm, also check that the kubelet and the container runtime use the same cgroup driver, such as SystemdCgroup = true in containerd.',
    zh: 'etcd 并未崩溃，请在 kubelet 或服务管理器的日志中查找信号的发送者。如果存活探针或启动探针失败，请更正其地址或放宽时限。使用 kubeadm 时，还请确认 kubelet 和容器运行时使用相同的 cgroup 驱动，例如 containerd 中的 SystemdCgroup = true。',
  },
  'fix.stopped-by-signal': {
    en: 'etcd did not crash. Unless you stopped it, find the sender of the signal in the log of the kubelet or the service manager. The usual reasons are a failed liveness or startup probe and, with kubeadm, a container runtime whose cgroup driver differs from that of the kubelet (SystemdCgroup in containerd). After SIGKILL or exit code 137, first look for the OOM killer with journalctl -k.',
    zh: 'etcd 并未崩溃。如果不是您停止的，请在 kubelet 或服务管理器的日志中查找信号的发送者。常见原因是存活探针或启动探针失败；使用 kubeadm 时，也可能是容器运行时与 kubelet 的 cgroup 驱动不一致（containerd 中的 SystemdCgroup）。如果是 SIGKILL 或退出码 137，请先用 journalctl -k 查找 OOM killer。',
  },
  'fix.program-bug': {
    en: "Search the project's issues for the line and the first functions of its stack trace, and install the latest patch release of your minor version. Such a crash does not show that the data is damaged, and the next start often succeeds.",
    zh: '请在项目的 issue 中搜索该行及其堆栈中最前面的函数，并安装当前次版本的最新补丁版本。此类崩溃并不表示数据已损坏，下一次启动通常能够成功。',
  },
  'fix.credentials-rejected': {
    en: "Configure the token or password with which the data was created. k3s and RKE2 keep the token in the file server/token of an existing server, and a restored snapshot needs its original token. Bitnami's chart needs the root password of the first installation.",
    zh: '请配置创建数据时使用的令牌或密码。k3s 和 RKE2 将令牌保存在现有服务器的 server/token 文件中，从快照恢复时需要使用原来的令牌。Bitnami 的 Chart 需要首次安装时的 root 密码。',
  },
  'fix.server-mismatch': {
    en: 'If the line reports a configuration value, give this server the same network and feature settings as the other servers. If it lists files that are newer than the datastore, move exactly those files aside, and the server recreates them from the datastore.',
    zh: '如果该行报告的是配置值，请为这台服务器设置与其他服务器相同的网络和功能选项。如果该行列出了比数据存储更新的文件，请只移走这些文件，服务器会根据数据存储重新创建它们。',
  },
  'fix.reset-repeated': {
    en: "The reset has already run. Remove --cluster-reset from the service's command line and its configuration file. Keep the file reset-flag, because it prevents another reset from removing all other members.",
    zh: '重置已经执行过。请从服务的命令行和配置文件中删除 --cluster-reset。请保留 reset-flag 文件，它可以防止再次重置而移除所有其他成员。',
  },
  'fix.restore-failed': {
    en: 'Check that the snapshot is at the configured path, also inside a container, and that it was copied completely. Otherwise use an earlier backup. Skip the hash check only for a copy of member/snap/db, which has no hash.',
    zh: '请确认快照位于配置的路径（包括容器内部）且已完整复制，否则请使用更早的备份。只有 member/snap/db 的副本才可以跳过哈希检查，因为它没有哈希。',
  },
});
