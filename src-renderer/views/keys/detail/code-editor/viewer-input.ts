/**
 * Lets the user type in a read-only viewer. The viewer is unlocked just before CodeMirror handles an input, so that the
 * input has the same effect as in an editor, and its listener then replaces the viewer with one.
 */
import {
  type ChangeSet,
  Compartment,
  EditorState,
  type Extension,
  Prec,
  type SelectionRange,
} from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import { byApp } from './replace-text.ts';
import type { Edit, TextInput } from './text-edits.ts';

export interface TypingListener {
  /** Is called before an input. Returns false to refuse it. */
  start(input: TextInput): boolean;
  /** Is called with all changes since `start`. Returns false if they cannot be applied. */
  change(input: TextInput): boolean;
  end(hasFocus: boolean): void;
}

interface Typing {
  before: EditorState;
  changes: ChangeSet;
  isRefused: boolean;
}

const UNLOCKED = Prec.highest(EditorState.readOnly.of(false));

export class ViewerInput {
  readonly extension: Extension;
  readonly #listener: TypingListener;
  readonly #lock = new Compartment();
  #typing: Typing | null = null;

  constructor(listener: TypingListener) {
    this.#listener = listener;
    const allowOnce = (view: EditorView): void => {
      this.#unlock(view);
      queueMicrotask(() => this.end(view));
    };
    // Observers run before CodeMirror's handlers of the same event.
    const observers = EditorView.domEventObservers({
      keydown: (event, view) => {
        if (isEditingKey(event)) allowOnce(view);
        else if (event.key !== 'Shift') queueMicrotask(() => this.end(view));
      },
      beforeinput: (event, view) => {
        if (event.inputType === 'insertText' && !event.isComposing) allowOnce(view);
      },
      paste: (_, view) => allowOnce(view),
      cut: (_, view) => allowOnce(view),
      // Moving the focus cancels a composition, and the next one can begin with the key that ends this one. So the
      // viewer stays until it loses the focus, or gets a key that the input method does not take.
      compositionstart: (_, view) => this.#unlock(view),
    });
    this.extension = [this.#lock.of([]), Prec.highest(observers)];
  }

  /** Reports a change that the user has made. */
  record(view: EditorView, changes: ChangeSet): void {
    const typing = this.#typing;
    if (typing === null) return;
    typing.changes = typing.changes.compose(changes);
    const input = inputOf(typing.before, typing.changes, view.state.selection.main);
    typing.isRefused = !this.#listener.change(input);
  }

  /** Locks the viewer again, and undoes an input that was refused. */
  end(view: EditorView): void {
    const typing = this.#typing;
    if (typing === null) return;
    const { before, changes, isRefused } = typing;
    const undo = isRefused && { changes: changes.invert(before.doc), selection: before.selection };
    view.dispatch({ ...undo, effects: this.#lock.reconfigure([]), annotations: byApp.of(true) });
    this.dispose(view.root.activeElement === view.contentDOM);
  }

  dispose(hasFocus = false): void {
    if (this.#typing === null) return;
    this.#typing = null;
    this.#listener.end(hasFocus);
  }

  #unlock(view: EditorView): void {
    const before = view.state;
    if (this.#typing !== null || !this.#listener.start(inputOf(before))) return;
    this.#typing = { before, changes: before.changes(), isRefused: false };
    view.dispatch({ effects: this.#lock.reconfigure(UNLOCKED) });
  }
}

/** Returns whether CodeMirror edits on this key itself, instead of waiting for the browser's input event. */
function isEditingKey({ key, ctrlKey, metaKey, altKey }: KeyboardEvent): boolean {
  if (key === 'Enter') return !ctrlKey && !metaKey && !altKey;
  return key === 'Backspace' || key === 'Delete';
}

export function editsOf(changes: ChangeSet): Edit[] {
  const edits: Edit[] = [];
  changes.iterChanges((from, to, _fromB, _toB, insert) =>
    edits.push({ from, to, insert: insert.toString() }),
  );
  return edits;
}

export function inputOf(
  before: EditorState,
  changes: ChangeSet = before.changes(),
  { anchor, head }: SelectionRange = before.selection.main,
): TextInput {
  return { text: before.doc.toString(), edits: editsOf(changes), selection: { anchor, head } };
}
