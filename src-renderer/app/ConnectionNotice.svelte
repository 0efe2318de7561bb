<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import { useT } from '#lib/context.ts';
import { formatDuration } from '#lib/format.ts';
import type { AppState } from './app-state.svelte.ts';

const { app }: { app: AppState } = $props();
const t = useT();

/** After this long, the notice adds that a restarted server has a new token. */
const LONG_MS = 10_000;

const canRetry = $derived(app.retryNow !== null && !app.connection.isSilent);
const forMs = $derived(Math.max(0, app.clockMs - (app.lostSinceMs ?? app.clockMs)));
</script>

<Notice tone="danger" testid="connection-lost">
  <b class="med">{app.connection.isSilent ? t('lost.silent') : t('lost.title')}</b>
  {t('lost.text')}
  {#if !app.connection.isSilent}
    <span class="dim">
      {t('lost.since', { for: formatDuration(forMs, app.language) })}
      {#if forMs > LONG_MS && canRetry}{t('lost.restarted')}{/if}
    </span>
  {/if}
  {#snippet action()}
    {#if canRetry}
      <Button size="sm" onclick={() => app.retryNow?.()}>{t('lost.retry')}</Button>
    {/if}
  {/snippet}
</Notice>
