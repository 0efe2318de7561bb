import { untrack } from 'svelte';
import { itemsOf, mergeList } from '#common/workspace/merge.ts';
import { displayBytes, equalBytes, typedBytes } from '#lib/bytes.ts';
import type { TextStorage } from '#lib/text-storage.ts';
import { SavedEntry } from '#lib/workspace/saved-entry.svelte.ts';
import type { EditorMemory } from '../detail/code-editor/code-editor.ts';
import type { KeyBrowser } from '../key-browser.svelte.ts';

/** Each tab has a watch. Beyond this number, the oldest tab is closed; its draft stays. */
export const MAX_TABS = 20;

export interface KeyTab {
  readonly key: Uint8Array;
  /** The key in display form. */
  readonly name: string;
  /** Identifies its element, which a tab passes on to the one that replaces it. */
  readonly slot: symbol;
  /** The selection and scroll position of its viewer. A draft keeps those of its editor. */
  readonly viewerMemory: EditorMemory;
}

/**
 * The open keys of one cluster. The browser must call `opened` and `closed`. Only names are stored in the workspace. Each
 * window has its own tabs, and a new window restores the kept tabs of all of them.
 */
export class KeyTabs {
  list = $state.raw<readonly KeyTab[]>([]);
  /** The tab that the next opened key replaces. */
  preview = $state.raw<KeyTab | null>(null);
  /** The key that the active key is being compared with. */
  compared = $state.raw<Uint8Array | null>(null);
  readonly #browser: KeyBrowser;
  readonly #entry: SavedEntry;
  /** The names as this window last loaded or saved them. */
  #savedNames: readonly unknown[] = [];
  #lastActive: KeyTab | null = null;
  /** The preview that was open when the user typed a search, until the search has its rows. */
  #searchedFrom = $state.raw<KeyTab | null>(null);

  constructor(browser: KeyBrowser, workspace: TextStorage, clusterId: string) {
    this.#browser = browser;
    this.#entry = new SavedEntry(workspace, `raftdeck.keys.tabs.${clusterId}`);
    this.#load();
  }

  get active(): KeyTab | null {
    const { key } = this.#browser.opened;
    return key && this.#find(key);
  }

  /** Opens a key in a tab that other keys do not replace. */
  keep(key: Uint8Array): void {
    const tab = this.#find(key) ?? this.#add(key);
    if (this.preview === tab) this.preview = null;
    this.select(tab);
    this.#save();
  }

