/**
 * The position of a watch in the history, which outlives its streams. Pass it every response, and call `endStream`
 * before another stream starts at `nextRevision`. It then accepts each event exactly once.
 */
export class WatchCursor {
  #nextRevision: number;
  /** The number of accepted events of #nextRevision. It is non-zero only after a fragment, which may split a revision. */
  #acceptedOfNext = 0;
  /** The number of those events that the current stream has yet to repeat. */
  #toSkip = 0;
  /**
   * The current stream's progress since its last event, or 0. It moves #nextRevision only when the stream ends, so an
   * event that an overloaded old server sends after its progress is still accepted.
   */
  #quietUpTo = 0;

  /** 0 stands for the current revision, until `advance` sets it. */
  constructor(startRevision: number) {
    this.#nextRevision = startRevision;
  }

  get nextRevision(): number {
    return this.#nextRevision;
  }

  /** All events up to this revision have been accepted. */
  get position(): number {
    return Math.max(this.#nextRevision - 1, this.#quietUpTo);
  }

  /** No event after this revision has been accepted. */
  get startedRevision(): number {
    return this.#acceptedOfNext > 0 ? this.#nextRevision : this.#nextRevision - 1;
  }

  /** Returns the events of a response that are new. */
  acceptEvents<T>(events: Iterable<T>, revisionOf: (event: T) => number, isFragment: boolean): T[] {
    const accepted: T[] = [];
    this.discardProgress();
    for (const event of events) {
      const revision = revisionOf(event);
      if (revision < this.#nextRevision) continue;
      this.advance(revision);
      if (this.#toSkip > 0) {
        this.#toSkip -= 1;
        continue;
      }
      this.#acceptedOfNext += 1;
      accepted.push(event);
    }
    // Only the last fragment of a response is guaranteed to complete a revision.
    if (!isFragment) this.advance(this.startedRevision + 1);
    return accepted;
  }

  /** Records that all events up to this revision were sent, and returns whether that moves the position. */
  acceptProgress(revision: number): boolean {
    if (revision <= this.position) return false;
    this.#quietUpTo = revision;
    return true;
  }

  discardProgress(): void {
    this.#quietUpTo = 0;
  }

  endStream(): void {
    if (this.#quietUpTo > 0) this.advance(this.#quietUpTo + 1);
    this.discardProgress();
    this.#toSkip = this.#acceptedOfNext;
  }

  /** Skips the events before this revision. The cursor never moves back. */
  advance(nextRevision: number): void {
    if (nextRevision <= this.#nextRevision) return;
    this.#nextRevision = nextRevision;
    this.#acceptedOfNext = 0;
    this.#toSkip = 0;
  }
}
