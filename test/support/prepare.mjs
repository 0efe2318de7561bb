// Provides the external programs of the tests, and writes only to the cache folder.
//   node test/support/prepare.mjs [NAME...] [--all] [--no-download] [--require-programs]
// Without names it provides the gate's programs, and with --all also those of `npm run test:all`.
import { parseArgs } from 'node:util';
import { chooseProbe, search } from './programs/find.mjs';
import { installPrograms } from './programs/install.mjs';
import { PROGRAMS } from './programs/registry.mjs';

const NAMES = Object.keys(PROGRAMS);
export const WINE_PROGRAMS = NAMES.filter((name) => PROGRAMS[name].isWineOnly);
export const ALL_PROGRAMS = NAMES.filter((name) => !PROGRAMS[name].isWineOnly);
export const GATE_PROGRAMS = ALL_PROGRAMS.filter((name) => !PROGRAMS[name].isFullOnly);
export const PREPARE_OPTIONS = {
  'no-download': { type: 'boolean' },
  'require-programs': { type: 'boolean' },
};

function describeMissing(name, isStrict) {
  const { conda } = PROGRAMS[name];
  const probe = chooseProbe(name, isStrict);
  const hints = [probe && `needs ${probe.needs}`, conda && 'micromamba can download it'];
  return hints.some(Boolean) ? `${name} (${hints.filter(Boolean).join('; ')})` : name;
}

/** Returns the path of each program by name, or null. With `require-programs`, throws if one is missing. */
export async function prepare(names, options) {
  const unknown = names.find((name) => !NAMES.includes(name));
  if (unknown) throw new Error(`Unknown program ${unknown}. Choose from ${NAMES.join(', ')}.`);
  const isStrict = options['require-programs'];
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

async function main() {
  const options = { ...PREPARE_OPTIONS, all: { type: 'boolean' } };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const tier = values.all ? ALL_PROGRAMS : GATE_PROGRAMS;
  const paths = await prepare(positionals.length > 0 ? positionals : tier, values);
  for (const [name, path] of Object.entries(paths)) if (path) console.log(`${name}: ${path}`);
}

if (process.argv[1] === import.meta.filename) {
  main().catch((error) => {
    console.error(error.message);
    process.exit(1);
  });
}
