import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '#base/errors.ts';
import { seededRandom } from '#base/prng.ts';
import { until } from '#base/testing/wait.ts';
import { LeaseLeasesRequest } from '#proto/etcd/rpc.ts';
import type { History, KvHash, LeaseEvent } from '../../sim/history.ts';
import { type Engine, TestCluster } from '../../support/cluster.ts';
import { ENGINE_URL } from '../../support/database-engines.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { Calls, type Target, unary } from './calls.ts';
import { injectFaults, type Scene } from './faults.ts';
import { QUOTA_BYTES } from './fill.ts';
import { Network, type NetworkOptions } from './network.ts';
import { hashOf, observe } from './observer.ts';
import { Recorder } from './recorder.ts';
import { doUpkeep } from './upkeep.ts';
import { Watcher, watchNowAndThen } from './watcher.ts';
import { LEASE_PREFIX, useKeys, useLeases } from './workload.ts';

const MEMBERS = 3;
const KEY_CLIENTS = 8;
const LEASE_CLIENTS = 2;
const UPKEEP_CLIENT = 0;
const LAST_CLIENT = 91;
/** The time for leases to expire, members to catch up and watches to finish, on a busy machine. */
const FINISH_MS = 120_000;
/** The time allowed to reach `minAcknowledged`, which takes seconds on an idle machine. */
const ENOUGH_MS = 180_000;
/** A key in the range of every watch. */
const LAST_KEY = 'k2';
const FLAGS = ['--experimental-watch-progress-notify-interval', '300ms'];
/** The snapshot count is low enough that members need a snapshot after being down. */
const STATE_FLAGS = ['--snapshot-count', '500', '--quota-backend-bytes', String(QUOTA_BYTES)];
const LOCAL: NetworkOptions = { peerTls: false, latencyMs: 0 };
const DISTANT: NetworkOptions = { peerTls: true, latencyMs: 5 };
const ALL = { key: '\0', end: '\0', startRevision: 1, noPut: false, noDelete: false };

export interface RunOptions {
  /** Determines the faults, their targets and the clients' operations. An even seed adds peer TLS and latency. */
  seed: number;
  seconds: number;
  /** Extends the run until this many calls are acknowledged, which can be necessary on a busy machine. */
  minAcknowledged?: number;
  engine: Engine;
}

export interface Run {
  history: History;
  /** Why the run ended early: the cluster did not respond or converge in time. */
  failure: string | undefined;
  /** What each member logged. */
  logs: string[];
}

/** Runs real members under load and fault injection, repairs them, and returns the recorded history. */
export async function runRealCluster(options: RunOptions): Promise<Run> {
  const { seed, engine } = options;
  const recorder = new Recorder(seed, engine);
  recorder.history.quotaBytes = QUOTA_BYTES;
  const network = new Network(seed % 2 === 0 ? DISTANT : LOCAL);
  const postgres = engine === 'database' && !ENGINE_URL ? await TestPostgres.start() : undefined;
  const common = { fastElections: true, count: MEMBERS, engine };
  const cluster = await (engine === 'database'
    ? TestCluster.prepare({ ...common, flags: FLAGS, ...(postgres && { postgres }) })
    : network.prepare({ ...common, flags: [...FLAGS, ...STATE_FLAGS] }));
  let failure: string | undefined;
  try {
    await cluster.start();
    const random = seededRandom(seed);
    await load({ recorder, cluster, network, engine, random, postgres }, options);
  } catch (error) {
    failure = errorMessage(error);
  } finally {
    await cluster.dispose();
    await postgres?.dispose();
    network.close();
  }
  recorder.history.leases = leaseEnds(recorder.history);
  const logs = cluster.members.map(({ log }) => log);
  return { history: recorder.history, failure, logs };
}

async function load(scene: Scene, { seconds, minAcknowledged = 0 }: RunOptions): Promise<void> {
  const { recorder, cluster } = scene;
  const { seed } = recorder.history;
  const targets = cluster.members;
  // etcd before 3.4.25 sends progress notifications ahead of events: https://github.com/etcd-io/etcd/issues/15220.
  const progressNotify = scene.engine !== 'etcd';
  const filters = [
    {},
    { prevKv: false },
    { noDelete: true },
    { key: 'k1', end: 'k3', noPut: true },
  ];
  const watchers = filters.map((filter, i) => {
    const spec = { ...ALL, prevKv: true, progressNotify, ...filter };
    return new Watcher(recorder, targets, i, spec);
  });
  const abort = new AbortController();
  const { signal } = abort;
  const clients = Array.from({ length: KEY_CLIENTS + LEASE_CLIENTS }, (_, client) => {
    const use = client < KEY_CLIENTS ? useKeys : useLeases;
    return use(recorder, client + 1, targets, seededRandom(seed * 1_000 + client), signal);
  });
  const others = [
    doUpkeep(recorder, UPKEEP_CLIENT, targets, seededRandom(seed + 1), signal),
    watchNowAndThen(scene, targets, signal),
    observe(scene, targets, signal),
  ];
  const injecting = injectFaults(scene, signal);
  try {
    try {
      // A fault from which the cluster does not recover in time fails the run immediately.
      await Promise.race([sleep(seconds * 1_000), injecting]);
      const isEnough = () => signal.aborted || acknowledged(recorder.history) >= minAcknowledged;
      await Promise.race([until('enough to judge', isEnough, ENOUGH_MS), injecting]);
    } finally {
      abort.abort();
      await Promise.all([...clients, ...others]);
    }
    await injecting;
    await finish(scene, targets, watchers);
  } finally {
    for (const watcher of watchers) watcher.stop();
  }
}

