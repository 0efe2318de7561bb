/** The IPC protocol between a temporary cluster (hosts/testing) and its node processes (node/temporary). */

/** The first argument of a temporary node. The second is the cluster's folder. */
export const TEMPORARY_MODE = '--temporary';

/** A pid or, until the process is spawned, a unique NAME=value of its environment. Null for no process. */
export type Guarded = number | string | null;

/** The calls that a temporary node serves. */
export interface TemporaryCalls {
  /** Takes the listening socket that is sent with the call. The folder exists once any call has returned. */
  inherit(): void;
  /** Starts the node, and returns once it serves linearizable reads. */
  start(flags: string[]): void;
  /** Writes keys of the seed. */
  seed(pairs: { key: Buffer; value: Buffer }[]): void;
  /** Saves the current state as the one that `reset` restores, and returns its revision. */
  saveBaseline(): number;
  /** Restores the baseline, which the keys last matched at the given revision. Returns the new such revision. */
  reset(matchedAt: number): number;
  /** Returns once this node has applied every acknowledged write. */
  catchUp(): void;
  /** Performs a step of the FaultLab service, without its permission check. */
  step(request: { step: number; prefix: Buffer; lease: bigint }): {
    isLeader: boolean;
    count: number;
  };
  /** Clears this node's injected faults. */
  heal(): void;
  /** Names a process that the node kills, with its descendants, if the owner dies. */
  guard(command: Guarded): void;
}

export interface TemporaryRequest {
  id: number;
  name: keyof TemporaryCalls;
  args: unknown[];
}

export interface TemporaryResponse {
  id: number;
  result?: unknown;
  error?: string;
}
