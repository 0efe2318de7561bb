/** Plans that bring members back. No step stops a member that counts towards the quorum, except as a last resort. */

import { describeLastResort } from '#common/diagnosis/host-steps.ts';
import { joinMessages } from '#common/diagnosis/step.ts';
import { factsOf } from '#contract/diagnosis/facts.ts';
import type { CheckId, Detection } from '#contract/diagnosis/findings.ts';
import { planMessage } from '#messages/plan.ts';
import type { DataVerdict } from './data.ts';
import { type Draft, list, membersOf, namesOf, onProcess } from './draft.ts';
import { removeForceFlag, repairPeerUrls } from './flags.ts';
import { settleUnstarted } from './joining.ts';
import { setAside } from './membership.ts';

type Findings = readonly Detection[];

export function reviveMembers(draft: Draft, data: DataVerdict): void {
  const { wrong, state } = data;
  const { hasQuorum } = draft;
  // A member with wrong data is replaced, unless the quorum needs it first.
  const isWanted = ({ member }: Detection) => !hasQuorum || !namesOf(wrong).includes(member ?? '');
  const find = (...ids: CheckId[]) => draft.find(...ids).filter(isWanted);
  const lost = draft.find('no-database');
  const action = draft.situation.isLocal ? 'openLogs' : null;
  draft.add(lost, 'check-database', planMessage('check-database'), { action });
  const { precaution } = draft.deployment;
  if (precaution !== undefined && !hasQuorum) {
    draft.add(draft.find('no-quorum', 'member-down'), 'save-volumes', precaution, { members: [] });
  }
  isolateForeign(draft);
  for (const finding of draft.find('forced-start')) {
    const name = finding.member ?? '';
    const mayBeStarted = draft.member(name)?.isWorking === false || !hasQuorum;
    if (mayBeStarted) removeForceFlag(draft, [finding], name);
  }
  repairPeerUrls(draft, find('peer-url'));
  settleUnstarted(draft, data);
  for (const finding of find('crash-loop')) examineRestarts(draft, finding);
  for (const finding of find('member-down')) {
    bringBack(draft, finding, hasQuorum && state === 'sound');
  }
  repairLinks(draft, find('member-isolated', 'peer-disconnected'));
  for (const finding of find('member-stalled')) unblock(draft, finding);
}

/** Clients write to the other cluster for as long as it runs. */
function isolateForeign(draft: Draft): void {
  for (const finding of draft.find('member-foreign')) {
    const name = finding.member ?? '';
    setAside(draft, [finding], name);
    const text = planMessage('copy-foreign-writes', { name });
    draft.add([finding], 'copy-writes', text, { loses: 'writes' });
  }
}

function examineRestarts(draft: Draft, finding: Detection): void {
  const name = finding.member ?? '';
  if (draft.situation.isLocal) readLog(draft, finding, name);
  else draft.add([finding], 'stop-restarts', planMessage('stop-restarts', { name }));
}

function readLog(draft: Draft, finding: Detection, name: string): void {
  draft.add([finding], 'read-log', planMessage('read-log', { name }), { action: 'openLogs' });
}

function bringBack(draft: Draft, finding: Detection, mayReplace: boolean): void {
  const name = finding.member ?? '';
  const serves = [finding, ...draft.find('no-quorum')];
  const process = draft.member(name)?.process ?? null;
  const members = [name];
  if (process !== null) {
    const verb = process === 'paused' ? 'resume' : 'start';
    if (process !== 'paused' && process !== 'stopped') readLog(draft, finding, name);
    if (process === 'running' || process === 'unknown') {
      heal(draft, serves);
      return;
    }
    const text = planMessage(`${verb}-node`, { name });
    const command = onProcess('nodes', verb, name);
    draft.add(serves, `${verb}-node`, text, { members, action: verb, command });
    return;
  }
  const cause = factsOf(finding, 'down')?.cause;
  if (cause === 'onlyForApp' || cause === 'waiting') {
    const id = cause === 'waiting' ? 'find-wait' : 'check-route';
    draft.add([finding], id, planMessage(id, { name }));
    return;
  }
  const { managesMembers, stop, clear, join, start } = draft.deployment;
  const text = planMessage(cause === 'refused' ? 'start-member' : 'find-missing', { name });
  draft.add(serves, 'start-member', joinMessages(text, ...start, planMessage('examine-log')), {
    members,
  });
  if (!mayReplace || draft.situation.isOnDatabase) return;
  const rejoin = managesMembers
    ? [planMessage('join-empty'), ...join, ...start]
    : [planMessage('add-each')];
  const replacing = joinMessages(
    planMessage('replace-lost', { name }),
    ...stop,
    ...clear,
    planMessage('remove-lost'),
    ...rejoin,
  );
  draft.add([finding], 'replace-lost', replacing, { isFallback: true });
}

