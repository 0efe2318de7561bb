<!-- Dials an unreachable cluster immediately, and repeats a login that has been rejected. -->
<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import type { ClusterAccess } from '#api/client.ts';
import { useT } from '#lib/context.ts';
import Button from './controls/Button.svelte';

interface Props extends ClusterAccess {
  size?: 'sm' | 'md';
}

const { client, clusterId, size = 'md' }: Props = $props();
const t = useT();
const call = new Call();

function retry(): void {
  void call.write({ action: 'clusters.retry', clusterId }, () =>
    client.call('clusters.retry', { clusterId }),
  );
}
</script>

<Button {size} busy={call.isRunning} testid="outage-retry" onclick={retry}>{t('common.retry')}</Button>
