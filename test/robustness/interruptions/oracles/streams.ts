/** Oracles for watches and reads: the invariants Honest streams and True reports. */
import type { Change, History, State } from './history.ts';
import { doubt, fail, type Verdict, YES } from './verdict.ts';

/** A watch that has been connected for this long must know that nothing happened before that time. */
export const PROGRESS_MS = 6_000;
/** A watch may skip a longer backlog. It may also skip 192 MiB, which the checker's database never reaches. */
const MAX_CHEAP_REVISIONS = 200_000;

export type Event = Pick<Change, 'revision' | 'key' | 'state'>;

/** What a watch has reported, in the epoch in which the report arrived. */
export type WatchReport = { epoch: number } & (
  | { kind: 'events'; events: Event[] }
  | {
      kind: 'progress' | 'compacted' | 'replaced' | 'skipped';
      revision: number;
      mayLackDeletions?: boolean;
    }
  /** The watch admits that it cannot compare the history with what it has seen. */
  | { kind: 'unchecked' }
  /** The checker's own note that the watch has had the time to learn of this revision. */
  | { kind: 'informed'; revision: number }
);

/** Follows the reports of one watch, and compares them with the history. */
export class WatchOracle {
  readonly #history: History;
  readonly #prefix: string;
  #epoch: number;
  /** The last restore that the watch has reported. It may find the evidence of one only at a later reconnect. */
  #reportedEpoch: number;
  /** All events up to this revision have been delivered, or declared missing. */
  #position: number;
  /** The number of delivered events that are later than the position, because a revision can arrive in parts. */
  #partial = 0;
  #informed = 0;
  /** The revision whose deletions the watch has declared missing, or 0. */
  #incompleteRevision = 0;

  constructor(history: History, prefix: string, start: { revision: number; epoch: number }) {
    this.#history = history;
    this.#prefix = prefix;
    this.#position = start.revision;
    this.#epoch = start.epoch;
    this.#reportedEpoch = start.epoch;
  }

  /** The history must already contain everything that the report can name. */
  judge(report: WatchReport): Verdict {
    if (report.kind === 'replaced') return this.#judgeReplaced(report.revision, report.epoch);
    if (report.kind === 'unchecked') return this.#judgeUnchecked(report.epoch);
    if (report.kind === 'skipped') return this.#judgeSkipped(report.revision);
    if (report.kind === 'informed') {
      if (report.epoch === this.#epoch) this.#informed = report.revision;
      return YES;
    }
    // A gap already warns of missing events, and `replaced` may still follow it.
    if (report.kind === 'compacted')
      return this.#judgeGap(report.revision, report.epoch, report.mayLackDeletions);
    if (report.epoch > this.#epoch && !this.#wasInTransit(report)) {
      const hasDiverged = this.#hasDiverged(report.epoch);
      this.#enter(report.epoch);
      if (hasDiverged) return fail('the watch continued across a restore');
    }
    if (report.kind === 'events')
      return this.#judgeEvents(report.events.filter((event) => this.#isDue(event)));
    const [missed] = this.#listPending(report.revision);
    if (missed !== undefined) return fail(`progress was reported before ${describe(missed)}`);
    this.#advance(report.revision);
    return YES;
  }

  /** A silent link can hold the next events of the old history until after the restore. */
  #wasInTransit(report: WatchReport): boolean {
    const events = report.kind === 'events' ? report.events : [];
    const pending = this.#listPending(events.at(-1)?.revision ?? 0);
    return events.length > 0 && events.every((one, i) => describe(one) === describe(pending[i]));
  }

  #judgeEvents(events: readonly Event[]): Verdict {
    const last = events.at(-1)?.revision ?? this.#position;
    const pending = this.#listPending(last);
    const wrong = events.findIndex((event, i) => describe(event) !== describe(pending[i]));
    if (wrong >= 0) {
      return fail(`received ${describe(events[wrong])}, not ${describe(pending[wrong])}`);
    }
    const earlier = this.#position === last - 1 ? this.#partial : 0;
    this.#advance(pending.length === events.length ? last : last - 1);
    if (this.#position === last) return YES;
    this.#partial = earlier + events.filter(({ revision }) => revision === last).length;
    return YES;
  }

