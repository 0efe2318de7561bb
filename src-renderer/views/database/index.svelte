<script lang="ts">
import { onMount, untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import { isServed } from '#common/overview/served.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import Select from '#components/controls/Select.svelte';
import Notice from '#components/Notice.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import { useMessages, useT } from '#lib/context.ts';
import { holdFocus } from '#lib/hold-focus.ts';
import type { ViewProps } from '#lib/view.ts';
import { useRouteParams, useScroll } from '#lib/workspace/view-state.svelte.ts';
import { DatabaseModel } from './database-model.svelte.ts';
import { databaseMessages } from './messages.ts';
import NodesSection from './NodesSection.svelte';
import PlotsSection from './PlotsSection.svelte';
import { describeWrites, ratesNow } from './rates.ts';
import TablesSection from './TablesSection.svelte';
import WorkersSection from './WorkersSection.svelte';

const { cluster, overview, client }: ViewProps = $props();
const t = useT();
const w = useMessages(databaseMessages);
const scroll = useScroll('page');
const model = untrack(() => new DatabaseModel(client, cluster.id));

/** The name of the plotted node, or empty for all nodes. */
let shown = $state('');
useRouteParams({ read: () => ({ node: shown }), apply: ({ node = '' }) => (shown = node) });

const view = $derived(model.view);
const names = $derived(view?.nodes.map(({ name }) => name) ?? []);
const node = $derived(names.includes(shown) ? shown : null);
const isSilent = $derived(
  overview !== null && overview.noLeaderSinceMs !== null && !isServed(overview),
);
const downWorkers = $derived(
  view?.workers.filter(({ isUp, shards }) => !isUp && shards > 0).length ?? 0,
);

const sentence = $derived.by(() => {
  if (view === null) return { lead: '', rest: w('loading') };
  if (cluster.health === 'stopped') return { lead: w('statusStopped'), rest: '' };
  if (cluster.needsLogin) return { lead: t('login.required'), rest: '' };
  if (cluster.health === 'unreachable') return { lead: '', rest: '' };
  if (model.problem !== null) return { lead: w('failed'), rest: errorText(model.problem) };
  if (downWorkers > 0)
    return { lead: w('statusWorkers', { n: downWorkers }), rest: w('statusWorkersRest') };
  if (isSilent) return { lead: w('statusSilent'), rest: w('statusSilentRest') };
  const now = ratesNow(model.samples, null);
  if (now === null) {
    const hasMetrics = view.nodes.some(({ connections }) => connections !== null);
    return { lead: '', rest: hasMetrics ? t('plot.measuring') : w('statusUntold') };
  }
  return { lead: '', rest: describeWrites(now, w) };
});

onMount(() => {
  model.followDatabase();
  return () => model.dispose();
});
</script>

<svelte:window
  onkeydown={(event) => {
    if (event.key === 'Escape') model.pendingRemoval = null;
  }}
/>

<div class="view" data-testid="view-database">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" data-testid="database-sentence">
      {#if sentence.lead !== ''}<b role="status" class:t-danger={isSilent || downWorkers > 0}>{sentence.lead}</b>{/if}
      {sentence.rest}
    </p>
    {#if names.length > 1}
      <div class="acts">
        <Select
          label={w('shown')}
          hideLabel
          size="sm"
          bind:value={shown}
          options={[{ value: '', label: w('all') }, ...names.map((name) => ({ value: name, label: name }))]}
          testid="database-shown"
        />
      </div>
    {/if}
  </header>
  {#if model.pendingRemoval !== null}
    {@const { name, clientUrl } = model.pendingRemoval}
    <Notice tone="warn" testid="database-confirm">
      {w('confirmRemove', { node: name, address: clientUrl.replace(/^https?:\/\//, '') })}
      {#snippet action()}
        <span {@attach holdFocus}>
          <Button
            size="sm"
            kbd="Esc"
            onclick={() => {
              model.pendingRemoval = null;
            }}>{t('common.cancel')}</Button>
        </span>
        <Button
          size="sm"
          variant="danger"
          testid="database-remove"
          onclick={() => void model.confirmRemoval()}>{w('doRemove', { node: name })}</Button>
      {/snippet}
    </Notice>
  {:else}
    <CallError call={model.call} testid="database-refusal" />
  {/if}
  {#if view !== null}
    <div class="fill-scroll" {@attach scroll.attach}>
      <PlotsSection samples={model.samples} {node} />
      <NodesSection {view} {model} canManage={can(cluster, 'processes')} isStopped={cluster.health === 'stopped'} />
      {#if view.workers.length > 0}<WorkersSection workers={view.workers} />{/if}
      <TablesSection {view} />
    </div>
  {:else if model.problem !== null}
    <ReadFailure title={w('failed')} text={errorText(model.problem)} onretry={() => model.followDatabase()} />
  {:else}
    <Skeleton rows={6} columns={['120px', '30%', '64px', '64px']} label={w('loading')} />
  {/if}
</div>
