/** Checks and proposes the name of a new or renamed cluster. */
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { MAX_CLUSTER_NAME_CHARS } from './limits.ts';

export type NameProblem = 'errName' | 'errNameLong' | 'errNameTaken';

export function nameProblem(name: string, others: readonly ClusterSummary[]): NameProblem | null {
  const trimmed = name.trim();
  if (trimmed === '') return 'errName';
  if (trimmed.length > MAX_CLUSTER_NAME_CHARS) return 'errNameLong';
  return others.some((other) => other.name === trimmed || other.id === trimmed)
    ? 'errNameTaken'
    : null;
}

/** Returns an unused name: "dev", "dev-2", and so on. */
export function freeName(base: string, others: readonly ClusterSummary[]): string {
  const taken = new Set(others.flatMap(({ id, name }) => [id, name]));
  let name = base;
  for (let i = 2; taken.has(name); i++) name = `${base}-${i}`;
  return name;
}

/** Returns an unused name for a duplicate. It leaves space for a number. */
export function nameOfCopy(
  name: string,
  others: readonly ClusterSummary[],
  suffix = 'copy',
): string {
  return freeName(`${name.slice(0, MAX_CLUSTER_NAME_CHARS - suffix.length - 6)}-${suffix}`, others);
}
