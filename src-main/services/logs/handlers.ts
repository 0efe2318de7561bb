import { LOG_CALLS, LOG_STREAMS } from '#contract/logs/logs.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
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
      'logs.follow': {
        mode: 'queue',
        sizeOf: sizeOfLogLines,
        open: ({ clusterId, tail }, sink) => new LogFollower(supervisor({ clusterId }), tail, sink),
      },
    },
  };
}
