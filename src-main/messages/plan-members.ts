// The steps that change the membership, bring members back, and recover from a lost quorum.

export const MEMBER_STEPS = {
  // Membership.
  'remove-member': {
    en: 'Remove {name} from the cluster. Its data folder stays on its host.',
    zh: '将 {name} 从集群中移除。其数据目录会保留在主机上。',
  },
  'remove-unstarted': {
    en: 'Remove {name}, which has never started and has no data. It can be added again later.',
    zh: '移除从未启动且没有数据的 {name}。以后可以重新添加。',
  },
  'set-aside': {
    en: 'Stop {name}.',
    zh: '停止 {name}。',
  },
  'add-member': {
    en: 'Add {name} again as a learner, with its former peer URLs.',
    zh: '使用原来的对等 URL，将 {name} 作为学习者重新添加。',
  },
  'add-node': {
    en: 'Add a new node in place of {name}.',
    zh: '添加一个新节点来替代 {name}。',
  },
  'start-empty': {
    en: 'Start {name} without data.',
    zh: '以空数据启动 {name}。',
  },
  'promote-member': {
    en: 'Promote {name} to a voting member once it has caught up.',
    zh: '待 {name} 追上进度后，将其提升为投票成员。',
  },
  'move-leader': {
    en: 'Move the leadership from {leader} to {name}. That usually takes less than a second.',
    zh: '将领导权从 {leader} 转移给 {name}，通常耗时不到一秒。',
  },
  'add-voter': {
    en: 'If you are replacing a member, continue with that. Otherwise one more voter lets the cluster tolerate one more failure, which is not urgent.',
    zh: '如果正在替换成员，请继续替换。否则，再增加一个投票成员可使集群多容忍一个故障，此事并不紧急。',
  },
  'add-server': {
    en: 'If you are replacing a member, continue with that. Otherwise one more server or replica, which adds its own member, lets the cluster tolerate one more failure.',
    zh: '如果正在替换成员，请继续替换。否则，再增加一台服务器或一个副本（它会自行添加成员）可使集群多容忍一个故障。',
  },
  'await-promotion': {
    en: 'Wait for the deployment to promote {name} once it has caught up.',
    zh: '等待 {name} 追上进度后由部署自动提升。',
  },
  'update-member': {
    en: 'Change the peer URLs of {name} in the member list to {urls}. If its new address was a mistake, give it {listed} again instead.',
    zh: '将成员列表中 {name} 的对等 URL 改为 {urls}。如果新地址是误改的，请改为让它恢复使用 {listed}。',
  },
  'restore-peer-url': {
    en: 'Make {name} reachable at {listed} again, if only by forwarding that port, because the member list cannot be changed without a quorum.',
    zh: '请让 {name} 重新可以通过 {listed} 访问（端口转发也可以），因为没有法定人数时无法修改成员列表。',
  },
  'check-peer-url': {
    en: 'Find out whether the other members reach {name} at {listed}. If so, correct its --initial-advertise-peer-urls. If it has moved to {urls}, run raftdeck members update.',
    zh: '请查明其他成员能否通过 {listed} 访问 {name}。如果可以，请更正它的 --initial-advertise-peer-urls；如果它已迁移到 {urls}，请运行 raftdeck members update。',
  },

  // Members that are missing.
  'start-member': {
    en: 'Start {name} with its existing data folder.',
    zh: '使用现有数据目录启动 {name}。',
  },
  'examine-log': {
    en: 'If a member does not stay up, raftdeck doctor --log FILE names the cause from its log.',
    zh: '如果成员无法持续运行，可用 raftdeck doctor --log FILE 从日志中找出原因。',
  },
  'find-missing': {
    en: 'Check on its host whether {name} runs. If it does and is not frozen, it is cut off: make sure that it was not started with --force-new-cluster, and then repair its network. Otherwise start it with its existing data folder.',
    zh: '请在主机上确认 {name} 是否在运行。如果它在运行且未卡死，则是网络中断：请先确认它不是以 --force-new-cluster 启动的，再修复其网络。否则，请使用现有数据目录启动它。',
  },
  'replace-lost': {
    en: 'Only if the data of {name} is lost or damaged: stop the member.',
    zh: '仅当 {name} 的数据已丢失或损坏时：停止该成员。',
  },
  'remove-lost': {
    en: 'Remove the member with raftdeck members remove, before it starts without data.',
    zh: '在该成员以空数据启动之前，先用 raftdeck members remove 将其移除。',
  },
  'add-each': {
    en: 'Add it with raftdeck members add, giving its --name and --peer-urls, start it as that command describes, and promote it with raftdeck members promote.',
    zh: '用 raftdeck members add 添加它（指定 --name 和 --peer-urls），按该命令的说明启动，再用 raftdeck members promote 将其提升。',
  },
  'start-others': {
    en: 'Start the members at {urls} with their existing data folders. Do not restart the running ones, which are waiting for a majority.',
    zh: '请使用现有数据目录启动 {urls} 上的成员。请勿重启正在运行的成员，它们正在等待多数成员。',
  },
  'start-added': {
    en: 'Start the added member on an empty data folder, with --initial-advertise-peer-urls={urls} --initial-cluster={cluster} --initial-cluster-state=existing in place of the old values of those settings. NAME is its --name.',
    zh: '使用空数据目录启动已添加的成员，并用 --initial-advertise-peer-urls={urls} --initial-cluster={cluster} --initial-cluster-state=existing 取代这些设置的旧值。NAME 是它的 --name。',
  },
  'await-added': {
    en: 'The member at {urls} is joining. Make sure that it runs, and read its log if it has not joined within a few minutes.',
    zh: '{urls} 上的成员正在加入。请确认它在运行；如果几分钟内仍未加入，请查看其日志。',
  },
  'find-majority': {
    en: 'Find out on their hosts whether the other members run, and whether they reach each other at their peer URLs with valid peer certificates. Do not restart a running member. raftdeck doctor --log FILE names the cause from a log.',
    zh: '请在各主机上查明其他成员是否在运行，以及它们能否凭有效的成员间证书通过对等 URL 互相访问。请勿重启正在运行的成员。可用 raftdeck doctor --log FILE 从日志中找出原因。',
  },
  'force-new-cluster': {
    en: 'Only if the quorum is permanently lost: force a new cluster on the best survivor, which raftdeck doctor --member-dir names if you give it the folders of all members. From then on, no other member may start with its old data, even if its host returns.',
    zh: '仅当法定人数已永久丢失时：在最佳幸存成员上强制建立新集群；把所有成员的数据目录交给 raftdeck doctor --member-dir，它会指出该成员。此后，其他成员即使主机恢复，也不得使用旧数据启动。',
  },
  'force-survivor': {
    en: 'Only if the quorum is permanently lost: force a new cluster on {name}. It keeps its data, and forgets the members that never started.',
    zh: '仅当法定人数已永久丢失时：在 {name} 上强制建立新集群。它会保留数据，并忘记从未启动的成员。',
  },
  'end-last-resort': {
    en: 'Only if you forced a new cluster: once that member has run, and before you add any other, return it to its normal configuration.',
    zh: '仅当已强制建立新集群时：在该成员运行过之后、添加任何成员之前，恢复它的正常配置。',
  },
  'rejoin-others': {
    en: 'Only if you forced a new cluster: replace each other member, one at a time.',
    zh: '仅当已强制建立新集群时：逐个替换其他成员。',
  },
  'restore-release': {
    en: 'Only if the quorum is permanently lost: restore the newest data as a new cluster. Use a backup only if it is newer than every intact database. Otherwise choose the copy for which raftdeck doctor --member-dir reports an intact database with the highest revision.',
    zh: '仅当法定人数已永久丢失时：将最新的数据恢复为新集群。只有备份比所有完好的数据库都新时才使用备份。否则，请选择 raftdeck doctor --member-dir 显示数据库完好且修订版本最高的副本。',
  },
  'end-restore': {
    en: 'Only if you restored a new cluster: end the restore.',
    zh: '仅当已恢复为新集群时：结束恢复。',
  },
  'restore-single': {
    en: 'Restore the newest backup.',
    zh: '恢复最新的备份。',
  },
  'restore-if-single': {
    en: 'Only if it is the only member: restore the newest backup, and then skip to the last step.',
    zh: '仅当它是唯一的成员时：恢复最新的备份，然后跳到最后一步。',
  },
  'stop-member': {
    en: 'Stop the member, and keep it stopped until a step starts it.',
    zh: '停止该成员，在某个步骤要求启动之前保持停止。',
  },
  'copy-data': {
    en: 'Copy whatever is left of its data folder to another disk, and keep a copy of its log there.',
    zh: '将其数据目录中现有的全部内容复制到另一块磁盘，并在那里保留一份日志副本。',
  },
  'join-empty': {
    en: 'Let the member join without data.',
    zh: '让该成员以空数据加入。',
  },
  'add-again': {
    en: 'Add it again with {command}, giving its --name and --peer-urls. It becomes a learner, and the command prints its settings.',
    zh: '用 {command} 重新添加该成员，并指定它的 --name 和 --peer-urls。它将成为学习者，命令会输出它的设置。',
  },
  'remove-force-flag': {
    en: 'Check the configuration of {name} before it starts again.',
    zh: '在 {name} 再次启动之前，请检查其配置。',
  },
  'was-forced': {
    en: 'The last start of the member forced a new cluster.',
    zh: '该成员上次启动时强制建立了新集群。',
  },
  'end-forced-start': {
    en: 'Return {name} to its normal configuration, before you restart it or add a member.',
    zh: '在重启 {name} 或添加成员之前，请先恢复它的正常配置。',
  },
  'recover-local': {
    en: 'Only if a majority cannot be started again: keep one node with raftdeck clusters recover. The data folders of the others are kept.',
    zh: '仅当多数节点无法再启动时：请用 raftdeck clusters recover 保留一个节点。其他节点的数据目录会保留。',
  },
  'start-node': {
    en: 'Start {name}.',
    zh: '启动 {name}。',
  },
  'resume-node': {
    en: 'Resume {name}.',
    zh: '恢复 {name}。',
  },
  'read-log': {
    en: 'Read the log of {name} for the cause.',
    zh: '在 {name} 的日志中查找原因。',
  },
  'heal-faults': {
    en: 'Heal any faults that were injected into this cluster.',
    zh: '修复注入到此集群的所有故障。',
  },
  'stop-restarts': {
    en: 'Unless you have just restarted or moved {name} yourself, find out why it restarts, and remove that cause. raftdeck doctor --log FILE names it from the log. If the log shows none, look for the out-of-memory killer or a liveness probe. Do not stop another member until it has stayed up for a minute.',
    zh: '除非刚刚手动重启或迁移过 {name}，否则请查明它反复重启的原因并加以消除。可用 raftdeck doctor --log FILE 从日志中找出原因；如果日志中没有，请检查是否由内存不足终止或存活探针引起。在它持续运行一分钟之前，请勿停止其他成员。',
  },
  'check-route': {
    en: 'Check the client listener of {name}, and the route and the firewall from here to it. The other members still reach it, so do not replace it.',
    zh: '请检查 {name} 的客户端监听地址，以及从本机到它的路由和防火墙。其他成员仍能访问它，因此请勿替换该成员。',
  },
  'find-wait': {
    en: '{name} accepts connections but serves nothing. If its process is frozen, resume it. If it is out of file descriptors, raise its limit of open files. Otherwise it is waiting for the other members, and a restart does not help: raftdeck doctor --log FILE names the cause from its log.',
    zh: '{name} 接受连接但不处理请求。如果其进程已卡死，请恢复它。如果文件描述符已耗尽，请调高其打开文件数上限。否则它正在等待其他成员，重启无济于事：可用 raftdeck doctor --log FILE 从日志中找出原因。',
  },
  'check-database': {
    en: "Check that the database is running, and read the node's log for the connection error.",
    zh: '请确认数据库正在运行，并在节点日志中查看连接错误。',
  },
  reconnect: {
    en: 'Repair the connections between {name} and {peers}, in both directions: check the network, the firewall and the peer certificates.',
    zh: '请修复 {name} 与 {peers} 之间的双向连接：检查网络、防火墙和成员间证书。',
  },
  'end-download': {
    en: 'End the snapshot download from {name}, such as a backup that hangs. The defragmentation is waiting for it. Do not restart the member.',
    zh: '请结束从 {name} 下载快照的操作（例如挂起的备份），碎片整理正在等待它。请勿重启该成员。',
  },
  'await-defragmentation': {
    en: 'Wait until {name} has been defragmented. Do not restart it, and do not defragment or stop another member meanwhile.',
    zh: '请等待 {name} 完成碎片整理。请勿重启它，在此期间也不要整理或停止其他成员。',
  },
  'find-stall': {
    en: 'On the host of {name}, find out whether its disk hangs, or whether its messages do not reach the other members, and repair that. It then catches up without a restart.',
    zh: '请在 {name} 的主机上查明是磁盘挂起，还是其消息无法到达其他成员，并加以修复。之后它无需重启即可追上进度。',
  },
  'restart-stalled': {
    en: 'Only if it does not recover: restart {name} with its existing data folder, and no other member.',
    zh: '仅当它无法恢复时：请使用现有数据目录重启 {name}，不要重启其他成员。',
  },
} as const;
