/**
 * The shortcut registry. Components register their shortcuts; the shell dispatches them and lists them on one sheet.
 */
import { isMacPlatform, type Keystroke, keystrokeOf, type PressedKey } from './keystroke.ts';

/** The limit on registered shortcuts, which catches a view that never disposes its own. */
export const MAX_SHORTCUTS = 200;

export interface Shortcut {
  /** "mod+k", "mod+/", "/", "n", "shift+?"; mod is Cmd on a Mac and Ctrl elsewhere. */
  keys: string;
  /** The action's name in the current language. */
  label: () => string;
  /** Heading on the sheet. */
  group: () => string;
  run: () => void;
  /** Whether the shortcut also works in a text field. By default only chords with mod do. */
  inFields?: boolean;
  /** Enables the shortcut conditionally. */
  when?: () => boolean;
}

interface Chord {
  key: string;
  mod: boolean;
  alt: boolean;
  shift: boolean;
}

export type KeyEvent = PressedKey &
  Pick<KeyboardEvent, 'target' | 'preventDefault' | 'defaultPrevented'>;

/** Safari sends this key code for the key that ends a composition, after `isComposing` has become false. */
const KEY_OF_INPUT_METHOD = 229;

/**
 * Stops key events during IME composition, so that Escape cancels the composition instead of closing a dialog. Register
 * it on the window in the capture phase.
 */
export function leaveToInputMethod(event: KeyboardEvent): void {
  if (event.isComposing || event.keyCode === KEY_OF_INPUT_METHOD) event.stopImmediatePropagation();
}

/** Returns whether the event is this shortcut. Handlers outside the registry use it instead of comparing `event.key`. */
export function isPressed(
  event: PressedKey,
  keys: string,
  isMac: boolean = isMacPlatform(),
): boolean {
  return matches(parseChord(keys), keystrokeOf(event, isMac));
}

/** Returns true for Delete, and on macOS also for ⌘⌫, because most of its keyboards have no Delete key. */
export function isDeleteKey(event: PressedKey, isMac: boolean = isMacPlatform()): boolean {
  if (isMac && isPressed(event, 'mod+backspace', isMac)) return true;
  return event.key === 'Delete' && !event.ctrlKey && !event.metaKey && !event.altKey;
}

export class Shortcuts {
  readonly #isMac: boolean;
  readonly #hasSingleKeys: () => boolean;
  readonly #list: { shortcut: Shortcut; chord: Chord }[] = [];

  /** Single-key shortcuts can be disabled, because speech input or a tremor triggers them by accident. */
  constructor(isMac: boolean, hasSingleKeys: () => boolean = () => true) {
    this.#isMac = isMac;
    this.#hasSingleKeys = hasSingleKeys;
  }

