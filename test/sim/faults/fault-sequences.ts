import type { Chance } from '../chance.ts';
import type { SimCluster } from '../cluster.ts';
import { Operations } from '../operations.ts';
import { SimClient } from '../sim-client.ts';
import type { SimMember } from '../sim-member.ts';
import type { Fault } from './fault-kinds.ts';

/*
 * Multi-step faults, whose order independent random faults would hardly ever produce. Each leads to a situation that
 * only Raft's subtler rules keep safe.
 */

/** The first id for the single-call clients of a surge. */
const SURGE_CLIENTS = 1_000_000;
const SURGE_LEASES = 0x1000000000;
/** A surge spreads its puts over this many keys, because many concurrent puts to one key are hard to check. */
const KEYS = 100;
const POLL_MS = 10;
/** The largest snapshot count for which a sequence generates enough entries to force a snapshot. */
const MOST_SNAPSHOT_COUNT = 40;
const WAVE = 4;
const MOST_WAVES = 24;

/** Returns a new client for a single call. */
function oneShotClient({ history, world, recorder }: SimCluster, chance: Chance): Operations {
  const id = SURGE_CLIENTS + history.operations.length;
  return new Operations(history, new SimClient(id, world, chance, recorder));
}

/** Sends many concurrent puts to one member without waiting for the responses. */
function surge(cluster: SimCluster, chance: Chance, member: SimMember, count: number): void {
  for (let i = 0; i < count; i++) {
    const number = cluster.history.operations.length;
    void oneShotClient(cluster, chance).put(member, `s${number % KEYS}`, `s.${number}`);
  }
}

function voters(cluster: SimCluster): SimMember[] {
  return cluster.running().filter(({ node }) => node?.isLearner === false);
}

/**
 * A partitioned leader appends many entries that no other member receives. The others elect a successor, which crashes
 * just as the old leader returns. The old leader has the longest log, but must not win.
 */
function depose(cluster: SimCluster, chance: Chance): (() => void) | undefined {
  const { world, recorder, network } = cluster;
  const leader = cluster.leader();
  if (leader === undefined || voters(cluster).length < 3) return undefined;
  recorder.fault('depose', [leader]);
  const heals = cluster
    .present()
    .filter((other) => other !== leader)
    .flatMap(({ name }) => [
      network.cut(leader.name, name, 'drop'),
      network.cut(name, leader.name, 'drop'),
    ]);
  const heal = () => {
    for (const one of heals) one();
  };
  surge(cluster, chance, leader, chance.integer(5, 30));
  const aimMs = chance.between(0, 30);
  let lost: SimMember | undefined;
  let isOver = false;
  const strike = (successor: SimMember) => {
    if (isOver) return;
    lost = successor;
    successor.crash(chance.happens(0.5));
    successor.heldDown = true;
    heal();
  };
  const watch = () => {
    if (isOver) return;
    const isNew = (one: SimMember) => one !== leader && one.node?.raftStatus().role === 'leader';
    const successor = cluster.running().find(isNew);
    if (successor === undefined) world.after(POLL_MS, watch);
    else world.after(aimMs, () => strike(successor));
  };
  watch();
  return () => {
    isOver = true;
    heal();
    if (lost === undefined) return;
    lost.heldDown = false;
    lost.start();
  };
}

/**
 * Stalls a member's responses until the leader has compacted past the member's last known entry. The leader's
 * connection then breaks and it starts a snapshot, which the stalled responses and the resulting appends overtake.
 */
