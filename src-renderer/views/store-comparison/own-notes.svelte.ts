import { SvelteMap } from 'svelte/reactivity';
import { Call } from '#api/call.svelte.ts';
import { type ContractClient, errorText } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { OwnNote } from '#contract/store-comparison/topics.ts';
import { MAX_OWN_NOTE_CHARS } from '#lib/limits.ts';

/** The autosave delay after the last keystroke. */
export const SAVE_AFTER_MS = 700;

export type SaveState = 'saved' | 'unsaved' | 'saving' | 'failed' | 'tooLong';

export function noteKey(topicId: string, rowId: string): string {
  return `${topicId}/${rowId}`;
}

interface Draft {
  text: string;
  state: SaveState;
  error: string | null;
  /** The save that failed. */
  call?: Call;
}

/** The user's own notes on the rows. They are saved automatically while the user types. */
export class OwnNotesModel {
  readonly #task = new Task<'storeComparison.followNotes'>();
  readonly #saved = new SvelteMap<string, string>();
  readonly #drafts = new SvelteMap<string, Draft>();
  readonly #timers = new Map<string, ReturnType<typeof setTimeout>>();
  readonly #client: ContractClient;

  constructor(client: ContractClient) {
    this.#client = client;
  }

  get isLoaded(): boolean {
    return this.#task.latest !== null;
  }

  /** The reason that the notes have not loaded, or '' if there is none. */
  get loadError(): string {
    return this.isLoaded ? '' : this.#task.errorText;
  }

  /** Follows the saved notes until `close`. An update never replaces unsaved edits. */
  follow(): void {
    this.#task.follow(
      this.#client,
      'storeComparison.followNotes',
      {},
      { onLatest: (notes) => this.#take(notes) },
    );
  }

  /** Returns the current text, including unsaved edits. */
  textOf(key: string): string {
    return this.#drafts.get(key)?.text ?? this.#saved.get(key) ?? '';
  }

  stateOf(key: string): SaveState {
    return this.#drafts.get(key)?.state ?? 'saved';
  }

  errorOf(key: string): string | null {
    return this.#drafts.get(key)?.error ?? null;
  }

  /** Marks a note's error as displayed, for as long as the calling effect lasts. */
  showError(key: string): (() => void) | undefined {
    return this.#drafts.get(key)?.call?.shown();
  }

  write(key: string, text: string): void {
    this.#clearTimer(key);
    const isTooLong = text.length > MAX_OWN_NOTE_CHARS;
    this.#drafts.set(key, { text, state: isTooLong ? 'tooLong' : 'unsaved', error: null });
    if (isTooLong) return;
    this.#timers.set(
      key,
      setTimeout(() => void this.save(key), SAVE_AFTER_MS),
    );
  }

  /** Saves the note immediately if it has unsaved edits. */
  async save(key: string): Promise<void> {
    this.#clearTimer(key);
    const draft = this.#drafts.get(key);
    if (draft === undefined || draft.state === 'tooLong' || draft.state === 'saving') return;
    const { text } = draft;
    const [topicId = '', rowId = ''] = key.split('/');
    this.#drafts.set(key, { text, state: 'saving', error: null });
    const call = new Call();
    const result = await call.write({ action: 'storeComparison.setNote', clusterId: null }, () =>
      this.#client.call('storeComparison.setNote', { topicId, rowId, text }),
    );
    if (result.ok) this.#saved.set(key, text);
    this.#settle(key, text, call);
  }

  /** Saves all pending edits. Called when the view closes. */
  close(): void {
    this.#task.cancel();
    for (const key of [...this.#timers.keys()]) void this.save(key);
  }

  /** Records the result of a save, unless the note was edited meanwhile and needs another save. */
  #settle(key: string, text: string, call: Call): void {
    const draft = this.#drafts.get(key);
    if (draft === undefined || draft.text !== text || draft.state !== 'saving') return;
    if (call.error === null) this.#drafts.delete(key);
    else this.#drafts.set(key, { text, state: 'failed', error: errorText(call.error), call });
  }

  #take(notes: readonly OwnNote[]): void {
    // A blank note is not stored, but the user may have begun one with a space or a line break.
    for (const [key, text] of this.#saved) if (text.trim() !== '') this.#saved.delete(key);
    for (const { topicId, rowId, text } of notes) this.#saved.set(noteKey(topicId, rowId), text);
  }

  #clearTimer(key: string): void {
    clearTimeout(this.#timers.get(key));
    this.#timers.delete(key);
  }
}
