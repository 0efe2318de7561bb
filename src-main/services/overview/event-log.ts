import type { ClusterEvent } from '#contract/overview/overview.ts';
import type { Election } from './election.ts';

const MAX_EVENTS = 200;
/** After these events a leader is active. */
const LEADS: ReadonlySet<string> = new Set(['leader', 'resumed']);
/** These events end a leadership immediately. A leader that stops gracefully transfers leadership first. */
const ENDS_LEADERSHIP: ReadonlySet<string> = new Set(['killed', 'crashed', 'restarting', 'paused']);
const REACH: ReadonlySet<string> = new Set(['unreachable', 'reachable', 'started']);

export type NewEvent = Pick<ClusterEvent, 'node' | 'kind' | 'text'> & {
  detail?: ClusterEvent['detail'];
  /** When the event happened, if that is known. Defaults to now. */
  atMs?: number | undefined;
};

/** The most recent events of one cluster, as observed by the app. */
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

  /** Corrects the times of an election, and of the leader loss before it, with those that the nodes recorded. */
  correctElection({ term, wonAtMs, lostAtMs: noticedAtMs, heardAtMs }: Election): void {
    const at = this.#events.findIndex(
      ({ kind, detail }) => kind === 'leader' && detail.term === term,
    );
    const won = this.#events[at];
    if (won === undefined) return;
    const { unseen, electedWithinMs, ...detail } = won.detail;
    const before = this.#events.find(({ id, kind }) => id < won.id && /leader/i.test(kind));
    const lost = before?.kind === 'noLeader' ? before : undefined;
    const last = this.#events.find(
      ({ node, kind }) => node === before?.node && (LEADS.has(kind) || ENDS_LEADERSHIP.has(kind)),
    );
    // Followers notice a killed leader late. For a leader that hangs, only its last message has a known time.
    const hasEnded = last !== undefined && ENDS_LEADERSHIP.has(last.kind);
    // If the election was not observed, other leaders may have come and gone since then.
    const endedAtMs = hasEnded && electedWithinMs === undefined ? last.atMs : null;
    const lostAtMs =
      endedAtMs !== null && noticedAtMs !== null
        ? Math.min(endedAtMs, noticedAtMs)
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
    // The period without a leader was not observed, so its event is missing.
    if (before?.kind === 'leader' && before.node !== null && lostAtMs !== null && unseen !== 1) {
      this.add({ ...leaderLost(before.node, Number(before.detail.term)), atMs: lostAtMs });
    }
  }

  drop(kind: ClusterEvent['kind']): void {
    this.#events = this.#events.filter((event) => event.kind !== kind);
  }

  /** Returns whether the member's latest event reports it as unreachable. */
  isUnreachable(node: string): boolean {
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
  return { node, kind: 'noLeader', text: `no leader: ${node} lost leadership`, detail: { term } };
}

/** Orders events with the same timestamp: a higher rank is a consequence of a lower one. */
const FOLLOWS: Partial<Record<ClusterEvent['kind'], number>> = { noLeader: 1, leader: 2 };

/** Sorts by when an event happened, not by when it was noticed. At equal times a cause counts as the older event. */
function newestFirst(a: ClusterEvent, b: ClusterEvent): number {
  return b.atMs - a.atMs || (FOLLOWS[b.kind] ?? 0) - (FOLLOWS[a.kind] ?? 0) || b.id - a.id;
}
