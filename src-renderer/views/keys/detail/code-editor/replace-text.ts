import {
  foldable,
  foldEffect,
  foldedRanges,
  forceParsing,
  unfoldEffect,
} from '@codemirror/language';
import {
  Annotation,
  type ChangeSet,
  type ChangeSpec,
  type EditorState,
  type StateEffect,
  type Text,
} from '@codemirror/state';
import type { EditorView } from '@codemirror/view';
import { editsBetween } from './text-edits.ts';

/** CodeMirror's own tolerance for the end of the scroll range. */
const END_PX = 4;
/** Without a syntax tree after this time, a fold keeps only its former lines. */
const PARSE_MS = 500;

/** Marks a change that the user did not make, and that is therefore not reported as an edit. */
export const byApp = Annotation.define<true>();

/** Changes an editor's text, and keeps its top line, selection, folds and undo history. */
export function replaceText(view: EditorView, text: string): void {
  const before = view.state;
  const shown = before.doc.toString();
  if (shown === text) return;
  // CodeMirror stores every line break as one character.
  const changes = before.changes(editsBetween(shown, before.toText(text).toString()));
  // CodeMirror keeps the top line, except at the end of the text, where it would follow appended lines.
  const { scrollTop, scrollHeight, clientHeight } = view.scrollDOM;
  const isAtEnd = scrollTop > 0 && scrollTop >= scrollHeight - clientHeight - END_PX;
  const scroll = isAtEnd ? view.scrollSnapshot().map(changes) : null;
  view.dispatch({ changes, effects: scroll ?? [], annotations: byApp.of(true) });
  const effects = refold(before, changes, view);
  if (effects.length > 0) view.dispatch({ effects });
}

/**
 * Compares two texts line by line, without aligning them. The values of neighbouring keys often share most lines, which
 * then keep their layout.
 */
export function changedLinesOf(before: Text, after: Text): ChangeSpec[] {
  const changes: ChangeSpec[] = [];
  const lastShared = Math.min(before.lines, after.lines);
  for (let number = 1; number < lastShared; number++) {
    const [{ from, to, text }, { text: insert }] = [before.line(number), after.line(number)];
    if (text !== insert) changes.push({ from, to, insert });
  }
  const insert = after.slice(after.line(lastShared).from);
  return [...changes, { from: before.line(lastShared).from, to: before.length, insert }];
}

/** Extends each fold to the lines that were inserted at its edges, which CodeMirror leaves outside. */
function refold(before: EditorState, changes: ChangeSet, view: EditorView): StateEffect<unknown>[] {
  const effects: StateEffect<unknown>[] = [];
  const deadlineMs = Date.now() + PARSE_MS;
  foldedRanges(before).between(0, before.doc.length, (from, to) => {
    const mapped = { from: changes.mapPos(from, 1), to: changes.mapPos(to, -1) };
    const isEdgeChanged = changes.touchesRange(from) || changes.touchesRange(to);
    if (mapped.from >= mapped.to || !isEdgeChanged) return;
    forceParsing(view, view.state.doc.length, Math.max(0, deadlineMs - Date.now()));
    const after = view.state;
    const heading = after.doc.lineAt(changes.mapPos(from, -1));
    const block = foldable(after, heading.from, heading.to);
    if (block === null || (block.from === mapped.from && block.to === mapped.to)) return;
    effects.push(unfoldEffect.of(mapped), foldEffect.of(block));
  });
  return effects;
}
