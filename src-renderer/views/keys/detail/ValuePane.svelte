<script lang="ts">
import { untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import type { TextMatch } from '#contract/keys/search.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { keysMessages } from '../messages.ts';
import CodeEditor from './code-editor/CodeEditor.svelte';
import type { EditorMemory } from './code-editor/code-editor.ts';
import type { ViewKind } from './content.ts';
import type { ViewerTyping } from './drafts/viewer-typing.svelte.ts';
import HexView from './HexView.svelte';
import { kindLabel } from './kind-label.ts';
import { keyDetailMessages } from './messages.ts';
import { type Fact, render, renderNow, type Shown } from './render.ts';

/** Shows a value. The previous value of the same subject stays until the next one has been rendered. */
interface Props {
  /** The key in display form, if it can change. */
  subject?: string;
  value: Uint8Array;
  kind: ViewKind;
  wrap: boolean;
  memory?: EditorMemory | undefined;
  match?: TextMatch | null;
  typing?: ViewerTyping | undefined;
  onescape?: (() => void) | undefined;
  /** Chooses hex as the viewer. Without it, this pane shows the bytes itself. */
  onhex?: (() => void) | undefined;
}

const {
  subject = '',
  value,
  kind,
  wrap,
  memory,
  match = null,
  typing,
  onescape,
  onhex,
}: Props = $props();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keyDetailMessages);

let shownAsHex = $state.raw<Uint8Array | null>(null);
const viewer = $derived(shownAsHex === value ? 'hex' : kind);
const immediate = $derived.by(() => {
  try {
    return { value: renderNow(value, viewer) };
  } catch (error) {
    return { value: null, error };
  }
});
const isDelayed = $derived(immediate.value === null && immediate.error === undefined);
const delayed = new Latest(
  async () => (isDelayed ? render(value, viewer) : null),
  () => (isDelayed ? `${viewer} ${subject}` : null),
);
const rendered = $derived(isDelayed ? delayed : immediate);
/** Clears an error of the editor, which otherwise outlasts the value that caused it. */
let retry: (() => void) | null = null;

$effect(() => {
  void [value, viewer];
  const reset = retry;
  retry = null;
  if (reset !== null) untrack(reset);
});

function showHex(): void {
  if (onhex === undefined) shownAsHex = value;
  else onhex();
}

function factText(fact: Fact): string {
  if (fact.kind === 'invalidJson') return w('factInvalidJson');
  if (fact.kind === 'unescaped') return w('factUnescaped');
  const { from, bytes, as } = fact;
  return w('factUnpacked', { from, size: formatBytes(bytes), kind: kindLabel(w, as) });
}

function problemText(problem: Extract<Shown, { kind: 'problem' }>): string {
  if (problem.reason === 'tooLarge') {
    return w('problemTooLarge', { max: formatBytes(problem.maxBytes) });
  }
  return problem.reason === 'broken' ? w('problemBroken') : w('problemMessage');
}
</script>

{#snippet body(shown: Shown)}
  {#if shown.kind === 'problem'}
    <EmptyState
      title={problemText(shown)}
      text={shown.reason === 'tooLarge' ? w('problemTooLargeText') : undefined}
      testid="value-problem"
    >
      <Button onclick={showHex}>{w('showHex')}</Button>
    </EmptyState>
  {:else}
    {#if shown.facts.length > 0}
      <p class="facts sm dim hstack" data-testid="value-facts">
        <span class="ell grow" class:t-warn={shown.facts.some((fact) => fact.kind === 'invalidJson')}>{shown.facts.map(factText).join(' · ')}</span>
        {#if shown.kind === 'text' && shown.facts[0]?.kind !== 'unescaped'}
          <CopyButton text={shown.escaped ?? shown.text} label={viewMessages('copyValue')} />
        {/if}
      </p>
    {/if}
    {#if shown.kind === 'bytes'}
      {#key subject}
        <HexView value={shown.bytes} label={viewMessages('valueLabel')} {match} ontype={typing && (() => typing.refuse())} />
      {/key}
    {:else}
      <CodeEditor
        {subject}
        text={shown.text}
        language={shown.language}
        label={viewMessages('valueLabel')}
        testid="key-value"
        readOnly
        {wrap}
        {memory}
        {match}
        {typing}
        {onescape}
      />
    {/if}
  {/if}
{/snippet}

{#snippet failure(error: unknown)}
  <EmptyState title={w('problemFailed')} text={errorText(error)} testid="value-problem">
    <Button onclick={showHex}>{w('showHex')}</Button>
  </EmptyState>
{/snippet}

<div class="value fill-column grow" data-mode={viewer} data-testid="value-pane">
  <svelte:boundary failed={failure} onerror={(_, reset) => (retry = reset)}>
    {#if value.length === 0}<p class="facts sm dim hstack">{viewMessages('emptyValue')}</p>{/if}
    {#if rendered.value}
      {@render body(rendered.value)}
    {:else if rendered.error !== undefined}
      {@render failure(rendered.error)}
    {:else}
      <Skeleton rows={6} columns={['60%']} />
    {/if}
  </svelte:boundary>
</div>

<style>
  .facts {
    gap: var(--s-1);
    flex: none;
    min-height: 28px;
    padding: 0 var(--s-3) 0 var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
</style>