  /** Opens a renamed key in place of its old name, whose tab stays only if it has an unsaved change. */
  replace(from: Uint8Array, to: Uint8Array): void {
    const isKept = this.#find(from) !== this.preview;
    if (isKept) this.keep(to);
    else this.#browser.openKey(to);
    if (!this.#isUnsaved(from)) this.closed(from);
  }

  /** Like `replace` if the old name has a tab, but a tab in the background stays there. */
  follow(from: Uint8Array, to: Uint8Array): void {
    const tab = this.#find(from);
    if (tab === null) return;
    if (tab === this.active) this.replace(from, to);
    else if (!this.#isUnsaved(from)) {
      const isPreview = tab === this.preview;
      if (this.#find(to) === null) {
        const added = this.#add(to, tab);
        if (isPreview) this.preview = added;
      }
      this.#remove(tab);
      this.#save();
    }
  }

  select(tab: KeyTab): void {
    this.compared = null;
    if (tab !== this.active) this.#browser.openKey(tab.key);
  }

  /** Selects the next or previous tab, and wraps around. */
  step(by: 1 | -1): void {
    const { list, active } = this;
    const next = active && list.at((list.indexOf(active) + by) % list.length);
    if (next) this.select(next);
  }

  /** Shows the difference from one key to another, and keeps both open. */
  compare(from: Uint8Array, to: Uint8Array): void {
    this.keep(from);
    if (equalBytes(from, to)) return;
    if ((this.#find(to) ?? this.#add(to)) === this.preview) this.preview = null;
    this.compared = to;
    this.#save();
  }

  close(tab = this.active): void {
    if (tab === this.active) this.#browser.closeKey();
    else if (tab !== null) this.closed(tab.key);
  }

  closeOthers(): void {
    for (const tab of this.list) if (tab !== this.active) this.close(tab);
  }

  noteSearch(): void {
    this.#searchedFrom = this.preview;
  }

  /** Closes the preview if a typed search has hidden its row, so that its buttons do not act on a key that is not listed. */
  closeHiddenPreview(): void {
    const tab = this.#searchedFrom;
    const { search, results } = this.#browser;
    if (tab === null || search.isTyping) return;
    const isListed = results.includes(tab.key);
    if (isListed === 'unknown') return;
    untrack(() => {
      this.#searchedFrom = null;
      if (!isListed && tab === this.preview && !this.#browser.isSwitching) this.close(tab);
    });
  }

  /** Follows a route without a key: restores the last active tab, or closes a preview. Kept tabs stay. */
  showDefault(): void {
    const first = this.#lastActive ?? this.list[0];
    if (this.active === null && first) this.select(first);
    else if (this.active !== null && this.active === this.preview) this.close();
  }

  /** Gives a key that the pane has opened the preview tab, unless it has a tab or an unsaved change. */
  opened(key: Uint8Array): void {
    this.compared = null;
    let tab = this.#find(key);
    if (tab === null) {
      tab = this.#add(key, this.preview);
      this.preview = this.#isUnsaved(key) ? null : tab;
    }
    this.#lastActive = tab;
    this.#browser.opened.afterSwitch(() => this.#save());
  }

  /** Removes the tab of a key, and selects its neighbour if the pane is empty. */
  closed(key: Uint8Array): void {
    const tab = this.#find(key);
    if (tab === null) return;
    const at = this.list.indexOf(tab);
    this.#remove(tab);
    if (this.active === null || (this.compared && equalBytes(this.compared, key))) {
      this.compared = null;
    }
    const neighbour = this.list[at] ?? this.list.at(-1);
    if (this.active === null && neighbour) this.select(neighbour);
    this.#save();
  }

  #isUnsaved(key: Uint8Array): boolean {
    return this.#browser.editor.changeOf(key) !== null;
  }

  #find(key: Uint8Array): KeyTab | null {
    return this.list.find((tab) => equalBytes(tab.key, key)) ?? null;
  }

  #add(key: Uint8Array, replaced: KeyTab | null = null): KeyTab {
    const tab = {
      key,
      name: displayBytes(key),
      slot: replaced?.slot ?? Symbol(),
      viewerMemory: {},
    };
    const { list, active } = this;
    this.list = replaced ? list.with(list.indexOf(replaced), tab) : [...list, tab];
    if (this.list.length > MAX_TABS) {
      const others = list.filter((other) => other !== active);
      const oldest = others.find((other) => !this.#isUnsaved(other.key)) ?? others[0];
      if (oldest) this.#remove(oldest);
    }
    return tab;
  }

  #remove(tab: KeyTab): void {
    this.list = this.list.filter((other) => other !== tab);
    if (this.preview === tab) this.preview = null;
    if (this.#lastActive === tab) this.#lastActive = null;
  }

  #load(): void {
    const { names, preview, active } = this.#entry.fields;
    this.#savedNames = itemsOf(names);
    for (const name of [...this.#savedNames, preview]) {
      if (typeof name !== 'string' || name === '' || this.#find(typedBytes(name))) continue;
      const tab = this.#add(typedBytes(name));
      if (name === preview) this.preview = tab;
      if (name === active) this.#lastActive = tab;
    }
  }

  #save(): void {
    const changed = this.list.filter((tab) => tab !== this.preview).map(({ name }) => name);
    const saved = itemsOf(untrack(() => this.#entry.fields.names));
    const names = mergeList({ base: this.#savedNames, changed, saved });
    this.#savedNames = changed;
    // A key that another window has kept must not be restored as a preview.
    const preview = names.includes(this.preview?.name) ? undefined : this.preview?.name;
    this.#entry.setFields({ names, preview, active: this.#lastActive?.name });
  }
}
