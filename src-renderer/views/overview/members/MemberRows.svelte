<script lang="ts">
// The columns of the members table. MembersTable adds the buttons and their menu.

import type { Snippet } from 'svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import RoleMark from '#components/RoleMark.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatBytes, formatLatency } from '#lib/format.ts';
import { overviewMessages } from '../messages.ts';
import { detailText, isBad, stateText } from '../node-state.ts';
import { isLagging, isStuck, isUp, lagOf, shortAddress } from '../overview-model.ts';
import { membersMessages } from './messages.ts';
import { isUnstarted, type Row } from './rows.ts';

interface Props {
  rows: readonly Row[];
  overview: ClusterOverview;
  buttons: Snippet<[Row]>;
}

const { rows, overview, buttons }: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(membersMessages);
const view = useMessages(overviewMessages);

const isStopped = $derived(overview.cluster.health === 'stopped');
const isOnDatabase = $derived(can(overview.cluster, 'database'));
const lag = ({ node }: Row) =>
  isUp(node) && node.appliedIndex !== null ? lagOf(node, overview) : null;

/** An unreachable remote member has no role, because it may still be running in any role. */
function roleText({ node }: Row): string {
  const { role, process, isLearner } = node;
  if (isOnDatabase) {
    if (role === 'serving') return w('dbReached');
    return role === 'waiting' ? w('dbNotReached') : '';
  }
  if (process !== null || (role !== 'down' && role !== 'unknown')) return t(`role.${role}`);
  return isLearner ? t('role.learner') : '';
}

/** The problems of the node, or else what identifies its process or how quickly it responds. */
function detailOf({ node }: Row): string {
  const behind = isLagging(node, overview) ? view('behind', { n: lagOf(node, overview) }) : '';
  const problems = [behind, detailText(node, view)].filter((text) => text !== '').join(', ');
  if (problems !== '') return problems;
  const pid = node.process?.pid ?? null;
  if (pid !== null) return w('pid', { pid: String(pid) });
  return node.latencyMs === null ? '' : w('respondsIn', { time: formatLatency(node.latencyMs) });
}

const columns: Columns<Row> = $derived([
  { label: w('colName'), kind: 'name', width: grow(84, 1.5), cell: nameCell },
  { label: w(isOnDatabase ? 'colDatabase' : 'colRole'), cell: roleCell },
  { label: w('colAddress'), width: grow(72, 1.5), cell: addressCell },
  { label: w('colVersion'), hideBelow: 730, value: ({ node }) => node.version },
  // The state also reports a lag that matters.
  !isOnDatabase &&
    numeric(w('colLag'), lag, {
      hint: w('lagTitle'),
      width: 'minmax(36px, auto)',
      hideBelow: 810,
      class: ({ node }) => ({ 't-warn': isLagging(node, overview) }),
    }),
  !isOnDatabase && { label: w('colSize'), kind: 'number', hideBelow: 730, cell: sizeCell },
  { label: w('colState'), width: grow(72, 1.3), cell: stateCell, testid: 'member-state' },
  { label: w('colActions'), kind: 'actions', cell: buttons },
]);
</script>

{#snippet nameCell({ node, member }: Row)}
  {@const memberId = member?.id ?? node.memberId}
  <RoleMark role={node.role} label="" muted={isStopped || isStuck(node)} />
  <div class="grow">
    <div class="wraps med">{node.name}</div>
    {#if memberId !== null && memberId !== node.name}
      <div class="second mono ell" title={memberId}>{memberId}</div>
    {/if}
  </div>
{/snippet}

{#snippet roleCell(row: Row)}
  <span class={['role', isStopped || isStuck(row.node) ? 'unknown' : row.node.role]}>{roleText(row)}</span>
{/snippet}

{#snippet addressCell({ node, member }: Row)}
  {@const advertised = node.process === null ? (member?.clientUrls ?? []) : []}
  {@const peerUrls = member?.peerUrls ?? (node.peerUrl === null ? [] : [node.peerUrl])}
  {#if node.clientUrl !== ''}
    <div class="address">
      <span class="mono ell" title={node.clientUrl}>{node.clientUrl.replace(/^https?:\/\//, '')}</span>
      <CopyButton text={node.clientUrl} label={w('copyEndpoint', { endpoint: node.clientUrl })} />
    </div>
  {/if}
  {#if advertised.some((url) => url !== node.clientUrl)}
    {@const text = w('advertises', { urls: advertised.join(', ') })}
    <div class="second ell" title={text}>{text}</div>
  {/if}
  {#if peerUrls.length > 0 && !isOnDatabase}
    <div class="second ell" title={peerUrls.join(', ')}>
      {w('peerUrls', { urls: (node.process === null ? peerUrls : peerUrls.map(shortAddress)).join(', ') })}
    </div>
  {/if}
{/snippet}

{#snippet sizeCell({ node }: Row)}
  {#if node.dbSizeBytes !== null}
    <div title={node.dbSizeInUseBytes === null ? undefined : w('inUse', { size: formatBytes(node.dbSizeInUseBytes) })}>
      {formatBytes(node.dbSizeBytes)}
    </div>
    {#if node.quotaBytes !== null}
      <div class="second">{w('ofQuota', { quota: formatBytes(node.quotaBytes) })}</div>
    {/if}
  {/if}
{/snippet}

{#snippet stateCell(row: Row)}
  {@const { node } = row}
  {@const detail = detailOf(row)}
  {#if isUnstarted(row)}
    <div class="t-warn">{w('notStarted')}</div>
  {:else}
    <div
      class="ell"
      class:t-danger={isBad(node)}
      title={node.reach === 'unseen' && node.isWorking !== false ? w('unseenTitle') : undefined}
    >{stateText(node, view, app)}</div>
    {#if detail !== ''}<div class="second ell" title={detail}>{detail}</div>{/if}
  {/if}
{/snippet}

<Table
  label={w('title')}
  {columns}
  {rows}
  key={({ node }) => node.name}
  rowAttributes={({ node }) => ({
    'data-testid': `node-${node.name}`,
    'data-role': node.role,
    'data-learner': node.isLearner,
    'data-working': node.isWorking,
    'data-state': node.process?.state,
  })}
  tall
  testid="nodes"
/>

<style>
  .address {
    display: flex;
    align-items: center;
    gap: var(--s-1);
    height: 18px;
  }
  /* Names often differ only at their end. */
  .wraps {
    white-space: normal;
    overflow-wrap: anywhere;
  }
  .second {
    font-size: var(--text-xs);
    line-height: 16px;
    color: var(--fg-3);
  }
  .role.leader {
    color: var(--leader);
    font-weight: var(--weight-medium);
  }
  .role.follower {
    color: var(--follower);
  }
  .role.waiting,
  .role.candidate {
    color: var(--candidate);
    font-weight: var(--weight-medium);
  }
  .role.learner {
    color: var(--learner);
  }
  .role.down {
    color: var(--down);
    font-weight: var(--weight-medium);
  }
  .role.unknown {
    color: var(--fg-3);
  }
</style>
