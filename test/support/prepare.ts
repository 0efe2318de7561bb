// Provides the external programs of the tests, and writes only to the cache folder.
//   node test/support/prepare.ts [NAME...] [--all] [--no-download] [--require-programs]
// Without names it provides the gate's programs, and with --all also those of `npm run test:all`.
import { parseArgs } from 'node:util';
import { chooseProbe, search } from './programs/find.ts';
import { installPrograms } from './programs/install.ts';
import { PROGRAMS, type ProgramName } from './programs/registry.ts';

export const ALL_PROGRAMS = Object.keys(PROGRAMS) as ProgramName[];
export const GATE_PROGRAMS: ProgramName[] = ALL_PROGRAMS.filter(
  (name) => !PROGRAMS[name].isFullOnly,
);
export const PREPARE_OPTIONS = {
  'no-download': { type: 'boolean' },
  'require-programs': { type: 'boolean' },
} as const;

export type PrepareFlags = { [Name in keyof typeof PREPARE_OPTIONS]?: boolean | undefined };

function describeMissing(name: ProgramName, isStrict: boolean): string {
  const { conda } = PROGRAMS[name];
  const probe = chooseProbe(name, isStrict);
  const hints = [probe && `needs ${probe.needs}`, conda && 'micromamba can download it'];
  return hints.some(Boolean) ? `${name} (${hints.filter(Boolean).join('; ')})` : name;
}

/** Returns the path of each program by name, or null. With `require-programs`, throws if one is missing. */
export async function prepare(
  names: readonly ProgramName[],
  options: PrepareFlags,
): Promise<Record<string, string | null>> {
  const isStrict = options['require-programs'] ?? false;
  const paths = options['no-download']
    ? names.map((name) => search(name, { isStrict }))
    : await installPrograms(names, isStrict);
  const missing = names
    .filter((_, i) => paths[i] === undefined)
    .map((name) => describeMissing(name, isStrict));
  if (missing.length > 0 && isStrict) {
    throw new Error(
      `Required programs are missing: ${missing.join(', ')}. See "External programs" in docs/development/testing.md.`,
    );
  }
  for (const program of missing) console.log(`Not found, so its tests are skipped: ${program}`);
  return Object.fromEntries(names.map((name, i) => [name, paths[i] ?? null]));
}

function programNamed(text: string): ProgramName {
  const name = ALL_PROGRAMS.find((one) => one === text);
  if (name !== undefined) return name;
  throw new Error(`Unknown program ${text}. Choose from ${ALL_PROGRAMS.join(', ')}.`);
}

async function main(): Promise<void> {
  const options = { ...PREPARE_OPTIONS, all: { type: 'boolean' } } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const tier = values.all ? ALL_PROGRAMS : GATE_PROGRAMS;
  const paths = await prepare(
    positionals.length > 0 ? positionals.map(programNamed) : tier,
    values,
  );
  for (const [name, path] of Object.entries(paths)) if (path) console.log(`${name}: ${path}`);
}

if (process.argv[1] === import.meta.filename) {
  main().catch((error) => {
    console.error(error.message);
    process.exit(1);
  });
}
