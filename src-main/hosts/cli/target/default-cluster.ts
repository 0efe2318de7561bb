/** The variable that names a saved cluster. `run` and `exec` remove it, because they give their program another cluster. */
export const CLUSTER_VARIABLE = 'RAFTDECK_CLUSTER';

/** Returns the cluster that the variable names, unless a flag names one. */
export function defaultCluster(flags: {
  cluster?: string;
  endpoints?: string;
}): string | undefined {
  if ((flags.cluster ?? flags.endpoints) !== undefined) return undefined;
  return process.env[CLUSTER_VARIABLE] || undefined;
}
