/** Disarms one type of alarm, after checking that its cause is gone. */

import { scoped } from '#base/disposable.ts';
import { differingNames, divergenceOf } from '#common/members/divergence.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { AlarmType, Disarmed } from '#contract/storage/storage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { featuresMessage } from '#messages/features.ts';
import { storageMessage } from '#messages/storage.ts';
import {
  AlarmRequest_AlarmAction,
  KVService,
  RangeRequest,
  AlarmType as WireType,
} from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { MemberClient } from '../members/member-client.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { alarmsIn } from '../overview/overview-model.ts';
import { failure } from '../shared/errors.ts';
import { hexToId } from '../shared/ids.ts';
import { corruptRefusal } from './corrupt-alarm.ts';
import { disarmRefusal } from './free-space.ts';
import { compareHashes } from './storage-checks.ts';

const TYPES: readonly AlarmType[] = ['NOSPACE', 'CORRUPT'];
const READ = RangeRequest.create({ key: Buffer.of(0), countOnly: true });
/** Longer than an election with etcd's default timing. */
const READ_TIMEOUT_MS = 5_000;

interface AlarmedCluster {
  etcd: EtcdConnection;
  monitor: ClusterMonitor;
  view(): StorageView;
}

interface ExaminedCluster extends AlarmedCluster {
  nodes: readonly NodeView[];
  signal: AbortSignal;
}

/** The IDs that the alarms of each type name. */
type Alarms = Record<AlarmType, string[]>;

export async function disarm(
  cluster: AlarmedCluster,
  request: CallParsed<'storage.disarm'>,
  signal: AbortSignal,
): Promise<Disarmed> {
  // The members' addresses and sizes are current only while the cluster is followed.
  using _interest = scoped(cluster.monitor.follow(() => {}));
  // The last poll may predate a defragmentation or a removal.
  const { nodes } = await cluster.monitor.examine({ depth: 'progress', signal });
  return await checkAndDisarm({ ...cluster, nodes, signal }, request);
}

async function checkAndDisarm(
  cluster: ExaminedCluster,
  { type, memberId, requiresAll }: CallParsed<'storage.disarm'>,
): Promise<Disarmed> {
  const { etcd, monitor } = cluster;
  const alarms = await activeAlarms(cluster);
  const disarmed = memberId === undefined ? alarms[type] : [memberId];
  if (disarmed.length === 0) return { disarmed, remaining: typesIn(alarms) };
  const refusal =
    type === 'CORRUPT'
      ? await differenceIn(cluster, alarms, requiresAll)
      : (corruptionIn(alarms) ?? disarmRefusal(cluster.view(), requiresAll));
  if (refusal !== null) throw refusal;
  const action = AlarmRequest_AlarmAction.DEACTIVATE;
  for (const id of disarmed) {
    await etcd.alarm({ action, memberID: hexToId(id), alarm: WireType[type] });
  }
  monitor.record({ node: null, kind: 'alarm', text: `alarm ${type} disarmed`, detail: { type } });
  if (memberId !== undefined) return {};
  const remaining = typesIn(await activeAlarms(cluster));
  if (remaining.includes(type)) throw raisedAgain(type);
  return { disarmed, remaining };
}

function typesIn(alarms: Alarms): AlarmType[] {
  return TYPES.filter((type) => alarms[type].length > 0);
}

/** Reads the status of one member, after a linearizable read has brought it up to date. See `alarmsIn` for the reason. */
async function activeAlarms({ etcd, nodes, signal }: ExaminedCluster): Promise<Alarms> {
  const voters = nodes.filter(({ reach, isLearner }) => reach === 'answers' && !isLearner);
  const member = voters.find(({ isWorking }) => isWorking) ?? voters[0];
  if (member === undefined) throw noStatus(nodes);
  using line = scoped(new MemberClient(etcd, member));
  const limits = { timeoutMs: READ_TIMEOUT_MS, requireLeader: true, signal };
  const unread = await line.read(KVService.range, READ, limits).then(
    () => null,
    (error: unknown) => error,
  );
  const alarms = alarmsIn((await line.status(signal)).errors);
  // An alarm can make reads fail, but the absence of one counts only on a member that is current.
  if (unread !== null && alarms.length === 0) throw unread;
  const idsOf = (type: AlarmType) =>
    alarms.flatMap((one) => (one.type === type ? one.memberId : []));
  return { NOSPACE: idsOf('NOSPACE'), CORRUPT: idsOf('CORRUPT') };
}

/** Explains why no voter reports its status. A rejection without an error is a missing permission. */
function noStatus(nodes: readonly NodeView[]): Error {
  const rejecting = nodes.find(({ reach }) => reach === 'refuses');
  if (rejecting?.error) return failure('Unauthenticated', rejecting.error);
  if (rejecting !== undefined) return failure('PermissionDenied', featuresMessage('statusDenied'));
  const reason = nodes.find(({ error }) => error !== null)?.error;
  return failure('Unavailable', reason ?? featuresMessage('noMemberResponds'));
}

/** In etcd 3.5, disarming NOSPACE also lifts the restrictions of CORRUPT, although that alarm stays listed. */
function corruptionIn({ CORRUPT }: Alarms): Error | null {
  if (CORRUPT.length === 0) return null;
  return failure(
    'FailedPrecondition',
    storageMessage('corruptFirst'),
    storageMessage('findCorrupt'),
  );
}

async function differenceIn(
  cluster: ExaminedCluster,
  { CORRUPT: alarmedIds }: Alarms,
  requiresAll: boolean,
): Promise<Error | null> {
  const { monitor, nodes, signal } = cluster;
  const comparison = await compareHashes(cluster, { signal }, nodes);
  signal.throwIfAborted();
  const suspects = differingNames(divergenceOf(monitor.overview().diagnosis));
  const { hasMemberList } = monitor.observations();
  return corruptRefusal({ nodes, hasMemberList, comparison, suspects, alarmedIds }, requiresAll);
}

function raisedAgain(type: AlarmType): Error {
  return type === 'NOSPACE'
    ? failure('NoSpace', storageMessage('alarmReturned'), storageMessage('findFull'))
    : failure(
        'FailedPrecondition',
        storageMessage('corruptReturned'),
        storageMessage('findCorrupt'),
      );
}
