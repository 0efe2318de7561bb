<script lang="ts">
import CodeLine from '#components/commands/CodeLine.svelte';
import Button from '#components/controls/Button.svelte';
import Icon from '#components/Icon.svelte';
import { type Columns, grow } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { hasLostQuorum, survivors } from '#contract/members/survivors.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { forceMessages } from './force-messages.ts';
import { overviewMessages } from './messages.ts';
import type { NodeActions } from './node-actions.svelte.ts';
import { isOutOfService, operationStatuses, recoverySteps } from './quorum-help.ts';

interface Props {
  cluster: ClusterSummary;
  overview: ClusterOverview;
  actions: NodeActions;
  /** Opens the dialog that forces a new cluster. */
  onforce: () => void;
}

const { cluster, overview, actions, onforce }: Props = $props();
const app = useApp();
const w = useMessages(overviewMessages);
const force = useMessages(forceMessages);

/** The output of etcdctl while the cluster has no leader. */
const CLIENT_ERROR = [
  '{"level":"warn","msg":"retrying of unary invoker failed",',
  ' "error":"rpc error: code = DeadlineExceeded desc = context deadline exceeded"}',
  'Error: context deadline exceeded',
].join('\n');

const canForce = $derived.by(() => {
  const isLocalRaft = can(cluster, 'processes') && can(cluster, 'raft');
  return isLocalRaft && hasLostQuorum(overview) && survivors(overview.nodes).length > 0;
});
const works = $derived(operationStatuses(overview, w));
const steps = $derived(recoverySteps(cluster, overview, w));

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
  {#if steps.length > 0 || canForce}
    <div class="recovery">
      {#if steps.length > 0}
        <section aria-labelledby="back-title" class="pad">
          <div class="section-head"><h2 id="back-title">
            {cluster.health === 'noQuorum' ? w('backTitle') : w('backTitleRemote')}
          </h2></div>
          <ol class="steps">
            {#each steps as step, index (step.title)}
              <!-- The view's primary action already starts a single node. -->
              {@const startsSeveral = step.start.length > 1}
              <li class:now={index === 0}>
                <h3>{step.title}</h3>
                <p>{step.text}</p>
                {#if startsSeveral || step.logs}
                  <div class="do">
                    {#if startsSeveral}
                      <Button
                        size="sm"
                        busy={step.start.some((node) => actions.running.has(node))}
                        busyLabel={w('starting')}
                        testid="recover-start"
                        onclick={() => startAll(step.start)}>{step.title}</Button>
                    {/if}
                    {#if step.logs}
                      <Button variant="quiet" size="sm" icon="log" onclick={() => app.navigate('logs')}>
                        {w('openLogs')}
                      </Button>
                    {/if}
                  </div>
                {/if}
              </li>
            {/each}
          </ol>
        </section>
      {/if}
      {#if canForce}
        <section aria-labelledby="force-title" class="pad">
          <div class="section-head"><h2 id="force-title">{force('offerTitle')}</h2></div>
          <p class="sm dim">{force('offerText')}</p>
          <div class="do">
            <Button size="sm" testid="force-open" onclick={onforce}>{force('offer')}</Button>
          </div>
        </section>
      {/if}
    </div>
  {/if}
  {#if isOutOfService(overview)}
    <section aria-labelledby="works-title">
      <div class="section-head pad"><h2 id="works-title">{w('worksTitle')}</h2></div>
      <Table label={w('worksTitle')} {columns} rows={works} head="none" />
      {#if cluster.health === 'noQuorum'}
        <div class="clients pad">
          <p class="xs faint">{w('clientsTitle')}</p>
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
  .recovery,
  .clients {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s-1);
  }
  .clients {
    margin-top: var(--s-2);
  }
  .pad {
    padding: 0 var(--gutter);
  }
  .steps {
    counter-reset: step;
    font-size: var(--text-sm);
    line-height: 18px;
  }
  .steps li {
    position: relative;
    padding: 0 0 var(--s-4) 30px;
    counter-increment: step;
  }
  .steps li::before {
    content: counter(step);
    position: absolute;
    left: 0;
    top: 0;
    width: 18px;
    height: 18px;
    border: 1px solid var(--line-3);
    border-radius: 50%;
    background: var(--bg-0);
    font-size: var(--text-xs);
    line-height: 16px;
    text-align: center;
    color: var(--fg-3);
  }
  .steps li::after {
    content: '';
    position: absolute;
    left: 9px;
    top: 20px;
    bottom: 2px;
    width: 1px;
    background: var(--line-2);
  }
  .steps li:last-child::after {
    display: none;
  }
  .steps .now::before {
    background: var(--accent-fill);
    border-color: var(--accent-fill);
    color: var(--on-accent);
  }
  h3 {
    font-size: var(--text-md);
    font-weight: var(--weight-medium);
    color: var(--fg-2);
  }
  .now h3 {
    color: var(--fg-1);
  }
  .steps p {
    margin-top: 2px;
    color: var(--fg-2);
  }
  .do {
    display: flex;
    gap: var(--s-2);
    margin-top: var(--s-2);
  }
</style>
