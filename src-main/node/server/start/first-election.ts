import type { Clock } from '#base/clock.ts';
import type { RaftId, RaftStatus } from '../../raft/types.ts';

/** The interval for polling the connections. */
const POLL_MS = 10;

export interface FirstElectionDeps {
  clock: Clock;
  heartbeatIntervalMs: number;
  electionTimeoutMs: number;
  raft(): Pick<RaftStatus, 'id' | 'term' | 'leader' | 'lastIndex' | 'confState'>;
  /** Returns true if the member is connected in both directions, so that its vote can arrive. */
  isReachable(id: RaftId): boolean;
  campaign(): void;
}

/**
 * Speeds up the first election. A new cluster has no leader to disturb and no lagging member, so it need not wait for
 * an election timeout. The voter with the lowest id campaigns as soon as it can reach a majority. Each other voter
 * waits two more heartbeats per lower id, so that votes are not split. Raft's own timeout remains as a fallback.
 * (etcd's --initial-election-tick-advance has the same purpose.)
 */
export class FirstElection {
  readonly #deps: FirstElectionDeps;
  #cancel: () => void = () => {};
  /** The number of polls since a majority became reachable. */
  #polls = 0;
  #pollsLeft: number;

  constructor(deps: FirstElectionDeps) {
    this.#deps = deps;
    this.#pollsLeft = Math.ceil(deps.electionTimeoutMs / POLL_MS);
  }

  start(): void {
    if (this.#isNew) this.#poll();
  }

  stop(): void {
    this.#cancel();
  }

  /**
   * Whether no election has succeeded yet, as far as this member knows. The initial configuration is entry 1 of term 1.
   */
  get #isNew(): boolean {
    const { term, leader, lastIndex } = this.#deps.raft();
    return term <= 1 && lastIndex <= 1 && leader === 0n;
  }

  #poll(): void {
    this.#cancel = this.#deps.clock.setTimer(POLL_MS, () => {
      if (!this.#isNew || this.#pollsLeft-- <= 0) return;
      const rank = this.#rank();
      if (rank === undefined) return;
      if (!this.#canReachMajority()) this.#polls = 0;
      else if (this.#polls++ * POLL_MS >= rank * 2 * this.#deps.heartbeatIntervalMs) {
        this.#deps.campaign();
        return;
      }
      this.#poll();
    });
  }

  /** Returns the number of voters with a lower id, or undefined if this member is not a voter. */
  #rank(): number | undefined {
    const { id, confState } = this.#deps.raft();
    if (!confState.voters.includes(id)) return undefined;
    return confState.voters.filter((voter) => voter < id).length;
  }

  #canReachMajority(): boolean {
    const { id, confState } = this.#deps.raft();
    const reached = confState.voters.filter(
      (voter) => voter === id || this.#deps.isReachable(voter),
    );
    return reached.length > confState.voters.length / 2;
  }
}
