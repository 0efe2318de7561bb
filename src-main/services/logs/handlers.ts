import { LOG_CALLS, LOG_STREAMS } from '#contract/logs/logs.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { queue } from '../session/stream.ts';
import { LogFollower, sizeOfLogLines } from './logs.ts';

export function logHandlers(
  supervisor: ClusterLookup<ClusterSupervisor>,
): FeatureHandlers<`logs.${string}`> {
  return {
    declared: { ...LOG_CALLS, ...LOG_STREAMS },
    calls: {
      'logs.older': (input) =>
        supervisor(input).logs(input.node).older(input.beforeSeq, input.limit),
    },
    streams: {
      'logs.follow': queue(
        sizeOfLogLines,
        ({ clusterId, tail }, sink) => new LogFollower(supervisor({ clusterId }), tail, sink),
      ),
    },
  };
}
