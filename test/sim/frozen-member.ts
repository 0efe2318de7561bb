import { Chance } from './chance.ts';
import type { SimCluster } from './cluster.ts';
import { count } from './coverage.ts';
import type { Operations } from './operations.ts';
import type { SimMember } from './sim-member.ts';

const LEASE = '00000000dead1ea5';
const MAX_WORK_MS = 2_000;
const MIN_FREEZE_MS = 1_500;
const MAX_FREEZE_MS = 15_000;
/** After a shorter freeze a follower may still have clients, so its real work delays expiry as documented. */
const LONG_FREEZE_MS = 6_000;
/** Allows for the leader's interval between expiry checks, and for the replication of the revocation. */
const SLACK_MS = 700;
const POLL_MS = 50;

/**
 * Checks, without other faults, that a lease that is never renewed ends on time although a follower or a learner
 * freezes inside an apply, and resumes around the lease's deadline.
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
    if (frozen !== undefined) await checkDeadLease(cluster, operations, chance, leader, frozen);
  }
}

async function checkDeadLease(
  { world, recorder }: SimCluster,
  operations: Operations,
  chance: Chance,
  leader: SimMember,
  { name, node, process }: SimMember,
): Promise<void> {
  const workMs = chance.between(100, MAX_WORK_MS);
  const freezeMs = chance.between(MIN_FREEZE_MS, MAX_FREEZE_MS);
  const ttlSeconds = Math.ceil((freezeMs + workMs * chance.share()) / 1_000);
  process.nextApplyMs = workMs;
  process.nextFreeze = { durationMs: freezeMs, workLeftMs: workMs * chance.share() };
  const { outcome } = await operations.leaseGrant(leader, LEASE, ttlSeconds);
  if (outcome.ok) {
    count(recorder.coverage, node?.isLearner ? 'learners frozen' : 'followers frozen');
    const deadlineMs = world.nowMs + (outcome.output.ttlSeconds * 1_000) / leader.clockRate;
    const mayDelay = node?.isLearner === false && freezeMs < LONG_FREEZE_MS;
    const allowedMs = SLACK_MS + (mayDelay ? 1_000 + 3 * workMs : 0);
    while (leader.node?.state.lease(BigInt(`0x${LEASE}`)) !== undefined) {
      if (world.nowMs > deadlineMs + allowedMs) {
        const cause = `${Math.round(workMs)} ms of work and a freeze of ${Math.round(freezeMs)} ms`;
        const text = `a dead lease is over ${Math.round(allowedMs)} ms late after ${cause}`;
        return recorder.violation('lease: late', name, text);
      }
      await world.sleep(POLL_MS);
    }
  }
  // This member's work must not reach into the next check.
  while (process.paused) await world.sleep(POLL_MS);
  await world.sleep(1_000 + workMs + SLACK_MS);
}
