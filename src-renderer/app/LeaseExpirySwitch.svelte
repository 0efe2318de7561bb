<script lang="ts">
// Shows in the title bar that lease expiry is paused, so that nobody leaves it paused by mistake, and resumes it.

import Icon from '#components/Icon.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useT } from '#lib/context.ts';
import type { AppState } from './app-state.svelte.ts';
import { toggleLeaseExpiry } from './clusters/cluster-menu.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();
</script>

<button
  class="hstack"
  type="button"
  title={t('leaseExpiry.pausedWhat')}
  data-testid="lease-expiry"
  onclick={() => toggleLeaseExpiry(app, cluster)}
>
  <Icon name="pause" size={12} />
  <span class="words">{t('leaseExpiry.paused')}</span>
  <span class="sr-only">{t('leaseExpiry.resume')}</span>
</button>

<style>
  button {
    flex: none;
    gap: 5px;
    height: var(--h-control-sm);
    padding: 0 var(--s-2);
    border: 1px solid transparent;
    border-radius: var(--r-2);
    background: var(--warn-soft);
    color: var(--warn);
    font-size: var(--text-sm);
    font-weight: var(--weight-medium);
    white-space: nowrap;
  }
  button:hover {
    border-color: var(--warn);
  }
  /* In a narrow window or next to active faults, the icon must suffice, or the cluster's status would have no space. */
  @media (max-width: 800px) {
    .words {
      display: none;
    }
  }
  @media (max-width: 1400px) {
    button:has(~ :global(.faults)) .words {
      display: none;
    }
  }
</style>
