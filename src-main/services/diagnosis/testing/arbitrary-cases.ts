/** Generates seeded combinations of findings, including ones that the rules would not report. */
import { phrase } from '#common/diagnosis/step.ts';
import { DEPLOYMENT_IDS } from '#contract/diagnosis/deployments.ts';
import type { Facts } from '#contract/diagnosis/facts.ts';
import { CHECK_IDS, type CheckId, type Detection } from '#contract/diagnosis/findings.ts';
import { planMessage } from '#messages/plan.ts';
import type { Member, MemberSizes, Situation } from '../plan/situation.ts';

const NOT_WORKING: readonly CheckId[] = [
  ...(['member-down', 'member-stalled', 'member-isolated'] as const),
  ...(['member-unstarted', 'member-foreign'] as const),
];
export const OF_CLUSTER: readonly CheckId[] = [
  ...(['no-quorum', 'split-brain', 'mixed-clusters', 'stale-endpoint'] as const),
  ...(['leader-flapping', 'lease-leak', 'no-compaction', 'version-skew', 'even-voters'] as const),
];
/** The releases that the members of one cluster run. */
const VERSIONS = [
  ['3.7.4'],
  ['3.6.4', '3.6.17'],
  ['3.5.21', '3.6.4'],
  ['3.4.23', '3.5.37'],
  ['3.4.23', '3.6.4'],
];
const DOWN_CAUSES = ['refused', 'refused', 'silent', 'waiting', 'onlyForApp'] as const;
const STALL_CAUSES = ['unknown', 'unknown', 'network', 'snapshot', 'defragmentation'] as const;

export class Dice {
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

export function detection(id: CheckId, member: string | null, facts?: Facts): Detection {
  const text = phrase(planMessage('verify'));
  const evidence = { measured: 1, threshold: 0, unit: 'count', summary: text } as const;
  const texts = { title: text, consequence: text, evidence };
  return { id, severity: 'warning', member, ...texts, symptoms: [], ...(facts && { facts }) };
}

export function soundMember(i: number, dice: Dice): Member {
  const dbSizeBytes = dice.pick([10, 90]);
  const sizes = { dbSizeBytes, dbSizeInUseBytes: dice.pick([5, dbSizeBytes]) };
  return {
    name: `m${i}`,
    id: `${i}`,
    isLearner: i > 0 && dice.oneIn(10),
    isUnstarted: false,
    isWorking: true,
    isAlarmed: false,
    hasFailedDefragmentation: false,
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
  if (id === 'member-down') return { kind: 'down', cause: dice.pick(DOWN_CAUSES), url: '' };
  if (id === 'member-stalled') return { kind: 'stall', cause: dice.pick(STALL_CAUSES) };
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

function quorumFacts(dice: Dice): Facts {
  const addresses = dice.oneIn(2) ? [{ url: 'n:1', member: null, state: 'refused' as const }] : [];
  return { kind: 'quorum', addresses, isConfirmed: !dice.oneIn(5) };
}

const REWRITTEN_KEY: Situation['growth'] = {
  writer: { writtenKeys: '/status', rate: '20 KiB', isRewriting: true },
  download: null,
};

const FULL_OF_VALUES: Situation['growth'] = { writer: null, download: null, isReclaimFutile: true };

export function arbitraryCase(seed: number): { situation: Situation; findings: Detection[] } {
  const dice = new Dice(seed);
  const members = Array.from({ length: dice.pick([1, 2, 3, 3, 3, 4, 5, 5]) }, (_, i) =>
    soundMember(i, dice),
  );
  const names = members.map(({ name }) => name);
  const ids = new Set(Array.from({ length: 1 + dice.below(5) }, () => dice.pick(CHECK_IDS)));
  // These have the most branches.
  for (const id of ['diverged', 'quota', 'member-down'] as const) if (dice.oneIn(4)) ids.add(id);
  const findings: Detection[] = [];
  for (const id of ids) {
    const member = dice.pick(members);
    if (id === 'no-quorum' || (NOT_WORKING.includes(id) && !member.isWorking)) continue;
    if (NOT_WORKING.includes(id)) member.isWorking = false;
    if (id === 'member-down' || id === 'member-foreign') member.reach = 'silent';
    if (id === 'member-unstarted') Object.assign(member, { isUnstarted: true, reach: 'unseen' });
    const isShared = OF_CLUSTER.includes(id) || (id === 'certificate-expiry' && dice.oneIn(2));
    findings.push(detection(id, isShared ? null : member.name, factsFor(id, names, dice)));
  }
  const voters = members.filter(({ isLearner }) => !isLearner);
  const hasQuorum = 2 * voters.filter(({ isWorking }) => isWorking).length > voters.length;
  if (!hasQuorum) findings.unshift(detection('no-quorum', null, quorumFacts(dice)));
  const differing = findings.find(({ id }) => id === 'diverged')?.member ?? undefined;
  const source = differing && dice.pick(['minority', 'minority', 'tie', 'alarm', 'stale'] as const);
  const minority = source === 'minority' ? [differing as string] : [];
  const isLocal = dice.oneIn(5);
  for (const member of isLocal ? members : []) {
    member.process =
      member.reach === 'silent' ? dice.pick(['stopped', 'crashed', 'paused'] as const) : 'running';
  }
  const situation: Situation = {
    isLocal,
    isOnDatabase: false,
    growth: seed % 3 === 0 ? FULL_OF_VALUES : [undefined, REWRITTEN_KEY][seed % 2],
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
  const versions = dice.pick(VERSIONS);
  const downgrade = dice.oneIn(8) && { downgradeTarget: versions[0] as string };
  const isQuotaKnown = !dice.oneIn(3);
  for (const member of members) {
    const state = { ...(member.state as MemberSizes), version: dice.pick(versions), ...downgrade };
    if (!isQuotaKnown && dice.oneIn(2)) state.quotaBytes = null;
    member.state = member.reach !== 'answers' && dice.oneIn(2) ? null : state;
  }
  if (dice.oneIn(4)) dice.pick(members).hasFailedDefragmentation = true;
  return { situation, findings };
}
