import { isPressed } from '#lib/keyboard.ts';
import type { TextInput } from './text-edits.ts';

/** What was typed before the editor was ready. */
interface Typed {
  typed: string;
  /** Whether it began with Select All, and so replaces the entire text. */
  selectsAll: boolean;
  /** False if the user has moved the focus elsewhere meanwhile. */
  hasFocus: boolean;
}

/**
 * Holds the focus in an invisible field between the request to edit and the editor's arrival, which waits for its code
 * and its value. Otherwise the first letters would run as shortcuts. A real field also handles pasting and input methods.
 */
export class TypeAhead {
  isWaiting = $state(false);
  /** The selection and the edits that the editor takes over from the viewer. */
  input: TextInput | null = null;
  #field: HTMLTextAreaElement | null = null;
  #previousFocus: Element | null = null;
  #selectsAll = false;

  /** Takes the focus synchronously. */
  start(label: string, input: TextInput | null = null): void {
    if (this.#field !== null) return;
    this.input = input;
    const field = document.createElement('textarea');
    field.className = 'sr-only';
    field.ariaLabel = label;
    field.tabIndex = -1;
    Object.assign(field.style, { position: 'fixed', top: '0' });
    field.addEventListener('keydown', (event) => this.#onkeydown(event));
    this.#field = field;
    this.#previousFocus = document.activeElement;
    this.#selectsAll = false;
    this.isWaiting = true;
    document.body.append(field);
    field.focus();
  }

  /** Ends the wait, and returns the input for the editor. */
  take(): Typed {
    const field = this.#field;
    const hasFocus = field !== null && document.activeElement === field;
    this.#field = null;
    this.input = null;
    this.isWaiting = false;
    field?.remove();
    return { typed: field?.value ?? '', selectsAll: this.#selectsAll, hasFocus };
  }

  /** Ends the wait because no editor will appear. */
  cancel(): void {
    if (this.take().hasFocus) this.#returnFocus();
  }

  #onkeydown(event: KeyboardEvent): void {
    if (isPressed(event, 'mod+a')) this.#selectsAll = true;
    if (event.key !== 'Escape' && event.key !== 'Tab') return;
    event.preventDefault();
    this.#returnFocus();
  }

  #returnFocus(): void {
    if (this.#previousFocus instanceof HTMLElement) this.#previousFocus.focus();
  }
}
