/** The traffic to and from one member since this process started. */
export interface PeerCount {
  sentBytes: number;
  receivedBytes: number;
  /** Frames dropped because the connection was down or its queue was full. */
  lostFrames: number;
  /** How often the outgoing connection was lost. */
  disconnects: number;
}

export class PeerTraffic {
  readonly #counts = new Map<bigint, PeerCount>();

  get members(): ReadonlyMap<bigint, Readonly<PeerCount>> {
    return this.#counts;
  }

  /** Returns the counters for a member, creating them if necessary. */
  of(id: bigint): PeerCount {
    return this.#counts.getOrInsertComputed(id, () => ({
      sentBytes: 0,
      receivedBytes: 0,
      lostFrames: 0,
      disconnects: 0,
    }));
  }
}
