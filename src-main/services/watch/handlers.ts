import type { EtcdConnection } from '../../remote/connection.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { openWatch, weighWatchItem } from './watch.ts';

export function watchHandlers(
  clusterOf: ClusterLookup<{ etcd: EtcdConnection; nodeName(endpoint: string): string }>,
): FeatureHandlers<`watch.${string}`> {
  return {
    calls: {},
    streams: {
      'watch.open': {
        mode: 'queue',
        weigh: weighWatchItem,
        open: (input, sink) => {
          const cluster = clusterOf(input);
          return openWatch(cluster.etcd, input, sink, (endpoint) => cluster.nodeName(endpoint));
        },
      },
    },
  };
}
