<script lang="ts">
import { useT } from '#lib/context.ts';
import Badge from './Badge.svelte';
import Icon from './Icon.svelte';

/** Marks a connection that does not verify TLS. */
const t = useT();
</script>

<Badge tone="warn" title={t('cluster.unverifiedWhy')} testid="unverified-tls">
  <Icon name="shieldOff" size={12} />
  {t('cluster.unverified')}
</Badge>
