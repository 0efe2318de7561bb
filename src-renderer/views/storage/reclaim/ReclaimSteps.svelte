<script lang="ts">
import Icon from '#components/Icon.svelte';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { reclaimMessages } from './messages.ts';
import type { Step } from './steps.ts';

const { steps }: { steps: readonly Step[] } = $props();
const w = useMessages(reclaimMessages);

function titleOf(step: Step): string {
  if (step.kind === 'compact') return w('stepCompact', { revision: step.revision });
  if (step.kind === 'disarm') return w('stepDisarm');
  const { name, role } = step.member;
  return w(role === 'leader' ? 'stepDefragLeader' : 'stepDefrag', { name });
}

function sizeOf(step: Step): string {
  if (step.kind !== 'defragment') return '';
  const before = formatBytes(step.beforeBytes);
  return step.afterBytes === null ? before : `${before} → ${formatBytes(step.afterBytes)}`;
}
</script>

<ol class="sm" aria-live="polite">
  {#each steps as step, index (index)}
    {@const { state } = step}
    <li class={state} data-testid="reclaim-{step.kind}" data-state={state}>
      <span class="mark xs" aria-hidden="true">
        {#if state === 'done'}<Icon name="check" size={11} />{:else if state === 'failed'}<Icon name="close" size={11} />{:else}{index + 1}{/if}
      </span>
      <span class="title grow text-break">{titleOf(step)}</span>
      <span class="num dim">{sizeOf(step)}</span>
      <span class="state" class:sr-only={state === 'waiting' || state === 'done'}>{w(`state_${state}`)}</span>
    </li>
  {/each}
</ol>

<style>
  li {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    min-height: var(--h-row);
  }
  .mark {
    display: grid;
    flex: none;
    place-items: center;
    width: 18px;
    height: 18px;
    border: 1px solid var(--line-3);
    border-radius: 50%;
    color: var(--fg-3);
  }
  .running {
    font-weight: var(--weight-medium);
  }
  .running .mark {
    border-color: var(--accent-fill);
    background: var(--accent-fill);
    color: var(--on-accent);
  }
  .done .mark {
    border-color: var(--ok);
    color: var(--ok);
  }
  .failed :is(.mark, .state) {
    border-color: var(--danger);
    color: var(--danger);
  }
  .skipped {
    color: var(--fg-3);
  }
</style>
