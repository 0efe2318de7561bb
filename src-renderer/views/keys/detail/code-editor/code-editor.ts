/**
 * The CodeMirror editor for values. It is loaded lazily to keep it out of the first paint. It lives in a shadow root
 * because the content security policy forbids inline style elements, and inside a shadow root CodeMirror uses
 * constructed style sheets instead.
 */
import {
  defaultKeymap,
  history,
  historyField,
  historyKeymap,
  indentWithTab,
  toggleTabFocusMode,
} from '@codemirror/commands';
import { json } from '@codemirror/lang-json';
import { xml } from '@codemirror/lang-xml';
import {
  bracketMatching,
  codeFolding,
  foldGutter,
  foldKeymap,
  indentOnInput,
  indentUnit,
} from '@codemirror/language';
import { diagnosticCount, linter, setDiagnostics } from '@codemirror/lint';
import {
  highlightSelectionMatches,
  openSearchPanel,
  search,
  searchKeymap,
} from '@codemirror/search';
import {
  Compartment,
  EditorSelection,
  EditorState,
  type Extension,
  type StateEffect,
} from '@codemirror/state';
import {
  drawSelection,
  EditorView,
  highlightActiveLine,
  keymap,
  lineNumbers,
} from '@codemirror/view';
import type { TextMatch } from '#contract/keys/search.ts';
import { isPressed } from '#lib/keyboard.ts';
import type { Issue } from '../issue.ts';
import { invisibleCharacters } from './code-invisibles.ts';
import { codeTheme } from './code-theme.ts';
import { colouredYaml } from './code-yaml.ts';
import { findStatus } from './find-status.ts';
import type { Language } from './languages.ts';
import { changedLines, type Mark, marks, setBaseline, setMarksEffect } from './line-highlights.ts';
import { locateMatch } from './locate-match.ts';
import { replaceText } from './replace-text.ts';
import { acquireView, releaseView } from './shared-view.ts';
import type { Edit } from './text-edits.ts';
import { offsetOf, placeOf, type TextPlace } from './text-place.ts';

export type { Edit, Mark };

export interface EditorSettings {
  language: Language;
  /** How the text represents bytes. A change clears the undo history, whose texts would now mean other bytes. */
  notation: 'text' | 'hex' | 'base64';
  readOnly: boolean;
  wrap: boolean;
  /** Accessible name. */
  label: string;
  testid: string;
  /** Translations for CodeMirror's own UI, keyed by the English phrase. */
  phrases: Readonly<Record<string, string>>;
  /** Lines that differ from this text are highlighted. Null disables the highlighting. */
  baseline: string | null;
  /** Makes Tab move to the next control instead of indenting. */
  tabLeaves: boolean;
}

/** The text that the user is looking at: the caret if it is in sight, and otherwise the top line. */
interface Reading {
  language: Language;
  place: TextPlace;
  /** The distance from the top of the editor. */
  topPx: number;
}

/** What an editor leaves for the next editor of the same value. Only the editor reads its content. */
export interface EditorMemory {
  /** The search match that has been shown, so that a return to the value keeps the user's position. */
  match?: TextMatch;
  left?:
    | {
        /** Identifies the text to which the selection refers, without retaining it. */
        textHash: number;
        selection: EditorSelection;
        scroll: StateEffect<unknown> | undefined;
        reading: Reading;
        /** Set in a viewer's memory by the editor that had replaced it. */
        isFromEditor?: true;
        /** The serialised text and undo history. A viewer leaves none, so that it retains no value. */
        undo: { notation: EditorSettings['notation']; state: unknown } | null;
      }
    | undefined;
}

export interface EditorEvents {
  /** Called after a user edit with the new text and the changes, in order, as offsets into the previous text. */
  onedit: (text: string, edits: readonly Edit[]) => void;
  onescape: () => void;
}

const KEPT_FIELDS = { history: historyField };

