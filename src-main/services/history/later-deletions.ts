/**
 * Finds the keys that were deleted again after a selection. Their present state cannot show that, because a key that
 * was created and deleted since looks the same as one that has not changed.
 */
import { CodedError } from '#base/errors.ts';
import { sharedPrefix } from '#common/keys/folders.ts';
import type { KeyChange } from '#contract/history/history.ts';
import { nameOf } from '../keys/key-lookup.ts';
import { planCheapReplay } from '../keys/revisions/replay-guard.ts';
import { type HistorySource, replayChanges } from './events.ts';
import { listedRanges, readableUnder } from './listed-ranges.ts';

export interface RevertSource extends HistorySource {
  bulk: { undoRevisions(after: number): Promise<ReadonlySet<number>> };
}

type SelectedChange = Pick<KeyChange, 'key' | 'revision'>;

interface Found {
  names: ReadonlySet<string>;
  /** Every deletion after this revision was seen. */
  checkedAfter: number;
}

export class LaterDeletions {
  readonly #source: RevertSource;
  readonly #changes: readonly SelectedChange[];
  readonly #checkedAt: number;
  #found: Promise<Found> | undefined;

  constructor(source: RevertSource, changes: readonly SelectedChange[], checkedAt: number) {
    this.#source = source;
    this.#changes = changes;
    this.#checkedAt = checkedAt;
  }

  /**
   * Takes the newest selected change of a key that it deleted. Returns whether the key was deleted again, or null if
   * reading that is beyond History's budget. One replay serves all keys.
   */
  async follow({ key, revision }: SelectedChange, signal?: AbortSignal): Promise<boolean | null> {
    // Creating the key and deleting it again takes two revisions.
    if (this.#checkedAt - revision < 2) return false;
    this.#found ??= this.#find(signal ?? new AbortController().signal);
    const { names, checkedAfter } = await this.#found;
    if (names.has(nameOf(key))) return true;
    return checkedAfter <= revision + 1 ? false : null;
  }

  async #find(signal: AbortSignal): Promise<Found> {
    const newest = new Map<string, number>();
    for (const { key, revision } of this.#changes) {
      newest.set(nameOf(key), Math.max(revision, newest.get(nameOf(key)) ?? 0));
    }
    const after = [...newest.values()].reduce((a, b) => Math.min(a, b));
    const deletions: { name: string; revision: number }[] = [];
    const add = ({ key, revision }: KeyChange): void => {
      const name = nameOf(key);
      if (revision > (newest.get(name) ?? revision)) deletions.push({ name, revision });
    };
    const checkedAfter = await this.#replay(after, add, signal).catch((error: unknown) => {
      if (signal.aborted || !(error instanceof CodedError)) throw error;
      return this.#checkedAt;
    });
    // Undoing a revert deletes the restored keys again, which must not prevent a second attempt.
    const undos = deletions.length === 0 ? null : await this.#source.bulk.undoRevisions(after);
    const foreign = deletions.filter(({ revision }) => !undos?.has(revision));
    return { names: new Set(foreign.map(({ name }) => name)), checkedAfter };
  }

  /** Returns the revision after which the replay is complete. */
  async #replay(
    after: number,
    add: (change: KeyChange) => void,
    signal: AbortSignal,
  ): Promise<number> {
    const { etcd, growth } = this.#source;
    const upTo = this.#checkedAt;
    const prefix = this.#changes.map(({ key }) => key).reduce((a, b) => sharedPrefix(a, b));
    const filter = { ...readableUnder(prefix), onlyDeletions: true };
    const ranges = await listedRanges(this.#source, filter);
    const findCheapStart = () => growth.findCheapStart(etcd, signal);
    const wanted = { ranges, after, upTo, newest: upTo, onlyDeletions: true, findCheapStart };
    const cheap = await planCheapReplay(etcd, wanted, { signal });
    if (cheap.after >= upTo) return upTo;
    const accepts = ['quiet', 'late', 'compacted'] as const;
    const query = { ...cheap, filter, ranges, upTo, accepts, policy: undefined };
    const end = await replayChanges(this.#source, query, { add }, signal);
    return end.kind === 'done' ? cheap.after : upTo;
  }
}
