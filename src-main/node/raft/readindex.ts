import { assert } from '#base/assert.ts';
import type { Random } from '#base/prng.ts';
import { NONE, type RaftId } from './types.ts';

/** The maximum number of local and forwarded reads pending on a leader. Further reads are rejected. */
export const MAX_PENDING_READS = 8192;
/** The maximum number of in-flight heartbeat rounds for reads. Further reads wait. */
export const MAX_READ_ROUNDS = 64;
/** The maximum number of reads that a follower has pending at its leader. */
export const MAX_FORWARDED_READS = 4096;

export interface PendingRead {
  context: number;
  /** The requesting member, or NONE for this node. */
  from: RaftId;
}

export interface ReadRound {
  /** The round number, sent as read_context. Starts at 1 in each term. */
  readonly round: number;
  /** The commit index when the round started, which its reads must observe. */
  readonly index: number;
  readonly reads: PendingRead[];
}

/**
 * The leader's side of ReadIndex (thesis 6.4). Reads wait until the next Ready starts one heartbeat round for all of
 * them. When a quorum has responded to that round or a later one, this node is proven to have been leader when it
 * started.
 */
export class ReadRounds {
  /** Reads that are not in a round yet. */
  #waiting: PendingRead[] = [];
  /** In-flight rounds, in ascending order. */
  #rounds: ReadRound[] = [];
  /** Number of the newest round of this term; 0 before the first. */
  #newest = 0;
  /** Reads in #waiting and #rounds; <= MAX_PENDING_READS. */
  #count = 0;

  get newest(): number {
    return this.#newest;
  }
  /** The read context for heartbeats: the newest in-flight round, or 0 if there is none. */
  get context(): number {
    return this.#rounds.length > 0 ? this.#newest : 0;
  }
  get canStart(): boolean {
    return this.#waiting.length > 0 && this.#rounds.length < MAX_READ_ROUNDS;
  }

  add(read: PendingRead): boolean {
    if (this.#count >= MAX_PENDING_READS) return false;
    this.#waiting.push(read);
    this.#count++;
    return true;
  }

  start(commit: number): void {
    assert(this.canStart, 'no reads to start a round for');
    this.#newest++;
    this.#rounds.push({ round: this.#newest, index: commit, reads: this.#waiting });
    this.#waiting = [];
  }

  /** Removes and returns the rounds up to the given one. */
  confirm(round: number): ReadRound[] {
    let end = 0;
    while (end < this.#rounds.length && (this.#rounds[end]?.round ?? 0) <= round) end++;
    const confirmed = this.#rounds.splice(0, end);
    for (const { reads } of confirmed) this.#count -= reads.length;
    return confirmed;
  }

  /** Removes and returns all reads when this node loses leadership. Round numbers restart at 1. */
  reset(): PendingRead[] {
    const reads = this.#rounds.flatMap((round) => round.reads).concat(this.#waiting);
    this.#rounds = [];
    this.#waiting = [];
    this.#newest = 0;
    this.#count = 0;
    return reads;
  }
}

/**
 * The follower's side of ReadIndex: the reads that it has forwarded to the leader. Each gets a wire id that no earlier
 * process of this node has used, so that a response from before a restart cannot be matched to a newer request.
 */
export class ForwardedReads {
  /** Keyed by wire id, oldest first. At most MAX_FORWARDED_READS. */
  readonly #reads = new Map<number, { context: number; expires: number }>();
  /** The last wire id: a random base plus a counter. */
  #last: number;
  /** Ticks so far. */
  #now = 0;

  constructor(random: Random) {
    // 31 random bits above a 21-bit counter still form a safe integer.
    this.#last = random.below(2 ** 31) * 2 ** 21;
  }

  get isEmpty(): boolean {
    return this.#reads.size === 0;
  }

  /** Returns the wire id, or undefined if too many reads are pending. */
  add(context: number, ttlTicks: number): number | undefined {
    if (this.#reads.size >= MAX_FORWARDED_READS) return undefined;
    this.#last++;
    this.#reads.set(this.#last, { context, expires: this.#now + ttlTicks });
    return this.#last;
  }

  /** Removes a read and returns its context, or undefined if it is not pending. */
  take(wire: number): number | undefined {
    const read = this.#reads.get(wire);
    this.#reads.delete(wire);
    return read?.context;
  }

  /** Removes and returns the expired reads, whose request or response was lost. */
  tick(count = 1): number[] {
    this.#now += count;
    const expired: number[] = [];
    for (const [wire, read] of this.#reads) {
      if (read.expires > this.#now) break;
      this.#reads.delete(wire);
      expired.push(read.context);
    }
    return expired;
  }

  reset(): number[] {
    const contexts = [...this.#reads.values()].map((read) => read.context);
    this.#reads.clear();
    return contexts;
  }
}

export function localRead(context: number): PendingRead {
  return { context, from: NONE };
}
