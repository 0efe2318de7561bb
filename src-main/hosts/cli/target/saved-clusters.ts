/** Decides which saved cluster a command refers to. */

import { shownName } from '#common/escapes.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { hostAndPort, parseEndpoint } from '#remote/endpoint.ts';
import type { ContractClient } from '../../control/client.ts';
import { currentOverview, runningEndpoints } from '../clusters/cluster-state.ts';
import { findCluster, requireLocal, sharedNameWarning, title } from '../clusters/find-cluster.ts';
import { type Output, UsageError } from '../output/output.ts';
import { dataDirFlag, suggest } from '../suggested-command.ts';
import type { Addresses } from './address.ts';
import { CLUSTER_VARIABLE, defaultCluster } from './default-cluster.ts';
import { isSameSocket } from './saved-addresses.ts';

export class SeveralClustersError extends UsageError {}

/** Returns the cluster in --cluster, else that in the variable, else the only one. Throws UsageError, NotFound. */
export function namedCluster(
  clusters: readonly ClusterSummary[],
  client: ContractClient,
  flags: { cluster?: string; endpoints?: string; dataDir?: string; isLocalOnly?: boolean },
  output: Output,
): ClusterSummary {
  const wanted = flags.cluster ?? defaultCluster(flags);
  if (wanted === undefined) return onlyCluster(clusters, process.env, flags.dataDir);
  if (flags.cluster === undefined) requireDefault(clusters, wanted);
  const found = findCluster(clusters, wanted);
  if (flags.isLocalOnly === true) requireLocal(found, client);
  const warning = sharedNameWarning(clusters, wanted, client);
  if (warning !== '') output.err(warning);
  return found;
}

/** Throws UsageError unless exactly one cluster is saved. */
function onlyCluster(
  listed: readonly ClusterSummary[],
  env: NodeJS.ProcessEnv,
  dataDir: string | undefined,
): ClusterSummary {
  // A test that happens to be running must not change which cluster a command refers to.
  const clusters = listed.filter(({ kind }) => kind !== 'test');
  const [first, second] = clusters;
  if (first === undefined) {
    const command = suggest(['clusters', 'create', 'dev'], dataDirFlag({ dataDir }));
    const hint = `pass --endpoints, or create a cluster: ${command}`;
    throw new UsageError('there are no saved clusters', hint);
  }
  if (second !== undefined) {
    const message = `there are ${clusters.length} clusters: ${clusters.map(title).join(', ')}`;
    throw new SeveralClustersError(
      message,
      `select one with --cluster, or set ${CLUSTER_VARIABLE}`,
    );
  }
  // etcdctl falls back to this machine if the variable is empty, and never to a remote cluster.
  if (first.kind === 'remote' && env.ETCDCTL_ENDPOINTS === '') {
    const hint = `set it to an address, or use --cluster ${first.id} for ${first.name}`;
    throw new UsageError('ETCDCTL_ENDPOINTS is empty', hint);
  }
  return first;
}

export interface AddressMatch {
  cluster: ClusterSummary;
  /** False if the cluster has only some of the addresses, or has them with another scheme. */
  isExact: boolean;
}

/** Returns the saved cluster at these addresses, or null. Throws UsageError if there are several, none of them `preferred`. */
export async function clusterAt(
  { endpoints, schemeless }: Addresses,
  clusters: readonly ClusterSummary[],
  client: ContractClient,
  preferred?: ClusterSummary,
): Promise<AddressMatch | null> {
  const isGiven = (url: string) => endpoints.some((given) => isSameSocket(url, given));
  const matches: AddressMatch[] = [];
  for (const cluster of clusters) {
    if (cluster.kind === 'test') continue;
    if (!can(cluster, 'etcd') || !cluster.endpoints.some(isGiven)) continue;
    const own = await directEndpoints(cluster, client);
    if (!own.some(isGiven)) continue;
    const isOwn = (given: string) =>
      own.some(
        (url) =>
          isSameSocket(url, given) &&
          (schemeless.includes(given) || parseEndpoint(url).secure === parseEndpoint(given).secure),
      );
    matches.push({ cluster, isExact: endpoints.every(isOwn) });
  }
  if (matches.length <= 1) return matches[0] ?? null;
  const named = matches.find(({ cluster }) => cluster.id === preferred?.id);
  if (named !== undefined) return named;
  const names = matches.map(({ cluster }) => title(cluster)).join(', ');
  throw new UsageError(
    `the addresses match ${matches.length} saved clusters: ${names}`,
    'select one with --cluster',
  );
}

/** Throws UsageError unless a cluster has the id or name in the variable, which the user may have set long ago. */
function requireDefault(clusters: readonly ClusterSummary[], wanted: string): void {
  if (clusters.some(({ id, name }) => id === wanted || name === wanted)) return;
  const message = `${CLUSTER_VARIABLE} names ${shownName(wanted)}, but there is no such cluster`;
  throw new UsageError(message, 'unset it, or set it to a name from raftdeck clusters list --all');
}

/** Throws UsageError unless the addresses in etcdctl's variables are those of the default cluster. */
export function requireMatch(cluster: ClusterSummary, match: AddressMatch | null): void {
  if (match?.isExact && match.cluster.id === cluster.id) return;
  const other = process.env.ETCDCTL_DISCOVERY_SRV ? 'ETCDCTL_DISCOVERY_SRV' : 'ETCDCTL_ENDPOINTS';
  const message = `${CLUSTER_VARIABLE} names ${shownName(cluster.name)}, but ${other} has other addresses`;
  throw new UsageError(message, 'unset one of them, or select the cluster with --cluster');
}

/** Returns the addresses of a cluster that cannot lead to a different server from this machine. */
async function directEndpoints(cluster: ClusterSummary, client: ContractClient): Promise<string[]> {
  if (!can(cluster, 'processes')) return cluster.via === undefined ? cluster.endpoints : [];
  const running = runningEndpoints(await currentOverview(client, cluster.id));
  const { probePort } = await import('#supervisor/ports/ports.ts');
  const own: string[] = [];
  for (const url of cluster.endpoints) {
    const { port } = hostAndPort(url);
    // Another process may have taken the port of a stopped node.
    if (running.includes(url) || (await probePort(port)) === null) own.push(url);
  }
  return own;
}
