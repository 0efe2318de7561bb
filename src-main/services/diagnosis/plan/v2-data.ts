/** The steps that remove the v2 keys, and the v2 requests in the WAL, with which etcd 3.6 does not start. */
import { howToApply } from '#common/diagnosis/deployments.ts';
import { joinMessages, step } from '#common/diagnosis/step.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import { planMessage } from '#messages/plan.ts';
import type { Draft } from './draft.ts';
import { forceSnapshot, restart } from './versions.ts';

export function clearV2(): Step {
  return step('clear-v2', planMessage('clear-v2'));
}

export function snapshotV2(draft: Draft): Step {
  const { behind } = draft.path;
  const text = joinMessages(planMessage('snapshot-v2'), forceSnapshot(draft, behind));
  return restart(draft, 'snapshot-v2', behind, text);
}

export function checkV2({ path: { from: version, upgrade } }: Draft): Step {
  const patch = upgrade?.requiredPatch ?? version;
  return step('check-v2', planMessage('check-v2', { version, patch }));
}

/** Returns the check of the data folders, and the cures for what it may find while the v2 API is off. */
export function verifyV2(draft: Draft): Step[] {
  const { behind: members } = draft.path;
  const fallback = { members, interrupts: draft.outageOf(members), isFallback: true } as const;
  const ofRequests = joinMessages(
    planMessage('if-v2'),
    planMessage('snapshot-v2'),
    forceSnapshot(draft, members),
    planMessage('check-v2-again'),
  );
  const ofKeys = joinMessages(
    planMessage('if-v2-keys'),
    ...howToApply(draft.deployment, 'temporary'),
    planMessage('clear-v2'),
    planMessage('end-v2'),
  );
  return [
    checkV2(draft),
    step('snapshot-v2', ofRequests, fallback),
    step('clear-v2', ofKeys, fallback),
  ];
}
