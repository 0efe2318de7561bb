/** The types of `raftdeck/testing`. The build copies this file into the package, so it must not import anything. */
/// <reference lib="esnext.disposable" />

export interface ClusterOptions {
  /** The number of nodes, from 1 to 9. Default: 1. */
  nodes?: number | undefined;
  /** The path of a snapshot, or of any file that `raftdeck keys import` reads. */
  seed?: string | undefined;
  /** The format of the seed, as for `raftdeck keys import --format`. Default: detected. */
  seedFormat?: string | undefined;
  /** The text encoding of the seed, as for `raftdeck keys import --encoding`. Default: detected. */
  seedEncoding?: string | undefined;
  /** Further etcd flags for every node, such as `['--max-txn-ops', '1000']`. */
  flags?: readonly string[] | undefined;
}

export type Failure =
  /** Kills the leader. It stays down until `heal` or `reset`, unless the cluster has no quorum without it. */
  | 'leader-dies'
  /** The next write is applied, but its call fails with UNAVAILABLE. */
  | 'lost-response'
  /** Closes every client connection. */
  | 'connections-cut'
  /** Expires leases immediately, even while they are kept alive. */
  | 'lease-expires'
  /** Every open watch misses some revisions, and is cancelled because they are compacted. */
  | 'watch-compacted';

export interface FailureOptions {
  /** Limits `lost-response` to writes to keys with this prefix, and `lease-expires` to the leases of such keys. */
  prefix?: string | undefined;
  /** Limits `lease-expires` to one lease. A string is hexadecimal, as etcdctl prints it. */
  lease?: string | bigint | undefined;
  /** For `watch-compacted`: makes the changes that the watches miss. */
  meanwhile?: (() => unknown) | undefined;
}

export interface FailureResult {
  /** The name of the leader when the failure was triggered. */
  leader: string;
  /** The number of killed nodes, responses to lose, cut connections, expired leases or held watches. */
  count: number;
}

export interface ClusterNode {
  /** n1, n2, and so on. */
  readonly name: string;
  /** The client URL, which stays the same across restarts. */
  readonly endpoint: string;
  /** Undefined while the node is down. */
  readonly pid: number | undefined;
}

export interface Cluster extends AsyncDisposable {
  /** The client URLs, such as `http://127.0.0.1:40123`. */
  readonly endpoints: string[];
  /** The variables that point a child process at the cluster. */
  readonly env: { ETCDCTL_ENDPOINTS: string; ETCD_ENDPOINTS: string };
  readonly nodes: readonly ClusterNode[];
  /** Returns the leader, and waits for an election that is in progress. */
  leader(): Promise<ClusterNode>;
  /**
   * Heals the cluster, clears its alarms, and restores the keys, leases, users and roles of the seed. Connections and
   * watches stay open, and the watches receive the changes as events. The revision does not go back.
   */
  reset(): Promise<void>;
  /** Triggers a failure. Rejects if there is no lease or watch for it to affect. */
  fail(failure: Failure, options?: FailureOptions): Promise<FailureResult>;
  /** Restarts the nodes that are down, and cancels a loss of a response that is still pending. */
  heal(): Promise<void>;
  /** Stops the nodes and deletes their data. That also happens when this process exits or is killed. */
  stop(): Promise<void>;
}

/** Starts a temporary cluster on free ports of 127.0.0.1, and resolves once every node serves. */
export declare function startCluster(options?: ClusterOptions): Promise<Cluster>;
