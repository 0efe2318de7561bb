<script lang="ts">
import { useApp, useT } from '#lib/context.ts';
import Button from '../controls/Button.svelte';
import IconButton from '../controls/IconButton.svelte';
import Icon from '../Icon.svelte';

const { toasts } = useApp();
const t = useT();
const toast = $derived(toasts.current);
</script>

<div class="host" aria-live="polite" role="status">
  {#if toast}
    {#key toast.id}
      <div class="toast" data-testid="toast" data-kind={toast.kind}>
        <span class={toast.kind === 'done' ? 't-ok' : 't-danger'}>
          <Icon name={toast.kind === 'done' ? 'check' : 'alert'} size={14} />
        </span>
        <span class="text">{toast.text}{#if toast.action?.warning}<span class="warning t-warn">{toast.action.warning}</span>{/if}</span>
        {#if toast.action}
          {@const action = toast.action}
          <Button
            variant="quiet"
            size="sm"
            onclick={() => {
              // Closing the toast clears `action`.
              const { run } = action;
              toasts.close(toast.id);
              run();
            }}>{action.label}</Button>
        {/if}
        <IconButton icon="close" size="sm" label={t('common.close')} onclick={() => toasts.close(toast.id)} />
      </div>
    {/key}
  {/if}
</div>

<style>
  .host {
    position: absolute;
    left: var(--gutter);
    /* Leaves space for a view's footer bar. */
    bottom: calc(var(--h-bar) + var(--s-3));
    z-index: 10;
    max-width: min(560px, calc(100% - 2 * var(--gutter)));
  }
  .toast {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    min-height: 36px;
    padding: var(--s-1) 6px var(--s-1) var(--s-3);
    border: 1px solid var(--line-2);
    border-radius: var(--r-2);
    background: var(--bg-0);
    box-shadow: var(--shadow-pop);
    font-size: var(--text-sm);
    line-height: 18px;
    animation: arrive var(--t-base) var(--ease);
  }
  .text {
    min-width: 0;
    overflow-wrap: anywhere;
  }
  .warning {
    display: block;
  }
  @keyframes arrive {
    from {
      opacity: 0;
    }
  }
</style>
