/** Implements `raftdeck storage reclaim`. */
import { CodedError } from '#base/errors.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { formatSize } from '#contract/sizes.ts';
import { defragOrder } from '#contract/storage/defrag-order.ts';
import { WARN_SHARE } from '#contract/storage/quota-warning.ts';
import type { StorageMember, StorageView } from '#contract/storage/view.ts';
import { maintenanceEffect } from '#services/members/quorum-guard.ts';
import { disarmObstacle, fullMember } from '#services/storage/free-space.ts';
import { currentOverview } from './clusters/cluster-state.ts';
import { jsonLine } from './keys/read.ts';
import { type ClusterFlags, type Target, withCluster } from './keys/target/cluster.ts';
import { EXIT_FAILURE, EXIT_OK, type Output } from './output/output.ts';
import { canPrompt, confirmOnTerminal } from './prompt.ts';

/** The members report a disarmed alarm with their next status. */
const DISARM_WAIT_MS = 15_000;
/** Members have the same data, so one that stays this much larger had not finished its compaction. */
const UNEVEN_FACTOR = 1.5;
const FORCE_HINT = 'or add --force to accept that writes stop while a member is defragmented';

export interface ReclaimFlags extends ClusterFlags {
  keepRevisions: number;
  yes?: true;
  /** Defragment even if the other members are not a quorum, and disarm even if a member cannot be checked. */
  force?: true;
  json?: true;
}

interface Plan {
  /** null if the history is already compacted that far. */
  compactTo: number | null;
  members: StorageMember[];
  /** The members that cannot be defragmented from here. */
  skipped: { name: string; reason: string }[];
  alarms: StorageView['alarms'];
  /** Why the alarm would stay active, even if the defragmentation frees enough space. */
  obstacle: CodedError | null;
}

interface Resized extends StorageMember {
  beforeBytes: number;
  afterBytes: number;
}

/** Resolves with exit code 1 if a member was skipped. Throws if a step fails or the database stays full. */
export function reclaimStorage(flags: ReclaimFlags, output: Output): Promise<number> {
  return withCluster({ ...flags, isLong: true }, output, async (target) => {
    // The overview is otherwise incomplete just after a start.
    await target.client.call('diagnosis.run', { clusterId: target.clusterId, depth: 'progress' });
    const plan = planOf(await viewWhere(target, () => true), flags, target.again);
    const { compactTo, skipped } = plan;
    for (const { name, reason } of skipped) output.err(`Warning: skipping ${name}: ${reason}\n`);
    const code = skipped.length === 0 ? EXIT_OK : EXIT_FAILURE;
    if (skipped.length > 0 && !flags.force) await requireSpareMember(target, plan);
    if (flags.dryRun) {
      const members = plan.members.map(({ name }) => name);
      const disarms = plan.alarms.length > 0 && plan.obstacle === null;
      const result = { dryRun: true, compactTo, members, skipped, disarms };
      output.out(flags.json ? jsonLine(result) : planText(plan));
      return code;
    }
    if (!flags.yes && canPrompt() && !(await confirmOnTerminal(planText(plan), output))) {
      throw new CodedError<ContractErrorCode>('Cancelled', 'nothing was changed');
    }
    const report = (line: string) => (flags.json ? output.err : output.out)(`${line}\n`);
    if (compactTo !== null) report(await compact(target, compactTo));
    const resized = await defragment(target, plan.members, flags.force === true, report);
    requireFreeSpace(resized, target.again, output);
    const members = resized.map(({ name, beforeBytes, afterBytes, quotaBytes }) => ({
      name,
      beforeBytes,
      afterBytes,
      quotaBytes,
    }));
    let disarmed = false;
    try {
      if (plan.alarms.length > 0) {
        report(await disarm(target, plan.alarms, !flags.force));
        disarmed = true;
      }
    } finally {
      if (flags.json) output.out(jsonLine({ compactedTo: compactTo, members, skipped, disarmed }));
    }
    return code;
  });
}

function planOf(view: StorageView, { keepRevisions, force }: ReclaimFlags, again: string): Plan {
  if (view.alarms.some(({ type }) => type === 'CORRUPT')) {
    const message = 'the CORRUPT alarm is active, and compaction would delete the evidence';
    const hint = `find the member that differs: raftdeck doctor${again}`;
    throw new CodedError<ContractErrorCode>('FailedPrecondition', message, { hint });
  }
  const revision = view.revision - keepRevisions;
  const hasFiles = view.store !== 'database';
  const learners = view.members.filter(({ role }) => role === 'learner');
  const skipped = [
    ...view.unreachable.flatMap(({ name, error, why }) =>
      why === 'notStarted' ? [] : { name, reason: error },
    ),
    ...learners.map(({ name }) => ({ name, reason: 'etcd does not defragment a learner' })),
  ];
  const emptied = defragOrder(view.members).map((member) => ({ ...member, dbSizeBytes: 0 }));
  return {
    compactTo: revision > Math.max(1, view.compactRevision ?? 0) ? revision : null,
    members: hasFiles ? defragOrder(view.members) : [],
    skipped: hasFiles ? skipped : [],
    alarms: view.alarms,
    obstacle: disarmObstacle({ ...view, members: [...emptied, ...learners] }, !force),
  };
}

