import type { CallParsed } from '#contract/calls.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { upgradeMessage } from '#messages/upgrade.ts';
import { appliesTo } from '#remote/etcd-facts.ts';
import { mayBeStale } from '../diagnosis/rules/stale.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { failure } from '../shared/errors.ts';

/** Returns whether the member is stale. Throws FailedPrecondition if removing it may crash the other members. */
export async function checkStaleRemoval(
  monitor: ClusterMonitor,
  { clusterId, id, isPrepared, insist }: CallParsed<'members.remove'>,
): Promise<boolean> {
  const isTarget = ({ memberId }: NodeView): boolean => memberId === id;
  const known = (await monitor.freshOverview()).nodes;
  const mayListStale = known.some(
    ({ version }) => version && appliesTo('listsMembersOfDatabase', version),
  );
  if (!mayListStale || known.find(isTarget)?.reach === 'answers') return false;
  const { nodes } = await monitor.examine({ depth: 'progress' });
  const target = nodes.find(isTarget);
  if (target === undefined) return false;
  if (!target.isStale) {
    if (isPrepared || insist || !mayBeStale(monitor.observations(), id)) return false;
    const message = upgradeMessage('mayBeStale', { name: target.name });
    throw failure(
      'FailedPrecondition',
      message,
      upgradeMessage('confirmNotStale', { id, clusterId }),
    );
  }
  const mayCrash = nodes.some(
    ({ isStale, version }) =>
      !isStale && (version === null || appliesTo('staleRemovalCrashes', version)),
  );
  if (isPrepared || !mayCrash) return true;
  const message = upgradeMessage('staleRemoval', { name: target.name });
  throw failure('FailedPrecondition', message, upgradeMessage('followPlan'));
}
