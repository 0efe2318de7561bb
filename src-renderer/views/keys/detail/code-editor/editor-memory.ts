/** The position that an editor leaves behind, and where the next editor of that value starts. */
import { EditorSelection, type StateEffect } from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import type { TextMatch } from '#contract/keys/search.ts';
import type { Language, Notation } from './languages.ts';
import { offsetOf, type TextPlace } from './text-place.ts';

/** The text that the user is looking at: the caret if it is in sight, and otherwise the top line. */
export interface Reading {
  language: Language;
  place: TextPlace;
  isCaret: boolean;
  /** The distance from the top of the editor. */
  topPx: number;
}

/** What an editor leaves for the next editor of the same value. Only the editor reads its content. */
export interface EditorMemory {
  /** The search match that has been shown, so that a return to the value keeps the user's position. */
  match?: TextMatch;
  left?:
    | {
        /** Identifies the text to which the selection and the scroll position refer, without retaining it. */
        textHash: number;
        selection: EditorSelection;
        scroll: StateEffect<unknown> | undefined;
        reading: Reading;
        /** Set in a viewer's memory by the editor that had replaced it. */
        isFromEditor?: true;
        /** The serialised text and undo history. A viewer leaves none, so that it retains no value. */
        undo: { notation: Notation; state: unknown } | null;
      }
    | undefined;
}

interface Position {
  selection: EditorSelection;
  scroll: StateEffect<unknown> | undefined;
}

/** Returns where an editor of `text` starts. Offsets into another text are void, so only the place that was being read remains. */
export function positionIn(text: string, language: Language, left: EditorMemory['left']): Position {
  if (left?.textHash === hashOf(text)) return left;
  if (left?.reading.language !== language)
    return { selection: EditorSelection.single(0), scroll: undefined };
  const { place, topPx } = left.reading;
  const at = offsetOf(text, language, place);
  const scroll = EditorView.scrollIntoView(at, { y: 'start', yMargin: topPx });
  return { selection: EditorSelection.single(at), scroll };
}

export function hashOf(text: string): number {
  let hash = text.length;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) | 0;
  return hash;
}
