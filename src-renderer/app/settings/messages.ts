import type { Messages, Translation } from '#lib/i18n/catalogue.ts';

/** Messages for the settings, the About and Diagnostics dialogs, and notifications. */
const en = {
  appearance: 'Appearance',
  shell: 'Shell for commands',
  singleKeys: 'Enable single-key shortcuts, such as N and /',
  clusters: 'Local clusters',
  window: 'Window and notifications',
  data: 'Data',

  start: 'When Raftdeck starts',
  start_lastRun: 'Restore last session',
  start_all: 'Start all',
  start_none: 'Start none',
  quit: 'When Raftdeck quits',
  quit_stop: 'Stop them',
  quit_leave: 'Leave them running',
  leaveText:
    'The nodes keep running, and Raftdeck reattaches to them when it starts. A node that crashes in the meantime is not restarted.',
  confirmStop: 'Confirm before stopping a cluster',

  tray: 'Stay in the tray when the window is closed',
  trayNot:
    'Only the desktop app has a tray icon. This server runs until you stop it in its terminal.',
  notify: 'Notify me when a cluster has a critical problem or is filling up, or a node crashes',
  notifyDenied: 'The browser blocks notifications from Raftdeck. Allow them in its site settings.',
  notifyNot: 'This browser does not support notifications.',
  tellNew: 'Check for new versions',
  tellNewText:
    'Contacts github.com each time this window opens. Nothing is installed automatically.',
  newVersion: 'Raftdeck {version} is available',

  folder: 'Data folder',
  showFolder: 'Show',
  showFolderFailed: 'Cannot open the folder: {error}',
  copyFolder: 'Copy the path',
  folderText:
    'To use another folder, restart Raftdeck with {flag} or {variable}. To keep your clusters, move the folder while Raftdeck is closed.',
  about: 'About Raftdeck',

  stopTitle: 'Stop {name}',
  stopText: {
    one: '{n} node will stop, and clients on {endpoints} will be disconnected. The data is kept.',
    other:
      '{n} nodes will stop, and clients on {endpoints} will be disconnected. The data is kept.',
  },

  diagTitle: 'Diagnostics',
  diagIntro: 'A zip file for a bug report. Nothing is uploaded: review it before you share it.',
  diagCollecting: 'Collecting',
  diagFailed: 'Cannot collect diagnostics: {error}',
  diagFile: 'File',
  diagSize: 'Size',
  diagRedacted: {
    one: '{n} value was redacted. Raftdeck removes the passwords, tokens, certificates, user names, home folders and key values that it recognises.',
    other:
      '{n} values were redacted. Raftdeck removes the passwords, tokens, certificates, user names, home folders and key values that it recognises.',
  },
  diagStill:
    'The file still contains cluster names and addresses, and any key names that appear in logs.',
  diagSave: 'Save zip',

  aboutText: 'Runs local etcd-compatible clusters, and browses and manages any etcd.',
  host: 'Runs as',
  host_electron: 'desktop app',
  host_browser: 'local web server',
  host_cli: 'command line',
  platform: 'System',
  engine: 'API version of {name}',
  etcd: 'etcd on PATH',
  etcdNone: 'none found',
  licence: 'Licence',
  notices: 'Third-party licences',
  links: 'Links',
  etcdDocs: 'etcd documentation',
  raftSite: 'The Raft paper and site',
  copyVersions: 'Copy versions',

  brokeText: 'Your clusters and the rest of Raftdeck are still running.',
  reloadView: 'Reload this view',
  copyDetails: 'Copy details',

  lostQuorum: '{name} has no quorum',
  lostQuorumText: '{up} of {n} nodes are up. Writes are blocked until a majority is up.',
  lostProgressText: 'A majority of the nodes is up, but makes no progress. Writes are blocked.',
  critical: '{name} has a critical problem',
  filling: 'The database of {name} is filling up quickly',
  fillingText: 'At the current rate, it reaches its quota in less than an hour.',
  openStorage: 'Open Storage',
  lostLeader: '{name} has no leader',
  lostLeaderText: 'Reads and writes through the reachable members are blocked.',
  notResponding: '{name} is not responding',
  notRespondingText: 'Requests from Raftdeck are timing out.',
  lostDatabase: 'The database of {name} is not responding',
  lostDatabaseText: 'Reads and writes are blocked until it recovers.',
  crashed: '{node} of {name} crashed',
  crashedText: 'Raftdeck restarts the node unless it keeps crashing.',
} as const;

