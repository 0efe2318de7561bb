// @module-tag integration
/** Checks the order of the steps for arbitrary combinations of findings, including ones that rules would not report. */
import { expect, test } from 'vitest';
import { deploymentOf } from '#common/diagnosis/deployments.ts';
import { CHECK_IDS, type CheckId, type Detection } from '#contract/diagnosis/findings.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import { inChinese } from '#messages/index.ts';
import {
  arbitraryCase,
  Dice,
  detection,
  OF_CLUSTER,
  soundMember,
} from '../testing/arbitrary-cases.ts';
import { planFor } from './plan.ts';
import type { Situation } from './situation.ts';

const SEEDS = 1_000;

const CHECKS = ['verify', 'examine-again', 'confirm-working'];

const isEvidence = ({ id }: Step) => id.startsWith('save-') || id === 'set-aside';
const changes = ({ command, warning }: Step) => command?.access === 'write' || warning !== null;

/** Returns the invariants that a plan breaks. It simulates the steps, without the planner's own projection. */
function violations(situation: Situation, findings: readonly Detection[]): string[] {
  const plan = planFor(situation, findings);
  const { steps } = plan;
  const broken: string[] = [];
  const has = (...ids: CheckId[]) => findings.some(({ id }) => ids.includes(id));
  const voters = new Set(situation.members.flatMap((one) => (one.isLearner ? [] : one.name)));
  const working = new Set(situation.members.flatMap((one) => (one.isWorking ? one.name : [])));
  const keepsQuorum = (without: string) =>
    2 * [...voters].filter((name) => name !== without && working.has(name)).length > voters.size;
  const isSplit = has('split-brain', 'mixed-clusters');
  let isDataSettled = !has('diverged', 'auth-diverged');
  let isCorrupt = situation.hasCorruptAlarm;
  for (const [i, step] of steps.entries()) {
    const { id, members, command } = step;
    const before = steps.slice(0, i);
    const require = (holds: boolean, what: string) => holds || broken.push(`${id}: ${what}`);
    const isSaved = before.some(isEvidence) || id === 'recover-local';
    require(step.loses === null || isSaved, 'loses data before evidence is saved');
    require((step.warning !== null) === Boolean(step.loses ?? step.interrupts), 'lacks a warning');
    require(!/[{}]|undefined/.test(step.text.text + inChinese(step.text.ref)), 'has a gap');
    require(!command?.args.includes('--force'), 'bypasses a guard');
    const prompts = /^(storage reclaim|members remove)/.test(command?.args.join(' ') ?? '');
    require(prompts === (command?.args.includes('--yes') ?? false), 'cannot run in a script');
    const isManaged = deploymentOf(situation.deployment).managesMembers;
    const isJoining = /members (add|promote)/.test(`${step.text.text} ${command?.args.join(' ')}`);
    require(!isManaged || !isJoining, 'adds a member that the deployment manages');
    const isUndone = steps[i + 1]?.id === 'end-forced-start';
    require(id !== 'force-new-cluster' || isUndone, 'leaves a temporary setting');
    const isStarted =
      /^(start-(member|empty)|restart-stalled|upgrade|raise-quota|auto-compact)$/.test(id);
    const isForced = (name: string) =>
      findings.some((one) => one.id === 'forced-start' && one.member === name) &&
      !before.some((one) => /force/.test(one.id) && one.members.includes(name));
    require(!isStarted || !members.some(isForced), 'starts a member with --force-new-cluster');
    if (step.isFallback) {
      require(command === null && step.text.text.startsWith('Only '), 'is not conditional');
      continue;
    }
    if (isSplit) {
      const isAside = before.some((one) => one.id === 'set-aside');
      require(id !== 'reconnect' || isAside, 'reconnects two sides');
      require(command?.access !== 'write' || isAside, 'writes to a split cluster');
      continue;
    }
    require(command?.access !== 'write' || situation.hasQuorum, 'needs a quorum');
    if (id === 'confirm-working') for (const name of members) working.add(name);
    if (id === 'remove-member') {
      const [name = ''] = members;
      const isUnstarted = situation.members.find((one) => one.name === name)?.isUnstarted;
      require(isUnstarted || isDataSettled || isSaved, 'removes data that is not saved');
      voters.delete(name);
      working.delete(name);
      require(keepsQuorum(''), 'loses the quorum');
      if (step.findings.some((one) => one.endsWith('diverged'))) isDataSettled = true;
    } else if (step.interrupts === 'member') {
      const stopping = members.filter((name) => working.has(name) && voters.has(name));
      require(stopping.every(keepsQuorum), 'stops writes without saying so');
    } else if (step.interrupts === 'cluster' && step.loses !== 'writes' && id !== 'move-leader') {
      // Since 3.7, stale members count towards the quorum, so any restart can lose it.
      const doStaleVote =
        id === 'prepare-removal' &&
        situation.members.some(({ state }) => state?.version === '3.7.4');
      require(voters.size < 3 || doStaleVote, 'stops writes although that can be avoided');
    }
    if (
      id === 'promote-member' ||
      id === (isManaged ? 'start-empty' : situation.isLocal && 'add-member')
    ) {
      const isLearner = (name: string) =>
        isManaged && situation.members.some((one) => one.name === name && one.isLearner);
      for (const name of members) isLearner(name) || (voters.add(name) && working.add(name));
    }
    if (id === 'await-promotion') for (const name of members) voters.add(name) && working.add(name);
    if (id === 'disarm-corrupt') {
      require(isDataSettled || situation.difference === null, 'allows writes to diverged data');
      [isCorrupt, isDataSettled] = [false, true];
    }
    if (/^(reclaim|compact|defragment(-learner)?|disarm-nospace|add-member|upgrade)$/.test(id)) {
      const isAlarmOnly = situation.difference === null && !has('auth-diverged');
      require(!isCorrupt && (isDataSettled || isAlarmOnly), 'comes before the data is repaired');
    }
  }
  for (const { id, nextStep } of plan.findings) {
    const index = steps.findIndex(({ text }) => nextStep.advice.text.startsWith(text.text));
    const step = steps[index];
    if (step === undefined || (index > 0 && changes(step))) broken.push(`${id}: skips a step`);
  }
  return broken;
}

test('saves evidence first, keeps the quorum, and announces every outage and loss', () => {
  const failures = Array.from({ length: SEEDS }, (_, seed) => {
    const { situation, findings } = arbitraryCase(seed);
    return violations(situation, findings).map((violation) => `seed ${seed}, ${violation}`);
  });
  expect(failures.flat().slice(0, 10)).toEqual([]);
});

test.each(CHECK_IDS)('has a step of its own for %s', (id) => {
  const members = [0, 1, 2].map((i) => ({ ...soundMember(i, new Dice(1)), isLearner: false }));
  const situation = {
    ...arbitraryCase(0).situation,
    members,
    isLocal: false,
    deployment: null,
    hasQuorum: true,
    hasNoSpaceAlarm: id === 'quota',
  };
  const { steps } = planFor(situation, [detection(id, OF_CLUSTER.includes(id) ? null : 'm1')]);
  expect(steps.filter((step) => !CHECKS.includes(step.id))).not.toEqual([]);
});
