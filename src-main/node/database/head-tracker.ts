import { nodeError } from '../errors.ts';
import type { Head } from './head.ts';

/**
 * How far the revision is advanced after commits were lost. It must exceed the number of lost revisions; etcd recommends the
 * same value for `--bump-revision`.
 */
export const REVISION_BUMP = 1_000_000_000;

/**
 * Why a node must discard its state: the database has lost commits, it may have lost commits but no longer has the log rows
 * that would show it, its tables were replaced and may still be incomplete, or its access settings cannot be decoded.
 */
export type ResetCause = 'lost' | 'unverified' | 'replaced' | 'undecodable';
export type OnReset = (reason: string, cause: ResetCause) => void;

export const BUMPED = 'another node has noticed it and advanced the revision';

/**
 * The newest state of the database that this node has observed. Every result passes through here before a client or a cache
 * gets it, so that nothing from a different history is used.
 */
export class HeadTracker {
  #head: Head = { sequence: -1, revision: 1, compacted: -1, settings: -1, lastBatch: '', table: 0 };
  #isReset = false;
  readonly #onReset: OnReset;

  constructor(onReset: OnReset) {
    this.#onReset = onReset;
  }

  get head(): Head {
    return this.#head;
  }

  get sequence(): number {
    return this.#head.sequence;
  }

  get revision(): number {
    return this.#head.revision;
  }

  get compacted(): number {
    return this.#head.compacted;
  }

  /**
   * Records a head that was read, or throws if it does not continue the known history. `from` is the sequence number
   * that was known when the statement was sent, because responses can overtake each other; omit it for a read from an
   * older snapshot.
   */
  observe(head: Head, from = -1): void {
    const reason = this.#isReset ? '' : divergence(this.#head, head, from);
    if (reason !== undefined) throw this.reset(reason, 'lost');
    if (this.sequence >= 0 && head.table !== this.#head.table) {
      throw this.reset('the tables were created again or sharded', 'replaced');
    }
    if (head.sequence >= this.#head.sequence) this.#head = head;
  }

  /** Like `observe`, for a row of the log, which has only these fields. */
  follow(sequence: number, revision: number, lastBatch: string): void {
    this.observe({ ...this.#head, sequence, revision, lastBatch });
  }

  /** Accepts restored tables that are known to be complete and to continue the history. */
  acceptTable(table: number): void {
    this.#head = { ...this.#head, table };
  }

  wrote(head: Head): void {
    if (head.sequence > this.#head.sequence) this.#head = head;
  }

  /** Takes the node out of service: `observe` throws from now on. Returns the error for requests that are in progress. */
  reset(reason: string, cause: ResetCause): Error {
    if (!this.#isReset) this.#onReset(reason, cause);
    this.#isReset = true;
    return nodeError('Timeout');
  }
}

/** Returns why `head` cannot follow `known`, or undefined if it can. */
export function divergence(known: Head, head: Head, from: number): string | undefined {
  if (known.sequence < 0) return undefined;
  if (head.sequence < from)
    return `the database went back from commit ${from} to commit ${head.sequence}`;
  if (
    head.sequence === known.sequence &&
    head.lastBatch !== known.lastBatch &&
    head.lastBatch !== ''
  ) {
    return `the database has a different commit at revision ${head.revision}`;
  }
  // This node may have seen more of the lost revisions than the node that advanced the revision.
  return head.revision - known.revision > REVISION_BUMP / 2 ? BUMPED : undefined;
}
