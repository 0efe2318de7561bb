/** Names the data that `connections remove` and `clusters remove` delete with a cluster. */
import type { ContractClient } from '../control/client.ts';

export interface RemovedData {
  /** The number of operations whose undo data is deleted. Null if it is unknown. */
  undoOperations: number | null;
  text: string;
}

export async function removedData(client: ContractClient, clusterId: string): Promise<RemovedData> {
  const { operations } = await client.call('clusters.undoData', { clusterId });
  // Only the browser or window that holds the unsaved changes can count them.
  const drafts = 'any unsaved changes in the app';
  if (operations === 0) return { undoOperations: 0, text: drafts };
  const undo =
    operations === null
      ? 'its undo data, which could not be counted,'
      : `the undo data of ${operations} ${operations === 1 ? 'operation' : 'operations'}`;
  return { undoOperations: operations, text: `${undo} and ${drafts}` };
}
