<script lang="ts">
import { untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import { isExpensive } from '#api/errors.ts';
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import SearchField from '#components/controls/SearchField.svelte';
import Select from '#components/controls/Select.svelte';
import Tabs from '#components/controls/Tabs.svelte';
import EmptyState from '#components/EmptyState.svelte';
import ManifestsDialog from '#components/kubernetes/ManifestsDialog.svelte';
import Meter from '#components/Meter.svelte';
import Notice from '#components/Notice.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import ReplayPrompt from '#components/ReplayPrompt.svelte';
import Skeleton from '#components/Skeleton.svelte';
import Updating from '#components/Updating.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { InventoryObject } from '#contract/kubernetes/inventory.ts';
import type { ManifestScope } from '#contract/kubernetes/kubernetes-store.ts';
import { displayText } from '#lib/bytes.ts';
import { usePalette } from '#lib/commands.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatBytes, formatDuration, formatInteger } from '#lib/format.ts';
import type { ViewProps } from '#lib/view.ts';
import { identityOf } from '#lib/workspace/last-content.svelte.ts';
import { useRouteParams, useScroll } from '#lib/workspace/view-state.svelte.ts';
import EncryptionTable from './EncryptionTable.svelte';
import GroupTable from './GroupTable.svelte';
import { CLEAR_TEXT, kindOf, type Slice } from './groups.ts';
import { InventoryModel, TABS } from './inventory-model.svelte.ts';
import { inventoryMessages } from './messages.ts';
import ObjectTable from './ObjectTable.svelte';
import RecoverDialog from './RecoverDialog.svelte';

const { cluster, overview, client }: ViewProps = $props();
const app = useApp();
const t = useT();
const w = useMessages(inventoryMessages);
const scroll = useScroll('rows');
const panelId = $props.id();

/** A larger live database is scanned only on request. */
const MAX_UNASKED_BYTES = 64 * 1024 * 1024;

const model = untrack(() =>
  app.keep(cluster.id, 'kubernetes', () => new InventoryModel(client, cluster.id)),
);
useRouteParams({
  read: () => model.params,
  apply: (params) => model.applyParams(params),
  steps: ['tab', 'resource', 'namespace', 'key'],
});
let recovering = $state.raw<Slice | null>(null);
let exporting = $state.raw<ManifestScope | null>(null);

const prefixes = $derived(cluster.kubernetes?.prefixes ?? []);
const store = $derived(
  model.store ?? prefixes.find((one) => one === '/registry/') ?? prefixes[0] ?? '',
);
const { inventory, progress, within } = $derived(model);
const problemCount = $derived(
  inventory === null ? 0 : inventory.undecodedCount - inventory.encryptedCount,
);
const isGrouped = $derived(model.tab === 'kinds' || model.tab === 'namespaces');
const summary = $derived.by((): string => {
  if (inventory === null) return w('stored', { prefix: displayText(store) });
  const sum = (field: 'count' | 'currentBytes' | 'historyBytes') =>
    inventory.cells.reduce((total, cell) => total + cell[field], 0);
  return w('summary', {
    n: sum('count'),
    current: formatBytes(sum('currentBytes')),
    history: formatBytes(sum('historyBytes')),
  });
});
const withinName = $derived.by((): string => {
  const { encryptionKey } = model;
  if (encryptionKey !== null)
    return encryptionKey === CLEAR_TEXT
      ? w('clearText')
      : displayText(encryptionKey.replace(/:$/, ''));
  const { resource, namespace } = within ?? {};
  if (resource !== undefined)
    return displayText(kindOf(inventory?.kinds ?? {}, resource)) || w('otherKeys');
  return namespace === null
    ? w('otherNamespaces')
    : displayText(namespace ?? '') || w('clusterScoped');
});

const identity = $derived(identityOf(cluster));
const isSmall = $derived.by(() => {
  const sizes = (overview?.nodes ?? []).flatMap(({ dbSizeBytes }) => dbSizeBytes ?? []);
  return sizes.length > 0 && Math.max(...sizes) <= MAX_UNASKED_BYTES;
});

// The props already name the next cluster while this view is being destroyed.
const clusterId = untrack(() => cluster.id);
$effect.pre(() => {
  const current = identity;
  untrack(() => cluster.id === clusterId && model.setIdentity(current));
});
$effect(() => {
  if (model.store !== null || store === '') return;
  if (isSmall || !can(cluster, 'live')) untrack(() => model.scan(store));
});
$effect(() => {
  if (!isSmall) return;
  untrack(() => {
    const isOutdated = model.isOutdated(overview?.revision ?? null, Date.now());
    if (isOutdated && can(cluster, 'live')) model.scan(store);
  });
});

usePalette(() => [
  {
    id: 'kubernetes.scan',
    label: () => w('rescan'),
    icon: 'refresh',
    run: () => model.scan(store),
  },
  { id: 'kubernetes.export', label: () => w('export'), icon: 'download', run: recover },
]);

function recover(): void {
  recovering = within ?? {};
}

function exportObject({ key, count, lastPutRevision }: InventoryObject): void {
  exporting = {
    kind: 'keys',
    keys: [{ key, revision: count === 0 ? lastPutRevision : undefined }],
  };
}
</script>

<div class="view" data-testid="kubernetes-view" aria-busy={progress !== null}>
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" data-testid="kubernetes-summary">{summary}</p>
    <Updating atMs={inventory !== null && progress !== null ? model.scannedAtMs : null} />
    <div class="acts">
      {#if prefixes.length > 1}
        <Select
          value={store}
          label={w('store')}
          hideLabel
          options={prefixes.map((value) => ({ value, label: displayText(value) }))}
          onchange={(value) => model.scan(value)}
          testid="kubernetes-store"
        />
      {/if}
      <Button variant={inventory === null ? 'default' : 'primary'} icon="download" haspopup="dialog" testid="kubernetes-export" onclick={recover}>{w('export')}</Button>
      {#if inventory !== null}
        <IconButton icon="refresh" label={w('rescan')} disabled={progress !== null} testid="kubernetes-rescan" onclick={() => model.scan(store)} />
      {/if}
    </div>
  </header>

  {#if isExpensive(model.error)}
    <ReplayPrompt error={model.error} onconfirm={() => model.scan(store, true)} />
  {:else if model.error !== null}
    <ReadFailure text="{w('failed')}. {errorText(model.error)}" testid="kubernetes-failed" onretry={() => model.scan(store)} />
  {/if}
  {#if inventory === null && progress !== null}
    <div class="rows fill-scroll"><Skeleton label={w('scan_values')} /></div>
  {:else if inventory === null}
    <EmptyState title={w('idle')} text={w('idleText')}>
      <Button variant="primary" testid="kubernetes-scan" onclick={() => model.scan(store)}>{w('scan')}</Button>
    </EmptyState>
  {:else}
    {#if inventory.isRestricted}<Notice testid="kubernetes-restricted">{w('restricted')}</Notice>{/if}
    <Tabs
      bind:value={model.tab}
      label={w('tabs')}
      {panelId}
      tabs={TABS.map((value) => ({
        value,
        label: w(value),
        count: value === 'undecoded' && problemCount > 0 ? formatInteger(problemCount) : '',
      }))}
      onchange={() => model.open(null)}
    >
      {#snippet end()}
        <SearchField bind:value={model.filter} label={w('filter')} placeholder={w('filter')} width="clamp(140px, 16vw, 220px)" testid="kubernetes-filter" />
      {/snippet}
    </Tabs>
    {#if within !== null || model.encryptionKey !== null}
      <div class="bar">
        <Button size="sm" icon="left" testid="kubernetes-back" onclick={() => model.open(null)}>
          {w(model.tab === 'encryption' ? 'back_encryption' : model.tab === 'kinds' ? 'back_kinds' : 'back_namespaces')}
        </Button>
        <h2 class="med ell">{withinName}</h2>
      </div>
    {/if}
    <div class="rows fill-scroll" id={panelId} {@attach scroll.attach} role="tabpanel" aria-label={w(model.tab)}>
      {#if isGrouped}
        <GroupTable {model} {inventory} {store} onexport={(slice) => (recovering = slice)} />
      {:else if model.tab === 'encryption'}
        <EncryptionTable {model} {inventory} {store} />
      {:else}
        <ObjectTable {model} {inventory} {store} onexport={exportObject} />
      {/if}
    </div>
  {/if}

  {#if progress !== null}
    <div class="foot-bar" data-testid="kubernetes-progress">
      <Meter value={progress.total === 0 ? 0 : progress.done / progress.total} label={w('scan')} tone="plot" width="160px" />
      <span class="dim grow ell">{w('scanning', { phase: w(`scan_${progress.phase}`), done: progress.done, total: progress.total })}</span>
      <Button size="sm" testid="kubernetes-cancel" onclick={() => model.cancel()}>{t('common.cancel')}</Button>
    </div>
  {:else if inventory !== null && model.tab !== 'undecoded'}
    <div class="foot-bar">
      <span class="faint ell">
        {w('scanned', { revision: inventory.revision })}
        {#if model.tab !== 'encryption'}
          {inventory.historyMs === null ? w('writesNote') : w('rateNote', { span: formatDuration(inventory.historyMs, app.i18n.language) })}
        {/if}
      </span>
    </div>
  {/if}
</div>

{#if recovering !== null}
  <RecoverDialog {client} {cluster} {store} {inventory} slice={recovering} onclose={() => (recovering = null)} />
{/if}
{#if exporting !== null}
  <ManifestsDialog {client} {cluster} scope={exporting} onclose={() => (exporting = null)} />
{/if}
