<script lang="ts">
import Button from '../../../components/Button.svelte';
import Notice from '../../../components/Notice.svelte';
import { useMessages } from '../../../lib/context.ts';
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

{#if model.pressing !== null}
  {@const { isRunning } = model.pressing}
  {@const way = model.wayOf(model.pressing)}
  {@const what = operationTitle(w, model.pressing, model.all ?? [], TITLE_CHARS)}
  <Notice tone={isRunning ? 'plain' : 'warn'} testid="operations-notice">
    {w(isRunning ? 'runningNotice' : 'cutOffNotice', { what, ...way })}
    {#snippet action()}
      <Button size="sm" testid="operations-show" onclick={onshow}>{w('show')}</Button>
    {/snippet}
  </Notice>
{/if}
