<script lang="ts">
// Pauses lease expiry for debugging. It is in the title bar, so that nobody leaves it paused by mistake.

import Icon from '#components/Icon.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useT } from '#lib/context.ts';
import type { AppState } from './app-state.svelte.ts';
import { toggleLeaseExpiry } from './clusters/cluster-menu.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();
const isPaused = $derived(cluster.isLeaseExpiryPaused === true);
</script>

<button
  type="button"
  role="switch"
  class="switch"
  aria-checked={isPaused}
  aria-label={t('leaseExpiry.pause')}
  title={t(isPaused ? 'leaseExpiry.pausedWhat' : 'leaseExpiry.pauseWhat')}
  data-testid="lease-expiry"
  onclick={() => toggleLeaseExpiry(app, cluster)}
>
  <Icon name="pause" size={12} />
  <span class="long">{t(isPaused ? 'leaseExpiry.paused' : 'leaseExpiry.pause')}</span>
  <span class="short">{t(isPaused ? 'leaseExpiry.pausedShort' : 'leaseExpiry.pauseShort')}</span>
</button>

<style>
  .switch {
    display: flex;
    flex: none;
    align-items: center;
    gap: 5px;
    height: var(--h-control-sm);
    padding: 0 var(--s-2);
    border: 1px solid var(--line-2);
    border-radius: var(--r-2);
    background: none;
    color: var(--fg-2);
    font-size: var(--text-sm);
    white-space: nowrap;
    cursor: default;
  }
  .switch:hover {
    border-color: var(--line-3);
  }
  .switch[aria-checked='true'] {
    border-color: transparent;
    background: var(--warn-soft);
    color: var(--warn);
    font-weight: var(--weight-medium);
  }
  .short {
    display: none;
  }
  @media (max-width: 1400px) {
    .long {
      display: none;
    }
  }
  /* Next to active faults, the icon's colour must suffice, or the cluster's status would have no space. */
  @media (min-width: 801px) and (max-width: 1400px) {
    .switch:not(:has(~ :global(.faults))) .short {
      display: inline;
    }
  }
</style>
