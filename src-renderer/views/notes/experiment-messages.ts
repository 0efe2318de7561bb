import type { Message, Messages } from '../../lib/i18n/catalogue.ts';

type ExperimentMessages = Record<
  `who.${'a' | 'b' | 'writer' | 'stream' | 'oneShot' | 'late' | 'observer'}` | `ui.${Ui}`,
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
  'ui.runAlone': 'Run on a cluster of its own',
  'ui.runAloneAgain': 'Run again on a cluster of its own',
  'ui.stop': 'Stop',
  'ui.aloneNote': 'It starts a cluster of its own and deletes it afterwards; yours are left alone.',
  'ui.noTry': 'No experiment. {why}',
  'ui.needsLocal':
    'Experiments write keys, so they run on local clusters only. Start or create one to try this.',
  'ui.steps': 'Steps of the experiment',
  'ui.checks': 'What was looked at',
  'ui.begun': 'On {cluster}, keys below {prefix}',
  'ui.onOwn': 'On Raftdeck’s own store {version}, not on etcd itself.',
  'ui.onEtcd': 'On etcd {version}.',
  'ui.held': 'Seen to hold: {n} of {total}. Took {seconds} s.',
  'ui.notHeld': 'Not seen to hold: {n} of {total} were as claimed. Took {seconds} s.',
  'ui.failed': 'No verdict: {error}',
  'ui.stopped': 'Stopped, so no verdict. What it made is being removed.',
  'ui.cleaned': 'Removed again (keys: {keys}, leases: {leases}). Nothing is left.',
  'ui.cleanedCluster': 'Removed again: the cluster {cluster} with its data.',
  'ui.left': '{left} keys below {prefix} are still there.',
  'ui.leftUnknown': 'Keys below {prefix} may still be there, because the cleanup failed: {error}',
  'ui.leftCluster': 'The cluster {cluster} could not be removed: delete it by hand.',
  'ui.yes': 'yes',
  'ui.no': 'no',
  'ui.sent': 'sent',
  'ui.answered': 'answered',
  'ui.refused': 'failed',
  'ui.event': 'event',

  'who.a': 'A',
  'who.b': 'B',
  'who.writer': 'writer',
  'who.stream': 'watch',
  'who.oneShot': 'one-shot',
  'who.late': 'late',
  'who.observer': 'observer',
};

const zh: ExperimentMessages = {
  'ui.title': '动手试',
  'ui.cluster': '集群',
  'ui.run': '在 {cluster} 上运行',
  'ui.runAgain': '在 {cluster} 上再次运行',
  'ui.runAlone': '在专用集群上运行',
  'ui.runAloneAgain': '在专用集群上再次运行',
  'ui.stop': '停止',
  'ui.aloneNote': '实验会启动专用集群，事后删除；你的集群不受影响。',
  'ui.noTry': '没有实验。{why}',
  'ui.needsLocal': '实验会写入数据，只在本地集群上运行。请启动或创建一个本地集群。',
  'ui.steps': '实验步骤',
  'ui.checks': '检查项',
  'ui.begun': '在 {cluster} 上，键位于 {prefix} 之下',
  'ui.onOwn': '运行于 Raftdeck 自带存储 {version}，而非 etcd 本身。',
  'ui.onEtcd': '运行于 etcd {version}。',
  'ui.held': '观察到成立：{n}/{total}。耗时 {seconds} 秒。',
  'ui.notHeld': '未观察到成立：{total} 项中有 {n} 项符合。耗时 {seconds} 秒。',
  'ui.failed': '没有结论：{error}',
  'ui.stopped': '已停止，因此没有结论。它创建的内容正在清除。',
  'ui.cleaned': '已清除（键：{keys}，租约：{leases}）。没有残留。',
  'ui.cleanedCluster': '已清除：集群 {cluster} 及其数据。',
  'ui.left': '{prefix} 之下仍有 {left} 个键。',
  'ui.leftUnknown': '{prefix} 之下可能仍有键，因为清理失败：{error}',
  'ui.leftCluster': '集群 {cluster} 无法移除：请手动删除。',
  'ui.yes': '是',
  'ui.no': '否',
  'ui.sent': '发送',
  'ui.answered': '回答',
  'ui.refused': '失败',
  'ui.event': '事件',

  'who.a': 'A',
  'who.b': 'B',
  'who.writer': '写入者',
  'who.stream': 'watch',
  'who.oneShot': '一次性',
  'who.late': '后开',
  'who.observer': '观察者',
};

export const experimentMessages: Messages<ExperimentMessages> = { en, zh };
