// Messages about temporary clusters and the failures that can be triggered for clients.
import { defineMessages } from '../base/message.ts';

export const failuresMessage = defineMessages('failures', {
  noLeader: {
    en: 'the cluster has no leader, so the failure cannot be triggered',
    zh: '集群没有领导者，无法触发该故障',
  },
  healFirst: {
    en: 'Start the stopped nodes and heal other faults, then try again.',
    zh: '请启动已停止的节点并恢复其他故障，然后重试。',
  },
  noLease: { en: 'there is no matching lease to expire', zh: '没有可使其过期的匹配租约' },
  noLeaseHint: {
    en: 'Wait until the client holds its lease, and check the prefix.',
    zh: '请等待客户端持有租约，并检查前缀。',
  },
  noWatch: { en: 'there is no open watch that could fall behind', zh: '没有可能落后的活动监听' },
  noWatchHint: {
    en: 'Wait until the client has created its watch.',
    zh: '请等待客户端创建监听。',
  },
  notLocal: {
    en: 'only the leader of a local cluster can be killed',
    zh: '只能终止本地集群的领导者',
  },
  unknownFailure: {
    en: 'unknown failure "{name}"; use one of {names}',
    zh: '未知故障“{name}”；请使用以下之一：{names}',
  },
  badLease: {
    en: '"{id}" is not a lease ID; give it in hexadecimal, as etcdctl prints it',
    zh: '“{id}”不是租约 ID；请按 etcdctl 的输出使用十六进制',
  },
  badNodeCount: {
    en: 'the number of nodes must be an integer from 1 to {max}',
    zh: '节点数必须是 1 到 {max} 之间的整数',
  },
  stopped: { en: 'the cluster has been stopped', zh: '集群已停止' },
  nodeExited: { en: 'node {name} exited ({cause})', zh: '节点 {name} 已退出（{cause}）' },
  seedInvalid: {
    en: 'cannot use {path} as a seed: line {line}: {cause}',
    zh: '无法将 {path} 用作初始数据：第 {line} 行：{cause}',
  },
  seedInvalidHint: {
    en: 'Correct the file, or name its format with --seed-format or seedFormat.',
    zh: '请更正该文件，或用 --seed-format 或 seedFormat 指定其格式。',
  },
  seedAmbiguous: {
    en: 'the format or encoding of {path} is ambiguous',
    zh: '{path} 的格式或编码不明确',
  },
  seedReadingsHint: {
    en: 'Choose a reading with its option, or with seedFormat or seedEncoding:\n{readings}',
    zh: '请用对应的选项，或用 seedFormat 或 seedEncoding 选择一种读取方式：\n{readings}',
  },
  seedEncodingUnknown: {
    en: 'unknown seed encoding "{name}"; use one of {encodings}',
    zh: '未知的初始数据编码“{name}”，请使用以下之一：{encodings}',
  },
  seedFormatHint: {
    en: 'Set --seed-format or seedFormat to one of {formats}.',
    zh: '请将 --seed-format 或 seedFormat 设为以下之一：{formats}。',
  },
  seedFormatUnknown: { en: 'unknown seed format "{name}"', zh: '未知的初始数据格式“{name}”' },
});
