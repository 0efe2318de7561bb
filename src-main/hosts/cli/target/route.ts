/** How a command reached its cluster, so that the commands that it prints can do the same. It has no secrets. */
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { shellQuote } from '../environment.ts';

export interface Route {
  /** The name or id of a saved cluster. */
  cluster?: string | undefined;
  /** The value of --endpoints. It is absent if a variable named the addresses, because the shell still has that. */
  endpoints?: string | undefined;
  /** The URLs of a cluster that is not saved. */
  addresses?: readonly string[] | undefined;
  dataDir?: string | undefined;
  /** The flags for the user and for TLS. */
  credentials: readonly string[];
  /** The user whose password was on the command line, and so is not in the shell. */
  promptsFor?: string | undefined;
  /** The saved cluster whose protections apply. */
  protectedAs?: ClusterSummary | undefined;
  metricsEndpoints?: readonly string[] | undefined;
}

export function selectionWords({ cluster, endpoints, dataDir }: Route): string[] {
  const flags = { '--cluster': cluster, '--endpoints': endpoints, '--data-dir': dataDir };
  return Object.entries(flags).flatMap(([flag, value]) =>
    value === undefined ? [] : [flag, value],
  );
}

/** Returns the flags for a suggested command, each after a space. */
export function routeArguments(route: Route): string {
  const words = [...selectionWords(route), ...route.credentials];
  return words.map((word) => ` ${shellQuote(word)}`).join('');
}
