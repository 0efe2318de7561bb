<script lang="ts">
import FormDialog from '#components/overlays/FormDialog.svelte';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useMessages, useT } from '#lib/context.ts';
import type { ShownCluster } from '#lib/shared-protections.ts';
import type { AppState } from '../app-state.svelte.ts';
import { clusterMenuMessages } from './menu-messages.ts';
import { shellFrame } from './shell-frame.ts';

const { app, cluster }: { app: AppState; cluster: ShownCluster } = $props();
const t = useT();
const w = useMessages(clusterMenuMessages);

async function submit(): Promise<void> {
  await app.client.call('clusters.setReadOnly', { clusterId: cluster.id, readOnly: false });
}
</script>

<FormDialog
  {...shellFrame(app, 'allowWriting')}
  write={{ action: 'clusters.setReadOnly', clusterId: cluster.id }}
  title={t('cluster.allowTitle', { name: clusterLabel(cluster, app.i18n) })}
  testid="allow-writing"
  submitLabel={t('cluster.allowDo')}
  submitTestid="allow-writing-do"
  danger
  {submit}
>
  {#if cluster.shared?.protector.readOnly}
    <p>{w('staysReadOnly', { name: cluster.shared.protector.name })}</p>
  {:else}
    <p>{t('cluster.allowText')}</p>
  {/if}
</FormDialog>
