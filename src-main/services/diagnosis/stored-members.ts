/** Compares the members in each member's database with the cluster's membership. */
import { idToHex } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import type { Message } from '#base/message.ts';
import { shownName } from '#common/escapes.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { MAX_HASHED_BYTES } from '#contract/storage/storage.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { upgradeMessage } from '#messages/upgrade.ts';
import { ClusterService, MemberListRequest } from '#proto/etcd/rpc.ts';
import { appliesTo } from '#remote/etcd-facts.ts';
import { MemberClient } from '../members/member-client.ts';
import { checkDatabaseFile } from '../snapshots/check.ts';
import { unusable } from '../snapshots/files.ts';
import { withSnapshotFile } from '../storage/store-copy.ts';
import { compareRows, type Row, type RowDifference } from './rules/upgrade.ts';

/** The time for all downloads, unless the user lifts the limits. */
const DOWNLOADS_MS = 30_000;
const SILENCE_MS = 30_000;
const LIST_TIMEOUT_MS = 10_000;

/** The reason for a database that only the limits have kept from being read. */
export const NOT_DOWNLOADED: Message = upgradeMessage('notDownloaded');

export type StoredCluster = Parameters<typeof withSnapshotFile>[0] & { times: { clock: Clock } };

interface Limits {
  maxBytes: number;
  deadlineMs: number;
  signal: AbortSignal;
}

/** Reads one database at a time, to limit the load and the temporary space. A message states why one was not read. */
export async function compareDatabases(
  cluster: StoredCluster,
  nodes: readonly NodeView[],
  isUnlimited: boolean,
  signal: AbortSignal,
): Promise<Map<string, RowDifference | Message>> {
  const limits = isUnlimited
    ? { maxBytes: Number.POSITIVE_INFINITY, deadlineMs: Number.POSITIVE_INFINITY, signal }
    : {
        maxBytes: MAX_HASHED_BYTES,
        deadlineMs: cluster.times.clock.nowMs() + DOWNLOADS_MS,
        signal,
      };
  const members = nodes
    .filter(({ isStale }) => !isStale)
    .map(({ memberId, name, isLearner }) => ({ id: memberId ?? '', name, isLearner }));
  // In a mixed cluster, only the older members list the roles that Raft uses.
  const older = nodes.find(
    (node) => node.isWorking && !node.isLearner && node.version !== null && !listsDatabase(node),
  );
  const compare = async (node: NodeView): Promise<RowDifference | Message> => {
    if (node.version === null || node.isWorking === false) return upgradeMessage('notWorking');
    // A learner rejects MemberList.
    const stored = await (listsDatabase(node) && !node.isLearner
      ? listAt(cluster, node, signal)
      : downloadRows(cluster, node, limits));
    if (!Array.isArray(stored)) return stored;
    const listed = older ? await listAt(cluster, older, signal) : members;
    return compareRows(
      stored,
      listed.filter(({ id }) => members.some((one) => one.id === id)),
    );
  };
  const explain = (error: unknown): Message =>
    upgradeMessage('unreadable', { error: errorMessage(error) });
  const found = new Map<string, RowDifference | Message>();
  for (const node of nodes) {
    found.set(node.name, await compare(node).catch(explain));
    signal.throwIfAborted();
  }
  return found;
}

function listsDatabase({ version }: NodeView): boolean {
  return version !== null && appliesTo('listsMembersOfDatabase', version);
}

async function listAt(
  { etcd }: StoredCluster,
  node: NodeView,
  signal: AbortSignal,
): Promise<Row[]> {
  const client = new MemberClient(etcd, node);
  const { members } = await client
    .read(ClusterService.memberList, MemberListRequest.create(), {
      timeoutMs: LIST_TIMEOUT_MS,
      signal,
    })
    .finally(() => client.dispose());
  return members.map(({ ID, name, isLearner }) => ({
    id: idToHex(ID),
    name: shownName(name),
    isLearner,
  }));
}

async function downloadRows(
  cluster: StoredCluster,
  { name: member, memberId, dbSizeBytes }: NodeView,
  { maxBytes, deadlineMs, signal }: Limits,
): Promise<Row[] | Message> {
  const { clock } = cluster.times;
  if ((dbSizeBytes ?? 0) > maxBytes || clock.nowMs() >= deadlineMs) return NOT_DOWNLOADED;
  const timeout = new AbortController();
  let cancelTimer = (): void => {};
  const onProgress = (): void => {
    cancelTimer();
    if (clock.nowMs() >= deadlineMs) timeout.abort(NOT_DOWNLOADED);
    else
      cancelTimer = clock.setTimer(SILENCE_MS, () => timeout.abort(diagnosisMessage('gap.silent')));
  };
  onProgress();
  try {
    // A name changes whenever the member list comes from a member that lists a stale namesake.
    const options = {
      member: memberId ?? member,
      signal: AbortSignal.any([signal, timeout.signal]),
      onProgress,
    };
    const database = await withSnapshotFile(cluster, options, (file) =>
      checkDatabaseFile(file, member),
    );
    if (typeof database === 'string') throw unusable('damaged', member);
    return Object.entries(database.memberNames).map(([id, name]) => ({
      id,
      name: shownName(name),
      isLearner: database.learnerIds.includes(id),
    }));
  } catch (error) {
    if (timeout.signal.aborted) return timeout.signal.reason as Message;
    throw error;
  } finally {
    cancelTimer();
  }
}
