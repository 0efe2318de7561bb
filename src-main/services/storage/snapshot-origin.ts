import { idToHex } from '#base/bytes.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { SnapshotOrigin } from '#contract/storage/storage.ts';
import type { MemberClient } from '../members/member-client.ts';
import type { MetricsSource } from '../shared/metrics-source.ts';

/** Returns undefined without a Raft leader. A node on a database keeps running while that database is restored. */
export async function readOrigin(
  member: MemberClient,
  nodes: readonly NodeView[],
  source: MetricsSource,
): Promise<SnapshotOrigin | undefined> {
  const voters = nodes.filter(({ role }) => role === 'leader' || role === 'follower');
  const startedAtS: Record<string, number> = {};
  for (const [memberId, metrics] of await source.read(voters)) {
    const start = metrics.value('process_start_time_seconds');
    if (start) startedAtS[memberId] = start;
  }
  const { header, leader, raftTerm } = await member.status();
  if (voters.length === 0 || leader === 0n) return undefined;
  return {
    atS: Date.now() / 1_000,
    memberId: idToHex(header?.memberId ?? 0n),
    leaderId: idToHex(leader),
    term: raftTerm,
    startedAtS,
  };
}
