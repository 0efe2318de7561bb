// @module-tag integration
/** Runs the plans of a log and of a diagnosis like programs, on the effects that their sentences declare. */
import { describe, expect, test } from 'vitest';
import type { MessageRef } from '#base/message.ts';
import { type Situation as LogSituation, planFor as planForLog } from '#common/startup/plan.ts';
import { REASONS } from '#common/startup/rules/reasons.ts';
import { DEPLOYMENT_IDS, type DeploymentId } from '#contract/diagnosis/deployments.ts';
import { CHECK_IDS } from '#contract/diagnosis/findings.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import { CAUSE_IDS, type CauseId } from '#contract/startup/verdict.ts';
import { findPath } from '../rules/upgrade-path.ts';
import { arbitraryCase, Dice, detection } from '../testing/arbitrary-cases.ts';
import { EFFECTS, type Fact } from '../testing/effects.ts';
import { planFor } from './plan.ts';
import type { Situation } from './situation.ts';
import { planUpgrade } from './upgrade.ts';

type Case = ReturnType<typeof arbitraryCase>;
type Place = DeploymentId | 'local';

const PLACES: readonly Place[] = [...DEPLOYMENT_IDS, 'local'];
const CASES = Array.from({ length: 500 }, (_, seed) => arbitraryCase(seed)).map((one, seed) =>
  seed % 20 === 0 ? onDatabase(one) : one,
);
const AT_START: readonly Fact[] = ['the log', 'the data folder', 'the history', 'the StatefulSet'];
const LAST_RESORT = ['last-resort', 'end-forced-start', 'rejoin-others'];
/** After these, the only member has no usable database, so a backup is its newest data. */
const LOSES_DATABASE = /^(database-(damaged|missing)|data-(lost|inconsistent))$/;

/** One way through a plan, and the state that the incident has left. */
interface Path {
  title: string;
  steps: Step[];
  facts: Fact[];
}

function when(holds: boolean, ...facts: Fact[]): Fact[] {
  return holds ? facts : [];
}

/** Nodes on an SQL database have no members to repair, but they have a history. */
function onDatabase({ situation }: Case): Case {
  return {
    situation: { ...situation, isOnDatabase: true, hasQuorum: true, hasNoSpaceAlarm: false },
    findings: [detection('no-database', null), detection('no-compaction', null)],
  };
}

function placed(place: Place): Pick<Situation, 'isLocal' | 'deployment'> {
  return { isLocal: place === 'local', deployment: place === 'local' ? null : place };
}

function casesOf(place: Place): Case[] {
  return CASES.filter(({ situation }) => situation.isLocal === (place === 'local')).map(
    ({ situation, findings }) => ({ situation: { ...situation, ...placed(place) }, findings }),
  );
}

function listSentences({ id, params = {} }: MessageRef): string[] {
  if (id !== 'plan.sentences') return [id];
  return Object.values(params).flatMap((part) => listSentences(part as MessageRef));
}

function findViolations({ steps, facts }: Path, hasAuth: boolean): string[] {
  const state = new Set([...AT_START, ...facts]);
  const saved = new Set<Fact>();
  const has = (fact: Fact): boolean =>
    fact === 'a login' ? !hasAuth || state.has('a quorum') : state.has(fact) || saved.has(fact);
  const violations: string[] = [];
  const check = (at: string, needs: readonly Fact[], forbids: readonly Fact[]): void => {
    for (const fact of needs) if (!has(fact)) violations.push(`${at} lacks ${fact}`);
    for (const fact of forbids) if (has(fact)) violations.push(`${at} meets ${fact}`);
  };
  for (const step of steps) {
    if (step.command?.access === 'write') check(step.id, ['a quorum', 'a login'], []);
    const hadHistory = state.has('the history');
    for (const sentence of listSentences(step.text.ref)) {
      const at = `${step.id} (${sentence})`;
      const { needs = [], forbids = [], saves = [], ...changes } = EFFECTS[sentence] ?? {};
      const { destroys = [], removes = [], provides = [] } = changes;
      check(at, [...needs, ...saves], forbids);
      for (const fact of saves) saved.add(fact);
      for (const fact of destroys) if (!saved.has(fact)) violations.push(`${at} destroys ${fact}`);
      for (const fact of [...destroys, ...removes]) state.delete(fact);
      for (const fact of provides) state.add(fact);
    }
    if (hadHistory && state.has('the history') === (step.loses === 'history')) {
      violations.push(`${step.id} has the wrong warning about the history`);
    }
  }
  const isComplete = steps.at(-1)?.id === 'verify';
  const needs = when(isComplete, 'a running member', 'the StatefulSet');
  check('the end', needs, ['a temporary setting', 'an unfinished restore']);
  return violations;
}

