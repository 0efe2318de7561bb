/** Maps revisions to times and back. etcd records no times, so the app samples them and keeps them across restarts. */
import { mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { z } from 'zod';
import type { Disposable } from '#base/disposable.ts';
import { firstIndex } from '#base/first-index.ts';
import { replaceFileSync } from '#base/fs/atomic-file.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { TimeRange } from '#contract/history/history.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { RevisionAt } from '#contract/storage/storage.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { RevisionTimeline } from './revision-timeline.ts';

/** A change between two samples that are further apart than this has no known time. */
const MAX_GAP_MS = 90_000;
const SAVE_INTERVAL_MS = 60_000;
const EMPTY_REVISION = 1;
const FIRST_OBSERVATION_TIMEOUT_MS = 5_000;

/** The last observed state. The term and the log index are the leader's, and null without Raft. */
const position = z.object({
  atMs: z.number(),
  revision: z.number(),
  clusterId: z.string().nullable(),
  term: z.number().nullable(),
  index: z.number().nullable(),
});
export type Position = z.output<typeof position>;

/** The file's format. Each sample is a Unix time in ms and a revision, oldest first. */
const stored = z.object({
  schemaVersion: z.literal(1),
  last: position,
  samples: z.array(z.tuple([z.number(), z.number()])),
  breaksMs: z.array(z.number()).default([]),
  /** A command has made the last observation. */
  isCommand: z.boolean().default(false),
});

export class RevisionTimes implements Disposable {
  readonly #file: string;
  readonly #wallClockMs: () => number;
  readonly #isCommand: boolean;
  #timeline = new RevisionTimeline();
  /** The times of the observations that began or followed a command's run, ascending. Nothing followed the cluster before them. */
  #breaksMs: number[] = [];
  /** Null until the cluster has been observed. Saved times are not used before that. */
  #last: Position | null = null;
  #firstAtMs = Number.POSITIVE_INFINITY;
  #savedAtMs = Number.NEGATIVE_INFINITY;
  #hasUnsavedRevisions = false;
  #firstObservation: Promise<unknown> | null = null;

  constructor(file: string, wallClockMs: () => number, isCommand = false) {
    this.#isCommand = isCommand;
    this.#file = file;
    this.#wallClockMs = wallClockMs;
  }

  /** Waits for the first observation, which validates the saved times. After a timeout, it does not wait again. */
  async ready(monitor: Pick<ClusterMonitor, 'until'>): Promise<this> {
    if (this.#last !== null) return this;
    this.#firstObservation ??= monitor.until(
      ({ cluster }) => this.#last !== null || !can(cluster, 'live'),
      FIRST_OBSERVATION_TIMEOUT_MS,
    );
    await this.#firstObservation;
    return this;
  }

  observe({ atMs, revision, clusterIdHex, nodes, cluster }: ClusterOverview): void {
    if (revision === null || !can(cluster, 'live')) return;
    const leader = nodes.find(({ role }) => role === 'leader');
    const [term, index] = [leader?.term ?? null, leader?.commitIndex ?? null];
    this.record({ atMs, revision, clusterId: clusterIdHex, term, index });
  }

  record(now: Position): void {
    this.#firstAtMs = Math.min(this.#firstAtMs, now.atMs);
    let last = this.#last ?? this.#load(now.atMs);
    if (last !== null && isOtherHistory(last, now)) {
      this.#timeline = new RevisionTimeline();
      this.#hasUnsavedRevisions = true;
      this.#savedAtMs = Number.NEGATIVE_INFINITY;
      last = null;
    }
    if (last !== null) {
      this.#hasUnsavedRevisions ||= last.revision !== now.revision;
      // The timeline may have skipped the last observation before a gap, which dates the changes just before it.
      if (this.#last === null || now.atMs - last.atMs > MAX_GAP_MS) this.#timeline.append(last);
    }
    this.#timeline.record(now.atMs, now.revision);
    this.#last = {
      ...now,
      term: now.term ?? last?.term ?? null,
      index: now.index ?? last?.index ?? null,
    };
    if (now.atMs - this.#savedAtMs >= SAVE_INTERVAL_MS) this.#save();
  }

  /** Returns the samples, oldest first. With `sinceStart`, it omits those that an earlier run of the app has saved. */
  timeline(sinceStart = false): RevisionAt[] {
    if (this.#firstAtMs === Number.POSITIVE_INFINITY) return [];
    return this.#timeline.entries().filter(({ atMs }) => !sinceStart || atMs >= this.#firstAtMs);
  }

  /** Withholds the timeline until the next observation shows whether it belongs to another cluster. */
  expire(): void {
    this.#firstAtMs = Number.POSITIVE_INFINITY;
  }

  timesOf(revisions: readonly number[], acceptsLater = false): (number | null)[] {
    if (acceptsLater) {
      const samples = this.#samples();
      return revisions.map((revision) => samples[firstWith(samples, revision)]?.atMs ?? null);
    }
    return this.findRanges(revisions).map((range) => range?.atMs ?? null);
  }

  /** Returns the samples around each revision. They are far apart across a restart, and after old ones were thinned. */
  findRanges(revisions: readonly number[]): (TimeRange | null)[] {
    const samples = this.#samples();
    return revisions.map((revision) => {
      const index = firstWith(samples, revision);
      const afterMs = samples[index - 1]?.atMs;
      const atMs = samples[index]?.atMs ?? this.#wallClockMs();
      if (afterMs === undefined || this.#hasBreak(afterMs, atMs)) return null;
      return atMs - afterMs <= MAX_GAP_MS ? { afterMs, atMs } : null;
    });
  }

  revisionsAt(timesMs: readonly number[], acceptsLater = false): (number | null)[] {
    const samples = this.#samples();
    return timesMs.map((atMs) => {
      const index = firstIndex(0, samples.length, (i) => (samples[i]?.atMs ?? 0) > atMs);
      const before = samples[index - 1];
      const later = acceptsLater ? (samples[index]?.revision ?? null) : null;
      // Nothing was written before the store was seen empty.
      if (before === undefined)
        return samples[0]?.revision === EMPTY_REVISION ? EMPTY_REVISION : later;
      const next = samples[index];
      const isFollowed =
        atMs - before.atMs <= MAX_GAP_MS && !this.#hasBreak(before.atMs, next?.atMs ?? atMs);
      return isFollowed || next?.revision === before.revision ? before.revision : later;
    });
  }

  dispose(): void {
    // A period without writes is worth saving too, because it dates the start of "the last 10 minutes".
    this.#hasUnsavedRevisions ||= (this.#last?.atMs ?? 0) - this.#firstAtMs > MAX_GAP_MS;
    this.#save();
  }

  #samples(): RevisionAt[] {
    return this.#last === null ? [] : [...this.#timeline.entries(), this.#last];
  }

  #hasBreak(afterMs: number, upToMs: number): boolean {
    const breaksMs = this.#breaksMs;
    const index = firstIndex(0, breaksMs.length, (i) => (breaksMs[i] ?? 0) > afterMs);
    return (breaksMs[index] ?? Number.POSITIVE_INFINITY) <= upToMs;
  }

  #load(nowMs: number): Position | null {
    try {
      const saved = stored.parse(JSON.parse(readFileSync(this.#file, 'utf8')));
      const { last, samples, breaksMs, isCommand } = saved;
      this.#breaksMs = isCommand || this.#isCommand ? [...breaksMs, nowMs] : breaksMs;
      for (const [atMs, revision] of samples) this.#timeline.append({ atMs, revision });
      return last;
    } catch {
      // Without a readable file, earlier times are unknown.
      return null;
    }
  }

  /** Writes synchronously, so that no write is pending when the app quits or deletes the cluster's folder. */
  #save(): void {
    const last = this.#last;
    if (last === null || !this.#hasUnsavedRevisions) return;
    this.#savedAtMs = last.atMs;
    const samples = this.#timeline.entries().map(({ atMs, revision }) => [atMs, revision]);
    // One break between two samples is enough, so there are never more breaks than samples.
    const timesMs = this.#samples().map(({ atMs }) => atMs);
    const breaksMs = timesMs.filter((atMs, i) => this.#hasBreak(timesMs[i - 1] ?? atMs, atMs));
    const saved = { schemaVersion: 1, last, samples, breaksMs, isCommand: this.#isCommand };
    try {
      mkdirSync(dirname(this.#file), { recursive: true, mode: 0o700 });
      replaceFileSync(this.#file, JSON.stringify(saved));
      this.#hasUnsavedRevisions = false;
    } catch {
      // The times remain in memory, and the next interval tries again.
    }
  }
}

function firstWith(samples: readonly RevisionAt[], revision: number): number {
  return firstIndex(0, samples.length, (i) => (samples[i]?.revision ?? 0) >= revision);
}

/** A restored cluster can keep its ID and overtake its former revision, but its Raft log starts again. */
function isOtherHistory(last: Position, now: Position): boolean {
  if (now.clusterId !== last.clusterId || now.revision < last.revision) return true;
  if (now.term === null || last.term === null) return false;
  // A newly elected leader may not know the latest commit index yet.
  const mayLag = now.term > last.term && now.atMs - last.atMs <= MAX_GAP_MS;
  return now.term < last.term || (!mayLag && (now.index ?? 0) < (last.index ?? 0));
}
