/** Decides which cluster a command works on, and the credentials that it sends there. */
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import type { ContractClient } from '../../control/client.ts';
import type { Output } from '../output/output.ts';
import { type Addresses, type AddressFlags, addressOf } from './address.ts';
import type { Credentials } from './credentials.ts';
import { defaultCluster } from './default-cluster.ts';
import { etcdCredentials, type LoginFlags, savedCredentials } from './login.ts';
import { isAnySaved } from './saved-addresses.ts';

export interface SelectionFlags extends AddressFlags, LoginFlags {
  /** Id or name. */
  cluster?: string;
  /** Reject a `cluster` that is remote. */
  isLocalOnly?: boolean;
  dataDir?: string;
}

export interface AtAddresses {
  kind: 'addresses';
  endpoints: string[];
  credentials: Credentials;
  /** The addresses may lead to this saved cluster, so its protections apply. Its credentials are not sent. */
  protectedAs: ClusterSummary | undefined;
}

export interface AtSaved {
  kind: 'saved';
  cluster: ClusterSummary;
  credentials: Credentials;
}

/** The selection depends on the saved clusters, so the caller must open the data folder. */
export interface InDataFolder {
  kind: 'dataFolder';
  select(client: ContractClient): Promise<AtAddresses | AtSaved>;
}

/**
 * Selects the cluster that the flags name, else the one in the variables, else the only saved one. Throws UsageError,
 * and NoPasswordError, for which the caller prompts.
 */
export async function selectCluster(
  flags: SelectionFlags,
  output: Output,
): Promise<AtAddresses | InDataFolder> {
  const addresses =
    flags.cluster === undefined ? await addressOf(flags, flags.env ?? process.env) : null;
  const isByAddress = addresses !== null && defaultCluster(flags) === undefined;
  if (isByAddress && !(await isAnySaved(addresses, flags.dataDir ?? defaultDataDir()))) {
    return atAddresses(flags, addresses, undefined, []);
  }
  const select = async (client: ContractClient): Promise<AtAddresses | AtSaved> => {
    const { clusterAt, namedCluster, requireMatch } = await import('./saved-clusters.ts');
    const clusters = await client.call('clusters.list', {});
    const atSaved = async (cluster: ClusterSummary): Promise<AtSaved> => {
      const saved = { client, cluster, clusters, source: addresses?.source };
      return { kind: 'saved', cluster, credentials: await savedCredentials(flags, saved) };
    };
    if (addresses === null) return atSaved(namedCluster(clusters, client, flags, output));
    const byDefault = isByAddress ? undefined : namedCluster(clusters, client, flags, output);
    const match = await clusterAt(addresses, clusters, client, byDefault);
    if (byDefault !== undefined) requireMatch(byDefault, match);
    if (match?.isExact) return atSaved(match.cluster);
    // Without a match, another server has the address of a saved cluster, such as the port of a stopped node.
    return atAddresses(flags, addresses, match?.cluster, match === null ? [] : clusters);
  };
  return { kind: 'dataFolder', select };
}

async function atAddresses(
  flags: SelectionFlags,
  { endpoints, source }: Addresses,
  protectedAs: ClusterSummary | undefined,
  clusters: readonly ClusterSummary[],
): Promise<AtAddresses> {
  const credentials = await etcdCredentials(flags, { endpoints, source, clusters });
  return { kind: 'addresses', endpoints, credentials, protectedAs };
}