  #judgeGap(revision: number, epoch: number, mayLackDeletions = false): Verdict {
    if (epoch > this.#epoch && !this.#hasDiverged(epoch)) this.#enter(epoch);
    const known = Math.max(this.#position, epoch === this.#epoch ? this.#informed : 0);
    const lastMissing = mayLackDeletions ? revision : revision - 1;
    const isPossible = lastMissing > known || this.#listPending(revision).length > 0;
    const isReal = this.#history.compactions.includes(revision);
    this.#advance(revision - 1);
    if (mayLackDeletions) this.#incompleteRevision = revision;
    if (!isReal) return fail(`reported a compaction at ${revision} that did not happen`);
    if (isPossible) return YES;
    return fail(`reported a gap before revision ${revision}, but was connected up to ${known}`);
  }

  #judgeSkipped(revision: number): Verdict {
    const count = revision - this.#position;
    this.#advance(revision);
    if (count > MAX_CHEAP_REVISIONS && revision <= this.#history.revision) return YES;
    return fail(`skipped ${count} revisions up to ${revision}, which were no expensive backlog`);
  }

  /** The evidence of a restore is gone only if the revision of the watch's last event has been compacted. */
  #judgeUnchecked(epoch: number): Verdict {
    if (epoch === this.#epoch || !this.#hasDiverged(epoch)) return YES;
    const last = this.#history.between(this.#prefix, 0, this.#position, this.#epoch).at(-1);
    this.#enter(epoch);
    if (!this.#history.compactions.some((revision) => revision > (last?.revision ?? 0))) {
      return fail('the watch continued across a restore that no compaction had hidden');
    }
    return doubt('the watch continued across a restore, and reported that it cannot check for one');
  }

  #judgeReplaced(revision: number, epoch: number): Verdict {
    const isReal = epoch > this.#reportedEpoch;
    this.#reportedEpoch = epoch;
    this.#enter(epoch);
    this.#position = revision;
    this.#partial = 0;
    return isReal ? YES : fail('reported a restore that did not happen');
  }

  #enter(epoch: number): void {
    this.#epoch = epoch;
    this.#informed = 0;
  }

  /** Returns whether the events up to the position differ in a later epoch. */
  #hasDiverged(epoch: number): boolean {
    const list = (one: number) => this.#history.between(this.#prefix, 0, this.#position, one);
    const [old, now] = [list(this.#epoch), list(epoch)];
    return old.length !== now.length || old.at(-1) !== now.at(-1);
  }

  #listPending(upTo: number): Change[] {
    return this.#history
      .between(this.#prefix, this.#position, upTo, this.#epoch)
      .filter((change) => this.#isDue(change))
      .slice(this.#partial);
  }

  #isDue({ revision, state }: Event): boolean {
    return state !== null || revision !== this.#incompleteRevision;
  }

  #advance(revision: number): void {
    if (revision <= this.#position) return;
    this.#position = revision;
    this.#partial = 0;
  }
}

function describe(event: Event | undefined): string {
  if (event === undefined) return 'nothing';
  return `${event.key}=${event.state?.slice(0, 40) ?? '(deleted)'} at ${event.revision}`;
}

/** A field that the read does not return is absent. */
export interface Row {
  key: string;
  state?: State;
  revision?: number;
}

export interface Reading {
  prefix: string;
  revision: number;
  rows: readonly Row[];
  /** The epoch in which the read started. */
  epoch: number;
  matches?: (key: string) => boolean;
}

/** Checks that the rows are exactly the keys at their revision, in one of the epochs since the read started. */
export function judgeReading(history: History, reading: Reading): Verdict {
  const { prefix, revision, rows, matches = () => true } = reading;
  let detail = '';
  for (let epoch = reading.epoch; epoch <= history.epoch; epoch++) {
    const real = history.keysAt(prefix, revision, epoch).filter(({ key }) => matches(key));
    const wrong = rows.find((row, i) => !isSameRow(row, real[i]));
    if (wrong === undefined && rows.length === real.length) return YES;
    detail = wrong ? `the row ${JSON.stringify(wrong)}` : `${rows.length} of ${real.length} rows`;
  }
  return fail(`a read at revision ${revision} returned ${detail}, which the history contradicts`);
}

function isSameRow(row: Row, real: Change | undefined): boolean {
  if (row.key !== real?.key) return false;
  return (
    (row.state ?? real.state) === real.state && (row.revision ?? real.revision) === real.revision
  );
}
