import { SCENARIO_CALLS, SCENARIO_STREAMS } from '#contract/raft/scenarios.ts';
import type { ClusterLookup, FeatureHandlers } from '../../session/feature-handlers.ts';
import { latest } from '../../session/stream.ts';
import type { ScenarioService } from './service.ts';
import type { ScenarioCluster } from './stage.ts';

export function scenarioHandlers(
  scenarios: ScenarioService,
  cluster: ClusterLookup<ScenarioCluster>,
): FeatureHandlers<`scenarios.${string}`> {
  return {
    declared: { ...SCENARIO_CALLS, ...SCENARIO_STREAMS },
    calls: {
      'scenarios.list': () => scenarios.list(),
      'scenarios.next': async (input) => {
        scenarios.next(cluster(input), input.after);
        return {};
      },
      'scenarios.stop': async (input) => {
        scenarios.stop(cluster(input));
        return {};
      },
    },
    streams: {
      'scenarios.play': latest((input, sink) =>
        scenarios.play(cluster(input), input.scenario, sink),
      ),
    },
  };
}
