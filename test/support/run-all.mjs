// Runs all checks and tests, one heavy suite at a time. Lint, type checks and etcd builds run alongside them at low
// priority. The output ends with one line of counts.
// Prints one line per step and the failures. Each step's full output is in test-output/reports.
//   npm test             everything except the tests that full.ts marks
//   npm run test:all     the tests that `npm test` leaves out, one cluster at a time
//   npm run test:matrix  the app against every etcd version, in every connection setup
// After `--`, each takes prepare.mjs's options --no-download and --require-programs.
import '../../bin/needs-node.js';
import { once } from 'node:events';
import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { root, spawnFile, spawnScript, spawnTool } from './commands.mjs';
import { BUILT_VERSIONS, etcdVersions } from './etcd-versions.mjs';
import { ALL_PROGRAMS, GATE_PROGRAMS, PREPARE_OPTIONS, prepare } from './prepare.mjs';
import { inCache } from './programs/paths.mjs';
import { countsOfPlaywright, countsOfVitest, shortened } from './reports.mjs';
import { secondTierFiles } from './second-tier-files.mjs';
import { surroundings } from './surroundings.mjs';

/** How much of a runner's output is shown when it crashes. */
const CRASH_LINES = 30;
const { values: flags } = parseArgs({
  options: { ...PREPARE_OPTIONS, rest: { type: 'boolean' }, 'only-matrix': { type: 'boolean' } },
});
const reports = join(root, 'test-output', 'reports');
const unhandled = join(reports, 'unhandled-errors.json');
process.env.UNHANDLED_ERRORS = unhandled;
// The gate keeps its files in memory. `test:all` uses the real disk.
const around = surroundings({ inMemory: !flags.rest && !flags['only-matrix'] });
/** `failures` are repeated at the end, because often only the tail of a long output is kept. */
const found = { passed: 0, failed: 0, skipped: 0, failures: [] };

const logOf = (title) => join(reports, `${title.replaceAll(' ', '-')}.log`);
const outputOf = (title) => readFileSync(logOf(title), 'utf8').trim();

/** @param start spawns the step with the given `spawn` options */
async function run(title, start) {
  const started = Date.now();
  const log = openSync(logOf(title), 'w');
  const child = start({ stdio: ['ignore', log, log] });
  // A process that cannot be started has no status.
  const [status] = await once(child, 'exit').catch(() => [null]);
  const seconds = Math.round((Date.now() - started) / 1000);
  console.log(`${status === 0 ? 'ok  ' : 'FAIL'} ${title} (${seconds} s)`);
  for (const line of new Set(outputOf(title).match(/^.*(SKIPPED|LEFT OUT).*$/gm))) {
    console.log(`     ${line}`);
  }
  return status === 0;
}

const script = (name) => (options) => spawnScript(name, options);

/** Biome creates a folder in the user's cache. */
const lint = (options) =>
  spawnScript('lint', { ...options, env: { ...process.env, XDG_CACHE_HOME: inCache() } });

/** Runs a step at low CPU priority. */
const inSpareTime = (start) => (options) => {
  const child = start(options);
  setPriority(child.pid, constants.priority.PRIORITY_LOW);
  return child;
};

/** Runs a step that is not a test suite. It counts as one check. */
async function check(title, start) {
  const ok = await run(title, start);
  if (!ok) found.failures.push(`${title}\n${shortened(outputOf(title))}`);
  found[ok ? 'passed' : 'failed']++;
  return ok;
}

/** Records a runner that failed with no failed test, which means that it crashed or ran nothing. */
function crashed(title, reason) {
  found.failed++;
  const tail = outputOf(title).split('\n').slice(-CRASH_LINES).join('\n');
  found.failures.push(`${title}: ${reason}\n${tail}`);
}

/** @param {'full' | '!full' | undefined} tags selects the test tier; see full.ts */
async function suite(title, report, args, tags, countsOf, env) {
  writeFileSync(report, '');
  writeFileSync(unhandled, '[]');
  const ok = await run(title, (options) =>
    spawnTool(args, { ...options, env: { ...process.env, ...around, ...env } }),
  );
  try {
    const counts = countsOf(JSON.parse(readFileSync(report, 'utf8')));
    for (const key of ['passed', 'failed', 'skipped']) found[key] += counts[key];
    found.failures.push(...counts.failures.map((failure) => `${title}: ${failure}`));
    const errors = JSON.parse(readFileSync(unhandled, 'utf8'));
    for (const error of errors) crashed(title, shortened(error));
    if (!ok && counts.failed + errors.length === 0) crashed(title, 'failed without a failed test');
    if (counts.passed + counts.skipped === 0 && tags !== 'full') crashed(title, 'ran no test');
  } catch (error) {
    crashed(title, `no report: ${error.message}`);
  }
}

/** Returns Vitest's arguments for loading only the files that have tests in this tier. */
function filesOf(tags) {
  if (tags === undefined) return [];
  const { some, only } = secondTierFiles();
  return tags === 'full' ? [...some, '--passWithNoTests'] : only.map((file) => `--exclude=${file}`);
}

