import type { Chance } from '../chance.ts';
import type { Counted } from '../coverage.ts';
import type { SimProcess } from '../sim-process.ts';
import type { World } from '../world.ts';
import type { SimEndpoint } from './sim-endpoint.ts';

/** The current network faults. Probabilities are per frame. */
export interface NetworkTrouble {
  /** The mean latency. */
  delayMs: number;
  drop: number;
  duplicate: number;
  reorder: number;
  /** The probability that a snapshot stream is cut at each chunk. */
  cutStream: number;
  /** The probability that a snapshot stream stalls at each chunk. */
  stallStream: number;
}

const HEALTHY: NetworkTrouble = {
  delayMs: 0.3,
  drop: 0,
  duplicate: 0,
  reorder: 0,
  cutStream: 0,
  stallStream: 0.03,
};

/**
 * What happens to a frame on a cut link. drop: it is lost. hold: it arrives when the link is restored, however late, as
 * with TCP. stall: like hold, but snapshots still pass because they use their own connections.
 */
export type CutMode = 'drop' | 'hold' | 'stall';

/** Keeps frames of one connection and direction in order. */
export interface Lane {
  lastMs: number;
}

/** The links between the members' hosts, one per direction. */
export class SimNetwork {
  readonly world: World;
  readonly chance: Chance;
  trouble: NetworkTrouble = { ...HEALTHY };
  /** The listening endpoints, by "host:port". */
  readonly endpoints = new Map<string, SimEndpoint>();
  readonly #cuts = new Map<string, { mode: CutMode; count: number }>();
  readonly #held = new Map<string, (() => void)[]>();
  framesSent = 0;
  /** Counts an event for coverage. */
  count: (what: Counted) => void = () => {};

  constructor(world: World, chance: Chance) {
    this.world = world;
    this.chance = chance;
  }

  /**
   * Cuts one direction of a link and returns a function that removes this cut. Several faults may cut the same link.
   */
  cut(from: string, to: string, mode: CutMode): () => void {
    const link = `${from}>${to}`;
    const cut = this.#cuts.get(link);
    if (cut === undefined) this.#cuts.set(link, { mode, count: 1 });
    else {
      cut.count++;
      if (cut.mode === 'stall') cut.mode = mode;
    }
    let healed = false;
    return () => {
      if (healed) return;
      healed = true;
      const now = this.#cuts.get(link);
      if (now !== undefined && --now.count === 0) this.#healLink(link);
    };
  }

  isCut(from: string, to: string): boolean {
    const mode = this.#cuts.get(`${from}>${to}`)?.mode;
    return mode !== undefined && mode !== 'stall';
  }

  heal(): void {
    this.trouble = { ...HEALTHY };
    for (const link of [...this.#cuts.keys()]) this.#healLink(link);
  }

  /** Delivers a frame from one host to another, possibly late, twice or never. */
  transmit(
    link: { from: string; to: string },
    lane: Lane | undefined,
    owner: SimProcess | undefined,
    arrive: () => void,
    options: { mayRepeat?: boolean; isStream?: boolean } = {},
  ): void {
    this.framesSent++;
    const { world, chance, trouble } = this;
    const name = `${link.from}>${link.to}`;
    const mode = this.#cuts.get(name)?.mode;
    if (mode === 'drop') {
      this.count('frames dropped');
      return;
    }
    const go = () => {
      let atMs = world.nowMs + 0.05 + chance.around(trouble.delayMs);
      const isStream = options.isStream === true;
      if (lane !== undefined && (isStream || !chance.happens(trouble.reorder))) {
        atMs = Math.max(atMs, lane.lastMs);
        lane.lastMs = atMs;
      }
      world.after(atMs - world.nowMs, arrive, owner, lane);
    };
    const isConnected = lane !== undefined && options.isStream !== true;
    if (mode === 'hold' || (mode === 'stall' && isConnected)) {
      this.count('frames held');
      const held = this.#held.get(name);
      if (held === undefined) this.#held.set(name, [go]);
      else if (held.length < MAX_HELD_FRAMES) held.push(go);
      return;
    }
    if (options.isStream !== true && chance.happens(trouble.drop)) {
      this.count('frames dropped');
      return;
    }
    go();
    if (options.mayRepeat !== true || !chance.happens(trouble.duplicate)) return;
    this.count('frames repeated');
    go();
  }

  #healLink(link: string): void {
    this.#cuts.delete(link);
    const held = this.#held.get(link) ?? [];
    this.#held.delete(link);
    for (const go of held) go();
  }
}

const MAX_HELD_FRAMES = 10_000;
