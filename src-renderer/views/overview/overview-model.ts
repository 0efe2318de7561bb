import { asSentence } from '#api/errors.ts';
import { entriesBehind } from '#common/overview/lag.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { overviewMessages } from './messages.ts';

export type OverviewLookup = MessageLookup<(typeof overviewMessages)['en']>;

/**
 * A node is marked as lagging when it is this many entries behind the highest commit index. Members are polled one
 * after another, so under load even a healthy member appears a few entries behind.
 */
export const LAG_ENTRIES = 100;

/** Returns whether the node responds, even if it denies this user access. */
export function isUp({ reach }: NodeView): boolean {
  return reach === 'answers' || reach === 'refuses';
}

export function isAlive(node: NodeView): boolean {
  const state = node.process?.state;
  if (state === undefined) return isUp(node);
  return state === 'running' || state === 'starting';
}

export function upNodes(overview: ClusterOverview): NodeView[] {
  return overview.nodes.filter(isUp);
}

/** Returns whether a node responds although it makes no progress. */
export function isStuck(node: NodeView): boolean {
  return isUp(node) && node.isWorking === false;
}

/** Returns the error with which the members reject this user, or null if none does. */
export function refusalOf({ nodes }: ClusterOverview): string | null {
  const error = nodes.find(({ reach }) => reach === 'refuses')?.error ?? null;
  return error && asSentence(error);
}

/** Returns 0 if the lag is unknown. */
export function lagOf(node: NodeView, overview: ClusterOverview): number {
  return entriesBehind(node, overview) ?? 0;
}

export function isLagging(node: NodeView, overview: ClusterOverview): boolean {
  return lagOf(node, overview) >= LAG_ENTRIES;
}