export class CodeEditorView {
  readonly #view: EditorView;
  readonly #settings = new Compartment();
  readonly #history = new Compartment();
  #isOurs = false;
  #hasMarks = false;
  #current: EditorSettings;
  /** Recorded while scrolling, because the position is lost once the editor has left the document. */
  #scroll: StateEffect<unknown> | undefined;
  #sight = { topPx: 0, heightPx: Number.POSITIVE_INFINITY };

  constructor(
    parent: ShadowRoot,
    text: string,
    settings: EditorSettings,
    events: EditorEvents,
    { left }: EditorMemory = {},
  ) {
    this.#current = settings;
    this.#scroll = left?.scroll;
    const scrolling = EditorView.domEventObservers({
      scroll: (_, view) => {
        this.#scroll = view.scrollSnapshot();
        this.#sight = { topPx: view.scrollDOM.scrollTop, heightPx: view.scrollDOM.clientHeight };
      },
    });
    const listener = EditorView.updateListener.of((update) => {
      if (update.docChanged) this.#scroll = this.#scroll?.map(update.changes);
      if (!update.docChanged || this.#isOurs) return;
      const edits: Edit[] = [];
      update.changes.iterChanges((from, to, _fromB, _toB, insert) =>
        edits.push({ from, to, insert: insert.toString() }),
      );
      events.onedit(update.state.doc.toString(), edits);
    });
    const keys = keymap.of([
      // The search keymap comes first, so Esc closes the search panel before it leaves the editor.
      ...searchKeymap,
      { key: 'Escape', run: () => escaped(events) },
      ...historyKeymap,
      ...foldKeymap,
      indentWithTab,
      ...defaultKeymap,
    ]);
    // A keymap treats every key with Option as a typed character.
    const optionKeys = EditorView.domEventHandlers({
      keydown: (event, view) => isPressed(event, 'shift+alt+m') && toggleTabFocusMode(view),
    });
    const extensions = [
      optionKeys,
      keys,
      this.#history.of(historyOf(settings)),
      lineNumbers(),
      codeFolding(),
      drawSelection(),
      indentOnInput(),
      indentUnit.of('  '),
      bracketMatching(),
      highlightSelectionMatches({ minSelectionLength: 2 }),
      search({ top: true }),
      findStatus,
      linter(null),
      codeTheme,
      invisibleCharacters,
      changedLines,
      marks,
      listener,
      scrolling,
      typedOver,
      this.#settings.of(extensionsOf(settings)),
    ];
    // CodeMirror counts a CRLF as one character.
    const selection = selectionIn(text.replaceAll('\r\n', '\n'), left);
    const state =
      left?.undo?.notation === settings.notation
        ? EditorState.fromJSON(left.undo.state, { extensions }, KEPT_FIELDS)
        : EditorState.create({ doc: text, selection, extensions });
    this.#view = acquireView(parent, state);
    if (left?.scroll) this.#view.dispatch({ effects: left.scroll });
    // A merge may have changed the text since the previous editor was closed.
    if (left?.undo) this.setText(text);
    if (settings.baseline !== null)
      this.#view.dispatch({ effects: setBaseline.of(settings.baseline) });
    this.#view.setTabFocusMode(settings.tabLeaves);
  }

  /** Replaces only the parts that differ, and does not report that as an edit. */
  setText(text: string): void {
    this.#isOurs = true;
    replaceText(this.#view, text);
    this.#isOurs = false;
  }

  /** Does nothing for equal settings. New `phrases` make CodeMirror rebuild its view, which moves the text and resets Find. */
  configure(settings: EditorSettings): void {
    const before = this.#current;
    const names = Object.keys(settings) as (keyof EditorSettings)[];
    if (names.every((name) => before[name] === settings[name])) return;
    this.#current = settings;
    const effects: StateEffect<unknown>[] = [this.#settings.reconfigure(extensionsOf(settings))];
    if (before.baseline !== settings.baseline) effects.push(setBaseline.of(settings.baseline));
    if (before.notation !== settings.notation) {
      this.#view.dispatch({ effects: this.#history.reconfigure([]) });
      effects.push(this.#history.reconfigure(historyOf(settings)));
    }
    this.#view.dispatch({ effects });
  }

  setIssue(issue: Issue | null): void {
    if (issue === null && diagnosticCount(this.#view.state) === 0) return;
    const { doc } = this.#view.state;
    const at = Math.min(issue?.at ?? 0, doc.length);
    const line = doc.lineAt(at);
    const diagnostics =
      issue === null
        ? []
        : [
            {
              from: at,
              to: Math.max(at, line.to),
              severity: 'error' as const,
              message: issue.message,
            },
          ];
    this.#view.dispatch(setDiagnostics(this.#view.state, diagnostics));
  }

  setMarks(list: readonly Mark[]): void {
    // Every transaction forces a layout.
    if (list.length === 0 && !this.#hasMarks) return;
    this.#hasMarks = list.length > 0;
    this.#view.dispatch({ effects: setMarksEffect.of(list) });
  }

  /** Scrolls an offset into view. */
  reveal(at: number): void {
    const place = Math.min(at, this.#view.state.doc.length);
    this.#view.dispatch({ effects: EditorView.scrollIntoView(place, { y: 'center' }) });
  }

  /** Selects a search's match, if the text has it, and scrolls to it. */
  showMatch(match: TextMatch): void {
    const found = locateMatch(this.#view.state.doc.toString(), match);
    if (found === null) return;
    const selection = EditorSelection.range(found.from, found.to);
    const effects = EditorView.scrollIntoView(selection, { y: 'center' });
    this.#view.dispatch({ selection, effects });
  }

  /** Opens Find, and moves the focus to its field. */
  find(): void {
    openSearchPanel(this.#view);
  }

  /** Keeps a visible cursor in view when the editor shrinks from `previousPx` while the user is typing. */
  keepCursorInSight(previousPx: number): void {
    const view = this.#view;
    if (!view.hasFocus || view.state.readOnly) return;
    const { top, bottom } = view.lineBlockAt(view.state.selection.main.head);
    const { scrollTop } = view.scrollDOM;
    if (bottom > scrollTop && top < scrollTop + previousPx) view.dispatch({ scrollIntoView: true });
  }

  selectAll(): void {
    this.#view.dispatch({ selection: { anchor: 0, head: this.#view.state.doc.length } });
  }

  /** Replaces the selection, as typing does. */
  type(text: string): void {
    const { state } = this.#view;
    this.#view.dispatch(state.replaceSelection(text), { userEvent: 'input.type' });
  }

  /** Returns what the next editor of this value needs to continue here. */
  captureState(): EditorMemory['left'] {
    const { state } = this.#view;
    const { readOnly, notation } = this.#current;
    const undo = readOnly ? null : { notation, state: state.toJSON(KEPT_FIELDS) };
    const text = state.doc.toString();
    const reading = this.#findReading(text);
    return {
      textHash: hashOf(text),
      selection: state.selection,
      scroll: this.#scroll,
      reading,
      undo,
    };
  }

  #findReading(text: string): Reading {
    const view = this.#view;
    const { language } = this.#current;
    const topPx = this.#sight.topPx - view.documentPadding.top;
    const { head } = view.state.selection.main;
    const caret = view.lineBlockAt(head);
    const isInSight = caret.bottom > topPx && caret.top < topPx + this.#sight.heightPx;
    const line = isInSight ? caret : view.lineBlockAtHeight(topPx + view.defaultLineHeight);
    const place = placeOf(text, language, isInSight ? head : line.from);
    return { language, place, topPx: Math.max(0, line.top - topPx) };
  }

  focus(): void {
    this.#view.focus();
  }

  dispose(): void {
    releaseView(this.#view);
  }
}

/** Returns where an editor starts that replaces a viewer, or the reverse: at the text that was being read. */
export function continueFrom(
  { left }: EditorMemory,
  shown: string,
  language: Language,
): EditorMemory {
  const text = shown.replaceAll('\r\n', '\n');
  if (left?.reading.language !== language) return {};
  const { place, topPx } = left.reading;
  const at = offsetOf(text, language, place);
  const isSameText = left.textHash === hashOf(text);
  const scroll = isSameText
    ? left.scroll
    : EditorView.scrollIntoView(at, { y: 'start', yMargin: topPx });
  return { left: { ...left, selection: EditorSelection.single(at), scroll } };
}

/** Returns the previous selection. If the text has changed, that would select other characters, so only a caret remains. */
function selectionIn(text: string, left: EditorMemory['left']): EditorSelection {
  const { anchor = 0, head = 0 } = left?.selection.main ?? {};
  if (left !== undefined && left.textHash === hashOf(text))
    return EditorSelection.single(anchor, head);
  return EditorSelection.single(Math.min(head, text.length));
}

function hashOf(text: string): number {
  let hash = text.length;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) | 0;
  return hash;
}

/** A viewer has no history, because CodeMirror's Ctrl+U undoes changes even in a read-only editor. */
function historyOf({ readOnly }: EditorSettings): Extension {
  return readOnly ? [] : history();
}

function extensionsOf(settings: EditorSettings): Extension[] {
  const { language, readOnly, wrap, label, testid, phrases } = settings;
  return [
    languageOf(language),
    // Plain text has nothing to fold, so its gutter would be an empty stripe.
    language === 'text' ? [] : foldGutter({ markerDOM: foldMarker }),
    EditorState.readOnly.of(readOnly),
    readOnly ? [] : highlightActiveLine(),
    wrap ? EditorView.lineWrapping : [],
    EditorState.phrases.of(phrases),
    EditorState.tabSize.of(2),
    EditorView.contentAttributes.of({
      'aria-label': label,
      'data-testid': testid,
      // Accessibility checkers do not count an editable element as the keyboard access to its scroller.
      tabindex: '0',
      ...(readOnly ? { 'aria-readonly': 'true' } : {}),
    }),
  ];
}

function languageOf(language: Language): Extension {
  if (language === 'json') return json();
  if (language === 'yaml') return colouredYaml;
  return language === 'xml' ? xml() : [];
}

function foldMarker(open: boolean): HTMLElement {
  const marker = document.createElement('span');
  marker.className = open ? 'fold open' : 'fold';
  return marker;
}

function escaped(events: EditorEvents): boolean {
  events.onescape();
  return true;
}

/**
 * Handles typing over a selection. The browser's default would copy the selection's styling as inline styles, which
 * violates the content security policy.
 */
const typedOver = EditorView.domEventHandlers({
  beforeinput(event, view) {
    const { state } = view;
    // CodeMirror would let the browser edit a read-only text, and restore it afterwards.
    if (state.readOnly) return true;
    const isTyped = event.inputType === 'insertText' && !event.isComposing && event.data !== null;
    if (!isTyped) return false;
    const { from, to } = selectedNow(view);
    if (from === to) return false;
    event.preventDefault();
    const insert = state.toText(event.data ?? '');
    view.dispatch({
      changes: { from, to, insert },
      selection: { anchor: from + insert.length },
      userEvent: 'input.type',
      scrollIntoView: true,
    });
    return true;
  },
});

/**
 * Returns the range that typing will replace. CodeMirror learns late about selections made by an input method or a
 * screen reader, so its own selection can be stale.
 */
function selectedNow(view: EditorView): { from: number; to: number } {
  const { contentDOM, root } = view;
  // Only Chromium has a selection per shadow root. Other browsers use the document's selection.
  const { getSelection } = root as { getSelection?: () => Selection | null };
  const selection = getSelection?.call(root) ?? document.getSelection();
  const { anchorNode, anchorOffset = 0, focusNode, focusOffset = 0 } = selection ?? {};
  if (!anchorNode || !focusNode) return view.state.selection.main;
  if (!contentDOM.contains(anchorNode) || !contentDOM.contains(focusNode)) {
    return view.state.selection.main;
  }
  const anchor = view.posAtDOM(anchorNode, anchorOffset);
  const head = view.posAtDOM(focusNode, focusOffset);
  return { from: Math.min(anchor, head), to: Math.max(anchor, head) };
}
