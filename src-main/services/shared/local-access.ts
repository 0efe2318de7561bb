import type { ClientCertificates, ClusterTraits } from '#contract/clusters/summary.ts';
import type { AccessSettings } from '#remote/access.ts';
import { notListening, notResponding } from '#remote/call-parts.ts';
import { type Endpoint, hostAndPort } from '#remote/endpoint.ts';
import { WrongClusterError } from '#remote/errors.ts';
import { certificateFiles, isSecure } from '#supervisor/certificates.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { describeOtherServer } from '#supervisor/node-state.ts';

type LocalCluster = Pick<ClusterSupervisor, 'definition' | 'clusterDir'>;

/** Returns the client certificates of a local cluster; undefined if it does not use TLS. */
export function localCertificates({
  definition,
  clusterDir,
}: LocalCluster): ClientCertificates | undefined {
  if (!isSecure(definition)) return undefined;
  const { ca, client, program } = certificateFiles(clusterDir);
  return { ca, client, program };
}

/** Returns the settings with which the app connects to a local cluster. */
export function localAccess(cluster: ClusterSupervisor): AccessSettings {
  const verifyServer: AccessSettings['verifyServer'] = (endpoint, signal) =>
    requireOwnServer(cluster, endpoint, signal);
  const files = localCertificates(cluster);
  if (files === undefined) return { verifyServer };
  const own = { kind: 'file', path: files.client } as const;
  const ca = { kind: 'file', path: files.ca } as const;
  return { verifyServer, tls: { ca, cert: own, key: own, skipVerify: false } };
}

/** The port selects the node, because the scheme changes when a cluster is secured. */
async function requireOwnServer(
  cluster: ClusterSupervisor,
  { address, url }: Endpoint,
  signal: AbortSignal,
): Promise<void> {
  const { port } = hostAndPort(address);
  const node = cluster.definition.nodes.find(({ clientPort }) => clientPort === port);
  // A member that was added by hand has no node, and is identified by its cluster ID.
  if (node === undefined) return;
  const server = await cluster.checkServer(node.name, signal);
  if (server === 'none') throw notListening(address);
  if (server === 'silent') throw notResponding(address);
  if (server === 'own') return;
  const { message, hint } = describeOtherServer({ name: node.name, clientUrl: url });
  throw new WrongClusterError(address, message, hint);
}

/** Describes local nodes that are not in the app's list, such as those of `raftdeck up`. */
export function unlistedTraits(name: string): ClusterTraits {
  return {
    name,
    engine: 'bundled',
    throwAway: false,
    readOnly: false,
    guarded: false,
    color: null,
    group: null,
  };
}
