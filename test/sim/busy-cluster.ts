import type { SimCluster } from './cluster.ts';
import type { Operations } from './operations.ts';

const LEASE = '00000000b5511ea5';
const RENEW_EVERY_MS = 300;
const SETTLE_MS = 3_000;
const MAX_STALL_MS = 4_000;

/** Checks, without faults, that an entry that stalls the members for different times costs no lease and no leader. */
export async function checkBusyCluster(cluster: SimCluster, operations: Operations): Promise<void> {
  const { world, recorder } = cluster;
  await world.sleep(SETTLE_MS);
  const members = cluster.running();
  const voters = members.filter(({ node, memberId }) =>
    node?.raftStatus().confState.voters.includes(memberId ?? 0n),
  );
  const holder = voters[cluster.seed % voters.length];
  // etcd's clients balance their calls, so one member may grant a lease that another one renews.
  const granter = voters[(cluster.seed + 1) % voters.length];
  if (holder === undefined || granter === undefined) return;
  if (!(await operations.leaseGrant(granter, LEASE, 2)).outcome.ok) return;
  const termOf = () => Math.max(...voters.map(({ node }) => node?.raftStatus().term ?? 0));
  const term = termOf();
  await world.sleep(RENEW_EVERY_MS);
  for (const { process, chance } of members) process.nextApplyMs = chance.between(0, MAX_STALL_MS);
  // Any entry will do, and this one changes nothing.
  void holder.node
    ?.propose({ $case: 'leaseCheckpoint', value: { checkpoints: [] } }, undefined, undefined)
    .catch(() => {});
  for (const untilMs = world.nowMs + MAX_STALL_MS + SETTLE_MS; world.nowMs < untilMs;) {
    await world.sleep(RENEW_EVERY_MS);
    const { outcome } = await operations.leaseKeepAlive(holder, LEASE);
    if (!outcome.ok || outcome.output.ttlSeconds > 0) continue;
    return recorder.violation(
      'lease: stalled',
      holder.name,
      'a long apply expired a renewed lease',
    );
  }
  if (termOf() !== term)
    recorder.violation('liveness', 'members', 'a long apply caused an election');
}
