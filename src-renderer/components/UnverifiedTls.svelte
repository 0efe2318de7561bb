<script lang="ts">
import { useT } from '#lib/context.ts';
import Badge from './Badge.svelte';
import Icon from './Icon.svelte';

/** Marks a connection that does not verify TLS. `iconOnly` is for places too narrow for the text. */
const { iconOnly = false }: { iconOnly?: boolean } = $props();
const t = useT();
</script>

<Badge tone="warn" title={t('cluster.unverifiedWhy')} testid="unverified-tls">
  <Icon name="shieldOff" size={12} label={iconOnly ? t('cluster.unverified') : undefined} />
  {#if !iconOnly}{t('cluster.unverified')}{/if}
</Badge>
