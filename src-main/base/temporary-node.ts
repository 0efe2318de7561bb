/** The calls that a temporary cluster (hosts/testing) adds to the control protocol of its nodes (node/temporary). */
import type { ControlCalls } from './node-control.ts';

/** The first argument of a temporary node. The second is the cluster's folder. */
export const TEMPORARY_MODE = '--temporary';

/**
 * After `guardNodes`, the owner sets this variable to the folder. On Linux it finds the processes whose pids the owner
 * could no longer report.
 */
export const GUARDED_VARIABLE = 'RAFTDECK_THROW_AWAY';

/** A pid or, until the process is spawned, a unique NAME=value of its environment. Null for no process. */
export type Guarded = number | string | null;

/** A response that is to be lost (base/loss-lease.ts). */
export interface PendingLoss {
  lease: bigint;
  prefix: Buffer;
}

/** A node's own view, which needs no quorum. */
export interface NodeReport {
  /** The node has caught up and published its URLs. */
  isReady: boolean;
  memberId: bigint;
  /** 0 if no leader is known. */
  leader: bigint;
  /** The members with their roles and peer URLs, as text that is equal for equal configurations. */
  members: string;
  revision: number;
  keys: number;
  fileBytes: number;
  /** Infinity if there is no quota. */
  quotaBytes: number;
}

/** The calls that a temporary node serves. */
export interface TemporaryCalls extends ControlCalls {
  /** Takes the listening socket that is sent with the call. The folder exists once any call has returned. */
  inherit(): void;
  /**
   * Starts the node, and returns once it listens. The result has the flags without effect, each with the reason. With
   * `requestFile`, the node records its requests there.
   */
  start(flags: string[], losses: PendingLoss[], requestFile: string | null): Record<string, string>;
  /** Writes the requests that are not in the file yet. */
  flushRequests(): void;
  /** Returns once the node serves linearizable reads. */
  ready(): void;
  /** Fails if the node is shutting down. */
  report(): NodeReport;
  /** Writes keys of the seed. */
  seed(pairs: { key: Buffer; value: Buffer }[]): void;
  /** Saves the current state as the one that `reset` restores, and returns its revision. */
  saveBaseline(): number;
  /**
   * Restores the baseline, which the keys last matched at the given revision, or null if that is unknown. Returns the
   * new such revision.
   */
  reset(matchedAt: number | null): number;
  /** Deletes the keys that differ from the baseline, and compacts the history. */
  shrink(): void;
  /** Returns the space that a compaction has freed to the quota. */
  defragment(): void;
  /** Returns once this node has applied every acknowledged write. */
  catchUp(): void;
  /** Saves this node's state as `etcdctl snapshot save` would. It needs no quorum. */
  snapshot(file: string): void;
  /** Performs a step of the FaultLab service, without its permission check. */
  step(request: { step: number; prefix: Buffer; lease: bigint; delayMs: number }): {
    isLeader: boolean;
    count: number;
  };
  /** Drops all messages to and from the other members. */
  isolate(): void;
  /** Clears this node's injected faults, and adds the losses that it may have missed. Fails like `report`. */
  rejoin(losses: PendingLoss[]): void;
  /** Resumes the held watches and cancels the pending losses. It needs a quorum. */
  disarm(): void;
  /** Gives the clients their real TTLs, although lease expiry is paused. */
  withdraw(): void;
  /** Names a process that the node kills, with its descendants, if the owner dies. */
  guard(command: Guarded): void;
  /** Like `guard`, for the supervised nodes whose data is in the folder. Each call replaces the list. */
  guardNodes(pids: number[]): void;
}

/** Sent just before a client gets the error of a lost response. */
export interface LossNotice {
  lost: bigint;
}