const zh: Translation<typeof en> = {
  appearance: '外观',
  shell: '命令所用的 shell',
  singleKeys: '启用单键快捷键，例如 N 和 /',
  clusters: '本地集群',
  window: '窗口与通知',
  data: '数据',

  start: 'Raftdeck 启动时',
  start_lastRun: '启动上次运行的集群',
  start_all: '启动所有集群',
  start_none: '不启动集群',
  quit: 'Raftdeck 退出时',
  quit_stop: '停止集群',
  quit_leave: '保持运行',
  leaveText: '它们在没有 Raftdeck 时继续运行，下次打开时由它接管。其间崩溃的节点不会被重启。',
  confirmStop: '停止集群前确认',

  tray: '关闭窗口后留在托盘',
  trayNot: '只有桌面应用有托盘图标。此服务器会一直运行，直到在终端中将其停止。',
  notify: '集群出现严重问题、即将写满或节点崩溃时通知我',
  notifyDenied: '此浏览器不允许本页面发送通知。请在浏览器的网站设置中允许。',
  notifyNot: '此浏览器没有通知功能。',
  tellNew: '检查新版本',
  tellNewText: '每次打开此页面时向 github.com 查询。不会自动安装任何内容。',
  newVersion: 'Raftdeck {version} 已发布',

  folder: '数据目录',
  showFolder: '显示',
  showFolderFailed: '无法显示文件夹：{error}',
  copyFolder: '复制路径',
  folderText:
    '要使用其他文件夹，请退出 Raftdeck，再用 {flag} 或设置 {variable} 启动。集群不会被移动；要一并带走，请在 Raftdeck 关闭时移动该文件夹。',
  about: '关于 Raftdeck',

  stopTitle: '停止 {name}',
  stopText: '将停止 {n} 个节点，{endpoints} 上的客户端会断开。数据会保留。',

  diagTitle: '诊断信息',
  diagIntro: '用于报告问题的一个 zip 文件。不会发送任何内容：请先查看，再自行转交。',
  diagCollecting: '正在收集',
  diagFailed: '未能收集：{error}',
  diagFile: '文件',
  diagSize: '大小',
  diagRedacted:
    '已脱敏 {n} 处内容。Raftdeck 会移除它能识别的密码、令牌、证书、用户名、主目录和键的值。',
  diagStill: '其中仍有集群的名称和地址，以及日志中提到的键名。',
  diagSave: '保存 zip',

  aboutText: '支持 etcd v3 API 的本地 Raft 键值集群，也可查看任何 etcd。',
  host: '运行方式',
  host_electron: '桌面应用',
  host_browser: '本地 Web 服务器',
  host_cli: '命令行',
  platform: '系统',
  engine: '{name} 的 API 版本',
  etcd: 'PATH 中的 etcd',
  etcdNone: '未找到',
  licence: '许可证',
  notices: '第三方许可证',
  links: '链接',
  etcdDocs: 'etcd 文档',
  raftSite: 'Raft 论文与网站',
  copyVersions: '复制版本信息',

  brokeText: 'Raftdeck 的其余部分和你的集群仍在运行。',
  reloadView: '重新加载此视图',
  copyDetails: '复制详情',

  lostQuorum: '{name} 失去法定人数',
  lostQuorumText: '{n} 个节点中有 {up} 个在线。多数节点恢复之前无法写入。',
  lostProgressText: '多数节点在线，但没有进展。目前无法写入。',
  critical: '{name} 出现严重问题',
  filling: '{name} 的数据库正在快速增长',
  fillingText: '按当前速度，它将在一小时内达到配额。',
  openStorage: '打开存储',
  lostLeader: '{name} 没有领导者',
  lostLeaderText: '通过可达成员进行的读写已被阻塞。',
  notResponding: '{name} 无响应',
  notRespondingText: 'Raftdeck 的请求超时。',
  lostDatabase: '{name} 的数据库无响应',
  lostDatabaseText: '数据库恢复之前无法读写。',
  crashed: '{name} 的 {node} 崩溃了',
  crashedText: '除非反复崩溃，否则会重新启动它。',
};

export const aboutAppMessages: Messages<typeof en> = { en, zh };
