<script lang="ts">
import { untrack } from 'svelte';
import { localize } from '#api/client.ts';
import TextArea from '#components/controls/TextArea.svelte';
import TextField from '#components/controls/TextField.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { localClusterMessages } from './local-messages.ts';
import { parseQuota, quotaText } from './local-options.svelte.ts';
import { setupMessages } from './setup-messages.ts';
import { shellFrame } from './shell-frame.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(setupMessages);
const l = useMessages(localClusterMessages);

const setup = untrack(() => cluster.setup);
const opened = {
  port: `${setup?.port ?? ''}`,
  quota: setup === undefined ? '' : quotaText(setup.quotaBytes),
  flags: setup?.flags.join('\n') ?? '',
};
const typed = $state({ ...opened });

const isChanged = (field: keyof typeof opened): boolean => typed[field].trim() !== opened[field];
const port = $derived(Number(typed.port));
const isPortBad = $derived(
  isChanged('port') && !(Number.isInteger(port) && port >= 1 && port <= 65_535),
);
const quotaBytes = $derived(isChanged('quota') ? parseQuota(typed.quota) : undefined);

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

<FormDialog
  {...shellFrame(app, 'clusterSettings')}
  write={{ action: 'clusters.configure', clusterId: cluster.id }}
  title={w('settingsTitle', { name: cluster.name })}
  intro={w('settingsText')}
  testid="cluster-settings"
  submitLabel={w('apply')}
  busyLabel={w('applying')}
  submitTestid="cluster-settings-do"
  invalid={isPortBad || quotaBytes === null}
  unchanged={!isChanged('port') && !isChanged('quota') && !isChanged('flags')}
  {submit}
>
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
</FormDialog>
