import type { ClusterHealth } from '#contract/clusters/summary.ts';
import { NO_DIAGNOSIS } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { availabilityOf } from './cluster-snapshot.ts';
import { composeOverview, type OverviewSources } from './compose-overview.ts';
import type { MemberFacts } from './overview-model.ts';

/** Builds the overview of kine, which reveals only whether it serves reads, its revision and its size. */
export function composeKineOverview(
  sources: OverviewSources,
  members: MemberFacts[],
): ClusterOverview {
  const verdicts = { health: healthOf(sources, members), diagnosis: NO_DIAGNOSIS, members: [] };
  const overview = composeOverview(sources, members, verdicts);
  const nodes = overview.nodes.map((node) => ({
    ...node,
    memberId: null,
    term: null,
    dbSizeInUseBytes: null,
    version: null,
  }));
  return { ...overview, clusterIdHex: null, nodes };
}

function healthOf(sources: OverviewSources, members: MemberFacts[]): ClusterHealth {
  const availability = availabilityOf(sources, members);
  if (availability === 'served') return 'healthy';
  return availability === 'interrupted' ? 'degraded' : availability;
}
