/** Checks the order of the steps for arbitrary combinations of findings, including ones that rules would not report. */
import { expect, test } from 'vitest';
import { deploymentOf } from '#common/diagnosis/deployments.ts';
import { phrase } from '#common/diagnosis/step.ts';
import { DEPLOYMENT_IDS } from '#contract/diagnosis/deployments.ts';
import type { Facts } from '#contract/diagnosis/facts.ts';
import { CHECK_IDS, type CheckId, type Detection } from '#contract/diagnosis/findings.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import { inChinese } from '#messages/index.ts';
import { planMessage } from '#messages/plan.ts';
import { planFor } from './plan.ts';
import type { Member, Situation } from './situation.ts';

const SEEDS = 1_000;

const NOT_WORKING: readonly CheckId[] = [
  ...(['member-down', 'member-stalled', 'member-isolated'] as const),
  ...(['member-unstarted', 'member-foreign'] as const),
];
const OF_CLUSTER: readonly CheckId[] = [
  ...(['no-quorum', 'split-brain', 'mixed-clusters', 'stale-endpoint'] as const),
  ...(['leader-flapping', 'lease-leak', 'no-compaction', 'version-skew', 'even-voters'] as const),
];
const CHECKS = ['verify', 'examine-again', 'confirm-working'];

class Dice {
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  below(n: number): number {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor(
      (Math.imul(this.#state ^ (this.#state >>> 15), 0x2c1b3c6d) >>> 0) / (2 ** 32 / n),
    );
  }

  oneIn(n: number): boolean {
    return this.below(n) === 0;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }
}

function detection(id: CheckId, member: string | null, facts?: Facts): Detection {
  const text = phrase(planMessage('verify'));
  const evidence = { measured: 1, threshold: 0, unit: 'count', summary: text } as const;
  const texts = { title: text, consequence: text, evidence };
  return { id, severity: 'warning', member, ...texts, symptoms: [], ...(facts && { facts }) };
}

function soundMember(i: number, dice: Dice): Member {
  const dbSizeBytes = dice.pick([10, 90]);
  const sizes = { dbSizeBytes, dbSizeInUseBytes: dice.pick([5, dbSizeBytes]) };
  return {
    name: `m${i}`,
    id: `${i}`,
    isLearner: i > 0 && dice.oneIn(10),
    isUnstarted: false,
    isWorking: true,
    isAlarmed: false,
    cutFrom: [],
    reach: 'answers',
    process: null,
    peerUrls: [`http://m${i}:2380`],
    state: { ...sizes, quotaBytes: dice.pick([100, 100, 200]), version: '3.7.4' },
  };
}

function factsFor(id: CheckId, names: readonly string[], dice: Dice): Facts | undefined {
  if (id === 'no-compaction') return { kind: 'history', revision: 1, isConfirmed: dice.oneIn(2) };
  if (id === 'peer-url') return { kind: 'peerUrl', urls: ['http://n:1'], isCertain: dice.oneIn(2) };
  if (id !== 'split-brain' || names.length < 2) return undefined;
  const size = Math.ceil(names.length / 2);
  const sides = [names.slice(0, size), names.slice(size)].map((members) => {
    return {
      members,
      urls: [],
      leader: members[0] ?? '',
      revision: 1,
      voters: names.length,
      listed: [...names],
    };
  });
  return { kind: 'sides', sides };
}

function arbitraryCase(seed: number): { situation: Situation; findings: Detection[] } {
  const dice = new Dice(seed);
  const members = Array.from({ length: dice.pick([1, 2, 3, 3, 3, 4, 5, 5]) }, (_, i) =>
    soundMember(i, dice),
  );
  const names = members.map(({ name }) => name);
  const ids = new Set(Array.from({ length: 1 + dice.below(5) }, () => dice.pick(CHECK_IDS)));
  if (dice.oneIn(4)) ids.add('diverged');
  const findings: Detection[] = [];
  for (const id of ids) {
    const member = dice.pick(members);
    if (id === 'no-quorum' || (NOT_WORKING.includes(id) && !member.isWorking)) continue;
    if (NOT_WORKING.includes(id)) member.isWorking = false;
    if (id === 'member-down' || id === 'member-foreign') member.reach = 'silent';
    if (id === 'member-unstarted') Object.assign(member, { isUnstarted: true, reach: 'unseen' });
    findings.push(
      detection(id, OF_CLUSTER.includes(id) ? null : member.name, factsFor(id, names, dice)),
    );
  }
  const voters = members.filter(({ isLearner }) => !isLearner);
  const hasQuorum = 2 * voters.filter(({ isWorking }) => isWorking).length > voters.length;
  if (!hasQuorum) findings.unshift(detection('no-quorum', null));
  const differing = findings.find(({ id }) => id === 'diverged')?.member ?? undefined;
  const source = differing && dice.pick(['minority', 'minority', 'tie', 'alarm', 'stale'] as const);
  const minority = source === 'minority' ? [differing as string] : [];
  const isLocal = dice.oneIn(5);
  for (const member of isLocal ? members : []) {
    member.process =
      member.reach === 'silent' ? dice.pick(['stopped', 'crashed'] as const) : 'running';
  }
  const situation: Situation = {
    isLocal,
    isOnDatabase: false,
    hasMemberList: true,
    leader: hasQuorum ? dice.pick(voters.filter(({ isWorking }) => isWorking)).name : null,
    deployment: isLocal ? null : dice.pick([null, ...DEPLOYMENT_IDS]),
    hasQuorum,
    members,
    hasCorruptAlarm: source === 'alarm' || source === 'stale' || (!!source && dice.oneIn(2)),
    hasNoSpaceAlarm: ids.has('quota') && dice.oneIn(2),
    equalMembers: source === 'stale' ? names : [],
    difference: source === 'minority' || source === 'tie' ? { minority, compared: names } : null,
  };
  return { situation, findings };
}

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
    require(!command?.args.some((word) => /^--(force|yes)$/.test(word)), 'bypasses a guard');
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
      require(voters.size < 3, 'stops writes although that can be avoided');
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
