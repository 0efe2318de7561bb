/**
 * The questionnaire behind “Which one fits me?”: recommends a store, with reasons and the choice that would change it.
 */
import type { ComparedSystem } from '#contract/store-comparison/topics.ts';

/** A recommendation: one of the stores, a Kubernetes Lease, or a database. */
export type Pick = ComparedSystem | 'lease' | 'database';

/** Maps each reason to the row (`topic/row`) that supports it. */
export const REASONS = {
  demanded: 'ecosystem/users',
  everyChange: 'watch/missed',
  takeover: 'locks/takeover',
  near: 'multi-dc/stretch',
  languages: 'locks/languages',
  gateway: 'api/protocol',
  oldValues: 'data-model/old-values',
  free: 'ecosystem/licence',
  observers: 'multi-dc/second',
  copied: 'multi-dc/second',
  builtIn: 'locks/where',
  java: 'ecosystem/clients',
  queue: 'locks/queue',
  cutOff: 'api/cut-off',
  anyServer: 'reads/cheaper',
  dns: 'discovery/find',
  health: 'discovery/health',
  apart: 'discovery/find',
  leased: 'discovery/register',
  http: 'api/protocol',
  files: 'api/files',
  command: 'locks/languages',
  lease: 'choosing/kubernetes',
  small: 'limits/total',
  noSql: 'choosing/misfits',
} as const;
export type Reason = keyof typeof REASONS;

/** The row that explains Consul's licence, which a recommendation of Consul always mentions. */
export const LICENCE_ROW = REASONS.free;

interface Effect {
  /** Decides the recommendation regardless of other choices, and skips the remaining questions. */
  settles?: Pick;
  /** Skips the remaining questions except the one about the licence. */
  leavesLicence?: true;
  points?: Partial<Record<ComparedSystem, number>>;
  why?: Partial<Record<Pick, Reason>>;
  /** Fallback reasons, used if the other choices give fewer than three. */
  besides?: Partial<Record<Pick, readonly Reason[]>>;
}

/** The score for a store that lacks a required feature. It outweighs all other choices combined. */
const RULED_OUT = -10;

/** The questions in order, with the decisive ones first. */
const EFFECTS = {
  needs: { no: {}, yes: { settles: 'zookeeper', why: { zookeeper: 'demanded' } } },
  job: {
    state: {
      besides: {
        etcd: ['builtIn', 'oldValues', 'queue'],
        zookeeper: ['cutOff', 'queue', 'anyServer'],
        consul: ['files', 'command'],
      },
    },
    services: {
      leavesLicence: true,
      points: { consul: 3 },
      besides: { consul: ['dns', 'health', 'apart'], etcd: ['leased', 'everyChange'] },
    },
    election: { settles: 'lease', why: { lease: 'lease' } },
    data: { settles: 'database', besides: { database: ['small', 'noSql'] } },
  },
  changes: {
    yes: {
      settles: 'etcd',
      points: { zookeeper: RULED_OUT, consul: RULED_OUT },
      why: { etcd: 'everyChange' },
    },
    no: {},
  },
  takeover: {
    yes: { points: { consul: RULED_OUT }, why: { etcd: 'takeover', zookeeper: 'takeover' } },
    no: {},
  },
  sites: {
    one: {},
    near: { points: { consul: RULED_OUT }, why: { etcd: 'near' } },
    far: {
      points: { zookeeper: 3, consul: RULED_OUT },
      why: { etcd: 'copied', zookeeper: 'observers' },
    },
    apart: { points: { consul: RULED_OUT }, why: { etcd: 'copied' } },
  },
  clients: {
    jvm: { points: { zookeeper: 1 }, why: { etcd: 'languages', zookeeper: 'java' } },
    http: {
      points: { consul: 3, etcd: 1, zookeeper: RULED_OUT },
      why: { consul: 'http', etcd: 'gateway' },
    },
    other: { points: { etcd: 1 }, why: { etcd: 'languages' } },
  },
  resale: {
    yes: { points: { consul: RULED_OUT }, why: { etcd: 'free', zookeeper: 'free' } },
    no: {},
  },
} as const satisfies Record<string, Record<string, Effect>>;

