<script lang="ts">
// The columns of the members table. MembersTable adds the buttons and their menu.

import type { Snippet } from 'svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { overviewMessages } from '../messages.ts';
import {
  dataLabel,
  detailText,
  formatAge,
  isBad,
  recoveryAction,
  syncText,
} from '../node-state.ts';
import { isLagging, isStuck } from '../overview-model.ts';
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

const NUMBER_WIDTH = 'minmax(52px, auto)';
/** The additional width of a row with a reason, or with a button such as Resume. */
const PROBLEM_PX = 140;

const isStopped = $derived(overview.cluster.health === 'stopped');
const isOnDatabase = $derived(can(overview.cluster, 'database'));
const hasProcesses = $derived(can(overview.cluster, 'processes'));
const extraPx = $derived(
  rows.some(({ node }) => recoveryAction(node) !== null || node.error !== null) ? PROBLEM_PX : 0,
);

const ROLE_CLASSES: Record<Row['node']['role'], string> = {
  leader: 't-leader med',
  follower: 'dim',
  candidate: 't-candidate med',
  learner: 't-learner',
  serving: '',
  waiting: 't-candidate med',
  down: 't-down med',
  unknown: 'faint',
};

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

function uptimeOf({ node: { process } }: Row): string {
  if (process?.state !== 'running' || process.startedAtMs === null) return '';
  return formatAge(app.nowMs - process.startedAtMs, app.i18n.language);
}

const columns: Columns<Row> = $derived([
  { label: w('colName'), kind: 'name', width: 'minmax(84px, auto)', cell: nameCell },
  {
    label: w(isOnDatabase ? 'colDatabase' : 'colRole'),
    width: 'minmax(64px, auto)',
    cell: roleCell,
  },
  { label: w('colAddress'), kind: 'inline', width: 'minmax(96px, auto)', cell: addressCell },
  { label: w('colState'), width: grow(84), cell: stateCell, testid: 'member-state' },
  !isOnDatabase &&
    numeric(w('colSize'), ({ node }) => node.dbSizeBytes, {
      format: formatBytes,
      width: NUMBER_WIDTH,
      hideBelow: 480 + extraPx,
    }),
  // The uptime of a remote member is unknown.
  hasProcesses
    ? numeric(w('colUp'), uptimeOf, { width: NUMBER_WIDTH, hideBelow: 540 + extraPx })
    : numeric(w('colVersion'), ({ node }) => node.version, {
        width: NUMBER_WIDTH,
        hideBelow: 540 + extraPx,
      }),
  { label: w('colActions'), kind: 'actions', cell: buttons },
]);
</script>

{#snippet nameCell({ node }: Row)}
  <span class="wraps strong">{node.name}</span>
{/snippet}

{#snippet roleCell(row: Row)}
  <span class={ROLE_CLASSES[isStopped || isStuck(row.node) ? 'unknown' : row.node.role]}>{roleText(row)}</span>
{/snippet}

{#snippet addressCell({ node }: Row)}
  {#if node.clientUrl !== ''}
    <span class="wraps mono" title={node.clientUrl}>{node.clientUrl.replace(/^https?:\/\//, '')}</span>
    <CopyButton text={node.clientUrl} label={w('copyEndpoint', { endpoint: node.clientUrl })} />
  {/if}
{/snippet}

{#snippet stateCell(row: Row)}
  {@const { node } = row}
  {@const detail = detailText(node, view)}
  {#if isUnstarted(row)}
    <div class="t-warn">{w('notStarted')}</div>
  {:else}
    <div
      class={['wraps', isBad(node) || dataLabel(node, overview) ? 't-danger' : isLagging(node, overview) ? 't-warn' : 'dim']}
      title={node.reach === 'unseen' && node.isWorking !== false ? w('unseenTitle') : undefined}
    >{syncText(node, overview, view, app)}</div>
    {#if detail !== ''}<div class="second wraps line-clamp xs faint" title={detail}><span class:t-danger={node.warnings.length > 0}>{detail}</span></div>{/if}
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
  /* Names and addresses often differ only at their end. */
  .wraps {
    white-space: normal;
    overflow-wrap: anywhere;
  }
  .second {
    --lines: 4;
  }
</style>
