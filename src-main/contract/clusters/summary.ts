import type { FindingSummary } from '../diagnosis/findings.ts';
import type { ContractError } from '../errors.ts';
import type { KubernetesStore } from '../kubernetes/store.ts';
import type { SnapshotInfo } from '../snapshots/info.ts';
import type { ClientHost } from './client-host.ts';
import type { ClusterColor } from './colors.ts';
import type { SecretFile } from './secret-file.ts';
import type { LocalSetup } from './setup.ts';
import type { StoreProduct } from './store-address.ts';

/** A `test` cluster runs on this machine, but belongs to `raftdeck run` or `raftdeck/testing`. */
export type ClusterKind = 'local' | 'remote' | 'snapshot' | 'test';

export type ClusterHealth =
  | 'healthy'
  /** The cluster serves requests or is electing a leader, but it has a finding or a member that makes no progress. */
  | 'degraded'
  | 'noQuorum'
  /** The nodes are reachable, but their database is not. */
  | 'noDatabase'
  | 'stopped'
  | 'unreachable'
  /** The nodes are starting, or the first checks have not finished. */
  | 'starting';

/** The settings, without passwords, with which another client can connect as this app does. */
export interface ClientSettings {
  endpoints: string[];
  /** Absent if no TLS settings are needed beyond the URL scheme. */
  tls?: TlsFacts | undefined;
  /** The client certificates, if TLS is enabled; local clusters only. */
  certificates?: ClientCertificates | undefined;
  /** Absent if there is no login, or the client certificate identifies the user. */
  user?: string | undefined;
  /** The type of tunnel; absent for a direct connection. */
  via?: 'proxy' | 'ssh' | 'kubernetes' | undefined;
}

/** Where a certificate or key comes from. Pasted text is never returned. */
export type PemView =
  { kind: 'file'; path: string } | ({ kind: 'secret' } & SecretFile) | { kind: 'kept' };

export interface TlsFacts {
  ca: PemView | null;
  cert: PemView | null;
  key: PemView | null;
  serverName: string | null;
  skipVerify: boolean;
}

/** The configuration of a cluster, as opposed to its observed state. */
export interface ClusterTraits extends Omit<ClientSettings, 'endpoints'> {
  name: string;
  /** What the nodes run; null for a remote cluster. */
  engine: 'bundled' | 'binary' | 'database' | null;
  /** The URL of the nodes' database, without the password; local clusters only. */
  databaseUrl?: string | undefined;
  /** A temporary cluster, which is deleted with its data when it stops or the app quits. */
  throwAway: boolean;
  /** Set by the user: every change is rejected. */
  readOnly: boolean;
  /** Set by the user: destructive calls require the cluster's name as confirmation. */
  guarded: boolean;
  /** Set if another connection with the same etcd cluster ID is read-only or guarded. Its protections then apply. */
  sharesProtectedId?: true;
  /** The ids of the other connections whose protections apply to this one; absent if there are none. */
  protectedBy?: string[];
  /** Set by the user: connections with the same ID lead to other clusters, so their protections do not apply. */
  isDistinct?: true;
  /** Set by the user: the ids of the clusters whose protections do not apply; remote clusters only. */
  distinctFrom?: string[];
  /** The colour and group in the cluster list; null for none. */
  color: ClusterColor | null;
  group: string | null;
  /** The id under which browsers store the cluster's data, if that is not `id`. A new cluster never reuses it. */
  storageId?: string | undefined;
  /** Set if the members advertise another host than that of `endpoints`; local and test clusters only. */
  clientHost?: ClientHost | undefined;
  /** Changes when the data is reset, and is known before any node responds; local clusters only. */
  dataId?: string | undefined;
  /** Local clusters only. */
  setup?: LocalSetup | undefined;
  /** Set while TLS and authentication are being enabled or disabled; local clusters only. */
  securing?: 'on' | 'off' | undefined;
  /** Why the cluster failed to start with the app. Cleared by the next start or stop. For a snapshot, why its server exited. */
  startFailure?: ContractError | undefined;
  /** The etcd cluster ID in hex, once a member has responded; remote clusters only. */
  etcdClusterId?: string | undefined;
  /** Set from a restore or re-creation of the cluster until the user dismisses the notice; remote clusters only. */
  replacement?: ClusterReplacement | undefined;
  /** Set while one of the addresses is not used because a member of another cluster responds there. */
  wrongCluster?: ContractError | undefined;
  /** Set once the objects of a Kubernetes API server have been found. */
  kubernetes?: KubernetesStore | undefined;
  /** Set while no lease expires by its TTL; only for clusters with the capability `leasePause`. */
  isLeaseExpiryPaused?: true | undefined;
  /** The process that owns the cluster, and its working folder; test clusters only. */
  test?: { pid: number; cwd: string } | undefined;
  /** Opened snapshots only. */
  snapshot?: SnapshotInfo | undefined;
  /** Set if the connection leads to ZooKeeper or Consul instead of etcd. */
  product?: StoreProduct | undefined;
  /** Set once the server has been identified as kine, which serves part of etcd's API from a SQL database. */
  server?: 'kine' | undefined;
  /** Set once the members of a remote cluster have been identified as Raftdeck's nodes. */
  hasOwnNodes?: true | undefined;
  /** Set if reads of ZooKeeper or Consul had to leave out keys. */
  unreadable?: UnreadableKeys | undefined;
}

