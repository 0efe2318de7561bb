/**
 * Everything that the rules know about a cluster. It is plain data, so that tests can replay recordings. Times that end
 * in `AtMs` or `SinceMs` are on the app's monotonic clock, and IDs are in hex.
 */

import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import type { AddressState, CertificateRole } from '#contract/diagnosis/facts.ts';
import type { MemberRow } from '#contract/members/members.ts';
import type { MemberReachability, NodeProcessState } from '#contract/overview/overview.ts';

/** Whether the cluster serves this app's connection. It implies nothing about individual members. */
export type Availability =
  | 'served'
  /** Requests have failed for less time than an election may take. */
  | 'interrupted'
  | 'noQuorum'
  | 'noDatabase'
  | 'unreachable'
  | 'stopped'
  | 'starting';

export interface Observations extends ClusterSnapshot {
  nowMs: number;
  /** The same moment as `nowMs`. */
  unixMs: number;
  members: MemberObservations[];
  /** none: the first probes have not finished. some: a member that has appeared since has not been probed yet. */
  examined: 'none' | 'some' | 'all';
  /** When the app started to collect these observations. */
  observedSinceMs: number;
  /** When the app saw a new leader or term, oldest first. */
  electionsAtMs: number[];
  /** The leader's view of its followers, oldest first. It is read only while a member does not respond. */
  replication: Replication[];
  /** null until they have been counted. */
  leases: LeaseCount | null;
  /** The last conclusive comparison of the members' data. */
  comparison: Comparison | null;
  /** Why the last attempt to compare hashes had no result. */
  comparisonError: string | null;
  /** The cluster has users or roles, or the connection has logged in. */
  usesAuth: boolean;
  /** The last comparison of users and roles, or why it had no result; null if there has been none. */
  authComparison: AuthComparison | string | null;
  /** Empty for local nodes and for nodes on a database. */
  addresses: Address[];
  /** The deployment that the user has named. */
  chosenDeployment: DeploymentId | null;
  /** The newest scrape of each metrics address, while there is no member list to attribute it by. */
  metricsPorts: { url: string; scrape: Scrape }[];
}

/** The part of the observations that comes from the regular Status polls. */
export interface ClusterSnapshot {
  availability: Availability;
  isLocal: boolean;
  isOnDatabase: boolean;
  /** False behind a gRPC proxy, and while MemberList fails. */
  hasMemberList: boolean;
  hasAutoCompaction: boolean;
  clusterId: string | null;
  /** The leader's name. */
  leader: string | null;
  alarms: Alarm[];
  /** Set if the database will reach its quota within an hour at its current rate. */
  fullInMinutes: number | null;
  growth?: GrowthEvidence | undefined;
  members: MemberSnapshot[];
  /** The addresses of the connection. */
  givenUrls: string[];
  /** The addresses of the connection that do not respond and are not known to belong to a member. */
  strayUrls: string[];
}

/** What is known about the writes that fill the database. Sizes are formatted, and rates are per second. */
export interface GrowthEvidence {
  /** The key, or the prefix with an asterisk, that received the most bytes in a recent sample. */
  writer: {
    writtenKeys: string;
    rate: string | null;
    /** Most of those bytes rewrote or deleted existing keys. */
    isRewriting?: boolean;
  } | null;
  /** Set if a snapshot may outlast the free space: its size, the rate that it needs, and the time that is left. */
  download: { size: string; rate: string; minutes: number } | null;
  /** The current values alone are known to nearly fill the quota. */
  isReclaimFutile?: boolean;
}

export interface Alarm {
  type: 'NOSPACE' | 'CORRUPT';
  /** "0" if etcd does not name the member. */
  memberId: string;
}

