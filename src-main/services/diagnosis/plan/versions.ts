/** Plans for unsafe or mixed versions, and for the stale members that an upgrade reveals. */
import type { Message } from '#base/message.ts';
import { howToApply } from '#common/diagnosis/deployments.ts';
import { joinMessages, step } from '#common/diagnosis/step.ts';
import { factsOf } from '#contract/diagnosis/facts.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import { planMessage } from '#messages/plan.ts';
import { appliesTo } from '#remote/etcd-facts.ts';
import { type Draft, list, membersOf, namesOf, read, snapshotsOf, write } from './draft.ts';
import type { Member } from './situation.ts';

export function upgrade(draft: Draft): void {
  const found = draft.find('unsafe-version', 'version-skew');
  if (found.length === 0) return;
  draft.requireWorking(found);
  draft.addSteps(found, [saveBackup(), ...alignVersions(draft, membersOf(found))]);
}

function alignVersions(draft: Draft, unsafe: readonly string[]): Step[] {
  const { upgrade, ahead, newest, skipping, downgrade } = draft.path;
  if (downgrade !== null) return joinPath(draft, []);
  // The check prescribes the next minor version, once it has found no obstacle.
  if (ahead.length > 0 && upgrade) return [...joinPath(draft, skipping), checkUpgrade(draft)];
  if (skipping.length > 0) return joinPath(draft, skipping);
  const older = draft.members.filter(({ state }) => state !== null && state.version !== newest);
  const members = [...new Set([...unsafe, ...namesOf(older)])];
  const names = list(members);
  const text =
    unsafe.length > 0
      ? planMessage('upgrade-patch', { names })
      : planMessage('upgrade-rest', { names, version: newest });
  return [changeVersion(draft, 'upgrade', members, text)];
}

/** Completes a downgrade, or brings the oldest members and those in `returning` to the required patch release. */
export function joinPath(draft: Draft, returning: string[]): Step[] {
  const { from: version, unpatched, downgrade } = draft.path;
  if (downgrade !== null) {
    const { to, remaining } = downgrade;
    const text = planMessage('downgrade', { names: list(remaining), version: to });
    return remaining.length > 0 ? [lowerVersion(draft, 'downgrade', remaining, text)] : [];
  }
  const returns = planMessage('return-version', { names: list(returning), version });
  return [
    lowerVersion(draft, 'return-version', returning, returns),
    changeVersion(draft, 'upgrade', unpatched, describePatch(draft)),
  ].filter(({ members }) => members.length > 0);
}

function describePatch({ path, deployment, situation }: Draft): Message {
  const { from: version, requiredPatch: patch, upgrade, unpatched } = path;
  const params = { names: list(unpatched), version, patch };
  if (deployment.changeVersion === undefined) return planMessage('upgrade-required', params);
  const text = planMessage('upgrade-supplied-patch', params);
  const release = upgrade?.supplied?.releases[situation.deployment ?? ''];
  if (release === undefined) return text;
  return joinMessages(text, planMessage('supplying-release', { release, patch }));
}

export function removeStale(draft: Draft): void {
  const found = draft.find('member-stale');
  const stale = found.map((finding) => ({
    name: finding.member ?? '',
    id: factsOf(finding, 'stale')?.memberId ?? '',
  }));
  draft.requireWorking(found);
  const { from } = draft.path;
  // Before 3.6, only the upgrade check shows which members have the rows.
  const steps = appliesTo('listsMembersOfDatabase', from)
    ? [saveBackup(), ...cureStale(draft, stale, namesOf(draft.members))]
    : [checkUpgrade(draft)];
  draft.addSteps(found, steps);
}

/**
 * `holders` have the stale members in their databases. The required patch release of 3.5 deletes those rows, but not
 * on a member that has run 3.6, which copies them to its Raft snapshot. Members without the rows ignore a removal.
 */
export function cureStale(
  draft: Draft,
  stale: readonly { name: string; id: string }[],
  holders: readonly string[],
): Step[] {
  const { from, unpatched } = draft.path;
  const patched = appliesTo('listsMembersOfDatabase', from) ? [] : unpatched;
  const patching = patched.length > 0 ? joinPath(draft, []) : [];
  const listing = draft.members.filter(
    ({ name }) => holders.includes(name) && !patched.includes(name),
  );
  const [first] = listing;
  if (first === undefined) return patching;
  const flags = draft.members.some(mayCrash) ? ['--prepared'] : [];
  const removals = stale.map(({ name, id }) => {
    const members = [name || id];
    const text = planMessage('remove-stale', { name: name || id });
    const command = write('members', 'remove', id, ...flags, '--yes');
    if (listing.length === draft.members.length)
      return step('remove-stale', text, { members, command });
    const where = planMessage('remove-through', { name: first.name, args: command.args.join(' ') });
    return step('remove-stale', joinMessages(text, where), { members });
  });
  return [...patching, ...prepareRemoval(draft, namesOf(listing.filter(mayCrash))), ...removals];
}

function mayCrash({ state }: Member): boolean {
  return state === null || appliesTo('staleRemovalCrashes', state.version);
}

function prepareRemoval(draft: Draft, members: string[]): Step[] {
  if (members.length === 0) return [];
  const doStaleVote = draft.members.some(
    ({ state }) => state && appliesTo('staleMembersVote', state.version),
  );
  const interrupts = doStaleVote ? 'cluster' : draft.outageOf(members);
  const text = joinMessages(forceSnapshot(draft, members), planMessage('prepare-removal'));
  return [step('prepare-removal', text, { members, interrupts })];
}

export function forceSnapshot(draft: Draft, members: readonly string[]): Message {
  const first = planMessage('force-snapshot', { names: list(members) });
  const where = howToApply(draft.deployment, 'temporary');
  return joinMessages(first, ...where, planMessage('end-force-snapshot'));
}

export function changeVersion(draft: Draft, id: string, members: string[], text: Message): Step {
  const how = draft.deployment.changeVersion;
  return restart(draft, id, members, how ? joinMessages(text, how) : text);
}

function lowerVersion(draft: Draft, id: string, members: string[], text: Message): Step {
  const how = draft.deployment.lowerVersion;
  if (how === undefined) return changeVersion(draft, id, members, text);
  return restart(draft, id, members, joinMessages(text, how));
}

export function restart(draft: Draft, id: string, members: string[], text: Message): Step {
  return step(id, text, { members, interrupts: draft.outageOf(members) });
}

export function saveBackup(): Step {
  return step('save-backup', planMessage('save-backup'), { command: snapshotsOf([]) });
}

export function checkUpgrade(draft: Draft, download = false): Step {
  const flags = [...(download ? ['--download'] : []), ...draft.deploymentFlags];
  const text = planMessage(download ? 'check-download' : 'check-upgrade');
  return step('check-upgrade', text, { command: read('doctor', '--upgrade', ...flags) });
}
