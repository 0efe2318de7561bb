<script lang="ts">
import { onMount, untrack } from 'svelte';
import { can } from '../../../src-main/contract/clusters/capabilities.ts';
import type { MemberRow } from '../../../src-main/contract/members/members.ts';
import { quorumEffect } from '../../../src-main/contract/members/quorum.ts';
import { errorText } from '../../api/client.ts';
import Button from '../../components/Button.svelte';
import EmptyState from '../../components/EmptyState.svelte';
import Notice from '../../components/Notice.svelte';
import Skeleton from '../../components/Skeleton.svelte';
import { useAccess } from '../../lib/access.svelte.ts';
import { useApp, useMessages, useT } from '../../lib/context.ts';
import { joinSentences } from '../../lib/format.ts';
import type { ViewProps } from '../../lib/view.ts';
import ChangeDialog from './ChangeDialog.svelte';
import MembersTable from './MembersTable.svelte';
import { type ChangeKind, MembersModel } from './members-model.svelte.ts';
import { membersMessages } from './messages.ts';

const { cluster, client }: ViewProps = $props();
const app = useApp();
const t = useT();
const w = useMessages(membersMessages);
const model = untrack(() => new MembersModel(client, cluster.id));

const access = useAccess();
const refusal = $derived.by(() => {
  // Only root may change the membership.
  if (access.isRestricted) return t('common.rootOnly', { user: access.user?.name ?? '' });
  return cluster.health === 'noQuorum' ? w('refuseNoQuorum') : null;
});

let dialog = $state.raw<{ kind: ChangeKind; member: MemberRow | null } | null>(null);

/** The last member list is hidden while the cluster is unreachable, because it may be out of date. */
const isLost = $derived(cluster.health === 'unreachable' && model.problem !== null);
const table = $derived(isLost ? null : model.table);
const managesNodes = $derived(can(cluster, 'processes'));
const isStopped = $derived(cluster.health === 'stopped');
const quorum = $derived(table === null ? null : quorumEffect(table.members, 'add', null).before);
const spare = $derived.by(() => {
  if (quorum === null) return '';
  if (quorum.unseen > 0) return w('spareUnseen', { n: quorum.unseen });
  if (quorum.spare < 0) return w('spareLost');
  return quorum.spare === 0 ? w('spareNone') : w('spareMore', { n: quorum.spare });
});

onMount(() => {
  void model.follow();
  return () => model.dispose();
});

/** Returns the completion callback of a change. By the time it runs, another dialog may be open. */
function doneWith(kind: ChangeKind, member: MemberRow | null): () => void {
  return () => {
    const name = member?.name || (member?.id ?? '');
    const text = {
      add: w('doneAdd'),
      promote: w('donePromote', { name }),
      update: w('doneUpdate', { name }),
      remove: w('doneRemove', { name }),
      move: w('doneMove', { name }),
    };
    if (dialog?.kind === kind && dialog.member === member) dialog = null;
    app.toasts.done(text[kind]);
  };
}
</script>

<div class="view" data-testid="view-members">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" role="status" data-testid="members-sentence">
      {table?.isPartial
        ? w('summaryPartial')
        : quorum === null
        ? isStopped || model.problem !== null
          ? ''
          : w('summaryLoading')
        : w('summary', { voters: w('voters', { n: quorum.voters }), quorum: quorum.quorum, spare })}
    </p>
    <div class="acts">
      <Button
        icon="plus"
        disabled={table === null || table.isPartial || isStopped || refusal !== null}
        title={refusal ?? undefined}
        testid="member-add"
        onclick={() => {
          dialog = { kind: 'add', member: null };
        }}
      >{w('add')}</Button>
    </div>
  </header>
  {#if isStopped}<Notice>{w('stopped')}</Notice>{/if}
  {#if table !== null && table.unsettled.length > 0}
    <Notice tone="warn" testid="members-unsettled">
      {w('unsettled', { names: table.unsettled.join(', ') })}
    </Notice>
  {/if}
  {#if table !== null && model.problem !== null && !isStopped}
    <Notice tone="warn">{w('failed', { error: errorText(model.problem) })}</Notice>
  {/if}
  {#if table !== null}
    <MembersTable
      {table}
      {managesNodes}
      {refusal}
      onchange={(kind, member) => {
        dialog = { kind, member };
      }}
    />
  {:else if model.problem !== null && !isStopped}
    <EmptyState title={w('failedTitle')} text={joinSentences(errorText(model.problem), w('failedAgain'))} />
  {:else if !isStopped}
    <Skeleton rows={3} columns={['96px', '120px', '72px', '180px', '64px']} />
  {/if}
</div>

{#if dialog !== null && table !== null}
  {@const { kind, member } = dialog}
  <ChangeDialog
    {kind}
    {member}
    {table}
    {managesNodes}
    reach={cluster}
    run={(input) => model.change(kind, member, input)}
    ondone={doneWith(kind, member)}
    onclose={() => {
      dialog = null;
    }}
  />
{/if}
