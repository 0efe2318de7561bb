<script lang="ts">
import type { MemberRow, MemberTable } from '../../../src-main/contract/members/members.ts';
import { localize } from '../../api/client.ts';
import IconButton from '../../components/IconButton.svelte';
import Menu from '../../components/Menu.svelte';
import RoleMark from '../../components/RoleMark.svelte';
import { useMessages, useT } from '../../lib/context.ts';
import { formatBytes, formatInteger } from '../../lib/format.ts';
import type { ChangeKind } from './members-model.svelte.ts';
import { membersMessages } from './messages.ts';

interface Props {
  table: MemberTable;
  managesNodes: boolean;
  /** The reason why membership changes are disabled, if they are. */
  refusal: string | null;
  onchange: (kind: ChangeKind, member: MemberRow) => void;
}

const { table, managesNodes, refusal, onchange }: Props = $props();
const t = useT();
const w = useMessages(membersMessages);

let menuOf = $state<MemberRow | null>(null);
let anchor = $state<HTMLElement>();

const items = $derived.by(() => {
  const member = menuOf;
  if (member === null) return [];
  const item = (kind: ChangeKind, label: string, danger = false) => ({
    id: kind,
    label,
    danger,
    refusal: refusal ?? (kind === 'update' && isUrlFixed(member) ? w('learnerUrlFixed') : null),
    run: () => onchange(kind, member),
  });
  return [
    ...(member.isLearner ? [item('promote', w('promote'))] : []),
    ...(!member.isLearner && member.isUp && member.id !== table.leaderId
      ? [item('move', w('moveLeader'))]
      : []),
    ...(managesNodes ? [] : [item('update', w('update'))]),
    item('remove', w('remove'), true),
  ];
});

function isUrlFixed(member: MemberRow): boolean {
  return member.isLearner && table.isLearnerUrlFixed === true;
}

/** The role is unknown for a member that is not visible or that denies this user access. */
function roleText({ isLearner, role }: MemberRow): string {
  if (isLearner) return t('role.learner');
  return role === 'unknown' ? '' : t(`role.${role}`);
}

function healthOf(member: MemberRow): string {
  if (member.isUp) return w('up');
  if (member.clientUrls.length === 0) return w('notStarted');
  return member.isUnseen ? w('unseen') : w('down');
}

function openMenu(event: MouseEvent, member: MemberRow): void {
  anchor = event.currentTarget as HTMLElement;
  menuOf = member;
}
</script>

<div class="tbl members" role="table" aria-label={w('tableLabel')} data-testid="members-list">
  <div class="tr th" role="row">
    <span role="columnheader">{w('colName')}</span>
    <span role="columnheader">{w('colId')}</span>
    <span role="columnheader">{w('colRole')}</span>
    <span role="columnheader">{w('colUrls')}</span>
    <span role="columnheader">{w('colVersion')}</span>
    <span role="columnheader" class="num" title={w('lagTitle')}>{w('colLag')}</span>
    <span role="columnheader" class="num">{w('colSize')}</span>
    <span role="columnheader">{w('colHealth')}</span>
    <span role="columnheader"><span class="sr-only">{w('colActions')}</span></span>
  </div>
  {#each table.members as member (member.id)}
    {@const name = member.name || w('notStarted')}
    <div
      class="tr"
      role="row"
      data-testid="member-row"
      data-name={member.name}
      data-role={member.role}
      data-learner={member.isLearner}
    >
      <span class="name" role="rowheader">
        <RoleMark role={member.role} label="" />
        <span class="med ell" class:faint={member.name === ''}>{name}</span>
      </span>
      <span role="cell" class="mono ell" title={member.id}>{member.id}</span>
      <span role="cell" class="t-{member.role}">
        {roleText(member)}
      </span>
      <span role="cell" class="urls mono">
        <span class="ell" title={member.peerUrls.join(', ')}>{member.peerUrls.join(', ')}</span>
        <span class="ell dim" title={member.clientUrls.join(', ')}
          >{member.clientUrls.join(', ')}</span>
      </span>
      <span role="cell">{member.version ?? ''}</span>
      <span role="cell" class="num">
        {member.raftLag === null ? '' : formatInteger(member.raftLag)}
      </span>
      <span role="cell" class="num">
        {member.dbSizeBytes === null || !member.isUp ? '' : formatBytes(member.dbSizeBytes)}
      </span>
      <span
        role="cell"
        class={['ell', { 't-warn': !member.isUp && !member.isUnseen }]}
        title={member.error !== null ? localize(member.error) : (member.isUnseen ? w('unseenTitle') : undefined)}
      >{healthOf(member)}</span>
      <span role="cell">
        {#if !table.isPartial}
          <IconButton
            icon="more"
            size="sm"
            label={w('actions', { name })}
            haspopup="menu"
            expanded={menuOf?.id === member.id}
            testid="member-menu"
            onclick={(event) => openMenu(event, member)}
          />
        {/if}
      </span>
    </div>
  {/each}
</div>
<Menu
  open={menuOf !== null}
  {anchor}
  label={w('actions', { name: menuOf?.name ?? '' })}
  {items}
  align="end"
  testid="member-menu-items"
  onclose={() => {
    menuOf = null;
  }}
/>

<style>
  .members {
    grid-template-columns:
      minmax(96px, 1fr) minmax(96px, 140px) 84px minmax(180px, 2fr) 72px 64px 88px
      96px calc(var(--h-control-sm) + var(--gutter) + var(--s-2));
  }
  .tr {
    column-gap: var(--s-3);
  }
  .tr > :nth-child(8) {
    padding-left: var(--s-2);
  }
  /* Limits the width, because a row is hard to read when its cells are far apart. */
  @container pane (min-width: 1400px) {
    .members {
      grid-template-columns:
        minmax(96px, 1fr) 160px minmax(84px, 0.6fr) minmax(180px, 1.2fr) minmax(72px, 0.5fr)
        minmax(64px, 0.4fr) minmax(88px, 0.5fr) minmax(96px, 0.8fr)
        calc(var(--h-control-sm) + var(--gutter) + var(--s-2));
    }
  }
  /* A narrow table keeps the columns that identify a member, and its actions. */
  @container pane (max-width: 960px) {
    .members {
      grid-template-columns:
        minmax(80px, 1fr) 76px minmax(150px, 2fr) 64px 72px 88px
        calc(var(--h-control-sm) + var(--gutter) + var(--s-2));
    }
    .tr > :nth-child(2),
    .tr > :nth-child(6) {
      display: none;
    }
  }
  @container pane (max-width: 660px) {
    .members {
      grid-template-columns:
        minmax(64px, 1fr) 72px minmax(150px, 2fr) 72px 92px
        calc(var(--h-control-sm) + var(--gutter) + var(--s-2));
    }
    .tr > :nth-child(5) {
      display: none;
    }
  }
  .tr:not(.th) {
    min-height: 44px;
  }
  .name {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    min-width: 0;
  }
  .urls {
    display: flex;
    flex-direction: column;
    min-width: 0;
  }
</style>
