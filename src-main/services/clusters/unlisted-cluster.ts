import { join } from 'node:path';
import { systemClock } from '#base/clock.ts';
import type { AccessSettings } from '#remote/access.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { unlistedTraits } from '../shared/local-access.ts';
import { Cluster } from './cluster.ts';

/** Connects to local nodes without the app's entry for them, and so without its login. Call `disconnect` afterwards. */
export function unlistedCluster(
  supervisor: ClusterSupervisor,
  access: AccessSettings = {},
): Cluster {
  const { id, engine } = supervisor.definition;
  const traits = { ...unlistedTraits(id), engine: engine.kind };
  const operationsDir = join(supervisor.clusterDir, 'operations', id);
  const options = { clock: systemClock, wallClockMs: Date.now, isOnDemand: true, access };
  return Cluster.local(supervisor, () => traits, operationsDir, options);
}
