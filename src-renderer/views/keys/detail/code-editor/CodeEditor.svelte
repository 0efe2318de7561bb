<script lang="ts">
import { onMount, untrack } from 'svelte';
import { APP_SHORTCUTS } from '#contract/app/shared.ts';
import type { TextMatch } from '#contract/keys/search.ts';
import { useShortcuts } from '#lib/commands.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { keystrokeOf, usesAltGr } from '#lib/keystroke.ts';
import { keysMessages } from '../../messages.ts';
import type { ViewerTyping } from '../drafts/viewer-typing.svelte.ts';
import type { Issue } from '../issue.ts';
import { keyDetailMessages } from '../messages.ts';
import type {
  CodeEditorView,
  Edit,
  EditorEvents,
  EditorMemory,
  EditorSettings,
  Mark,
} from './code-editor.ts';
import { editorPhrases } from './editor-phrases.ts';
import type { Language } from './languages.ts';
import { type EditorModule, loadEditor } from './load-editor.ts';
import type { TypeAhead } from './type-ahead.svelte.ts';

interface Props {
  /** What a viewer's text belongs to. Another subject inherits nothing but the focus. */
  subject?: string;
  text: string;
  language: Language;
  notation?: EditorSettings['notation'];
  label: string;
  testid: string;
  readOnly?: boolean;
  wrap?: boolean;
  /** Lines that differ from this text are highlighted. */
  baseline?: string | null;
  issue?: Issue | null;
  marks?: readonly Mark[];
  /** The offset that is scrolled into view when the editor opens. */
  startAt?: number | undefined;
  /** Makes Tab move the focus instead of indenting, for an editor in the middle of a tab sequence. */
  tabLeaves?: boolean;
  /** Keeps the undo history, selection and scroll position for the next editor of this value. */
  memory?: EditorMemory | undefined;
  /** The memory of the viewer that this editor replaces. Each of the two continues at the other's position. */
  viewerMemory?: EditorMemory | undefined;
  /** A search's match, which is selected once. */
  match?: TextMatch | null | undefined;
  /** While it is waiting, the editor takes its text and the focus as soon as it has loaded. */
  typeAhead?: TypeAhead | undefined;
  /** Selects the text at that moment, so that typing replaces it, unless the viewer had a selection or an input. */
  autoselect?: boolean;
  /** Turns an input into an edit, if this is a viewer. */
  typing?: ViewerTyping | undefined;
  onedit?: (text: string, edits: readonly Edit[]) => void;
  onescape?: (() => void) | undefined;
}

const {
  subject = '',
  text,
  language,
  notation = 'text',
  label,
  testid,
  readOnly = false,
  wrap = true,
  baseline = null,
  issue = null,
  marks = [],
  startAt,
  tabLeaves = false,
  memory,
  viewerMemory,
  match = null,
  typeAhead,
  autoselect = false,
  typing,
  onedit,
  onescape,
}: Props = $props();
const app = useApp();
const w = useMessages(keyDetailMessages);
const viewMessages = useMessages(keysMessages);

let host: HTMLDivElement | undefined = $state();
let view = $state.raw<CodeEditorView | null>(null);
let failed = $state(false);
let heightPx = $state(0);
let previousPx = 0;
let lastMemory: EditorMemory | undefined;
let shownMatch = untrack(() => memory?.match);

/** CodeMirror lays out all of a wrapped line once, which blocks the window for about a second per megabyte. */
const MAX_WRAPPED_CHARS = 1024 * 1024;
const canWrap = $derived(
  text.length <= MAX_WRAPPED_CHARS ||
    text.split('\n').every(({ length }) => length <= MAX_WRAPPED_CHARS),
);

const phrases = $derived(editorPhrases(w));
const settings: EditorSettings = $derived({
  language,
  notation,
  readOnly,
  wrap: wrap && canWrap,
  label,
  testid,
  baseline,
  tabLeaves,
  phrases,
});

const events: EditorEvents = untrack(() => ({
  onedit: (next, edits) => onedit?.(next, edits),
  onescape: () => onescape?.(),
  typing,
}));

