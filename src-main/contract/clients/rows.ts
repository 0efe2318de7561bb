// The clients of a cluster and their recorded requests.
import type { ContractError } from '../errors.ts';

/** `rangeEnd` is empty for a single key, and a zero byte for the end of the key space. */
export interface KeySpan {
  key: Uint8Array;
  rangeEnd: Uint8Array;
}

/** A process where it is known, and otherwise all connections of one user agent from one host. */
export interface ClientRef {
  id: string;
  /** The ID of the entry that lists this process with the other brief runs of its program. */
  runsId?: string | undefined;
  /** The name of the program, or else of the user agent, or else the host. */
  name: string;
  pid: number | null;
  isOwn: boolean;
  /** Set while the process is being searched for. The client is named by its user agent until then. */
  isProvisional?: true | undefined;
}

export interface ClientView extends ClientRef {
  /** The IDs of the processes, if the entry stands for several brief runs of one program. */
  runs: string[];
  addresses: string[];
  /** The nodes to which it is connected, sorted; empty once it has disconnected. */
  nodes: string[];
  /** The user of its latest request; empty if it is anonymous or unknown. */
  user: string;
  /** The user agent. */
  library: string;
  isConnected: boolean;
  /** Null while nothing is recorded. */
  perSecond: number | null;
  watches: number;
  leases: number;
  locks: number;
}

/** A reason that a watch gets no events, or fewer than its client may expect. */
export type WatchCause =
  /** It watches a single key, and `n` other keys start with that key. */
  | { kind: 'oneKey'; n: number }
  | { kind: 'future'; startRevision: number; revision: number }
  | { kind: 'noPut' | 'noDelete' };

export interface ClientWatch extends KeySpan {
  node: string;
  /** The number of events sent since the watch was created. */
  events: number;
  /** True if the watch has had no event and its range has no key. */
  isEmpty: boolean;
  causes: WatchCause[];
}

export interface ClientLease {
  id: string;
  ttl: number;
  /** The time of the client's last renewal, or else of the grant. */
  sinceMs: number;
  isRenewed: boolean;
  /** The first of its keys. */
  keys: Uint8Array[];
  keyCount: number;
}

export interface ClientDetail {
  watches: ClientWatch[];
  leases: ClientLease[];
  /** Locks and elections. `isHolder` is null if the queue could not be read. */
  locks: { name: Uint8Array; isHolder: boolean | null }[];
}

/** A running node. With a problem, its clients and requests are missing. */
export interface NodeCoverage {
  name: string;
  problem: ContractError | null;
}

export interface RecordingState {
  nodes: NodeCoverage[];
  /** The number of requests that were lost because a buffer was full. */
  dropped: number;
  /** How often a node recorded nothing for a time, because it stopped, started or was unreachable. */
  interruptions: number;
  /** Set while the newest requests have not been read for this many seconds. */
  behindSeconds?: number | undefined;
}

export interface ClientList extends RecordingState {
  isRecording: boolean;
  /** The connected clients first, each group in the order in which they appeared. */
  clients: ClientView[];
  /** True if a node has more connections, watches or leases than it lists. */
  isPartial: boolean;
}

export interface FalseComparison extends KeySpan {
  kind: 'comparison';
  /** From 1: the position of each nested transaction in the branch that ran, and then that of the comparison. */
  path: number[];
  target: 'version' | 'create_revision' | 'mod_revision' | 'value' | 'lease';
  operator: '=' | '>' | '<' | '!=';
  /** A number in decimal, a lease in hex, or a value. Null for a value that was too large to keep. */
  expected: string | Uint8Array | null;
  /** The key that failed the comparison; null if there is no such key. */
  found: { key: Uint8Array; actual: string | Uint8Array | null; modRevision: number } | null;
}

export interface MissingPermission extends KeySpan {
  kind: 'permission';
  type: 'read' | 'write' | 'root';
}

export interface LeaseExpiry {
  kind: 'expiry';
  ttl: number;
  /** What last restarted the TTL. See LeaseExpiry in recorder.proto. */
  since: string;
  /** The time from that event to the expiry. */
  ageMs: number;
  /** The first of the deleted keys. */
  keys: Uint8Array[];
  keyCount: number;
}

