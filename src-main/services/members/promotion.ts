/** Sends a promotion to a member that can apply it. */

import { scoped } from '#base/disposable.ts';
import { upgradeMessage } from '#messages/upgrade.ts';
import { ClusterService } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { appliesTo } from '#remote/etcd-facts.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { failure } from '../shared/errors.ts';
import { MemberClient } from './member-client.ts';

/** Covers an election, and the first connection to the leader's address. */
const LEADER_WITHIN_MS = 4_000;

interface Promoting {
  etcd: EtcdConnection;
  monitor: ClusterMonitor;
  /** Returns whether the connection names a user, by a password or a certificate. */
  hasUser(): boolean;
}

export async function sendPromotion(
  cluster: Promoting,
  ID: bigint,
  limits: { timeoutMs: number },
): Promise<void> {
  const { etcd, monitor } = cluster;
  if (!needsLeader(cluster)) return etcd.memberPromote(ID, limits);
  await monitor.freshOverview();
  const { nodes } = await monitor.until(
    (overview) =>
      overview.nodes.some(({ role, reach }) => role === 'leader' && reach === 'answers'),
    LEADER_WITHIN_MS,
  );
  const leader = nodes.find(({ role }) => role === 'leader');
  if (leader?.reach !== 'answers') {
    throw failure(
      'FailedPrecondition',
      upgradeMessage('promotionNeedsLeader'),
      upgradeMessage('connectToLeader'),
    );
  }
  using client = scoped(new MemberClient(etcd, leader));
  const channel = await client.connect();
  await channel.unary(ClusterService.memberPromote, { ID }, limits);
}

function needsLeader({ monitor, hasUser }: Promoting): boolean {
  const { usesAuth, members } = monitor.observations();
  const isAffected = members.some(
    ({ status }) => status && appliesTo('followerCannotPromote', status.version),
  );
  return isAffected && usesAuth && hasUser();
}
