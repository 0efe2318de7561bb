import { mergeList } from '#common/workspace/merge.ts';
import type { TextStorage } from '#lib/text-storage.ts';
import { loadWatchList, saveWatchList } from './saved-watches.ts';
import type { WatchBoard } from './watch-board.svelte.ts';
import type { WatchTarget } from './watch-target.ts';

const idOf = ({ scope, only, key, rangeEnd }: WatchTarget): string =>
  `${scope} ${only} ${key.toHex()} ${rangeEnd.toHex()}`;

/** Keeps the watches that a window runs equal to the saved list, which all windows share. */
export class WatchListSync {
  readonly #board: WatchBoard;
  readonly #workspace: TextStorage;
  readonly #clusterId: string;
  /** The board's targets after the last `run`. */
  #base: readonly WatchTarget[] = [];

  constructor(board: WatchBoard, workspace: TextStorage, clusterId: string) {
    this.#board = board;
    this.#workspace = workspace;
    this.#clusterId = clusterId;
  }

  /** Returns the board's targets and the saved ones. Reactive. */
  read(): Record<'changed' | 'saved', WatchTarget[]> {
    // A failed watch stays in the list, because its cluster may only be stopped.
    const wanted = this.#board.sessions.filter(({ status }) => status !== 'stopped');
    return {
      changed: [...new Map(wanted.map(({ target }) => [idOf(target), target])).values()],
      saved: loadWatchList(this.#workspace, this.#clusterId),
    };
  }

  /** Saves what the user has started or stopped in this window, and then applies the changes of other windows. */
  run(): void {
    const { changed, saved } = this.read();
    const targets = mergeList({ base: this.#base, changed, saved }, idOf);
    if (changed.map(idOf).join() !== this.#base.map(idOf).join()) {
      saveWatchList(this.#workspace, this.#clusterId, targets);
    }
    this.#board.follow(targets);
    this.#base = this.read().changed;
  }
}
