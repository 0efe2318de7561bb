import { Chance } from './chance.ts';
import type { SimCluster } from './cluster.ts';
import { count } from './coverage.ts';
import type { Operations } from './operations.ts';
import type { SimMember } from './sim-member.ts';

const LEASE = '00000000dead1ea5';
const OWN_LEASE = '00000000dead1ea6';
const MAX_WORK_MS = 4_000;
const MIN_FREEZE_MS = 1_500;
const MAX_FREEZE_MS = 15_000;
/** After a shorter freeze a follower may still have clients, so its real work delays their leases as documented. */
const LONG_FREEZE_MS = 6_000;
/** Allows for the leader's interval between expiry checks, and for the replication of the revocation. */
const SLACK_MS = 700;
const POLL_MS = 50;

/**
 * Checks, without other faults, that a lease that is never renewed ends on time although a follower or a learner
 * is busy or frozen inside an apply until about its deadline. Only a lease that this follower granted may end later.
 */
export async function checkFrozenMembers(
  cluster: SimCluster,
  operations: Operations,
): Promise<void> {
  const chance = Chance.of(cluster.seed, 'frozen member');
  const leader = cluster.leader();
  if (leader === undefined) return;
  const others = cluster.running().filter((member) => member !== leader);
  const followers = others.filter(({ node }) => node?.isLearner === false);
  const learner = chance.pick(others.filter(({ node }) => node?.isLearner));
  // The quorum needs the only follower.
  const follower = followers.length > 1 ? chance.pick(followers) : undefined;
  for (const frozen of [learner, follower]) {
    if (frozen !== undefined) await checkDeadLeases(cluster, operations, chance, leader, frozen);
  }
}

async function checkDeadLeases(
  cluster: SimCluster,
  operations: Operations,
  chance: Chance,
  leader: SimMember,
  member: SimMember,
): Promise<void> {
  const { world, recorder } = cluster;
  const { name, node, process } = member;
  const workMs = chance.between(100, MAX_WORK_MS);
  const freezeMs = chance.happens(0.7) ? chance.between(MIN_FREEZE_MS, MAX_FREEZE_MS) : 0;
  const ttlSeconds = Math.ceil((freezeMs + workMs * chance.share()) / 1_000);
  const cause = `${Math.round(workMs)} ms of work and a freeze of ${Math.round(freezeMs)} ms`;
  const grant = async (through: SimMember, id: string, allowedMs: number) => {
    const { outcome } = await operations.leaseGrant(through, id, ttlSeconds);
    const ttlMs = outcome.ok ? (outcome.output.ttlSeconds * 1_000) / leader.clockRate : undefined;
    const text = `a dead lease of ${through.name} is over ${Math.round(allowedMs)} ms late after ${cause}`;
    return ttlMs === undefined ? [] : [{ id, text, latestMs: world.nowMs + ttlMs + allowedMs }];
  };
  const ownDelayMs = freezeMs < LONG_FREEZE_MS ? 1_000 + 3 * workMs : 0;
  const own = node?.isLearner ? [] : await grant(member, OWN_LEASE, SLACK_MS + ownDelayMs);
  process.nextApplyMs = workMs;
  if (freezeMs > 0)
    process.nextFreeze = { durationMs: freezeMs, workLeftMs: workMs * chance.share() };
  const leases = [...(await grant(leader, LEASE, SLACK_MS)), ...own];
  count(recorder.coverage, node?.isLearner ? 'learners frozen' : 'followers frozen');
  for (const { id, text, latestMs } of leases.sort((a, b) => a.latestMs - b.latestMs)) {
    while (leader.node?.state.lease(BigInt(`0x${id}`)) !== undefined) {
      if (world.nowMs > latestMs) return recorder.violation('lease: late', name, text);
      await world.sleep(POLL_MS);
    }
  }
  // This member's work must not reach into the next check.
  while (process.paused) await world.sleep(POLL_MS);
  await world.sleep(1_000 + workMs + SLACK_MS);
}
