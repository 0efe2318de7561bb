<script lang="ts">
import { localize } from '#api/client.ts';
import TextArea from '#components/controls/TextArea.svelte';
import TextField from '#components/controls/TextField.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import ClusterFormDialog from './ClusterFormDialog.svelte';
import { localClusterMessages } from './local-messages.ts';
import { parseQuota, quotaText } from './local-options.svelte.ts';
import { setupMessages } from './setup-messages.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(setupMessages);
const l = useMessages(localClusterMessages);

const BLANK = { port: '', quota: '', flags: '' };
let typed = $state({ ...BLANK });
let opened = $state.raw(BLANK);

const isChanged = (field: keyof typeof BLANK): boolean => typed[field].trim() !== opened[field];
const port = $derived(Number(typed.port));
const isPortBad = $derived(
  isChanged('port') && !(Number.isInteger(port) && port >= 1 && port <= 65_535),
);
const quotaBytes = $derived(isChanged('quota') ? parseQuota(typed.quota) : undefined);

function onopen(): void {
  const { setup } = cluster;
  if (setup === undefined) return;
  opened = {
    port: `${setup.port}`,
    quota: quotaText(setup.quotaBytes),
    flags: setup.flags.join('\n'),
  };
  typed = { ...opened };
}

async function submit(): Promise<void> {
  // A pasted command line has several flags on one line.
  const flags = typed.flags.split(/\n|\s(?=--)/).map((flag) => flag.trim());
  const clusterId = cluster.id;
  const { ignoredFlags, fullAlarm } = await app.client.call('clusters.configure', {
    clusterId,
    ...(isChanged('port') && { port }),
    ...(quotaBytes ? { quotaBytes } : {}),
    ...(isChanged('flags') && { flags: flags.filter(Boolean) }),
  });
  if (ignoredFlags) app.toasts.done(w('ignored', { flags: Object.keys(ignoredFlags).join(', ') }));
  if (fullAlarm?.state === 'disarmed') app.toasts.done(w('alarm_disarmed'));
  else if (fullAlarm) {
    const text = w(`alarm_${fullAlarm.state}`, { cause: localize(fullAlarm.cause ?? '') });
    app.toasts.failed(text, undefined, { clusterId });
  }
}
</script>

<ClusterFormDialog
  {app}
  dialog="clusterSettings"
  action="clusters.configure"
  title={w('settingsTitle', { name: cluster.name })}
  intro={w('settingsText')}
  testid="cluster-settings"
  submitLabel={w('apply')}
  busyLabel={w('applying')}
  submitTestid="cluster-settings-do"
  invalid={isPortBad || quotaBytes === null}
  unchanged={!isChanged('port') && !isChanged('quota') && !isChanged('flags')}
  {onopen}
  {submit}
>
  <div class="fields">
    <TextField
      bind:value={typed.port}
      label={w('port')}
      hint={w('portHint')}
      error={isPortBad ? w('errPort') : null}
      testid="cluster-settings-port"
    />
    {#if !can(cluster, 'database')}
      <TextField
        bind:value={typed.quota}
        label={l('quota')}
        hint={l('quotaText')}
        error={quotaBytes === null ? l('errQuota') : null}
        testid="cluster-settings-quota"
      />
    {/if}
    <TextArea bind:value={typed.flags} label={w('flags')} hint={w('flagsHint')} rows={3} testid="cluster-settings-flags" />
  </div>
</ClusterFormDialog>

<style>
  .fields {
    display: grid;
    gap: var(--s-3);
  }
</style>
