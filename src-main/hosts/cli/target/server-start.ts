/** Waits for an etcd that is still starting, as etcdctl does during its `--dial-timeout`. */
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { ContractClient } from '../../control/client.ts';
import { overviewWhere } from '../clusters/cluster-state.ts';
import { lacksLeader } from '../status/member-rows.ts';
import { explainFailedConnection, hasOnlyFailures } from './failed-connection.ts';

/**
 * Resolves once a member responds, a wrong TLS setting shows, or `performance.now()` passes the deadline. The caller's
 * own request then reports any failure.
 */
export async function waitForServer(
  client: ContractClient,
  clusterId: string,
  deadlineMs: number,
): Promise<void> {
  const waitFor = (holds: (overview: ClusterOverview) => boolean) =>
    overviewWhere(client, clusterId, deadlineMs - performance.now(), holds);
  const first = await waitFor((now) => isWaitOver(now) || hasOnlyFailures(now));
  if (isWaitOver(first)) return;
  const { hint } = await explainFailedConnection(client, first);
  if (hint === undefined) await waitFor(isWaitOver);
}

function isWaitOver({ cluster, nodes }: ClusterOverview): boolean {
  const { upCount, health, wrongCluster, refusedUser, missingKey } = cluster;
  if (upCount > 0 || nodes.some(lacksLeader)) return true;
  // Waiting changes none of these.
  return health === 'stopped' || (wrongCluster ?? refusedUser ?? missingKey) !== undefined;
}
