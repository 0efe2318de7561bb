/** Implements `raftdeck storage reclaim`. The steps are in services/storage/reclaim.ts. */

import { CodedError, hasCode } from '#base/errors.ts';
import { formatSize } from '#common/sizes.ts';
import { WARN_SHARE } from '#common/storage/quota-warning.ts';
import { needsConsent, needsOnlyDefragmentation, reclaimTarget } from '#common/storage/reclaim.ts';
import type { ReclaimEvent, ReclaimPlan, ResizedMember } from '#contract/storage/reclaim.ts';
import type { StorageMember } from '#contract/storage/view.ts';
import { storageMessage } from '#messages/storage.ts';
import { failure } from '#remote/failure.ts';
import { checkEqualData } from '#services/storage/equal-data.ts';
import { reportDenial } from '../keys/bulk/denied-plan.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output } from '../output/output.ts';
import { requireConsent } from '../prompt.ts';
import { suggest } from '../suggested-command.ts';
import { type ClusterFlags, clusterName, type Target, withCluster } from '../target/cluster.ts';

const KUBERNETES_FACTS =
  'the Kubernetes API server already compacts this store, and a defragmentation is probably enough';
const KUBERNETES_NOTE = `Note: ${KUBERNETES_FACTS}. To keep the history that it and a recovery need, run instead`;
/** With --yes the compaction follows immediately, so the advice is for the next run. */
const KUBERNETES_WARNING = `Warning: compacting as requested, although ${KUBERNETES_FACTS}. To keep its history next time, use`;
const FORCE_HINT = 'or add --force to accept that writes stop while a member is defragmented';

export interface ReclaimFlags extends ClusterFlags {
  keepRevisions: number;
  yes?: true;
  /** Defragment even if the other members are not a quorum, and disarm even if a member cannot be checked. */
  force?: true;
  json?: true;
}

interface Plan extends ReclaimPlan {
  /** null if the history is already compacted that far. */
  compactTo: number | null;
}

/** Resolves with exit code 1 if a member was skipped. Throws if a step fails or the database stays full. */
export function reclaimStorage(flags: ReclaimFlags, output: Output): Promise<number> {
  return withCluster(flags, output, async (target) => {
    const plan = await readPlan(target, flags, output);
    const { compactTo, skipped } = plan;
    const code = skipped.length === 0 ? EXIT_OK : EXIT_FAILURE;
    if (compactTo !== null && needsOnlyDefragmentation(plan)) {
      const advice = flags.dryRun || !flags.yes ? KUBERNETES_NOTE : KUBERNETES_WARNING;
      output.err(`${advice}: ${suggest(['storage', 'defragment'], target.again)}\n`);
    }
    if (flags.dryRun) {
      const members = plan.members.map(({ name }) => name);
      const disarms = plan.isFull && plan.obstacle === null;
      const result = { dryRun: true, compactTo, members, skipped, disarms };
      output.out(flags.json ? jsonLine(result) : planText(plan));
      reportDenial(plan, {}, output);
      return code;
    }
    await requireConsent(
      { plan: planText(plan), question: questionOf(plan, target) },
      flags,
      output,
    );
    const events: ReclaimEvent[] = [];
    try {
      await run(target, plan, flags, (event) => {
        events.push(event);
        if (event.kind === 'checked') warnOfSizes(event.members, output);
        const line = eventLine(event);
        if (line !== null) (flags.json ? output.err : output.out)(`${line}\n`);
      });
    } catch (error) {
      throw withCommandHint(error, events.at(-1), target.again);
    } finally {
      // The result is printed even if the alarm stays active.
      const members = events.find((event) => event.kind === 'checked')?.members;
      const disarmed = events.some(({ kind }) => kind === 'disarmed');
      const compactedTo = events.find((event) => event.kind === 'compacted')?.revision ?? null;
      const result = { compactedTo, members, skipped, disarmed };
      if (flags.json && members !== undefined) output.out(jsonLine(result));
    }
    return code;
  });
}

/** Warns of the skipped members, and throws if the app would refuse the plan. */
async function readPlan(
  { client, clusterId, again }: Target,
  { keepRevisions, force, dryRun }: ReclaimFlags,
  output: Output,
): Promise<Plan> {
  const plan = await client.call('storage.reclaimPlan', {
    clusterId,
    requiresAll: !force,
    acceptsDenial: dryRun,
  });
  requireEqualData(plan, again, force);
  for (const { name, reason } of plan.skipped) output.err(`Warning: skipping ${name}: ${reason}\n`);
  if (plan.outage !== null && needsConsent(plan) && !force) {
    const { name, failing } = plan.outage;
    const hint = `repair ${failing.join(', ')} first, ${FORCE_HINT}`;
    throw failure('FailedPrecondition', storageMessage('reclaimOutage', { name }), hint);
  }
  return { ...plan, compactTo: reclaimTarget(plan, keepRevisions) };
}

