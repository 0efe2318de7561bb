/**
 * The position of `raftdeck keys watch`, and its file. The first line of the file has the next revision to print, and
 * then etcd's cluster ID if it is known. The second line is the evidence of the history, as JSON. Files of version 0.4.0
 * and older have only the first line.
 */

import { readFile } from 'node:fs/promises';
import { CodedError, errorMessage, systemErrorCode } from '#base/errors.ts';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import type { StreamParsed } from '#contract/streams.ts';
import type { HistoryEvidence, WatchEventView, Witness } from '#contract/watch/watch.ts';
import { failure } from '#remote/failure.ts';
import type { WitnessQuery } from '#remote/watch/watch-evidence.ts';
import {
  compareHistory,
  NO_WITNESS,
  toWitnessQuery,
  witnessOf,
} from '#remote/watch/watch-history.ts';
import { refineLineage } from '#services/backups/origins.ts';
import { afterEvents, type Evidence, parseEvidence } from '#services/watch/witness.ts';
import { shellQuote } from '../environment.ts';
import { type Output, UsageError } from '../output/output.ts';

const OTHER_CLUSTER_HINT =
  'if the cluster was restored or is another one, delete the position file';

export type WatchedRange = Pick<StreamParsed<'watch.open'>, 'key' | 'rangeEnd'>;

/** Reads the server's evidence at a revision, including the version of the key `witness`. */
export type ReadEvidence = (revision: number, witness: WitnessQuery) => Promise<HistoryEvidence>;

/**
 * The next revision to print, which is saved if there is a file. The file is written after the output, so a crash repeats
 * changes and loses none.
 */
export class PositionFile {
  /** 0 until the watch has opened at the current revision. */
  next: number;
  isOpen = false;
  readonly #file: string | undefined;
  readonly #range: string;
  readonly #output: Output;
  #clusterId: string | undefined;
  /** Whether an earlier run has used the position. */
  #hasPast = false;
  #origin: Evidence['origin'];
  /** Describes the keys at the revision before `next`. */
  #witness: Witness = NO_WITNESS;
  /** Also includes the events of the revision `next` that were printed. */
  #partial: Witness = NO_WITNESS;

  private constructor(next: number, file: string | undefined, range: WatchedRange, output: Output) {
    this.next = next;
    this.#file = file;
    this.#range = [range.key, range.rangeEnd ?? []]
      .map((bound) => Buffer.from(bound).toString('base64'))
      .join('-');
    this.#output = output;
  }

  /** Throws UsageError if the file has any other content, so that it is never overwritten. */
  static async load(
    { resume: file, rev = 0 }: { resume?: string; rev?: number },
    range: WatchedRange,
    output: Output,
  ): Promise<PositionFile> {
    const position = new PositionFile(rev, file, range, output);
    const saved = file === undefined ? undefined : await readPosition(file);
    if (saved === undefined) return position;
    const { next, clusterId, evidence } = saved;
    position.next = next;
    position.#clusterId = clusterId;
    position.#hasPast = next > 0;
    position.#origin = evidence?.origin;
    if (evidence?.next === next && evidence.range === position.#range) {
      position.#witness = evidence.witness;
      position.#partial = evidence.witness;
    }
    return position;
  }

