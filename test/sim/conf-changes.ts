import { idToHex } from '#base/bytes.ts';
import { type ConfState, type Entry, EntryType } from '#proto/raftdeck/raft.ts';

/** The log that receives the entries, before the append. */
export interface TakenBy {
  term(index: number): number | undefined;
}

/**
 * Checks configuration changes as they enter logs: a leader must apply one before it proposes the next (thesis 4.1, as
 * etcd implements it).
 */
export class ConfChanges {
  /** The terms of the changes that any log has accepted, by index. */
  readonly #taken = new Map<number, Set<number>>();

  /**
   * Returns a description of the violation, if any. `applied` is the highest index that any member has applied. The
   * proposing leader has applied the previous change, so that change cannot be above it, regardless of which log is
   * observed first.
   */
  taken(entries: readonly Entry[], log: TakenBy, applied: number): string | undefined {
    let violation: string | undefined;
    for (const { index, term, type } of entries) {
      if (type !== EntryType.CONF_CHANGE) continue;
      const terms = this.#taken.get(index) ?? new Set();
      this.#taken.set(index, terms);
      if (terms.has(term)) continue;
      for (let at = applied + 1; at < index; at++) {
        const own = entries.find((entry) => entry.index === at)?.term ?? log.term(at);
        if (own === undefined || this.#taken.get(at)?.has(own) !== true) continue;
        violation ??= `the change at ${index} was proposed while the one at ${at} was not applied`;
      }
      terms.add(term);
    }
    return violation;
  }
}

/**
 * Compares Raft's configuration with that of the replicated state at the same entry. Returns a description if they
 * differ.
 */
export function configurationConflict(
  raft: ConfState,
  state: ConfState | undefined,
): string | undefined {
  if (state === undefined) return undefined;
  const isSame =
    isSameSet(raft.voters, state.voters) &&
    isSameSet(raft.learners, state.learners) &&
    isSameSet(raft.votersOutgoing, state.votersOutgoing) &&
    isSameSet(raft.learnersNext, state.learnersNext);
  return isSame ? undefined : `Raft has ${describe(raft)}; the state has ${describe(state)}`;
}

function describe({ voters, learners, votersOutgoing }: ConfState): string {
  const list = (ids: readonly bigint[]) => ids.map(idToHex).join() || 'none';
  return `voters ${list(voters)}, learners ${list(learners)}, leaving ${list(votersOutgoing)}`;
}

function isSameSet(some: readonly bigint[], other: readonly bigint[]): boolean {
  return some.length === other.length && some.every((id) => other.includes(id));
}
