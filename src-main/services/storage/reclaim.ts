/** Compacts the history, defragments each member and disarms the NOSPACE alarm, for the UI and the command line. */

import { fallbackOn, hasCode } from '#base/errors.ts';
import { defragOrder } from '#common/storage/defrag-order.ts';
import { needsConsent } from '#common/storage/reclaim.ts';
import type { ReclaimEvent, ReclaimPlan } from '#contract/storage/reclaim.ts';
import type { StorageMember, StorageView } from '#contract/storage/view.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { storageMessage } from '#messages/storage.ts';
import { usersMessage } from '#messages/users.ts';
import { maintenanceEffect } from '../members/quorum-guard.ts';
import { failure, toContractError } from '../shared/errors.ts';
import type { ClusterAccess } from '../users/access.ts';
import { checkEqualData } from './equal-data.ts';
import { disarmRefusal, fullMember } from './free-space.ts';
import type { Examined, StorageInspector } from './storage.ts';

/** The members report a disarmed alarm with their next status. */
const DISARM_WAIT_MS = 15_000;
/** Members have the same data, so one that stays this much larger had not finished its compaction. */
const UNEVEN_FACTOR = 1.5;

export type ReclaimedStorage = Pick<
  StorageInspector,
  'examine' | 'viewWhere' | 'requireAddressable' | 'compact' | 'defragment' | 'disarm' | 'isRoot'
> & { access: Pick<ClusterAccess, 'fresh'> };
type Request = StreamParsed<'storage.reclaim'>;
type Events<Result = void> = AsyncGenerator<ReclaimEvent, Result>;

interface Resized extends StorageMember {
  beforeBytes: number;
}

export async function planReclaim(
  storage: ReclaimedStorage,
  requiresAll: boolean,
  acceptsDenial = false,
): Promise<ReclaimPlan> {
  const examined = await storage.examine();
  const plan = planOf(examined, requiresAll);
  if (examined.view.store === 'database') return plan;
  // A plan changes nothing, so an unknown role is left to the run.
  const principal = await storage.access.fresh();
  if (principal.kind === 'unknown' || principal.kind === 'unrestricted') return plan;
  if (!acceptsDenial) throw needsRoot();
  return {
    ...plan,
    denial: { error: toContractError(needsRoot()), isReviewer: principal.keys.isReadOnly },
  };
}

/** Stops at the first failure, so that at most one member is unavailable. A consumer that leaves stops it between steps. */
export async function* reclaim(storage: ReclaimedStorage, request: Request): Events {
  const examined = await storage.examine();
  const plan = planOf(examined, request.requiresAll);
  const isOnlyCompaction = request.nodes.length === 0 && plan.members.length > 0;
  if (request.compactTo !== null && !isOnlyCompaction) await confirmRoot(storage, examined);
  const members = requireSafe(plan, request);
  // A proxy that balances each request passes the compaction, which cannot be undone, but no defragmentation.
  for (const node of examined.nodes) {
    if (request.nodes.includes(node.name)) await storage.requireAddressable(node);
  }
  if (request.compactTo !== null) yield* compact(storage, request, request.compactTo);
  const resized = yield* defragment(storage, request, members);
  yield { kind: 'checking' };
  const full = fullMember(resized);
  if (full !== null) throw full;
  yield {
    kind: 'checked',
    members: resized.map(({ name, beforeBytes, dbSizeBytes, quotaBytes }) => ({
      name,
      beforeBytes,
      afterBytes: dbSizeBytes,
      quotaBytes,
    })),
  };
  if (plan.isFull) yield* disarm(storage, request);
  yield { kind: 'done' };
}

/**
 * Only root may defragment, but older versions of etcd let any user compact, which cannot be undone. Throws unless etcd
 * confirms the permission. Nodes on a SQL database have no files.
 */
async function confirmRoot(storage: ReclaimedStorage, { view }: Examined): Promise<void> {
  if (view.store === 'database') return;
  // A server without the Auth service has no users.
  const isRoot = await storage.isRoot().catch(fallbackOn('Unsupported', true));
  if (!isRoot) throw needsRoot();
}

function needsRoot(): Error {
  return failure('PermissionDenied', usersMessage('reclaimNeedsRoot'), usersMessage('useRoot'));
}

