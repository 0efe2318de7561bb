/**
 * Tracks since when a cluster has or has not served requests from this app. An outage implies nothing
 * about leaders; see LeaderHistory for those. All times are Unix milliseconds.
 */
export class Outage {
  /** The start of the current outage; null if there is none. */
  sinceMs: number | null = null;
  /** The start of the current period of service; null if there is none. */
  servedSinceMs: number | null = null;
  #wasEverServed = false;
  /** The length of an outage that ended before any member reported that it serves again. */
  #endedAfterMs: number | null = null;

  /** Returns the length of the outage that service at `nowMs` ends. A first start is no outage. */
  lengthAt(nowMs: number): number | null {
    if (!this.#wasEverServed) return null;
    return this.sinceMs === null ? this.#endedAfterMs : nowMs - this.sinceMs;
  }

  served(nowMs: number): void {
    this.#wasEverServed = true;
    this.#endedAfterMs = null;
    this.sinceMs = null;
    this.servedSinceMs ??= nowMs;
  }

  /** Records that a running cluster fails to serve, unless an earlier start is already known. */
  failing(sinceMs: number): void {
    this.servedSinceMs = null;
    this.sinceMs ??= sinceMs;
  }

  /** Records that a read succeeded although no member reports that it serves. */
  recovering(nowMs: number): void {
    this.#endedAfterMs = this.lengthAt(nowMs);
    this.servedSinceMs = null;
    this.sinceMs = null;
  }

  /** Records that no node runs, which is not an outage. */
  stopped(): void {
    this.#endedAfterMs = null;
    this.servedSinceMs = null;
    this.sinceMs = null;
  }
}