export type Question = keyof typeof EFFECTS;
/** A question and one of its choices, as named in the message keys: `job.state`. */
export type Option = {
  [Q in Question]: `${Q}.${Extract<keyof (typeof EFFECTS)[Q], string>}`;
}[Question];
export type Answers = Partial<Record<Question, Option>>;

export const QUESTIONS = Object.keys(EFFECTS) as Question[];

const REASONS_SHOWN = 3;
/** Initial scores. etcd wins a tie, because it is the simplest to operate. */
const INITIAL_POINTS: Record<ComparedSystem, number> = { etcd: 1, zookeeper: 0, consul: 0 };

export interface Advice {
  pick: Pick;
  /** Strongest reason first. */
  reasons: Reason[];
  /** Null if no other store is suitable. */
  runnerUp: ComparedSystem | null;
  /** One different choice that would change the recommendation. */
  change: { question: Question; option: Option; pick: Pick } | null;
}

export function optionsOf(question: Question): Option[] {
  return Object.keys(EFFECTS[question]).map((name) => `${question}.${name}` as Option);
}

/** Returns the questions up to and including the first one whose choice is decisive, and the licence if it matters. */
export function relevantQuestions(answers: Answers): Question[] {
  for (const [i, question] of QUESTIONS.entries()) {
    const { settles, leavesLicence } = effectOf(answers[question]);
    const asked = QUESTIONS.slice(0, i + 1);
    if (settles !== undefined) return asked;
    if (leavesLicence) return [...asked, 'resale'];
  }
  return QUESTIONS;
}

/** Returns the recommendation, or null until the use case is known. */
export function advise(answers: Answers): Advice | null {
  const judged = judge(answers);
  return judged === null ? null : { ...judged, change: changeOf(answers, judged.pick) };
}

function judge(answers: Answers): Omit<Advice, 'change'> | null {
  const effects = relevantQuestions(answers).map((question) => effectOf(answers[question]));
  const settled = effects.at(-1)?.settles;
  if (settled === undefined && answers.job === undefined) return null;
  const points = { ...INITIAL_POINTS };
  for (const effect of effects) {
    for (const system of systems) points[system] += effect.points?.[system] ?? 0;
  }
  const ranked = [...systems].sort((a, b) => points[b] - points[a]);
  const pick = settled ?? ranked[0] ?? 'etcd';
  const why = effects.flatMap((effect) => effect.why?.[pick] ?? []);
  const besides = effects.flatMap((effect) => effect.besides?.[pick] ?? []);
  const isOnlyOne = answers.needs === 'needs.yes' || pick === 'lease' || pick === 'database';
  return {
    pick,
    reasons: [...why, ...besides].slice(0, REASONS_SHOWN),
    runnerUp: isOnlyOne
      ? null
      : (ranked.find((system) => system !== pick && points[system] >= 0) ?? null),
  };
}

const systems = Object.keys(INITIAL_POINTS) as ComparedSystem[];

/** Searches from the last question, because the later choices are the most likely to be negotiable. */
function changeOf(answers: Answers, pick: Pick): Advice['change'] {
  const given = relevantQuestions(answers).filter((question) => answers[question] !== undefined);
  for (const question of given.reverse()) {
    for (const option of optionsOf(question)) {
      const other = judge({ ...answers, [question]: option })?.pick ?? pick;
      if (other !== pick) return { question, option, pick: other };
    }
  }
  return null;
}

function effectOf(option: Option | undefined): Effect {
  if (option === undefined) return {};
  const [question = '', name = ''] = option.split('.');
  const effects: Record<string, Record<string, Effect>> = EFFECTS;
  return effects[question]?.[name] ?? {};
}
