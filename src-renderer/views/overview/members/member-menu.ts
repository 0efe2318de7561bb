import type { MenuItem } from '#components/overlays/Menu.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { I18n } from '#lib/i18n/i18n.svelte.ts';
import { isUp } from '../overview-model.ts';
import type { ChangeKind, MembersModel } from './members-model.svelte.ts';
import { membersMessages } from './messages.ts';
import type { Row } from './rows.ts';

interface MenuContext {
  cluster: ClusterSummary;
  model: MembersModel;
  /** All rows of the table, from which the leader's menu offers a successor. */
  rows: readonly Row[];
  /** Disables all changes. */
  refusal: string | null;
}

/** Returns the membership changes for a row. */
export function memberMenu(
  row: Row,
  { cluster, model, rows, refusal }: MenuContext,
  i18n: I18n,
): MenuItem[] {
  const { node, member } = row;
  const { table } = model;
  if (member === null || table === null || table.isPartial) return [];
  const w = i18n.messages(membersMessages);
  const items: MenuItem[] = [];
  const add = (
    kind: ChangeKind,
    label: string,
    ownRefusal: string | null = null,
    target: Row = row,
  ): void => {
    items.push({
      id: target === row ? kind : `${kind}-${target.node.name}`,
      label,
      danger: kind === 'remove',
      separated: items.length === 0,
      refusal: refusal ?? ownRefusal,
      run: () => void model.propose(kind, target.member),
    });
  };
  if (member.isLearner) add('promote', w('promote'));
  else if (canTakeOver(row)) add('move', w('moveLeader'));
  else if (node.role === 'leader' && rows.length > 1) {
    const successors = rows.filter(canTakeOver);
    for (const one of successors) add('move', w('handOverTo', { name: one.node.name }), null, one);
    if (successors.length === 0) add('move', w('handOver'), w('noSuccessor'));
  }
  // The peer URLs of a local cluster are fixed by its definition.
  if (!can(cluster, 'processes')) {
    const isFixed = member.isLearner && table.isLearnerUrlFixed === true;
    add('update', w('update'), isFixed ? w('learnerUrlFixed') : null);
  }
  add('remove', w('remove'));
  return items;
}

/** Returns whether the leadership can be transferred to a row's member. */
function canTakeOver({ node, member }: Row): boolean {
  const isWorking = isUp(node) && node.isWorking !== false;
  return member?.isLearner === false && isWorking && node.role !== 'leader';
}