export interface MemberSnapshot {
  name: string;
  id: string | null;
  isLearner: boolean;
  /** The member was added, but has never joined. */
  isUnstarted: boolean;
  reach: MemberReachability;
  /** The address at which the member responds or should respond; empty if there is none. */
  url: string;
  advertisedUrls: string[];
  peerUrls: string[];
  /** Why the last Status request failed. */
  error: string | null;
  /** The last Status request timed out, so the member may only be slow. */
  isSlow: boolean;
  /** This app is defragmenting the member. */
  isDefragmenting: boolean;
  /** Local nodes only. */
  process: NodeProcessState | null;
  /** Whether the member follows the current leader; null without a Status response. */
  isFollowing: boolean | null;
  status: MemberState | null;
}

export interface MemberState {
  leaderId: string | null;
  /** null if the state comes from the metrics. */
  term: number | null;
  revision: number;
  dbSizeBytes: number;
  dbSizeInUseBytes: number;
  quotaBytes: number | null;
  version: string;
  /** Set while a downgrade is enabled. etcd reports it since 3.6. */
  downgradeTarget?: string;
}

export interface MemberObservations extends MemberSnapshot {
  /** When `reach` last changed; 0 if it has not. */
  reachSinceMs: number;
  /** When it responded again after its connections had failed, oldest first. */
  returnsAtMs: number[];
  /** Oldest first, for about the last minute. */
  probes: Probe[];
  /** Oldest first, all of the same process. */
  scrapes: Scrape[];
  /** The recent processes that its metrics have shown, oldest first. */
  starts: ProcessStart[];
  /** Why the last attempt to read the metrics failed. */
  metricsError: string | null;
  /** The certificates of a new connection to the member; null without TLS, or if the handshake failed. */
  certificates: Certificate[] | null;
  /** Set if a new connection meets a certificate that it does not accept, for a reason other than its dates. */
  rejectedCertificate: RejectedCertificate | null;
  /** null if the peer port showed none. `notRoutable`: it has no TLS address that could be tried from here. */
  peerCertificate: PeerChain | 'unread' | 'notRoutable' | null;
  /** From the last command line that it reported; null if it reports none. */
  flags: MemberFlags | 'unread' | null;
}

/** What the rules need of a command line. The rest is not kept, because it can contain secrets. */
export interface MemberFlags {
  /** The member is configured by flags, and not by variables or a file alone. */
  isConfigured: boolean;
  isForced: boolean;
  hasAutoCompaction: boolean;
  /** Empty if the flag is missing. */
  advertisedPeerUrls: string[];
  listenPeerUrls: string[];
  /** The member connects to its peers with another certificate than the one that its peer port shows. */
  hasPeerClientCertificate?: boolean;
  /** The flags that some upgrade removes. Absent if the program may not be etcd, but one that embeds it. */
  removedFlags?: string[];
  deployment: DeploymentId | null;
}

export interface ProcessStart {
  /** By the member's clock. */
  unixMs: number;
  /** When the first scrape showed the process. */
  seenAtMs: number;
}

export interface Address {
  url: string;
  isGiven: boolean;
  /** The address is not known to be one member's own, so it may be a load balancer. */
  mayBeShared: boolean;
  /** Oldest first. */
  visits: Visit[];
}

/** A new connection to an address. Those of one batch have the same times. */
export interface Visit {
  startedAtMs: number;
  endedAtMs: number;
  state: AddressState;
  /** null unless a server named its cluster. */
  responder: Responder | null;
}

export interface Responder {
  clusterId: string;
  memberId: string;
  revision: number;
  /** Set if it served a linearizable read. A server of another cluster gets no such read. */
  servesUnder: { leaderId: string; term: number } | null;
  /** Its own member list; null if it denied the request. */
  members: ListedMember[] | null;
}

export type ListedMember = Pick<MemberRow, 'id' | 'name' | 'isLearner' | 'clientUrls' | 'peerUrls'>;

/** A Status request, a linearizable read and another Status request, sent to one member in sequence. */
export interface Probe {
  startedAtMs: number;
  endedAtMs: number;
  /** The durations of the two Status requests, or null for one that failed or may have included a connection set-up. */
  statusMs: [before: number | null, after: number | null];
  /** The member responded to the first Status request, even if it denied it. */
  hasResponded: boolean;
  /** `other` covers a missing leader, an election and a learner, which serves no linearizable reads. */
  read: 'served' | 'timeout' | 'other';
  readMs: number;
  /** From the last Status response; null if there was none. */
  position: Position | null;
  /** The time for which the app's own event loop lagged. Each duration may include all of it. */
  lagMs: number;
}

