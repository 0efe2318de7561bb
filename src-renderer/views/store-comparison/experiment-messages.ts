import type { Message, Messages } from '#lib/i18n/catalogue.ts';

type ExperimentMessages = Record<
  `who.${'a' | 'b' | 'writer' | 'stream' | 'late' | 'observer'}` | `ui.${Ui}`,
  Message
>;
type Ui =
  | 'title'
  | 'cluster'
  | 'run'
  | 'runAgain'
  | 'runAlone'
  | 'runAloneAgain'
  | 'stop'
  | 'aloneNote'
  | 'noTry'
  | 'needsLocal'
  | 'steps'
  | 'checks'
  | 'begun'
  | 'onOwn'
  | 'onEtcd'
  | 'held'
  | 'notHeld'
  | 'failed'
  | 'stopped'
  | 'cleaned'
  | 'cleanedCluster'
  | 'left'
  | 'leftUnknown'
  | 'leftCluster'
  | 'yes'
  | 'no'
  | 'sent'
  | 'answered'
  | 'refused'
  | 'event';

const en: ExperimentMessages = {
  'ui.title': 'Try it',
  'ui.cluster': 'Cluster',
  'ui.run': 'Run on {cluster}',
  'ui.runAgain': 'Run again on {cluster}',
  'ui.runAlone': 'Run on a temporary cluster',
  'ui.runAloneAgain': 'Run again on a temporary cluster',
  'ui.stop': 'Stop',
  'ui.aloneNote':
    'This experiment creates a temporary cluster and deletes it afterwards. Your clusters are not affected.',
  'ui.noTry': 'No experiment. {why}',
  'ui.needsLocal':
    'Experiments write keys, so they run on local clusters only. Start or create one to try this.',
  'ui.steps': 'Steps of the experiment',
  'ui.checks': 'Checks',
  'ui.begun': 'On {cluster}, with key prefix {prefix}',
  'ui.onOwn': 'Ran on Raftdeck’s built-in node {version}, not on etcd itself.',
  'ui.onEtcd': 'Ran on etcd {version}.',
  'ui.held': 'Confirmed: {n} of {total} checks passed in {seconds} s.',
  'ui.notHeld': 'Not confirmed: {n} of {total} checks passed in {seconds} s.',
  'ui.failed': 'The experiment failed: {error}',
  'ui.stopped': 'Stopped without a result. Its test data is being deleted.',
  'ui.cleaned': 'Cleaned up (keys: {keys}, leases: {leases}). Nothing is left.',
  'ui.cleanedCluster': 'Cleaned up: deleted the temporary cluster {cluster} and its data.',
  'ui.left': '{left} keys with prefix {prefix} were not deleted.',
  'ui.leftUnknown': 'Cleanup failed, so keys with prefix {prefix} may remain: {error}',
  'ui.leftCluster': 'Could not delete the temporary cluster {cluster}. Delete it manually.',
  'ui.yes': 'passed',
  'ui.no': 'failed',
  'ui.sent': 'request',
  'ui.answered': 'response',
  'ui.refused': 'error',
  'ui.event': 'event',

  'who.a': 'A',
  'who.b': 'B',
  'who.writer': 'writer',
  'who.stream': 'watch',
  'who.late': 'late',
  'who.observer': 'observer',
};

const zh: ExperimentMessages = {
  'ui.title': '动手试',
  'ui.cluster': '集群',
  'ui.run': '在 {cluster} 上运行',
  'ui.runAgain': '在 {cluster} 上再次运行',
  'ui.runAlone': '在临时集群上运行',
  'ui.runAloneAgain': '在临时集群上再次运行',
  'ui.stop': '停止',
  'ui.aloneNote': '实验会创建临时集群，结束后删除；你的集群不受影响。',
  'ui.noTry': '没有实验。{why}',
  'ui.needsLocal': '实验会写入数据，只在本地集群上运行。请启动或创建一个本地集群。',
  'ui.steps': '实验步骤',
  'ui.checks': '检查项',
  'ui.begun': '在 {cluster} 上，键前缀为 {prefix}',
  'ui.onOwn': '运行于 Raftdeck 内置节点 {version}，而非 etcd 本身。',
  'ui.onEtcd': '运行于 etcd {version}。',
  'ui.held': '已验证：{n}/{total} 项检查通过，耗时 {seconds} 秒。',
  'ui.notHeld': '未通过验证：{n}/{total} 项检查通过，耗时 {seconds} 秒。',
  'ui.failed': '实验失败：{error}',
  'ui.stopped': '已停止，没有结论。正在清理测试数据。',
  'ui.cleaned': '已清除（键：{keys}，租约：{leases}）。没有残留。',
  'ui.cleanedCluster': '已删除临时集群 {cluster} 及其数据。',
  'ui.left': '前缀 {prefix} 下仍有 {left} 个键未删除。',
  'ui.leftUnknown': '清理失败，前缀 {prefix} 下可能仍有键：{error}',
  'ui.leftCluster': '无法删除临时集群 {cluster}，请手动删除。',
  'ui.yes': '通过',
  'ui.no': '未通过',
  'ui.sent': '请求',
  'ui.answered': '响应',
  'ui.refused': '错误',
  'ui.event': '事件',

  'who.a': 'A',
  'who.b': 'B',
  'who.writer': '写入者',
  'who.stream': '监听',
  'who.late': '后开',
  'who.observer': '观察者',
};

export const experimentMessages: Messages<ExperimentMessages> = { en, zh };
