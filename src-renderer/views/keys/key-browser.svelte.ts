import type { BulkScope } from '../../../src-main/contract/keys/bulk.ts';
import type { KeyRow } from '../../../src-main/contract/keys/rows.ts';
import type { UserTable } from '../../../src-main/contract/users/users.ts';
import { asCallError, type ContractClient } from '../../api/client.ts';
import { equalBytes, toHex } from '../../lib/bytes.ts';
import { Editor } from './detail/editor.svelte.ts';
import { OpenKey } from './detail/open-key.svelte.ts';
import { KeyPages } from './key-pages.svelte.ts';
import { oneKey, parseListed } from './list/listed.ts';
import { isWithin, MarkedFolders } from './list/marked-folders.svelte.ts';

/** A pause in typing after which the prefix is searched. */
export const SEARCH_DELAY_MS = 150;
/** Rows that are passed quicker than this are not read. */
export const OPEN_DELAY_MS = 70;
/** Keys that may be marked: what one call deletes. */
export const MAX_MARKED = 1_000;

/**
 * The key browser: a prefix, its keys, the row the keyboard is on, the key that is open, and what
 * is marked.
 */
export class KeyBrowser {
  readonly pages: KeyPages;
  readonly opened: OpenKey;
  readonly editor: Editor;
  /** For whoever may not read everything. */
  readonly users: () => Promise<UserTable>;
  prefixText = $state('');
  /** Everything is shown as of this revision; null: as it is now. */
  past = $state<number | null>(null);
  /** The row the keyboard is on, or -1. */
  cursor = $state(-1);
  /** The row that the cursor went to without a key pressed in the list, which shall show it. */
  jumpedTo = $state<number | null>(null);
  marked = $state.raw<ReadonlyMap<string, KeyRow>>(new Map());
  /** With all keys below them but those that were taken out; these keys are not in `marked`. */
  readonly folders = new MarkedFolders();
  /** Revision of the last write made here; a listing older than that is read again by itself. */
  savedRevision = $state(0);

  #searchTimer: ReturnType<typeof setTimeout> | undefined;
  /** undefined: no key is about to be opened. */
  #openTimer: ReturnType<typeof setTimeout> | undefined;
  /** What happens at the end of `#openTimer`. */
  #open: () => void = () => {};
  /** Marks from before the range that is being drawn out. */
  #beforeRange: ReadonlyMap<string, KeyRow> = new Map();
  /** The row under the cursor is to be opened as soon as it is loaded. */
  #wantsOpen = false;

  constructor(client: ContractClient, clusterId: string) {
    this.pages = new KeyPages(client, clusterId);
    this.users = () => client.call('users.table', { clusterId });
    this.opened = new OpenKey(client, clusterId);
    this.editor = new Editor(client, clusterId, (key, revision) => this.wrote(revision, key));
  }

  /** Lists a prefix at once, e.g. when the view opens. */
  async start(prefixText: string): Promise<void> {
    this.prefixText = prefixText;
    await this.#search();
  }

