import type { NodeView } from '#contract/overview/overview.ts';

/** Returns whether the alarms are unknown, because they come with a member's status and this user may not read that. */
export function areAlarmsHidden(nodes: readonly Pick<NodeView, 'reach'>[]): boolean {
  return (
    nodes.some(({ reach }) => reach === 'refuses') &&
    !nodes.some(({ reach }) => reach === 'answers')
  );
}
