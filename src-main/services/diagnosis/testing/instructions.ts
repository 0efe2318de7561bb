/**
 * Finds the instructions in the text of a step by their verbs, and compares them with its declared effects. It matches
 * patterns and does not parse, so a new verb or phrasing may need an entry here.
 */
import type { Effects } from './effects.ts';

export type Language = 'en' | 'zh';

type Patterns = Readonly<Record<Language, RegExp>>;

interface Action {
  name: string;
  /** Matches a clause that instructs the user to take the action. */
  patterns: Patterns;
  /** Whether the effects permit the instruction. The default is that they do. */
  isAllowed?(effects: Effects): unknown;
  /** Whether the effects require the instruction. */
  isRequired?(effects: Effects): unknown;
}

/** Matches a clause that forbids an action. */
const PROHIBITION: Patterns = {
  en: /\b(?:do not|never|instead of|delete no|nothing)\b/i,
  zh: /请勿|切勿|不要|不得|不能/,
};
/** Matches a condition, a reason or a consequence, and a reference to the plan of `doctor`, which has its own steps. */
const DESCRIPTION: Patterns = {
  en: /^(?:only )?if\b.*|\b(?:because|whereas|which|can|could|would|was|plan)\b.*/i,
  zh: /^(?:如果|仅当|只有|因为).*|.*(?:会|无法|之前|计划).*|(?:例如|被|移除后).*/,
};
const END_OF_CLAUSE: Patterns = { en: /[,;:.](?: |$)/, zh: /[，。；：]/ };

const DELETE = {
  en: /\b(?:delete|remove(?! (?:the|that) cause)|erase|wipe|discard|destroy|purge|clear|drop|overwrite|truncate|format|rm)\b|(?:^|and |then )empty\b/i,
  zh: /删除|删掉|移除|清空|清除|抹除|丢弃|销毁|覆盖|截断|格式化|\brm\b/,
};
/** db.tmp is the incomplete copy that a failed defragmentation leaves. */
const EVIDENCE = {
  en: /\/(?:var|bitnami)\/|\b(?:folders?|data|db(?!\.tmp)|database|volumes?|wal|logs?|snapshots?|backups?|PersistentVolumeClaim)\b/i,
  zh: /\/(?:var|bitnami)\/|目录|文件夹|(?<!没有)数据|存储卷|日志|快照|备份|\b(?:db(?!\.tmp)|wal|PersistentVolumeClaim)\b/i,
};

function inOneClause(first: RegExp, second: RegExp): RegExp {
  return new RegExp(`^(?=.*(?:${first.source}))(?=.*(?:${second.source}))`, 'i');
}

const compacts = ({ destroys }: Effects) => destroys?.includes('the history');
const stops = ({ removes }: Effects) => removes?.includes('a running member');
const starts = ({ provides }: Effects) => provides?.includes('a running member');

const ACTIONS: readonly Action[] = [
  {
    name: 'delete something',
    patterns: DELETE,
    isAllowed: ({ discards, destroys }) => discards ?? destroys?.includes('the data folder'),
  },
  {
    name: 'delete evidence',
    patterns: { en: inOneClause(DELETE.en, EVIDENCE.en), zh: inOneClause(DELETE.zh, EVIDENCE.zh) },
    isAllowed: ({ destroys }) => destroys?.includes('the data folder'),
  },
  {
    name: 'save something',
    patterns: {
      en: /\b(?:save|copy|back up|rename|move)\b/i,
      zh: /保存|复制|备份|副本|重命名|移出/,
    },
    isRequired: ({ saves }) => saves,
  },
  {
    name: 'compact',
    patterns: { en: /\b(?:compact|reclaim)\b/i, zh: /(?<!自动)压缩|回收|\b(?:compact|reclaim)\b/ },
    isAllowed: compacts,
    isRequired: compacts,
  },
  {
    name: 'force a new cluster',
    patterns: {
      en: /\b(?:add|with) --(?:force-new-cluster|cluster-reset)|server \{flags\}/i,
      zh: /(?:添加|加上|使用) --(?:force-new-cluster|cluster-reset)|server \{flags\}/,
    },
    isAllowed: ({ provides }) => provides?.includes('a temporary setting'),
  },
  {
    name: 'stop a member',
    patterns: {
      en: /\bstops?\b|etcd\.yaml out|killall/i,
      zh: /停止|\bstop\b|etcd\.yaml 移出|killall/,
    },
    isRequired: stops,
  },
  {
    name: 'stop a service',
    patterns: {
      en: /systemctl stop|^Stop (?:\{name\}|the member)/,
      zh: /systemctl stop|^停止(?: \{name\}|该成员)/,
    },
    isAllowed: stops,
  },
  {
    name: 'start a member',
    patterns: {
      en: /\b(?:(?:re)?starts?|upgrade|return|install)\b/i,
      zh: /启动|重启|升级|回退|安装|\b(?:re)?start\b/,
    },
    isRequired: starts,
  },
  {
    name: 'start a service',
    patterns: {
      en: /systemctl (?:re)?start [^-]|^Start (?:\{name\}|the member)/,
      zh: /systemctl (?:re)?start [^-]|^启动(?: \{name\}|该成员)/,
    },
    isAllowed: starts,
  },
];

export function findDisagreements(text: string, language: Language, effects: Effects): string[] {
  const clauses = text
    .split(END_OF_CLAUSE[language])
    .filter((one) => !PROHIBITION[language].test(one));
  const instructions = clauses.map((clause) => clause.replace(DESCRIPTION[language], ''));
  return ACTIONS.flatMap(({ name, patterns, isAllowed = () => true, isRequired }) => {
    const matches = (clause: string): boolean => patterns[language].test(clause);
    const instruction = instructions.find(matches);
    if (instruction !== undefined && !isAllowed(effects))
      return `says to ${name}: "${instruction}"`;
    const isMissing = isRequired?.(effects) && !effects.isImplied && !clauses.some(matches);
    return isMissing ? `does not say to ${name}` : [];
  });
}
