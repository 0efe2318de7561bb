import type { Clock } from '#base/clock.ts';
import { type ConnectionType, can } from '#contract/clusters/capabilities.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { WATCH_CALLS, WATCH_STREAMS, type WatchItem } from '#contract/watch/watch.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { toRange } from '../keys/keys.ts';
import type { LeaseInspector } from '../leases/leases.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { latest, queue, type StreamSink } from '../session/stream.ts';
import type { ClusterAccess } from '../users/access.ts';
import { openGuarded } from './guarded-watch.ts';
import { readEvidence } from './history-evidence.ts';
import { PermittedWatch } from './permitted-watch.ts';
import { type OpenWatch, openWatch, sizeOfWatchItem } from './watch.ts';

interface WatchedCluster {
  etcd: EtcdConnection;
  access: ClusterAccess;
  description: ConnectionType;
  leases: LeaseInspector;
  monitor: ClusterMonitor;
  times: { clock: Clock };
  nodeName(endpoint: string): string;
}

type Input = StreamParsed<'watch.open'>;
type Sink = StreamSink<WatchItem>;

export function watchHandlers(
  clusterOf: ClusterLookup<WatchedCluster>,
): FeatureHandlers<`watch.${string}`> {
  /** The watches that report progress, with the IDs of their clusters. */
  const reporting = new Map<OpenWatch, string>();
  return {
    declared: { ...WATCH_CALLS, ...WATCH_STREAMS },
    calls: {
      'watch.evidence': (input) => readEvidence(clusterOf(input), input),
      'watch.requestProgress': async (input) => {
        const { key } = toRange(input);
        const { header } = await clusterOf(input).etcd.range({ key, countOnly: true });
        for (const [watch, id] of reporting) if (id === input.clusterId) watch.requestProgress();
        return { revision: header?.revision ?? 0 };
      },
    },
    streams: {
      'watch.wait': latest((input) => clusterOf(input).monitor.use()),
      'watch.open': queue(sizeOfWatchItem, (input, sink) => {
        const cluster = clusterOf(input);
        const register = (watch: OpenWatch) => {
          if (input.progress) reporting.set(watch, input.clusterId);
          return {
            pause: () => watch.pause?.(),
            resume: () => watch.resume?.(),
            dispose() {
              reporting.delete(watch);
              watch.dispose();
            },
          };
        };
        const open = (part: Input, partSink: Sink) => openRange(cluster, part, partSink);
        if (!input.acceptsReadable) return register(open(input, sink));
        const sources = { access: cluster.access, clock: cluster.times.clock, open };
        return PermittedWatch.open(sources, input, sink).then(register);
      }),
    },
  };
}

function openRange(cluster: WatchedCluster, input: Input, sink: Sink): OpenWatch {
  const nodeName = (endpoint: string) => cluster.nodeName(endpoint);
  const { etcd, times } = cluster;
  const observesLeases = input.observesLeases && can(cluster.description, 'leases');
  const leases = observesLeases ? cluster.leases.watched : undefined;
  const open = () => openWatch(etcd, input, sink, nodeName, times.clock, leases);
  return openGuarded(etcd, input, sink, times.clock, open);
}
