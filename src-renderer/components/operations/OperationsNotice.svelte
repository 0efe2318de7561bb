<script lang="ts">
import { useMessages } from '#lib/context.ts';
import Button from '../controls/Button.svelte';
import Notice from '../Notice.svelte';
import { keysOperationsMessages } from './messages.ts';
import { operationTitle } from './operation-title.ts';
import type { OperationsModel } from './operations-model.svelte.ts';

interface Props {
  model: OperationsModel;
  onshow: () => void;
}

const { model, onshow }: Props = $props();
const w = useMessages(keysOperationsMessages);

const TITLE_CHARS = 32;
</script>

{#if model.announced !== null}
  {@const { isRunning } = model.announced}
  {@const progress = model.progressOf(model.announced)}
  {@const what = operationTitle(w, model.announced, model.all ?? [], TITLE_CHARS)}
  <Notice tone={isRunning ? 'plain' : 'warn'} testid="operations-notice">
    {w(isRunning ? 'runningNotice' : 'cutOffNotice', { what, ...progress })}
    {#snippet action()}
      <Button size="sm" testid="operations-show" onclick={onshow}>{w('show')}</Button>
    {/snippet}
  </Notice>
{/if}
