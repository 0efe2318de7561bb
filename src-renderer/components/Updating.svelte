<!-- Marks the content of an earlier visit in a view's header, until it has been read again. -->
<script lang="ts">
import { useApp, useT } from '#lib/context.ts';
import { formatWhen } from '#lib/format.ts';
import { useOutage } from '#lib/outage.svelte.ts';
import Badge from './Badge.svelte';

/** `atMs` is the time of the content, or null if it is current. */
const { atMs }: { atMs: number | null } = $props();
const app = useApp();
const outage = useOutage();
const t = useT();
</script>

{#if atMs !== null && !outage.isActive}
  <span data-testid="view-updating"><Badge>{t('common.updating', { time: formatWhen(atMs, app.nowMs) })}</Badge></span>
{/if}

<style>
  /* The delay avoids a flicker when a nearby cluster responds within a few frames. */
  span {
    display: flex;
    flex: none;
    animation: appear 0s 100ms backwards;
  }
  @keyframes appear {
    from {
      visibility: hidden;
    }
  }
</style>
