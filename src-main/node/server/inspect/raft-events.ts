import { type Event, EventKind, Role as RoleName } from '#proto/raftdeck/inspect.ts';
import type { Role } from '../../raft/types.ts';

/** Older events are dropped. The app polls often enough to see all of them. */
export const MAX_EVENTS = 512;

const ROLES: Readonly<Record<Role, RoleName>> = {
  follower: RoleName.FOLLOWER,
  preCandidate: RoleName.PRE_CANDIDATE,
  candidate: RoleName.CANDIDATE,
  leader: RoleName.LEADER,
};

export function roleName(role: Role): RoleName {
  return ROLES[role];
}

/** The latest MAX_EVENTS Raft events of this member, numbered from 1 since the process started. */
export class RaftEvents {
  readonly #nowMs: () => number;
  #events: Event[] = [];
  #count = 0;

  /** `nowMs` returns Unix milliseconds. */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  add(kind: EventKind, details: Partial<Omit<Event, 'number' | 'atMs' | 'kind'>> = {}) {
    this.#count++;
    const { term = 0, role = RoleName.FOLLOWER, member = 0n, index = 0, heardMs = 0 } = details;
    this.#events.push({
      number: this.#count,
      atMs: this.#nowMs(),
      kind,
      term,
      role,
      member,
      index,
      heardMs,
      faultChange: details.faultChange,
      voters: details.voters ?? [],
    });
    if (this.#events.length > MAX_EVENTS) this.#events.shift();
  }

  /** Records the events for a change of role or leader. */
  leadership(
    before: { leader: bigint; role: Role; heardMs: number },
    { leader, role, term }: { leader: bigint; role: Role; term: number },
    voters: bigint[] = [],
  ): void {
    const details = { term, role: roleName(role) };
    if (before.leader !== 0n && leader === 0n) {
      this.add(EventKind.LEADER_LOST, {
        ...details,
        member: before.leader,
        heardMs: before.heardMs,
      });
    }
    if (role !== before.role) this.add(EventKind.ROLE, { ...details, voters });
    if (leader !== 0n && leader !== before.leader) {
      this.add(EventKind.LEADER_KNOWN, { ...details, member: leader });
    }
  }

  /** Returns the events after the given number. `lost` is true if some of them were already dropped. */
  after(number: number): { events: Event[]; lost: boolean } {
    const events = this.#events.filter((event) => event.number > number);
    return { events, lost: this.#count - number > events.length };
  }
}
