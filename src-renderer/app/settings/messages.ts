import type { Messages, Translation } from '../../lib/i18n/catalogue.ts';

/** Words of the settings, of what the app says of itself, and of what goes wrong in it. */
const en = {
  appearance: 'Appearance',
  shell: 'Copied commands are for',
  singleKeys: 'Shortcuts of a single key, such as N and /',
  clusters: 'Local clusters',
  window: 'Window and notifications',
  data: 'Data',

  start: 'When Raftdeck starts',
  start_lastRun: 'Start those that were running',
  start_all: 'Start all',
  start_none: 'Start none',
  quit: 'When Raftdeck ends',
  quit_stop: 'Stop them',
  quit_leave: 'Leave them running',
  leaveText:
    'They go on without Raftdeck, which takes them over when it opens. Nobody restarts one that crashes meanwhile.',
  leaveNot:
    'An AppImage takes its files with it when it ends, and the nodes run from them. Close it to the tray to keep them running.',
  confirmStop: 'Ask before a cluster is stopped',

  tray: 'Stay in the tray when the window is closed',
  trayNot: 'Only the desktop app has a tray. This one runs until it is ended in its terminal.',
  notify: 'Notify me when a cluster takes no more writes or a node crashes',
  notifyDenied:
    'This browser does not allow notifications from this page. Allow them in its settings for the site.',
  notifyNot: 'This browser has no notifications.',
  tellNew: 'Tell me when there is a newer version',
  tellNewText: 'Asks github.com each time this page opens. Nothing is installed by itself.',
  newVersion: 'Raftdeck {version} is out',

  folder: 'Data folder',
  showFolder: 'Show',
  showFolderFailed: 'The folder cannot be shown: {error}',
  copyFolder: 'Copy the path',
  folderText:
    'To use another one, end Raftdeck and start it with {flag} or with {variable} set. Clusters are not moved; to take them along, move the folder while Raftdeck is closed.',
  about: 'About Raftdeck',

  stopTitle: 'Stop {name}',
  stopText: {
    one: '{n} node stops, and clients on {endpoints} are cut off. Its data stays.',
    other: '{n} nodes stop, and clients on {endpoints} are cut off. Their data stays.',
  },
  stopDo: 'Stop cluster',

  diagTitle: 'Diagnostics',
  diagIntro: 'One zip for a report. Nothing is sent: look into it, then pass it on yourself.',
  diagCollecting: 'Collecting',
  diagFailed: 'Not collected: {error}',
  diagFile: 'File',
  diagSize: 'Size',
  diagRedacted: {
    one: '{n} value was taken out: passwords, tokens, certificates, users, home folders and values of keys never go in.',
    other:
      '{n} values were taken out: passwords, tokens, certificates, users, home folders and values of keys never go in.',
  },
  diagStill:
    'Names and addresses of clusters are still in it, and names of keys where a log mentions them.',
  diagSave: 'Save zip',

  aboutText: 'Local Raft key-value clusters that speak etcd’s v3 API, and a window onto any etcd.',
  host: 'Runs as',
  host_electron: 'desktop app',
  host_browser: 'page of a local server',
  host_cli: 'command',
  platform: 'System',
  engine: 'API version of {name}',
  etcd: 'etcd on PATH',
  etcdNone: 'none found',
  licence: 'Licence',
  links: 'Links',
  etcdDocs: 'etcd documentation',
  raftSite: 'The Raft paper and site',
  copyVersions: 'Copy versions',

  brokeText: 'The rest of Raftdeck goes on, and so do your clusters.',
  reloadView: 'Reload this view',
  copyDetails: 'Copy details',

  lostQuorum: '{name} has no quorum',
  lostQuorumText: '{up} of {n} nodes are up. Writes wait until more of them are.',
  lostLeader: '{name} has no leader',
  lostLeaderText: 'Reads and writes through the members that answer here are waiting.',
  notResponding: '{name} is not responding',
  notRespondingText: 'Requests from Raftdeck are timing out.',
  lostDatabase: 'The database of {name} does not answer',
  lostDatabaseText: 'Reads and writes wait for it.',
  crashed: '{node} of {name} crashed',
  crashedText: 'It is started again unless it keeps crashing.',
} as const;

const zh: Translation<typeof en> = {
  appearance: '外观',
  shell: '复制的命令用于',
  singleKeys: '单键快捷键，例如 N 和 /',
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
  leaveNot:
    'AppImage 结束时会带走自己的文件，而节点正是从这些文件运行的。关闭到托盘可让它们继续运行。',
  confirmStop: '停止集群前先说明后果',

  tray: '关闭窗口后留在托盘',
  trayNot: '只有桌面应用有托盘。当前这个会一直运行，直到终端将它结束。',
  notify: '集群无法写入或节点崩溃时通知我',
  notifyDenied: '此浏览器不允许本页面发送通知。请在浏览器的网站设置中允许。',
  notifyNot: '此浏览器没有通知功能。',
  tellNew: '有新版本时告诉我',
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
  stopDo: '停止集群',

  diagTitle: '诊断信息',
  diagIntro: '用于报告问题的一个 zip 文件。不会发送任何内容：请先查看，再自行转交。',
  diagCollecting: '正在收集',
  diagFailed: '未能收集：{error}',
  diagFile: '文件',
  diagSize: '大小',
  diagRedacted: '已去除 {n} 处内容：密码、令牌、证书、用户、主目录和键的值都不会写入。',
  diagStill: '其中仍有集群的名称和地址，以及日志中提到的键名。',
  diagSave: '保存 zip',

  aboutText: '支持 etcd v3 API 的本地 Raft 键值集群，也可查看任何 etcd。',
  host: '运行方式',
  host_electron: '桌面应用',
  host_browser: '本地服务器的页面',
  host_cli: '命令',
  platform: '系统',
  engine: '{name} 的 API 版本',
  etcd: 'PATH 中的 etcd',
  etcdNone: '未找到',
  licence: '许可证',
  links: '链接',
  etcdDocs: 'etcd 文档',
  raftSite: 'Raft 论文与网站',
  copyVersions: '复制版本信息',

  brokeText: 'Raftdeck 的其余部分和你的集群仍在运行。',
  reloadView: '重新加载此视图',
  copyDetails: '复制详情',

  lostQuorum: '{name} 失去法定人数',
  lostQuorumText: '{n} 个节点中有 {up} 个在运行。写入会等待更多节点恢复。',
  lostLeader: '{name} 没有领导者',
  lostLeaderText: '通过此处有应答的成员进行的读写正在等待。',
  notResponding: '{name} 无响应',
  notRespondingText: 'Raftdeck 的请求超时。',
  lostDatabase: '{name} 的数据库无响应',
  lostDatabaseText: '读写正在等待它恢复。',
  crashed: '{name} 的 {node} 崩溃了',
  crashedText: '除非反复崩溃，否则会重新启动它。',
};

export const aboutAppMessages: Messages<typeof en> = { en, zh };
