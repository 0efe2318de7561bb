import type { Catalogue, Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
  title: 'Backups',
  none: 'Raftdeck has no record of a backup of this cluster.',
  last: 'The last good backup is {age} old ({size}).',
  missing: 'The last good backup, made {age} ago, is no longer in its folder.',
  failed: 'The latest attempt failed {age} ago: {error}',
  loadFailed: 'Cannot read the backup state: {error}',
  schedule: 'Schedule…',
  scheduleTitle: 'Back up now or on a schedule',
  scheduleIntro: 'Both use the same folder. Only scheduled backups delete older ones.',
  nowTitle: 'Saves a verified backup in {folder}',
  restore: 'Restore…',
  restoreNew: 'As a new local cluster…',
  restoreInPlace: 'In place, on the members’ hosts…',
  restoreKeys: 'Only some keys, from a snapshot…',
  inPlaceTitle: 'Restore a backup in place',
  folder: 'Folder',
  keep: 'Backups to keep',
  folderProblem: 'Enter an absolute path.',
  keepProblem: 'Enter 1 or more.',
  now: 'Back up now',
  running: 'Backing up…',
  cron: 'To back up once a day, also after the computer slept, add this line with crontab -e:',
  task: 'To back up once a day, also on battery and after the computer slept, run this in PowerShell:',
  secrets:
    'While the app is closed, the job needs ETCDCTL_PASSWORD or RAFTDECK_PASSPHRASE_FILE in its environment.',
  tunnel:
    'While the app is closed, cron has no SSH agent and only a minimal PATH. Set the variables that the tunnel needs in the crontab.',
  noProgram:
    'This copy of Raftdeck runs from a temporary location, such as the cache of npx, so a scheduler cannot start it. To schedule backups, install Raftdeck from a system package or with npm install -g.',
  noLine:
    'The scheduler cannot run this command, because its paths are too long or contain special characters. Choose a simpler folder, or schedule a script that runs raftdeck backup.',
  restoreLocal: 'Restore the backup as a new local cluster:',
  restoreSteps:
    'To restore into etcd, stop every member and copy the backup to each host. Run the member’s command there, and start etcd with the new data folder. Writes made after the backup are lost.',
  restoreLearners: 'Learners are not restored. Add them again afterwards.',
  formerMembers:
    'Check the members first: a cluster that etcd 3.4 once restored also lists its former ones. They break an upgrade to 3.6, so run raftdeck doctor --upgrade before one.',
  file: 'Backup file',
  read: 'Read file',
  reading: 'Verifying the backup…',
  chooseFile:
    'Enter the path of a backup. The commands are generated from it, so the cluster may be down.',
  verified: 'Every page is readable. Revision: {revision}. Keys: {keys}.',
  alarms:
    'The backup includes an alarm ({alarms}), so the restored cluster rejects writes. Fix its cause, and then run:',
  warned: 'The latest backup, made {age} ago, has a warning: {warning}.',
  accept: 'Older backups are kept. If the cluster has the right data, let them expire:',
  bump: 'Raise the revision, so that Kubernetes and other watchers reload their caches',
  bumpVersions: 'That needs etcdctl 3.4.27, etcdutl 3.5.10, or a later release of either.',
} as const satisfies Catalogue;

const zh: Translation<typeof en> = {
  title: '备份',
  none: 'Raftdeck 没有此集群的备份记录。',
  last: '最近一次成功的备份在 {age}前（{size}）。',
  missing: '最近一次成功的备份（{age}前）已不在其文件夹中。',
  failed: '最近一次备份在 {age}前失败：{error}',
  loadFailed: '无法读取备份状态：{error}',
  schedule: '定时备份…',
  scheduleTitle: '立即备份或定时备份',
  scheduleIntro: '两者使用同一文件夹。只有定时备份会删除较早的备份。',
  nowTitle: '将经过校验的备份保存到 {folder}',
  restore: '恢复…',
  restoreNew: '恢复为新的本地集群…',
  restoreInPlace: '在成员的主机上原地恢复…',
  restoreKeys: '从快照中恢复部分键…',
  inPlaceTitle: '原地恢复备份',
  folder: '文件夹',
  keep: '保留的备份数',
  folderProblem: '请输入绝对路径。',
  keepProblem: '请输入不小于 1 的整数。',
  now: '立即备份',
  running: '正在备份…',
  cron: '要每天备份一次（休眠后会补做），请用 crontab -e 添加此行：',
  task: '要每天备份一次（使用电池时也运行，休眠后会补做），请在 PowerShell 中运行：',
  secrets: '应用关闭时，定时任务需要环境变量 ETCDCTL_PASSWORD 或 RAFTDECK_PASSPHRASE_FILE。',
  tunnel:
    '应用关闭时，cron 没有 SSH 代理，PATH 也只有最基本的目录。请在 crontab 中设置隧道所需的变量。',
  noProgram:
    '此 Raftdeck 从临时位置运行（如 npx 的缓存），调度程序无法启动它。要定时备份，请通过系统安装包或 npm install -g 安装 Raftdeck。',
  noLine:
    '路径过长或含有特殊字符，调度程序无法运行此命令。请选择更简单的文件夹，或改为定时运行一个调用 raftdeck backup 的脚本。',
  restoreLocal: '将备份恢复为新的本地集群：',
  restoreSteps:
    '要恢复到 etcd，请停止所有成员，并将备份复制到每台主机。在主机上运行该成员的命令，然后使用新的数据目录启动 etcd。备份之后的写入将会丢失。',
  restoreLearners: '学习者不会被恢复，请在之后重新添加。',
  formerMembers:
    '请先核对成员：曾由 etcd 3.4 恢复的集群还会列出以前的成员。它们会使升级到 3.6 失败，因此升级前请运行 raftdeck doctor --upgrade。',
  file: '备份文件',
  read: '读取文件',
  reading: '正在校验备份…',
  chooseFile: '请输入备份文件的路径。命令根据该文件生成，因此集群无需运行。',
  verified: '所有页均可读取。修订版本：{revision}。键数：{keys}。',
  alarms: '备份中包含告警（{alarms}），恢复后的集群会拒绝写入。请先排除原因，然后运行：',
  warned: '最近一次备份（{age}前）有警告：{warning}。',
  accept: '较早的备份已保留。如果集群的数据正确，可允许它们过期：',
  bump: '提升修订版本，使 Kubernetes 和其他监听方重新加载缓存',
  bumpVersions: '此选项需要 etcdctl 3.4.27、etcdutl 3.5.10 或更高版本。',
};

export const backupMessages: Messages<typeof en> = { en, zh };
