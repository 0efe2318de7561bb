/** Decides whether a shell's variables name the cluster that a command is about to contact. */

import { orElse } from '#base/or-else.ts';
import { selectedBy } from '#common/clusters/names.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { ADDRESS_VARIABLES, type AddressVariable, addressesIn } from './address.ts';
import { CLUSTER_VARIABLE } from './default-cluster.ts';
import { isSameSocket } from './saved-addresses.ts';

const NAMING_VARIABLES = [CLUSTER_VARIABLE, ...ADDRESS_VARIABLES] as const;

export interface Destination {
  endpoints: readonly string[];
  /** Behind a tunnel, an address leads to another server than it does from this machine. */
  isTunnelled?: boolean;
  /** The variable that `endpoints` were read from. */
  source?: AddressVariable | undefined;
  /** The saved cluster's id or, if it is about to be saved, the name that it will have. */
  id?: string | undefined;
  /** The saved clusters, among which RAFTDECK_CLUSTER selects. */
  clusters: readonly Pick<ClusterSummary, 'id' | 'name' | 'endpoints' | 'via'>[];
}

export function namesAnyCluster(env: NodeJS.ProcessEnv): boolean {
  return NAMING_VARIABLES.some((variable) => env[variable]);
}

/** Returns a variable that is set and does not name the destination. Variables that disagree thus name no cluster. */
export async function findOtherNaming(
  env: NodeJS.ProcessEnv,
  destination: Destination,
): Promise<string | undefined> {
  const name = env[CLUSTER_VARIABLE];
  if (name && !hasName(destination, name)) return CLUSTER_VARIABLE;
  for (const variable of ADDRESS_VARIABLES) {
    if (!env[variable] || variable === destination.source) continue;
    // A domain that cannot be resolved names no cluster.
    const addresses = await addressesIn(variable, env).catch(() => []);
    if (!hasAnyAddress(destination, addresses)) return variable;
  }
  return undefined;
}

function hasName(destination: Destination, name: string): boolean {
  const named = selectedBy(destination.clusters, name);
  if ((named?.id ?? name) === destination.id) return true;
  // A cluster may be saved twice, such as once read-only.
  return named !== undefined && !named.via && hasAnyAddress(destination, named.endpoints);
}

function hasAnyAddress({ endpoints, isTunnelled }: Destination, urls: readonly string[]): boolean {
  const isOwn = (url: string): boolean => {
    // An invalid address names no cluster.
    return orElse(() => endpoints.some((own) => isSameSocket(own, url)), false);
  };
  return !isTunnelled && urls.some(isOwn);
}
