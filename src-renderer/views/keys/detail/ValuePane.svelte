<script lang="ts">
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { keysMessages } from '../messages.ts';
import CodeEditor from './code-editor/CodeEditor.svelte';
import type { ViewKind } from './content.ts';
import HexView from './HexView.svelte';
import { kindLabel } from './kind-label.ts';
import { keyDetailMessages } from './messages.ts';
import { type Fact, render, renderNow, type Shown } from './render.ts';

interface Props {
  value: Uint8Array;
  kind: ViewKind;
  wrap: boolean;
  onhex: () => void;
}

const { value, kind, wrap, onhex }: Props = $props();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keyDetailMessages);

const now = $derived(renderNow(value, kind));
const later = $derived(now === null ? render(value, kind) : null);

function factText(fact: Fact): string {
  if (fact.kind === 'invalidJson') return w('factInvalidJson');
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
      <Button onclick={onhex}>{w('showHex')}</Button>
    </EmptyState>
  {:else}
    {#if shown.facts.length > 0}
      <p class="facts sm dim" data-testid="value-facts">
        <span class="ell" class:t-warn={shown.facts.some((fact) => fact.kind === 'invalidJson')}>{shown.facts.map(factText).join(' · ')}</span>
        {#if shown.kind === 'text'}<CopyButton text={shown.text} label={viewMessages('copyValue')} />{/if}
      </p>
    {/if}
    {#if shown.kind === 'bytes'}
      <HexView value={shown.bytes} label={viewMessages('valueLabel')} />
    {:else}
      <CodeEditor
        text={shown.text}
        language={shown.language}
        label={viewMessages('valueLabel')}
        testid="key-value"
        readOnly
        {wrap}
      />
    {/if}
  {/if}
{/snippet}

<div class="value" data-mode={kind} data-testid="value-pane">
  {#if value.length === 0}
    <p class="empty faint">{viewMessages('emptyValue')}</p>
  {:else if now !== null}
    {@render body(now)}
  {:else if later !== null}
    {#await later}
      <Skeleton rows={6} columns={['60%']} />
    {:then shown}
      {@render body(shown)}
    {/await}
  {/if}
</div>

<style>
  .value {
    display: flex;
    flex-direction: column;
    flex: 1;
    min-width: 0;
    min-height: 0;
  }
  .empty {
    padding: var(--s-3) var(--gutter);
  }
  .facts {
    display: flex;
    align-items: center;
    gap: var(--s-1);
    flex: none;
    min-height: 28px;
    padding: 0 var(--s-3) 0 var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  .facts .ell {
    flex: 1;
    min-width: 0;
  }
</style>
