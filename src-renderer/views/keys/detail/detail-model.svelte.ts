import type { KeyDetail } from '#contract/keys/rows.ts';
import { displayBytes, equalBytes } from '#lib/bytes.ts';
import { memoryStorage, type TextStorage } from '#lib/text-storage.ts';
import type { KeyBrowser } from '../key-browser.svelte.ts';
import { type Content, inspectContent, type ViewKind } from './content.ts';
import { Decoding } from './decoding.svelte.ts';
import type { Draft } from './drafts/draft.svelte.ts';
import { draftOf } from './drafts/editor.svelte.ts';
import { ViewerMemory } from './viewer-memory.ts';

/** The state of the detail pane: the viewer and the draft of the open key. */
export class DetailModel {
  tab = $state<'value' | 'history'>('value');
  /** The draft that may show its secret data. The pane clears it when another key is opened. */
  revealedDraft = $state.raw<Draft | null>(null);
  readonly decoding: Decoding;
  readonly #browser: KeyBrowser;
  readonly #memory: ViewerMemory;
  /** The key to edit as soon as its value has loaded. */
  #awaited: Uint8Array | null = null;

  constructor(browser: KeyBrowser, clusterId: string, workspace: TextStorage = memoryStorage()) {
    this.#browser = browser;
    this.decoding = new Decoding(browser.editor.decoder, () => browser.opened.detail);
    this.#memory = new ViewerMemory(workspace, clusterId);
  }

  readonly key: Uint8Array | null = $derived.by(() => this.#browser.opened.key);
  readonly detail: KeyDetail | null = $derived.by(() => this.#browser.opened.detail);
  /** The key in display form. */
  readonly text: string = $derived(this.key === null ? '' : displayBytes(this.key));
  readonly isGone: boolean = $derived.by(() => this.#browser.opened.state.kind === 'gone');

  /** Whether the deletion of the open key has been collected. */
  readonly isToBeDeleted: boolean = $derived.by(() => {
    const { editor, past } = this.#browser;
    return this.key !== null && past === null && editor.changeOf(this.key) === 'delete';
  });

  /** The draft of the open key. Drafts are hidden while a past revision is shown. */
  readonly draft: Draft | null = $derived.by(() => {
    const { editor, past } = this.#browser;
    return this.key === null || past !== null || this.isToBeDeleted ? null : editor.of(this.key);
  });

  readonly isDraftMasked: boolean = $derived(
    this.draft?.hasSecrets === true && this.draft !== this.revealedDraft,
  );

  readonly #stored: Content | null = $derived(
    this.detail === null ? null : inspectContent(this.detail.value),
  );
  /** The formats of the value. A value that cannot be decoded falls back to those of its stored bytes. */
  readonly content: Content | null = $derived.by(() => {
    const [stored, { decoded }] = [this.#stored, this.decoding];
    if (stored === null || decoded === null) return stored;
    if (decoded.text === null && !decoded.isMasked && decoded.format !== 'encrypted') return stored;
    const best = decoded.format === 'protobuf' ? 'message' : 'kubernetes';
    return { ...stored, best, kinds: [best, ...stored.kinds] };
  });
  /** The viewer that the user chose, if it can show the value. */
  readonly chosen: ViewKind | null = $derived.by(() => {
    const kind = this.key === null ? null : this.#memory.kindFor(this.key);
    return kind !== null && this.content?.kinds.includes(kind) ? kind : null;
  });
  readonly kind: ViewKind = $derived(this.chosen ?? this.content?.best ?? 'text');

  /** Why the value cannot be edited as it is shown. An object that is stored as JSON is edited as that JSON. */
  readonly editRefusal: 'revealToEdit' | 'useKubectl' | null = $derived.by(() => {
    if (this.draft !== null) return null;
    if (this.kind === 'kubernetes' && this.content?.text === null) return 'useKubectl';
    return this.decoding.hidesBytes ? 'revealToEdit' : null;
  });

  /**
   * Starts a draft. Returns `open` if the key already has one, `full` if there are too many drafts, `refused` if
   * there is an `editRefusal`, and `awaited` if the value is still loading or decoding (see `isAwaited`).
   */
  edit(): 'begun' | 'open' | 'full' | 'refused' | 'awaited' {
    const { detail, draft } = this;
    if (this.isToBeDeleted || (draft !== null && this.isGone)) return 'open';
    const { isPending } = this.decoding;
    this.#awaited = detail === null || isPending ? this.key : null;
    if (detail === null || isPending) return 'awaited';
    if (this.editRefusal !== null) return 'refused';
    this.tab = 'value';
    if (draft !== null) return 'open';
    this.revealedDraft = this.#browser.editor.begin(detail, this.kind, this.#message);
    return this.revealedDraft === null ? 'full' : 'begun';
  }

  /** Returns a new draft of the version that the viewer shows, which is the previous one while a write is decoded. */
  draftOfShown(): Draft | null {
    const { stored } = this.decoding;
    return stored && draftOf(stored, this.kind, this.#message);
  }

  /** Makes this the draft of the open key. Returns false if there are too many drafts. */
  adopt(draft: Draft): boolean {
    if (!this.#browser.editor.add([draft])) return false;
    this.revealedDraft = draft;
    return true;
  }

  get #message(): { type: string; json: string } | undefined {
    const { decoded } = this.decoding;
    if (this.kind !== 'message' || decoded?.text == null) return undefined;
    return { type: decoded.title, json: decoded.text };
  }

  /** Returns whether the user asked to edit this key while it was loading, and clears that request. */
  isAwaited({ key }: KeyDetail): boolean {
    const isThis = this.#awaited !== null && equalBytes(this.#awaited, key);
    this.#awaited = null;
    return isThis;
  }

  toggleHistory(): void {
    if (this.key !== null) this.tab = this.tab === 'history' ? 'value' : 'history';
  }

  /** Sets the viewer for the open key's folder. Null restores automatic detection. */
  choose(kind: ViewKind | null): void {
    if (this.key === null) return;
    this.#memory.choose(this.key, kind);
  }
}
