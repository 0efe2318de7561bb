// Implements `npm test`: lint, types, the build, the quick unit tests, and the smoke tests. It needs only Node.
// With --require-programs it downloads a browser, unless --no-download is given too, and fails if it has none.
import { parseArgs } from 'node:util';
import { spawnScript } from './commands.ts';
import { PREPARE_OPTIONS } from './prepare.ts';
import { inCache } from './programs/paths.ts';
import { PROGRAMS } from './programs/registry.ts';
import { combine, type Result, rejectSkipped } from './reports.ts';
import { check, finish, playwright, provide, vitest } from './steps.ts';
import { surroundings } from './surroundings.ts';
import { GATE, SMOKE } from './tiers.ts';

/** The scripts of each list run in turn, starting with the one that finds most mistakes. */
const LINT = ['lint:style', 'lint:imports', 'lint:unused'];
const TYPES = ['typecheck:main', 'typecheck:renderer'];

const { values: flags } = parseArgs({ options: PREPARE_OPTIONS });
const env = surroundings({ inMemory: true });
const gate = { tiers: GATE, env };

const toolEnv = {
  ...process.env,
  // Biome creates a folder in the user's cache.
  XDG_CACHE_HOME: inCache(),
  // Fewer garbage collections make the tools about a fifth faster. The type checker is a Go program.
  GOGC: env.GOGC,
  NODE_OPTIONS: `--max-semi-space-size=64 ${process.env.NODE_OPTIONS ?? ''}`,
};

const checkWith = (name: string) =>
  check(name, (given) => spawnScript(name, { ...given, env: toolEnv }));

async function checkStatically(scripts: string[]): Promise<Result> {
  const results = [];
  for (const name of scripts) results.push(await checkWith(name));
  return combine(results);
}

/** Offers the tests a browser and no other program, so that they take the same time on every machine. */
async function provideBrowser(): Promise<Result> {
  const noDownload = flags['no-download'] || !flags['require-programs'];
  const result = await provide(['chromium'], { ...flags, 'no-download': noDownload }, env);
  const none = Object.fromEntries(Object.keys(PROGRAMS).map((name) => [name, null]));
  env.TEST_PROGRAMS = JSON.stringify({ ...none, ...JSON.parse(env.TEST_PROGRAMS ?? '{}') });
  return result;
}

async function runUnitTests(): Promise<Result> {
  const result = await vitest('quick unit tests', ['--project=unit'], { tiers: ['quick'], env });
  // The gate runs on Linux. Other systems skip the tests that need Linux.
  return process.platform === 'linux' ? combine([result, rejectSkipped(result)]) : result;
}

async function runSuites(build: Promise<Result>): Promise<Result> {
  const browser = await provideBrowser();
  if (browser.failed > 0) return browser;
  const results = [browser, await runUnitTests()];
  if ((await build).failed > 0) return combine([...results, { notRun: ['the smoke tests'] }]);
  const smoke = [
    vitest('smoke tests', ['--project=integration', SMOKE.servers], gate),
    browser.missing.length > 0
      ? { notRun: ['the five main views in a browser'] }
      : playwright('smoke tests in a browser', [SMOKE.browser], gate),
  ];
  return combine([...results, ...(await Promise.all(smoke))]);
}

const build = checkWith('build');
const result = combine(
  await Promise.all([build, checkStatically(LINT), checkStatically(TYPES), runSuites(build)]),
);
finish(
  result,
  'To run the slow unit tests, and the tests with components, other programs or servers: npm run test:integration\n',
);
