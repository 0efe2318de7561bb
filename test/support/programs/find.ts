// Finds the programs of registry.ts. It installs nothing.
import { spawnSync } from 'node:child_process';
import { delimiter, dirname, isAbsolute, join, resolve } from 'node:path';
import { allOnPath, expand, inCache, isRunnable } from './paths.ts';
import { PROGRAMS, type Probe, type ProgramName } from './registry.ts';

export type { ProgramName };

const PROBE_TIMEOUT_MS = 60_000;
/** The product, or a command that it copies, runs these by name. */
const RUN_BY_NAME: ProgramName[] = ['etcd', 'etcdctl', 'openssl', 'ssh'];

/** Paths by name, null for a missing program. The runner passes its results on, so that workers need not probe. */
const known: Partial<Record<ProgramName, string | null>> = JSON.parse(
  process.env.TEST_PROGRAMS ?? '{}',
);

function passes(path: string, probe: Probe | undefined): boolean {
  if (probe === undefined) return true;
  const options = { encoding: 'utf8', timeout: PROBE_TIMEOUT_MS } as const;
  const { status, stdout } = spawnSync(path, probe.args, options);
  return status === 0 && (probe.prints?.test(stdout) ?? true);
}

export function chooseProbe(name: ProgramName, isStrict: boolean): Probe | undefined {
  const { probe, strictProbe = probe } = PROGRAMS[name];
  return isStrict ? strictProbe : probe;
}

function candidates(name: ProgramName, withFallbacks: boolean, isStrict: boolean): string[] {
  const { file = name, sibling, folders = [], fallbacks = [], debian, conda } = PROGRAMS[name];
  const neighbour = sibling && search(sibling, { isStrict });
  const paths = [
    neighbour ? join(dirname(neighbour), file) : [],
    fallbacks.includes(file) ? [] : allOnPath(file),
    folders.flatMap((folder) => expand(join(folder, file))),
    debian ? inCache('debian', debian, 'bin', file) : [],
    conda ? inCache(conda[0], 'bin', file) : [],
    withFallbacks
      ? fallbacks.flatMap((one) => (isAbsolute(one) ? expand(one) : allOnPath(one)))
      : [],
  ];
  return [...new Set(paths.flat())].filter(isRunnable);
}

/** Like `findProgram`, but ignores earlier results. */
export function search(
  name: ProgramName,
  { withFallbacks = true, isStrict = false } = {},
): string | undefined {
  const { variable } = PROGRAMS[name];
  const probe = chooseProbe(name, isStrict);
  const given = variable && process.env[variable];
  if (!given) return candidates(name, withFallbacks, isStrict).find((path) => passes(path, probe));
  if (isRunnable(given)) return resolve(given);
  throw new Error(`${variable} is ${given}, which cannot be run. Correct or unset the variable.`);
}

/** Returns the program's path, or undefined. Throws if its variable names a file that cannot be run. */
export function findProgram(name: ProgramName): string | undefined {
  if (!(name in known)) known[name] = search(name) ?? null;
  return known[name] ?? undefined;
}

/** Returns whether all these programs exist: `describe.skipIf(!has('etcdctl', 'zsh'))`. */
export const has = (...names: ProgramName[]): boolean =>
  names.every((name) => findProgram(name) !== undefined);

/** Returns whether these programs exist in versions that run every test. */
export function hasStrictly(...names: ProgramName[]): boolean {
  return names.every((name) => has(name) && passes(programPath(name), chooseProbe(name, true)));
}

/** Returns the program's path. Throws if it is missing. */
export function programPath(name: ProgramName): string {
  const path = findProgram(name);
  if (path !== undefined) return path;
  throw new Error(
    `${name} was not found. Run \`node test/support/prepare.ts ${name}\`, or skip the test unless has('${name}').`,
  );
}

/** Extends PATH for the programs that are run by name, such as etcdctl. */
export function addProgramsToPath(): void {
  for (const name of RUN_BY_NAME) {
    const path = findProgram(name);
    if (path === undefined || path === allOnPath(name)[0]) continue;
    process.env.PATH = `${dirname(path)}${delimiter}${process.env.PATH}`;
  }
}