/**
 * After all faults are repaired, waits for leases to expire, reads the full state from every member, and waits for the
 * members to converge and the watches to catch up. The oracles use these reads to check that no acknowledged write is
 * lost.
 */
async function finish(
  { recorder, cluster }: Scene,
  targets: readonly Target[],
  watchers: readonly Watcher[],
): Promise<void> {
  await cluster.leader();
  const first = targets[0] as Target;
  const { lease } = first.client;
  const leases = async (): Promise<string[]> => {
    const list = lease.leaseLeases.bind(lease);
    const response = await unary(list, LeaseLeasesRequest.create({}));
    return response.leases.map(({ ID }) => ID.toString(16));
  };
  const gone = async () => ((await leases()).length === 0 ? true : undefined);
  await until('no leases', () => gone().catch(() => undefined), FINISH_MS);
  const calls = new Calls(recorder, LAST_CLIENT);
  const end = await until('the end marker is written', () => markEnd(calls, first, recorder.nowMs));
  for (const serializable of [true, false]) {
    for (const target of targets) {
      await until(`all of ${target.name}`, () => calls.range(target, '\0', '\0', serializable));
    }
  }
  const state = await until('the state', () => calls.range(first, '\0', '\0', false));
  const { revision, kvs } = state;
  const hashes = await until('equal compactions', () => sums(targets, revision), FINISH_MS);
  for (const watcher of watchers) {
    const last = watcher.watch.spec.noDelete ? end.put : end.deletion;
    const isThere = () => (watcher.seenRevision >= last ? true : undefined);
    // The oracle reports a watch that never catches up.
    await until('a watch reaches the end marker', isThere, FINISH_MS).catch(() => undefined);
    watcher.watch.settled = true;
    watcher.stop();
  }
  const left = await leases();
  recorder.history.final = { atMs: recorder.nowMs, revision, kvs, leases: left, hashes };
}

/**
 * Puts and deletes a key in the range of every watch, so that each watch has a final event to wait for. Returns
 * undefined if either call failed. The caller then retries both, because a delete that succeeded without a response
 * finds nothing the next time.
 */
async function markEnd(calls: Calls, to: Target, nowMs: number) {
  const put = await calls.put(to, LAST_KEY, `end ${nowMs}`);
  const deletion = put && (await calls.delete(to, LAST_KEY));
  if (put === undefined || deletion?.deleted !== 1) return undefined;
  return { put: put.revision, deletion: deletion.revision };
}

/** Returns every member's hash at the revision, or undefined until the hashes are comparable. */
async function sums(targets: readonly Target[], revision: number): Promise<KvHash[] | undefined> {
  try {
    const all = await Promise.all(targets.map((target) => hashOf(target, revision)));
    const compacted = new Set(all.map(({ compactRevision }) => compactRevision));
    return compacted.size === 1 ? all : undefined;
  } catch {
    return undefined;
  }
}

const acknowledged = ({ operations }: History): number =>
  operations.filter(({ outcome }) => outcome.ok).length;

/** Derives lease endings from the deletions seen by the watch on all keys. Nothing else deletes leased keys. */
function leaseEnds({ watches }: History): LeaseEvent[] {
  const ends = new Map<number, LeaseEvent>();
  for (const item of watches[0]?.items ?? []) {
    if (item.kind !== 'events') continue;
    for (const { type, kv, prevKv } of item.events) {
      if (type === 'put' || !kv.key.startsWith(LEASE_PREFIX) || prevKv === undefined) continue;
      const revision = kv.modRevision;
      const known = ends.get(revision);
      if (known !== undefined) {
        if (!known.keys.includes(kv.key)) known.keys.push(kv.key);
        continue;
      }
      const { atMs } = item;
      const rest = { revision, atMs, ttlSeconds: 0, keys: [kv.key] };
      ends.set(revision, { lease: prevKv.lease, kind: 'gone', ...rest });
    }
  }
  return [...ends.values()];
}
