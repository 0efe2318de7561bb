import type { ClusterEvent } from '../../contract/overview/overview.ts';
import type { Election } from './election.ts';

const MAX_EVENTS = 200;
/** It leads, or goes on. */
const LEADS: ReadonlySet<string> = new Set(['leader', 'resumed']);
/** It leads no more from that moment on. One that is asked to stop hands over first. */
const FALLS: ReadonlySet<string> = new Set(['killed', 'crashed', 'restarting', 'paused']);
const REACH: ReadonlySet<string> = new Set(['unreachable', 'reachable', 'started']);

export type NewEvent = Pick<ClusterEvent, 'node' | 'kind' | 'text'> & {
  detail?: ClusterEvent['detail'];
  /** Where it is known better than by when it was noticed. */
  atMs?: number | undefined;
};

/** The newest events of one cluster, as the app saw them. */
export class EventLog {
  readonly #wallClockMs: () => number;
  #events: ClusterEvent[] = [];
  #nextId = 1;

  constructor(wallClockMs: () => number) {
    this.#wallClockMs = wallClockMs;
  }

  /** Returns the id of the new event. */
  add(event: NewEvent): number {
    const { node, kind, text, detail = {}, atMs = this.#wallClockMs() } = event;
    const id = this.#nextId++;
    this.#keep([{ id, atMs, node, kind, text, detail }, ...this.#events]);
    return id;
  }

  update(id: number, changes: Pick<ClusterEvent, 'node' | 'text'>): void {
    this.#keep(this.#events.map((event) => (event.id === id ? { ...event, ...changes } : event)));
  }

  remove(id: number): void {
    this.#events = this.#events.filter((event) => event.id !== id);
  }

  /** Puts the newest election, and the loss before it, where the nodes' own clocks have them. */
  time({ term, wonAtMs, lostAtMs: noticedAtMs, heardAtMs }: Election): void {
    const at = this.#events.findIndex(
      ({ kind, detail }) => kind === 'leader' && detail.term === term,
    );
    const won = this.#events[at];
    if (won === undefined) return;
    const { unseen, electedWithinMs, ...detail } = won.detail;
    const before = this.#events.find(({ id, kind }) => id < won.id && /leader/i.test(kind));
    const lost = before?.kind === 'noLeader' ? before : undefined;
    const last = this.#events.find(
      ({ node, kind }) => node === before?.node && (LEADS.has(kind) || FALLS.has(kind)),
    );
    // The others notice later that it was killed. When one began to hang nobody knows, only when it was last heard.
    const hasFallen = last !== undefined && FALLS.has(last.kind);
    // If the election was not observed, other leaders may have come and gone since then.
    const fellAtMs = hasFallen && electedWithinMs === undefined ? last.atMs : null;
    const lostAtMs =
      fellAtMs !== null && noticedAtMs !== null
        ? Math.min(fellAtMs, noticedAtMs)
        : (heardAtMs ?? noticedAtMs);
    if (unseen === 1) delete detail.noLeaderMs;
    if (lostAtMs !== null) {
      detail.noLeaderMs = wonAtMs - lostAtMs;
      detail.isTold = 1;
      if (lost === undefined) detail.withinMs = detail.noLeaderMs;
    }
    this.#keep(
      this.#events.map((event) => {
        if (event === won) return { ...won, atMs: wonAtMs, detail };
        return event === lost ? { ...lost, atMs: lostAtMs ?? lost.atMs } : event;
      }),
    );
    // Nobody looked while there was none.
    if (before?.kind === 'leader' && before.node !== null && lostAtMs !== null && unseen !== 1) {
      this.add({ ...leaderLost(before.node, Number(before.detail.term)), atMs: lostAtMs });
    }
  }

  drop(kind: ClusterEvent['kind']): void {
    this.#events = this.#events.filter((event) => event.kind !== kind);
  }

  /** The last word of this member is that it does not answer. */
  isAway(node: string): boolean {
    const last = this.#events.find((event) => event.node === node && REACH.has(event.kind));
    return last?.kind === 'unreachable';
  }

  /** Newest first. */
  list(): ClusterEvent[] {
    return this.#events;
  }

  #keep(events: ClusterEvent[]): void {
    this.#events = events.sort(newestFirst).slice(0, MAX_EVENTS);
  }
}

export function leaderLost(node: string, term: number): NewEvent {
  return { node, kind: 'noLeader', text: `no leader: ${node} leads no more`, detail: { term } };
}

/** What follows from others of the same moment. */
const FOLLOWS: Partial<Record<ClusterEvent['kind'], number>> = { noLeader: 1, leader: 2 };

/** What is noticed late stands where it happened, and a cause before what followed in the same moment. */
function newestFirst(a: ClusterEvent, b: ClusterEvent): number {
  return b.atMs - a.atMs || (FOLLOWS[b.kind] ?? 0) - (FOLLOWS[a.kind] ?? 0) || b.id - a.id;
}
