/** Reads an unsaved cluster without a private app, which takes longer to start than most reads take. */
import { Access } from '#remote/access.ts';
import { ClusterIdentity } from '#remote/cluster-identity.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ELECTION_WAIT_MS } from '#remote/election-wait.ts';
import { surveyAddresses } from '#remote/survey.ts';
import type { TlsSettings } from '#remote/tls/tls-material.ts';
import { EXIT_FAILURE, type Output } from '../output/output.ts';
import { Shutdown } from '../shutdown.ts';
import { type Credentials, tlsOf } from './credentials.ts';

export type DirectRead<T> = (etcd: EtcdConnection, signal: AbortSignal) => Promise<T>;

export interface DirectTarget {
  /** URLs. */
  endpoints: readonly string[];
  credentials: Credentials;
  /** Verifies first that all addresses belong to one cluster, as the app does when it adds them. */
  isScan: boolean;
}

/** Throws the errors of the connection unexplained, and WrongClusterError if the addresses conflict. */
export async function readDirectly<T>(
  { endpoints, credentials, isScan }: DirectTarget,
  output: Output,
  read: DirectRead<T>,
): Promise<T> {
  // etcdctl's flags and variables can only name files.
  const tls = tlsOf(credentials) as TlsSettings | undefined;
  const access = new Access({ tls, user: credentials.user });
  const shutdown = new Shutdown();
  void shutdown.requested.then(() => process.exit(EXIT_FAILURE));
  const ended = new AbortController();
  let etcd: EtcdConnection | undefined;
  try {
    if (isScan) access.identity = await identifyCluster([...new Set(endpoints)], access);
    etcd = new EtcdConnection(endpoints, { access, electionWaitMs: ELECTION_WAIT_MS });
    return await read(etcd, ended.signal);
  } finally {
    const rejection = access.identity?.rejection;
    if (rejection !== undefined) output.err(`Warning: ${rejection.message}\n`);
    ended.abort();
    shutdown.dispose();
    etcd?.dispose();
    access.dispose();
  }
}

async function identifyCluster(urls: readonly string[], access: Access): Promise<ClusterIdentity> {
  const survey = (some: readonly string[]) => surveyAddresses(some, access);
  const found = urls.length > 1 ? await survey(urls) : undefined;
  if (found?.conflict) throw found.conflict;
  const clusterId = [...(found?.clusterIds.values() ?? [])].find((id) => id !== 0n);
  return new ClusterIdentity({ addresses: () => urls, survey, clusterId });
}
