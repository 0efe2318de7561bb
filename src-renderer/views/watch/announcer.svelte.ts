/** The minimum interval between event counts, so that a screen reader can finish each announcement. */
const EVERY_MS = 5_000;

/** Screen reader announcements for a watch: status changes immediately, and event counts periodically. */
export class Announcer {
  /** Empty between announcements, so that a repeated text is announced again. */
  text = $state('');
  #state: string;
  #events: number;
  #announcedAtMs: number;

  constructor(nowMs: number, state: string, events: number) {
    this.#state = state;
    this.#events = events;
    this.#announcedAtMs = nowMs;
  }

  /** Call it about once a second. `events` is the total number of events shown so far. */
  tick(nowMs: number, state: string, events: number, countOf: (n: number) => string): void {
    const isNew = state !== this.#state;
    const fresh = events - this.#events;
    this.text = '';
    if (isNew) this.text = state;
    else if (fresh > 0 && nowMs - this.#announcedAtMs >= EVERY_MS) this.text = countOf(fresh);
    else if (fresh >= 0) return;
    this.#state = state;
    this.#events = events;
    this.#announcedAtMs = nowMs;
  }
}
