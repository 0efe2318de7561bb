import type { NodeRole } from '#contract/overview/overview.ts';
import type { RaftEventView, RaftView } from '#contract/raft/raft.ts';

export const SPANS = { span1: 60_000, span10: 600_000, span60: 3_600_000 } as const;
export type Span = keyof typeof SPANS;
/** The shortest span, so that a new cluster does not get an almost empty lane. */
const MIN_SPAN_MS = 20_000;

/** A period in which a member had one role. `left` and `width` are fractions of the lane. */
export interface Stretch {
  id: string;
  role: NodeRole;
  fromMs: number;
  left: number;
  width: number;
}

export type MarkKind = 'crash' | 'snapshot' | 'members' | 'faults';
export interface Mark {
  id: string;
  kind: MarkKind;
  event: RaftEventView;
  left: number;
}

export interface Lane {
  node: string;
  role: NodeRole;
  stretches: Stretch[];
  marks: Mark[];
  /** The number of role changes within the span. */
  changes: number;
}

const MARKS: Partial<Record<RaftEventView['kind'], MarkKind>> = {
  killed: 'crash',
  crashed: 'crash',
  snapshotSent: 'snapshot',
  snapshotFailed: 'snapshot',
  snapshotInstalled: 'snapshot',
  confChange: 'members',
  faults: 'faults',
};

/** Returns the selected span, shortened to the recorded history. */
export function spanOf(view: RaftView, chosen: Span): number {
  const oldestMs = view.events.at(-1)?.atMs ?? view.atMs;
  return Math.min(SPANS[chosen], Math.max(MIN_SPAN_MS, view.atMs - oldestMs));
}

/** Returns a member's role after an event, or null if the event does not change it. */
function roleAfter(
  event: RaftEventView,
  /** The role that the member had when it last responded. */
  held: NodeRole,
): NodeRole | null {
  switch (event.kind) {
    case 'started':
      return 'follower';
    case 'role':
      return event.role === 'preCandidate' ? 'candidate' : event.role;
    case 'leaderKnown':
      return event.member === event.node ? 'leader' : null;
    case 'killed':
    case 'crashed':
    case 'stopped':
    case 'paused':
      return 'down';
    // The role is unknown, because a broken tunnel refuses connections just as a stopped member does.
    case 'unreachable':
      return 'unknown';
    case 'resumed':
    case 'reachable':
      return held;
    default:
      return null;
  }
}

/** Infers a member's role before its first event. Returns null if its process was not running. */
function roleBefore(first: RaftEventView | undefined, quiet: NodeRole): NodeRole | null {
  if (first?.kind === 'started') return null;
  if (first?.kind === 'leaderLost' && first.member === first.node) return 'leader';
  return first?.kind === 'reachable' ? 'unknown' : quiet;
}

const ENDS: ReadonlySet<string> = new Set(['stopped', 'killed', 'crashed']);

/** Returns when the other members lost this leader. The role of a hung leader is unknown from then on. */
function lostMs({ events, atMs }: RaftView, name: string): number {
  const lost = events.find((event) => event.kind === 'leaderLost' && event.member === name);
  return lost?.atMs ?? atMs;
}

type RoleChange = Pick<Stretch, 'id' | 'role' | 'fromMs'>;

/** Returns one member's role changes, oldest first. A missed poll alone does not change the role. */
function roleChanges(own: readonly RaftEventView[]): RoleChange[] {
  const changes: RoleChange[] = [];
  let held: NodeRole = 'follower';
  let hasEnded = false;
  for (const event of own) {
    // Ignores events between a stop and the next start, such as the leadership transfer during shutdown.
    const isAfterwards: boolean = hasEnded && event.kind !== 'started';
    hasEnded = isAfterwards || ENDS.has(event.kind);
    if (isAfterwards) continue;
    const last = changes.at(-1);
    let role = roleAfter(event, held);
    if (event.kind === 'leaderLost' && event.member === event.node) {
      held = 'follower';
      if (last?.role === 'leader') role = held;
    }
    if (role === null) continue;
    if (role !== 'down' && role !== 'unknown') held = role;
    const unobservedFromMs = event.atMs - (event.electedWithinMs ?? 0);
    if (last !== undefined && unobservedFromMs < event.atMs && last.fromMs < unobservedFromMs) {
      changes.push({ id: `${event.id}-unobserved`, role: 'unknown', fromMs: unobservedFromMs });
    }
    if (role !== changes.at(-1)?.role) changes.push({ id: event.id, role, fromMs: event.atMs });
  }
  return changes;
}

/** Builds the role history of each member from the events. The span ends at the present. */
export function lanesOf(view: RaftView, spanMs: number): Lane[] {
  const startMs = view.atMs - spanMs;
  /** The start of the recorded history. */
  const knownMs = view.events.at(-1)?.atMs ?? startMs;
  const fractionAt = (atMs: number) => Math.min(1, Math.max(0, (atMs - startMs) / spanMs));
  return view.members.map(({ name, role }) => {
    const own = view.events.filter(({ node }) => node === name).toReversed();
    const periods = roleChanges(own);
    const early = roleBefore(own.at(0), periods.length === 0 ? role : 'follower');
    if (early !== null) periods.unshift({ id: name, role: early, fromMs: knownMs });
    const endMs =
      role === 'unknown' && periods.at(-1)?.role === 'leader' ? lostMs(view, name) : view.atMs;
    const stretches = periods.flatMap((period, i): Stretch[] => {
      const toMs = periods[i + 1]?.fromMs ?? Math.max(period.fromMs, endMs);
      if (toMs < startMs) return [];
      const left = fractionAt(period.fromMs);
      return [{ ...period, left, width: fractionAt(toMs) - left }];
    });
    const marks = own.flatMap((event): Mark[] => {
      const kind = MARKS[event.kind];
      if (kind === undefined || event.atMs < startMs) return [];
      return [{ id: event.id, kind, event, left: fractionAt(event.atMs) }];
    });
    const changes = periods.filter(({ fromMs }) => fromMs > startMs).length;
    return { node: name, role, stretches, marks, changes };
  });
}
