import type { Clock } from '#base/clock.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { openWatch, sizeOfWatchItem } from './watch.ts';

export function watchHandlers(
  clusterOf: ClusterLookup<{
    etcd: EtcdConnection;
    times: { clock: Clock };
    nodeName(endpoint: string): string;
  }>,
): FeatureHandlers<`watch.${string}`> {
  return {
    calls: {},
    streams: {
      'watch.open': {
        mode: 'queue',
        sizeOf: sizeOfWatchItem,
        open: (input, sink) => {
          const cluster = clusterOf(input);
          const nodeName = (endpoint: string) => cluster.nodeName(endpoint);
          return openWatch(cluster.etcd, input, sink, nodeName, cluster.times.clock);
        },
      },
    },
  };
}
