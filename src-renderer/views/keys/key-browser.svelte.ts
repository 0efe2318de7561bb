import type { ContractClient } from '#api/client.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { KeyOrder } from '#contract/keys/search.ts';
import type { UserTable } from '#contract/users/users.ts';
import { equalBytes } from '#lib/bytes.ts';
import { Scheduler } from '#lib/scheduler.ts';
import { Editor } from './detail/drafts/editor.svelte.ts';
import { OpenKey } from './detail/open-key.svelte.ts';
import { ReadAhead } from './detail/read-ahead.ts';
import type { KeyPages } from './key-pages.svelte.ts';
import { KeySelection } from './list/key-selection.svelte.ts';
import { DEFAULT_SEPARATOR } from './list/list-mode.svelte.ts';
import type { Listed } from './list/listed.ts';
import { LiveRows } from './list/live/live-rows.svelte.ts';
import { KeyResults } from './search/key-results.svelte.ts';
import { SearchBox } from './search/search-box.svelte.ts';

/** Moves of the cursor that follow each other within this time read only the first and the last key. */
export const OPEN_DELAY_MS = 70;

interface BrowserHost {
  /** Returns the ranges that a restricted user can read, and nothing for other users. */
  readable?: () => readonly Listed[];
  separator?: () => string;
  /** Returns whether the keys are shown as a tree whose levels the server can list separately. */
  readsLevels?: () => boolean;
  /** Called for a key that the user chose, but not for one that the cursor only passed. */
  onchosen?: (key: Uint8Array) => void;
  /** Called when the user has changed the text of the search. */
  ontyped?: () => void;
  /** Called after the detail pane has switched to a key, and after it has closed one. */
  onopened?: (key: Uint8Array) => void;
  onclosed?: (key: Uint8Array) => void;
}

/** Keeps the cursor and the open key in step with the rows of the search, and holds the other parts of the key browser. */
export class KeyBrowser {
  readonly search: SearchBox;
  readonly results: KeyResults;
  readonly pages: KeyPages;
  readonly selection: KeySelection;
  readonly live: LiveRows;
  readonly opened: OpenKey;
  readonly ahead: ReadAhead;
  readonly editor: Editor;
  /** Reads the users and roles, to suggest readable ranges after a permission error. */
  readonly users: () => Promise<UserTable>;
  /** The past revision being shown, or null for the latest. */
  past = $state<number | null>(null);
  /** The row with the keyboard cursor, or -1. */
  cursor = $state(-1);
  /** The row that the cursor moved to without a key press. The list scrolls to it, and resets this. */
  jumpedTo = $state<number | null>(null);

  /** The scroll positions, which outlast the list components. A search replaces a position to mount its list again. */
  flatScroll = $state.raw({ topPx: 0 });
  treeScroll = $state.raw({ topPx: 0 });

  readonly #host: BrowserHost;
  readonly #opening = new Scheduler(() => this.#open(), OPEN_DELAY_MS);
  /** Opens the key that the cursor moved to last. */
  #open: () => void = () => {};
  /** Whether to open the row under the cursor as soon as it has loaded. */
  #wantsOpen = false;

  constructor(client: ContractClient, clusterId: string, host: BrowserHost = {}) {
    this.#host = host;
    this.results = new KeyResults(client, clusterId, host.readable ?? (() => []), host.readsLevels);
    this.pages = this.results.pages;
    this.selection = new KeySelection(this.results);
    this.search = new SearchBox(this.results, {
      separator: () => host.separator?.() ?? DEFAULT_SEPARATOR,
      ontyped: () => {
        this.selection.clear();
        host.ontyped?.();
      },
      onsearch: () => this.#leaveRows(),
    });
    this.live = new LiveRows(client, clusterId);
    this.users = () => client.call('users.table', { clusterId });
    this.opened = new OpenKey(client, clusterId);
    this.ahead = new ReadAhead(client, clusterId);
    this.editor = new Editor(client, clusterId);
  }

  async sort(order: KeyOrder | null): Promise<void> {
    this.search.flush();
    this.cursor = -1;
    await this.results.sort(order);
  }

  /** Moves the cursor to a row and opens its key. A burst of moves is debounced unless `openNow` is set. */
  moveTo(index: number, openNow = false): void {
    const last = this.results.count - 1;
    if (last < 0) return;
    this.cursor = Math.max(0, Math.min(last, index));
    this.jumpedTo = null;
    if (this.pages.isCounting && index >= last) this.#goToLastOnceCounted();
    // Capture the row now, because the list may change before the timer fires.
    const row = this.results.row(this.cursor);
    this.#wantsOpen = row === undefined;
    if (row !== undefined) this.openRow(row, openNow);
    else this.#openUnlessInBurst(() => this.openCursor(), openNow);
  }

  /** Opens the row of the list or the tree that the cursor has moved to. A burst of moves is debounced unless `openNow` is set. */
  openRow(row: KeyRow, openNow = false): void {
    this.#wantsOpen = false;
    this.#openUnlessInBurst(() => this.#switchTo(row), openNow);
    if (openNow) this.#host.onchosen?.(row.key);
  }

