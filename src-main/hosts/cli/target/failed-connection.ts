/** Explains why no member of an overview responds, in the words of a command that fails for the same reason. */
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { ContractClient } from '../../control/client.ts';
import { tlsMistakeOf } from '../keys/bulk/reasons.ts';
import { mergedAccess } from './saved-access.ts';

export interface Explained {
  overview: ClusterOverview;
  /** Set if a TLS setting is wrong. The errors of the members then name it. */
  hint?: string | undefined;
}

/** Probes the addresses only if all of them have failed, so that it waits for no member that hangs. */
export async function explainFailedConnection(
  client: ContractClient,
  overview: ClusterOverview,
): Promise<Explained> {
  const { cluster } = overview;
  // Another SSH login could prompt the user.
  const mayProbe = cluster.kind === 'remote' && !cluster.product && cluster.via !== 'ssh';
  if (!mayProbe || !hasOnlyFailures(overview)) return { overview };
  const access = await mergedAccess(client, cluster, {});
  const tests = await client
    .call('clusters.testEndpoints', { ...access, clusterId: cluster.id })
    .catch(() => []);
  const mistakes = new Map(tests.map((test) => [test.endpoint, tlsMistakeOf(test)]));
  const nodes = overview.nodes.map((node) => ({
    ...node,
    error: mistakes.get(node.clientUrl)?.message ?? node.error,
  }));
  return { overview: { ...overview, nodes }, hint: mistakes.values().find(Boolean)?.hint };
}

/** Returns whether the connection to every member has failed, other than by a timeout. */
export function hasOnlyFailures({ cluster, nodes }: ClusterOverview): boolean {
  return cluster.health === 'unreachable' && nodes.every(({ role }) => role === 'down');
}