/** Throws the service's refusal before the prompt and in a dry run, with the command that finds the cause. */
export function requireEqualData(plan: ReclaimPlan, again: string, force = false): void {
  const refusal = checkEqualData(plan, force);
  if (refusal === null) return;
  const hint = `find the member that differs, and the steps that repair it: ${suggest(['doctor'], again)}`;
  throw new CodedError(refusal.code, refusal.message, { hint });
}

export function defragmentStep(member: StorageMember): string {
  const { name, role, dbSizeBytes, dbSizeInUseBytes } = member;
  const need = `which needs up to ${formatSize(dbSizeInUseBytes)} of free disk space`;
  return `defragment ${name} (${role}, ${formatSize(dbSizeBytes)}), ${need}`;
}

export function resizedLine(member: Omit<ResizedMember, 'quotaBytes'>): string {
  const { name, beforeBytes, afterBytes } = member;
  return `Defragmented ${name}: ${formatSize(beforeBytes)} to ${formatSize(afterBytes)}`;
}

async function run(
  { client, clusterId }: Target,
  { compactTo, members, isFull }: Plan,
  { force }: ReclaimFlags,
  onEvent: (event: ReclaimEvent) => void,
): Promise<void> {
  // A plan without steps succeeds on a read-only or guarded cluster too.
  if (compactTo === null && members.length === 0 && !isFull) {
    return onEvent({ kind: 'checked', members: [] });
  }
  const nodes = members.map(({ name }) => name);
  const input = { clusterId, compactTo, nodes, insist: force === true, requiresAll: !force };
  await client.follow('storage.reclaim', input, (event) => {
    onEvent(event);
    return false;
  });
}

function planText({ compactTo, members, isFull, obstacle }: Plan): string {
  const last = obstacle === null ? 'disarm the NOSPACE alarm' : `not disarm: ${obstacle.message}`;
  const steps = [
    ...(compactTo === null ? [] : [`compact: delete the history before revision ${compactTo}`]),
    ...members.map(defragmentStep),
    ...(isFull ? [last] : []),
  ];
  return steps.map((step) => `Would ${step}\n`).join('') || 'There is nothing to reclaim.\n';
}

function questionOf({ compactTo, members }: Plan, target: Target): string {
  const compacts = compactTo === null ? '' : `compacts to revision ${compactTo} and `;
  return `This ${compacts}defragments ${countMembers(members.length)} of ${clusterName(target)}.`;
}

/** Returns null for an event that is not printed. */
function eventLine(event: ReclaimEvent): string | null {
  switch (event.kind) {
    case 'compacted':
      return `${event.isRepeated ? 'Already compacted' : 'Compacted'} to revision ${event.revision}`;
    case 'defragmented':
      return resizedLine(event);
    case 'disarmed':
      return 'Disarmed the NOSPACE alarm';
    default:
      return null;
  }
}

/** Warns of each member that may raise the alarm again soon. */
function warnOfSizes(members: readonly ResizedMember[], output: Output): void {
  for (const { name, afterBytes, quotaBytes } of members) {
    if (quotaBytes === null) {
      output.err(`Warning: the quota of ${name} is unknown, so it may still be full.\n`);
    } else if (afterBytes >= WARN_SHARE * quotaBytes) {
      const use = `${formatSize(afterBytes)} of its quota of ${formatSize(quotaBytes)}`;
      output.err(`Warning: ${name} still uses ${use}.\n`);
    }
  }
}

/** Adds the command that finds out why the database is still full. */
function withCommandHint(error: unknown, last: ReclaimEvent | undefined, again: string): unknown {
  if (!hasCode(error, 'NoSpace')) return error;
  const withHint = (hint: string) => new CodedError(error.code, error.message, { hint });
  if (last?.kind === 'checking') {
    return withHint(`${error.hint}; to find large keys: ${suggest(['keys', 'usage'], again)}`);
  }
  if (last?.kind !== 'confirming') return error;
  return withHint(`find the member that is full: ${suggest(['doctor'], again)}`);
}

export function countMembers(count: number): string {
  return count === 1 ? '1 member' : `${count} members`;
}