/** Follows the jumps that the steps describe: past the replacement for a single member, or to the last resort. */
function listBranches(cause: CauseId, steps: Step[]): Omit<Path, 'title'>[] {
  const indexOf = (id: string): number => steps.findIndex((step) => step.id === id);
  const [restore, lastResort] = [indexOf('restore-backup'), indexOf('last-resort')];
  const ofCluster = steps.filter(({ id }) => id !== 'restore-backup');
  const branches: Omit<Path, 'title'>[] = [];
  if (restore !== -1) {
    const facts = when(LOSES_DATABASE.test(cause), 'a verified snapshot');
    branches.push({ steps: [...steps.slice(0, restore + 1), ...steps.slice(-1)], facts });
    if (!steps[restore]?.isFallback) return branches;
  }
  if (lastResort !== -1) {
    const skipped = steps.slice(indexOf('find-quorum') + 1, lastResort);
    branches.push({ steps: ofCluster.filter((step) => !skipped.includes(step)), facts: [] });
  }
  // A log shows no quorum, so a plan can rely on one only after it has checked.
  const facts = when(indexOf('find-quorum') !== -1, 'a quorum');
  return [
    ...branches,
    { steps: ofCluster.filter(({ isFallback }) => !isFallback), facts },
    { steps: ofCluster.filter(({ id }) => !LAST_RESORT.includes(id)), facts },
  ];
}

function* pathsOfLogs(place: Place): Generator<Path> {
  for (const cause of CAUSE_IDS) {
    const reasons = (REASONS[cause] ?? [])
      .map(([reason]) => reason)
      .filter((reason) => `startupReason.fix.${reason}` in EFFECTS);
    for (const reason of [null, ...reasons]) {
      for (const membership of ['single', 'cluster', 'unknown'] as const) {
        for (const outcome of ['failed', 'serving', 'unknown'] as const) {
          yield* pathsOfLog(cause, { member: 'a', membership, outcome, reason, ...placed(place) });
        }
      }
    }
  }
}

function* pathsOfLog(cause: CauseId, situation: LogSituation): Generator<Path> {
  const { membership, outcome, reason, deployment } = situation;
  const title = `${reason ?? cause}, ${membership}, ${outcome}`;
  const left = [
    ...when(outcome !== 'failed', 'a running member'),
    ...when(cause === 'restore-failed', 'a rejected file', 'an unfinished restore'),
    ...when(deployment === 'bitnami', 'an automatic restore'),
  ];
  for (const { steps, facts } of listBranches(cause, planForLog(cause, situation))) {
    yield { title, steps, facts: [...left, ...facts] };
  }
}

function* pathsOfDiagnoses(place: Place): Generator<Path> {
  for (const { situation, findings } of casesOf(place)) {
    const { steps } = planFor(situation, findings);
    const title = findings.map(({ id }) => id).join(', ');
    // Each side of a split brain has a leader.
    const hasQuorum = situation.hasQuorum || findings.some(({ id }) => id === 'split-brain');
    const facts: Fact[] = [
      'a running member',
      ...when(hasQuorum, 'a quorum'),
      ...when(!hasQuorum && place === 'bitnami', 'an automatic restore'),
    ];
    yield { title, steps, facts };
    yield { title, steps: steps.filter(({ isFallback }) => !isFallback), facts };
  }
}

function* pathsOfUpgrades(place: Place): Generator<Path> {
  const dice = new Dice(1);
  const judge = (result = dice.pick(['yes', 'yes', 'yes', 'no', 'unknown'] as const)) => [
    { member: 'm0', result },
  ];
  for (const { situation } of casesOf(place)) {
    const { upgrade } = findPath(situation);
    if (upgrade === undefined) continue;
    const health = situation.hasQuorum ? judge() : judge('no');
    const judgements = {
      health,
      path: judge(),
      members: judge(),
      learners: judge(),
      flags: judge(),
      'v2-data': judge(),
    };
    const stale = dice.oneIn(2) ? [{ id: 'a', name: 'old', isLearner: false }] : [];
    const checked = { upgrade, judgements, stale, needsDownload: false };
    const steps = planUpgrade(situation, checked);
    const facts: Fact[] = ['a running member', ...when(situation.hasQuorum, 'a quorum')];
    yield { title: `the upgrade to ${upgrade.to}`, steps, facts };
  }
}

const PATHS = new Map(
  PLACES.map((place) => [
    place,
    [...pathsOfLogs(place), ...pathsOfDiagnoses(place), ...pathsOfUpgrades(place)],
  ]),
);

describe.each([...PATHS])('every plan for %s', (_place, paths) => {
  test.each([false, true])('can be followed to its end (authentication: %s)', (hasAuth) => {
    const examples = paths.flatMap((path) =>
      findViolations(path, hasAuth).map((violation) => [violation, path.title]),
    );
    expect(Object.fromEntries(examples)).toEqual({});
  });
});

test('walks a plan for every finding', () => {
  const walked = CASES.flatMap(({ findings }) => findings.map(({ id }) => id));
  expect(new Set(walked)).toEqual(new Set(CHECK_IDS));
});

test('reaches every sentence that has an effect', () => {
  const steps = [...PATHS.values()].flat().flatMap((path) => path.steps);
  const reached = new Set(steps.flatMap(({ text }) => listSentences(text.ref)));
  expect(Object.keys(EFFECTS).filter((id) => !reached.has(id))).toEqual([]);
});
