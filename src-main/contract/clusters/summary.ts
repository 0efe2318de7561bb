import type { ContractError } from '../errors.ts';
import type { ClusterColor } from './looks.ts';
import type { ProfileView } from './profiles.ts';

export type ClusterKind = 'local' | 'remote';

export type ClusterHealth =
  | 'healthy'
  | 'degraded'
  | 'noQuorum'
  /** Its nodes answer, and the database that has their keys does not. */
  | 'noDatabase'
  | 'stopped'
  | 'unreachable'
  | 'starting';

/** How programs get in as this app does, without any password. */
export interface Reach {
  endpoints: string[];
  /** Absent: what the addresses say is all. */
  tls?: TlsFacts | undefined;
  /** Absent: nobody, or whom the certificate names. */
  user?: string | undefined;
  /** Absent: the addresses can be reached as they are. */
  via?: NonNullable<ProfileView['via']>['kind'] | undefined;
}

export type TlsFacts = Omit<NonNullable<ProfileView['tls']>, 'hasPassphrase'>;

/** What a cluster is by decision of the user, apart from how it does. */
export interface ClusterTraits extends Omit<Reach, 'endpoints'> {
  name: string;
  /** What its nodes run; null for a remote one. */
  engine: 'bundled' | 'binary' | 'database' | null;
  /** Where its nodes keep the keys, without a password; local clusters alone. */
  databaseUrl?: string | undefined;
  /** It goes with its data when it is stopped or the app closes. */
  throwAway: boolean;
  /** Marked so by the user: whatever changes it is refused. */
  readOnly: boolean;
  /** Marked so by the user: whatever destroys something wants the cluster's name with it. */
  guarded: boolean;
  /** How it is told apart in the list; null: no colour, and in no group. */
  color: ClusterColor | null;
  group: string | null;
  /** What its clients need, where it has TLS of its own; local clusters only. */
  certificates?: ClientCertificates | undefined;
  /** While TLS and access control are being switched on or off; local clusters only. */
  securing?: 'on' | 'off' | undefined;
  /** Why it did not start with the app, until it is started or stopped; local clusters only. */
  startFailure?: ContractError | undefined;
  /** The ID, in hex, of the etcd cluster that it belongs to, once a member has responded; remote clusters only. */
  etcdClusterId?: string | undefined;
  /** Set from a restore or re-creation of the cluster until the user dismisses the notice; remote clusters only. */
  replacement?: ClusterReplacement | undefined;
  /** Why one of its addresses is not used, while a member of another cluster responds there. */
  wrongCluster?: ContractError | undefined;
}

/** All addresses of a connection have started to report a new cluster ID. Both IDs are in hex. */
export interface ClusterReplacement {
  clusterId: string;
  previousId: string;
}

/** PEM files on this machine. */
export interface ClientCertificates {
  /** Whom to trust. */
  ca: string;
  /** A certificate of the user root, together with its key. */
  client: string;
  /** Likewise, of nobody: for programs that log in. */
  program: string;
}

export interface ClusterSummary extends ClusterTraits, Reach {
  id: string;
  kind: ClusterKind;
  /**
   * Where its nodes keep their keys: all of them in one database, without a leader or a quorum. Absent where each member
   * has its own, or nobody has told yet.
   */
  store?: 'database' | undefined;
  nodeCount: number;
  /** Members that answer this app. */
  upCount: number;
  /** Members that nothing leads to from here: they may be well. */
  unseenCount: number;
  /** False while nobody told who the members are, as behind a gRPC proxy: there may be others. */
  isMemberListKnown: boolean;
  /** True if the connection accepts any server certificate. Show this wherever the name is shown. */
  skipsTlsVerification: boolean;
  health: ClusterHealth;
  /** Set if no leader is known although no member reports its loss, as when requests time out. */
  isLeaderUnknown?: boolean;
  /** Alarms in force, e.g. NOSPACE. */
  alarms: string[];
  /** Whom the app logs in as there, if the cluster refuses the password that is known, or none is. */
  refusedUser?: string | undefined;
  /** The pasted key or certificate that connections need waits to be unlocked, or was not kept. */
  missingKey?: 'locked' | 'lost' | undefined;
  /** The last time that one of its nodes ended without being asked; local clusters only. */
  lastCrash?: { node: string; atMs: number } | undefined;
}
