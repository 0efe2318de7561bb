/** The language of the scripts that releases run to record a transcript. README.md describes it. */
export interface Script {
  /** The first release that has all the commands and flags of the script. */
  since: number;
  isInGate?: true;
  /**
   * `etcd` sets $ETCD. `postgres` and `shards` set $DATABASE to a plain or a sharded database.
   * With `headless`, `app` and `open` must not open a window, which only Linux can ensure.
   */
  needs?: 'etcd' | 'postgres' | 'shards' | 'headless';
  /** The input files, by name. */
  files?: Record<string, string>;
  steps: string;
}

export interface Step {
  line: string;
  variables: Record<string, string>;
  words: string[];
  /** The file for standard input. */
  input: string | undefined;
  isBackground: boolean;
  accepted: AcceptedDifference[];
}

export interface AcceptedDifference {
  releases: string[];
  /** Paths in the outcome, such as `code` or `stdout.0.version`. */
  paths: string[];
  reason: string;
}

export function stepsOf(script: Script): Step[] {
  const steps: Step[] = [];
  for (const line of script.steps.split('\n').map((one) => one.trim())) {
    const [, releases, paths, reason] = /^differs from ([\d ]+) in (.+?): (.+)$/.exec(line) ?? [];
    if (releases && paths && reason) {
      steps
        .at(-1)
        ?.accepted.push({ releases: releases.split(' '), paths: paths.split(' '), reason });
    } else if (line !== '') steps.push(parseStep(line));
  }
  return steps;
}

export function parseStep(line: string): Step {
  const words = (line.match(/(?:'[^']*'|[^\s'])+/g) ?? []).map((word) => word.replaceAll("'", ''));
  const assignments = words.splice(
    0,
    words.findIndex((word) => !word.includes('=')),
  );
  const variables = Object.fromEntries(assignments.map((word) => word.split(/=(.*)/)));
  const isBackground = words.at(-1) === '&';
  if (isBackground) words.pop();
  const input = words.at(-2) === '<' ? words.splice(-2)[1] : undefined;
  return { line, variables, words, input, isBackground, accepted: [] };
}

/** Returns the steps that `write` gives for each item. */
export function each<T>(items: readonly T[], write: (item: T, index: number) => string): string {
  return items.map(write).join('\n');
}