function planOf({ view, nodes, diverged }: Examined, requiresAll: boolean): ReclaimPlan {
  const hasFiles = view.store !== 'database';
  const members = hasFiles ? defragOrder(view.members) : [];
  const learners = view.members.filter(({ role }) => role === 'learner');
  const skipped = [
    ...view.unreachable.flatMap(({ name, error, why }) =>
      why === 'notStarted' ? [] : { name, reason: error },
    ),
    ...learners.map(({ name }) => ({ name, reason: storageMessage('learnerSkipped').text })),
  ];
  const [outage = null] = members.flatMap(({ name }) => {
    const { risk, failing } = maintenanceEffect(nodes, name);
    return risk === 'noQuorum' ? { name, failing } : [];
  });
  const emptied = members.map((member) => ({ ...member, dbSizeBytes: 0 }));
  const refusal = disarmRefusal({ ...view, members: [...emptied, ...learners] }, requiresAll);
  return {
    revision: view.revision,
    compactRevision: view.compactRevision,
    members,
    skipped: hasFiles ? skipped : [],
    isFull: view.alarms.some(({ type }) => type === 'NOSPACE'),
    isCorrupt: view.alarms.some(({ type }) => type === 'CORRUPT'),
    diverged,
    outage,
    obstacle: refusal && toContractError(refusal),
  };
}

/**
 * Returns the requested members in their current order. It throws now if a later step would be refused, when the
 * history has already been deleted. The cluster may have changed since the user saw the plan.
 */
function requireSafe(plan: ReclaimPlan, { nodes, insist }: Request): StorageMember[] {
  const refusal = checkEqualData(plan, insist);
  if (refusal !== null) throw refusal;
  const gone = nodes.find((node) => !plan.members.some(({ name }) => name === node));
  if (gone !== undefined) {
    const message = storageMessage('reclaimMemberGone', { name: gone });
    throw failure('FailedPrecondition', message, storageMessage('reclaimAgain'));
  }
  if (plan.outage !== null && needsConsent(plan) && !insist) {
    const { name, failing } = plan.outage;
    const hint = storageMessage('repairFirst', { names: failing.join(', ') });
    throw failure('FailedPrecondition', storageMessage('reclaimOutage', { name }), hint);
  }
  return plan.members.filter(({ name }) => nodes.includes(name));
}

async function* compact(storage: ReclaimedStorage, { clusterId }: Request, wanted: number): Events {
  yield { kind: 'compacting' };
  let isRepeated = false;
  let revision = wanted;
  try {
    ({ revision } = await storage.compact({ clusterId, revision, physical: true }));
  } catch (error) {
    if (!hasCode(error, 'Compacted')) throw error;
    isRepeated = true;
  }
  yield { kind: 'compacted', revision, isRepeated };
}

async function* defragment(
  storage: ReclaimedStorage,
  { clusterId, insist }: Request,
  members: readonly StorageMember[],
): Events<Resized[]> {
  async function* once(member: StorageMember): Events<Resized> {
    const { name } = member;
    yield { kind: 'defragmenting', name };
    const result = await storage.defragment({ clusterId, node: name, insist });
    const { beforeBytes, afterBytes, unverified = [] } = result;
    yield { kind: 'defragmented', name, beforeBytes, afterBytes, unverified };
    return { ...member, beforeBytes, dbSizeBytes: afterBytes };
  }
  const resized: Resized[] = [];
  for (const member of members) resized.push(yield* once(member));
  const limitBytes = UNEVEN_FACTOR * Math.min(...resized.map(({ dbSizeBytes }) => dbSizeBytes));
  for (const member of resized.filter(({ dbSizeBytes }) => dbSizeBytes > limitBytes)) {
    member.dbSizeBytes = (yield* once(member)).dbSizeBytes;
  }
  return resized;
}

async function* disarm(storage: ReclaimedStorage, { clusterId, requiresAll }: Request): Events {
  yield { kind: 'disarming' };
  await storage.disarm({ clusterId, type: 'NOSPACE', requiresAll });
  yield { kind: 'confirming' };
  const isClear = (view: StorageView) => view.alarms.length === 0 && view.members.length > 0;
  if (!isClear(await storage.viewWhere(isClear, DISARM_WAIT_MS))) {
    throw failure('NoSpace', storageMessage('alarmReturned'), storageMessage('findFull'));
  }
  yield { kind: 'disarmed' };
}
