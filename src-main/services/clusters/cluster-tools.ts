/** The services of a cluster that a get, a put and the status do not need. See `Cluster.equipped`. */
import type { Clock } from '#base/clock.ts';
import { type DisposableStore, scoped } from '#base/disposable.ts';
import { followLeasePause, leasePauseFile } from '#base/lease-pause.ts';
import { Access, type AccessSettings } from '#remote/access.ts';
import type { ClusterIdentity } from '#remote/cluster-identity.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { clientUrl } from '#supervisor/layout.ts';
import { ClientInspector } from '../clients/inspector.ts';
import { DatabaseInspector } from '../database/database.ts';
import type { RevisionTimes } from '../history/revision-times.ts';
import { BulkOperations } from '../keys/bulk/bulk-operations.ts';
import { LeaseInspector } from '../leases/leases.ts';
import { MemberAdmin } from '../members/member-admin.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { RaftInspector } from '../raft/raft.ts';
import { localAccess } from '../shared/local-access.ts';
import { StorageInspector } from '../storage/storage.ts';
import type { ClusterAccess } from '../users/access.ts';

export interface ClusterTools {
  readonly leases: LeaseInspector;
  readonly storage: StorageInspector;
  readonly raft: RaftInspector;
  readonly clients: ClientInspector;
  readonly database: DatabaseInspector;
  readonly members: MemberAdmin;
  readonly bulk: BulkOperations;
  /** Runs `work` with another login than the app's, if one is given. Throws Unsupported then, unless the cluster is local. */
  withRaftAs<T>(
    user: AccessSettings['user'],
    work: (raft: RaftInspector) => Promise<T>,
  ): Promise<T>;
}

interface Owner {
  readonly etcd: EtcdConnection;
  readonly access: ClusterAccess;
  readonly monitor: ClusterMonitor;
  readonly revisionTimes: RevisionTimes;
  readonly supervisor: ClusterSupervisor | null;
  readonly folder: string | null;
  readonly times: { clock: Clock; wallClockMs: () => number };
  readonly user: string | null;
  readonly certificateUser: string | null;
  requireSupervisor(): ClusterSupervisor;
}

/** What the cluster shares only with its tools. */
interface Internals {
  access: Access;
  identity: ClusterIdentity;
  endpoints: string[];
  operationsDir: string;
  disposables: DisposableStore;
}

export function createTools(cluster: Owner, internals: Internals): ClusterTools {
  const { etcd, access, monitor, supervisor, folder, times } = cluster;
  const { clock, wallClockMs } = times;
  const { endpoints, operationsDir, identity, disposables } = internals;
  const lastPausedMs = followLeasePause(
    folder === null ? undefined : leasePauseFile(folder),
    clock,
  );
  const applied = () => monitor.applied();
  const timeline = () => cluster.revisionTimes.timeline(true);
  const hasUser = () => (cluster.user ?? cluster.certificateUser) !== null;
  const tools: ClusterTools = {
    leases: disposables.add(
      new LeaseInspector(etcd, clock, applied, lastPausedMs, wallClockMs, access),
    ),
    storage: disposables.add(
      new StorageInspector({ timeline, etcd, monitor, clock, wallClockMs, access, supervisor }),
    ),
    raft: disposables.add(
      new RaftInspector({ endpoints, access: internals.access, monitor, supervisor, ...times }),
    ),
    clients: disposables.add(
      new ClientInspector({ etcd, monitor, isLocal: supervisor !== null, ...times }),
    ),
    database: disposables.add(new DatabaseInspector({ monitor, ...times })),
    members: disposables.add(new MemberAdmin({ etcd, monitor, supervisor, clock, hasUser })),
    bulk: disposables.add(new BulkOperations(etcd, operationsDir, { clock, access })),
    withRaftAs: (user, work) =>
      user === undefined ? work(tools.raft) : withOwnRaft(cluster, identity, user, work),
  };
  return tools;
}

async function withOwnRaft<T>(
  cluster: Owner,
  identity: ClusterIdentity,
  user: AccessSettings['user'],
  work: (raft: RaftInspector) => Promise<T>,
): Promise<T> {
  const { monitor, times } = cluster;
  const supervisor = cluster.requireSupervisor();
  using access = scoped(new Access({ ...localAccess(supervisor), user }, times.clock));
  const endpoints = supervisor.definition.nodes.map(clientUrl);
  using raft = scoped(new RaftInspector({ endpoints, access, monitor, supervisor, ...times }));
  access.identity = identity;
  return await work(raft);
}
