import { needsReveal, textPreview } from '#common/values/preview.ts';
import { Reveal } from '#components/values/reveal.svelte.ts';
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
  readonly #hidesValues: () => boolean;
  readonly #reveal: Reveal;
  readonly #browser: KeyBrowser;
  readonly #memory: ViewerMemory;
  /** The key to edit as soon as its value has loaded. */
  #awaited: Uint8Array | null = null;

  constructor(
    browser: KeyBrowser,
    clusterId: string,
    workspace: TextStorage = memoryStorage(),
    hidesValues: () => boolean = () => false,
  ) {
    this.#hidesValues = hidesValues;
    this.#reveal = new Reveal(hidesValues, () => `${this.tab} ${browser.past} ${this.text}`);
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

  /** Whether the list masks the value as a likely credential. The decoder masks a Kubernetes Secret in parts instead. */
  readonly #isCredential: boolean = $derived.by(() => {
    const { stored, decoded, isSensitive } = this.decoding;
    if (stored === null || isSensitive) return false;
    if (decoded === null) return needsReveal(stored.key, stored.value);
    return (
      decoded.format === 'protobuf' && textPreview(stored.key, decoded.text ?? '').kind === 'masked'
    );
  });

  /** Why the value and its draft wait for `reveal`, or null if they are shown. */
  readonly withheldBy: 'setting' | 'mask' | null = $derived.by(() => {
    if (this.#reveal.isOn || (this.detail === null && this.draft === null)) return null;
    if (this.#hidesValues()) return 'setting';
    return this.draft === null && this.#isCredential ? 'mask' : null;
  });

  /** Whether the user has revealed a value that `reveal` can withhold again. */
  readonly canHide: boolean = $derived.by(
    () => this.#reveal.isOn && (this.#hidesValues() || (this.draft === null && this.#isCredential)),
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
    if (this.withheldBy === 'setting') return 'revealToEdit';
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
    // Editing reveals a credential, but only Reveal overrides "Hide values".
    if (!this.#hidesValues()) this.#reveal.isOn = true;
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
    this.#reveal.isOn = true;
    return true;
  }

  /** Shows or withholds the open value, together with its secret data and its draft. */
  reveal(isRevealed: boolean): void {
    this.#reveal.isOn = isRevealed;
    this.decoding.reveal(isRevealed);
    this.revealedDraft = isRevealed ? this.draft : null;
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
