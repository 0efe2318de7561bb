import type { ClientCertificates, ClusterTraits } from '#contract/clusters/summary.ts';
import type { AccessSettings } from '#remote/access.ts';
import { certificateFiles, isSecure } from '#supervisor/certificates.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';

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
  const isStarting = (url: string): boolean =>
    cluster.snapshot().nodes.some((node) => node.clientUrl === url && node.state === 'starting');
  const files = localCertificates(cluster);
  if (files === undefined) return { isStarting };
  const own = { kind: 'file', path: files.client } as const;
  const ca = { kind: 'file', path: files.ca } as const;
  return { isStarting, tls: { ca, cert: own, key: own, skipVerify: false } };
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
