import type { ClusterLookup, FeatureHandlers } from '../../session/feature-handlers.ts';
import type { ScenarioService } from './service.ts';
import type { ScenarioCluster } from './stage.ts';

export function scenarioHandlers(
  scenarios: ScenarioService,
  cluster: ClusterLookup<ScenarioCluster>,
): FeatureHandlers<`scenarios.${string}`> {
  return {
    calls: {
      'scenarios.list': () => scenarios.list(),
    },
    streams: {
      'scenarios.play': {
        mode: 'latest',
        open: ({ clusterId, ...play }, sink) => scenarios.play(cluster({ clusterId }), play, sink),
      },
    },
  };
}
