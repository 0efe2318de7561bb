import { fillTemplate } from '#base/message.ts';
import type { Settings } from '#contract/app/app.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { FindingSummary } from '#contract/diagnosis/findings.ts';
import { inChinese } from '#messages/index.ts';

/** The messages of native menus and dialogs. The renderer's catalogues are not available in the main process. */
const en = {
  about: 'About Raftdeck',
  addCluster: 'Add cluster…',
  openSnapshot: 'Open snapshot…',
  badge_critical: 'A cluster has a critical problem',
  badge_warning: 'A cluster has a warning',
  onMember: '{title} ({member})',
  allDown: 'No local clusters',
  cannotStart: 'Raftdeck cannot start',
  close: 'Close window',
  copy: 'Copy',
  copyLink: 'Copy link',
  cut: 'Cut',
  diagnostics: 'Save diagnostics…',
  edit: 'Edit',
  manual: 'Raftdeck manual',
  etcdDocs: 'etcd documentation',
  file: 'File',
  find: 'Find…',
  fullscreen: 'Full screen',
  help: 'Help',
  hide: 'Hide Raftdeck',
  hideOthers: 'Hide others',
  learnWord: 'Add to dictionary',
  lookUp: 'Look up',
  minimize: 'Minimize',
  noSuggestions: 'No suggestions',
  notSaved: 'The file was not saved',
  openLink: 'Open link in browser',
  palette: 'Command palette…',
  paste: 'Paste',
  quit: 'Quit Raftdeck',
  recentClusters: 'Recent clusters',
  redo: 'Redo',
  reload: 'Reload page',
  saveAs: 'Save as',
  selectAll: 'Select all',
  services: 'Services',
  settings: 'Settings…',
  shortcuts: 'Keyboard shortcuts',
  show: 'Show Raftdeck',
  showCluster: 'Show',
  start: 'Start',
  stop: 'Stop',
  tools: 'Developer tools',
  undo: 'Undo',
  unhide: 'Show all',
  unverifiedName: '{name} (TLS not verified)',
  view: 'View',
  toFront: 'Bring all to front',
  window: 'Window',
  zoom: 'Zoom',
  zoomIn: 'Zoom in',
  zoomOut: 'Zoom out',
  zoomReset: 'Actual size',
  pageEnded: 'The window has crashed repeatedly.',
  pageEndedDetail:
    'Your clusters are still running. Reload the window, or quit and check app.log in the data folder.',
  health_healthy: 'healthy',
  health_degraded: 'degraded',
  notResponding: 'not responding',
  health_noQuorum: 'no quorum',
  health_noDatabase: 'no database',
  health_stopped: 'stopped',
  health_unreachable: 'unreachable',
  health_starting: 'starting',
};

export type NativeMessages = typeof en;

const zh: NativeMessages = {
  about: '关于 Raftdeck',
  addCluster: '添加集群…',
  openSnapshot: '打开快照…',
  badge_critical: '有集群出现严重问题',
  badge_warning: '有集群出现警告',
  onMember: '{title}（{member}）',
  allDown: '没有本地集群',
  cannotStart: 'Raftdeck 无法启动',
  close: '关闭窗口',
  copy: '复制',
  copyLink: '复制链接',
  cut: '剪切',
  diagnostics: '保存诊断信息…',
  edit: '编辑',
  manual: 'Raftdeck 手册（英文）',
  etcdDocs: 'etcd 文档',
  file: '文件',
  find: '查找…',
  fullscreen: '全屏',
  help: '帮助',
  hide: '隐藏 Raftdeck',
  hideOthers: '隐藏其他',
  learnWord: '添加到词典',
  lookUp: '查询',
  minimize: '最小化',
  noSuggestions: '没有建议',
  notSaved: '文件未能保存',
  openLink: '在浏览器中打开链接',
  palette: '命令面板…',
  paste: '粘贴',
  quit: '退出 Raftdeck',
  recentClusters: '最近的集群',
  redo: '重做',
  reload: '重新加载页面',
  saveAs: '另存为',
  selectAll: '全选',
  services: '服务',
  settings: '设置…',
  shortcuts: '键盘快捷键',
  show: '显示 Raftdeck',
  showCluster: '显示',
  start: '启动',
  stop: '停止',
  tools: '开发者工具',
  undo: '撤销',
  unhide: '全部显示',
  unverifiedName: '{name}（TLS 未验证）',
  view: '视图',
  toFront: '前置全部窗口',
  window: '窗口',
  zoom: '缩放',
  zoomIn: '放大',
  zoomOut: '缩小',
  zoomReset: '实际大小',
  pageEnded: '窗口反复崩溃。',
  pageEndedDetail: '集群仍在运行。请重新加载，或退出后查看数据文件夹中的 app.log。',
  health_healthy: '正常',
  health_degraded: '降级',
  notResponding: '无响应',
  health_noQuorum: '未达到法定人数',
  health_noDatabase: '数据库无响应',
  health_stopped: '已停止',
  health_unreachable: '无法连接',
  health_starting: '正在启动',
};

/** `locale` is the system locale, such as "zh-CN". */
export function nativeMessages(language: Settings['language'], locale: string): NativeMessages {
  const wanted = language === 'system' ? locale : language;
  return /^zh\b/i.test(wanted) ? zh : en;
}

/** Returns a cluster's state. For a degraded cluster, that is its worst finding. */
export function healthLabel(
  messages: NativeMessages,
  cluster: Pick<ClusterSummary, 'health' | 'isLeaderUnknown' | 'findings'>,
): string {
  const { health, isLeaderUnknown, findings: [worst] = [] } = cluster;
  if (isLeaderUnknown) return messages.notResponding;
  if (health === 'degraded' && worst !== undefined) return findingLabel(messages, worst);
  return messages[`health_${health}`];
}

export function findingLabel(messages: NativeMessages, { member, title }: FindingSummary): string {
  const text = (messages === zh && inChinese(title.ref)) || title.text;
  if (member === null) return text;
  return fillTemplate(messages.onMember, (name) => (name === 'member' ? member : text));
}
