<script lang="ts">
import Button from '#components/controls/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useT } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';

const { app }: { app: AppState } = $props();
const t = useT();
const first = $derived(app.clusters.locals[0] ?? app.clusters.remotes[0] ?? null);
</script>

<EmptyState title={t('app.clusterGone')} text={t('app.clusterGoneText')} testid="cluster-gone">
  {#if first !== null}
    <Button variant="primary" onclick={() => app.router.toView(first.id, 'overview')}>
      {t('palette.switch', { name: clusterLabel(first, app.i18n) })}
    </Button>
  {:else}
    <Button variant="primary" icon="plus" onclick={() => app.router.navigate({ kind: 'add' })}>
      {t('app.addCluster')}
    </Button>
  {/if}
</EmptyState>
