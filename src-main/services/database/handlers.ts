import { DATABASE_CALLS, DATABASE_STREAMS } from '#contract/database/database.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { latest } from '../session/stream.ts';
import type { DatabaseInspector } from './database.ts';

export function databaseHandlers(
  cluster: ClusterLookup<{ database: DatabaseInspector }>,
): FeatureHandlers<`database.${string}`> {
  return {
    declared: { ...DATABASE_CALLS, ...DATABASE_STREAMS },
    calls: {
      'database.samples': ({ clusterId, afterMs }) =>
        cluster({ clusterId }).database.samplesAfter(afterMs),
    },
    streams: {
      'database.follow': latest((input, sink) => cluster(input).database.follow(sink)),
    },
  };
}
