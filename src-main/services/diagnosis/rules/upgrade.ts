/** Decides for each member whether something blocks the upgrade to the next minor version. It is pure. */
import { Message } from '#base/message.ts';
import { joinMessages, toMessage } from '#common/diagnosis/step.ts';
import { type Detection, isProblem, type Phrase } from '#contract/diagnosis/findings.ts';
import type { UpgradeCheck, UpgradeResult } from '#contract/diagnosis/upgrade.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { upgradeMessage } from '#messages/upgrade.ts';
import { appliesTo, type Upgrade } from '#remote/etcd-facts.ts';
import { notExamined } from './members.ts';
import type { ListedMember, MemberObservations, Observations } from './observations.ts';
import { isWorking } from './progress.ts';
import { makesRestartUnsafe, type SafetyGap } from './restart-safety.ts';
import type { UpgradePath } from './upgrade-path.ts';

export type Row = Pick<ListedMember, 'id' | 'name' | 'isLearner'>;

/** How a member's database differs from the cluster's membership. */
export interface RowDifference {
  stale: Row[];
  missing: Row[];
  learners: Row[];
}

export interface UpgradeEvidence {
  /** Without the stale members. */
  seen: Observations;
  findings: readonly Detection[];
  gaps: readonly SafetyGap[];
  path: UpgradePath;
  upgrade: Upgrade;
  /** By member name. A message states why the database was not read. */
  databases: ReadonlyMap<string, RowDifference | Message>;
  /** The members that serve the v2 API, if that matters for this upgrade, and whether each shows keys. */
  v2Servers: ReadonlyMap<string, { hasKeys: boolean }>;
}

interface Judgement {
  result: UpgradeResult;
  detail?: Phrase | undefined;
  /** The skipped check of the diagnosis that makes the result unknown. */
  gap?: SafetyGap;
}

/** The results of each check, for the members and for the cluster (null). */
export type Judgements = Record<UpgradeCheck['id'], (Judgement & { member: string | null })[]>;

const YES: Judgement = { result: 'yes' };
const ROW_MESSAGES = {
  stale: 'staleMembers',
  missing: 'missingMembers',
  learners: 'staleLearners',
} as const;

export function compareRows(stored: readonly Row[], members: readonly Row[]): RowDifference {
  const find = (rows: readonly Row[], { id }: Row) => rows.find((row) => row.id === id);
  return {
    stale: stored.filter((row) => !find(members, row)),
    missing: members.filter((row) => !find(stored, row)),
    learners: members.filter((row) => !row.isLearner && find(stored, row)?.isLearner),
  };
}

export function worstOf(all: readonly { result: UpgradeResult }[]): UpgradeResult {
  return (
    (['no', 'unknown'] as const).find((worst) => all.some(({ result }) => result === worst)) ??
    'yes'
  );
}

export function judgeUpgrade(evidence: UpgradeEvidence): Judgements {
  const { seen } = evidence;
  const unlisted = { member: null, ...unknown(diagnosisMessage('gap.memberList')) };
  const forEach = (judge: (member: MemberObservations) => Judgement) => [
    ...seen.members.map((member) => ({
      member: member.name,
      ...(member.status?.version ? judge(member) : unknown(notExamined(member).gap?.reason)),
    })),
    ...(seen.hasMemberList ? [] : [unlisted]),
  ];
  const members = forEach(({ name }) => judgeRows(evidence, name, ['stale', 'missing']));
  return {
    health: [
      ...judgeDiagnosis(evidence, worstOf(members) === 'no'),
      ...forEach((member) => judgeProgress(isWorking(seen, member))),
    ],
    path: forEach((member) => judgeVersion(evidence, member)),
    members,
    learners: forEach(({ name }) => judgeRows(evidence, name, ['learners'])),
    flags: forEach((member) => judgeFlags(evidence, member)),
    'v2-data': judgeV2(evidence),
  };
}

