/** Plans that free space. They choose the least destructive repair that is enough. */

import type { Message } from '#base/message.ts';
import { whereToSet } from '#common/diagnosis/deployments.ts';
import { joinMessages, type StepParts } from '#common/diagnosis/step.ts';
import { WARN_SHARE } from '#common/storage/quota-warning.ts';
import { factsOf } from '#contract/diagnosis/facts.ts';
import { type Detection, isProblem } from '#contract/diagnosis/findings.ts';
import { planMessage } from '#messages/plan.ts';
import { formatCount } from '../rules/verdict.ts';
import { addDefragmenting, listFailed, offerHigherQuota, withDiskSpace } from './disk-space.ts';
import {
  type Draft,
  list,
  membersOf,
  namesOf,
  nodeFlags,
  read,
  SNAPSHOT_FOLDER,
  snapshotsOf,
  write,
} from './draft.ts';
import { promoteReplacement } from './joining.ts';
import type { Member } from './situation.ts';

/** Enough for the watchers that are a little behind. */
const KEPT_REVISIONS = 10_000;

type Findings = readonly Detection[];

/** Every other remedy takes time, during which the writer would fill the database or the space that has been freed. */
export function stopWriter(draft: Draft): void {
  const { growth, hasNoSpaceAlarm } = draft.situation;
  const writer = growth?.writer;
  // An alarm that comes from free pages or a small quota ends without a download, and has no writer to blame.
  if (hasNoSpaceAlarm && !writer?.rate && remedyOf(draft) !== 'compact') return;
  const find = planMessage(hasNoSpaceAlarm ? 'find-last-writer' : 'find-growth');
  const text = writer ? nameWriter(writer.writtenKeys, writer.rate) : find;
  draft.add(draft.find('quota'), 'find-growth', text, {
    members: [],
    action: 'openStorage',
    command: read('storage', 'growth'),
  });
}

/** The writes before an alarm have no rate. */
function nameWriter(writtenKeys: string, rate: string | null): Message {
  return rate === null
    ? planMessage('stop-last-writer', { writtenKeys })
    : planMessage('stop-writer', { writtenKeys, rate });
}

export function freeSpace(draft: Draft): void {
  const full = draft.find('quota').filter(isProblem);
  const history = draft.find('no-compaction');
  const uncompacted = history.filter((one) => factsOf(one, 'history')?.isConfirmed !== false);
  const fragmented = draft.find('fragmented');
  const remedy = full.length === 0 ? 'none' : remedyOf(draft);
  const hasFailed = listFailed(draft).length > 0;
  if (remedy === 'raise') raiseQuota(draft, full);
  const isFutile = remedy === 'compact' && draft.situation.growth?.isReclaimFutile === true;
  if (isFutile) {
    makeSpace(draft, full, 'first');
    offerReclaim(draft, [...full, ...uncompacted, ...fragmented]);
  } else if (remedy === 'compact') {
    compact(draft, [...full, ...uncompacted, ...fragmented], 0);
    if (hasFailed) offerHigherQuota(draft, full);
    if (hasFailed) disarm(draft, full);
    makeSpace(draft, full, 'ifStillFull');
  } else {
    const shrinking = [...(remedy === 'defragment' ? full : []), ...fragmented];
    if (uncompacted.length > 0) compact(draft, [...uncompacted, ...shrinking], KEPT_REVISIONS);
    else defragment(draft, shrinking);
    const isMeasuredFully = draft.members.every((one) => one.isUnstarted || isMeasured(one));
    if (remedy === 'defragment' && isMeasuredFully) offerHigherQuota(draft, full);
    // A reclaim disarms the alarm itself.
    if (uncompacted.length === 0 || hasFailed) disarm(draft, full);
    if (!isMeasuredFully) {
      offerReclaim(draft, full);
      makeSpace(draft, full, 'ifStillFull');
    }
  }
  preventGrowth(draft, uncompacted, history);
  // These findings have their own advice on auto-compaction.
  if (history.length === 0 && !isFutile)
    limitHistory(draft, full.length === 0 || remedy === 'compact');
}

/** Only a member that is known to stay full is a reason for more than a defragmentation. */
function remedyOf(draft: Draft): 'none' | 'raise' | 'defragment' | 'compact' {
  const started = draft.members.filter(({ isUnstarted }) => !isUnstarted);
  if (allFit(started, 'dbSizeBytes')) return 'none';
  const known = started.filter(isMeasured);
  if (allFit(known, 'dbSizeInUseBytes')) return 'defragment';
  return allFit(known, 'dbSizeBytes', largestQuota(known)) ? 'raise' : 'compact';
}

function isMeasured({ state }: Member): boolean {
  return Boolean(state?.quotaBytes);
}

function allFit(
  members: readonly Member[],
  size: 'dbSizeBytes' | 'dbSizeInUseBytes',
  quota?: number,
): boolean {
  return members.every(
    ({ state }) => state?.quotaBytes && state[size] < WARN_SHARE * (quota ?? state.quotaBytes),
  );
}

function listLearners(draft: Draft): Member[] {
  return draft.members.filter(({ isLearner, isUnstarted }) => isLearner && !isUnstarted);
}

