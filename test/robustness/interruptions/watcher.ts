/** Records what one watch of the app reports, and passes it to its oracle. */
import { prefixEnd } from '#base/bytes.ts';
import type { WatchEventView, WatchItem } from '#contract/watch/watch.ts';
import { type History, toState } from './oracles/history.ts';
import { type Event, PROGRESS_MS, WatchOracle, type WatchReport } from './oracles/streams.ts';
import { findWorst, type Verdict } from './oracles/verdict.ts';
import type { Session } from './system/session.ts';
import type { World } from './world.ts';

export class Watcher {
  /** When the watch last reported that it is open; null while it reports that it is not. */
  liveSinceMs: number | null = null;
  hasOpened = false;
  hasEnded = false;
  /** Only a watch that reports its progress sends checkpoints. */
  hasCheckpoint = false;
  /** The revision at which the watch resumed after its last gap, or 0. */
  resumedRevision = 0;
  /** Why the watch last stopped being live. */
  problem = 'it has not opened';
  /** Receives each event. */
  onEvent: (event: Event) => void = () => {};
  close: () => void = () => {};
  readonly #world: World;
  readonly #history: History;
  readonly #prefix: string;
  readonly #reports: WatchReport[] = [];
  #oracle: WatchOracle | undefined;

  constructor(world: World, prefix: string) {
    this.#world = world;
    this.#history = world.witness.history;
    this.#prefix = prefix;
  }

  /** Opens the watch through the contract. Without a revision, it starts at the current one. */
  open(
    session: Session,
    clusterId: string,
    { startRevision, progress }: { startRevision?: number; progress?: true } = {},
  ): this {
    const key = Buffer.from(this.#prefix);
    const input = { clusterId, key, rangeEnd: prefixEnd(key), startRevision, prevValue: false };
    if (startRevision !== undefined) this.startAt(startRevision);
    this.close = session.open(
      'watch.open',
      { ...input, progress, skipsBacklog: true },
      (item) => this.take(item),
      (error) => this.take({ kind: 'failed', error: error?.message ?? 'the stream ended' }),
    );
    return this;
  }

  startAt(revision: number): void {
    const start = { revision: revision - 1, epoch: this.#history.epoch };
    this.#oracle ??= new WatchOracle(this.#history, this.#prefix, start);
  }

  take(item: WatchItem): void {
    const { epoch } = this.#history;
    // Progress is not judged, because a silent link can hold that of the old history until after a restore.
    if (item.kind === 'progress' && item.checkpoint !== undefined) this.hasCheckpoint = true;
    if (item.kind === 'opened') {
      this.startAt(item.revision + 1);
      if (item.isUnchecked) this.noteUnchecked();
      this.hasOpened = true;
      this.liveSinceMs = Date.now();
    } else if (item.kind === 'reconnecting' || item.kind === 'failed') {
      this.hasEnded = item.kind === 'failed';
      this.liveSinceMs = null;
      this.problem = `${item.kind}: ${item.error}`;
    } else if (item.kind === 'events') this.takeEvents(item.events.map(toEvent));
    else if (item.kind === 'compacted') {
      this.resumedRevision = item.compactRevision;
      this.#reports.push({ ...item, revision: item.compactRevision, epoch });
    } else if (item.kind === 'replaced' || item.kind === 'skipped') {
      this.resumedRevision = item.revision + 1;
      this.#reports.push({ kind: item.kind, revision: item.revision, epoch });
    }
  }

  noteUnchecked(): void {
    this.#reports.push({ kind: 'unchecked', epoch: this.#history.epoch });
  }

  takeEvents(events: Event[]): void {
    this.#reports.push({ kind: 'events', events, epoch: this.#history.epoch });
    for (const event of events) this.onEvent(event);
  }

  /** Call it when a fault starts. It notes how far the watch must have come while there was none. */
  noteFault(calmSinceMs: number): void {
    if (this.liveSinceMs === null) return;
    const sinceMs = Math.max(this.liveSinceMs, calmSinceMs);
    const knownAtMs = Date.now() - PROGRESS_MS - this.#world.stalls.since(sinceMs);
    if (knownAtMs < sinceMs) return;
    const revision = this.#history.revisionAt(knownAtMs);
    this.#reports.push({ kind: 'informed', revision, epoch: this.#history.epoch });
  }

  /** Judges the reports since the last call. */
  async judge(): Promise<Verdict> {
    const reports = this.#reports.splice(0);
    await this.#world.witness.sync();
    const verdict = findWorst(reports.flatMap((report) => this.#oracle?.judge(report) ?? []));
    if (verdict.result === 'yes') return verdict;
    return { ...verdict, detail: `the watch of ${this.#prefix}: ${verdict.detail}` };
  }
}

function toEvent({ key, value, lease, modRevision }: WatchEventView): Event {
  const state = value === null ? null : toState(value, lease);
  return { key: Buffer.from(key).toString(), state, revision: modRevision };
}
