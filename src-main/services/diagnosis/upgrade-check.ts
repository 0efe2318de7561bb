/** Collects the evidence for the upgrade check, and reports its results and steps. */
import { phrase } from '#common/diagnosis/step.ts';
import type { CallParsed } from '#contract/calls.ts';
import { withSymptoms } from '#contract/diagnosis/findings.ts';
import type { UpgradeCheck, UpgradeReport } from '#contract/diagnosis/upgrade.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { upgradeMessage } from '#messages/upgrade.ts';
import type { Access } from '#remote/access.ts';
import { appliesTo, fatalVariables, type Upgrade } from '#remote/etcd-facts.ts';
import { probeV2Api } from '../keys/v2-keys.ts';
import type { ClusterAccess } from '../users/access.ts';
import { comparisonOf, type DiagnosedCluster, wasLimited } from './compare-data.ts';
import { situationOf } from './plan/situation.ts';
import { planUpgrade } from './plan/upgrade.ts';
import { findSafetyGaps } from './rules/restart-safety.ts';
import { withoutStale } from './rules/stale.ts';
import { type Judgements, judgeUpgrade, type UpgradeEvidence, worstOf } from './rules/upgrade.ts';
import { findPath } from './rules/upgrade-path.ts';
import { compareDatabases, NOT_DOWNLOADED, type StoredCluster } from './stored-members.ts';

const V2_TIMEOUT_MS = 5_000;

export type UpgradedCluster = StoredCluster &
  DiagnosedCluster & {
    access: Pick<ClusterAccess, 'current'>;
    connectionSettings(): { access: Access };
  };

export async function reportUpgrade(
  cluster: UpgradedCluster,
  { download, deployment, metricsEndpoints }: CallParsed<'diagnosis.upgrade'>,
  signal: AbortSignal,
): Promise<UpgradeReport> {
  const { monitor } = cluster;
  await monitor.examine({ depth: 'status', metricsEndpoints, signal });
  // The long examination is of no use without a known upgrade.
  const first = findPath(situationOf(withoutStale(monitor.observations())));
  if (first.upgrade === undefined) return reportNoPath(first.from);
  const compare = comparisonOf(cluster, download, signal);
  const plan = { depth: 'full', deployment, metricsEndpoints, compare, signal } as const;
  const { nodes, diagnosis } = await monitor.examine(plan);
  const seen = withoutStale(monitor.observations());
  const situation = { ...situationOf(seen), deployment: diagnosis.deployment ?? null };
  const path = findPath(situation);
  const { upgrade } = path;
  if (upgrade === undefined) return reportNoPath(path.from);
  const databases = await compareDatabases(cluster, nodes, download, signal);
  const judgements = judgeUpgrade({
    seen,
    findings: withSymptoms(diagnosis.findings),
    gaps: findSafetyGaps(seen, diagnosis.checks),
    path,
    upgrade,
    databases,
    v2Servers: await findV2Servers(cluster, upgrade.rejectsV2Data ? nodes : [], signal),
  });
  const relevant = appliesTo('listsMembersOfDatabase', upgrade.to) ? [...databases.values()] : [];
  const needsDownload = relevant.includes(NOT_DOWNLOADED) || wasLimited(seen);
  const stale = relevant
    .flatMap((database) => ('stale' in database ? database.stale : []))
    .filter((row, i, all) => all.findIndex(({ id }) => id === row.id) === i);
  const checks = (Object.keys(judgements) as UpgradeCheck['id'][]).map((id) =>
    summarize(id, judgements),
  );
  const isRestricted = (await cluster.access.current()).kind === 'restricted';
  const limits = { needsDownload, wasUnlimited: download, isRestricted };
  return {
    target: upgrade.to,
    result: worstOf(checks),
    summary: summaryOf(upgrade, checks),
    checks,
    steps: planUpgrade(situation, { upgrade, judgements, stale, ...limits }),
    needsDownload,
    deployment: situation.deployment,
  };
}

async function findV2Servers(
  cluster: UpgradedCluster,
  nodes: readonly NodeView[],
  signal: AbortSignal,
): Promise<UpgradeEvidence['v2Servers']> {
  const { access } = cluster.connectionSettings();
  const timeout = AbortSignal.timeout(Math.ceil(V2_TIMEOUT_MS * access.timeoutFactor));
  const found = await Promise.all(
    nodes
      .filter(({ reach }) => reach === 'answers')
      .map(async ({ name, clientUrl }) => {
        const api = await probeV2Api(clientUrl, access, AbortSignal.any([signal, timeout]));
        return api === null ? [] : [[name, api] as const];
      }),
  );
  return new Map(found.flat());
}

function summaryOf(upgrade: Upgrade, checks: readonly UpgradeCheck[]): UpgradeReport['summary'] {
  const [result, version] = [worstOf(checks), upgrade.to];
  const variables = fatalVariables(upgrade).join(', ');
  if (result === 'yes' && variables !== '')
    return phrase(upgradeMessage('summary.unlessVariable', { version, variables }));
  const isClean = checks.every((check) => check.id === 'v2-data' || check.result === 'yes');
  const key = result === 'unknown' && isClean ? 'unlessV2' : result;
  return phrase(upgradeMessage(`summary.${key}`, { version }));
}

function reportNoPath(version: string): UpgradeReport {
  const summary = phrase(
    version ? upgradeMessage('summary.noPath', { version }) : upgradeMessage('summary.noVersion'),
  );
  return { target: null, result: 'unknown', summary, checks: [], steps: [], needsDownload: false };
}

/** Members with the same detail share a line. */
function summarize(id: UpgradeCheck['id'], judgements: Judgements): UpgradeCheck {
  const details = new Map<string, UpgradeCheck['details'][number]>();
  for (const { member, detail } of judgements[id]) {
    if (detail === undefined) continue;
    const { text, ref } = detail;
    const members = [...(details.get(text)?.members ?? []), ...(member === null ? [] : [member])];
    details.set(text, { members: [...new Set(members)], phrase: { text, ref } });
  }
  const title = phrase(upgradeMessage(`title.${id}`));
  return { id, title, result: worstOf(judgements[id]), details: [...details.values()] };
}
