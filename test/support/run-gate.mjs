// Implements `npm test`: every check and test except those that full.ts marks, one heavy suite at a time. Lint, type
// checks and etcd builds run alongside them at low priority.
// It takes prepare.mjs's options --no-download and --require-programs.
import '../../bin/needs-node.js';
import { parseArgs } from 'node:util';
import { spawnScript } from './commands.mjs';
import { BUILT_VERSIONS } from './etcd-versions.mjs';
import { GATE_PROGRAMS, PREPARE_OPTIONS } from './prepare.mjs';
import { inCache } from './programs/paths.mjs';
import { combine } from './reports.mjs';
import { secondTierFiles } from './second-tier-files.mjs';
import {
  buildEtcds,
  check,
  finish,
  inSpareTime,
  playwright,
  provide,
  script,
  vitest,
} from './steps.mjs';
import { surroundings } from './surroundings.mjs';

const { values: flags } = parseArgs({ options: PREPARE_OPTIONS });
// The gate keeps its files in memory. `test:all` uses the real disk.
const gateTier = { tags: '!full', env: surroundings({ inMemory: true }) };

/** Biome creates a folder in the user's cache. */
const lint = (options) =>
  spawnScript('lint', { ...options, env: { ...process.env, XDG_CACHE_HOME: inCache() } });

async function lintAndCheckTypes() {
  return combine([
    await check('lint', inSpareTime(lint)),
    await check('types', inSpareTime(script('typecheck'))),
  ]);
}

/** Runs projects together, so that the CPUs are not idle while one finishes. Loads only files with tests of the gate. */
function runProjects(...projects) {
  const selection = [
    ...projects.map((name) => `--project=${name}`),
    ...secondTierFiles().only.map((file) => `--exclude=${file}`),
  ];
  return vitest(`${projects.join(' and ')} tests`, selection, gateTier);
}

async function runSuites(build) {
  const programs = await provide(GATE_PROGRAMS, flags, gateTier.env);
  if (programs.failed > 0) return programs;
  // Some tests of the gate compare with the newest etcd. It takes minutes to build, so they are otherwise skipped.
  const newestEtcd = flags['require-programs'] ? buildEtcds(flags, BUILT_VERSIONS.at(-1)) : {};
  const results = [await runProjects('unit', 'component'), await newestEtcd];
  if ((await build).failed === 0) {
    results.push(await runProjects('integration', 'matrix'));
    results.push(await playwright('end-to-end tests', [], gateTier));
  }
  return combine(results);
}

const build = check('build', script('build'));
finish(combine(await Promise.all([build, lintAndCheckTypes(), runSuites(build)])));
