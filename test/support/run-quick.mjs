// Implements `npm test`: lint, types, the build, the unit and component tests, and the smoke tests. It needs only Node.
// With --require-programs it downloads a browser, unless --no-download is given too, and fails if it has none.
import './needs-node.mjs';
import { parseArgs } from 'node:util';
import { spawnScript } from './commands.mjs';
import { SLOW_PROPERTIES, SMOKE } from './gate-files.mjs';
import { PREPARE_OPTIONS } from './prepare.mjs';
import { inCache } from './programs/paths.mjs';
import { PROGRAMS } from './programs/registry.mjs';
import { combine } from './reports.mjs';
import { excludeSecondTier } from './second-tier-files.mjs';
import { check, finish, playwright, provide, vitest } from './steps.mjs';
import { surroundings } from './surroundings.mjs';

/** The scripts of each list run in turn, starting with the one that finds most mistakes. */
const LINT = ['lint:style', 'lint:imports', 'lint:unused'];
const TYPES = ['typecheck:main', 'typecheck:renderer'];

const { values: flags } = parseArgs({ options: PREPARE_OPTIONS });
const env = surroundings({ inMemory: true });
const tier = { tags: '!full', env };

const toolEnv = {
  ...process.env,
  // Biome creates a folder in the user's cache.
  XDG_CACHE_HOME: inCache(),
  // Fewer garbage collections make the tools about a fifth faster. The type checker is a Go program.
  GOGC: env.GOGC,
  NODE_OPTIONS: `--max-semi-space-size=64 ${process.env.NODE_OPTIONS ?? ''}`,
};

const checkWith = (name) => check(name, (given) => spawnScript(name, { ...given, env: toolEnv }));

async function checkStatically(scripts) {
  const results = [];
  for (const name of scripts) results.push(await checkWith(name));
  return combine(results);
}

/** Offers the tests a browser and no other program, so that they take the same time on every machine. */
async function provideBrowser() {
  const noDownload = flags['no-download'] || !flags['require-programs'];
  const result = await provide(['chromium'], { ...flags, 'no-download': noDownload }, env);
  const none = Object.fromEntries(Object.keys(PROGRAMS).map((name) => [name, null]));
  env.TEST_PROGRAMS = JSON.stringify({ ...none, ...JSON.parse(env.TEST_PROGRAMS ?? '{}') });
  return result;
}

async function runSuites(build) {
  const browser = await provideBrowser();
  if (browser.failed > 0) return browser;
  const slow = SLOW_PROPERTIES.map((file) => `--exclude=${file}`);
  const projects = ['--project=unit', '--project=component', ...slow, ...excludeSecondTier()];
  const results = [browser, await vitest('unit and component tests', projects, tier)];
  if ((await build).failed > 0) return combine([...results, { notRun: ['the smoke tests'] }]);
  const smoke = [vitest('smoke tests', ['--project=integration', SMOKE.servers], tier)];
  if (browser.missing.length > 0) smoke.push({ notRun: ['the five main views in a browser'] });
  else smoke.push(playwright('smoke tests in a browser', [SMOKE.browser], tier));
  return combine([...results, ...(await Promise.all(smoke))]);
}

const build = checkWith('build');
const result = combine(
  await Promise.all([build, checkStatically(LINT), checkStatically(TYPES), runSuites(build)]),
);
finish(
  result,
  `To run the slow property tests, and the tests with other programs or real servers: npm run test:integration\n`,
);