/** The nodes of a local cluster share this machine, so only an injected fault can separate them or slow one down. */
export function heal(draft: Draft, serves: Findings): void {
  const command = onProcess('fault', 'heal');
  draft.add(serves, 'heal-faults', planMessage('heal-faults'), { command });
}

function repairLinks(draft: Draft, found: Findings): void {
  if (draft.situation.isLocal) {
    heal(draft, found);
    return;
  }
  for (const finding of found) {
    const name = finding.member ?? '';
    const others = namesOf(draft.members).filter((other) => other !== name);
    const peers = finding.peers?.length ? finding.peers : others;
    // An end whose leader is unknown may serve on its own, and reconnecting it would destroy one side's writes.
    const members = [name, ...peers].filter((end) => draft.member(end)?.leaderId === undefined);
    if (members.length > 0) {
      const text = planMessage('rule-out-split', { names: list(members) });
      draft.add([finding], 'rule-out-split', text, { members });
    }
    draft.add([finding], 'reconnect', planMessage('reconnect', { name, peers: list(peers) }));
  }
}

function unblock(draft: Draft, finding: Detection): void {
  const name = finding.member ?? '';
  const cause = factsOf(finding, 'stall')?.cause ?? 'unknown';
  if (cause === 'snapshot' || cause === 'defragmentation') {
    const id = cause === 'snapshot' ? 'end-download' : 'await-defragmentation';
    draft.add([finding], id, planMessage(id, { name }));
  } else if (draft.situation.isLocal) {
    heal(draft, [finding]);
    readLog(draft, finding, name);
  } else if (cause === 'network') {
    repairLinks(draft, [finding]);
  } else {
    draft.add([finding], 'find-stall', planMessage('find-stall', { name }));
    // Without a quorum every member stalls, and a restart would only make it unreachable.
    if (draft.find('no-quorum').length > 0) return;
    draft.add([finding], 'restart-stalled', planMessage('restart-stalled', { name }), {
      isFallback: true,
      interrupts: draft.voters.length < 3 ? draft.outageOf([name]) : 'member',
    });
  }
}

/** Adds what the findings about single members do not cover, and the last resort. */
export function recoverQuorum(draft: Draft): void {
  const found = draft.find('no-quorum');
  const addresses = found.flatMap((finding) => factsOf(finding, 'quorum')?.addresses ?? []);
  const named = membersOf(draft.find('member-down', 'member-unstarted', 'member-foreign'));
  const absent = addresses.filter(
    ({ member, state }) =>
      state !== 'responds' && state !== 'waiting' && !named.includes(member ?? ''),
  );
  if (absent.length > 0) {
    const urls = list(absent.map(({ url }) => url));
    const members = absent.flatMap(({ member }) => member ?? []);
    const text = joinMessages(
      planMessage('start-others', { urls }),
      ...draft.deployment.start,
      planMessage('examine-log'),
    );
    draft.add(found, 'start-others', text, { members });
  } else if (named.length === 0 && !draft.has('heal-faults')) {
    if (draft.situation.isLocal) heal(draft, found);
    else draft.add(found, 'find-majority', planMessage('find-majority'));
  }
  // Forcing a new cluster beside a majority that still serves would split it.
  if (found.some((finding) => factsOf(finding, 'quorum')?.isConfirmed === false)) return;
  // A majority that runs still has its data. If those members exit, the next plan has the last resort.
  const running = draft.voters.filter(
    ({ name, reach }) =>
      reach === 'answers' ||
      addresses.some(({ member, state }) => member === name && state === 'waiting'),
  );
  const { isLocal, hasMemberList } = draft.situation;
  if (isLocal || !hasMemberList || 2 * running.length <= draft.voters.length) {
    addLastResort(draft, found);
  }
}

function addLastResort(draft: Draft, found: Findings): void {
  const lastResort = { isFallback: true, interrupts: 'cluster', loses: 'writes' } as const;
  if (draft.situation.isLocal) {
    draft.add(found, 'recover-local', planMessage('recover-local'), lastResort);
    return;
  }
  // Members that never started have no writes that the only other voter lacks.
  const started = namesOf(draft.voters.filter(({ isUnstarted }) => !isUnstarted));
  const members = started.length === 1 && draft.voters.length > 1 ? started : [];
  const { save, force, unforce, rejoin } = describeLastResort(draft.deployment, members[0]);
  const loses = members.length > 0 ? null : 'writes';
  draft.add(found, 'save-survivors', save, { isFallback: true });
  draft.add(found, 'force-new-cluster', force, { ...lastResort, loses, members });
  draft.add(found, 'end-forced-start', unforce, { ...lastResort, loses: null, members });
  if (rejoin !== null) draft.add(found, 'rejoin-others', rejoin, { isFallback: true });
}
