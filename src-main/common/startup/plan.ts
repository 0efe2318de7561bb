/**
 * Derives the steps for a cause. A log shows neither the current quorum nor how to reach the cluster, so no step has a
 * command, and nothing is removed before the user has examined the other members.
 */
import type { Message } from '#base/message.ts';
import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import type {
  Cause,
  CauseId,
  Membership,
  Outcome,
  ReasonId,
  Symptom,
  Verdict,
} from '#contract/startup/verdict.ts';
import { deploymentMessage } from '#messages/deployments.ts';
import { planMessage } from '#messages/plan.ts';
import { startupReason } from '#messages/startup-reasons.ts';
import { startupStep as text } from '#messages/startup-steps.ts';
import { deploymentOf, whereToSet } from '../diagnosis/deployments.ts';
import { describeLastResort } from '../diagnosis/host-steps.ts';
import { joinMessages, type StepParts, step } from '../diagnosis/step.ts';

export interface Situation {
  member: string | null;
  membership: Membership;
  outcome: Outcome;
  /** Can replace the general fix of the cause. */
  reason?: ReasonId | null | undefined;
  /** Precedes the first step if the plan does not cover everything that the log shows. */
  scope?: Message | undefined;
  /** Decides what to find out if there is no cause. */
  symptom?: Symptom | undefined;
  /** The member is a node of a local cluster, whose flags Raftdeck manages. */
  isLocal: boolean;
  /** The last start had --force-new-cluster. */
  isForced?: boolean;
  /** Absent or null if it is unknown. */
  deployment?: DeploymentId | null | undefined;
}

type Examined = Omit<Situation, 'isLocal'> &
  Pick<Verdict, 'cause' | 'otherCauses' | 'earlierCause'>;

type Draft = [id: string, text: Message, parts?: StepParts];

/** The fix may write to the data or depend on a failing disk, so the data is copied first. */
const RISKS_DATA: readonly CauseId[] = [
  'disk-read-only',
  'disk-error',
  'filesystem-unsupported',
  'data-dir-unusable',
  'server-mismatch',
  'default-member-id',
  'version-change',
  'v2-data',
];

/** These are repaired elsewhere, and a running member then continues, or their fix includes the restart. */
const NEEDS_NO_RESTART: readonly CauseId[] = [
  'peers-unreachable',
  'peer-link-poor',
  'snapshot-unsent',
  'quorum-missing',
  'peer-unknown',
  'peer-removed',
  'learner-not-ready',
  'client-unauthenticated',
  'client-forbidden',
  'name-unresolved',
  'disk-full',
  'permission-denied',
  'data-locked',
  'quota-exceeded',
  'corruption-alarm',
  'slow-disk',
  'overloaded',
  'clock-skew',
  'join-refused',
  'join-failed',
  'member-id-mismatch',
  'image-unavailable',
  'address-changed',
];

/** These need no restart, but they often end the process, which an excerpt may not show. */
const MAY_HAVE_EXITED: readonly CauseId[] = ['disk-full', 'permission-denied'];

export function planFor(cause: CauseId | null, situation: Situation): Step[] {
  const members = situation.member === null ? [] : [situation.member];
  const drafts = cause === null ? withoutCause(situation) : draftsFor(cause, situation);
  // The first step only saves the evidence.
  drafts.splice(1, 0, ...removeForceFlag(situation));
  if (cause !== null) drafts.unshift(...saveVolumes(situation));
  const { scope } = situation;
  return drafts.map(([id, message, parts], i) =>
    step(id, i === 0 && scope ? joinMessages(scope, message) : message, { members, ...parts }),
  );
}

/** Returns the cause that the steps are for. It is that of the start before if the last one shows nothing yet. */
export function findPlannedCause({
  cause,
  earlierCause,
  outcome,
  symptom,
}: Examined): Cause | null {
  const isOpen = (outcome === 'waiting' || outcome === 'unknown') && symptom === undefined;
  return cause ?? (isOpen ? earlierCause : null);
}

/** Returns a verdict's steps for a deployment that the user has named. */
export function stepsOf(verdict: Examined, deployment: DeploymentId | null): Step[] {
  const cause = findPlannedCause(verdict);
  const situation = { ...verdict, reason: cause?.reason, isLocal: false, deployment };
  if (cause === null) return planFor(null, situation);
  if (verdict.cause === null) {
    return planFor(cause.id, { ...situation, outcome: 'failed', scope: text('onlyEarlier') });
  }
  const scope = verdict.otherCauses.length > 0 ? text('onlyFirst') : undefined;
  return planFor(cause.id, { ...situation, scope });
}

/** A log does not show the quorum, so any start may be without one. */
function saveVolumes({ deployment }: Situation): Draft[] {
  const { precaution } = deploymentOf(deployment);
  return precaution === undefined ? [] : [['save-volumes', precaution]];
}

