/** The language of the scripts that a release runs to record a transcript. README.md describes it. */
export interface Script {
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
  /** The parts of the outcome that differ from the recording on purpose, such as `code` or `stdout.0.version`. */
  changedPaths: string[];
}

export function stepsOf(script: Script): Step[] {
  const steps: Step[] = [];
  for (const line of script.steps.split('\n').map((one) => one.trim())) {
    const paths = /^changed in (.+?): .+$/.exec(line)?.[1];
    if (paths !== undefined) steps.at(-1)?.changedPaths.push(...paths.split(' '));
    else if (line !== '') steps.push(parseStep(line));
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
  return { line, variables, words, input, isBackground, changedPaths: [] };
}

/** Returns the steps that `write` gives for each item. */
export function each<T>(items: readonly T[], write: (item: T, index: number) => string): string {
  return items.map(write).join('\n');
}
