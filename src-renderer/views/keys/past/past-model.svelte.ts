import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';

/** The ages offered in the "Go back by" menu. */
const AGES_MS = [60_000, 300_000, 900_000, 3_600_000, 14_400_000, 86_400_000, 604_800_000];

export interface PastTime {
  ageMs: number;
  revision: number;
}

/** The revision picker: the readable range of revisions and the chosen revision. */
export class PastModel extends ClusterModel {
  /** The oldest and newest revisions known to be readable. */
  oldest = $state(1);
  newest = $state(1);
  /** The typed or dragged revision. The list follows after a debounce delay. */
  wanted = $state(0);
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
    super(client, clusterId);
    this.#prefix = prefix;
    this.#showRevision = showRevision;
  }

  /** Starts at a revision, which must be readable. */
  async startAt(revision: number): Promise<void> {
    this.wanted = revision;
    this.newest = revision;
    await this.readBounds();
  }

  /** Reloads the range of readable revisions. */
  async readBounds(): Promise<void> {
    try {
      const input = { clusterId: this.clusterId, prefix: this.#prefix() };
      const { compactedAt, newest } = await this.client.call('keys.bounds', input);
      this.oldest = Math.max(1, compactedAt);
      this.newest = Math.max(newest, this.newest);
    } catch {
      // The key list reports read errors.
    }
  }

  /** Shows a revision after `pauseMs`, clamped to the readable range. */
  selectRevision(revision: number, pauseMs: number): void {
    if (!Number.isFinite(revision)) return;
    const within = Math.max(this.oldest, Math.min(this.newest, Math.trunc(revision)));
    this.wanted = within;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#showRevision(within), pauseMs);
  }

  /** Returns about when a revision was written, in Unix ms, or null if that is unknown. */
  async timeOf(revision: number): Promise<number | null> {
    const input = { clusterId: this.clusterId, revisions: [revision] };
    return (await this.client.call('history.times', input))[0] ?? null;
  }

  /** Returns the revision that was current at each age, where it is known and still readable. */
  async times(nowMs: number): Promise<PastTime[]> {
    const { oldest } = this;
    const input = { clusterId: this.clusterId, timesMs: AGES_MS.map((ageMs) => nowMs - ageMs) };
    const revisions = await this.client.call('history.revisions', input);
    return AGES_MS.flatMap((ageMs, i) => {
      const revision = revisions[i] ?? 0;
      // Without writes in between, several ages map to the same revision.
      return revision >= oldest && revisions.indexOf(revision) === i ? { ageMs, revision } : [];
    });
  }

  dispose(): void {
    clearTimeout(this.#timer);
  }
}