function stallAnswers(cluster: SimCluster, chance: Chance): (() => void) | undefined {
  const { world, recorder, network } = cluster;
  const leader = cluster.leader();
  const other = chance.pick(cluster.running().filter((one) => one !== leader));
  if (leader === undefined || other?.memberId === undefined) return undefined;
  if (cluster.settings.snapshotCount > MOST_SNAPSHOT_COUNT) return undefined;
  const id = other.memberId;
  recorder.fault('stall', [other], `its responses to ${leader.name}`);
  const before = network.trouble;
  const trouble = { ...before, stallStream: 0.06 };
  const firstIndex = leader.node?.raftStatus().firstIndex;
  let heal: (() => void) | undefined;
  let isOver = false;
  let waves = 0;
  const watch = () => {
    const status = leader.node?.raftStatus();
    const progress = status?.progress.find((one) => one.id === id);
    if (isOver || status?.role !== 'leader' || progress === undefined) return;
    if (heal !== undefined && progress.match + 1 < status.firstIndex) {
      leader.breakConnection(id);
      // The leader probes the member's position as soon as it has entries to send.
      world.after(1, () => surge(cluster, chance, leader, 2));
      world.after(chance.between(5, 100), heal);
      return;
    }
    // Start right after a compaction, so that the member is only slightly behind at the next one.
    if (heal === undefined && status.firstIndex !== firstIndex) {
      heal = network.cut(other.name, leader.name, 'stall');
      network.trouble = trouble;
    }
    if (++waves > MOST_WAVES) return;
    surge(cluster, chance, leader, WAVE);
    world.after(POLL_MS, watch);
  };
  watch();
  return () => {
    isOver = true;
    heal?.();
    if (network.trouble === trouble) network.trouble = before;
  };
}

/**
 * Stalls the leader's messages to a member for less than an election timeout, but long enough for the member to retry
 * its read. The leader keeps accepting writes in the meantime.
 */
function stallReads(cluster: SimCluster, chance: Chance): (() => void) | undefined {
  const { world, recorder, network } = cluster;
  const leader = cluster.leader();
  const other = chance.pick(voters(cluster).filter((one) => one !== leader));
  if (leader === undefined || other === undefined) return undefined;
  recorder.fault('stall', [leader], `its messages to ${other.name}`);
  const heal = network.cut(leader.name, other.name, 'stall');
  const { electionTimeoutMs } = cluster.settings;
  const key = `s${chance.below(KEYS)}`;
  const readWriteRead = async () => {
    void oneShotClient(cluster, chance).get(other, key, false);
    await world.sleep(chance.between(2, 0.3 * electionTimeoutMs));
    const value = `s.${cluster.history.operations.length}`;
    const { outcome } = await oneShotClient(cluster, chance).put(leader, key, value);
    if (outcome.ok) await oneShotClient(cluster, chance).get(other, key, false);
  };
  void readWriteRead();
  world.after(chance.between(0.5, 1) * electionTimeoutMs, heal);
  return heal;
}

/**
 * Pauses and partitions the leader together with one follower, until the others have elected a successor and written a
 * key. The follower then forwards a read to the old leader, and the two must not take themselves for a quorum.
 */
function strandPair(cluster: SimCluster, chance: Chance): undefined {
  const { world, recorder, network, settings } = cluster;
  const leader = cluster.leader();
  const [follower, writer, ...rest] = voters(cluster).filter((one) => one !== leader);
  if (!leader || !follower || !writer || rest.length < 2) return undefined;
  const pair = [leader, follower];
  recorder.fault('strand pair', pair);
  const processes = pair.map(({ process }) => process);
  const heals = [writer, ...rest].flatMap((other) =>
    pair.map(({ name }) => network.cut(other.name, name, 'drop')),
  );
  const run = async () => {
    for (const process of processes) process.pause();
    await world.sleep(3 * settings.electionTimeoutMs);
    const key = `s${chance.below(KEYS)}`;
    await oneShotClient(cluster, chance).put(writer, key, `s.${cluster.history.operations.length}`);
    for (const process of processes) process.resume();
    void oneShotClient(cluster, chance).get(follower, key, false);
    await world.sleep(settings.electionTimeoutMs);
    for (const heal of heals) heal();
  };
  void run();
}

/**
 * The leader acknowledges a put and crashes before any follower learns of the commit. Reads at the followers then wait for
 * the successor, whose commit index is too low until it has committed an entry of its own.
 */
