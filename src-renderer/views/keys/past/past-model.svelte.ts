import type { ContractClient } from '#api/client.ts';
import type { RevisionAt } from '#contract/storage/storage.ts';

/** The ages offered in the "Go back by" menu. */
const AGES_MS = [60_000, 300_000, 900_000, 3_600_000, 14_400_000, 86_400_000, 604_800_000];

export interface PastTime {
  ageMs: number;
  revision: number;
}

/** The revision picker: the readable range of revisions and the chosen revision. */
export class PastModel {
  /** The oldest and newest revisions known to be readable. */
  oldest = $state(1);
  newest = $state(1);
  timeline = $state.raw<readonly RevisionAt[]>([]);
  /** The typed or dragged revision. The list follows after a debounce delay. */
  wanted = $state(0);
  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #prefix: () => Uint8Array;
  readonly #showRevision: (revision: number) => void;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** The readable range is probed with `prefix`, because the user may lack permission for other keys. */
  constructor(
    client: ContractClient,
    clusterId: string,
    prefix: () => Uint8Array,
    showRevision: (revision: number) => void,
  ) {
    this.#client = client;
    this.#clusterId = clusterId;
    this.#prefix = prefix;
    this.#showRevision = showRevision;
  }

  /** Starts at a revision, which must be readable. */
  async begin(revision: number): Promise<void> {
    this.wanted = revision;
    this.newest = revision;
    await this.readBounds();
    try {
      const input = { clusterId: this.#clusterId };
      this.timeline = await this.#client.call('storage.timeline', input);
    } catch {
      // Without a timeline the user can choose only by revision, not by time.
    }
  }

  /** Reloads the range of readable revisions. */
  async readBounds(): Promise<void> {
    try {
      const input = { clusterId: this.#clusterId, prefix: this.#prefix() };
      const { compactedAt, newest } = await this.#client.call('keys.bounds', input);
      this.oldest = Math.max(1, compactedAt);
      this.newest = Math.max(newest, this.newest);
    } catch {
      // The key list reports read errors.
    }
  }

  /** Shows a revision after `pauseMs`, clamped to the readable range. */
  go(revision: number, pauseMs: number): void {
    if (!Number.isFinite(revision)) return;
    const within = Math.max(this.oldest, Math.min(this.newest, Math.trunc(revision)));
    this.wanted = within;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#showRevision(within), pauseMs);
  }

  /** Returns the time of the last sample at or before a revision, in Unix ms, or null if there is none. */
  timeOf(revision: number): number | null {
    let found: number | null = null;
    for (const entry of this.timeline) {
      if (entry.revision > revision) break;
      found = entry.atMs;
    }
    return found;
  }

  /** Returns the revision that was current at each age, where it is recorded and still readable. */
  times(nowMs: number): PastTime[] {
    const first = this.timeline[0];
    if (first === undefined) return [];
    const times: PastTime[] = [];
    for (const ageMs of AGES_MS) {
      const atMs = nowMs - ageMs;
      if (atMs < first.atMs) break;
      const entry = this.timeline.findLast((one) => one.atMs <= atMs);
      // Without writes in between, several ages map to the same revision.
      if (entry?.revision === times.at(-1)?.revision) continue;
      if (entry !== undefined && entry.revision >= this.oldest) {
        times.push({ ageMs, revision: entry.revision });
      }
    }
    return times;
  }

  dispose(): void {
    clearTimeout(this.#timer);
  }
}
