<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import { clientSettingsFor } from '#common/clusters/client-settings.ts';
import CodeLine from '#components/commands/CodeLine.svelte';
import CommandLine from '#components/commands/CommandLine.svelte';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import Select from '#components/controls/Select.svelte';
import Tabs from '#components/controls/Tabs.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { type ConnectionForm, connectionForms, connectionText } from '#lib/connection-code.ts';
import { useMessages, useT } from '#lib/context.ts';
import { ROOT } from '#lib/permissions.ts';
import type { AppState } from '../app-state.svelte.ts';
import { clusterAppearanceMessages } from './appearance-messages.ts';
import ComposePanel from './ComposePanel.svelte';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();
const w = useMessages(clusterAppearanceMessages);

let chosen = $state<ConnectionForm | 'compose'>('etcdctl');
/** The users that a client can log in as. Loaded only for a local cluster with authentication. */
let users = $state.raw<string[]>([]);
let user = $state('');

/** The paths of the client certificates issued in this dialog, by user. */
let files = $state.raw<Readonly<Record<string, string>>>({});

const open = $derived(app.dialog === 'connect');
const clientSettings = $derived.by(() => {
  const { certificates } = cluster;
  if (users.length === 0) return cluster;
  const client = files[user];
  if (certificates === undefined || client === undefined) {
    return { ...cluster, ...clientSettingsFor(certificates, user) };
  }
  return { ...cluster, ...clientSettingsFor({ ...certificates, client }, undefined) };
});
const isOnThisMachine = $derived(cluster.kind === 'local' || cluster.kind === 'test');
const forms = $derived([
  ...connectionForms(cluster),
  ...(isOnThisMachine ? (['compose'] as const) : []),
]);
/** The chosen tab may disappear when the cluster's settings change. */
const form = $derived(forms.includes(chosen) ? chosen : 'etcdctl');
const copied = $derived(form === 'compose' ? null : connectionText(form, clientSettings));

// This dialog opens after a change of the client host, to show the settings for a container.
$effect(() => {
  if (app.dialog === 'clientHost') chosen = 'compose';
});

$effect(() => {
  if (!open) return;
  const clusterId = cluster.id;
  users = [];
  files = {};
  // Another process may be using the ports of a stopped cluster.
  if (!can(cluster, 'processes') || cluster.health === 'stopped') return;
  app.client.call('users.table', { clusterId }).then(
    (table) => {
      if (!table.enabled) return;
      users = table.users.map(({ name }) => name);
      user = table.me ?? users[0] ?? '';
    },
    // Users cannot be listed without a leader.
    () => {},
  );
});

async function certify(isWanted: boolean): Promise<void> {
  const name = user;
  const { [name]: _, ...others } = files;
  files = others;
  if (!isWanted) return;
  const clusterId = cluster.id;
  const write = { action: 'users.certificate', clusterId, subject: name } as const;
  const result = await new Call().write(write, () =>
    app.client.call('users.certificate', { clusterId, name }),
  );
  if (result.ok) files = { ...files, [name]: result.value.path };
}
</script>

<Dialog
  {open}
  title={w('connectTitle', { name: clusterLabel(cluster, app.i18n) })}
  width="640px"
  isLeft={app.hasLeftDialogCluster}
  testid="connection"
  onclose={() => {
    app.dialog = null;
  }}
>
  <div class="forms">
    <Tabs
      label={w('connectForm')}
      bind:value={() => form, (value) => (chosen = value)}
      panelId="connection-text"
      tabs={forms.map((value) => ({ value, label: w(`form_${value}`) }))}
    />
  </div>
  <div class="text" id="connection-text" role="tabpanel" aria-label={w(`form_${form}`)}>
    {#if users.length > 1}
      <div class="user">
        <Select
          bind:value={user}
          label={w('connectUser')}
          options={users.map((name) => ({ value: name, label: name }))}
          testid="connection-user"
        />
        {#if cluster.certificates !== undefined && user !== ROOT}
          <Checkbox
            checked={files[user] !== undefined}
            testid="connection-certificate"
            onchange={(isWanted) => void certify(isWanted)}>{w('connectCertificate', { user })}</Checkbox>
        {/if}
      </div>
    {/if}
    {#if copied === null}
      <ComposePanel
        cluster={clientSettings}
        hasAuthentication={users.length > 0}
        onchange={() => {
          app.openDialog('clientHost', cluster.id);
        }}
      />
    {:else if typeof copied.text === 'string'}
      <CodeLine code={copied.text} label={w('copySettings')} testid="connection-code" />
    {:else}
      <CommandLine command={copied.text} label={w('copySettings')} testid="connection-code" />
    {/if}
    {#if clientSettings.via !== undefined}<p class="xs faint mt-2">{t(`common.via_${clientSettings.via}`)}</p>{/if}
    {#each copied?.notes ?? [] as note}<p class="xs faint mt-2">{w(`note_${note}`)}</p>{/each}
  </div>
  {#snippet footer()}
    <Button
      kbd="Esc"
      onclick={() => {
        app.dialog = null;
      }}>{t('common.close')}</Button>
  {/snippet}
</Dialog>

<style>
  /* Cancels the gutter of the tabs, because the dialog has its own padding. */
  .forms {
    margin: 0 calc(-1 * var(--gutter));
  }
  .text {
    min-height: 120px;
    max-height: 50vh;
    overflow: auto;
    padding-top: var(--s-3);
  }
  .user {
    display: grid;
    justify-items: start;
    gap: var(--s-2);
    margin-bottom: var(--s-3);
  }
</style>
