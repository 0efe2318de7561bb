// Messages about leases, members, Raft, storage and users.
import { defineMessages } from '#base/message.ts';

export const featuresMessage = defineMessages('features', {
  // services/leases
  leaseOverdue: {
    en: 'lease {id} is overdue by {seconds} s, and the server will revoke it as soon as it can',
    zh: '租约 {id} 已逾期 {seconds} 秒，服务器会尽快撤销它',
  },
  leaseOverdueHint: {
    en: 'Grant a new lease. If this lease stays overdue, check the cluster for alarms.',
    zh: '请新建一个租约。如果此租约一直逾期，请检查集群是否有告警。',
  },
  leaseGone: { en: 'lease {id} has expired or was revoked', zh: '租约 {id} 已过期或已撤销' },

  // services/members
  nodeNotServing: {
    en: '{name} was started but is not responding yet',
    zh: '{name} 已启动，但尚未响应',
  },
  checkNodeLog: { en: 'Check the log of the node.', zh: '请查看该节点的日志。' },
  noLocalNode: {
    en: 'no node run by Raftdeck has the ID {id}',
    zh: 'Raftdeck 运行的节点中没有 ID 为 {id} 的节点',
  },
  lastNode: { en: 'cannot remove the last node of the cluster', zh: '无法移除集群的最后一个节点' },
  peerUrlsRequired: { en: 'peer URLs are required', zh: '必须填写 peer URL' },
  localPortsFixed: {
    en: 'the peer URLs of a local node cannot be changed',
    zh: '无法更改本地节点的 peer URL',
  },
  learnerUrlFixed: {
    en: 'this etcd version cannot promote a learner whose peer URLs were changed, because it then treats it as a voting member',
    zh: '此 etcd 版本会把更改过 peer URL 的学习者视为投票成员，之后无法将其提升',
  },
  readdLearner: {
    en: 'Remove the learner, then add it again with the correct peer URLs.',
    zh: '请移除该学习者，再用正确的 peer URL 重新添加。',
  },
  noLeader: { en: 'the cluster has no leader', zh: '集群没有领导者' },
  noMemberInResponse: {
    en: 'the response does not include the new member',
    zh: '响应中没有新成员',
  },
  connectToMember: { en: 'Connect directly to a member.', zh: '请直接连接到某个成员。' },
  proxyHidesMembers: {
    en: 'a gRPC proxy does not provide the member list',
    zh: 'gRPC 代理不提供成员列表',
  },
  unknownMember: { en: 'member {name} does not exist', zh: '成员 {name} 不存在' },
  quorumNotLost: { en: 'the cluster has not lost its quorum', zh: '集群并未失去法定人数' },
  removeMembersInstead: {
    en: 'Remove the failed members under Members instead. Nothing was changed.',
    zh: '请改在“成员”页面中移除故障成员。未做任何更改。',
  },
  notASurvivor: {
    en: '{name} is not a running voting member of this cluster',
    zh: '{name} 不是此集群中正在运行的投票成员',
  },
  startSurvivor: {
    en: 'Start the node whose data you want to keep, then try again. Nothing was changed.',
    zh: '请先启动要保留其数据的节点，然后重试。未做任何更改。',
  },
  survivorNotServing: {
    en: '{name} has not started serving as a new cluster yet',
    zh: '{name} 尚未作为新集群开始提供服务',
  },
  checkSurvivorLog: {
    en: 'Check its log. The recovery completes as soon as the node serves.',
    zh: '请查看其日志。该节点开始提供服务后，恢复会自动完成。',
  },
  lastVoter: {
    en: 'cannot remove the last voting member: the cluster would stop working',
    zh: '无法移除最后一个投票成员：集群将无法工作',
  },
  wouldLoseQuorum: {
    en: 'this change would lose the quorum: only {up} of {voters} voting members would be working, and {quorum} are required',
    zh: '此更改会导致失去法定人数：{voters} 个投票成员中只有 {up} 个正常工作，而需要 {quorum} 个',
  },
  notEnoughStarted: {
    en: 'etcd rejected the change: too few of the remaining voting members have ever started',
    zh: 'etcd 拒绝了此更改：剩余投票成员中启动过的太少',
  },
  startAddedMembers: {
    en: 'Start or remove the members that were added but never started.',
    zh: '请先启动或移除已添加但从未启动的成员。',
  },
  tooManyLearners: {
    en: 'the cluster already has the maximum number of learners',
    zh: '集群的学习者数量已达上限',
  },
  promoteLearnerFirst: {
    en: 'Promote or remove the existing learner first.',
    zh: '请先提升或移除现有的学习者。',
  },
  peerUrlInUse: { en: 'another member already uses this peer URL', zh: '已有成员使用此 peer URL' },
  memberGone: {
    en: 'the member does not exist; another client may have removed it',
    zh: '该成员不存在，可能已被其他客户端移除',
  },
  alreadyVoter: { en: 'the member is already a voting member', zh: '该成员已是投票成员' },
  learnerCannotLead: {
    en: '{name} cannot lead, because it is a learner',
    zh: '{name} 是学习者，不能成为领导者',
  },
  stalledCannotLead: {
    en: '{name} cannot lead, because it makes no progress',
    zh: '{name} 没有进展，不能成为领导者',
  },
  nameWorkingVoter: { en: 'name a voting member that works', zh: '请指定一个正常工作的投票成员' },
  invalidPeerUrls: {
    en: 'etcd rejected the peer URLs as invalid',
    zh: 'etcd 认为这些 peer URL 无效',
  },
  noNodeAvailable: {
    en: 'no node is available to list the members',
    zh: '没有可用于列出成员的节点',
  },
  membersDown: {
    en: 'etcd rejected the change because these members are unreachable: {names}',
    zh: '以下成员不可达，etcd 拒绝了此更改：{names}',
  },
  startOrRemoveThem: { en: 'Start or remove these members first.', zh: '请先启动或移除这些成员。' },
  votersNotConnected: {
    en: 'etcd rejected the change: too few voting members have been connected for five seconds',
    zh: 'etcd 拒绝了此更改：已连接满五秒的投票成员太少',
  },
  findUnreachable: {
    en: 'Find the unreachable members in the Raft view, and start or remove them first.',
    zh: '请在 Raft 视图中找出不可达的成员，并先启动或移除它们。',
  },
  otherMemberResponds: {
    en: 'cannot reach {name} at {address}: another member responds there',
    zh: '无法通过 {address} 访问 {name}：响应的是另一个成员',
  },
  memberRequestCancelled: {
    en: 'the request to the member was cancelled',
    zh: '发往该成员的请求已取消',
  },
  memberNotRoutable: { en: '{name} is not reachable from this machine', zh: '本机无法访问 {name}' },
  addressIsBalanced: {
    en: '{address} sends each request to a different member, so {name} cannot be addressed individually',
    zh: '{address} 会将每个请求转发给不同的成员，无法单独操作 {name}',
  },
  useMemberAddress: {
    en: "Connect to the member's own address.",
    zh: '请连接到该成员自己的地址。',
  },
  learnerOrForeign: {
    en: 'the cluster has a learner, or a member that Raftdeck does not run',
    zh: '集群中有学习者，或有不由 Raftdeck 运行的成员',
  },
  promoteOrRemove: { en: 'Promote or remove that member first.', zh: '请先提升或移除该成员。' },
  beingDefragmented: { en: '{name} is being defragmented', zh: '{name} 正在进行碎片整理' },
  snapshotAfterwards: {
    en: 'Save the snapshot after the defragmentation has finished.',
    zh: '请在碎片整理完成后再保存快照。',
  },
  snapshotInProgress: {
    en: 'cannot defragment {name} while its snapshot is being saved: it would stop responding until the snapshot finishes',
    zh: '正在保存 {name} 的快照，无法进行碎片整理：否则它在快照完成前将不再响应',
  },
  waitForSnapshot: {
    en: 'Wait for the snapshot to finish, or cancel it.',
    zh: '请等待快照完成，或将其取消。',
  },

  // services/raft
  memberIdUnknown: {
    en: 'the member ID of {name} is not known yet',
    zh: '尚未获知 {name} 的成员 ID',
  },
  unknownNode: { en: 'node {name} does not exist', zh: '节点 {name} 不存在' },

  // services/raft/scenarios
  noFaultInjection: {
    en: 'these nodes do not support fault injection',
    zh: '这些节点不支持故障注入',
  },
  scenarioNeedsHealthy: {
    en: 'all nodes must be running and following a leader before a scenario can start',
    zh: '所有节点都必须正在运行并跟随领导者，才能开始场景',
  },
  scenarioNeedsNodes: {
    en: 'this scenario needs {n} voting nodes',
    zh: '此场景需要 {n} 个有投票权的节点',
  },
  scenarioFaultsChanged: {
    en: 'the faults of {name} were healed or changed outside the scenario',
    zh: '{name} 的故障在场景之外被解除或更改',
  },
  scenarioNodeReturned: {
    en: '{name} was started or resumed outside the scenario',
    zh: '{name} 在场景之外被启动或恢复',
  },
  scenarioNodeLeft: {
    en: '{name} was stopped, restarted or paused outside the scenario, so check that all nodes are running',
    zh: '{name} 在场景之外被停止、重启或暂停，请检查所有节点是否都在运行',
  },
  scenarioMemberChanged: {
    en: 'the member {name} was added, promoted or removed during the scenario',
    zh: '成员 {name} 在场景运行期间被添加、提升或移除',
  },
  notObserved: {
    en: 'the expected state was not reached within {n} s',
    zh: '{n} 秒内未达到预期状态',
  },
  partUnassigned: {
    en: 'no member has the role "{part}" in this scenario yet',
    zh: '此场景中尚无成员担任 "{part}"',
  },
  unknownScenario: { en: 'scenario {id} does not exist', zh: '场景 {id} 不存在' },
  scenarioRunning: {
    en: 'another scenario is running or cleaning up on this cluster',
    zh: '此集群上有另一个场景正在运行或清理',
  },
  scenarioLocalOnly: { en: 'scenarios run only on local clusters', zh: '场景只能在本地集群上运行' },
  createLocalCluster: { en: 'Create a local cluster to try it.', zh: '请创建一个本地集群来尝试。' },
  scenarioPrefixInUse: {
    en: 'the scenario would delete {key}; move your keys out of {prefix} first',
    zh: '该场景会删除 {key}；请先将你的键移出 {prefix}',
  },
  membersNotResponded: { en: 'the members have not responded yet', zh: '成员尚未响应' },

  // services/storage
  defragmentLagging: {
    en: 'cannot defragment {name} while it is {n} entries behind: its data could diverge from the other members',
    zh: '{name} 落后 {n} 个条目，无法进行碎片整理：其数据可能与其他成员不一致',
  },
  waitForCatchUp: { en: 'Wait until the member has caught up.', zh: '请等待该成员追上进度。' },
  alreadyRestarting: { en: 'a rolling restart is already in progress', zh: '滚动重启已在进行中' },
  restartLosesQuorum: {
    en: 'cannot restart another node without losing the quorum; not working: {names}',
    zh: '再重启一个节点就会失去法定人数；未正常工作的成员：{names}',
  },
  startMemberFirst: { en: 'Start or repair that member first.', zh: '请先启动或修复该成员。' },
  nodeNotBack: {
    en: '{name} did not come back online, so the remaining nodes were not restarted',
    zh: '{name} 未恢复在线，其余节点未重启',
  },
  someMember: { en: 'a member', zh: '某个成员' },
  noMemberResponds: { en: 'no member is responding', zh: '没有成员响应' },
  notStarted: { en: 'not started yet', zh: '尚未启动' },
  notRoutable: { en: 'not reachable from this machine', zh: '本机无法访问' },
  learnerNoHash: { en: 'learners do not provide a hash', zh: '学习者不提供哈希' },
  memberEmpty: { en: 'has no data, while other members do', zh: '没有数据，而其他成员有' },
  compactedDuringCompare: {
    en: 'the history was compacted during the comparison; compare again',
    zh: '比较期间历史被压缩，请重新比较',
  },
  notRunning: { en: 'not running', zh: '未运行' },
  statusDenied: {
    en: "this user may not read the member's status",
    zh: '此用户无权读取该成员的状态',
  },
  noResponse: { en: 'no response', zh: '无响应' },
  remoteFlags: {
    en: 'the flags of a remote cluster must be set on the machines that run its members',
    zh: '远程集群的启动参数须在运行其成员的机器上设置',
  },

  // services/users
  authOff: { en: 'authentication is disabled', zh: '身份认证未启用' },
  authOn: { en: 'authentication is enabled', zh: '身份认证已启用' },
  rootCannotLogIn: {
    en: 'authentication is enabled, but root cannot log in with this password',
    zh: '身份认证已启用，但 root 无法用此密码登录',
  },
  permissionChanged: {
    en: 'the permission on {range} has changed since the role was loaded, so nothing was saved',
    zh: '{range} 的权限在加载角色后已发生变化，因此未保存任何内容',
  },
  reloadRole: {
    en: 'Reload the role and repeat your change.',
    zh: '请重新加载该角色，然后重新更改。',
  },
  rangeEndHint: {
    en: 'Enter a range end that sorts after the first key.',
    zh: '请填写排在起始键之后的范围终点。',
  },
  emptyRange: { en: 'the range {range} is empty', zh: '范围 {range} 为空' },
  chooseOtherName: {
    en: 'Choose another name, or edit the existing one.',
    zh: '请换一个名称，或编辑已有的项目。',
  },
  roleExists: { en: 'role {name} already exists', zh: '角色 {name} 已存在' },
  createRoleAgain: {
    en: 'Create the role again if you still need it.',
    zh: '如果仍需要该角色，请重新创建。',
  },
  roleDeleted: {
    en: 'another client deleted role {name}, so nothing was saved',
    zh: '其他客户端删除了角色 {name}，因此未保存任何内容',
  },
  useOtherRole: {
    en: 'Use a role with another name to limit access.',
    zh: '如需限制访问，请使用其他名称的角色。',
  },
  rootRoleFixed: { en: 'the root role always allows everything', zh: 'root 角色始终允许所有操作' },
  roleMissing: { en: 'role {name} does not exist', zh: '角色 {name} 不存在' },
  roleEmpty: {
    en: 'role {name} exists and has no permissions',
    zh: '角色 {name} 存在，但没有权限',
  },
  rolePermissions: {
    en: 'role {name} has the permissions {list}',
    zh: '角色 {name} 拥有权限 {list}',
  },
  userExists: { en: 'user {name} already exists', zh: '用户 {name} 已存在' },
  userMissing: { en: 'user {name} does not exist', zh: '用户 {name} 不存在' },
  createUserFirst: { en: 'Create the user first.', zh: '请先创建该用户。' },
  newPasswordRejected: {
    en: 'user {name} cannot log in with the new password',
    zh: '用户 {name} 无法用新密码登录',
  },
  rootWithoutPassword: {
    en: 'If root was created without a password, disable authentication and enable it again to set one.',
    zh: '如果 root 创建时没有密码，请停用再启用身份认证以设置密码。',
  },
  userWithoutPassword: {
    en: 'If the user was created without a password, delete the user and create it again with one.',
    zh: '如果该用户创建时没有密码，请删除后带密码重新创建。',
  },
  createUserAgain: {
    en: 'Create the user again if it is missing, then repeat the change.',
    zh: '如果该用户不存在，请重新创建，然后重新更改。',
  },
  checkUserRoles: {
    en: 'Make sure that the user exists and has these roles, then repeat the change: {roles}.',
    zh: '请确认该用户存在并拥有以下角色，然后重新更改：{roles}。',
  },
  userNoRoles: { en: 'user {name} exists and has no roles', zh: '用户 {name} 存在，但没有角色' },
  userRoles: { en: 'user {name} has the roles {roles}', zh: '用户 {name} 拥有角色 {roles}' },
  createRoleFirst: { en: 'Create the role first.', zh: '请先创建该角色。' },
  stateUnreadable: { en: 'the current state could not be read', zh: '无法读取当前状态' },
  checkStateAndRepeat: {
    en: 'Check the current state, then repeat the change.',
    zh: '请检查当前状态，然后重新更改。',
  },
  changeStopped: {
    en: 'the change stopped at step {n} of {total} ({cause}): {state}',
    zh: '更改在第 {n} 步（共 {total} 步）中止（{cause}）：{state}',
  },
  readBackFailed: {
    en: 'the cluster acknowledged the change, but reading it back failed: {cause}',
    zh: '集群已确认更改，但回读失败：{cause}',
  },
  checkStateFirst: {
    en: 'Check the current state before you rely on the change.',
    zh: '请先检查当前状态，再依赖此更改。',
  },
  changeIneffective: { en: 'the change did not take effect: {cause}', zh: '更改未生效：{cause}' },
  checkOtherClient: {
    en: 'Check whether another client changed it, then repeat the change.',
    zh: '请检查是否有其他客户端修改了它，然后重新更改。',
  },
});
