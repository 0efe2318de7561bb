/**
 * Checks the linearizability of one object's history, using the search of Wing and Gong ("Testing and verifying
 * concurrent objects", 1993) with the memoization of Lowe ("Testing for linearizability", 2017). A search point is the
 * set of calls that have taken effect and the resulting state. A point that failed is not tried again.
 */

export interface Call<Op> {
  /** The invocation time, on the same clock as `complete`. Calls that share an instant are concurrent. */
  invoke: number;
  /**
   * The response time, or Infinity for an unknown outcome, which may take effect at any time after `invoke` or never.
   */
  complete: number;
  op: Op;
}

export interface Model<State, Op> {
  initial: State;
  /** Returns the states that the call may lead to, given its response. Empty if that response is impossible here. */
  step(state: State, op: Op): readonly State[];
  /** Returns a key that is equal for equal states. */
  key(state: State): string;
}

export interface Verdict {
  outcome: 'linearizable' | 'violation' | 'undecided';
  /** The indices of the calls in linearization order: all of them, or as far as the search got. */
  order: number[];
  /** The number of model steps, which measures the cost. */
  steps: number;
}

/** Enough model steps for tens of thousands of calls. A longer search is stuck on unknown outcomes. */
export const MAX_SEARCH_STEPS = 3_000_000;

/** A reached state and the path to it. */
interface Point<State> {
  state: State;
  /** Bit i: unknown call i has taken effect. */
  used: bigint;
  /** The call that led here, and the previous point. Undefined at the root. */
  via: number | undefined;
  from: Point<State> | undefined;
}

/** The definite calls that have taken effect. */
interface Taken {
  /** Every definite call before this one (in order of invocation) has taken effect. */
  base: number;
  /** Bit i: definite call base + i has taken effect. Bit 0 is never set. */
  mask: bigint;
}

/** The points that share the same definite calls, those with the fewest unknown calls first. */
interface Frame<State> extends Taken {
  points: Point<State>[];
  /** The number of points already expanded. */
  seen: number;
  /** The definite calls that may take effect next, the most promising last. */
  candidates: number[];
  /** The time of the earliest outstanding response. Calls invoked later cannot take effect yet. */
  firstResponse: number;
  /** The successors of the current point, the most promising last. */
  open: { candidate: number; point: Point<State> }[];
  /** The point whose unknown calls remain to be tried, which happens only if no definite call works. */
  unknownFrom: Point<State> | undefined;
}

export function linearize<State, Op>(
  model: Model<State, Op>,
  calls: readonly Call<Op>[],
  maxSteps = MAX_SEARCH_STEPS,
): Verdict {
  return new Search(model, calls, maxSteps).run();
}

class Search<State, Op> {
  readonly #model: Model<State, Op>;
  readonly #calls: readonly Call<Op>[];
  readonly #maxSteps: number;
  /** Indices into calls, by invocation. */
  readonly #definite: number[];
  readonly #unknown: number[];
  /**
   * The sets of unknown calls used by the reached points, keyed by definite calls and state. A superset cannot lead
   * further than its subset, because an unknown call never has to take effect.
   */
  readonly #reached = new Map<string, bigint[]>();
  #steps = 0;

