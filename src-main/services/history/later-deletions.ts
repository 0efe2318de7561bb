/**
 * Finds the keys that were deleted again after a selection. Their present state cannot show that, because a key that
 * was created and deleted since looks the same as one that has not changed.
 */

import { nameOf } from '#base/bytes.ts';
import { CodedError } from '#base/errors.ts';
import { sharedPrefix } from '#common/keys/folders.ts';
import type { KeyChange, RevisionSpan } from '#contract/history/history.ts';
import { planCheapReplay } from '../keys/revisions/replay-guard.ts';
import { type HistorySource, replayChanges } from './events.ts';
import { listedRanges, readableUnder } from './listed-ranges.ts';

/** The revisions in which undos and reverts have deleted each key, by the key's name. */
type OwnDeletions = ReadonlyMap<string, readonly number[]>;

export interface RevertSource extends HistorySource {
  bulk: { revertingDeletions(after: number): Promise<OwnDeletions> };
}

interface CheckedRevert {
  checkedAt: number;
  spans?: readonly RevisionSpan[] | undefined;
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
  readonly #spans: readonly RevisionSpan[];
  #found: Promise<Found> | undefined;
  #own: Promise<OwnDeletions> | undefined;

  constructor(source: RevertSource, changes: readonly SelectedChange[], revert: CheckedRevert) {
    this.#source = source;
    this.#changes = changes;
    this.#checkedAt = revert.checkedAt;
    this.#spans = revert.spans ?? [];
  }

  /**
   * Takes a selected change of a key that is absent, and whether the key existed after that change. Returns whether a
   * client has deleted the key since, or null if reading that is beyond History's budget. One replay serves all keys.
   */
  async follow(
    { key, revision }: SelectedChange,
    hasExisted: boolean,
    signal?: AbortSignal,
  ): Promise<boolean | null> {
    if (hasExisted) {
      const own = (await this.#ownDeletions()).get(nameOf(key));
      if (!own?.some((one) => one > revision)) return true;
    }
    // Creating the key and deleting it again takes two revisions.
    if (this.#checkedAt - revision < 2) return false;
    this.#found ??= this.#find(signal ?? new AbortController().signal);
    const { names, checkedAfter } = await this.#found;
    if (names.has(nameOf(key))) return true;
    return checkedAfter <= revision + 1 ? false : null;
  }

  /** Undoing a revert or reverting a creation deletes keys too, which must not prevent the next revert. */
  #ownDeletions(): Promise<OwnDeletions> {
    this.#own ??= this.#source.bulk.revertingDeletions(
      this.#changes.reduce((min, { revision }) => Math.min(min, revision), this.#checkedAt),
    );
    return this.#own;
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
      if (revision <= (newest.get(name) ?? revision)) return;
      // The net changes of a span lack a key that it has both created and deleted.
      const isSelected = this.#spans.some(
        ({ after, upTo }) => after < revision && revision <= upTo,
      );
      if (!isSelected) deletions.push({ name, revision });
    };
    const checkedAfter = await this.#replay(after, add, signal).catch((error: unknown) => {
      if (signal.aborted || !(error instanceof CodedError)) throw error;
      return this.#checkedAt;
    });
    const own = deletions.length === 0 ? null : await this.#ownDeletions();
    const foreign = deletions.filter(({ name, revision }) => !own?.get(name)?.includes(revision));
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
