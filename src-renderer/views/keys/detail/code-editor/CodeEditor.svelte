<script lang="ts">
import { onMount, untrack } from 'svelte';
import { useMessages } from '#lib/context.ts';
import type { Issue } from '../issue.ts';
import { keyDetailMessages } from '../messages.ts';
import type { CodeEditorView, Edit, EditorSettings, Mark } from './code-editor.ts';
import { editorPhrases } from './editor-phrases.ts';
import type { Language } from './languages.ts';

interface Props {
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
  /** Makes Tab move the focus instead of indenting, for an editor in the middle of a tab sequence. */
  tabLeaves?: boolean;
  /** Focuses the editor as soon as it has loaded. */
  autofocus?: boolean;
  /** Starts with the text selected, so that typing replaces it. */
  autoselect?: boolean;
  onedit?: (text: string, edits: readonly Edit[]) => void;
  onescape?: () => void;
}

const {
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
  tabLeaves = false,
  autofocus = false,
  autoselect = false,
  onedit,
  onescape,
}: Props = $props();
const w = useMessages(keyDetailMessages);

let host: HTMLDivElement | undefined = $state();
let view = $state.raw<CodeEditorView | null>(null);
let failed = $state(false);
let heightPx = $state(0);

/** CodeMirror lays out all of a wrapped line once, which blocks the window for about a second per megabyte. */
const MAX_WRAPPED_CHARS = 1024 * 1024;
const canWrap = $derived(
  text.length <= MAX_WRAPPED_CHARS ||
    text.split('\n').every(({ length }) => length <= MAX_WRAPPED_CHARS),
);

const settings = $derived.by((): EditorSettings => {
  const phrases = editorPhrases(w);
  return {
    language,
    notation,
    readOnly,
    wrap: wrap && canWrap,
    label,
    testid,
    baseline,
    tabLeaves,
    phrases,
  };
});

onMount(() => {
  let isGone = false;
  void import('./code-editor.ts')
    .then(({ CodeEditorView: View }) => {
      if (isGone || host === undefined) return;
      const root = host.attachShadow({ mode: 'open', delegatesFocus: true });
      view = new View(root, text, settings, {
        onedit: (next, edits) => onedit?.(next, edits),
        onescape: () => onescape?.(),
      });
      if (autoselect) view.selectAll();
      if (autofocus) view.focus();
    })
    .catch(() => {
      failed = true;
    });
  return () => {
    isGone = true;
    view?.dispose();
  };
});

// CodeMirror keeps its own state, so these effects push prop changes into it.
$effect(() => {
  const next = text;
  untrack(() => view)?.setText(next);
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
  void heightPx;
  untrack(() => view)?.keepCursorInSight();
});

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
</script>

<!-- svelte-ignore a11y_no_static_element_interactions (the nested editor handles the keyboard) -->
<div class="code" bind:this={host} bind:clientHeight={heightPx} {onkeydown} data-ready={view !== null}></div>
{#if failed}<p class="failed t-danger" role="alert">{w('editorFailed')}</p>{/if}

<style>
  .code {
    flex: 1;
    min-width: 0;
    min-height: 0;
    overflow: hidden;
  }
  .failed {
    padding: var(--s-3) var(--gutter);
  }
</style>