  /** Takes what is typed; searches after a pause. */
  type(text: string): void {
    if (text === this.prefixText) return;
    this.prefixText = text;
    clearTimeout(this.#searchTimer);
    this.#searchTimer = setTimeout(() => this.endPause(), SEARCH_DELAY_MS);
  }

  /** Searches now for what was typed, if that is still to be done. */
  endPause(): void {
    if (this.#searchTimer === undefined) return;
    clearTimeout(this.#searchTimer);
    this.#searchTimer = undefined;
    void this.#search();
  }

  /** Moves the keyboard to a row and opens it, unless it is passed quickly. */
  moveTo(index: number, openNow = false): void {
    const last = this.pages.count - 1;
    if (last < 0) return;
    this.cursor = Math.max(0, Math.min(last, index));
    this.jumpedTo = null;
    if (this.pages.isCounting && index >= last) this.#goToLastOnceCounted();
    // Meanwhile the list may become another: it is this row's key that is wanted.
    const row = this.pages.row(this.cursor);
    this.#wantsOpen = row === undefined;
    const open = () => (row === undefined ? this.openCursor() : this.#openRow(row));
    if (openNow) {
      clearTimeout(this.#openTimer);
      open();
    } else this.#openAfterPause(open);
  }

  #openAfterPause(open: () => void): void {
    clearTimeout(this.#openTimer);
    this.#open = open;
    this.#openTimer = setTimeout(open, OPEN_DELAY_MS);
  }

  /** Unless the keyboard goes elsewhere meanwhile. */
  #goToLastOnceCounted(): void {
    const { cursor } = this;
    void this.pages.counted.then(() => {
      if (this.cursor !== cursor || this.pages.isCounting) return;
      this.moveTo(this.pages.count - 1);
      this.jumpedTo = this.cursor;
    });
  }

  /**
   * Rows have arrived: opens the one under the cursor if it was moved there before it was loaded.
   */
  rowsArrived(): void {
    if (this.#wantsOpen && this.#openTimer === undefined) this.openCursor();
  }

  /** Opens the key under the cursor, once it is loaded. */
  openCursor(): void {
    this.#openTimer = undefined;
    const row = this.pages.row(this.cursor);
    this.#wantsOpen = row === undefined;
    if (row !== undefined) this.#openRow(row);
  }

  #openRow(row: KeyRow): void {
    this.#openTimer = undefined;
    this.#follow(row.key);
    const { key } = this.opened;
    if (key !== null && equalBytes(key, row.key)) return;
    void this.opened.open(row.key);
  }

  /** Opens a key, unless another is asked for in the next moment. */
  openSoon(key: Uint8Array): void {
    this.#wantsOpen = false;
    this.#openAfterPause(() => this.openKey(key));
  }

  /** Opens a key that need not be listed, e.g. one just created. */
  openKey(key: Uint8Array): void {
    clearTimeout(this.#openTimer);
    this.#openTimer = undefined;
    this.#wantsOpen = false;
    this.cursor = this.pages.indexOf((other) => equalBytes(other, key));
    void this.opened.open(key);
  }

  /** The newest state of list and open key. */
  async refresh(): Promise<void> {
    const reading = this.opened.reload();
    await this.pages.refresh();
    const { key } = this.opened;
    if (key !== null) {
      this.cursor = this.pages.indexOf((other) => equalBytes(other, key));
    }
    await reading;
  }

  /** Shows everything as of a revision; null: as it is now. */
  async travel(revision: number | null): Promise<void> {
    this.past = revision;
    this.pages.pinned = revision;
    this.opened.pinned = revision;
    this.clearMarks();
    await this.refresh();
  }

  /** After a write made here. */
  wrote(revision: number, key?: Uint8Array): void {
    this.savedRevision = Math.max(this.savedRevision, revision);
    if (key !== undefined && this.opened.key !== null && !equalBytes(this.opened.key, key)) {
      void this.pages.refresh();
    } else {
      void this.refresh();
    }
  }

  /**
   * After keys were deleted here: the open key may be one of them, then the row in its place is
   * opened.
   */
  async deleted(keys: (key: Uint8Array) => boolean, revision: number): Promise<void> {
    this.savedRevision = Math.max(this.savedRevision, revision);
    this.clearMarks();
    const { key } = this.opened;
    const place = this.cursor;
    if (key === null || !keys(key)) return this.refresh();
    this.opened.close();
    await this.pages.refresh();
    if (place >= 0 && this.pages.count > 0) this.moveTo(place, true);
    else this.cursor = -1;
  }

  /** A key as it is listed, marked or open. */
  rowOf(key: Uint8Array): KeyRow | undefined {
    const { detail } = this.opened;
    if (detail !== null && equalBytes(detail.key, key)) return detail;
    const marked = this.marked.get(toHex(key));
    return marked ?? this.pages.row(this.pages.indexOf((other) => equalBytes(other, key)));
  }

  isMarked(row: KeyRow): boolean {
    if (this.folders.hasKey(row.key)) return true;
    return this.marked.size > 0 && this.marked.has(toHex(row.key));
  }

  /** How much of a folder is marked. */
  markOf(prefix: Uint8Array): 'all' | 'some' | 'none' {
    if (this.folders.isMixed(prefix)) return 'some';
    if (this.folders.hasFolder(prefix)) return 'all';
    for (const { key } of this.marked.values()) if (isWithin(key, prefix)) return 'some';
    return 'none';
  }

  /** Keys and folders that are marked. */
  get markedCount(): number {
    return this.marked.size + this.folders.count;
  }

  /** What is marked, for an operation on it. */
  get markedScope(): BulkScope {
    const keys = [...this.marked.values()].map((row) => row.key);
    const { ranges } = this.folders;
    const [first, ...others] = ranges;
    if (first === undefined) return { kind: 'keys', keys };
    if (others.length === 0 && keys.length === 0) return { kind: 'prefix', ...first };
    return { kind: 'several', ranges, keys };
  }

  /**
   * Marks a folder with all that is below it, or unmarks it if all is marked; false if no more can
   * be marked.
   */
  toggleFolder(prefix: Uint8Array): boolean {
    if (!this.folders.setFolder(prefix, this.markOf(prefix) !== 'all')) return false;
    const beside = [...this.marked].filter(([, row]) => !isWithin(row.key, prefix));
    if (beside.length < this.marked.size) this.marked = new Map(beside);
    return true;
  }

  /** Of what there are too many marks, if a mark was refused. */
  get limitOf(): 'keys' | 'folders' {
    return this.marked.size >= MAX_MARKED ? 'keys' : 'folders';
  }

  /** Marks or unmarks a row, once it is loaded; false if no more can be marked. */
  toggleMark(index: number): boolean {
    const row = this.pages.row(index);
    return row === undefined || this.toggleRow(row);
  }

  /** Marks or unmarks a key, wherever it is listed; false if no more can be marked. */
  toggleRow(row: KeyRow): boolean {
    const marked = new Map(this.marked);
    const name = toHex(row.key);
    if (!marked.delete(name)) {
      if (this.folders.hasKey(row.key)) return this.folders.takeOut(row.key);
      if (this.folders.putBack(row.key)) return true;
      if (marked.size >= MAX_MARKED) return false;
      marked.set(name, row);
    }
    this.marked = marked;
    return true;
  }

  /**
   * Marks the rows of a range, instead of those of the last one unless this is a new one; false if
   * not all could be: there are too many, or some are not loaded.
   */
  markRange(rows: Iterable<KeyRow | undefined>, isNew: boolean): boolean {
    if (isNew) this.#beforeRange = this.marked;
    const marked = new Map(this.#beforeRange);
    let all = true;
    for (const row of rows) {
      if (row !== undefined && this.folders.hasKey(row.key)) continue;
      all = row !== undefined && marked.size < MAX_MARKED;
      if (row === undefined || !all) break;
      marked.set(toHex(row.key), row);
    }
    this.marked = marked;
    return all;
  }

  clearMarks(): void {
    this.marked = new Map();
    this.folders.clear();
  }

  dispose(): void {
    clearTimeout(this.#searchTimer);
    clearTimeout(this.#openTimer);
    this.pages.dispose();
    this.opened.close();
  }

  async #search(): Promise<void> {
    // A row that was clicked in the pause after typing is opened, although the rows go.
    if (this.#openTimer !== undefined) {
      clearTimeout(this.#openTimer);
      this.#open();
    }
    this.#wantsOpen = false;
    this.cursor = -1;
    // Marks that are out of sight would be deleted unseen.
    this.clearMarks();
    let listed = parseListed(this.prefixText);
    await this.pages.open(listed);
    const { problem } = this.pages;
    const isDenied = problem !== null && asCallError(problem).code === 'PermissionDenied';
    const isPrefix = listed.prefix.length > 0 && listed.rangeEnd === undefined;
    if (this.pages.listed === listed && isDenied && isPrefix) {
      // Somebody who may read this key alone is refused all that begin with it.
      listed = oneKey(listed.prefix);
      await this.pages.open(listed);
    }
    const { key } = this.opened;
    const isMoving = this.#wantsOpen || this.#openTimer !== undefined;
    const isSame = this.pages.listed === listed;
    if (isSame && this.cursor >= 0 && !isMoving && key !== null) this.#follow(key);
  }

  /** The cursor went to a row of the former list while this one was read: its key has another place here. */
  #follow(key: Uint8Array): void {
    const at = this.pages.row(this.cursor);
    if (at !== undefined && equalBytes(at.key, key)) return;
    this.cursor = this.pages.indexOf((other) => equalBytes(other, key));
  }
}