function largestQuota(members: readonly Member[]): number {
  return Math.max(0, ...members.map(({ state }) => state?.quotaBytes ?? 0));
}

function raiseQuota(draft: Draft, serves: Findings): void {
  const bytes = largestQuota(draft.members);
  const members = namesOf(
    draft.members.filter(({ state }) => (state?.quotaBytes ?? bytes) < bytes),
  );
  draft.requireWorking(serves);
  const text = planMessage('raise-quota', { names: list(members), bytes });
  const where = whereToSet(draft.deployment, 'cluster');
  draft.add(serves, 'raise-quota', joinMessages(text, ...where), {
    members,
    interrupts: draft.outageOf(members),
  });
}

function compact(draft: Draft, serves: Findings, keptRevisions: number): void {
  const { isOnDatabase, isLocal } = draft.situation;
  saveHistory(draft, serves);
  offerForcedReclaim(draft, serves);
  draft.requireWorking(serves);
  // etcd cannot defragment a running learner, so it must be promoted or stopped.
  promoteReplacement(draft);
  const learners = listLearners(draft);
  if (!isLocal && learners.length > 0) {
    reclaimWithLearners(draft, serves, namesOf(learners), keptRevisions);
    return;
  }
  const reclaim =
    keptRevisions === 0
      ? planMessage(draft.situation.hasNoSpaceAlarm ? 'reclaim-full' : 'reclaim')
      : planMessage('reclaim-old', { n: formatCount(keptRevisions) });
  const kept = keptRevisions === 0 ? [] : ['--keep-revisions', String(keptRevisions)];
  addDefragmenting(draft, serves, 'reclaim', reclaim, {
    members: namesOf(draft.voters),
    interrupts: isOnDatabase ? null : draft.outageOf(),
    loses: 'history',
    action: 'openStorage',
    command: write('storage', 'reclaim', ...kept, '--yes'),
  });
}

/**
 * Takes the steps of a reclaim one by one, because the command skips learners and then exits with 1. Replacing them is no
 * alternative: a new learner may replay the leader's entire log, and raise the alarm again.
 */
function reclaimWithLearners(
  draft: Draft,
  serves: Findings,
  members: string[],
  keptRevisions: number,
): void {
  const names = list(members);
  const compaction =
    keptRevisions === 0
      ? planMessage('compact-all')
      : planMessage('compact-old', { n: formatCount(keptRevisions) });
  const text = joinMessages(compaction, planMessage('how-to-compact', { names }));
  draft.add(serves, 'compact', text, { members: [], loses: 'history', action: 'openStorage' });
  const offline = withDiskSpace(draft, planMessage('defragment-learner', { names }));
  draft.add(serves, 'defragment-learner', offline, { members, interrupts: 'member' });
  defragmentVoters(draft, serves);
  disarm(draft, serves);
}

function disarm(draft: Draft, serves: Findings): void {
  if (!draft.situation.hasNoSpaceAlarm) return;
  const command = write('storage', 'disarm', 'nospace');
  const text = planMessage('disarm-nospace');
  draft.add(serves, 'disarm-nospace', text, { members: [], action: 'openStorage', command });
}

/** All writes fail during the alarm, so waiting for a missing voter can cost more than the outage of a defragmentation. */
function offerForcedReclaim(draft: Draft, serves: Findings): void {
  const members = namesOf(draft.findDoubtful().failing);
  if (!draft.situation.hasNoSpaceAlarm || members.length === 0) return;
  const text = withFullLearners(draft, planMessage('reclaim-now', { names: list(members) }));
  draft.add(serves, 'reclaim-now', withDiskSpace(draft, text), {
    members,
    isFallback: true,
    interrupts: 'cluster',
    loses: 'history',
  });
}

/** Adds the fallbacks for a remedy that is not known to be enough. */
function offerReclaim(draft: Draft, serves: Findings): void {
  const fallback = { members: [], isFallback: true } satisfies StepParts;
  draft.add(serves, 'save-if-full', planMessage('save-if-full'), fallback);
  draft.add(serves, 'reclaim-if-full', withFullLearners(draft, planMessage('reclaim-if-full')), {
    ...fallback,
    interrupts: draft.outageOf(),
    loses: 'history',
    action: 'openStorage',
  });
}

/** Deleting keys or raising the quota comes first if a reclaim is known to be futile, and is a fallback otherwise. */
function makeSpace(draft: Draft, serves: Findings, when: 'first' | 'ifStillFull'): void {
  const id = when === 'first' ? 'make-space-first' : 'make-space';
  const text = draft.situation.isLocal
    ? planMessage(`${id}-local`)
    : joinMessages(planMessage(id), ...whereToSet(draft.deployment, 'cluster'));
  const parts = when === 'first' ? {} : ({ isFallback: true } as const);
  draft.add(serves, 'make-space', text, { ...parts, action: 'openStorage' });
}

/** Returns the learners that may be full, and that etcdutl can defragment. */
function listFullLearners(draft: Draft): string[] {
  if (draft.situation.isLocal) return [];
  return namesOf(listLearners(draft).filter((one) => !allFit([one], 'dbSizeBytes')));
}

