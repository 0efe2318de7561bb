<script lang="ts">
// The cells of one row in MembersTable, except for its actions.

import CopyButton from '#components/CopyButton.svelte';
import RoleMark from '#components/RoleMark.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatBytes, formatInteger, formatLatency } from '#lib/format.ts';
import { overviewMessages } from '../messages.ts';
import { detailText, isBad, stateText } from '../node-state.ts';
import { isLagging, isStuck, isUp, lagOf, shortAddress } from '../overview-model.ts';
import { membersMessages } from './messages.ts';
import { isUnstarted, type Row } from './rows.ts';

interface Props {
  row: Row;
  overview: ClusterOverview;
}

const { row, overview }: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(membersMessages);
const view = useMessages(overviewMessages);

const { node, member } = $derived(row);
const isStopped = $derived(overview.cluster.health === 'stopped');
const isOnDatabase = $derived(can(overview.cluster, 'database'));
const memberId = $derived(member?.id ?? node.memberId);
const advertised = $derived(node.process === null ? (member?.clientUrls ?? []) : []);
const peerUrls = $derived(member?.peerUrls ?? (node.peerUrl === null ? [] : [node.peerUrl]));
const lag = $derived(isUp(node) && node.appliedIndex !== null ? lagOf(node, overview) : null);

/** An unreachable remote member has no role, because it may still be running in any role. */
const roleText = $derived.by(() => {
  const { role, process, isLearner } = node;
  if (isOnDatabase) {
    if (role === 'serving') return w('dbReached');
    return role === 'waiting' ? w('dbNotReached') : '';
  }
  if (process !== null || (role !== 'down' && role !== 'unknown')) return t(`role.${role}`);
  return isLearner ? t('role.learner') : '';
});

/** The problems of the node, or else what identifies its process or how quickly it responds. */
const detail = $derived.by(() => {
  const behind = isLagging(node, overview) ? view('behind', { n: lagOf(node, overview) }) : '';
  const problems = [behind, detailText(node, view)].filter((text) => text !== '').join(', ');
  if (problems !== '') return problems;
  const pid = node.process?.pid ?? null;
  if (pid !== null) return w('pid', { pid: String(pid) });
  return node.latencyMs === null ? '' : w('respondsIn', { time: formatLatency(node.latencyMs) });
});
</script>

<div class="name" role="rowheader">
  <RoleMark role={node.role} label="" muted={isStopped || isStuck(node)} />
  <div class="grow">
    <div class="wraps med">{node.name}</div>
    {#if memberId !== null && memberId !== node.name}
      <div class="second mono ell" title={memberId}>{memberId}</div>
    {/if}
  </div>
</div>
<span role="cell" class={['role', isStopped || isStuck(node) ? 'unknown' : node.role]}>{roleText}</span>
<div role="cell">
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
</div>
<span role="cell" class="version">{node.version ?? ''}</span>
{#if !isOnDatabase}
  <span role="cell" class="lag num" class:t-warn={isLagging(node, overview)}>
    {lag === null ? '' : formatInteger(lag)}
  </span>
  <div
    role="cell"
    class="size num"
    title={node.dbSizeInUseBytes === null ? undefined : w('inUse', { size: formatBytes(node.dbSizeInUseBytes) })}
  >
    {#if node.dbSizeBytes !== null}
      <div>{formatBytes(node.dbSizeBytes)}</div>
      {#if node.quotaBytes !== null}
        <div class="second">{w('ofQuota', { quota: formatBytes(node.quotaBytes) })}</div>
      {/if}
    {/if}
  </div>
{/if}
<div role="cell" class="state" data-testid="member-state">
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
</div>

<style>
  .name,
  .address {
    display: flex;
    align-items: center;
    gap: 10px;
  }
  .address {
    gap: var(--s-1);
    height: 18px;
  }
  /* The copy button is higher than its line, and its focus ring must not be clipped. */
  div:has(> .address) {
    overflow: visible;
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