/** The projects that start servers run together, so that the CPUs are not idle while one finishes. */
const ON_SERVERS = ['integration', 'matrix'];

/** The suites that stop and restart local clusters, for a second run in which every stop is a kill. */
const WITH_KILLS = {
  name: 'stop-is-kill',
  files: [
    'src-main/services/app/app-local.server.test.ts',
    'src-main/services/clusters/cluster-security.server.test.ts',
    'src-main/services/members/member-admin.server.test.ts',
    'test/app/clusters.test.ts',
  ],
  env: {
    TEST_APP_ENGINE: 'raftdeck',
    NODE_OPTIONS: `--import=${new URL('./stop-is-kill.mjs', import.meta.url)}`,
  },
};

async function vitest(projects, tags, { name, files = filesOf(tags), env } = {}) {
  const report = join(reports, `${name ?? projects[0]}.json`);
  const args = ['vitest', ...files, '--run', ...projects.map((name) => `--project=${name}`)];
  if (tags) args.push(`--tags-filter=${tags}`);
  args.push('--reporter=default', '--reporter=json', `--outputFile.json=${report}`);
  args.push('--reporter=./test/support/unhandled-errors.mjs');
  const countsOf = (json) => countsOfVitest(root, json, tags);
  await suite(`${name ?? projects.join(' and ')} tests`, report, args, tags, countsOf, env);
}

const PLAYWRIGHT = ['playwright', 'test', '-c', 'test/e2e/playwright.config.ts'];

const ONLY_FULL = ['--grep', '@full', '--no-deps', '--pass-with-no-tests'];
/** The renderer load tests run last and separately. Otherwise Playwright would rerun the others as dependencies. */
const LOADS = 'load.spec';

async function playwright(title, tags, filter) {
  const report = join(reports, 'e2e.json');
  process.env.PLAYWRIGHT_JSON_OUTPUT_NAME = report;
  process.env.SCREENSHOTS = 'off';
  const args = [...PLAYWRIGHT, ...filter, '--reporter=list,json'];
  await suite(title, report, args, tags, countsOfPlaywright);
}

/** Finds or downloads these programs for the suites. Returns false if the tests cannot start. */
async function provide(names) {
  try {
    around.TEST_PROGRAMS = JSON.stringify(await prepare(names, flags));
    return true;
  } catch (error) {
    found.failures.push(`programs: ${error.message}`);
    found.failed++;
    return false;
  }
}

async function test() {
  const build = check('build', script('build'));
  const lintAndTypes = check('lint', inSpareTime(lint)).then(() =>
    check('types', inSpareTime(script('typecheck'))),
  );
  const isReady = await provide(GATE_PROGRAMS);
  // Some tests of the gate compare with the newest etcd. It takes minutes to build, so they are otherwise skipped.
  const newestEtcd = isReady && flags['require-programs'] && buildEtcds(BUILT_VERSIONS.at(-1));
  if (isReady) await vitest(['unit', 'component'], '!full');
  await newestEtcd;
  if ((await build) && isReady) {
    await vitest(ON_SERVERS, '!full');
    await playwright('end-to-end tests', '!full', ['--grep-invert', '@full']);
  }
  await lintAndTypes;
}

const buildIfNeeded = () => check('build', script('build -- --if-needed'));

async function buildEtcds(...versions) {
  if (flags['no-download']) return;
  const start = (options) => spawnFile('test/support/etcd-versions.mjs', options, ...versions);
  await check('etcd in other versions', inSpareTime(start));
}

async function buildKine() {
  if (flags['no-download']) return;
  await check('kine', (options) => spawnFile('test/support/build-kine.mjs', options));
}

async function testRest() {
  process.env.TEST_TIER = 'full';
  if (!(await buildIfNeeded()) || !(await provide(ALL_PROGRAMS))) return;
  const before = etcdVersions().map(({ version }) => version);
  const etcds = buildEtcds();
  const kine = buildKine();
  await vitest(['unit', 'component'], 'full');
  await kine;
  await playwright('end-to-end tests', 'full', [...ONLY_FULL, '--grep-invert', LOADS]);
  await etcds;
  const added = etcdVersions().filter(({ version }) => !before.includes(version));
  process.env.NEW_ETCDS = added.map(({ version }) => version).join();
  await vitest(ON_SERVERS, 'full');
  await vitest(['integration'], undefined, WITH_KILLS);
  await playwright('the page under load', 'full', ['--grep', LOADS, '--no-deps']);
}

async function testMatrix() {
  if (!(await provide(['etcd', 'etcdctl', 'go']))) return;
  await buildEtcds();
  if (await buildIfNeeded()) await vitest(['matrix']);
}

mkdirSync(reports, { recursive: true });
if (flags.rest) await testRest();
else if (flags['only-matrix']) await testMatrix();
else await test();

console.log('');
for (const failure of found.failures) console.log(`FAILED ${failure}\n`);
console.log(`${found.passed} passed, ${found.failed} failed, ${found.skipped} skipped`);
process.exit(found.failed === 0 ? 0 : 1);
