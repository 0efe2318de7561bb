/** Plans for what keeps clients, and therefore the later commands, from connecting. No step restarts a member. */
import { joinMessages } from '#common/diagnosis/step.ts';
import { factsOf } from '#contract/diagnosis/facts.ts';
import type { Detection } from '#contract/diagnosis/findings.ts';
import { planMessage } from '#messages/plan.ts';
import { type Draft, list, membersOf } from './draft.ts';

export function restoreAccess(draft: Draft): void {
  const expiring = draft.find('certificate-expiry');
  const ofMembers = expiring.filter(({ member }) => member !== null);
  const ofClient = expiring.filter((one) => factsOf(one, 'certificate')?.role === 'client');
  const renewal = planMessage('renew-certificate', { names: list(membersOf(ofMembers)) });
  draft.add(ofMembers, 'renew-certificate', joinMessages(renewal, ...draft.renewal));
  const commands = ofMembers.length === 0 ? draft.renewal : [];
  draft.add(ofClient, 'renew-client', joinMessages(planMessage('renew-client'), ...commands));
  for (const finding of draft.find('wrong-certificate')) {
    const url = factsOf(finding, 'certificate')?.url ?? '';
    const text = planMessage('replace-certificate', { name: finding.member ?? url, url });
    draft.add([finding], 'replace-certificate', text);
  }
  const exhausted = draft.find('descriptors');
  const names = list(membersOf(exhausted));
  draft.add(exhausted, 'free-descriptors', planMessage('free-descriptors', { names }));
  const stale = draft.find('stale-endpoint');
  const urls = list(stale.flatMap((finding) => factsOf(finding, 'address')?.url ?? []));
  draft.add(stale, 'drop-address', planMessage('drop-address', { urls }));
}

/** Returns the findings about a CA that all members share. Replacing it needs restarts, so it is planned later. */
export function expiringAuthorities(draft: Draft): Detection[] {
  return draft
    .find('certificate-expiry')
    .filter((one) => one.member === null && factsOf(one, 'certificate')?.role !== 'client');
}