/** Throws now if a defragmentation would be refused later, when the history has already been deleted. */
async function requireSpareMember({ client, clusterId }: Target, plan: Plan): Promise<void> {
  const { nodes } = await currentOverview(client, clusterId);
  for (const { name } of plan.members) {
    const { risk, failing } = maintenanceEffect(nodes, name);
    if (risk !== 'noQuorum') continue;
    const message = `nothing was changed, because defragmenting ${name} would cost the quorum`;
    const hint = `repair ${failing.join(', ')} first, ${FORCE_HINT}`;
    throw new CodedError<ContractErrorCode>('FailedPrecondition', message, { hint });
  }
}

function planText({ compactTo, members, alarms, obstacle }: Plan): string {
  const last = obstacle === null ? 'disarm the NOSPACE alarm' : `not disarm: ${obstacle.message}`;
  const steps = [
    ...(compactTo === null ? [] : [`compact: delete the history before revision ${compactTo}`]),
    ...members.map(
      ({ name, role, dbSizeBytes }) => `defragment ${name} (${role}, ${formatSize(dbSizeBytes)})`,
    ),
    ...(alarms.length === 0 ? [] : [last]),
  ];
  return steps.map((step) => `Would ${step}\n`).join('') || 'There is nothing to reclaim.\n';
}

async function compact({ client, clusterId }: Target, revision: number): Promise<string> {
  try {
    await client.call('storage.compact', { clusterId, revision, physical: true });
    return `Compacted to revision ${revision}`;
  } catch (error) {
    if (!(error instanceof CodedError) || error.code !== 'Compacted') throw error;
    return `Already compacted to revision ${revision}`;
  }
}

/** Stops at the first failure, so that at most one member is unavailable. */
async function defragment(
  { client, clusterId }: Target,
  members: readonly StorageMember[],
  insist: boolean,
  report: (line: string) => void,
): Promise<Resized[]> {
  const once = async (node: string) => {
    const { beforeBytes, afterBytes } = await client.call('storage.defragment', {
      clusterId,
      node,
      insist,
    });
    report(`Defragmented ${node}: ${formatSize(beforeBytes)} to ${formatSize(afterBytes)}`);
    return { beforeBytes, afterBytes };
  };
  const resized: Resized[] = [];
  for (const member of members) resized.push({ ...member, ...(await once(member.name)) });
  const smallest = Math.min(...resized.map(({ afterBytes }) => afterBytes));
  for (const member of resized.filter(({ afterBytes }) => afterBytes > UNEVEN_FACTOR * smallest)) {
    member.afterBytes = (await once(member.name)).afterBytes;
  }
  return resized;
}

/** Throws if a defragmented member would raise the alarm with the next write, and warns if it may do so soon. */
function requireFreeSpace(members: readonly Resized[], again: string, output: Output): void {
  const full = fullMember(members.map((one) => ({ ...one, dbSizeBytes: one.afterBytes })));
  if (full !== null) {
    const hint = `${full.hint}; to find large keys: raftdeck keys usage${again}`;
    throw new CodedError(full.code, full.message, { hint });
  }
  for (const { name, afterBytes, quotaBytes } of members) {
    if (quotaBytes === null) {
      output.err(`Warning: the quota of ${name} is unknown, so it may still be full.\n`);
    } else if (afterBytes >= WARN_SHARE * quotaBytes) {
      const use = `${formatSize(afterBytes)} of its quota of ${formatSize(quotaBytes)}`;
      output.err(`Warning: ${name} still uses ${use}.\n`);
    }
  }
}

async function disarm(
  target: Target,
  alarms: Plan['alarms'],
  requiresAll: boolean,
): Promise<string> {
  const { client, clusterId, again } = target;
  // A member may have raised its own alarm meanwhile.
  const current = await viewWhere(target, () => true);
  for (const memberId of new Set([...alarms, ...current.alarms].map((one) => one.memberId))) {
    await client.call('storage.disarm', { clusterId, memberId, type: 'NOSPACE', requiresAll });
  }
  const deadlineMs = performance.now() + DISARM_WAIT_MS;
  const isClear = (view: StorageView) => view.alarms.length === 0 && view.members.length > 0;
  const after = await viewWhere(target, (view) => isClear(view) || performance.now() > deadlineMs);
  if (isClear(after)) return 'Disarmed the NOSPACE alarm';
  throw new CodedError<ContractErrorCode>('NoSpace', 'the NOSPACE alarm was raised again', {
    hint: `find the member that is full: raftdeck doctor${again}`,
  });
}

async function viewWhere(
  { client, clusterId }: Target,
  holds: (view: StorageView) => boolean,
): Promise<StorageView> {
  let last: StorageView | undefined;
  await client.follow('storage.follow', { clusterId }, (view) => {
    last = view;
    return holds(view);
  });
  if (last !== undefined) return last;
  throw new CodedError<ContractErrorCode>('Unavailable', 'the app did not report the storage');
}
