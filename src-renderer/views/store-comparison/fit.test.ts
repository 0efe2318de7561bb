import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { ComparedSystem, ComparisonTopic } from '#contract/store-comparison/topics.ts';
import {
  type Answers,
  advise,
  type Option,
  optionsOf,
  QUESTIONS,
  REASONS,
  type Reason,
  relevantQuestions,
} from './fit.ts';

/** Parses answers such as `job.state changes.no`. */
function answered(options: string): Answers {
  return Object.fromEntries(options.split(' ').map((option) => [option.split('.')[0], option]));
}

const STATE = 'needs.no job.state';
const SOFT = `${STATE} changes.no takeover.no`;

/** Returns every path through the questions, including partial paths. */
function pathsFrom(answers: Answers): Answers[] {
  const next = relevantQuestions(answers).find((question) => answers[question] === undefined);
  if (next === undefined) return [answers];
  const further = optionsOf(next).flatMap((option) => pathsFrom({ ...answers, [next]: option }));
  return [answers, ...further];
}
const paths = pathsFrom({});

/** The answers that each reason applies to. */
const SPEAKS_TO: Record<Reason, Option[]> = {
  demanded: ['needs.yes'],
  everyChange: ['changes.yes', 'job.services'],
  leased: ['job.services'],
  takeover: ['takeover.yes'],
  near: ['sites.near'],
  languages: ['clients.jvm', 'clients.other'],
  gateway: ['clients.http'],
  oldValues: ['job.state'],
  free: ['resale.yes'],
  observers: ['sites.far'],
  copied: ['sites.far', 'sites.apart'],
  builtIn: ['job.state'],
  java: ['clients.jvm'],
  queue: ['job.state'],
  cutOff: ['job.state'],
  anyServer: ['job.state'],
  dns: ['job.services'],
  health: ['job.services'],
  apart: ['job.services'],
  http: ['clients.http'],
  files: ['job.state'],
  command: ['job.state'],
  lease: ['job.election'],
  small: ['job.data'],
  noSql: ['job.data'],
};

/** A choice, the store that it rules out, the row that shows why, and a phrase from that row. */
const AGAINST: [Option, ComparedSystem, string, string][] = [
  ['job.data', 'etcd', 'choosing/misfits', 'SQL'],
  ['changes.yes', 'zookeeper', 'choosing/misfits', 'every change has to be seen'],
  ['changes.yes', 'consul', 'choosing/misfits', 'or a reliable stream of changes'],
  ['takeover.yes', 'consul', 'locks/takeover', 'After up to 35 s'],
  ['sites.near', 'consul', 'multi-dc/stretch', 'Not intended'],
  ['sites.far', 'consul', 'multi-dc/data', 'No, each datacenter has its own KV store'],
  ['sites.apart', 'consul', 'multi-dc/data', 'No, each datacenter has its own KV store'],
  ['clients.http', 'zookeeper', 'api/protocol', 'A custom protocol'],
  ['resale.yes', 'consul', 'ecosystem/licence', 'no competing paid product'],
];

const folder = join(import.meta.dirname, '../../../resources/store-comparison');
const rows = new Map<string, ComparisonTopic['rows'][number]>(
  readdirSync(folder)
    .filter((name) => /^\d/.test(name))
    .map((name): ComparisonTopic => JSON.parse(readFileSync(join(folder, name), 'utf8')))
    .flatMap(({ id, rows }) => rows.map((row) => [`${id}/${row.id}`, row] as const)),
);

describe('advise', () => {
  it.each([
    ['needs.yes', 'zookeeper', null, 'demanded', undefined],
    ['needs.no job.services', 'consul', 'etcd', 'dns', 'job.state'],
    ['needs.no job.services resale.yes', 'etcd', 'zookeeper', 'free', 'resale.no'],
    ['needs.no job.election', 'lease', null, 'lease', 'job.state'],
    ['needs.no job.data', 'database', null, 'small', 'job.state'],
    [`${STATE} changes.yes`, 'etcd', null, 'everyChange', 'job.services'],
    [`${SOFT} sites.one clients.other`, 'etcd', 'zookeeper', 'languages', 'clients.http'],
    [`${SOFT} sites.one clients.http`, 'consul', 'etcd', 'http', 'clients.jvm'],
    [`${SOFT} sites.one clients.http resale.yes`, 'etcd', null, 'gateway', 'resale.no'],
    [`${SOFT} sites.far clients.jvm`, 'zookeeper', 'etcd', 'observers', 'clients.http'],
    [`${SOFT} sites.near clients.jvm`, 'etcd', 'zookeeper', 'near', 'sites.far'],
    [`${SOFT} sites.far clients.http`, 'etcd', null, 'copied', 'clients.jvm'],
    [`${SOFT} sites.apart clients.other`, 'etcd', 'zookeeper', 'copied', 'sites.far'],
    [`${STATE} changes.no takeover.yes sites.apart`, 'etcd', 'zookeeper', 'takeover', 'sites.far'],
  ])('for %s recommends %s, with the runner-up %s', (options, pick, runnerUp, reason, change) => {
    const found = advise(answered(options));
    expect(found).toMatchObject({ pick, runnerUp });
    expect(found?.reasons[0]).toBe(reason);
    expect(found?.change?.option).toBe(change);
  });

  it('gives no recommendation before the use case is known', () => {
    expect([advise({}), advise({ needs: 'needs.no' })]).toEqual([null, null]);
  });

  it('skips the remaining questions once a choice decides the result', () => {
    expect(relevantQuestions({})).toEqual(QUESTIONS);
    expect(relevantQuestions({ job: 'job.services' })).toEqual(['needs', 'job', 'resale']);
    expect(relevantQuestions({ needs: 'needs.yes', job: 'job.state' })).toEqual(['needs']);
    expect(relevantQuestions(answered(`${STATE} changes.yes`))).toEqual([
      'needs',
      'job',
      'changes',
    ]);
  });

  it('gives only reasons that match the choices, and three when it recommends a store', () => {
    expect(
      paths.filter((answers) => relevantQuestions(answers).every((one) => answers[one])),
    ).toHaveLength(54);
    const wrong = paths.filter((answers) => {
      const { pick, reasons = [] } = advise(answers) ?? {};
      const given = Object.values(answers);
      const isChosen = answers.job !== undefined && pick !== 'lease' && pick !== 'database';
      return (
        reasons.some((reason) => !SPEAKS_TO[reason].some((option) => given.includes(option))) ||
        new Set(reasons).size !== reasons.length ||
        (isChosen && reasons.length !== 3)
      );
    });
    expect(wrong).toEqual([]);
  });

  it('never picks a store or runner-up that the comparison table rules out', () => {
    for (const [option, system, key, words] of AGAINST) {
      expect(rows.get(key)?.[system].en, key).toContain(words);
      const wrong = paths.filter((answers) => {
        const { pick, runnerUp } = advise(answers) ?? {};
        return Object.values(answers).includes(option) && [pick, runnerUp].includes(system);
      });
      expect(wrong, `${option}: ${system}`).toEqual([]);
    }
  });

  it('suggests only changes that lead to a different recommendation', () => {
    const wrong = paths.filter((answers) => {
      const { pick, runnerUp, change } = advise(answers) ?? {};
      const changed = change && advise({ ...answers, [change.question]: change.option });
      return (
        pick !== undefined &&
        (pick === runnerUp || change?.pick === pick || changed?.pick !== change?.pick)
      );
    });
    expect(wrong).toEqual([]);
  });

  it('links each reason to an existing row', () => {
    expect(Object.values(REASONS).filter((key) => !rows.has(key))).toEqual([]);
  });
});
