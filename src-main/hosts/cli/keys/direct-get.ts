/** Reads one key of an unsaved cluster without a private app, which takes longer to start than the rest of the command. */
import { productOf } from '#contract/clusters/store-address.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ELECTION_WAIT_MS } from '#remote/election-wait.ts';
import type { TlsSettings } from '#remote/tls/tls-material.ts';
import { getKey } from '#services/keys/keys.ts';
import { defaultDataDir } from '#supervisor/data-dir.ts';
import { EXIT_FAILURE } from '../output/output.ts';
import { Shutdown } from '../shutdown.ts';
import { addressOf } from './target/address.ts';
import type { ClusterFlags } from './target/cluster.ts';
import { tlsOf } from './target/credentials.ts';
import { etcdCredentials } from './target/inherited.ts';
import { isAnySaved } from './target/saved-addresses.ts';

type Outcome = { detail: KeyDetail | null } | { error: unknown };

/** Returns null, without connecting, if the flags need an app. Throws UsageError. */
export async function getDirectly(
  key: Uint8Array,
  revision: number,
  flags: ClusterFlags,
): Promise<Outcome | null> {
  const { cluster, snapshot, commandTimeout, dialTimeout, dataDir = defaultDataDir() } = flags;
  if ((cluster ?? snapshot ?? commandTimeout ?? dialTimeout) !== undefined) return null;
  if (productOf(flags.endpoints ?? '') !== undefined) return null;
  const addresses = await addressOf(flags, flags.env ?? process.env);
  if (addresses === null || (await isAnySaved(addresses, dataDir))) return null;
  process.noDeprecation = true;
  const given = etcdCredentials(flags, addresses.endpoints);
  // etcdctl's flags and variables can only name files.
  const access = new Access({ tls: tlsOf(given) as TlsSettings | undefined, user: given.user });
  const shutdown = new Shutdown();
  void shutdown.requested.then(() => process.exit(EXIT_FAILURE));
  let etcd: EtcdConnection | undefined;
  try {
    etcd = new EtcdConnection(addresses.endpoints, { access, electionWaitMs: ELECTION_WAIT_MS });
    return { detail: await getKey(etcd, { clusterId: '', key, revision }, {}) };
  } catch (error) {
    return { error };
  } finally {
    shutdown.dispose();
    etcd?.dispose();
    access.dispose();
  }
}
