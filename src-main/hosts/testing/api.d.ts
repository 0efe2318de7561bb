/** The types of `raftdeck/testing`. The build copies this file into the package, so it must not import anything. */
/// <reference lib="esnext.disposable" />

export interface ClusterOptions {
  /** The number of nodes, from 1 to 9. Default: 1. */
  nodes?: number | undefined;
  /** The path of a snapshot, or of any file that `raftdeck keys import` reads, or the values by key. */
  seed?: string | Readonly<Record<string, string | Uint8Array>> | undefined;
  /** The format of the seed, as for `raftdeck keys import --format`. Default: detected. */
  seedFormat?: string | undefined;
  /** The text encoding of the seed, as for `raftdeck keys import --encoding`. Default: UTF-8. */
  seedEncoding?: string | undefined;
  /** Further etcd flags for every node, such as `['--max-txn-ops', '1000']`. */
  flags?: readonly string[] | undefined;
  /** @deprecated Has no effect, because flags that conflict with the cluster are always rejected. */
  strictFlags?: boolean | undefined;
  /** The client port of n1. Each further node adds 2. Default: free ports. */
  port?: number | undefined;
  /**
   * Lets containers connect: an IP address of this machine, a host name, or NAME=ADDRESS, such as `172.17.0.1` or
   * `host.docker.internal`. The nodes also listen there, and advertise it. Default: only 127.0.0.1.
   */
  clientHost?: string | undefined;
  /** Serves clients over TLS, with generated certificates unless `flags` names others. */
  tls?: boolean | undefined;
  /**
   * The variables of `env`, instead of the default ones. `NAME` gets the URLs. `NAME=TEMPLATE` may contain {endpoints},
   * {endpoint}, {addresses}, {host}, {port} and {advertised}, and with TLS {ca}, {cert} and {key}.
   */
  variables?: readonly string[] | undefined;
  /** No lease expires by its TTL, so that a test can stop at a breakpoint. */
  pauseLeaseExpiry?: boolean | undefined;
  /** Records the logs and requests of the nodes, for `keep`. */
  record?: boolean | undefined;
  /** The data folder of the app that lists this cluster. Nothing is written to it. Default: the app's default. */
  dataDir?: string | undefined;
  /** How long a call waits for a node or a leader. Default: 30 seconds, and more with a large seed. */
  timeoutMs?: number | undefined;
}

/** The paths of PEM files. One is undefined if `flags` replaces the certificate or the CA that it belongs to. */
export interface Certificates {
  /** The CA that signed the nodes' certificate. */
  ca: string | undefined;
  /** A client certificate for the user root, and its key. Only `--client-cert-auth` makes them necessary. */
  cert: string | undefined;
  key: string | undefined;
}

/** The paths of the files that `keep` has saved. */
export interface Kept {
  folder: string;
  snapshot: string | undefined;
  /** JSON Lines, as `raftdeck requests --messages` prints them. Undefined without the option `record`. */
  requests: string | undefined;
  logs: string[];
  /** The files that are missing or incomplete, each with the reason. */
  errors: string[];
}

export interface WaitOptions {
  /** Default: 4 seconds. With 0, the call only asserts. */
  timeoutMs?: number | undefined;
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
  | 'watch-compacted'
  /** Calls on keys, leases and locks are applied, but their responses arrive late, until `heal` or `reset`. */
  | 'slow';

export interface FailureOptions {
  /** Limits `lost-response` to writes to keys with this prefix, and `lease-expires` to the leases of such keys. */
  prefix?: string | undefined;
  /** Limits `lease-expires` to one lease. A string is hexadecimal, as etcdctl prints it. */
  lease?: string | bigint | undefined;
  /** For `slow`: the delay of each response, up to a minute. Default: 10 seconds. */
  delayMs?: number | undefined;
  /** For `watch-compacted`: makes the changes that the watches miss. */
  meanwhile?: (() => unknown) | undefined;
}

export interface FailureResult {
  /** The name of the leader when the failure was triggered. */
  leader: string;
  /** The number of killed or slow nodes, responses to lose, cut connections, expired leases or held watches. */
  count: number;
  /**
   * Resolves once the failure has happened, which only `lost-response` has not when `fail` returns. Rejects after the
   * timeout, or if the failure was cancelled.
   */
  happened(options?: WaitOptions): Promise<void>;
}

export interface ClusterNode {
  /** n1, n2, and so on. */
  readonly name: string;
  /** The client URL, which stays the same across restarts. */
  readonly endpoint: string;
  /** Undefined while the node is down. */
  readonly pid: number | undefined;
  /** Shuts the node down gracefully: a leader hands over first. */
  stop(): Promise<void>;
  /** Kills the node with SIGKILL. */
  kill(): Promise<void>;
  /** Freezes the node. Its connections stay open, and it responds to nothing. */
  pause(): Promise<void>;
  /** Cuts the node off from the other nodes. Clients still reach it. */
  isolate(): Promise<void>;
  /** Restarts, resumes or reconnects this node only. */
  heal(): Promise<void>;
}

export interface Cluster extends AsyncDisposable {
  /** The name of the cluster in the app, and for `--cluster`. */
  readonly id: string;
  /** The client URLs, such as `http://127.0.0.1:40123`. */
  readonly endpoints: string[];
  /** The URLs for a client in a container. Without the option `clientHost` they equal `endpoints`. */
  readonly advertisedEndpoints: string[];
  /**
   * The variables that point a child process at the cluster. The option `clientHost` adds ETCD_ADVERTISED_ENDPOINTS, and
   * the option `variables` replaces them all.
   */
  readonly env: { ETCDCTL_ENDPOINTS: string; ETCD_ENDPOINTS: string; [name: string]: string };
  /** Undefined without TLS. */
  readonly certificates: Certificates | undefined;
  readonly nodes: readonly ClusterNode[];
  /** Returns the leader, and waits for an election that is in progress. */
  leader(): Promise<ClusterNode>;
  /**
   * Heals the cluster, clears its alarms, and restores the keys, leases, users and roles of the seed. Connections and
   * watches stay open, and the watches receive the changes as events. The revision does not go back. If the
   * members were changed or a node cannot start, all nodes are replaced, and clients must reconnect.
   */
  reset(): Promise<void>;
  /** Triggers a failure. Rejects if there is no lease or watch for it to affect. */
  fail(failure: Failure, options?: FailureOptions): Promise<FailureResult>;
  /** Restarts, resumes and reconnects the nodes, releases delayed responses, and cancels the pending losses. */
  heal(): Promise<void>;
  /** Saves the logs, the requests and a snapshot in a new folder that outlives the cluster. It revives the nodes. */
  keep(): Promise<Kept>;
  /** Stops the nodes and deletes their data. That also happens when this process exits or is killed. */
  stop(): Promise<void>;
}

/** Starts a temporary cluster on 127.0.0.1, and resolves once every node serves. */
export declare function startCluster(options?: ClusterOptions): Promise<Cluster>;
