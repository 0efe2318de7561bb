import type { Entry } from '#proto/raftdeck/raft.ts';

/**
 * The most entries and bytes applied per event-loop tick, so that heartbeats and reads continue during a long catch-up.
 */
const SLICE_ENTRIES = 512;
const SLICE_BYTES = 4 * 1024 * 1024;

/** Committed entries that wait to be applied. Raft's limit on uncommitted bytes and the log size bound the queue. */
export class ApplyQueue {
  #entries: Entry[] = [];
  #head = 0;

  get empty(): boolean {
    return this.#head === this.#entries.length;
  }

  push(entries: Entry[]): void {
    if (this.empty) {
      this.#entries = entries;
      this.#head = 0;
    } else {
      for (const entry of entries) this.#entries.push(entry);
    }
  }

  /** Returns the next slice, with at least one entry unless the queue is empty. */
  take(): Entry[] {
    const start = this.#head;
    let bytes = 0;
    while (this.#head < this.#entries.length && this.#head - start < SLICE_ENTRIES) {
      bytes += (this.#entries[this.#head] as Entry).data.length;
      this.#head++;
      if (bytes >= SLICE_BYTES) break;
    }
    return this.#entries.slice(start, this.#head);
  }

  clear(): void {
    this.#entries = [];
    this.#head = 0;
  }
}