  constructor(model: Model<State, Op>, calls: readonly Call<Op>[], maxSteps: number) {
    this.#model = model;
    this.#calls = calls;
    this.#maxSteps = maxSteps;
    const order = calls.map((_, i) => i).sort((a, b) => this.#at(a).invoke - this.#at(b).invoke);
    this.#definite = order.filter((i) => this.#at(i).complete !== Number.POSITIVE_INFINITY);
    this.#unknown = order.filter((i) => this.#at(i).complete === Number.POSITIVE_INFINITY);
  }

  run(): Verdict {
    const { initial: state } = this.#model;
    const root = { state, used: 0n, via: undefined, from: undefined };
    const stack = [this.#frame({ base: 0, mask: 0n }, root)];
    let deepest = { base: 0, point: root as Point<State> };
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      const point = top.points[0] as Point<State>;
      if (top.base === this.#definite.length) return this.#verdict('linearizable', point);
      if (stack.length > deepest.base) deepest = { base: stack.length, point };
      if (this.#steps > this.#maxSteps) return this.#verdict('undecided', deepest.point);
      const next = top.open.pop();
      if (next !== undefined) this.#descend(stack, top, next.candidate, next.point);
      else if (top.unknownFrom !== undefined) this.#tryUnknown(top, top.unknownFrom);
      else if (top.seen < top.points.length) this.#expand(top);
      else stack.pop();
    }
    return this.#verdict('violation', deepest.point);
  }

  #verdict(outcome: Verdict['outcome'], last: Point<State>): Verdict {
    const order: number[] = [];
    for (let at: Point<State> | undefined = last; at?.via !== undefined; at = at.from) {
      order.push(at.via);
    }
    return { outcome, order: order.reverse(), steps: this.#steps };
  }

  #at(i: number): Call<Op> {
    return this.#calls[i] as Call<Op>;
  }

  #step(from: Point<State>, call: number): Point<State>[] {
    this.#steps++;
    const states = this.#model.step(from.state, this.#at(call).op);
    return states.map((state) => ({ state, used: from.used, via: call, from }));
  }

  /** Creates a frame. Any call invoked before all outstanding responses may take effect next. */
  #frame(taken: Taken, point: Point<State>): Frame<State> {
    const candidates: number[] = [];
    let firstResponse = Number.POSITIVE_INFINITY;
    for (let i = taken.base; i < this.#definite.length; i++) {
      const call = this.#at(this.#definite[i] as number);
      if (call.invoke > firstResponse) break;
      if (((taken.mask >> BigInt(i - taken.base)) & 1n) === 1n) continue;
      firstResponse = Math.min(firstResponse, call.complete);
      candidates.push(i);
    }
    const completes = (i: number) => this.#at(this.#definite[i] as number).complete;
    candidates.sort((a, b) => completes(b) - completes(a));
    const rest = { points: [point], seen: 0, open: [], unknownFrom: undefined };
    return { ...taken, candidates, firstResponse, ...rest };
  }

  /** Expands the frame's next point with each candidate definite call. */
  #expand(frame: Frame<State>): void {
    const from = frame.points[frame.seen++] as Point<State>;
    frame.unknownFrom = from;
    for (const candidate of frame.candidates) {
      for (const point of this.#step(from, this.#definite[candidate] as number)) {
        frame.open.push({ candidate, point });
      }
    }
  }

  #descend(
    stack: Frame<State>[],
    from: Frame<State>,
    candidate: number,
    point: Point<State>,
  ): void {
    let mask = from.mask | (1n << BigInt(candidate - from.base));
    let base = from.base;
    while ((mask & 1n) === 1n) {
      mask >>= 1n;
      base++;
    }
    if (this.#isNew({ base, mask }, point)) stack.push(this.#frame({ base, mask }, point));
  }

  #tryUnknown(frame: Frame<State>, from: Point<State>): void {
    frame.unknownFrom = undefined;
    for (const [i, index] of this.#unknown.entries()) {
      if (this.#at(index).invoke > frame.firstResponse) break;
      const bit = 1n << BigInt(i);
      if ((from.used & bit) !== 0n) continue;
      for (const point of this.#step(from, index)) {
        point.used |= bit;
        if (this.#isNew(frame, point)) frame.points.push(point);
      }
    }
  }

  #isNew({ base, mask }: Taken, { state, used }: Point<State>): boolean {
    const key = `${base}.${mask.toString(36)}.${this.#model.key(state)}`;
    const reached = this.#reached.get(key);
    if (reached === undefined) {
      this.#reached.set(key, [used]);
      return true;
    }
    if (reached.some((fewer) => (fewer & used) === fewer)) return false;
    reached.push(used);
    return true;
  }
}