function hideCommit(cluster: SimCluster, chance: Chance): undefined {
  const { world, recorder, network } = cluster;
  const leader = cluster.leader();
  const followers = voters(cluster).filter((one) => one !== leader);
  if (leader === undefined || followers.length < 2) return undefined;
  recorder.fault('hide commit', [leader]);
  const key = `s${chance.below(KEYS)}`;
  const run = async () => {
    const stalls = followers.map(({ name }) => network.cut(name, leader.name, 'stall'));
    const value = `s.${cluster.history.operations.length}`;
    const put = oneShotClient(cluster, chance).put(leader, key, value);
    await world.sleep(POLL_MS);
    const cuts = followers.map(({ name }) => network.cut(leader.name, name, 'drop'));
    for (const heal of stalls) heal();
    await Promise.race([put, world.sleep(5 * POLL_MS)]);
    leader.crash(false);
    for (const heal of cuts) heal();
    await world.sleep(5 * POLL_MS);
    for (const follower of followers) void oneShotClient(cluster, chance).get(follower, key, false);
  };
  void run();
}

/**
 * Pauses the leader for longer than a lease's TTL, while the client renews the lease at the successor. The old leader
 * must not revoke it when it resumes. The fault ends automatically.
 */
function usurp(cluster: SimCluster, chance: Chance): undefined {
  const { world, recorder, settings } = cluster;
  const leader = cluster.leader();
  if (leader === undefined || voters(cluster).length < 3) return undefined;
  recorder.fault('usurp', [leader]);
  const { process } = leader;
  const ttlSeconds = Math.ceil((1.5 * settings.electionTimeoutMs) / 1_000) + chance.below(2);
  const ttlMs = ttlSeconds * 1_000;
  const lease = (SURGE_LEASES + cluster.history.operations.length).toString(16).padStart(16, '0');
  const run = async () => {
    const { outcome } = await oneShotClient(cluster, chance).leaseGrant(leader, lease, ttlSeconds);
    if (!outcome.ok) return;
    process.pause();
    const pauseMs = ttlMs * 1.1 + chance.between(0, 2) * settings.electionTimeoutMs;
    world.after(pauseMs, () => process.resume());
    const untilMs = world.nowMs + pauseMs + ttlMs;
    while (world.nowMs < untilMs) {
      await world.sleep(ttlMs / 6);
      const member = chance.pick(voters(cluster).filter((one) => one !== leader));
      if (member !== undefined) void oneShotClient(cluster, chance).leaseKeepAlive(member, lease);
    }
  };
  void run();
}

/** Cuts the power in the middle of a write, and crashes the member again some time after its restart. */
function tornWrite(cluster: SimCluster, chance: Chance): () => void {
  const hit = chance.some(cluster.running(), 1, 2);
  cluster.recorder.fault('torn write', hit);
  for (const { disk, process } of hit) {
    disk.tears = true;
    process.armCrash('sync', chance.integer(1, 4), true);
  }
  return () => {
    for (const member of hit) {
      member.disk.tears = false;
      member.process.disarm();
      member.crash(chance.happens(0.3));
    }
  };
}

/** Makes a member need a snapshot, and crashes any member that receives one before it is installed. */
function crashAtImport(cluster: SimCluster, chance: Chance): (() => void) | undefined {
  const { world, recorder, settings, members } = cluster;
  const leader = cluster.leader();
  const victim = chance.pick(cluster.running().filter((one) => one !== leader));
  if (leader === undefined || victim === undefined) return undefined;
  recorder.fault('crash at import', [victim]);
  for (const member of members) member.diesAtImport = true;
  victim.crash(chance.happens(0.5));
  victim.heldDown = true;
  const start = () => {
    victim.heldDown = false;
    victim.start();
  };
  if (settings.snapshotCount <= MOST_SNAPSHOT_COUNT / 2) {
    surge(cluster, chance, leader, 2 * settings.snapshotCount + 10);
  }
  world.after(chance.between(100, 1_000), start);
  return () => {
    for (const member of members) member.diesAtImport = false;
    start();
  };
}

export const SEQUENCES: Readonly<Record<string, Fault>> = {
  depose,
  stallAnswers,
  stallReads,
  strandPair,
  hideCommit,
  usurp,
  tornWrite,
  crashAtImport,
};
