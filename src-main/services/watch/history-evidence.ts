/** Reads what identifies the history of a key range, so that a resumed watch can detect a wipe or a restore. */

import { scoped } from '#base/disposable.ts';
import { fallbackOn } from '#base/errors.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { SnapshotOrigin } from '#contract/storage/storage.ts';
import type { HistoryEvidence } from '#contract/watch/watch.ts';
import { KVService, RangeRequest } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { isCompactedAt, readState } from '#remote/watch/watch-evidence.ts';
import { toRange } from '../keys/keys.ts';
import { MemberClient } from '../members/member-client.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { readOrigin, readStartTimes } from '../storage/snapshot-origin.ts';

const LEADER_TIMEOUT_MS = 2_000;

export async function readEvidence(
  { etcd, monitor }: { etcd: EtcdConnection; monitor: ClusterMonitor },
  input: CallParsed<'watch.evidence'>,
): Promise<HistoryEvidence> {
  const { revision, witness, deletedAt } = input;
  const query = { revision, witness, deletedAt };
  const [state, origin] = await Promise.all([
    readState(etcd, toRange(input), query).then(
      (found) => found.state,
      fallbackOn('Compacted', null),
    ),
    // Some users and proxies cannot read a member's status. The keys are evidence without it.
    leaderOrigin(etcd, monitor, toRange(input).key).catch(() => undefined),
  ]);
  const mayLackDeletions =
    state === null &&
    (await isCompactedAt(etcd, toRange(input).key, revision + 1)) &&
    (await etcd.mayBe('compactionDropsDeletions'));
  return { state, origin, ...(mayLackDeletions && { mayLackDeletions }) };
}

async function leaderOrigin(
  etcd: EtcdConnection,
  monitor: ClusterMonitor,
  key: Buffer,
): Promise<SnapshotOrigin | undefined> {
  const { nodes } = await monitor.until(
    ({ leader, cluster }) => leader !== null || cluster.health !== 'starting',
    LEADER_TIMEOUT_MS,
  );
  const leader = nodes.find(({ role }) => role === 'leader');
  if (leader === undefined) return undefined;
  using member = scoped(new MemberClient(etcd, leader));
  // A deposed leader would report an old term, but it cannot serve a linearizable read.
  const request = RangeRequest.create({ key, countOnly: true });
  const [startTimes] = await Promise.all([
    readStartTimes(nodes, monitor.metrics),
    member.read(KVService.range, request, { timeoutMs: LEADER_TIMEOUT_MS }),
  ]);
  return await readOrigin(member, startTimes);
}
