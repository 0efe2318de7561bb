import { idToHex } from '#base/bytes.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { SnapshotOrigin } from '#contract/storage/storage.ts';
import type { MemberClient } from '../members/member-client.ts';
import type { StorageInspector } from './storage.ts';

/** Returns undefined without a Raft leader. A node on a database keeps running while that database is restored. */
export async function readOrigin(
  member: MemberClient,
  nodes: readonly NodeView[],
  storage: StorageInspector,
): Promise<SnapshotOrigin | undefined> {
  const voters = nodes.filter(({ role }) => role === 'leader' || role === 'follower');
  const scrapes = await Promise.all(voters.map((node) => storage.metricsOf(node)));
  const startedAtS: Record<string, number> = {};
  for (const metrics of scrapes) {
    // Behind a proxy, the metrics may be another member's or the proxy's own.
    const [id = ''] = metrics?.by('etcd_server_id', 'server_id').keys() ?? [];
    const start = metrics?.value('process_start_time_seconds');
    if (start && /^[0-9a-f]{1,16}$/.test(id)) startedAtS[idToHex(BigInt(`0x${id}`))] = start;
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
