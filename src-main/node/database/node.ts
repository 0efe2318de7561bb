import { randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';
import type { Clock } from '#base/clock.ts';
import { followLeasePause } from '#base/lease-pause.ts';
import type { Logger } from '#base/logger.ts';
import type { Member, ResponseHeader } from '#proto/etcd/rpc.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type { Caller, KnownState, NodeLimits, NodeStatus, StateSnapshot } from '../api/backend.ts';
import type { ApplyResponses, InternalRequestBody, RequestKind } from '../apply/types.ts';
import { MEMBER } from '../auth/types.ts';
import type { KvHash } from '../bolt/hash.ts';
import type { ServedNode } from '../client-listener.ts';
import type { NodeConfig } from '../config.ts';
import { nodeError } from '../errors.ts';
import type { NodeMetrics } from '../gateway/metrics.ts';
import { memberId } from '../membership/identity.ts';
import { CommitStats, type DatabaseMetrics } from '../metrics/database-stats.ts';
import { RequestRecorder } from '../requests/recorder.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';
import { ClientSnapshots } from '../server/client-snapshots.ts';
import { AutoCompactor } from '../server/leader/auto-compaction.ts';
import { nodeStatus } from '../server/node-status.ts';
import type { StoreSize } from '../storage/types.ts';
import { ETCD_API_VERSION } from '../version.ts';
import { systemFiles } from '../wal/files.ts';
import { Admission, type Handover } from './admission.ts';
import { Connections, untilDone } from './connections.ts';
import { Deadlines } from './deadlines.ts';
import { unusable } from './errors.ts';
import { HeadTracker, type OnReset } from './head-tracker.ts';
import { HistoryCleaner } from './history-cleaner.ts';
import { hasLongKey } from './key-length.ts';
import { Leases, type TimeToLive } from './leases.ts';
import { Tail } from './log/tail.ts';
import { Nodes } from './nodes.ts';
import { Outage } from './outage.ts';
import { KeyCache } from './read/key-cache.ts';
import { Reader } from './read/reader.ts';
import { DatabaseReads } from './read/reads.ts';
import type { ClusterIdentity } from './schema.ts';
import { Settings } from './settings.ts';
import { Shards } from './sharded/shards.ts';
import { ShardedUpkeep } from './sharded/upkeep.ts';
import { restoreDatabase } from './snapshot/restore.ts';
import { hashHistory, type SnapshotDeps, writeSnapshot } from './snapshot/snapshot.ts';
import { Sweeper } from './sweeper.ts';
import { Writer } from './write/writer.ts';

const READ_CONNECTIONS = 8;
/** A long timeout, because migrating a large database counts all its keys. */
const SCHEMA_MS = 3_600_000;
/** There are no elections. */
const TERM = 1;
/** Matches etcd with its default election timeout. */
const MIN_LEASE_TTL_SECONDS = 2;

export interface DatabaseNodeDeps {
  config: NodeConfig;
  url: string;
  clock: Clock;
  logger: Logger;
  /** Called once if the node's state can no longer be trusted. The caller must stop the node and open another. */
  onReset: OnReset;
  /** The `handover` of the node that this one replaces. */
  previous?: Handover | undefined;
}

/** A stateless node. Any number of these nodes can share one database. */
export class DatabaseNode implements ServedNode {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly tokenSecret: Uint8Array;
  readonly limits: NodeLimits;
  readonly state: KnownState;
  readonly reads: DatabaseReads;
  readonly requests: RequestRecorder;
  readonly isLearner = false;
  readonly isCapable = true;
  readonly isStateless = true;
  readonly #connections: readonly Connections[];
  readonly #tracker: HeadTracker;
  readonly #admission: Admission;
  readonly #reader: Reader;
  readonly #writer: Writer;
  readonly #tail: Tail;
  readonly #leases: Leases;
  readonly #sweeper: Sweeper;
  readonly #nodes: Nodes;
  readonly #compactor: AutoCompactor;
  readonly #snapshots: ClientSnapshots;
  readonly #snapshotDeps: SnapshotDeps;
  readonly #stats = new CommitStats();
  readonly #outage: Outage;
  readonly #shards: Shards | undefined;
  readonly #clock: Clock;

  /** Connects to the database, and creates the tables if they do not exist. */
  static async open(deps: DatabaseNodeDeps): Promise<DatabaseNode> {
    const { url, config, logger } = deps;
    const tracker = new HeadTracker(deps.onReset);
    const admission = new Admission(tracker, logger, deps.previous);
    const connect = (max: number) =>
      new Connections(
        url,
        config.name,
        max,
        (error) =>
          logger.debug('an idle database connection was closed', { reason: error.message }),
        (session) => admission.admit(session),
      );
    const connections = connect(READ_CONNECTIONS);
    // The writer has its own connection, so that long reads cannot block it.
    const forWrites = connect(1);
    try {
      const identity = await connections
        .session((session) => admission.open(session, config.shardDatabase), SCHEMA_MS)
        .catch(cannotStart);
      if (config.restoreFrom !== undefined) {
        const restored = await restoreDatabase(
          connections,
          config.restoreFrom,
          admission.isSharded,
        );
        if (restored !== undefined) logger.info('restored from a snapshot', { ...restored });
        else logger.warn('skipped the snapshot, because the database has already been written to');
      }
      const node = new DatabaseNode(
        { ...deps, tracker, admission },
        connections,
        forWrites,
        identity,
      );
      await node.linearizableRead().catch(cannotStart);
      // The first connection was admitted before the node knew its database.
      await connections.session((session) => admission.verify(session)).catch(cannotStart);
      await forWrites.reserve(connections).catch(cannotStart);
      await node.#nodes.start().catch(cannotStart);
      node.#sweeper.start();
      node.#compactor.start();
      return node;
    } catch (error) {
      await Promise.all([connections.close(), forWrites.close()]);
      throw error;
    }
  }

  private constructor(
    deps: DatabaseNodeDeps & { tracker: HeadTracker; admission: Admission },
    connections: Connections,
    forWrites: Connections,
    identity: ClusterIdentity,
  ) {
    const { config, clock, logger, tracker } = deps;
    const { clusterId, secret } = identity;
    this.clusterId = clusterId;
    this.tokenSecret = secret;
    this.requests = new RequestRecorder(clock, logger, config.logLevel);
    this.memberId = memberId([config.name, ...config.advertiseClientUrls], clusterId.toString());
    const { maxTxnOps, maxRequestBytes } = config;
    this.limits = { maxTxnOps, maxRequestBytes, minLeaseTtlSeconds: MIN_LEASE_TTL_SECONDS };
    this.#connections = [connections, forWrites];
    const settings = new Settings(tracker);
    const deadlines = new Deadlines(clock);
    const outage = new Outage(logger, clock);
    const cache = new KeyCache();
    const shards = deps.admission.isSharded ? new Shards() : undefined;
    const shared = {
      connections,
      shards,
      settings,
      tracker,
      cache,
      clock,
      deadlines,
      logger,
      outage,
    };
    const tail = new Tail(shared);
    const upkeep = shards
      ? new ShardedUpkeep(connections, shards, (warnings) => deps.admission.warnOnce(warnings))
      : new HistoryCleaner(connections);
    this.#snapshotDeps = shared;
    this.#outage = outage;
    this.#shards = shards;
    this.#clock = clock;
    this.#tracker = tracker;
    this.#admission = deps.admission;
    this.#tail = tail;
    this.#reader = new Reader(shared);
    this.#writer = new Writer({
      ...shared,
      connections: forWrites,
      stats: this.#stats,
      onWritten: () => tail.wake(),
    });
    this.#leases = new Leases(connections, deadlines, clock);
    const self = { id: this.memberId, name: config.name, clientUrls: config.advertiseClientUrls };
    this.#nodes = new Nodes(self, connections, clock, outage);
    this.#sweeper = new Sweeper({
      ...shared,
      upkeep,
      nodeId: this.memberId,
      lastPausedMs: followLeasePause(config.leasePauseFile, clock),
      refresh: () => this.#reader.head(),
      revoke: async (lease) => {
        const request = { $case: 'leaseRevoke', value: { ID: lease.id } } as const;
        this.requests.expired(lease, await this.#writer.write(request, MEMBER));
      },
    });
    this.#compactor = new AutoCompactor(
      config.autoCompaction,
      clock,
      () => tracker.revision,
      (revision) => this.#compact(revision),
    );
    this.#snapshots = new ClientSnapshots({
      dir: tmpdir(),
      files: systemFiles,
      logger,
      write: (file, signal) => writeSnapshot(shared, file, signal),
    });
    this.reads = new DatabaseReads({
      ...shared,
      reader: this.#reader,
      operations: this.#writer.operations,
      header: (revision) => this.header(revision),
      compacted: (revision) => untilDone(() => upkeep.cleanTo(revision), clock),
    });
    this.state = this.#knownState(settings);
  }

  /** This node has no leader, local disk or peers. */
  readonly leaderChanges = 0;
  readonly quotaBytes = 0;
  readonly roundTrips: NodeMetrics['roundTrips'] = new Map();

  get handover(): Handover | undefined {
    return this.#admission.handover;
  }

  get proposals(): { pending: number; failed: number } {
    return this.#writer.proposals;
  }

  get database(): DatabaseMetrics {
    const loads = this.#connections.map(({ load }) => load);
    const sum = (of: keyof (typeof loads)[0]) => loads.reduce((all, load) => all + load[of], 0);
    const { tables, workers, oldestRevision } = this.#nodes;
    return {
      stats: this.#stats,
      isUp: this.#outage.isOver,
      tables,
      workers,
      oldestRevision,
      connections: { busy: sum('busy'), idle: sum('idle'), waiting: sum('waiting') },
    };
  }

  header(revision: number = this.#tracker.revision): ResponseHeader {
    const { clusterId, memberId } = this;
    return { clusterId, memberId, revision, raftTerm: TERM };
  }

  async propose<K extends RequestKind>(
    request: Extract<InternalRequestBody, { $case: K }>,
    caller?: Caller,
    principal?: Principal,
  ): Promise<{ response: ApplyResponses[K]; revision: number }> {
    if (hasLongKey(request)) throw nodeError('RequestTooLarge');
    const done = await this.#writer.write(request, principal, caller);
    // The response has the type that belongs to the request.
    return done as { response: ApplyResponses[K]; revision: number };
  }

  async linearizableRead(): Promise<void> {
    // This fails the health checks, which would otherwise only reach the coordinator.
    const loss = this.#shards?.loss;
    if (loss !== undefined) throw nodeError('Timeout', loss.message);
    await this.#reader.head();
  }

  leaseRenew(id: bigint): Promise<number> {
    return this.#leases.renew(id);
  }

  async grantedTtl(id: bigint): Promise<number | undefined> {
    return (await this.#leases.timeToLive(id))?.grantedTtl;
  }

  leaseTimeToLive(id: bigint): Promise<TimeToLive | undefined> {
    return this.#leases.timeToLive(id);
  }

  nextLeaseId(): bigint {
    return BigInt.asUintN(63, randomBytes(8).readBigUInt64BE()) || 1n;
  }

  members(): Member[] {
    return this.#nodes.members;
  }

  status(): NodeStatus {
    const { sequence } = this.#tracker;
    const raft = { leader: this.#nodes.leader, term: TERM, commit: sequence };
    return nodeStatus(raft, { appliedIndex: sequence, alarms: this.state.alarms() }, false);
  }

  size(): StoreSize {
    return this.#nodes.size;
  }

  /** Does nothing, because the database manages its own files. */
  async defragment(): Promise<void> {}

  readonly memberAdd = unsupported('start another node with the same --database-url');
  readonly memberRemove = unsupported('stop the node');
  readonly memberUpdate = unsupported('restart the node with the new URLs');
  readonly memberPromote = unsupported('there are no learners');
  readonly moveLeader = unsupported('there is no leader');
  readonly hash = unsupported('use HashKV');

  /** Returns a snapshot in etcd's format, from which a member can be restored. */
  openSnapshot(signal: AbortSignal): Promise<StateSnapshot> {
    return untilDone(() => this.#snapshots.open(signal), this.#clock);
  }

  hashKv(revision: number): Promise<KvHash> {
    return untilDone(() => hashHistory(this.#snapshotDeps, revision), this.#clock);
  }

  async stop(): Promise<void> {
    this.#compactor.stop();
    this.#sweeper.stop();
    this.#tail.stop();
    await this.#nodes.stop();
    await Promise.all(this.#connections.map((some) => some.close()));
  }

  #knownState(settings: Settings): KnownState {
    const tracker = this.#tracker;
    const nodes = this.#nodes;
    const { users, access, alarms } = settings;
    return {
      users,
      access,
      alarms: () => alarms.list(),
      clusterVersion: () => ETCD_API_VERSION,
      hub: this.#tail,
      operations: this.#writer.operations,
      get appliedIndex() {
        return tracker.sequence;
      },
      get revision() {
        return tracker.revision;
      },
      get compactRevision() {
        return Math.max(0, tracker.compacted);
      },
      get keyCount() {
        return nodes.keyCount;
      },
    };
  }

  /** Errors are ignored, because another node may have compacted to the same revision. */
  #compact(revision: number): void {
    const request = { $case: 'compaction', value: { revision, physical: false } } as const;
    this.#writer.write(request, MEMBER).catch(() => {});
  }
}

function cannotStart(error: unknown): never {
  throw unusable(error);
}

/** Returns a method that rejects as unimplemented and names the alternative. */
function unsupported(instead: string): () => Promise<never> {
  return () => {
    const message = `etcdserver: not implemented by nodes that store their keys in a database: ${instead}`;
    return Promise.reject(new RpcError(RpcStatus.UNIMPLEMENTED, message));
  };
}