  /** Registers a shortcut, which overrides older ones with the same keys. Returns a function that removes it. */
  register(shortcut: Shortcut): () => void {
    if (this.#list.length >= MAX_SHORTCUTS) throw new Error('too many shortcuts');
    const entry = { shortcut, chord: parseChord(shortcut.keys) };
    this.#list.push(entry);
    return () => {
      const at = this.#list.indexOf(entry);
      if (at !== -1) this.#list.splice(at, 1);
    };
  }

  /** Returns the enabled shortcuts, oldest first. */
  list(): Shortcut[] {
    return this.#list
      .filter(({ chord }) => this.#isOn(chord))
      .map((entry) => entry.shortcut)
      .filter((s) => s.when?.() ?? true);
  }

  /** Runs the shortcut for these keys. Returns false if there is none. */
  run(keys: string): boolean {
    const shortcut = this.list().findLast((listed) => listed.keys === keys);
    shortcut?.run();
    return shortcut !== undefined;
  }

  /** Runs the event's shortcut if `among` accepts it. Returns whether a shortcut ran. */
  handle(event: KeyEvent, among?: (shortcut: Shortcut) => boolean): boolean {
    const shortcut = this.find(event, among);
    if (shortcut === undefined) {
      if (this.#isOptionChord(event)) event.preventDefault();
      return false;
    }
    event.preventDefault();
    shortcut.run();
    return true;
  }

  /** Returns the enabled shortcut that matches an event. */
  find(event: KeyEvent, among: (shortcut: Shortcut) => boolean = () => true): Shortcut | undefined {
    if (event.defaultPrevented) return undefined;
    const keystroke = keystrokeOf(event, this.#isMac);
    const inField = isTextField(event.target) && !isLetterOnClosedList(keystroke, event.target);
    for (let i = this.#list.length - 1; i >= 0; i--) {
      const entry = this.#list[i];
      if (entry === undefined || !this.#isOn(entry.chord)) continue;
      if (!matches(entry.chord, keystroke)) continue;
      const { shortcut, chord } = entry;
      if (inField && !(shortcut.inFields ?? chord.mod)) continue;
      if (!among(shortcut) || (shortcut.when !== undefined && !shortcut.when())) continue;
      return shortcut;
    }
    return undefined;
  }

  /** "Ctrl K" or "⌘K". */
  display(keys: string): string {
    return displayKeys(keys, this.#isMac);
  }

  #isOn({ key, mod, alt }: Chord): boolean {
    return mod || alt || key.length > 1 || key === ' ' || this.#hasSingleKeys();
  }

  /** Returns whether the event is a shortcut with Option, which would type a character where it does not apply. */
  #isOptionChord(event: KeyEvent): boolean {
    const keystroke = keystrokeOf(event, this.#isMac);
    return (
      this.#isMac && keystroke.alt && this.#list.some(({ chord }) => matches(chord, keystroke))
    );
  }
}

function matches(chord: Chord, { key, mod, otherMod, alt, shift }: Keystroke): boolean {
  if (key !== chord.key || mod !== chord.mod || otherMod || alt !== chord.alt) return false;
  return shift === undefined || shift === chord.shift;
}

export function displayKeys(keys: string, isMac: boolean): string {
  const chord = parseChord(keys);
  const key = capitalized(chord.key);
  const parts = [
    chord.mod ? (isMac ? '⌘' : 'Ctrl') : '',
    chord.alt ? (isMac ? '⌥' : 'Alt') : '',
    chord.shift ? (isMac ? '⇧' : 'Shift') : '',
    key,
  ];
  return parts.filter((part) => part !== '').join(isMac ? '' : ' ');
}

/** Returns whether a shortcut, as it is displayed, types a character while a text has the focus. */
export function typesCharacter(shown: string): boolean {
  return /^(Shift |⇧)?(.|Space)$/u.test(shown);
}

function parseChord(keys: string): Chord {
  const parts = keys.toLowerCase().split('+');
  const key = parts.pop() ?? '';
  return {
    key: key === 'space' ? ' ' : key,
    mod: parts.includes('mod'),
    alt: parts.includes('alt'),
    shift: parts.includes('shift'),
  };
}

function capitalized(key: string): string {
  if (key === 'escape') return 'Esc';
  if (key === ' ') return 'Space';
  return key.charAt(0).toUpperCase() + key.slice(1);
}

/** A letter on a closed select counts as a shortcut. Otherwise it would silently change the selection. */
function isLetterOnClosedList({ key }: Keystroke, target: EventTarget | null): boolean {
  if (typeof HTMLSelectElement === 'undefined' || !(target instanceof HTMLSelectElement))
    return false;
  return /^[a-z]$/.test(key) && CSS.supports('selector(:open)') && !target.matches(':open');
}

/** Returns whether a text field has the focus, also inside the editor's shadow root, which hides it from key events. */
export function isTyping(): boolean {
  const { activeElement } = document;
  return isTextField(activeElement?.shadowRoot?.activeElement ?? activeElement);
}

export function isTextField(target: EventTarget | null): boolean {
  if (typeof HTMLElement === 'undefined' || !(target instanceof HTMLElement)) return false;
  if (target.isContentEditable || target instanceof HTMLTextAreaElement) return true;
  if (target instanceof HTMLSelectElement) return true;
  return target instanceof HTMLInputElement && !/^(checkbox|radio|button)$/.test(target.type);
}
