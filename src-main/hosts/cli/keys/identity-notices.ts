import type { ContractClient } from '../../control/client.ts';
import type { Output } from '../output.ts';

/** Reports once that a saved cluster has a new ID, and reports an address that leads to another cluster. */
export async function reportIdentity(
  client: ContractClient,
  clusterId: string,
  output: Output,
): Promise<void> {
  const cluster = (await client.call('clusters.list', {})).find(({ id }) => id === clusterId);
  if (cluster?.wrongCluster !== undefined) output.err(`Warning: ${cluster.wrongCluster.message}\n`);
  if (cluster?.replacement === undefined) return;
  const { previousId, clusterId: newId } = cluster.replacement;
  output.err(
    `The cluster ID of ${cluster.name} changed from ${previousId} to ${newId}, so it was restored or re-created, or its addresses lead elsewhere.\n`,
  );
  await client.call('clusters.dismissReplacement', { clusterId });
}