export interface Position {
  memberId: string;
  leaderId: string | null;
  term: number;
  commitIndex: number;
  appliedIndex: number;
  revision: number;
}

/** The totals of a histogram. */
export interface Durations {
  count: number;
  totalMs: number;
}

export interface DiskDurations extends Durations {
  /** The number of operations that took more than about half the limit for the mean. */
  slowCount: number;
}

/** One reading of /metrics. Counters run from the start of the process, and null means that a metric is missing. */
export interface Scrape {
  atMs: number;
  processStartUnixMs: number | null;
  isRaftdeckNode: boolean;
  hasLeader: boolean;
  /** For a member that denies Status to this user. */
  state: Omit<MemberState, 'leaderId' | 'term'> | null;
  quotaBytes: number | null;
  walSyncs: DiskDurations | null;
  commits: DiskDurations | null;
  /** By the peer's ID. */
  roundTrips: Record<string, Durations>;
  connectedPeers: string[];
  /** The bytes received from each peer, by its ID. */
  peerBytes: Record<string, number>;
  /** The bytes sent to each peer, by its ID. */
  peerSentBytes: Record<string, number>;
  /** How often the connection to each peer was lost, by its ID. */
  disconnections: Record<string, number>;
  descriptors: { open: number; limit: number } | null;
  isDefragmenting: boolean;
  failedDefragmentations: number;
  /** The snapshots that clients are downloading. */
  downloads: number;
  /** 1 until the first user or role is added. */
  authRevision: number | null;
  leaderChanges: number | null;
  compactRevision: number | null;
  compactions: number | null;
  lastCompactionUnixMs: number | null;
  keys: number | null;
  watchers: number | null;
  slowWatchers: number | null;
  /** Granted minus revoked. It misses the leases from before the start of the process. */
  leases: number | null;
  requests: number | null;
  errors: number | null;
  /** Range requests, without the probes of the diagnosis. */
  ranges: number | null;
  sentBytes: number | null;
  receivedBytes: number | null;
  /** An estimate of the part of `sentBytes` that was snapshots. */
  snapshotBytes: number;
  watchEvents: number;
  puts: number;
  putBytes: number;
}

export interface Certificate {
  role: CertificateRole;
  subject: string;
  issuedUnixMs: number;
  expiresUnixMs: number;
}

/** The certificate of a peer port. */
export interface PeerChain extends Certificate {
  /** The CAs that the member sent, and the root if the connection has it. */
  authorities?: Certificate[];
  /** The peers have a CA of their own, which only their hosts have. */
  lacksRoot?: boolean;
}

export interface RejectedCertificate {
  reason: 'name' | 'issuer' | 'other';
  subject: string;
  /** The names that it is valid for, its issuer, or OpenSSL's error code. */
  detail: string;
}

export interface Replication {
  atMs: number;
  commitIndex: number;
  /** The last index that each member has stored, by ID. */
  matchIndexes: Record<string, number>;
  /** The members that Raft lacked, although they were listed both before and afterwards. */
  staleIds?: string[];
}

export interface LeaseCount {
  leases: number;
  /** Counted only if there are many leases; null otherwise, and without permission. */
  keys: number | null;
}

export interface Comparison {
  unixMs: number;
  clusterId: string;
  /** `revisions`: members were at different revisions after the same entries. */
  method: 'hashes' | 'revisions';
  isEqual: boolean;
  revision: number;
  memberIds: string[];
  /** The members that differ from the majority; empty if there is no majority. */
  minorityIds: string[];
}

export interface AuthComparison {
  unixMs: number;
  /** The IDs of the members that were compared, grouped by equal users and roles. */
  groups: string[][];
  /** The names that differ. */
  users: string[];
  roles: string[];
}
