/** Checks for maintenance: what a compaction would remove, and whether the members' data is identical. */
import { idToHex } from '#base/bytes.ts';
import { errorMessage } from '#base/errors.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { CompactionEffect, HashComparison, MemberHash } from '#contract/storage/storage.ts';
import { featuresMessage } from '#messages/features.ts';
import { type HashKVResponse, MaintenanceService, type StatusResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { MemberClient } from '../members/member-client.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { CallContext } from '../session/dispatcher.ts';
import { failure } from '../shared/errors.ts';
import { groupIds, toComparison } from './comparison.ts';

/** Counting at an old revision takes linear time in etcd. */
const COUNT_TIMEOUT_MS = 20_000;
/** HashKV reads the whole history. */
const HASH_TIMEOUT_MS = 120_000;
const NO_MEMBER_RESPONDS = featuresMessage('noMemberResponds');
/** The revision of an empty store. All members hash the same at this revision, so it proves nothing. */
const EMPTY_REVISION = 1;
const ALL: Buffer = Buffer.from([0]);

/**
 * Estimates how many versions a compaction removes. Each revision since the last compaction added at least one version
 * or tombstone, and one version stays for each key that exists at the target. The estimate is therefore the keys at the
 * last compaction, plus the revisions since, minus the keys at the target.
 */
export async function compactionEffect(
  etcd: Pick<EtcdConnection, 'range'>,
  storage: { readonly compactRevision: number | null },
  input: CallParsed<'storage.compactionEffect'>,
  context: CallContext,
): Promise<CompactionEffect> {
  // Revision 1 is the empty store and added no version.
  const from = Math.max(1, storage.compactRevision ?? 1);
  const count = async (revision: number) => {
    // The read is linearizable, because a lagging member would reject the revision.
    const request = { key: ALL, rangeEnd: ALL, countOnly: true, revision };
    const options = { timeoutMs: COUNT_TIMEOUT_MS, signal: context.signal };
    return (await etcd.range(request, options)).count;
  };
  const [keysBefore, keysKept] = [from > 1 ? await count(from) : 0, await count(input.revision)];
  const versionsRemovedAtLeast = Math.max(0, keysBefore + input.revision - from - keysKept);
  return { keysKept, versionsRemovedAtLeast };
}

interface HashedCluster {
  monitor: ClusterMonitor;
  etcd: EtcdConnection;
}

/** A member with its Status response or its error. */
interface Head {
  node: NodeView;
  line: MemberClient;
  status: StatusResponse | null;
  error: unknown;
}

/**
 * Compares Maintenance.HashKV of all members, at the newest revision that every non-empty member has. Hashes are
 * comparable only between members with the same compact revision. The diagnosis gets the result too.
 */
export async function compareHashes(
  cluster: HashedCluster,
  { signal }: Pick<CallContext, 'signal'>,
  nodes: readonly NodeView[] = cluster.monitor.overview().nodes,
): Promise<HashComparison> {
  const heads = await Promise.all(nodes.map((node) => headOf(cluster, node, signal)));
  try {
    const revisions = heads.flatMap(({ status }) => status?.header?.revision ?? []);
    const isRefused = heads.some(
      ({ error }) => error instanceof RemoteError && error.code === 'PermissionDenied',
    );
    if (revisions.length === 0 && !isRefused) {
      throw (
        heads.find(({ error }) => error !== null)?.error ??
        failure('Unavailable', NO_MEMBER_RESPONDS)
      );
    }
    const written = revisions.filter((revision) => revision > EMPTY_REVISION);
    const revision = Math.min(...(written.length > 0 ? written : [Math.max(0, ...revisions)]));
    const never = await neverStarted(cluster, heads);
    const hashes = new Map<Head, MemberHash>();
    for (const head of leaderLast(heads)) {
      hashes.set(head, await hashOf(head, revision, never.has(head.node.memberId), signal));
    }
    const members = heads.flatMap((head) => hashes.get(head) ?? []);
    const groups = await groupsByRevision(heads, signal);
    const result = {
      revision,
      members,
      verdict: groups ? 'differ' : hashVerdict(members),
    } as const;
    await cluster.monitor.recordComparison(toComparison(result, nodes, groups, cluster.monitor));
    return result;
  } finally {
    for (const { line } of heads) line.dispose();
  }
}

function isEmpty({ status }: Head): boolean {
  return (status?.header?.revision ?? Number.POSITIVE_INFINITY) <= EMPTY_REVISION;
}

/**
 * Groups the members by revision if one is at a lower revision than another without lagging behind it, as after it has
 * lost its newest keys. Their hashes at the lower revision are equal. Returns null if there is no such member.
 */
async function groupsByRevision(
  heads: readonly Head[],
  signal: AbortSignal,
): Promise<string[][] | null> {
  // Status does not read the revision and the index together, so only a member that has not changed counts.
  const again = await Promise.all(
    heads.map(({ line, status }) => status && line.status(signal).catch(() => null)),
  );
  const steady = heads.flatMap(({ node, status }, i) => {
    const [revision, applied] = [status?.header?.revision, status?.raftAppliedIndex];
    const isSame =
      again[i]?.header?.revision === revision && again[i]?.raftAppliedIndex === applied;
    if (!isSame || revision === undefined || applied === undefined) return [];
    return [{ id: node.memberId ?? '', revision, applied }];
  });
  const lacksKeys = steady.some((low) =>
    steady.some((high) => low.revision < high.revision && low.applied >= high.applied),
  );
  return lacksKeys ? groupIds(steady, ({ revision }) => revision) : null;
}

/** Hashing blocks a member's writes, so members are hashed one at a time, the leader last. */
function leaderLast(heads: readonly Head[]): Head[] {
  const isLeader = ({ node }: Head) => Number(node.role === 'leader');
  return [...heads].sort((a, b) => isLeader(a) - isLeader(b));
}

async function headOf({ etcd }: HashedCluster, node: NodeView, signal: AbortSignal): Promise<Head> {
  const line = new MemberClient(etcd, node);
  try {
    return { node, line, status: await line.status(signal), error: null };
  } catch (error) {
    return { node, line, status: null, error };
  }
}

/** Returns the ids of members that have never started, which have no name. */
async function neverStarted(
  { etcd }: HashedCluster,
  heads: readonly Head[],
): Promise<Set<string | null>> {
  if (heads.every(({ status }) => status !== null)) return new Set();
  const members = await etcd.memberList().then(
    (answer) => answer.members,
    () => [],
  );
  return new Set(members.filter(({ name }) => name === '').map(({ ID }) => idToHex(ID)));
}

async function hashOf(
  head: Head,
  revision: number,
  isNew: boolean,
  signal: AbortSignal,
): Promise<MemberHash> {
  const { node, line, status, error } = head;
  const { name, role, clientUrl } = node;
  const none = { name, role, clientUrl, hash: null, compactRevision: null };
  if (isNew) return { ...none, error: featuresMessage('notStarted').text, missing: 'notStarted' };
  if (clientUrl === '')
    return { ...none, error: featuresMessage('notRoutable').text, missing: 'notReached' };
  if (status === null) return { ...none, error: errorMessage(error) };
  if (status.isLearner)
    return { ...none, error: featuresMessage('learnerNoHash').text, missing: 'learner' };
  if (isEmpty(head) && revision > EMPTY_REVISION) {
    return { ...none, error: featuresMessage('memberEmpty').text, missing: 'empty' };
  }
  try {
    const { hash, compactRevision } = await hashAt(line, revision, signal);
    return { ...none, hash, compactRevision: Math.max(0, compactRevision), error: null };
  } catch (failed) {
    return { ...none, error: errorMessage(failed) };
  }
}

/** etcd up to 3.5.9 rejects a hash at the compact revision, even if that is the current revision. */
async function hashAt(
  line: MemberClient,
  revision: number,
  signal: AbortSignal,
): Promise<HashKVResponse> {
  const limits = { timeoutMs: HASH_TIMEOUT_MS, signal };
  try {
    return await line.read(MaintenanceService.hashKv, { revision }, limits);
  } catch (error) {
    if (!(error instanceof RemoteError) || error.code !== 'Compacted') throw error;
    const newest = await line.read(MaintenanceService.hashKv, { revision: 0 }, limits);
    if (newest.header?.revision === revision) return newest;
    throw failure('Compacted', featuresMessage('compactedDuringCompare'));
  }
}

/** Compares hashes only between members with the same compact revision. */
export function hashVerdict(
  members: readonly Pick<MemberHash, 'hash' | 'compactRevision'>[],
): HashComparison['verdict'] {
  const hashes = new Map<number, Set<number>>();
  const answered = members.filter(({ hash }) => hash !== null);
  for (const { hash, compactRevision } of answered) {
    const at = compactRevision ?? 0;
    hashes.getOrInsertComputed(at, () => new Set()).add(hash ?? 0);
  }
  if ([...hashes.values()].some((set) => set.size > 1)) return 'differ';
  return hashes.size === 1 && answered.length > 1 ? 'equal' : 'unknown';
}
