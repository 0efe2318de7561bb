/**
 * Read-only access to the keys of ZooKeeper or Consul.
 *
 * Keys are bytes, as the store names them. A ZooKeeper key is the path of a node below the chroot, such as "/app/db".
 * Every node is a key, even if it has children or no data, except for the root "/" without data and the server's own
 * "/zookeeper" subtree, which can be read but is never listed. A Consul key has no leading slash.
 *
 * ZooKeeper is synced before every read. No method promises a consistent read of more than one key. Failures are CodedErrors with a contract error code
 * (Unavailable, Timeout, Unauthenticated, PermissionDenied, NotFound for a missing chroot or datacenter) and a hint.
 * A store connects on first use, and again on the next call after it lost the connection.
 */
import type { Duplex } from 'node:stream';
import type { ConnectionOptions } from 'node:tls';
import type { KeyMetadata } from '#contract/keys/metadata.ts';

export interface KeyStore {
  /** Checks with one or two small requests that the store responds and accepts the credentials. */
  probe(signal: AbortSignal): Promise<StoreInfo>;
  /** Lists the keys that start with `prefix`, which may be empty or end in the middle of a name. */
  list(prefix: Buffer, signal: AbortSignal): AsyncIterable<KeyBatch>;
  /** Returns one result per key, in the same order. Takes thousands of keys, and batches the requests itself. */
  read(keys: readonly Buffer[], options: ReadOptions): Promise<ReadResult[]>;
  /** Closes all connections and fails the calls in progress. */
  close(): void;
}

/** A store whose keys are the nodes of a tree, so that one level can be read without the levels below it. */
export interface TreeStore extends KeyStore {
  /** Lists the keys that start with `prefix` and have no further slash. The empty prefix stands for "/". */
  level(prefix: Buffer, signal: AbortSignal): Promise<KeyBatch>;
  /** Returns the number of children of each key, in the same order. */
  childCounts(keys: readonly Buffer[], signal: AbortSignal): Promise<ChildCount[]>;
}

export type ChildCount = number | 'missing' | 'denied';

export function isTree(store: KeyStore): store is TreeStore {
  return 'level' in store;
}

export interface StoreInfo {
  /** null if the server does not reveal it. */
  version: string | null;
}

/** Each key is listed once, in any order: ZooKeeper returns children unsorted, so the caller sorts. */
export interface KeyBatch {
  keys: Buffer[];
  /**
   * Keys whose subtree the user may not list. They are in `keys` too. Consul omits such keys silently; if it reports
   * that it filtered the response, this is the listed prefix.
   */
  unreadable: Buffer[];
}

export interface ReadOptions {
  signal: AbortSignal;
  /** Also reads ZooKeeper's ACLs, which costs another request per key. */
  withAcl?: boolean;
}

export interface StoreEntry {
  /** Empty for a key without data. */
  value: Buffer;
  metadata: KeyMetadata;
}

export type ReadResult = StoreEntry | 'missing' | 'denied';

export interface StoreServer {
  /** An IPv6 address has no brackets. */
  host: string;
  port: number;
}

export interface StoreOptions {
  /** Tried in order until one responds. */
  servers: readonly StoreServer[];
  /** Opens a TCP connection, directly or through a tunnel. A driver opens no connection in any other way. */
  dial(server: StoreServer): Promise<Duplex>;
  /** Options for `tls.connect` over a dialled connection; absent for plain text. The driver adds `socket` and `host`. */
  tls?: ConnectionOptions | undefined;
  /** The time limit for connecting, and for each request. */
  timeoutMs: number;
}

export interface ZooKeeperOptions extends StoreOptions {
  /** Such as "/kafka"; empty for none. */
  chroot: string;
  digest?: { user: string; password: string } | undefined;
}

export interface ConsulOptions extends StoreOptions {
  token?: string | undefined;
  /** Defaults to the datacenter of the agent. */
  datacenter?: string | undefined;
}
