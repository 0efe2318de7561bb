import type { PlantedBug } from './types.ts';

/** The first seed that found a bug. */
export interface RecordedCatch {
  seed: number;
  steps: number;
  property: string;
  /** The CPU time of all seeds from 1 up to this one. */
  cpuSeconds: number;
}

/** Matches etcd issue numbers, which the manual omits. */
const ISSUE = / \(etcd \d+\)/;

/**
 * Formats the planted bugs and the properties that caught them as Markdown. Seeds are omitted, because they change with
 * the code.
 */
export function describeCatches(
  bugs: readonly PlantedBug[],
  catches: Readonly<Record<string, RecordedCatch>>,
): string {
  const rows = bugs.map(({ name, breaks, missed }) => {
    const by = catches[name]?.property ?? `not caught: ${missed ?? 'not yet investigated'}`;
    return `| ${breaks.replace(ISSUE, '')} | ${by} | \`${name}\` |`;
  });
  return ['| bug | caught by | name |', '| --- | --- | --- |', ...rows].join('\n');
}