/** A connection that is read-only or guarded. */
export interface ProtectedCluster
  extends Pick<ClusterSummary, 'id' | 'name' | 'readOnly' | 'guarded'> {
  /** In hex: the saved etcd cluster ID and those that its addresses report. Empty if it has never responded. */
  etcdIds: string[];
}

/** The keys that the user may not read, each with its subtree. */
export interface UnreadableKeys {
  count: number;
  /** The first few keys. */
  sample: string[];
}

/** All addresses of a connection have started to report a new cluster ID. Both IDs are in hex. */
export interface ClusterReplacement {
  clusterId: string;
  previousId: string;
}

/** PEM files on this machine. */
export interface ClientCertificates {
  /** The CA certificate. */
  ca: string;
  /** The certificate and key of the user root. */
  client: string;
  /** A certificate and key without a user, for clients that log in with a password. */
  program: string;
}

/** The values are rounded, so that the cluster summary does not change with every write. */
export interface QuotaWarning {
  /** The size of the fullest member, as a percentage of its quota, rounded down. */
  percent: number;
  quotaBytes: number;
  /** Whole minutes until the quota is reached at the current rate; null unless that is within an hour. */
  fullInMinutes: number | null;
}

export interface ClusterSummary extends ClusterTraits, ClientSettings {
  id: string;
  kind: ClusterKind;
  /**
   * Set if all nodes share one SQL database, and so have no leader or quorum. Absent for Raft clusters, and until the
   * member list is known.
   */
  store?: 'database' | undefined;
  nodeCount: number;
  /** The number of members that respond to this app. */
  upCount: number;
  /** The number of members that are not routable from this machine. They may be healthy. */
  unseenCount: number;
  /** False without a member list, as behind a gRPC proxy. More members may exist. */
  isMemberListKnown: boolean;
  /** True if the connection accepts any server certificate. Show this wherever the name is shown. */
  skipsTlsVerification: boolean;
  health: ClusterHealth;
  /** Set if no leader is known although no member reports its loss, as when requests time out. */
  isLeaderUnknown?: boolean;
  /** The warning and critical findings, worst first; absent if there are none. */
  findings?: FindingSummary[] | undefined;
  /** Active alarms, such as NOSPACE. */
  alarms: string[];
  /** Set if this user may not read the members' status, so that `alarms` is empty whether or not one is active. */
  areAlarmsHidden?: true;
  /** Set from 80% of a known quota, or if the quota will be reached within an hour. */
  quotaWarning?: QuotaWarning | undefined;
  /** The user that the app logs in as, if the password is missing or was rejected. */
  refusedUser?: string | undefined;
  /** Set if the app has no password for `refusedUser`, as after an import. */
  lacksPassword?: true;
  /** Set while the members respond, but reject requests because the login is missing or invalid. */
  needsLogin?: true;
  /** Set if a required pasted key or certificate is locked or was not stored. */
  missingKey?: 'locked' | 'lost' | undefined;
  /** The most recent unexpected exit of a node; local clusters only. */
  lastCrash?: { node: string; atMs: number } | undefined;
}
