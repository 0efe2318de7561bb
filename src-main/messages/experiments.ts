// Messages about the store comparison and its experiments.
import { defineMessages } from '#base/message.ts';

export const experimentsMessage = defineMessages('experiments', {
  // services/store-comparison
  tooManyNotes: { en: 'the limit of {n} notes has been reached', zh: '笔记数量已达上限 {n}' },

  // services/store-comparison/experiments
  keyMissing: { en: 'the key of the experiment no longer exists', zh: '实验使用的键已不存在' },
  noEndpoint: { en: 'no endpoint is available for the experiment', zh: '没有可用于实验的端点' },
  notObserved: {
    en: 'the experiment did not reach the expected state within {n} s',
    zh: '实验在 {n} 秒内未达到预期状态',
  },
  watchClosed: { en: 'the watch of the experiment was closed', zh: '实验的监听已关闭' },
  quotaNotReached: {
    en: 'the writes of the experiment did not reach the quota',
    zh: '实验的写入未达到配额',
  },
  nodeFailed: {
    en: 'the experiment cannot start because {name} crashed: {cause}',
    zh: '{name} 已崩溃，实验无法开始：{cause}',
  },
  unknownExperiment: { en: 'experiment {id} does not exist', zh: '实验 {id} 不存在' },
  tooManyRunning: { en: '{n} experiments are already running', zh: '已有 {n} 个实验正在运行' },
  timedOut: { en: 'the experiment did not finish within {n} s', zh: '实验未在 {n} 秒内完成' },
  stopped: { en: 'the experiment was stopped', zh: '实验已停止' },
  appClosing: {
    en: 'the experiment was stopped because Raftdeck is quitting',
    zh: 'Raftdeck 正在退出，实验已停止',
  },
  noCluster: { en: 'no cluster was selected', zh: '未选择集群' },
  localOnly: {
    en: '{name} is a remote cluster; experiments write keys, so they run only on local clusters',
    zh: '{name} 是远程集群；实验会写入键，因此只能在本地集群上运行',
  },
  chooseLocal: { en: 'Select a local cluster, or create one.', zh: '请选择或创建一个本地集群。' },
  needsEtcd: {
    en: 'this experiment requires etcd, which was not found on PATH',
    zh: '此实验需要 etcd，但在 PATH 中未找到',
  },
  installEtcd: {
    en: 'Install etcd, then run the experiment again.',
    zh: '请安装 etcd，然后重新运行实验。',
  },
});
