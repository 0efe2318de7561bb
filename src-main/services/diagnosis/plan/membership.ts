/** The steps that change the membership. Each command checks the quorum again when it is run. */

import { joinMessages } from '#common/diagnosis/step.ts';
import { factsOf } from '#contract/diagnosis/facts.ts';
import type { Detection } from '#contract/diagnosis/findings.ts';
import { planMessage } from '#messages/plan.ts';
import { argumentOf, type Draft, membersOf, write } from './draft.ts';
import { removeForceFlag } from './flags.ts';
import type { Member } from './situation.ts';

type Findings = readonly Detection[];

export function remove(draft: Draft, serves: Findings, member: Member): void {
  const { name, isUnstarted } = member;
  const text = planMessage(isUnstarted ? 'remove-unstarted' : 'remove-member', { name });
  draft.add(serves, 'remove-member', text, {
    members: [name],
    interrupts: isUnstarted || member.isWorking === false ? null : 'member',
    action: 'removeMember',
    command: write('members', 'remove', argumentOf(member), '--yes'),
  });
  draft.markRemoved(name);
}

/** Stops a member that no longer takes part in the cluster, and keeps its data. */
export function setAside(draft: Draft, serves: Findings, name: string): void {
  const { stop, clear } = draft.deployment;
  const text = joinMessages(planMessage('set-aside', { name }), ...stop, ...clear);
  draft.add(serves, 'set-aside', text, { members: [name], interrupts: 'member' });
  const forced = draft.find('forced-start').filter(({ member }) => member === name);
  removeForceFlag(draft, forced, name);
}

/** Removes a member, and takes its data out of use. */
export function retire(draft: Draft, serves: Findings, member: Member): void {
  // Such a deployment would discard the data of a removed member, and add it again too early.
  const isStoppedFirst = draft.deployment.managesMembers;
  if (isStoppedFirst) setAside(draft, serves, member.name);
  remove(draft, serves, member);
  if (!isStoppedFirst && !draft.situation.isLocal) setAside(draft, serves, member.name);
}

/** A new member joins as a learner, so that the quorum does not grow before it has started. */
export function addAgain(draft: Draft, serves: Findings, member: Member): void {
  const { name, peerUrls, isLearner } = member;
  const members = [name];
  draft.markReplaced(name);
  if (draft.situation.isLocal) {
    const text = planMessage('add-node', { name });
    draft.add(serves, 'add-member', text, { members, command: write('members', 'add') });
    // The command promotes the new node, even if it replaces a learner.
    draft.markPromoted(name);
    return;
  }
  const { managesMembers, join, start } = draft.deployment;
  const starting = joinMessages(planMessage('start-empty', { name }), ...join, ...start);
  if (managesMembers) {
    draft.add(serves, 'start-empty', starting, { members });
    return;
  }
  const [peerUrl] = peerUrls;
  // The member keeps its name, unless that would be taken for a flag or for a separator of --initial-cluster.
  const named = /^-|[=,]/.test(name) ? [] : ['--name', name];
  const adding = write(
    'members',
    'add',
    '--peer-urls',
    peerUrls.join(),
    ...named,
    ...draft.deploymentFlags,
  );
  draft.add(serves, 'add-member', planMessage('add-member', { name }), {
    members,
    command: peerUrl === undefined ? null : adding,
  });
  draft.add(serves, 'start-empty', starting, { members });
  if (isLearner) return;
  draft.add(serves, 'promote-member', planMessage('promote-member', { name }), {
    members,
    command: peerUrl === undefined ? null : write('members', 'promote', peerUrl),
  });
}

/** Hands the leadership to a working voter that is not in `avoided`, if the leader is. */
export function moveLeader(draft: Draft, serves: Findings, avoided: readonly string[]): void {
  const { leader, isOnDatabase } = draft.situation;
  if (isOnDatabase || leader === null || !avoided.includes(leader)) return;
  if (draft.has('move-leader')) return;
  // A lost connection does not disqualify a member if the peer is down, hung or isolated.
  const isDown = (peer: string) => draft.member(peer)?.isWorking === false;
  const heir = draft.voters.find(
    ({ name, reach, isWorking, cutFrom }) =>
      !avoided.includes(name) &&
      reach === 'answers' &&
      isWorking !== false &&
      cutFrom.every(isDown),
  );
  if (heir === undefined) return;
  draft.add(serves, 'move-leader', planMessage('move-leader', { leader, name: heir.name }), {
    members: [heir.name],
    interrupts: 'cluster',
    command: write('members', 'move-leader', argumentOf(heir)),
  });
}

/** Replaces the members at whose address another cluster responds. They do not count towards the quorum. */
export function replaceForeign(draft: Draft): void {
  const found = draft.find('member-foreign');
  const foreign = found.map((finding) => draft.member(finding.member) ?? foreignMember(finding));
  if (foreign.length > 0 && draft.situation.hasQuorum)
    draft.requireWorking(found, membersOf(found));
  for (const member of foreign) remove(draft, found, member);
  for (const member of foreign) addAgain(draft, found, member);
}

/** If the connection's addresses lead to both clusters, only the finding knows the member. */
function foreignMember(finding: Detection): Member {
  const facts = factsOf(finding, 'foreign');
  return {
    name: finding.member ?? '',
    id: facts?.memberId ?? null,
    peerUrls: facts?.peerUrls ?? [],
    isLearner: false,
    isUnstarted: false,
    isWorking: false,
    isAlarmed: false,
    hasFailedDefragmentation: false,
    cutFrom: [],
    reach: 'silent',
    process: null,
    state: null,
  };
}
