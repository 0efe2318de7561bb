// Messages about a Kubernetes store, and the notes of an export as manifests.
import { defineMessages } from '#base/message.ts';

export const kubernetesMessage = defineMessages('kubernetes', {
  noStore: {
    en: 'no Kubernetes objects were found in this cluster',
    zh: '未在此集群中找到 Kubernetes 对象',
  },
  noStoreHint: {
    en: 'If the API server uses an unusual --etcd-prefix, pass it to raftdeck keys manifests --store.',
    zh: '如果 API 服务器使用了特殊的 --etcd-prefix，请通过 raftdeck keys manifests --store 指定。',
  },
  severalStores: {
    en: 'this cluster has several Kubernetes stores: {prefixes}',
    zh: '此集群包含多个 Kubernetes 存储：{prefixes}',
  },
  severalStoresHint: { en: 'Choose one with --store.', zh: '请使用 --store 选择其中一个。' },
  noResource: {
    en: 'no objects of the kind {name} exist at revision {revision}',
    zh: '修订版本 {revision} 中不存在 {name} 类型的对象',
  },
  noResourceHint: {
    en: 'Use a name that kubectl accepts, such as Deployment, pvc or widgets.example.com, or choose an earlier revision.',
    zh: '请使用 kubectl 接受的名称（如 Deployment、pvc 或 widgets.example.com），或选择更早的修订版本。',
  },
  noObjects: {
    en: 'no matching Kubernetes objects exist at revision {revision} or in the retained history',
    zh: '修订版本 {revision} 及保留的历史中均无匹配的 Kubernetes 对象',
  },
  noObjectsAt: {
    en: 'no matching Kubernetes objects exist at revision {revision}',
    zh: '修订版本 {revision} 中没有匹配的 Kubernetes 对象',
  },
  noObjectsKnown: {
    en: 'no matching Kubernetes objects exist at revision {revision}, and the history could not be searched completely',
    zh: '修订版本 {revision} 中没有匹配的 Kubernetes 对象，且无法完整搜索历史',
  },
  noObjectsHint: {
    en: 'Check the names and the namespace, choose another revision, or open a snapshot from before the deletion.',
    zh: '请检查名称和命名空间、选择其他修订版本，或打开删除之前的快照。',
  },
  earlierHint: {
    en: 'Choose revision {revision}, from before the deletion.',
    zh: '请选择删除之前的修订版本 {revision}。',
  },
  contentsCompacted: {
    en: 'the history from before the deletion of {name} has been compacted',
    zh: '{name} 删除之前的历史已被压缩',
  },
  contentsCompactedHint: {
    en: 'Open a snapshot from before the deletion, or export what remains by its revision in the Kubernetes view.',
    zh: '请打开删除之前的快照，或在 Kubernetes 视图中按修订版本导出剩余的对象。',
  },
  deletionCompacted: {
    en: 'the history from before the deletion of the namespace {name} has been compacted',
    zh: '命名空间 {name} 删除之前的历史已被压缩',
  },
  deletionCompactedHint: {
    en: 'Open a snapshot from before the deletion, or give a revision to export what remains.',
    zh: '请打开删除之前的快照，或指定修订版本以导出剩余的对象。',
  },

  skippedSecret: {
    en: 'Skipped Secrets, which would be written in clear text',
    zh: '已跳过 Secret，因为它们将以明文写出',
  },
  skippedEncrypted: {
    en: "Skipped objects that are encrypted at rest and need the cluster's EncryptionConfiguration",
    zh: '已跳过静态加密的对象，解密需要集群的 EncryptionConfiguration',
  },
  skippedUndecoded: {
    en: 'Skipped objects that cannot be decoded completely',
    zh: '已跳过无法完整解码的对象',
  },
  skippedMissing: {
    en: 'Skipped keys that have no retained version',
    zh: '已跳过没有保留版本的键',
  },
  skippedDenied: {
    en: 'Skipped any objects that this user has no permission to read',
    zh: '已跳过当前用户无权读取的对象（如有）',
  },
  skippedForeign: {
    en: 'Skipped objects that are stored outside the folders of this API server',
    zh: '已跳过存储在此 API 服务器目录之外的对象',
  },
  skippedDamaged: {
    en: 'The snapshot is damaged, so objects may be missing, outdated or corrupt',
    zh: '快照已损坏，对象可能缺失、过时或已损坏',
  },
  skippedRecreated: {
    en: 'Deleted and created again, without some of its earlier objects',
    zh: '曾被删除后重新创建，且缺少部分原有对象',
  },
  skippedTerminating: {
    en: 'Already being deleted at this revision, so some of its objects may be gone',
    zh: '在此修订版本时已在删除中，部分对象可能已不存在',
  },
  skippedUnchecked: {
    en: 'Encrypted or damaged, so it is unknown whether its deletion had already removed objects',
    zh: '已加密或已损坏，无法确定其删除过程是否已移除对象',
  },
  skippedLaterDeletion: {
    en: 'The history was only sampled, so a later deletion may have been missed. Check the revision in History',
    zh: '仅对历史进行了抽样，可能遗漏了之后的删除。请在“历史”中核对修订版本',
  },
  uncheckedDeletion: {
    en: 'This user has no permission to check whether a namespace or definition was being deleted at this revision',
    zh: '此用户无权检查在此修订版本时是否有命名空间或定义正在被删除',
  },
  skippedDeleted: {
    en: 'Skipped deleted objects that are still in the history',
    zh: '已跳过仍保留在历史中的已删除对象',
  },
  skippedHistory: {
    en: 'The history could not be searched completely, so deleted objects may not be listed',
    zh: '无法完整搜索历史，可能有已删除的对象未被列出',
  },
  skippedUnsearched: {
    en: 'Skipped any deleted objects in the history that was not searched. Choose a revision to export them',
    zh: '已跳过未搜索的历史中的已删除对象（如有）。请指定修订版本以导出它们',
  },
  skippedInternal: {
    en: "Skipped the API server's internal records",
    zh: '已跳过 API 服务器的内部记录',
  },
  skippedOwned: {
    en: 'Skipped objects that their controllers re-create',
    zh: '已跳过将由其控制器重新创建的对象',
  },
  skippedGenerated: {
    en: 'Skipped events, leases and other objects that the cluster generates',
    zh: '已跳过事件、租约及其他由集群生成的对象',
  },
  skippedFinished: {
    en: 'Skipped finished Jobs and Pods, which would run again',
    zh: '已跳过已结束的 Job 和 Pod，否则它们会再次运行',
  },
  removedOwners: {
    en: 'Removed owner references that would make the garbage collector delete the object',
    zh: '已移除会导致对象被垃圾回收的属主引用',
  },
  removedDeletion: { en: 'Removed the deletion timestamp', zh: '已移除删除时间戳' },
  removedClusterIp: { en: 'Removed the allocated cluster IP', zh: '已移除自动分配的集群 IP' },
  removedNodePorts: { en: 'Removed the allocated node ports', zh: '已移除自动分配的节点端口' },
  removedJobSelector: {
    en: 'Removed the generated selector and its labels',
    zh: '已移除自动生成的选择器及其标签',
  },
  removedScheduling: {
    en: 'Removed fields that the scheduler or admission added to a Pod',
    zh: '已移除调度器或准入控制添加到 Pod 的字段',
  },
  removedBinding: { en: 'Removed the volume binding annotations', zh: '已移除卷绑定注解' },
  removedClaimUid: {
    en: "Removed the claim's UID, so that a new claim of the same name can bind",
    zh: '已移除申领的 UID，以便同名的新申领可以绑定',
  },
  removedToken: {
    en: 'Removed the service account token, which the cluster issues again',
    zh: '已移除服务账号令牌，集群会重新签发',
  },
  keptVolumeName: {
    en: 'Kept spec.volumeName. A new claim binds once the recovery steps have freed its released volume. Remove the field to get an empty volume',
    zh: '已保留 spec.volumeName。恢复步骤解除已释放卷的占用后，新的申领即可绑定；删除此字段则会得到一个空卷',
  },
  missingVolume: {
    en: 'Claims stay Pending, because their volumes no longer exist. Recover each volume, or remove spec.volumeName to get an empty one',
    zh: '申领将保持 Pending，因为其卷已不存在。请恢复各个卷，或删除 spec.volumeName 以获得空卷',
  },
  stillTerminating: {
    en: 'Still terminating in the cluster, and can be created again only once it is gone',
    zh: '在集群中仍处于终止状态，删除完成后才能重新创建',
  },
  changedSince: {
    en: 'These objects still exist but have changed, and keep their present content',
    zh: '这些对象仍然存在但已被更改，将保持其当前内容',
  },
  skippedReinstalled: {
    en: 'Skipped the old records of Helm releases that have been installed again',
    zh: '已跳过已重新安装的 Helm 发布的旧记录',
  },
  beforeUninstall: {
    en: 'Exported the record of a Helm release from before its uninstall, so that it can be upgraded again',
    zh: '已导出 Helm 发布在卸载之前的记录，以便再次升级',
  },
  stillUninstalled: {
    en: 'These Helm releases stay uninstalled. Only if you want one back and helm upgrade reports "no deployed releases", roll it back',
    zh: '这些 Helm 发布仍处于已卸载状态。仅当需要恢复某个发布且 helm upgrade 报告“no deployed releases”时，才回滚该发布',
  },
  keptAssigned: {
    en: 'Kept addresses and nodes that the cluster may have assigned. Remove those that are no longer available',
    zh: '已保留可能由集群分配的地址和节点。请删除其中已不可用的项',
  },
  recreated: {
    en: 'Deleted and created again, so its objects may differ from the earlier ones',
    zh: '曾被删除后重新创建，其中的对象可能与原有对象不同',
  },
  needsNamespace: {
    en: 'The cluster must have these namespaces, which are not in the file',
    zh: '集群中必须存在这些命名空间，文件中未包含它们',
  },
  needsDefinition: {
    en: 'The cluster must have these custom resource definitions, which are not in the file',
    zh: '集群中必须存在这些自定义资源定义，文件中未包含它们',
  },
  runsAgain: {
    en: 'Finished Jobs and Pods run again when they are created',
    zh: '已结束的 Job 和 Pod 在创建后会再次运行',
  },
  addedNamespace: { en: 'Added the namespace of the objects', zh: '已添加对象所在的命名空间' },
  addedDefinition: { en: 'Added custom resource definitions', zh: '已添加自定义资源定义' },
  clearSecret: { en: 'Secrets are in clear text', zh: 'Secret 为明文' },

  stepWait: {
    en: 'Wait for a deletion that is still in progress. A timeout changes nothing, and means that a finalizer blocks the deletion or that the definition exists again',
    zh: '等待仍在进行的删除完成。超时不会造成任何更改，它表示终结器阻止了删除，或该定义已重新创建',
  },
  stepAccount: {
    en: 'Give a re-created default service account its settings back, before any Pod needs them. "Already exists", "no objects passed" and "The request is invalid" are harmless',
    zh: '在 Pod 需要之前，为重新创建的默认服务账号恢复其设置。报告“already exists”、“no objects passed”和“The request is invalid”没有影响',
  },
  stepCreate: {
    en: 'Create the missing objects. Those that still exist keep their present content, so AlreadyExists and "no objects passed" are harmless if the check below finds every object. Run the steps a second time if the file has a definition and its objects, or if something was still terminating',
    zh: '创建缺失的对象。仍然存在的对象会保持其当前内容，因此只要下面的检查找到了所有对象，报告 AlreadyExists 和“no objects passed”就没有影响。如果文件同时包含定义及其对象，或有对象当时仍在终止中，请再运行一次这些步骤',
  },
  stepBind: {
    en: 'Free each volume that its deleted claim has released. For any other volume, "The request is invalid" is harmless. If a claim stays Pending, check its volume and repeat the command',
    zh: '解除已删除的申领对其已释放卷的占用。对于其他卷，报告“The request is invalid”没有影响。如果申领一直处于 Pending，请检查其卷并重新运行该命令',
  },
  stepCheck: {
    en: 'Check that every object exists. An error names each one that was not recovered, and the output of the earlier steps shows why',
    zh: '检查每个对象是否存在。每个未恢复的对象都会报告一条错误，原因见前面步骤的输出',
  },
  stepDeploy: {
    en: 'Deploy once without a change, because the first deployment after a recovery removes nothing. If Helm reports "no deployed releases", use helm rollback with the last revision instead',
    zh: '不做任何更改地部署一次，因为恢复后的第一次部署不会移除任何内容。如果 Helm 报告“no deployed releases”，请改用 helm rollback 回滚到最后一个版本',
  },
  olderContent: {
    en: 'To give an existing object its older content, export it alone and use kubectl replace -f, which is like a manual edit.',
    zh: '如需让现有对象回到较旧的内容，请单独导出该对象并使用 kubectl replace -f，其效果等同于手动编辑。',
  },
});
