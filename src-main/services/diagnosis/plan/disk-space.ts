/** The disk space that a defragmentation needs, and the ways on if a disk lacks it. */
import type { Message } from '#base/message.ts';
import { whereToSet } from '#common/diagnosis/deployments.ts';
import { joinMessages, type StepParts } from '#common/diagnosis/step.ts';
import { formatSize } from '#common/sizes.ts';
import type { Detection } from '#contract/diagnosis/findings.ts';
import type { StepCommand } from '#contract/diagnosis/steps.ts';
import { planMessage } from '#messages/plan.ts';
import { type Draft, list, namesOf } from './draft.ts';

const MIB = 1024 ** 2;
/** A database that has just filled its quota then uses two thirds of the new one, which is below the warning. */
const QUOTA_FACTOR = 1.5;

export function listFailed(draft: Draft): string[] {
  return namesOf(draft.members.filter((one) => one.hasFailedDefragmentation));
}

/** Appends the need for disk space. The new file holds what is in use, which a compaction can only reduce. */
export function withDiskSpace(draft: Draft, text: Message): Message {
  if (draft.situation.isOnDatabase) return text;
  const bytes = Math.max(0, ...draft.members.map(({ state }) => state?.dbSizeInUseBytes ?? 0));
  const size = formatSize(Math.ceil(bytes / MIB) * MIB);
  const need = bytes > 0 ? planMessage('needs-disk', { size }) : planMessage('needs-disk-unknown');
  return joinMessages(text, need);
}

/** Adds a step whose command defragments. After a failure, it applies only once the user has found the space. */
export function addDefragmenting(
  draft: Draft,
  serves: readonly Detection[],
  id: string,
  text: Message,
  parts: StepParts & { command: StepCommand },
): void {
  const members = listFailed(draft);
  if (members.length === 0) {
    draft.add(serves, id, withDiskSpace(draft, text), parts);
    return;
  }
  const clear = planMessage('free-disk', { names: list(members) });
  draft.add(serves, 'free-disk', withDiskSpace(draft, clear), { members });
  const condition = planMessage('if-disk-free', { args: parts.command.args.join(' ') });
  draft.add(serves, id, joinMessages(condition, text), {
    ...parts,
    command: null,
    isFallback: true,
  });
}

/** A higher quota needs no disk space at first, because etcd reuses the free pages of its file. */
export function offerHigherQuota(draft: Draft, serves: readonly Detection[]): void {
  // Storage offers that for a local cluster.
  if (draft.situation.isLocal) return;
  const sizes = draft.members.flatMap(({ state }) => [
    state?.dbSizeBytes ?? 0,
    state?.quotaBytes ?? 0,
  ]);
  const bytes = Math.ceil((QUOTA_FACTOR * Math.max(0, ...sizes)) / MIB) * MIB;
  const text = joinMessages(
    planMessage('raise-quota-instead', { bytes }),
    ...whereToSet(draft.deployment, 'cluster'),
  );
  draft.add(serves, 'raise-quota-instead', text, {
    members: namesOf(draft.members),
    interrupts: draft.outageOf(),
    isFallback: true,
  });
}
