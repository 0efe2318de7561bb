<!-- Offers the login dialog while a cluster requires a login. -->
<script lang="ts">
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useApp, useT } from '#lib/context.ts';
import Button from './controls/Button.svelte';
import Notice from './Notice.svelte';

const { cluster, text }: { cluster: ClusterSummary; text: string } = $props();
const app = useApp();
const t = useT();
</script>

{#if cluster.needsLogin}
  <Notice tone="warn" testid="login-required">
    <b class="med mr-1">{t('login.required')}</b>
    {text}
    {#snippet action()}
      <Button size="sm" testid="login-open" onclick={() => app.logIn(cluster.id)}>{t('login.open')}</Button>
    {/snippet}
  </Notice>
{/if}
