import type { ClusterKind } from '../../contract/clusters/summary.ts';
import type { LeaderGap } from './overview-events.ts';
import type { MemberFacts } from './overview-model.ts';

/** Since when a cluster has its leader, or none, as far as looks from here tell. All times are Unix milliseconds. */
export class LeaderTimes {
  readonly #kind: ClusterKind;
  leaderSinceMs: number | null = null;
  /** Somebody saw it win; else it leads at least since then. */
  isExact = false;
  noLeaderSinceMs: number | null = null;
  /** When the leader said last that it leads. */
  ledAtMs: number | null = null;
  /** And when it was asked for that: until then it led for certain. */
  ledUntilMs: number | null = null;
  /** How long there was none, where the next one is not known yet. */
  #endedGapMs: number | null = null;

  constructor(kind: ClusterKind) {
    this.#kind = kind;
  }

  /** What a leader that is seen now has ended. `wasComplete`: every member was asked at the look before. */
  gapUntil(nowMs: number, wasComplete: boolean): LeaderGap {
    const { noLeaderSinceMs, ledAtMs } = this;
    return {
      noLeaderMs: noLeaderSinceMs === null ? this.#endedGapMs : nowMs - noLeaderSinceMs,
      withinMs: ledAtMs === null ? null : nowMs - ledAtMs,
      // Before the first word of a remote leader nobody knows whether there was one.
      isSeen: wasComplete && (this.#kind === 'local' || ledAtMs !== null),
    };
  }

  /** `isMissed`: the cluster runs, and should have one. */
  sawNone(nowMs: number, { noLeaderMs }: LeaderGap, isMissed: boolean): void {
    this.leaderSinceMs = null;
    // Since it last said that it leads: from elsewhere nobody sees a process end.
    const lostAtMs = this.#kind === 'remote' ? (this.ledAtMs ?? nowMs) : nowMs;
    // A remote cluster may answer again before a member says who leads.
    this.#endedGapMs = isMissed || this.#kind === 'local' ? null : noLeaderMs;
    this.noLeaderSinceMs = isMissed ? (this.noLeaderSinceMs ?? lostAtMs) : null;
  }

  sawLeader(nowMs: number, gap: LeaderGap, isNew: boolean, leader: MemberFacts | undefined): void {
    this.#endedGapMs = null;
    this.noLeaderSinceMs = null;
    if (isNew || this.leaderSinceMs === null) {
      this.leaderSinceMs = nowMs;
      this.isExact = gap.isSeen;
    }
    const { saidAtMs = null, latencyMs = null } = leader ?? {};
    if (saidAtMs === null) return;
    this.ledAtMs = nowMs - (performance.now() - saidAtMs);
    this.ledUntilMs = this.ledAtMs - (latencyMs ?? 0);
  }

  /** As the leader itself tells. */
  wonAt(atMs: number): void {
    this.leaderSinceMs = atMs;
    this.isExact = true;
  }
}