/** What a test did to its cluster. See Injection in recorder.proto. */
export interface Injection {
  kind: 'injected';
  action: string;
  node: string;
}

/** An injected failure replaced the response of a write that was applied. */
export interface LostResponse {
  kind: 'lostResponse';
  revision: number;
}

export type Reason = FalseComparison | MissingPermission | LeaseExpiry | Injection | LostResponse;

export type RequestResult =
  | { kind: 'ok' | 'false' | 'opened' | 'closed' | 'cancelled' | 'expired' | 'noLease' }
  | { kind: 'keys' | 'deleted' | 'ttl'; n: number }
  /** `status` is gRPC's name, such as PermissionDenied. */
  | { kind: 'error'; status: string; message: string; isApplied?: true }
  | Injection;

/** An operation that ran. The keys of a v2 request are its paths. */
export interface Effect extends KeySpan {
  kind: 'put' | 'delete' | 'get' | 'watch' | 'unwatch';
  /** The lease that a put attached, in hex. */
  lease: string | null;
  /** The number of keys that were deleted or found; null if it is unknown or does not apply. */
  count: number | null;
}

export interface RequestRow {
  seq: number;
  /** When the request ended, in Unix milliseconds by the node's clock. */
  atMs: number;
  node: string;
  /** Null for the expiry of a lease whose holder is unknown. */
  client: ClientRef | null;
  address: string;
  user: string;
  userAgent: string;
  isHttp: boolean;
  /** The name of the gRPC method, such as Put; LeaseExpired or TtlExpired; or an HTTP method and path. */
  method: string;
  /** The first key or range that the request names, or the first key of an expired lease. */
  span: KeySpan | null;
  /** In hex. */
  lease: string | null;
  result: RequestResult;
  /** True for an error, a false comparison, and a lease that expired or was not found. */
  isFailure: boolean;
  /** Set for a request that asks a watch stream for its current revision. */
  isProgressRequest?: true | undefined;
  reasons: Reason[];
  /** The writes, the operations of a transaction's branch, and the watches that ended with a stream. */
  effects: Effect[];
  /** The number of effects that are not listed; null if it is unknown. */
  moreEffects: number | null;
  revision: number | null;
  requestBytes: number;
  responseBytes: number;
  durationMs: number | null;
  /** Set with `withMessages`. */
  messages?: RequestMessages;
}

export interface RequestBatch extends RecordingState {
  rows: RequestRow[];
  /** The number of further matching requests that `foldsRenewals` has left out of this batch. */
  foldedRenewals: number;
  /**
   * The earlier requests whose provisional client has got its name, in a stream with `newest`. `row` is null if the request
   * no longer matches. Any other stream sends a request once, as soon as it matches.
   */
  renamed?: { seq: number; row: RequestRow | null }[] | undefined;
  /**
   * Unix milliseconds. The stream has now sent or counted all earlier requests of the nodes without a problem. It is 0
   * while rows are waiting, and in a stream that does not record.
   */
  completeUntilMs: number;
}

/**
 * A decoded message, with the field names of etcd's proto files and without zero values. IDs are in hex. A bytes field
 * that was not kept completely is `{ omitted_bytes: size }`.
 */
export interface Fields {
  [name: string]: FieldValue | undefined;
}
export type FieldValue = string | number | boolean | Uint8Array | Fields | FieldValue[];

/** A message is null if there is none, or if its type is unknown. */
export interface RequestMessages {
  request: Fields | null;
  response: Fields | null;
  /** True if only the start of the message was kept. */
  isRequestCut: boolean;
  isResponseCut: boolean;
}

/** The recorded request that changed a key. */
export interface Author {
  /** For an expiry, the lease's holder or the key's last writer. Null if that client is unknown. */
  client: ClientRef | null;
  /** As in RequestRow. */
  method: string;
  atMs: number;
  revision: number;
  /** Set if the client got an error, because an injected failure lost the response. */
  isResponseLost?: true;
}

export interface KeyClients {
  nodes: NodeCoverage[];
  /** The clients other than Raftdeck whose watches cover the key. */
  watchers: ClientRef[];
  isRecording: boolean;
  /** The latest recorded write. */
  writer: (Author & { client: ClientRef }) | null;
}
