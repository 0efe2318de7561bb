// The steps of a repair plan. They are complete sentences, which clients show unchanged.
import { defineMessages } from '#base/message.ts';
import { DATA_STEPS } from './plan-data.ts';
import { MEMBER_STEPS } from './plan-members.ts';
import { UPKEEP_STEPS } from './plan-upkeep.ts';
import { VERSION_STEPS } from './plan-versions.ts';

export const planMessage = defineMessages('plan', {
  ...DATA_STEPS,
  ...MEMBER_STEPS,
  ...UPKEEP_STEPS,
  ...VERSION_STEPS,

  sentences: { en: '{first} {second}', zh: '{first} {second}' },
  warned: { en: '{step} Warning: {warning}', zh: '{step}警告：{warning}' },
  'alsoLoses.history': {
    en: '{interruption} It also deletes old revisions permanently.',
    zh: '{interruption}此外，旧的修订版本会被永久删除。',
  },
  'alsoLoses.writes': {
    en: '{interruption} It can also lose writes that were acknowledged.',
    zh: '{interruption}此外，已确认的写入可能丢失。',
  },
  'interrupts.member': {
    en: 'This interrupts only the member concerned: requests to it fail or wait meanwhile.',
    zh: '此步骤只中断相关成员：在此期间，发往该成员的请求会失败或等待。',
  },
  'interrupts.rolling': {
    en: 'Writes fail or wait meanwhile if the other members have no quorum, as in a cluster of one or two.',
    zh: '如果其他成员不构成法定人数（例如集群只有一两个成员），在此期间写入会失败或等待。',
  },
  'interrupts.cluster': {
    en: 'This interrupts the service: all writes fail or wait meanwhile.',
    zh: '此步骤会中断服务：在此期间所有写入都会失败或等待。',
  },
  'loses.history': {
    en: 'This deletes old revisions permanently.',
    zh: '此步骤会永久删除旧的修订版本。',
  },
  'loses.writes': {
    en: 'This can lose writes that were acknowledged.',
    zh: '此步骤可能丢失已确认的写入。',
  },

  // The end of a plan, and checks between its steps.
  verify: {
    en: 'Examine the cluster again, to confirm the repair.',
    zh: '再次检查集群，确认修复已生效。',
  },
  'examine-again': {
    en: 'Examine the cluster again before you change anything else. The remaining steps depend on the result.',
    zh: '在进行其他更改之前再次检查集群。后续步骤取决于检查结果。',
  },
  'confirm-working': {
    en: 'Confirm that no finding reports {names} as down, stalled or disconnected any more. Do not continue before that, because the next steps need those votes.',
    zh: '确认不再有任何问题报告 {names} 宕机、停滞或断连。确认之前请勿继续，因为后续步骤需要这些成员的投票。',
  },
  'reach-all': {
    en: 'This connection does not reach {names}. Connect to every member, for example through SSH, and confirm that all of them work before you continue.',
    zh: '此连接无法访问 {names}。请连接到每个成员（例如通过 SSH），确认全部正常后再继续。',
  },
});
