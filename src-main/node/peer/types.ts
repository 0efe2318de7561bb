import type { Logger } from '#base/logger.ts';
import type { PeerMembers } from '#proto/raftdeck/internal.ts';
import {
  type Message,
  MessageType,
  type PeerCall,
  type PeerReply,
  type SnapshotHeader,
} from '#proto/raftdeck/raft.ts';
import type { SecurePeers } from '../tls/peers.ts';
import type { PeerTraffic } from './traffic.ts';

export const PEER_PROTOCOL = 1;

/** The maximum bytes queued per connection. Further messages are dropped, and Raft retries them. */
export const MAX_QUEUED_BYTES = 64 * 1024 * 1024;
/** The maximum bytes of entries that are batched into one frame. */
export const FRAME_BYTES = 1024 * 1024;
/** Space for one encoded append batch plus one entry over the batch limit. Entries of the v2 API reach 10.5 MiB. */
export const FRAME_SLACK_BYTES = 12 * 1024 * 1024;
/** The maximum number of unknown members that this member responds to. */
export const MAX_UNKNOWN_PEERS = 16;
export const HANDSHAKE_TIMEOUT_MS = 5_000;
/** The default time to wait for an acknowledgement, as etcd's ConnReadTimeout. */
export const STALL_TIMEOUT_MS = 5_000;
/** A snapshot stream that makes no progress for this long is aborted. */
export const SNAPSHOT_IDLE_TIMEOUT_MS = 30_000;
/** The longest time between two reports of a busy member. */
export const PULSE_INTERVAL_MS = 100;

/** Returns true for a result of `RaftNode.busyMessages`, which must be sent without waiting for the event loop. */
export function isBusyMessage({ type, index }: Message): boolean {
  return (type === MessageType.HEARTBEAT || type === MessageType.HEARTBEAT_RESPONSE) && index > 0;
}

export interface PeerIdentity {
  clusterId: bigint;
  memberId: bigint;
  /** The Raftdeck version, for logging. */
  version: string;
  /** The etcd release whose API this member implements. The cluster version is derived from it. */
  apiVersion: string;
  /** The advertised peer address. With port 0, the host is the path of a Unix socket, or empty if there is no address. */
  readonly host: string;
  readonly port: number;
  readonly secure?: boolean;
  /** The process start time in Unix milliseconds, which distinguishes a restarted member. */
  startMs: number;
}

/** An address that serves peer traffic. */
export interface PeerEndpoint {
  host: string;
  port: number;
  /** A Unix socket to use instead of the host and port. */
  path?: string | undefined;
  /** Whether the endpoint uses TLS. */
  secure?: boolean;
}

export interface PeerAddress extends PeerEndpoint {
  id: bigint;
  /** Endpoints to which the member may have moved. The handshake verifies which member responds. */
  alternatives?: PeerEndpoint[];
}

export interface PeerNetworkOptions {
  self: PeerIdentity;
  listen: PeerEndpoint[];
  /** The largest client request. The frame limit is derived from it. */
  maxRequestBytes: number;
  /** A connection is replaced if an acknowledgement takes longer. Defaults to STALL_TIMEOUT_MS. */
  stallTimeoutMs?: number;
  logger: Logger;
  /** The counters for Raft traffic. */
  traffic?: PeerTraffic;
  /** Required for `secure` endpoints. */
  tls?: SecurePeers | undefined;
}

/** The connections between this node and the other members. Delivery is at most once. */
export interface PeerNetwork {
  /** Starts listening. Rejects with PortInUse if an address is taken. */
  start(): Promise<void>;
  /** Replaces the set of members to connect to. */
  setPeers(peers: PeerAddress[]): void;
  send(group: number, messages: Message[]): void;
  call(to: bigint, call: PeerCall): void;
  reply(to: bigint, reply: PeerReply): void;
  /** Rejects if the member did not receive the complete stream, rejected it, or restarted in the meantime. */
  sendSnapshot(to: bigint, header: SnapshotHeader, chunks: AsyncIterable<Buffer>): Promise<void>;
  isConnected(id: bigint): boolean;
  /** Returns true if both directions are connected, so that a request and its response can arrive. */
  isReachable(id: bigint): boolean;
  /** Returns the age of the connection to a member, or undefined while disconnected. */
  connectedForMs(id: bigint): number | undefined;
  /** Returns the version from the member's last handshake, or undefined if it has never connected. */
  apiVersion(id: bigint): string | undefined;
  stop(): Promise<void>;
}

/** The callbacks through which the transport reaches the server. */
export interface PeerHandler {
  /** Returns true for a former member. Its id is never reused. */
  isRemoved(id: bigint): boolean;
  /** Returns the member list for a joining node. */
  members(): PeerMembers;
  /** A connection to or from the member is established, and its version is known. */
  connected(id: bigint): void;
  /** A peer reports that this member has been removed. */
  removed(): void;
  messages(group: number, from: bigint, messages: Message[]): void;
  /** The member is alive, but a long apply has held back its messages for about `stalledMs`; see pulses.ts. */
  busy(from: bigint, stalledMs: number): void;
  calls(from: bigint, calls: PeerCall[]): void;
  replies(from: bigint, replies: PeerReply[]): void;
  unreachable(id: bigint): void;
  /** The member's process has exited: its connections are closed, and its port refuses new ones. */
  ended(id: bigint): void;
  /** Consumes the complete stream before it resolves. Rejects if the snapshot cannot be used. */
  snapshot(from: bigint, header: SnapshotHeader, chunks: AsyncIterable<Buffer>): Promise<void>;
}
