import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { comparisonOf } from './compare-data.ts';
import { seriesOf } from './series.ts';
import { reportUpgrade, type UpgradedCluster } from './upgrade-check.ts';

export function diagnosisHandlers(
  cluster: ClusterLookup<UpgradedCluster>,
): FeatureHandlers<`diagnosis.${string}`> {
  return {
    calls: {
      'diagnosis.run': ({ clusterId, hash, ...plan }, { signal }) => {
        const diagnosed = cluster({ clusterId });
        const compare = comparisonOf(diagnosed, hash === true, signal);
        return diagnosed.monitor.examine({ ...plan, signal, ...(hash !== false && { compare }) });
      },
      'diagnosis.upgrade': (input, { signal }) => reportUpgrade(cluster(input), input, signal),
      'diagnosis.chooseDeployment': (input) => {
        cluster(input).monitor.chooseDeployment(input.deployment);
        return {};
      },
      'diagnosis.series': (input) => seriesOf(cluster(input).monitor.observations()),
    },
    streams: {},
  };
}
