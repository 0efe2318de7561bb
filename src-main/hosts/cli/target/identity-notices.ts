import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ContractClient } from '../../control/client.ts';
import { formatBytes } from '../keys/escaping.ts';
import type { Output } from '../output/output.ts';

/** Reports once that a saved cluster has a new ID. Also reports an address of another cluster, and unreadable keys. */
export async function reportIdentity(
  client: ContractClient,
  clusterId: string,
  output: Output,
): Promise<void> {
  const cluster = (await client.call('clusters.list', {})).find(({ id }) => id === clusterId);
  if (cluster === undefined) return;
  printIdentity(cluster, output);
  if (cluster.replacement) await client.call('clusters.dismissReplacement', { clusterId });
}

/** Prints the notices without dismissing any. */
export function printIdentity(cluster: ClusterSummary, output: Output): void {
  if (cluster.wrongCluster !== undefined) output.err(`Warning: ${cluster.wrongCluster.message}\n`);
  if (cluster.unreadable !== undefined) {
    const { count, sample } = cluster.unreadable;
    const names = sample.map((key) => formatBytes(Buffer.from(key), {}) || '""').join(', ');
    const more = count > sample.length ? `, and ${count - sample.length} more` : '';
    output.err(`Warning: there is no permission to read some keys, at or below ${names}${more}.\n`);
  }
  if (cluster.replacement === undefined) return;
  const { previousId, clusterId: newId } = cluster.replacement;
  output.err(
    `The cluster ID of ${cluster.name} changed from ${previousId} to ${newId}, so it was restored or re-created, or its addresses lead elsewhere.\n`,
  );
}
