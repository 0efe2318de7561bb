/** Implements `raftdeck clusters status`. */
import { errorMessage } from '#base/errors.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { ContractClient } from '#hosts/control/client.ts';
import { examined } from '../clusters/cluster-state.ts';
import { type CommonOptions, printStatus } from '../clusters/clusters.ts';
import { findCluster, sharedNameWarning } from '../clusters/find-cluster.ts';
import { withSharedFolder } from '../data-folder.ts';
import { EXIT_FAILURE, EXIT_OK, type Output, UsageError } from '../output/output.ts';
import { canPrompt } from '../prompt.ts';
import type { CredentialFlags } from '../target/credentials.ts';
import { defaultCluster } from '../target/default-cluster.ts';
import { type Explained, explainFailedConnection } from '../target/failed-connection.ts';
import type { Route } from '../target/route.ts';
import { waitForServer } from '../target/server-start.ts';
import { failsHealthCheck } from './health.ts';

export interface StatusOptions extends CommonOptions, CredentialFlags {
  endpoints?: string;
  dialTimeout?: number;
}

interface Examined extends Explained {
  route?: Route | undefined;
}

export async function showClusterStatus(
  cluster: string | undefined,
  options: StatusOptions,
  output: Output,
): Promise<number> {
  const name = cluster ?? defaultCluster(options);
  if ((name === undefined) === (options.endpoints === undefined)) {
    const hint = 'for example: raftdeck clusters status dev';
    throw new UsageError('give either the name of a cluster or --endpoints', hint);
  }
  const { user, cert, cacert, insecureSkipTlsVerify } = options;
  const hasOwnAccess = [user, cert, cacert, insecureSkipTlsVerify].some(Boolean);
  const { overview, route, hint } = await (cluster === undefined || hasOwnAccess
    ? withCredentials(cluster, options, output)
    : withSavedConnection(cluster, options, output));
  printStatus(overview, options, output, route);
  if (hint !== undefined) output.err(`hint: ${hint}\n`);
  return failsHealthCheck(overview) ? EXIT_FAILURE : EXIT_OK;
}

async function withCredentials(
  cluster: string | undefined,
  options: StatusOptions,
  output: Output,
): Promise<Examined> {
  const { withCluster } = await import('../target/cluster.ts');
  const flags = cluster === undefined ? options : { ...options, cluster };
  return withCluster(flags, output, async ({ client, clusterId, route }) => ({
    ...(await examineNamed(client, clusterId, output)),
    route,
  }));
}

/**
 * Logs in as ETCDCTL_USER, or with a password that the saved user lacks, if the saved connection cannot see everything.
 * The variables may be meant for another cluster, so a failed login is only a warning.
 */
async function withSavedConnection(
  cluster: string,
  options: StatusOptions,
  output: Output,
): Promise<Examined> {
  const saved = await withSharedFolder(options, (client) =>
    examineNamed(client, cluster, output, options.dialTimeout),
  );
  const { id, needsLogin, refusedUser, areAlarmsHidden, lacksPassword } = saved.overview.cluster;
  const lacksLogin = needsLogin || refusedUser !== undefined || areAlarmsHidden;
  const { ETCDCTL_USER, ETCDCTL_PASSWORD } = process.env;
  const mayLogIn = ETCDCTL_USER || (lacksPassword && (ETCDCTL_PASSWORD || canPrompt()));
  if (!mayLogIn || !lacksLogin) return saved;
  try {
    const { overview, route } = await withCredentials(id, options, output);
    return { overview: withSavedIdentity(overview, saved.overview), route };
  } catch (error) {
    output.err(
      `Warning: cannot log in as ${ETCDCTL_USER ? 'ETCDCTL_USER' : refusedUser}: ${errorMessage(error)}.\n`,
    );
    return saved;
  }
}

async function examineNamed(
  client: ContractClient,
  wanted: string,
  output: Output,
  dialTimeoutMs?: number,
): Promise<Explained> {
  const clusters = await client.call('clusters.list', {});
  const warning = sharedNameWarning(clusters, wanted, client);
  if (warning !== '') output.err(warning);
  const cluster = findCluster(clusters, wanted);
  if (dialTimeoutMs !== undefined) {
    await waitForServer(client, cluster.id, performance.now() + dialTimeoutMs);
  }
  return explainFailedConnection(client, await examined(client, cluster));
}

/** Another login uses a separate connection, which knows neither the saved cluster nor its processes. */
function withSavedIdentity(seen: ClusterOverview, saved: ClusterOverview): ClusterOverview {
  const { id, kind, engine, endpoints, certificates, clientHost, test } = saved.cluster;
  const { isLeaseExpiryPaused } = saved.cluster;
  const identity = { id, kind, engine, endpoints, certificates, clientHost, test };
  const nodes = seen.nodes.map((node) => ({
    ...node,
    process: saved.nodes.find(({ name }) => name === node.name)?.process ?? null,
  }));
  return { ...seen, cluster: { ...seen.cluster, ...identity, isLeaseExpiryPaused }, nodes };
}