  #openUnlessInBurst(open: () => void, openNow: boolean): void {
    this.#open = open;
    this.#opening.runOrDebounce();
    if (openNow) this.#endBurst();
  }

  /** Whether the pane or the route may still show another key than the one that the user has chosen. */
  get isSwitching(): boolean {
    return this.#opening.isPending || this.opened.isSwitching;
  }

  /** Shows the chosen key without waiting for its value. */
  finishSwitch(): void {
    this.#endBurst();
    this.opened.finishSwitch();
  }

  /** Opens the key that is waiting for the debounce delay, if there is one. */
  #endBurst(): void {
    if (!this.#opening.isPending) return;
    this.#opening.cancel();
    this.#open();
  }

  /** Moves to the last row when the count arrives, unless the cursor has moved by then. */
  #goToLastOnceCounted(): void {
    const { cursor } = this;
    void this.pages.counted.then(() => {
      if (this.cursor !== cursor || this.pages.isCounting) return;
      this.moveTo(this.results.count - 1);
      this.jumpedTo = this.cursor;
    });
  }

  /** Opens the row under the cursor if the cursor reached it before it had loaded. */
  rowsArrived(): void {
    if (this.#wantsOpen && !this.#opening.isPending) this.openCursor();
  }

  /** Opens the key under the cursor, now or as soon as its row has loaded. */
  openCursor(): void {
    const row = this.results.row(this.cursor);
    this.#wantsOpen = row === undefined;
    if (row !== undefined) this.#switchTo(row);
  }

  #switchTo(row: KeyRow): void {
    const { opened } = this;
    const onshown = () => this.#host.onopened?.(row.key);
    this.#follow(row.key);
    opened.seen.add(row.key);
    const early = this.ahead.take(this.live.current(row));
    if (!opened.isChosen(row.key)) {
      opened.switchTo(row.key, onshown, this.#suitsEarlyRead(row) ? early : undefined);
    } else if (opened.next === null) onshown();
  }

  /** Reads the value of a row that is likely to be opened next. */
  readAhead(row: KeyRow, valueBytes: number): void {
    if (this.opened.isChosen(row.key) || !this.#suitsEarlyRead(row)) return;
    this.ahead.start(this.live.current(row), valueBytes);
  }

  /** A draft has its own watch, and may know a newer version than the row. */
  #suitsEarlyRead(row: KeyRow): boolean {
    return !this.live.isDeleted(row) && this.editor.of(row.key) === null;
  }

  /** Opens a key that need not be in the list, such as a newly created key. */
  openKey(key: Uint8Array): void {
    this.#opening.cancel();
    this.#wantsOpen = false;
    this.cursor = this.#indexOf(key);
    if (this.opened.isChosen(key)) this.opened.finishSwitch();
    if (!this.opened.isLoading(key)) void this.opened.open(key);
    this.#host.onopened?.(key);
    this.#host.onchosen?.(key);
  }

  closeKey(): void {
    this.#opening.cancel();
    this.#wantsOpen = false;
    const { key } = this.opened;
    this.opened.close();
    if (key !== null) this.#host.onclosed?.(key);
  }

  /** Reloads the list and the open key. A large scan is repeated only with `isRequested`. */
  async refresh(isRequested = false): Promise<void> {
    this.ahead.clear();
    const reading = this.opened.reload();
    this.dropDeleted();
    await this.results.refresh(isRequested);
    this.locate();
    await reading;
  }

  /** Removes the keys that are shown as deleted from the matches and the selection. */
  dropDeleted(): void {
    const { scan } = this.results;
    scan.hits = scan.hits.filter(({ row }) => !this.live.isDeleted(row));
    this.selection.drop((row) => this.live.isDeleted(row));
  }

  /** Puts the cursor on the open key. */
  locate(): void {
    const key = this.opened.next ?? this.opened.key;
    if (key !== null) this.cursor = this.#indexOf(key);
  }

  /** Shows the list and the open key at a past revision, or at the latest if it is null. */
  async showRevision(revision: number | null): Promise<void> {
    this.past = revision;
    this.live.clear();
    this.pages.pinned = revision;
    this.opened.pinned = revision;
    this.selection.clear();
    // Matches from another revision must not stay.
    const { scan } = this.results;
    scan.forget(() => true);
    await this.refresh(true);
  }

  /** Refreshes after a deletion made from this view. If the open key was deleted, opens the row that replaces it. */
  async deleted(keys: (key: Uint8Array) => boolean): Promise<void> {
    this.selection.clear();
    this.finishSwitch();
    const { key } = this.opened;
    const place = this.cursor;
    this.results.scan.forget(keys);
    if (key === null || !keys(key)) return this.refresh();
    this.closeKey();
    await this.results.refresh(false);
    if (place >= 0 && this.results.count > 0) this.moveTo(place, true);
    else this.cursor = -1;
  }

  /** Returns the row for a key that is open, selected or loaded in the list. */
  rowOf(key: Uint8Array): KeyRow | undefined {
    const { detail } = this.opened;
    if (detail !== null && equalBytes(detail.key, key)) return detail;
    const row = this.results.row(this.#indexOf(key)) ?? this.selection.keys.get(key.toHex());
    return row && this.live.current(row);
  }

  dispose(): void {
    this.search.dispose();
    this.#opening.cancel();
    this.results.stop();
    this.opened.close();
  }

  /** Resets everything that refers to the rows, which a search is about to replace. */
  #leaveRows(): void {
    // Open a row that was clicked during the debounce delay, even though the rows are about to be replaced.
    this.finishSwitch();
    this.#wantsOpen = false;
    this.cursor = -1;
    this.jumpedTo = null;
    // A flat list at its top stays, and reuses its rows.
    if (this.flatScroll.topPx > 0) this.flatScroll = { topPx: 0 };
    this.treeScroll = { topPx: 0 };
    // Clear the selection, so that the user cannot delete keys that are no longer visible.
    this.selection.clear();
  }

  #indexOf(key: Uint8Array): number {
    return this.results.indexOf((other) => equalBytes(other, key));
  }

  /** Moves the cursor to a key that was chosen in the previous listing and may be in a different row now. */
  #follow(key: Uint8Array): void {
    const at = this.results.row(this.cursor);
    if (at !== undefined && equalBytes(at.key, key)) return;
    this.cursor = this.#indexOf(key);
  }
}
