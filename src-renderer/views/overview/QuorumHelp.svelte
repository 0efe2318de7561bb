<script lang="ts">
import CodeLine from '#components/commands/CodeLine.svelte';
import Button from '#components/controls/Button.svelte';
import Icon from '#components/Icon.svelte';
import { type Columns, grow } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { overviewMessages } from './messages.ts';
import type { NodeActions } from './node-actions.svelte.ts';
import { connectionHelp, isOutOfService, operationStatuses } from './quorum-help.ts';

interface Props {
  cluster: ClusterSummary;
  overview: ClusterOverview;
  actions: NodeActions;
}

const { cluster, overview, actions }: Props = $props();
const app = useApp();
const w = useMessages(overviewMessages);

/** The output of etcdctl while the cluster has no leader. */
const CLIENT_ERROR = [
  '{"level":"warn","msg":"retrying of unary invoker failed",',
  ' "error":"rpc error: code = DeadlineExceeded desc = context deadline exceeded"}',
  'Error: context deadline exceeded',
].join('\n');

const works = $derived(operationStatuses(overview, w));
const help = $derived(connectionHelp(cluster, overview, w));

function startAll(nodes: readonly string[]): void {
  for (const node of nodes) void actions.run('start', node);
}

const columns: Columns<(typeof works)[number]> = [
  { cell: verdict, class: (item) => (item.works ? 't-ok' : 't-danger') },
  { kind: 'name', width: 'minmax(120px, auto)', value: (item) => item.name },
  { kind: 'prose', width: grow(0), class: 'dim', value: (item) => item.text },
];
</script>

{#snippet verdict(item: { works: boolean })}
  <Icon name={item.works ? 'check' : 'close'} size={14} label={w(item.works ? 'works' : 'worksNot')} />
{/snippet}

<div class="help" data-testid="quorum-help">
  {#if help !== null}
    {@const { title, text, start, logs } = help}
    <section aria-labelledby="back-title" class="inset">
      <div class="section-head"><h2 id="back-title">{title}</h2></div>
      <p class="sm dim text-break">{text}</p>
      <div class="flex-row mt-2">
        <!-- The view's primary action already starts a single node. -->
        {#if start.length > 1}
          <Button
            size="sm"
            busy={start.some((node) => actions.running.has(node))}
            busyLabel={w('starting')}
            testid="recover-start"
            onclick={() => startAll(start)}>{title}</Button>
        {/if}
        {#if logs}
          <Button variant="quiet" size="sm" icon="log" onclick={() => app.navigate('logs')}>{w('openLogs')}</Button>
        {/if}
      </div>
    </section>
  {/if}
  {#if isOutOfService(overview)}
    <section aria-labelledby="works-title">
      <div class="section-head inset"><h2 id="works-title">{w('worksTitle')}</h2></div>
      <Table label={w('worksTitle')} {columns} rows={works} head="none" />
      {#if cluster.health === 'noQuorum'}
        <div class="vstack gap-1 mt-2 inset">
          <p class="xs faint text-break">{w('clientsTitle')}</p>
          <CodeLine code={CLIENT_ERROR} label={app.i18n.t('common.copy')} />
        </div>
      {/if}
    </section>
  {/if}
</div>

<style>
  .help {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 420px), 1fr));
    align-items: start;
    row-gap: var(--s-4);
    padding: var(--s-3) 0 var(--s-4);
    border-bottom: 1px solid var(--line-1);
  }
  h2 {
    white-space: normal;
  }
  .help:not(:has(section)) {
    display: none;
  }
</style>
