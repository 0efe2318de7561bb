<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages, useT } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { aboutAppMessages } from '../settings/messages.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();
const w = useMessages(aboutAppMessages);

function close(): void {
  if (app.dialog === 'stop') app.dialog = null;
}
</script>

<Dialog
  open={app.dialog === 'stop'}
  title={w('stopTitle', { name: cluster.name })}
  width="440px"
  isLeft={app.hasLeftDialogCluster}
  testid="stop-dialog"
  onclose={close}
>
  <p>{w('stopText', { n: cluster.upCount, endpoints: cluster.endpoints.join(', ') })}</p>
  {#snippet footer()}
    <span data-autofocus><Button onclick={close}>{t('common.cancel')}</Button></span>
    <Button
      variant="danger"
      testid="stop-dialog-do"
      onclick={() => {
        close();
        void app.power(cluster.id, false);
      }}>{w('stopDo')}</Button>
  {/snippet}
</Dialog>
