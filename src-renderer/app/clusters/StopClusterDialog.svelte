<script lang="ts">
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages, useT } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { aboutAppMessages } from '../settings/messages.ts';
import { shellFrame } from './shell-frame.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();
const w = useMessages(aboutAppMessages);

function submit(): void {
  app.dialog = null;
  void app.power(cluster.id, false);
}
</script>

<FormDialog
  {...shellFrame(app, 'stop')}
  title={w('stopTitle', { name: cluster.name })}
  testid="stop-dialog"
  submitLabel={t('cluster.stop')}
  submitTestid="stop-dialog-do"
  danger
  {submit}
>
  <p>{w('stopText', { n: cluster.upCount, endpoints: cluster.endpoints.join(', ') })}</p>
</FormDialog>