/** Only a log shows a forced start that a variable or a configuration file has caused. */
function removeForceFlag({ isForced, deployment }: Situation): Draft[] {
  const { managesMembers, settings } = deploymentOf(deployment);
  // k3s and RKE2 force one start during a reset, and store nothing.
  if (!isForced || managesMembers) return [];
  const unforce = deploymentMessage('etcd.unforce');
  return [['remove-force-flag', joinMessages(planMessage('was-forced'), unforce, ...settings)]];
}

function withoutCause({ outcome, symptom }: Situation): Draft[] {
  const isRunning = outcome !== 'failed' && outcome !== 'stopped';
  if (isRunning && symptom !== undefined) {
    return [
      ['keep-data', text('keepUnknown')],
      ['find-out', text(`find.${symptom}`)],
    ];
  }
  if (outcome === 'serving') return [['find-out', text('findKill')]];
  if (outcome === 'stopped') return [['find-out', text('findSignal')]];
  return [
    ['keep-data', text('keepUnknown')],
    ['find-out', text(outcome === 'failed' ? 'findFailure' : 'findWait')],
  ];
}

function isReasonKey(key: string): key is Parameters<typeof startupReason>[0] {
  return `startupReason.${key}` in startupReason.templates;
}

function draftsFor(cause: CauseId, situation: Situation): Draft[] {
  const { reason } = situation;
  const key = `fix.${reason}`;
  const advice = isReasonKey(key) ? startupReason(key) : text(`fix.${cause}`);
  const fix: Draft = ['fix', joinMessages(advice, ...howToFix(cause, situation))];
  if (reason === 'discovery-registered') {
    return [...saveData(situation), fix, ...replace(situation, true), verify()];
  }
  switch (cause) {
    case 'database-damaged':
    case 'database-missing':
    case 'wal-damaged':
    case 'raft-state-invalid':
    case 'membership-damaged':
    case 'data-lost':
    case 'data-inconsistent':
      return [...saveData(situation), fix, ...recover(cause, situation), verify()];
    case 'quota-exceeded':
      return [
        ...protect(cause, situation),
        fix,
        ...restart(cause, situation),
        ...raiseQuota(situation),
        verify(),
      ];
    case 'v2-data':
      return [
        ...saveData(situation),
        fix,
        ...restart(cause, situation),
        clearV2(situation),
        verify(),
      ];
    case 'member-removed':
      return [...saveData(situation), fix, ...replace(situation, false), verify()];
    case 'restore-failed':
      return [...repeatRestore(fix, situation), verify()];
    case 'cluster-id-mismatch':
      // The member with the wrong ID may be another one, and may have accepted writes.
      return [
        ['keep-data', text('keepUnknown')],
        fix,
        ['save-sides', text('saveSides'), { members: [] }],
        [
          'stop-member',
          joinMessages(text('stopStray'), ...deploymentOf(situation.deployment).stop),
          { members: [], interrupts: 'member', loses: 'writes' },
        ],
        ...replace(situation, true).map(
          ([id, message, parts]): Draft => [id, message, { ...parts, members: [] }],
        ),
        verify(),
      ];
    default:
      return [...protect(cause, situation), fix, ...restart(cause, situation), verify()];
  }
}

/** Returns the deployment's own way to make the change that a fix asks for. */
function howToFix(cause: CauseId, { deployment: id }: Situation): readonly Message[] {
  const deployment = deploymentOf(id);
  if (cause === 'flag-unknown') return whereToSet(deployment, 'cluster');
  const how = cause === 'certificate-expired' ? deployment.renewCertificates : undefined;
  return how ? [how] : [];
}

function clearV2({ deployment }: Situation): Draft {
  const where = whereToSet(deploymentOf(deployment), 'temporary');
  const message = joinMessages(text('snapshotV2'), ...where, text('checkV2'));
  return ['snapshot-v2', message, { members: [], interrupts: 'cluster', isRolling: true }];
}

function saveData({ isLocal, deployment }: Situation): Draft[] {
  if (isLocal) return [['save-data', text('saveLocal')]];
  const { stop } = deploymentOf(deployment);
  return [
    ['save-data', joinMessages(planMessage('stop-member'), ...stop, planMessage('copy-data'))],
  ];
}

function protect(cause: CauseId, situation: Situation): Draft[] {
  return RISKS_DATA.includes(cause) ? saveData(situation) : [['keep-data', text('keepData')]];
}

function restart(cause: CauseId, { outcome, deployment }: Situation): Draft[] {
  // Whatever stops the member also starts it.
  if (cause === 'restart-loop') return [];
  // The step that saved the data has stopped the member.
  const isStopped = outcome === 'failed' || outcome === 'stopped' || cause === 'start-timed-out';
  if (isStopped || RISKS_DATA.includes(cause)) {
    return [['start-member', joinMessages(text('start'), ...deploymentOf(deployment).start)]];
  }
  if (outcome === 'unknown' && MAY_HAVE_EXITED.includes(cause)) {
    const message = joinMessages(text('startIfExited'), ...deploymentOf(deployment).start);
    return [['start-member', message, { isFallback: true }]];
  }
  if (NEEDS_NO_RESTART.includes(cause)) return [];
  const message = text(cause.startsWith('certificate-') ? 'restartForCa' : 'restart');
  // Whether the others keep a quorum is unknown, so the step announces a possible outage.
  return [['restart-members', message, { interrupts: 'cluster', isRolling: true }]];
}