/** If the check `members` has failed, it reports the stale members, and its steps cure them. */
function judgeDiagnosis(
  { findings, gaps }: UpgradeEvidence,
  hasWrongRows: boolean,
): Judgements['health'] {
  const problems = findings.filter(
    (one) => isProblem(one) && !(hasWrongRows && one.id === 'member-stale'),
  );
  const unsafe = problems.filter(makesRestartUnsafe);
  // The finding is usually the reason for the skipped checks too.
  if (unsafe.length > 0) {
    return unsafe.map(({ member, title, evidence }) => ({
      member,
      ...no(
        upgradeMessage('finding', {
          title: toMessage(title),
          evidence: toMessage(evidence.summary),
        }),
      ),
    }));
  }
  const skipped = gaps.map((gap) => {
    const { member, reason } = gap;
    const alike = gaps.filter((other) => other.reason.text === reason.text);
    const ids = [...new Set(alike.map(({ id }) => id))].join(', ');
    return {
      member,
      gap,
      ...unknown(upgradeMessage('notChecked', { ids, reason: toMessage(reason) })),
    };
  });
  const harmless = problems.map(({ member, title }) => ({
    member,
    ...YES,
    detail: upgradeMessage('harmless', { title: toMessage(title) }),
  }));
  return [...skipped, ...harmless];
}

function judgeV2({ upgrade, v2Servers }: UpgradeEvidence): Judgements['v2-data'] {
  if (!upgrade.rejectsV2Data) return [{ member: null, ...YES }];
  if (v2Servers.size === 0) return [{ member: null, ...unknown(upgradeMessage('v2Hidden')) }];
  return [...v2Servers].map(([member, { hasKeys }]) => ({
    member,
    ...no(upgradeMessage(hasKeys ? 'hasV2Keys' : 'writesV2')),
  }));
}

function judgeProgress(works: boolean | null): Judgement {
  if (works === null) return unknown(upgradeMessage('progressUnknown'));
  return works ? YES : no(upgradeMessage('notWorking'));
}

function judgeVersion(
  { path, upgrade }: UpgradeEvidence,
  { name, status }: MemberObservations,
): Judgement {
  const version = status?.version ?? '';
  if (path.downgrade) return no(upgradeMessage('downgrading', { version: path.downgrade.to }));
  if (path.skipping.includes(name))
    return no(upgradeMessage('skipsVersion', { version, next: upgrade.to }));
  if (!path.unpatched.includes(name)) return YES;
  return no(upgradeMessage('needsPatch', { version, patch: path.requiredPatch }));
}

function judgeRows(
  { databases, upgrade }: UpgradeEvidence,
  member: string,
  kinds: readonly (keyof RowDifference)[],
): Judgement {
  const difference = databases.get(member);
  const matters = appliesTo('listsMembersOfDatabase', upgrade.to);
  if (difference === undefined || difference instanceof Message)
    return matters ? unknown(difference) : YES;
  const [first, ...rest] = kinds.flatMap((kind) => {
    const names = difference[kind].map(({ id, name }) => (name ? `${name} (${id})` : id)).sort();
    return names.length === 0
      ? []
      : upgradeMessage(ROW_MESSAGES[kind], { names: names.join(', ') });
  });
  if (first === undefined) return YES;
  if (matters) return no(joinMessages(first, ...rest));
  const later = upgradeMessage('mattersLater', { version: upgrade.to });
  return { ...YES, detail: joinMessages(first, ...rest, later) };
}

function judgeFlags(
  { upgrade, v2Servers }: UpgradeEvidence,
  { name, flags }: MemberObservations,
): Judgement {
  const known = flags === 'unread' ? null : flags;
  const removed = known?.removedFlags ?? [];
  const changes = removed.flatMap((flag) => {
    const replacement = upgrade.removedFlags[flag];
    if (replacement === undefined) return [];
    return replacement === null
      ? upgradeMessage('removeFlag', { flag })
      : upgradeMessage('replaceFlag', { flag, replacement });
  });
  if (v2Servers.has(name) && !removed.includes('enable-v2'))
    changes.push(upgradeMessage('servesV2'));
  const [first, ...rest] = changes;
  if (first !== undefined) return no(joinMessages(first, ...rest));
  if (known?.removedFlags === undefined) return unknown(upgradeMessage('noCommandLine'));
  if (!known.isConfigured) return unknown(upgradeMessage('otherSettings'));
  return { ...YES, detail: upgradeMessage('variablesHidden') };
}

function no(detail: Phrase): Judgement {
  return { result: 'no', detail };
}

function unknown(detail: Phrase | undefined): Judgement {
  return { result: 'unknown', detail };
}
