<script lang="ts">
import { untrack } from 'svelte';
import { Task } from '#api/task.svelte.ts';
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Notice from '#components/Notice.svelte';
import Updating from '#components/Updating.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { StoreProduct } from '#contract/clusters/store-address.ts';
import type { CompareEntry, SideName } from '#contract/compare/compare.ts';
import { isUnreliable } from '#contract/snapshots/info.ts';
import { followAccess, useAccess } from '#lib/access.svelte.ts';
import { displayBytes, typedBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { withSharedProtections } from '#lib/shared-protections.ts';
import type { ViewParams, ViewProps } from '#lib/view.ts';
import { identityOf } from '#lib/workspace/last-content.svelte.ts';
import ApplyDialog from './ApplyDialog.svelte';
import type { ApplyChoice } from './apply-run.svelte.ts';
import CopyDialog from './CopyDialog.svelte';
import { captionsOf } from './captions.ts';
import { CompareModel } from './compare-model.svelte.ts';
import IgnoredFieldsBar from './IgnoredFieldsBar.svelte';
import { Marks } from './marks.ts';
import { compareMessages } from './messages.ts';
import ObstacleList from './ObstacleList.svelte';
import ResultPane from './ResultPane.svelte';
import { paramsOf, requestOf, type SideForm } from './request.ts';
import ScanState from './ScanState.svelte';
import SelectionBar from './SelectionBar.svelte';
import SidesBar from './SidesBar.svelte';
import { type Direction, wordingOf } from './wording.ts';

const { cluster, client, params }: ViewProps = $props();
const app = useApp();
const w = useMessages(compareMessages);
const access = useAccess();

const clusterId = untrack(() => cluster.id);
const compared = app.keep(clusterId, 'compare', () => new CompareModel(client));
/** A copy has its own comparison, so that it does not replace the user's. */
const copied = untrack(() => new CompareModel(client));
const model = $derived(params.copy ? copied : compared);
$effect(() => () => {
  compared.deactivateView();
  copied.dispose();
});
$effect(() => {
  const shown = params;
  if (!shown.copy) untrack(() => app.setRouteParams(clusterId, 'compare', shown, false));
});

const clusterList = new Task<'clusters.follow'>();
const clusters = $derived(clusterList.latest && withSharedProtections(clusterList.latest));
$effect(() => {
  clusterList.follow(client, 'clusters.follow', {});
  return () => clusterList.cancel();
});

// The default second cluster is chosen once per route, so that a change of health cannot redirect a write.
const hasClusters = $derived(clusters !== null);
const isLoaded = $derived(hasClusters && access.isLoaded);
const route = $derived(JSON.stringify(params));
const request = $derived.by(() => {
  void [hasClusters, isLoaded, route];
  return untrack(() => requestOf(withReadablePrefix(params), cluster, clusters ?? []));
});
const requestText = $derived(isLoaded ? JSON.stringify(request) : '');
// The kept result of another request is replaced before it can be rendered.
$effect.pre(() => {
  if (requestText === '') return;
  const shown = model;
  untrack(() => {
    choice = null;
    const sides = [named.clusters.left, named.clusters.right];
    shown.show(request, sides.map((side) => side && identityOf(side)).join());
  });
});

const named = $derived(wordingOf(w, request, clusters ?? [cluster]));
const accesses = {
  left: followAccess(() => ({ client, cluster: named.clusters.left ?? null })),
  right: followAccess(() => ({ client, cluster: named.clusters.right ?? null })),
};
const wording = $derived({ ...named, directions: named.directions.map(withPermission) });
const captions = $derived(captionsOf(w, model, wording));
const result = $derived(isLoaded && model.result?.isDone ? model.result : null);
let choice = $state.raw<ApplyChoice | null>(null);
/** The ZooKeeper or Consul side whose obstacles are listed before all differences are applied. */
let checked = $state.raw<{ from: SideName; product: StoreProduct } | null>(null);
let isChecked = $state(false);

/** A restricted user's form starts with a prefix that they can read. A requested comparison is never narrowed. */
function withReadablePrefix(given: ViewParams): ViewParams {
  const first = access.readable.find(({ rangeEnd }) => rangeEnd === undefined);
  if (first === undefined || given.prefix || given.key || given.to) return given;
  return { ...given, [first.isPrefix ? 'prefix' : 'key']: displayBytes(first.key) };
}

function withPermission(direction: Direction): Direction {
  const { to, refusal } = direction;
  if (refusal !== null || accesses[to].canWriteSome(typedBytes(request[to].prefix)))
    return { ...direction, canWrite: (key) => accesses[to].canWrite(key) };
  return { ...direction, refusal: w('notAllowed', { name: named.clusters[to]?.name ?? '' }) };
}

function showParams(next: ViewParams): void {
  const before = requestText;
  app.navigate('compare', next);
  if (requestText === before) model.refresh();
}

function compare(left: SideForm, right: SideForm, more: ViewParams = {}): void {
  showParams({ ...paramsOf(left, right, request.isKey), ...more });
}

function narrow(prefix: string, isPrefix: boolean): void {
  showParams(paramsOf({ ...request.left, prefix }, { ...request.right, prefix }, !isPrefix));
}

function startApply({ to }: Direction, entry?: CompareEntry): void {
  if (result === null) return;
  model.cancelUpdate();
  const one = entry && new Marks().withKeys([entry], true).selection(result.filter);
  const isPicked = entry !== undefined || result.marks.isPicked;
  const from = to === 'left' ? 'right' : 'left';
  const source = wording.clusters[from];
  checked = source?.product === undefined || isPicked ? null : { from, product: source.product };
  // A key may be missing from a damaged snapshot although it existed, so nothing is deleted or preselected.
  const effects = isUnreliable(source?.snapshot)
    ? { add: isPicked, change: isPicked }
    : {
        add: true,
        change: true,
        ...(source?.unreadable ? {} : { delete: isPicked }),
      };
  choice = { to, selection: one ?? result.selection, effects };
}

function closeDialog(hasWritten: boolean): void {
  choice = null;
  if (!hasWritten) return;
  model.result?.setMarks(new Marks());
  model.refresh();
}

/** Returns to the keys. A migration from ZooKeeper or Consul continues with a comparison, which verifies it. */
function closeCopy(hasWritten: boolean): void {
  copied.dispose();
  if (!hasWritten || wording.product === undefined) app.navigate('keys');
  else {
    compared.dispose();
    app.navigate('compare', paramsOf(request.left, request.right, request.isKey));
  }
}
</script>

<div class="view">
  <header class="view-head">
    <h1>{w('compare')}</h1>
    <p class="say ell" role="status" data-testid="compare-say">{captions.headline}</p>
    <Updating atMs={model.updatingFromMs} />
    <div class="acts">
      <IconButton
        icon="refresh"
        label={w('refresh')}
        disabled={!request.isReady}
        testid="compare-refresh"
        onclick={() => model.refresh()}
      />
    </div>
  </header>
  {#if clusters !== null}<SidesBar {route} {request} {clusters} onchoose={compare} />{/if}
  {#if model.isKept && model.updatingFromMs === null && isLoaded}
    <Notice testid="compare-kept">
      {w('kept')}
      {#snippet action()}<Button size="sm" onclick={() => model.refresh()}>{w('compareAgain')}</Button>{/snippet}
    </Notice>
  {/if}
  {#each captions.notices as { text, tone }}<Notice {tone} testid="compare-notice">{text}</Notice>{/each}
  {#if model.ignoredFields.length > 0}<IgnoredFieldsBar {model} />{/if}
  <div class="body flex-column fill-height">
    {#if request.isSame}
      <div role="status"><EmptyState title={w('sameSidesTitle')} text={w('sameSidesText')} /></div>
    {:else if !request.isReady}
      {#if clusters !== null && !clusters.some((other) => can(other, 'write'))}
        <EmptyState title={w('chooseTitle')} text={w(can(cluster, 'etcd') ? 'noLiveText' : 'noEtcdText')} />
      {:else if isLoaded && wording.clusters.left?.snapshot !== undefined}
        <EmptyState title={w('chooseOriginTitle')} text={w('chooseOriginText')} testid="compare-choose-origin" />
      {:else}
        <EmptyState title={w('chooseTitle')} text={w('chooseText')} />
      {/if}
    {:else if result === null}
      <ScanState {model} onchoose={narrow} />
    {:else}
      <ResultPane {client} {result} {wording} onapply={startApply} onignore={(field) => model.ignore(field)} />
    {/if}
  </div>
  {#if result !== null}
    <SelectionBar {result} {wording} note={captions.note} onapply={startApply} />
  {/if}
</div>

{#if params.copy && clusters !== null}
  <CopyDialog
    {client}
    {model}
    {request}
    {wording}
    {clusters}
    onchoose={(right) => compare(request.left, right, { copy: '1', within: request.within })}
    onclose={closeCopy}
  />
{:else if choice !== null}
  <ApplyDialog {client} {model} {wording} verb={wording.verb} {choice} isSettled={checked === null || isChecked} onclose={closeDialog}>
    {#snippet lead()}
      {#if checked !== null}<ObstacleList {client} {request} {...checked} bind:isChecked />{/if}
    {/snippet}
  </ApplyDialog>
{/if}

<style>
  .body {
    container: stream-pane / size;
  }
</style>