  /**
   * Throws if the file belongs to another cluster or history, where its revision would skip unrelated changes. Call it
   * once: after a reconnect, the watch itself checks the history.
   */
  async open(current: number, clusterId: string | undefined, read: ReadEvidence): Promise<void> {
    if (this.#clusterId !== undefined && clusterId !== undefined && clusterId !== this.#clusterId) {
      const message = `${this.#file} belongs to the cluster ID ${this.#clusterId}, but this is ${clusterId}`;
      throw failure('Conflict', message, OTHER_CLUSTER_HINT);
    }
    this.next ||= current + 1;
    if (this.#file !== undefined) await this.#verify(read);
    this.isOpen = true;
    this.#clusterId ??= clusterId;
    await this.#save();
  }

  /** Records events that were handled. With `isFragment`, their last revision may have more. */
  async passEvents(events: readonly WatchEventView[], isFragment: boolean): Promise<void> {
    const newest = events.at(-1)?.modRevision;
    if (newest === undefined) return;
    const next = isFragment ? newest : newest + 1;
    if (this.#file !== undefined) {
      const complete = events.filter(({ modRevision }) => modRevision < next);
      if (next > this.next) this.#witness = afterEvents(this.#partial, complete);
      this.#partial = afterEvents(this.#partial, events);
    }
    await this.#advance(next);
  }

  /** Records that the keys had no further changes up to this revision. */
  async passQuiet(revision: number): Promise<void> {
    if (revision < this.next) return;
    this.#witness = this.#partial;
    await this.#advance(revision + 1);
  }

  /** Returns the error for a start that the cluster has not reached, which would hide all changes until then. */
  aheadOf(current: number): CodedError<ContractErrorCode> {
    const message = `the watch would start at revision ${this.next}, but the cluster is at ${current}`;
    const hint = this.#file === undefined ? 'check --rev' : OTHER_CLUSTER_HINT;
    return failure('Conflict', message, hint);
  }

  replaced(): CodedError<ContractErrorCode> {
    const restart = this.#file === undefined ? '' : `delete ${shellQuote(this.#file)}, and `;
    const hint = `${restart}read the keys again before you start a new watch`;
    return failure('Conflict', 'the cluster was restored or replaced', hint);
  }

  warnUnchecked(): void {
    this.#output.err(
      `Warning: cannot check whether the cluster was wiped or restored since revision ${this.next - 1}.\n`,
    );
  }

  async #verify(read: ReadEvidence): Promise<void> {
    // Revision 0 would read the current keys. Revision 1 is the empty store before it.
    const { state, origin, mayLackDeletions } = await read(
      Math.max(1, this.next - 1),
      toWitnessQuery(this.#witness),
    );
    const lineage = refineLineage('unknown', this.#origin, origin);
    const history = state === null ? 'unknown' : compareHistory(this.#witness, state);
    if (lineage === 'diverged' || history === 'replaced') throw this.replaced();
    if (this.#hasPast && history === 'unknown' && lineage !== 'continues') this.warnUnchecked();
    if (this.#hasPast && mayLackDeletions) {
      this.#output.err(
        `Warning: a compaction may have removed the deletions of revision ${this.next}.\n`,
      );
    }
    this.#origin = origin ?? this.#origin;
    if (state === null) return;
    const found = witnessOf(state);
    this.#witness = { ...found, last: this.#witness.last ?? found.last };
    this.#partial = this.#witness;
  }

  async #advance(next: number): Promise<void> {
    if (next === this.next) return;
    this.next = next;
    await this.#save();
  }

  async #save(): Promise<void> {
    const { next } = this;
    if (this.#file === undefined) return;
    // The position is synced to disk, so it must not get there before the output.
    await this.#output.flush?.();
    const head = `${next} ${this.#clusterId ?? ''}`.trimEnd();
    const evidence: Evidence = {
      next,
      range: this.#range,
      witness: this.#witness,
      origin: this.#origin,
    };
    await writeFileAtomic(this.#file, `${head}\n${JSON.stringify(evidence)}\n`).catch(
      (error: unknown) => {
        const message = `cannot save the position in ${this.#file}: ${errorMessage(error)}`;
        const hint = 'check that its folder exists, is writable and has free space';
        throw failure('FailedPrecondition', message, hint);
      },
    );
  }
}

/** Returns undefined if the file does not exist yet. */
async function readPosition(
  file: string,
): Promise<{ next: number; clusterId?: string; evidence?: Evidence } | undefined> {
  const text = await readFile(file, 'utf8').catch((error: unknown) => {
    if (systemErrorCode(error) === 'ENOENT') return '';
    throw new CodedError('FileUnreadable', errorMessage(error));
  });
  if (text === '') return undefined;
  const [, next, clusterId, json] =
    /^(\d{1,15})(?: ([0-9a-f]{1,16}))?(?:\r?\n(.+))?$/.exec(text.trim()) ?? [];
  const evidence = json === undefined ? undefined : parseEvidence(json);
  if (next === undefined || evidence === null) {
    throw new UsageError(
      `${file} does not hold a revision`,
      'give --resume the name of a new file',
    );
  }
  return { next: Number(next), ...(clusterId && { clusterId }), ...(evidence && { evidence }) };
}
