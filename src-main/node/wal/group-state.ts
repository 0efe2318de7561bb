import type { Entry, HardState } from '#proto/raftdeck/raft.ts';
import type { WalGroupState, WalSnapshotMark } from './types.ts';

function emptyMark(): WalSnapshotMark {
  const confState = {
    voters: [],
    learners: [],
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
  return { index: 0, term: 0, confState };
}

/** Rebuilds one group's state by replaying its log items in order. */
export class GroupReplay {
  #hardState: HardState = { term: 0, vote: 0n, commit: 0 };
  #snapshot = emptyMark();
  /**
   * Contiguous entries. They may start after a gap left by released segments, which a later snapshot marker must cover.
   */
  #entries: Entry[] = [];

  hardState(hardState: HardState): void {
    this.#hardState = hardState;
  }

  /**
   * Applies Raft's snapshot rule (thesis 5.3): later entries are kept if the log has an entry with the snapshot's index
   * and term. Otherwise all entries are dropped.
   */
  snapshot(mark: WalSnapshotMark): void {
    // Each segment starts by repeating the current marker. An initial marker at index 0 carries the members.
    if (mark.index < this.#snapshot.index) return;
    const first = this.#entries[0]?.index ?? 0;
    // A marker before the first entry does not affect the entries: a later marker covers the gap.
    if (mark.index > this.#snapshot.index && mark.index >= first) {
      const same = this.#entries[mark.index - first]?.term === mark.term;
      this.#entries = same ? this.#entries.slice(mark.index - first + 1) : [];
    }
    this.#snapshot = mark;
  }

  /** An entry at or before the last one replaces the entry at its index and all later ones. */
  entry(entry: Entry): void {
    const first = this.#entries[0]?.index ?? entry.index;
    const last = first + this.#entries.length - 1;
    if (entry.index <= this.#snapshot.index) return;
    if (entry.index < first || entry.index > last + 1) this.#entries = [];
    else this.#entries.length = entry.index - first;
    this.#entries.push(entry);
  }

  /** Returns undefined if entries are missing between the marker and the first entry. */
  finish(): WalGroupState | undefined {
    const first = this.#entries[0];
    if (first !== undefined && first.index !== this.#snapshot.index + 1) return undefined;
    return { hardState: this.#hardState, snapshot: this.#snapshot, entries: this.#entries };
  }
}
