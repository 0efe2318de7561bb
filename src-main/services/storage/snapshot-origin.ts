import { idToHex } from '#base/bytes.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { SnapshotOrigin } from '#contract/storage/storage.ts';
import type { MemberClient } from '../members/member-client.ts';
import type { MetricsSource } from '../shared/metrics-source.ts';

type StartTimes = SnapshotOrigin['startedAtS'];

/**
 * Returns when the voters started, as far as their metrics can be read. Returns null without voters, because a node on
 * a database keeps running while that database is restored.
 */
export async function readStartTimes(
  nodes: readonly NodeView[],
  source: MetricsSource,
): Promise<StartTimes | null> {
  const voters = nodes.filter(({ role }) => role === 'leader' || role === 'follower');
  if (voters.length === 0) return null;
  const startedAtS: StartTimes = {};
  for (const [memberId, metrics] of await source.read(voters)) {
    const start = metrics.value('process_start_time_seconds');
    if (start) startedAtS[memberId] = start;
  }
  return startedAtS;
}

/** Returns undefined without a Raft leader. */
export async function readOrigin(
  member: MemberClient,
  startedAtS: StartTimes | null,
): Promise<SnapshotOrigin | undefined> {
  if (startedAtS === null) return undefined;
  const { header, leader, raftTerm } = await member.status();
  if (leader === 0n) return undefined;
  return {
    atS: Date.now() / 1_000,
    memberId: idToHex(header?.memberId ?? 0n),
    leaderId: idToHex(leader),
    term: raftTerm,
    startedAtS,
  };
}
