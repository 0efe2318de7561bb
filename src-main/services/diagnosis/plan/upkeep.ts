/** Plans for a cluster that serves, but is slow, misconfigured or misused. */

import { whereToSet } from '#common/diagnosis/deployments.ts';
import { joinMessages } from '#common/diagnosis/step.ts';
import { factsOf } from '#contract/diagnosis/facts.ts';
import type { Detection } from '#contract/diagnosis/findings.ts';
import { planMessage } from '#messages/plan.ts';
import { expiringAuthorities } from './access.ts';
import { type Draft, list, membersOf, namesOf, read } from './draft.ts';
import { moveLeader } from './membership.ts';
import { heal } from './revive.ts';

export function relieveLoad(draft: Draft): void {
  relieveSlowMembers(draft);
  const flapping = draft.find('leader-flapping');
  const action = draft.situation.isLocal ? 'openLogs' : null;
  draft.add(flapping, 'find-pauses', planMessage('find-pauses'), { action });
  draft.add(draft.find('large-reads'), 'limit-reads', planMessage('limit-reads'), {
    action: 'openStorage',
    command: read('keys', 'usage'),
  });
  for (const [check, id] of [
    ['watch-leak', 'cancel-watches'],
    ['slow-watchers', 'read-events'],
  ] as const) {
    const found = draft.find(check);
    draft.add(found, id, planMessage(id, { names: list(membersOf(found)) }));
  }
  draft.add(draft.find('lease-leak'), 'revoke-leases', planMessage('revoke-leases'), {
    action: 'openLeases',
    command: read('leases'),
  });
}

function relieveSlowMembers(draft: Draft): void {
  const all = draft.find('slow-disk', 'slow-member', 'slow-peer');
  const rivalsOf = (finding: Detection) => factsOf(finding, 'rivals');
  // The step for a slow member already names its rival.
  const unclear = all.filter((one) => one.id !== 'slow-member' && rivalsOf(one) !== undefined);
  const clear = all.filter((finding) => !unclear.includes(finding));
  const needsMetrics = unclear.some((finding) => rivalsOf(finding)?.needsMetrics);
  const id = needsMetrics ? 'add-metrics' : 'find-delay';
  draft.add(unclear, id, planMessage(id));
  if (draft.situation.isLocal) heal(draft, clear);
  const onDisk = clear.filter((finding) => finding.id === 'slow-disk');
  // Every write waits for the leader, but not for a slow follower.
  if (!draft.situation.isLocal && membersOf(onDisk).includes(draft.situation.leader ?? '')) {
    draft.requireWorking(onDisk);
    moveLeader(draft, onDisk, membersOf(all));
  }
  for (const [check, remedy] of [
    ['slow-disk', 'relieve-disk'],
    ['slow-member', 'relieve-cpu'],
    ['slow-peer', 'measure-network'],
  ] as const) {
    const found = clear.filter((finding) => finding.id === check);
    if (draft.situation.isLocal && check === 'slow-peer') continue;
    const names = list(
      found.every(({ member }) => member) ? membersOf(found) : namesOf(draft.members),
    );
    draft.add(found, remedy, planMessage(remedy, { names }));
  }
}

export function reconfigure(draft: Draft): void {
  const authorities = expiringAuthorities(draft);
  const misadvertised = draft.find('advertised-url');
  const restarting = [...authorities, ...misadvertised];
  if (restarting.length > 0) draft.requireWorking(restarting);
  draft.add(authorities, 'renew-authority', planMessage('renew-authority'), {
    members: namesOf(draft.members),
    interrupts: draft.outageOf(),
  });
  for (const finding of misadvertised) {
    const name = finding.member ?? '';
    const url = factsOf(finding, 'advertised')?.workingUrl ?? '';
    const text = planMessage('advertise-url', { name, url });
    const where = whereToSet(draft.deployment, 'member');
    draft.add([finding], 'advertise-url', joinMessages(text, ...where), {
      interrupts: draft.outageOf([name]),
    });
  }
}
