/** Calls about the data that goes with a cluster when it is removed. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster } from '../fields.ts';

export const REMOVAL_CALLS = {
  /** Counts the operations whose undo data `clusters.remove` would delete. Null if they cannot be counted. */
  'clusters.undoData': {
    input: inCluster({}),
    output: gives<{ operations: number | null }>(),
    effect: 'app',
  },
  /** Reports what became of the clusters for which a browser stores data. */
  'clusters.checkStorageIds': {
    input: z.object({ storageIds: z.array(z.string().max(200)).max(10_000) }).strict(),
    output: gives<StorageIdCheck>(),
    effect: 'app',
  },
} as const satisfies Calls;

/** An id in neither list is unknown: its cluster may be in another data folder, or in a damaged file. */
export interface StorageIdCheck {
  dataDir: string;
  /** The storage ids of all clusters in the list, except snapshots. */
  listed: string[];
  /** Those of the given ids whose clusters are known to have been removed from this data folder. */
  removed: string[];
}
