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
  /** Disables all changes. */
  refusal: string | null;
}

/** Returns the membership changes for a row. */
export function memberMenu(
  { node, member }: Row,
  { cluster, model, refusal }: MenuContext,
  i18n: I18n,
): MenuItem[] {
  const { table } = model;
  if (member === null || table === null || table.isPartial) return [];
  const w = i18n.messages(membersMessages);
  const items: MenuItem[] = [];
  const add = (kind: ChangeKind, label: string, ownRefusal: string | null = null): void => {
    items.push({
      id: kind,
      label,
      danger: kind === 'remove',
      separated: items.length === 0,
      refusal: refusal ?? ownRefusal,
      run: () => void model.propose(kind, member),
    });
  };
  const canLead = isUp(node) && node.isWorking !== false && node.role !== 'leader';
  if (member.isLearner) add('promote', w('promote'));
  else if (canLead) add('move', w('moveLeader'));
  // The peer URLs of a local cluster are fixed by its definition.
  if (!can(cluster, 'processes')) {
    const isFixed = member.isLearner && table.isLearnerUrlFixed === true;
    add('update', w('update'), isFixed ? w('learnerUrlFixed') : null);
  }
  add('remove', w('remove'));
  return items;
}