onMount(() => {
  let isGone = false;
  const replaced = viewerMemory;
  const create = ({ CodeEditorView: View }: EditorModule): void => {
    if (isGone || host === undefined) return;
    const root = host.attachShadow({ mode: 'open', delegatesFocus: true });
    const isOwn = memory?.left !== undefined && !memory.left.isFromEditor;
    const left = (isOwn ? memory : (replaced ?? memory))?.left;
    view = new View(root, text, settings, events, { left, input: typeAhead?.input });
    if (startAt !== undefined) view.reveal(startAt);
    if (memory) memory.left = undefined;
  };
  // The editor that this one replaces leaves its memory first.
  loadEditor()
    .then(create)
    .catch(() => {
      failed = true;
      if (!isGone) typeAhead?.cancel();
    });
  return () => {
    isGone = true;
    const left = view?.captureState();
    if (left && lastMemory) lastMemory.left = left;
    if (left && replaced) replaced.left = { ...left, undo: null, isFromEditor: true };
    view?.dispose();
  };
});

// This precedes the effects that would treat the new text as a change of the previous value.
let shownSubject = untrack(() => subject);
$effect(() => {
  if (subject === shownSubject) return;
  shownSubject = subject;
  untrack(() => {
    shownMatch = memory?.match;
    if (view === null) return;
    if (lastMemory) lastMemory.left = view.captureState();
    view = view.showOther(text, settings, memory?.left);
    if (memory) memory.left = undefined;
  });
});

// When the editor is destroyed, the prop may already belong to another value.
$effect(() => {
  lastMemory = memory;
});

$effect(() => {
  if (view !== null && typeAhead?.isWaiting) untrack(() => view && takeOver(view, typeAhead));
});

function takeOver(editor: CodeEditorView, from: TypeAhead): void {
  const hasInput = from.input !== null;
  const { typed, selectsAll, hasFocus } = from.take();
  if ((autoselect && !hasInput) || selectsAll) editor.selectAll();
  if (typed !== '') editor.type(typed);
  if (hasFocus) editor.focus();
}

$effect(() => (view === null ? undefined : typing?.attach(view)));

// CodeMirror keeps its own state, so these effects push prop changes into it.
$effect(() => {
  const next = text;
  if (!typing?.isActive) untrack(() => view)?.setText(next);
});
$effect(() => {
  const next = settings;
  untrack(() => view)?.configure(next);
});
$effect(() => {
  view?.setIssue(issue);
});
$effect(() => {
  view?.setMarks(marks);
});

$effect(() => {
  if (view === null || match === null || match === shownMatch) return;
  shownMatch = match;
  if (lastMemory) lastMemory.match = match;
  view.showMatch(match);
});

$effect(() => {
  if (heightPx < previousPx) untrack(() => view)?.keepCursorInSight(previousPx);
  previousPx = heightPx;
});

const group = () => viewMessages('title');
useShortcuts(group, () => [
  {
    keys: APP_SHORTCUTS.find,
    label: () => w('findInValue'),
    when: () => view !== null,
    run: () => view?.find(),
  },
]);

export function focus(): void {
  view?.focus();
}

export function reveal(at: number): void {
  view?.reveal(at);
}

/**
 * Stops typed characters from triggering shortcuts. Outside the shadow root the event target is this div, which does
 * not look like a text field.
 */
function onkeydown(event: KeyboardEvent): void {
  if (!event.ctrlKey && !event.metaKey && !event.altKey) event.stopPropagation();
}

/** Hides a character that is typed with AltGr from CodeMirror too, which would run Ctrl-Alt-[ instead of typing it. */
function onkeydowncapture(event: KeyboardEvent): void {
  if (usesAltGr(event) && !keystrokeOf(event).mod) event.stopPropagation();
}
</script>

<!-- svelte-ignore a11y_no_static_element_interactions (the nested editor handles the keyboard) -->
<div class="code grow fill-height" data-text-editor bind:this={host} bind:clientHeight={heightPx} {onkeydown} {onkeydowncapture} onfocusout={() => queueMicrotask(() => view?.endTyping())} data-ready={view !== null}></div>
{#if failed}<p class="t-danger inset-3" role="alert">{w('editorFailed')}</p>{/if}

<style>
  .code {
    overflow: hidden;
  }
</style>
