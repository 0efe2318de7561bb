import type { Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
  title: 'What to do',
  inOrder: 'Follow the steps in order.',
  count: { one: '1 step', other: '{n} steps' },
  next: 'Then {instruction}',
  warning: 'Warning',
  showCommand: 'Show the command of step {n}',
  copyCommand: 'Copy the command of step {n}',
  working: 'Working',
  deployment: 'Deployment',
  unknownDeployment: 'Unknown',
  plainFlags: 'Plain flags',
  chooseDeployment: 'Choose yours to get its steps.',
  documentation: 'Documentation',
} as const;

const zh: Translation<typeof en> = {
  title: '处理步骤',
  inOrder: '请按顺序执行。',
  count: '{n} 个步骤',
  next: '然后{instruction}',
  warning: '警告',
  showCommand: '显示第 {n} 步的命令',
  copyCommand: '复制第 {n} 步的命令',
  working: '执行中',
  deployment: '部署方式',
  unknownDeployment: '未知',
  plainFlags: '普通命令行参数',
  chooseDeployment: '请选择部署方式，以获得对应的步骤。',
  documentation: '文档',
};

export const planMessages: Messages<typeof en> = { en, zh };
