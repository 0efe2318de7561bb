// What each deployment needs for a step on a member's host. The steps join these sentences to their own.
import { defineMessages } from '#base/message.ts';

export const deploymentMessage = defineMessages('deployment', {
  // Any etcd whose configuration the operator writes.
  'etcd.stop': {
    en: 'Keep whatever starts etcd from restarting it.',
    zh: '请防止启动 etcd 的程序自动重启它。',
  },
  'etcd.start': { en: 'Then start the member.', zh: '然后启动该成员。' },
  'etcd.clear': {
    en: 'Move the folder member out of its data folder, and move the contents out of any --wal-dir too. Keep that data, but never start etcd with it again.',
    zh: '将 member 文件夹移出数据目录；如果设置了 --wal-dir，也请移走其中的内容。保留这些数据，但切勿再用它们启动 etcd。',
  },
  'etcd.join': {
    en: "Store the four printed settings in etcd's configuration, either as flags or as variables, and delete their old values in both forms, because etcd exits if a setting is given twice. With --config-file, change that file instead.",
    zh: '将输出的四项设置以参数或环境变量中的一种形式写入 etcd 的配置，并删除两种形式的旧值，因为同一设置出现两次时 etcd 会退出。如果使用 --config-file，请改为修改该文件。',
  },
  'etcd.force': {
    en: 'Add --force-new-cluster to its command line or, with --config-file, force-new-cluster: true to that file.',
    zh: '在其命令行中添加 --force-new-cluster；如果使用 --config-file，则在该文件中添加 force-new-cluster: true。',
  },
  'etcd.unforce': {
    en: 'Remove --force-new-cluster from its stored configuration, also as a variable or in a --config-file. Otherwise its next start drops all other members, and can lose writes.',
    zh: '从其保存的配置中删除 --force-new-cluster，包括对应的环境变量和 --config-file 中的条目。否则它下次启动时会移除所有其他成员，并可能丢失写入。',
  },
  'etcd.copy': { en: 'Copy their data folders.', zh: '复制它们的数据目录。' },
  'etcd.clearRestore': {
    en: 'If the restore created the folder member in its --data-dir, rename that data folder, because it holds the rejected file.',
    zh: '如果恢复操作在其 --data-dir 中创建了 member 文件夹，请重命名该数据目录，因为其中是被拒绝的文件。',
  },
  'etcd.repeatRestore': {
    en: "Run your restore command again, and continue only if it succeeds. All members must be restored from the same snapshot. Make the restored folder the member's data folder, owned by the user that runs etcd.",
    zh: '重新运行恢复命令，成功后才能继续。所有成员必须从同一个快照恢复。将恢复出的目录用作该成员的数据目录，属主应为运行 etcd 的用户。',
  },
  'etcd.restart': {
    en: 'Then restart the member.',
    zh: '然后重启该成员。',
  },
  'etcd.addHash': {
    en: 'In the folder member/snap of that copy, run openssl dgst -sha256 -binary db | cat db - > salvaged.db to append the hash that a restore requires, and use salvaged.db as the snapshot.',
    zh: '在该副本的 member/snap 目录中运行 openssl dgst -sha256 -binary db | cat db - > salvaged.db 以追加恢复所需的哈希，并将 salvaged.db 用作快照。',
  },
  'etcd.restore': {
    en: "Run etcdutl snapshot restore (etcdctl for 3.4) with --bump-revision=1000000000 --mark-compacted, a new --data-dir, the member's --name and --initial-advertise-peer-urls, and an --initial-cluster that lists only this member. The first two flags make Kubernetes and other watchers read the keys again; before 3.4.27 and 3.5.10, omit them and restart those clients. Put the new folder in place of the old one, with the same owner, and move its WAL into any --wal-dir in place of the old WAL. A restore with 3.4 leaves the former members in the database, and etcd 3.6 lists them again, so run raftdeck doctor --upgrade before each upgrade.",
    zh: '运行 etcdutl snapshot restore（3.4 使用 etcdctl），指定 --bump-revision=1000000000 --mark-compacted、新的 --data-dir、该成员的 --name 和 --initial-advertise-peer-urls，以及只包含该成员的 --initial-cluster。前两个参数使 Kubernetes 和其他监听方重新读取键；在 3.4.27 和 3.5.10 之前的版本上，请省略它们并重启这些客户端。用新目录替换旧目录并保持属主不变；如果设置了 --wal-dir，请用新目录中的 WAL 替换其中的旧 WAL。用 3.4 恢复会把以前的成员留在数据库中，etcd 3.6 会重新列出它们，因此每次升级前请运行 raftdeck doctor --upgrade。',
  },

  'service.stop': {
    en: 'On the host, run systemctl stop {unit}.',
    zh: '在主机上运行 systemctl stop {unit}。',
  },
  'service.start': {
    en: 'On the host, run systemctl start {unit}.',
    zh: '在主机上运行 systemctl start {unit}。',
  },
  'service.restart': {
    en: 'On the host, run systemctl restart {unit}.',
    zh: '在主机上运行 systemctl restart {unit}。',
  },
  'systemd.settings': {
    en: 'The settings are in the unit, which systemctl edit --full etcd opens, and in its EnvironmentFile.',
    zh: '设置位于服务单元（可用 systemctl edit --full etcd 打开）及其 EnvironmentFile 中。',
  },

  'pod.saveLog': {
    en: "First copy etcd's log out of /var/log/pods, because stopping the pod can delete it.",
    zh: '请先将 etcd 的日志从 /var/log/pods 复制出来，因为停止 Pod 可能会删除日志。',
  },
  'kubeadm.stop': {
    en: 'On the host, move etcd.yaml out of /etc/kubernetes/manifests, and wait until crictl ps no longer lists etcd.',
    zh: '在主机上将 etcd.yaml 移出 /etc/kubernetes/manifests，并等待 crictl ps 不再列出 etcd。',
  },
  'kubeadm.start': {
    en: 'The kubelet starts it once etcd.yaml is in /etc/kubernetes/manifests.',
    zh: 'etcd.yaml 位于 /etc/kubernetes/manifests 中时，kubelet 就会启动它。',
  },
  'kubeadm.join': {
    en: 'In the command of its etcd.yaml, replace the flags of the same names with the four printed lines, add any that it lacks, and keep all other flags.',
    zh: '在其 etcd.yaml 的 command 中，用输出的四行替换同名参数，补上缺少的参数，并保留其他所有参数。',
  },
  'kubeadm.force': {
    en: 'Add --force-new-cluster to the command in its etcd.yaml.',
    zh: '在其 etcd.yaml 的 command 中添加 --force-new-cluster。',
  },
  'kubeadm.settings': {
    en: 'The flags are in etcd.yaml, and saving it in /etc/kubernetes/manifests restarts the pod. Keep no copy in that folder.',
    zh: '参数位于 etcd.yaml 中，在 /etc/kubernetes/manifests 中保存该文件会重启 Pod。请勿在该目录中保留副本。',
  },
  'kubeadm.lasting': {
    en: 'Make the same change under etcd.local.extraArgs with kubectl edit cm -n kube-system kubeadm-config, because kubeadm upgrade generates etcd.yaml from that ConfigMap.',
    zh: '请用 kubectl edit cm -n kube-system kubeadm-config 在 etcd.local.extraArgs 下做同样的修改，因为 kubeadm upgrade 会根据该 ConfigMap 重新生成 etcd.yaml。',
  },
  'kubeadm.patch': {
    en: 'Keep the change in a patch on that host, and pass it to kubeadm upgrade with --patches, because that command generates etcd.yaml again.',
    zh: '请将此修改保存为该主机上的补丁，并通过 --patches 传给 kubeadm upgrade，因为该命令会重新生成 etcd.yaml。',
  },
  'kubeadm.temporary': {
    en: 'Keep this temporary flag out of the ConfigMap kubeadm-config, or kubeadm upgrade brings it back.',
    zh: '请勿将此临时参数写入 ConfigMap kubeadm-config，否则 kubeadm upgrade 会再次加上它。',
  },
  'kubeadm.version': {
    en: "kubeadm selects etcd's version, which kubeadm upgrade plan shows; an etcd.local.imageTag in the ConfigMap kubeadm-config overrides it. If that is the right version, run kubeadm upgrade as {url} describes. If no Kubernetes release has the patch release that you need, change the tag of the image in /etc/kubernetes/manifests/etcd.yaml, which kubeadm never lowers.",
    zh: 'etcd 的版本由 kubeadm 选择，可用 kubeadm upgrade plan 查看；ConfigMap kubeadm-config 中的 etcd.local.imageTag 优先于该选择。如果版本正确，请按 {url} 运行 kubeadm upgrade。如果没有任何 Kubernetes 版本带有所需的补丁版本，请修改 /etc/kubernetes/manifests/etcd.yaml 中镜像的标签，kubeadm 不会将其降低。',
  },
  'kubeadm.older': {
    en: "kubeadm never lowers etcd's version, so change the tag of the image in /etc/kubernetes/manifests/etcd.yaml.",
    zh: 'kubeadm 不会降低 etcd 的版本，因此请修改 /etc/kubernetes/manifests/etcd.yaml 中镜像的标签。',
  },
  'kubeadm.renew': {
    en: "kubeadm's other certificates, including the API server's apiserver-etcd-client, usually expire on the same day, which kubeadm certs check-expiration shows. To renew them, run kubeadm certs renew all on one host at a time, and restart its kube-apiserver, kube-controller-manager and kube-scheduler pods by moving their manifests out of /etc/kubernetes/manifests for 20 seconds.",
    zh: 'kubeadm 的其他证书（包括 API 服务器的 apiserver-etcd-client）通常在同一天到期，可用 kubeadm certs check-expiration 查看。如需续期，请逐台主机运行 kubeadm certs renew all，然后将 kube-apiserver、kube-controller-manager 和 kube-scheduler 的清单移出 /etc/kubernetes/manifests 20 秒，以重启这些 Pod。',
  },

  // k3s and RKE2.
  'rke2.stop': {
    en: 'On the host, run rke2-killall.sh. It stops all pods there, whereas stopping the service can leave etcd running.',
    zh: '在主机上运行 rke2-killall.sh。它会停止该主机上的所有 Pod；仅停止服务时 etcd 可能仍在运行。',
  },
  'rancher.clear': {
    en: 'Rename /var/lib/rancher/{program}/server/db. Keep it, but never start the server with it again.',
    zh: '重命名 /var/lib/rancher/{program}/server/db。保留该目录，但切勿再用它启动服务器。',
  },
  'rancher.oldData': {
    en: 'If the restore has moved the previous data, that is in /var/lib/rancher/{program}/server/db/etcd-old-TIME, and a start could create an empty cluster. Each attempt can add such a folder, so keep them all.',
    zh: '如果恢复操作已移走原有数据，这些数据位于 /var/lib/rancher/{program}/server/db/etcd-old-TIME，此时启动可能会创建一个空集群。每次尝试都可能新增一个这样的目录，请全部保留。',
  },
  'rancher.stopOthers': {
    en: 'First stop any other servers in the same way, and then restore only on this one.',
    zh: '请先以同样的方式停止其他所有服务器，然后仅在这台服务器上恢复。',
  },
  'rancher.rejoinOthers': {
    en: 'Once it serves, do the following on each other server in turn, but not on this one.',
    zh: '它能提供服务后，请依次在其他每台服务器上执行以下操作，但不要在这台服务器上执行。',
  },
  'rancher.join': {
    en: "Its configuration needs the URL of a working server in the setting server, the cluster's token, and no cluster-init, or it creates a new cluster. The server then adds and promotes its own member.",
    zh: '其配置中的 server 必须是一台正常服务器的 URL，还需要集群的 token，且不能有 cluster-init，否则它会创建新集群。之后服务器会自行添加并提升其成员。',
  },
  'rancher.copy': {
    en: 'Copy /var/lib/rancher/{program}/server on each of them. The etcd data is in db/etcd there.',
    zh: '在每台主机上复制 /var/lib/rancher/{program}/server，etcd 的数据位于其中的 db/etcd。',
  },
  'rancher.force': {
    en: "Remove the setting server from its config.yaml, if it has one. In a shell, run {program} server {flags} with the service's arguments except --server, and wait until it exits.",
    zh: '如果其 config.yaml 中有 server 设置，请将其删除。在 shell 中运行 {program} server {flags}（带上服务除 --server 以外的参数），并等待其退出。',
  },
  'rancher.snapshot': {
    en: "FILE is the snapshot's absolute path. If etcd-s3 is configured, FILE is looked up in S3, so end the command with --etcd-s3=false for a local file.",
    zh: 'FILE 是快照的绝对路径。如果配置了 etcd-s3，则会在 S3 中查找 FILE，因此使用本地文件时请在命令末尾加上 --etcd-s3=false。',
  },
  'rancher.unforce': {
    en: 'Restore the setting server if you removed it, and make sure that cluster-reset is not in its configuration.',
    zh: '如果删除过 server 设置，请将其恢复，并确认配置中没有 cluster-reset。',
  },
  'rancher.settings': {
    en: "etcd's flags belong under etcd-arg in /etc/rancher/{program}/config.yaml.",
    zh: 'etcd 的参数应写在 /etc/rancher/{program}/config.yaml 的 etcd-arg 下。',
  },
  'rancher.temporary': {
    en: 'Put this temporary flag under etcd-arg+ in a file of its own, such as /etc/rancher/{program}/config.yaml.d/zz-temporary.yaml, and delete that file to undo it.',
    zh: '请将此临时参数写在单独文件（例如 /etc/rancher/{program}/config.yaml.d/zz-temporary.yaml）的 etcd-arg+ 下，撤销时删除该文件即可。',
  },
  'rancher.version': {
    en: '{name} includes etcd, so choose a release of {name} whose release notes list that etcd version, and install exactly that one as {url} describes. Even a patch release of {name} can have the next minor version of etcd. Never skip a minor version of Kubernetes.',
    zh: '{name} 内置 etcd，因此请选择发行说明中列有该 etcd 版本的 {name} 版本，并按 {url} 安装这一确切版本。即使是 {name} 的补丁版本，也可能带有 etcd 的下一个次版本。切勿跳过 Kubernetes 的次版本。',
  },

  'bitnami.saveLog': {
    en: 'First save the log of each pod that you stop, with kubectl logs and again with --previous, because it is deleted with the pod.',
    zh: '请先用 kubectl logs 保存每个要停止的 Pod 的日志，再加上 --previous 保存一次，因为日志会随 Pod 一起删除。',
  },
  'bitnami.stop': {
    en: 'With persistence.enabled=false, also copy /bitnami/etcd/data out of the pod now. If the StatefulSet still exists, save it with kubectl get -o yaml, and delete it with --cascade=orphan, which leaves its pods running. Then delete each pod that must stop.',
    zh: '如果 persistence.enabled=false，现在还需将 /bitnami/etcd/data 从 Pod 中复制出来。如果 StatefulSet 仍然存在，请用 kubectl get -o yaml 保存它，再用 --cascade=orphan 将其删除（其 Pod 会继续运行）。然后删除每个需要停止的 Pod。',
  },
  'bitnami.clear': {
    en: "Keep a copy of the pod's volume, and then delete its PersistentVolumeClaim.",
    zh: '保留该 Pod 存储卷的副本，然后删除其 PersistentVolumeClaim。',
  },
  'bitnami.autoRestore': {
    en: 'With disasterRecovery.enabled, a pod that starts while the others have no quorum deletes its data and restores the last scheduled snapshot. If that is enabled, copy the volumes before any pod starts. Then give the StatefulSet the update strategy OnDelete and ETCD_DISASTER_RECOVERY=no until all pods serve. That protects only the pods that are created afterwards.',
    zh: '启用 disasterRecovery.enabled 时，如果 Pod 启动时其他成员不构成法定人数，它会删除自己的数据并恢复最近一次定时快照。如果已启用，请在任何 Pod 启动之前复制各存储卷。然后为 StatefulSet 设置 OnDelete 更新策略和 ETCD_DISASTER_RECOVERY=no，直到所有 Pod 都能提供服务。这只能保护此后创建的 Pod。',
  },
  'bitnami.start': {
    en: 'The StatefulSet starts the pod, so create it again if you deleted it.',
    zh: 'Pod 由 StatefulSet 启动；如果已将 StatefulSet 删除，请重新创建。',
  },
  'bitnami.join': {
    en: 'The pod adds its own member, unless ETCD_INITIAL_CLUSTER_STATE is new. In that case, set it to existing, and use the update strategy OnDelete until the pod has joined, so that no other pod restarts.',
    zh: '除非 ETCD_INITIAL_CLUSTER_STATE 为 new，否则 Pod 会自行添加其成员。如果为 new，请将其设为 existing，并在该 Pod 加入之前使用 OnDelete 更新策略，以免其他 Pod 重启。',
  },
  'bitnami.copy': {
    en: 'Keep every PersistentVolumeClaim, and copy the folder data from each volume, for example through a temporary pod that mounts it.',
    zh: '保留所有 PersistentVolumeClaim，并从每个存储卷复制 data 目录，例如通过挂载该卷的临时 Pod。',
  },
  'bitnami.force': {
    en: 'Put the snapshot on a volume. Install a new release with the same root password, startFromSnapshot.enabled=true, startFromSnapshot.existingClaim and startFromSnapshot.snapshotFilename, and send the clients there.',
    zh: '将快照放到存储卷上。使用相同的 root 密码以及 startFromSnapshot.enabled=true、startFromSnapshot.existingClaim 和 startFromSnapshot.snapshotFilename 安装新的 Release，并让客户端改连它。',
  },
  'bitnami.unforce': {
    en: 'Once all pods serve, upgrade the release with startFromSnapshot.enabled=false. Otherwise a pod that loses its volume restores the old snapshot.',
    zh: '所有 Pod 都能提供服务后，用 startFromSnapshot.enabled=false 升级该 Release。否则，丢失存储卷的 Pod 会恢复旧的快照。',
  },
  'bitnami.clearRestore': {
    en: 'If startFromSnapshot is not enabled and the data folder has member/wal, the pod still has its own data, so skip to the step that starts it. Otherwise, on each pod whose restore failed, stop the pod and move any folder member out of its data folder, because startFromSnapshot restores only into an empty one.',
    zh: '如果未启用 startFromSnapshot 且数据目录中有 member/wal，说明该 Pod 仍保有自己的数据，请跳到启动它的步骤。否则，请停止每个恢复失败的 Pod，并将 member 文件夹（如有）移出其数据目录，因为 startFromSnapshot 只会恢复到空目录。',
  },
  'bitnami.repeatRestore': {
    en: 'An empty pod does that when it starts. Make sure that the release has startFromSnapshot.enabled=true, and that startFromSnapshot.existingClaim and startFromSnapshot.snapshotFilename name the snapshot. All pods must be restored from the same one.',
    zh: '数据为空的 Pod 会在启动时执行恢复。请确认 Release 设置了 startFromSnapshot.enabled=true，且 startFromSnapshot.existingClaim 和 startFromSnapshot.snapshotFilename 指向该快照。所有 Pod 必须从同一个快照恢复。',
  },
  'bitnami.settings': {
    en: "Set etcd's variables in the chart's extraEnvVars, and upgrade the release, which restarts the pods.",
    zh: '在 Chart 的 extraEnvVars 中设置 etcd 的环境变量，然后升级 Release，Pod 会随之重启。',
  },
  'bitnami.temporary': {
    en: "Keep this temporary setting out of the chart's values: set its ETCD_ variable on the StatefulSet with kubectl set env, which restarts the pods, and undo it in the same way.",
    zh: '请勿将此临时设置写入 Chart 的 values：用 kubectl set env 在 StatefulSet 上设置对应的 ETCD_ 环境变量（Pod 会随之重启），之后以同样的方式撤销。',
  },
  'bitnami.version': {
    en: "Set image.tag in the chart's values, and run helm upgrade, which restarts the pods. Bitnami no longer publishes free images with a version, as {url} explains, so you may also need another image.repository. The chart needs an image with Bitnami's scripts, which etcd's own image lacks.",
    zh: '请在 Chart 的 values 中设置 image.tag 并运行 helm upgrade，Pod 会随之重启。如 {url} 所述，Bitnami 不再免费发布带版本号的镜像，因此可能还需要更换 image.repository。该 Chart 需要带有 Bitnami 脚本的镜像，而 etcd 官方镜像没有这些脚本。',
  },
});