/** Unlike etcd, these servers exit if they cannot write, which can leave no time to reclaim space. */
function raiseQuota({ deployment }: Situation): Draft[] {
  if (deployment !== 'k3s' && deployment !== 'rke2') return [];
  const { settings, restart } = deploymentOf(deployment);
  const message = joinMessages(text('raiseQuota'), ...settings, ...restart);
  return [['raise-quota', message, { isFallback: true, interrupts: 'cluster', isRolling: true }]];
}

function verify(): Draft {
  return ['verify', text('verify'), { members: [] }];
}

function recover(cause: CauseId, situation: Situation): Draft[] {
  const { membership, isLocal } = situation;
  const loses = { loses: 'writes' } as const;
  const fallback = { ...loses, isFallback: true } as const;
  if (isLocal && membership === 'single') return [['restore-backup', text('restoreLocal'), loses]];
  const { managesMembers, restore } = deploymentOf(situation.deployment);
  const isRestorable = /^(?:wal|raft|membership)-/.test(cause);
  // Only etcdutl can restore a database that has no hash.
  const salvage = managesMembers
    ? [text('salvageCopy'), deploymentMessage('etcd.addHash')]
    : [text('salvageDatabase')];
  const restoring = (first: Message) =>
    isRestorable
      ? joinMessages(first, ...salvage, ...restore)
      : joinMessages(first, ...restore, text('salvageKeys'));
  if (membership === 'single') {
    return [
      ['confirm-single', text('confirmSingle')],
      ['restore-backup', restoring(planMessage('restore-single')), loses],
    ];
  }
  const ifSingle: Draft[] =
    membership === 'unknown'
      ? [
          ['find-members', text('findMembers')],
          ['restore-backup', restoring(planMessage('restore-if-single')), fallback],
        ]
      : [];
  // The last resort follows. It is the way on without a quorum, but would destroy a cluster that was just repaired.
  const replacing = replace(situation, true).map(([id, message, parts = {}], i, all): Draft => {
    if (i === 0) return [id, joinMessages(message, text('skipToLastResort')), parts];
    const isLast = i === all.length - 1;
    return [id, isLast ? joinMessages(message, text('skipLastResort')) : message, parts];
  });
  return [...ifSingle, ...replacing, ...recoverQuorum(situation)];
}

/** A start alone would serve the rejected file, or create an empty cluster. */
function repeatRestore(fix: Draft, situation: Situation): Draft[] {
  const { failedRestore, start } = deploymentOf(situation.deployment);
  const { clear, repeat, finish } = failedRestore;
  return [
    ...saveData(situation).map(([id, message]): Draft => [id, joinMessages(message, ...clear)]),
    fix,
    [
      'repeat-restore',
      joinMessages(text('repeatRestore'), ...repeat),
      { interrupts: 'cluster', loses: 'writes' },
    ],
    ['start-member', joinMessages(text('startRestored'), ...start, ...finish)],
  ];
}

function recoverQuorum({ isLocal, deployment }: Situation): Draft[] {
  const fallback: StepParts = { isFallback: true, members: [] };
  const lastResort: StepParts = { ...fallback, interrupts: 'cluster', loses: 'writes' };
  if (isLocal) return [['last-resort', text('lastResortLocal'), lastResort]];
  const { save, force, unforce, rejoin } = describeLastResort(deploymentOf(deployment));
  const drafts: Draft[] = [
    ['last-resort', joinMessages(save, force), lastResort],
    ['end-forced-start', unforce, { ...fallback, interrupts: 'cluster' }],
  ];
  return rejoin === null ? drafts : [...drafts, ['rejoin-others', rejoin, fallback]];
}

/** A member must never return with an empty folder under its old ID, because it has forgotten its votes. */
function replace(situation: Situation, isListed: boolean): Draft[] {
  const { isLocal } = situation;
  const remove: Draft[] = isListed || isLocal ? [['remove-member', text('remove')]] : [];
  return [
    ['find-quorum', text(isLocal ? 'findQuorumLocal' : 'findQuorum'), { members: [] }],
    ['save-backup', text('backup'), { members: [] }],
    ...remove,
    ...addAgain(situation),
  ];
}

function addAgain({ isLocal, deployment }: Situation): Draft[] {
  if (isLocal) return [['add-member', text('addLocal')]];
  const { managesMembers, clear, join, start } = deploymentOf(deployment);
  const thenStart = [deploymentMessage('etcd.start'), ...start];
  const starting = joinMessages(planMessage('join-empty'), ...clear, ...join, ...thenStart);
  if (managesMembers) return [['start-empty', starting]];
  const flags = deployment ? `members add --deployment ${deployment}` : 'members add';
  return [
    ['add-member', planMessage('add-again', { command: `raftdeck ${flags}` })],
    ['start-empty', starting],
    ['promote-member', text('promote')],
  ];
}
