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
  foldedRanges,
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
  Prec,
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
import type { ViewerLine } from '../field-search.ts';
import type { Issue } from '../issue.ts';
import { invisibleCharacters } from './code-invisibles.ts';
import { codeTheme } from './code-theme.ts';
import { colouredYaml } from './code-yaml.ts';
import { type EditorMemory, hashOf, positionIn, type Reading } from './editor-memory.ts';
import { findStatus } from './find-status.ts';
import type { Language, Notation } from './languages.ts';
import { changedLines, type Mark, marks, setBaseline, setMarksEffect } from './line-highlights.ts';
import { locateMatch } from './locate-match.ts';
import { byApp, changedLinesOf, replaceText } from './replace-text.ts';
import { acquireView, releaseView } from './shared-view.ts';
import type { Edit, TextInput } from './text-edits.ts';
import { placeOf } from './text-place.ts';
import { typedText } from './typed-text.ts';
import { editsOf, inputOf, type TypingListener, ViewerInput } from './viewer-input.ts';

export type { Edit, EditorMemory, Mark };

export interface EditorSettings {
  language: Language;
  /** A change clears the undo history, whose texts would now mean other bytes. */
  notation: Notation;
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

export interface EditorEvents {
  /** Called after a user edit with the new text and the changes, in order, as offsets into the previous text. */
  onedit: (text: string, edits: readonly Edit[]) => void;
  onescape: () => void;
  /** Receives the input of a viewer, instead of `onedit`. */
  typing?: TypingListener | undefined;
}

export interface EditorStart {
  left?: EditorMemory['left'];
  /** The input that has led to the text. The editor takes its selection, and can undo its edits. */
  input?: TextInput | null | undefined;
}

const KEPT_FIELDS = { history: historyField };
/** A transaction parses all of its text at once, whereas a new editor parses only the start. */
const MAX_REPLACED_CHARS = 32 * 1024;

export class CodeEditorView {
  readonly #view: EditorView;
  readonly #settings = new Compartment();
  readonly #history = new Compartment();
  readonly #viewerInput: ViewerInput | undefined;
  readonly #parent: ShadowRoot;
  readonly #events: EditorEvents;
  #hasMarks = false;
  /** Whether the text or Find has had the focus. */
  #wasEntered = false;
  #current: EditorSettings;
  /** Recorded while scrolling, because the position is lost once the editor has left the document. */
  #scroll: StateEffect<unknown> | undefined;
  #sight = { topPx: 0, heightPx: Number.POSITIVE_INFINITY };

  constructor(
    parent: ShadowRoot,
    text: string,
    settings: EditorSettings,
    events: EditorEvents,
    { left, input }: EditorStart = {},
  ) {
    this.#parent = parent;
    this.#events = events;
    this.#current = settings;
    this.#viewerInput = events.typing && new ViewerInput(events.typing);
    const observing = EditorView.domEventObservers({
      focus: () => {
        this.#wasEntered = true;
      },
      scroll: (_, view) => {
        this.#scroll = view.scrollSnapshot();
        this.#sight = { topPx: view.scrollDOM.scrollTop, heightPx: view.scrollDOM.clientHeight };
      },
    });
    const following = EditorView.updateListener.of(({ docChanged, changes }) => {
      if (docChanged) this.#scroll = this.#scroll?.map(changes);
    });
    // This listener does nothing else and runs first, so that no error in another one can lose an edit.
    const recording = EditorView.updateListener.of(({ view, changes, transactions }) => {
      if (!transactions.some((one) => one.docChanged && !one.annotation(byApp))) return;
      if (this.#viewerInput) this.#viewerInput.record(view, changes);
      else events.onedit(view.state.doc.toString(), editsOf(changes));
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
      Prec.highest(recording),
      this.#viewerInput?.extension ?? [],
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
      following,
      observing,
      typedText(settings.readOnly),
      this.#settings.of(extensionsOf(settings)),
    ];
    let state: EditorState;
    if (left?.undo?.notation === settings.notation) {
      state = EditorState.fromJSON(left.undo.state, { extensions }, KEPT_FIELDS);
      this.#scroll = left.scroll;
    } else {
      // CodeMirror counts a CRLF as one character.
      const { selection, scroll } = positionIn(
        text.replaceAll('\r\n', '\n'),
        settings.language,
        left,
      );
      state = input
        ? stateAfter(input, extensions)
        : EditorState.create({ doc: text, selection, extensions });
      this.#scroll = scroll;
    }
    this.#view = acquireView(parent, state);
    // What has just been typed must be in sight.
    if (input && (!this.#scroll || (input.edits.length > 0 && !left?.reading.isCaret)))
      this.#scroll = EditorView.scrollIntoView(input.selection.head, { y: 'center' });
    if (this.#scroll) this.#view.dispatch({ effects: this.#scroll });
    // A merge may have changed the text since the previous editor was closed.
    if (left?.undo || input) this.setText(text);
    if (settings.baseline !== null)
      this.#view.dispatch({ effects: setBaseline.of(settings.baseline) });
    this.#view.setTabFocusMode(settings.tabLeaves);
  }

  /**
   * Shows another value in a viewer, and returns the viewer that now has it. One that the user has not touched holds only
   * its text, and replacing that keeps CodeMirror's measurements, which saves several layouts. Any other is disposed.
   */
  showOther(text: string, settings: EditorSettings, left: EditorMemory['left']): CodeEditorView {
    const view = this.#view;
    const isTouched =
      this.#wasEntered || this.#scroll !== undefined || foldedRanges(view.state).size > 0;
    if (isTouched || left?.scroll !== undefined || text.length > MAX_REPLACED_CHARS) {
      const hadFocus = this.#parent.activeElement !== null;
      this.dispose();
      const next = new CodeEditorView(this.#parent, text, settings, this.#events, { left });
      if (hadFocus) next.focus();
      return next;
    }
    const insert = view.state.toText(text);
    const { selection } = positionIn(insert.toString(), settings.language, left);
    const changes = changedLinesOf(view.state.doc, insert);
    view.dispatch({ changes, selection, annotations: byApp.of(true) });
    this.configure(settings);
    return this;
  }

  /** Replaces only the parts that differ, and does not report that as an edit. */
  setText(text: string): void {
    replaceText(this.#view, text);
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
    this.#wasEntered = true;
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

  /** Returns the text and the selection. */
  read(): TextInput {
    return inputOf(this.#view.state);
  }

  /** Returns the line in which the selection starts, or null if the text is not JSON. */
  readJsonLine(): ViewerLine | null {
    const { doc, selection } = this.#view.state;
    const { from, to } = doc.lineAt(selection.main.from);
    return this.#current.language === 'json' ? { text: doc.toString(), from, to } : null;
  }

  /** Ends the typing in a viewer, if an input method has kept it going. */
  endTyping(): void {
    this.#viewerInput?.end(this.#view);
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
    return { language, place, isCaret: isInSight, topPx: Math.max(0, line.top - topPx) };
  }

  focus(): void {
    this.#view.focus();
  }

  dispose(): void {
    this.#viewerInput?.dispose();
    releaseView(this.#view);
  }
}

function stateAfter({ text, edits, selection }: TextInput, extensions: Extension): EditorState {
  const { from = 0, to = 0 } = edits[0] ?? {};
  const before = EditorState.create({
    doc: text,
    selection: { anchor: from, head: to },
    extensions,
  });
  return before.update({ changes: edits, selection, userEvent: 'input.type', filter: false }).state;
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
