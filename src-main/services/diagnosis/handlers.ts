import { DIAGNOSIS_CALLS } from '#contract/diagnosis/diagnosis.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { seriesOf } from './series.ts';
import type { UpgradedCluster } from './upgrade-check.ts';

type DiagnosedCluster = Omit<UpgradedCluster, 'storage'> & { equipped(): Promise<UpgradedCluster> };

export function diagnosisHandlers(
  cluster: ClusterLookup<DiagnosedCluster>,
): FeatureHandlers<`diagnosis.${string}`> {
  return {
    declared: DIAGNOSIS_CALLS,
    calls: {
      'diagnosis.run': async ({ clusterId, hash, ...plan }, { signal }) => {
        const diagnosed = cluster({ clusterId });
        // The storage's tool forecasts when the database will be full.
        if (plan.depth === 'full') await diagnosed.equipped();
        const compare = async (leftMs: number) => {
          const { comparisonOf } = await import('./compare-data.ts');
          await comparisonOf(diagnosed, hash === true, signal)(leftMs);
        };
        return diagnosed.monitor.examine({ ...plan, signal, ...(hash !== false && { compare }) });
      },
      'diagnosis.upgrade': async (input, { signal }) => {
        const { reportUpgrade } = await import('./upgrade-check.ts');
        return reportUpgrade(await cluster(input).equipped(), input, signal);
      },
      'diagnosis.chooseDeployment': (input) => {
        cluster(input).monitor.chooseDeployment(input.deployment);
        return {};
      },
      'diagnosis.series': (input) => seriesOf(cluster(input).monitor.observations()),
    },
    streams: {},
  };
}
