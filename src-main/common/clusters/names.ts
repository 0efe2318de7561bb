/** Decides which cluster a `--cluster` value selects. */

export interface Named {
  id: string;
  name: string;
}

/** Returns undefined if no cluster has this id or name, or if the value is ambiguous. */
export function selectedBy<C extends Named>(clusters: readonly C[], value: string): C | undefined {
  const matches = clusters.filter(({ id, name }) => id === value || name === value);
  if (matches.length === 1) return matches[0];
  return matches.find(({ id, name }) => id === value && name === value);
}

/** Returns whether the name of `cluster` would stop selecting one of the `others`. */
export function takesName(others: readonly Named[], cluster: Named): boolean {
  const before = selectedBy(others, cluster.name);
  return before !== undefined && selectedBy([...others, cluster], cluster.name) !== before;
}
