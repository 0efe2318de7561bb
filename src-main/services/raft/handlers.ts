import type { Clock } from '#base/clock.ts';
import { hasCode } from '#base/errors.ts';
import { can } from '#contract/clusters/capabilities.ts';
import { FAULT_CALLS } from '#contract/raft/faults.ts';
import { RAFT_STREAMS } from '#contract/raft/raft.ts';
import { READS_STREAMS } from '#contract/raft/reads.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { type ClusterLookup, done, type FeatureHandlers } from '../session/feature-handlers.ts';
import { unsupported } from '../session/protection.ts';
import { latest } from '../session/stream.ts';
import type { Login } from '../users/users.ts';
import { followReads } from './consistency.ts';
import type { RaftInspector } from './raft.ts';

interface RaftCluster {
  etcd: EtcdConnection;
  monitor: ClusterMonitor;
  raft: RaftInspector;
  withRaftAs<T>(user: Login | undefined, work: (raft: RaftInspector) => Promise<T>): Promise<T>;
  times: { clock: Clock; wallClockMs: () => number };
}

export function raftHandlers(
  cluster: ClusterLookup<RaftCluster>,
): FeatureHandlers<`raft.${string}` | `faults.${string}` | `consistency.${string}`> {
  return {
    declared: { ...RAFT_STREAMS, ...FAULT_CALLS, ...READS_STREAMS },
    calls: {
      'faults.set': (input) => done(cluster(input).raft.setFaults(input)),
      'faults.trigger': (input) =>
        cluster(input)
          .withRaftAs(input.user, (raft) => raft.trigger(input))
          .catch((error: unknown) => {
            throw explained(error, cluster(input));
          }),
      'faults.heal': (input) =>
        cluster(input).withRaftAs(input.user, (raft) =>
          done(input.startNodes ? raft.healAll() : raft.heal()),
        ),
    },
    streams: {
      'raft.follow': latest((input, sink) => cluster(input).raft.follow(sink)),
      'faults.follow': latest((input, sink) => cluster(input).raft.faults.follow(sink)),
      'consistency.follow': latest(({ clusterId, key }, sink) =>
        followReads(cluster({ clusterId }), key, sink),
      ),
    },
  };
}

/** An etcd binary rejects the call of our nodes as unknown, and that error would blame its version. */
function explained(error: unknown, { monitor }: RaftCluster): unknown {
  const summary = monitor.summary();
  const isUnsupported = hasCode(error, 'Unsupported');
  const hasOtherNodes = can(summary, 'processes') && !can(summary, 'faults');
  return isUnsupported && hasOtherNodes ? unsupported(summary.name, 'faults') : error;
}
