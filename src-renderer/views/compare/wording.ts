/** Names the sides of a comparison, the kinds of differences and the ways to apply them. */

import { can } from '#contract/clusters/capabilities.ts';
import { PRODUCT_NAMES } from '#contract/clusters/store-address.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { SideName } from '#contract/compare/compare.ts';
import type { CompareKind } from '#contract/compare/kinds.ts';
import { displayBytes, displayText, typedBytes } from '#lib/bytes.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import { otherOrigin } from '#lib/snapshot-origin.ts';
import type { compareMessages } from './messages.ts';
import type { CompareRequest } from './request.ts';
import { shortSideNames } from './side-names.ts';

/** A side that differences can be applied to. */
export interface Direction {
  to: SideName;
  /** The button for one key or a selection, and the button for all listed keys. */
  label: string;
  allLabel: string;
  /** The reason that the cluster cannot be written, or null. */
  refusal: string | null;
  /** Whether the user may write a key of that side. Absent if the permissions were not checked. */
  canWrite?: (key: Uint8Array) => boolean;
}

export interface Wording {
  /** Changes are reverted, a snapshot is restored, and other differences are applied. */
  verb: 'revert' | 'restore' | 'apply';
  clusters: Record<SideName, ClusterSummary | undefined>;
  sides: Record<SideName, string>;
  kinds: Record<CompareKind, string>;
  directions: Direction[];
  /** "ZooKeeper" or "Consul" if a side is one, which has neither revisions nor leases. */
  product: string | undefined;
  /** The warning that one side is a snapshot of another cluster than the other side, or null. */
  otherOrigin: string | null;
}

export function wordingOf(
  w: MessageLookup<typeof compareMessages.en>,
  request: CompareRequest,
  all: readonly ClusterSummary[],
): Wording {
  const { left, right } = request;
  const clusterOf = (side: SideName) => all.find(({ id }) => id === request[side].clusterId);
  const clusters = { left: clusterOf('left'), right: clusterOf('right') };
  const isLive = (side: SideName) => clusters[side] !== undefined && can(clusters[side], 'write');
  const isSnapshot =
    clusters.left !== undefined && can(clusters.left, 'snapshot') && isLive('right');
  const isSameKeys = left.clusterId === right.clusterId && left.prefix === right.prefix;
  const isRevert = isSameKeys && Number(left.revision) > 0 && Number(right.revision) === 0;
  const verb = isRevert ? 'revert' : isSnapshot ? 'restore' : 'apply';
  const label = (side: SideName) => {
    const { clusterId, prefix, revision } = request[side];
    if (verb === 'revert') return w(side === 'left' ? 'before' : 'now');
    if (left.clusterId !== right.clusterId) return displayText(clusters[side]?.name ?? clusterId);
    if (left.prefix !== right.prefix) return displayBytes(typedBytes(prefix)) || '""';
    return revision === '' ? w('current') : w('atRevision', { revision: Number(revision) });
  };
  const names = shortSideNames(label('left'), label('right'));
  const sides = { left: names[0], right: names[1] };
  const kinds = {
    left: verb === 'apply' ? w('onlyIn', { side: sides.left }) : w('deleted'),
    right: verb === 'apply' ? w('onlyIn', { side: sides.right }) : w('added'),
    changed: w(verb === 'apply' ? 'different' : 'changed'),
  };
  // A button's label ends with an ellipsis of its own.
  const targetOf = (to: SideName) => ({ side: sides[to].replace(/…$/, '') });
  const targets: SideName[] = verb === 'apply' ? ['left', 'right'] : ['right'];
  const directions = targets
    .filter((to) => isLive(to) && Number(request[to].revision) === 0)
    .map((to) => ({
      to,
      label: w(`${verb}Button`, targetOf(to)),
      allLabel: w(`${verb}All`, targetOf(to)),
      refusal: clusters[to]?.readOnly ? w('readOnly', { name: clusters[to].name }) : null,
    }));
  const store = clusters.left?.product ?? clusters.right?.product;
  const otherOrigin =
    otherOriginText(w, clusters.left, clusters.right, all) ??
    otherOriginText(w, clusters.right, clusters.left, all);
  const product = store && PRODUCT_NAMES[store];
  return { verb, clusters, sides, kinds, directions, product, otherOrigin };
}

function otherOriginText(
  w: MessageLookup<typeof compareMessages.en>,
  source: ClusterSummary | undefined,
  target: ClusterSummary | undefined,
  all: readonly ClusterSummary[],
): string | null {
  if (source?.snapshot === undefined || target === undefined || !can(target, 'write')) return null;
  const origin = otherOrigin(source.snapshot, target, all);
  return origin && w('otherOrigin', { origin, name: displayText(target.name) });
}