function withFullLearners(draft: Draft, reclaim: Message): Message {
  const names = list(listFullLearners(draft));
  return names ? joinMessages(reclaim, planMessage('reclaim-skips-learner', { names })) : reclaim;
}

function saveHistory(draft: Draft, serves: Findings): void {
  const { isOnDatabase, hasMemberList, leader } = draft.situation;
  if (isOnDatabase) {
    draft.add(serves, 'save-database', planMessage('save-database'), { members: [] });
    return;
  }
  // After a replacement, the names may have changed, and the evidence has the same history.
  if (draft.has('save-snapshots')) return;
  const sources = draft.voters.filter(({ reach, isWorking }) => reach === 'answers' && isWorking);
  const source = sources.find(({ name }) => name !== leader) ?? sources[0];
  const members = hasMemberList && source !== undefined ? [source.name] : [];
  const save = planMessage('save-history', { folder: SNAPSHOT_FOLDER });
  const download = draft.situation.hasNoSpaceAlarm ? null : draft.situation.growth?.download;
  const text = download ? joinMessages(save, planMessage('download-too-slow', download)) : save;
  draft.add(serves, 'save-history', text, { members, command: snapshotsOf(members) });
}

function defragment(draft: Draft, serves: Findings): void {
  if (serves.length === 0) return;
  offerForcedDefragmentation(draft, serves);
  draft.requireWorking(serves);
  const isFull = serves.some(({ id }) => id === 'quota');
  if (isFull) promoteReplacement(draft);
  // The sizes decide, because the alarm names only some full members, and still names those that were defragmented.
  const names = [
    ...membersOf(serves.filter(({ id }) => id !== 'quota')),
    ...(isFull ? namesOf(draft.voters.filter((one) => !allFit([one], 'dbSizeBytes'))) : []),
    ...(isFull ? listFullLearners(draft) : []),
  ];
  const members = namesOf(listLearners(draft)).filter((name) => names.includes(name));
  if (members.length === 0 || names.some((name) => !members.includes(name))) {
    defragmentVoters(draft, serves);
  }
  if (members.length === 0) return;
  const text = withDiskSpace(draft, planMessage('defragment-learner', { names: list(members) }));
  draft.add(serves, 'defragment-learner', text, { members, interrupts: 'member' });
}

/** It has the same reason as `offerForcedReclaim`. */
function offerForcedDefragmentation(draft: Draft, serves: Findings): void {
  const members = namesOf(draft.findDoubtful().failing);
  if (!draft.situation.hasNoSpaceAlarm || members.length === 0) return;
  const text = planMessage('defragment-now', { names: list(members) });
  draft.add(serves, 'defragment-now', withDiskSpace(draft, text), {
    members,
    isFallback: true,
    interrupts: 'cluster',
  });
}

function defragmentVoters(draft: Draft, serves: Findings): void {
  const members = namesOf(draft.voters);
  const hasLearner = members.length < draft.members.length;
  addDefragmenting(draft, serves, 'defragment', planMessage('defragment'), {
    members,
    interrupts: draft.outageOf(members),
    action: 'openStorage',
    command: write('storage', 'defragment', ...(hasLearner ? nodeFlags(members) : [])),
  });
}

function preventGrowth(draft: Draft, uncompacted: Findings, history: Findings): void {
  if (uncompacted.length > 0) draft.requireWorking(uncompacted);
  const text = planMessage(draft.situation.isLocal ? 'auto-compact-local' : 'auto-compact');
  addAutoCompaction(draft, uncompacted, text);
  const unconfirmed = history.filter((finding) => !uncompacted.includes(finding));
  draft.add(unconfirmed, 'check-compaction', planMessage('check-compaction'));
}

/**
 * Large values fill a quota with history long before their revisions are a finding. Without a sample that shows it,
 * the step is a fallback, because keys that are created and deleted leave history too.
 */
function limitHistory(draft: Draft, mayBeHistory: boolean): void {
  const serves = draft.find('quota');
  if (serves.length === 0) return;
  const { growth, isLocal } = draft.situation;
  const how = planMessage(isLocal ? 'limit-history-local' : 'limit-history');
  if (growth?.writer?.isRewriting) {
    const why = planMessage('growth-is-history', { writtenKeys: growth.writer.writtenKeys });
    draft.requireWorking(serves);
    addAutoCompaction(draft, serves, joinMessages(why, how));
  } else if (mayBeHistory) {
    const text = joinMessages(planMessage('if-growth-is-history'), how);
    addAutoCompaction(draft, serves, text, { isFallback: true });
  }
}

function addAutoCompaction(draft: Draft, serves: Findings, text: Message, parts?: StepParts): void {
  const { isLocal } = draft.situation;
  const where = isLocal ? [] : whereToSet(draft.deployment, 'cluster');
  draft.add(serves, 'auto-compact', joinMessages(text, ...where), {
    members: namesOf(draft.members),
    interrupts: draft.outageOf(),
    action: isLocal ? 'openStorage' : null,
    ...parts,
  });
}
