// Every check and every test, one heavy suite at a time; lint, types and the builds of etcd in the time that these
// spend on waiting. Ends with one line of counts.
//   npm test             all but what full.ts marks, which is named at the end
//   npm run test:all     what `npm test` left out; `-- --add` counts what the last `npm test` found, too
//   npm run test:matrix  the app over every version of etcd, in every way of reaching it
import '../../bin/needs-node.js';
import { once } from 'node:events';
import { mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { root, spawnFile, spawnScript, spawnTool } from './commands.mjs';
import { ensureEtcdVersions, etcdVersions } from './etcd-versions.mjs';
import { prepare } from './prepare.mjs';
import { countsOfPlaywright, countsOfVitest, shortened, specsOf } from './reports.mjs';
import { surroundings } from './surroundings.mjs';

const reports = join(root, 'test-output', 'reports');
const lastTest = join(reports, 'npm-test.json');
const unhandled = join(reports, 'unhandled-errors.json');
process.env.UNHANDLED_ERRORS = unhandled;
const around = surroundings();
/** `failures` are told again at the end: a long output is often kept only by its tail. */
const found = { passed: 0, failed: 0, skipped: 0, steps: [], failures: [] };
/** The file of each test that was left out. */
const leftOut = [];

/** @param start starts it with these options of `spawn` */
async function run(title, start, output = 'inherit') {
  if (output === 'inherit') console.log(`\n=== ${title}`);
  const started = Date.now();
  const child = start({ stdio: ['ignore', output, output] });
  // What cannot be started has no status either.
  const [status] = await once(child, 'exit').catch(() => [null]);
  const seconds = Math.round((Date.now() - started) / 1000);
  found.steps.push({ title, ok: status === 0, seconds });
  return status === 0;
}

const script = (name) => (options) => spawnScript(name, options);

/** With what other steps leave of the processors. */
const inSpareTime = (start) => (options) => {
  const child = start(options);
  setPriority(child.pid, constants.priority.PRIORITY_LOW);
  return child;
};

/** A step that is no test suite counts as one check. */
async function check(title, start, output) {
  const ok = await run(title, start, output);
  found[ok ? 'passed' : 'failed']++;
  return ok;
}

/** A runner that fails without a failed test has crashed, or run nothing. */
function crashed(title, reason) {
  found.failed++;
  found.failures.push(`${title}: ${reason}`);
}

/** Runs beside other steps; what it says is shown when it is through, by `shown`. */
function checkBeside(title, start, before = Promise.resolve()) {
  const file = join(reports, `${title.replaceAll(' ', '-')}.log`);
  const done = before.then(() => check(title, start, openSync(file, 'w')));
  const shown = async () => {
    const ok = await done;
    const said = readFileSync(file, 'utf8').trim();
    console.log(`\n=== ${title}\n${said}`);
    if (!ok) found.failures.push(`${title}\n${shortened(said)}`);
  };
  return { done, shown };
}

/** @param {'full' | '!full' | undefined} tags which tests: see full.ts */
async function suite(title, report, args, tags, countsOf) {
  writeFileSync(report, '');
  writeFileSync(unhandled, '[]');
  const ok = await run(title, (options) =>
    spawnTool(args, { ...options, env: { ...process.env, ...around } }),
  );
  try {
    const counts = countsOf(JSON.parse(readFileSync(report, 'utf8')));
    for (const key of ['passed', 'failed', 'skipped']) found[key] += counts[key];
    found.failures.push(...counts.failures.map((failure) => `${title}: ${failure}`));
    if (tags === '!full') leftOut.push(...(counts.leftOut ?? []));
    const errors = JSON.parse(readFileSync(unhandled, 'utf8'));
    for (const error of errors) crashed(title, shortened(error));
    if (!ok && counts.failed + errors.length === 0) crashed(title, 'failed without a failed test');
    if (counts.passed === 0 && tags !== 'full') crashed(title, 'ran no test');
  } catch (error) {
    crashed(title, `no report: ${error.message}`);
  }
}

/** Vitest would load all others, too, only to leave out each of their tests. The matrix marks the tests of its files. */
function filesWithMarks() {
  const files = ['src-main', 'src-renderer', 'test'].flatMap((dir) =>
    readdirSync(join(root, dir), { recursive: true }).map((name) => join(dir, name)),
  );
  const isMarked = (file) =>
    /\b(?:inFull|onDatabase)\b/.test(readFileSync(join(root, file), 'utf8'));
  return ['test/matrix/', ...files.filter((file) => file.endsWith('.test.ts')).filter(isMarked)];
}

/** All that start servers, at once: what one project waits for at its end would leave the processors idle. */
const ON_SERVERS = ['integration', 'matrix'];

async function vitest(projects, tags) {
  const report = join(reports, `${projects[0]}.json`);
  const only = tags === 'full' ? [...filesWithMarks(), '--passWithNoTests'] : [];
  const args = ['vitest', ...only, '--run', ...projects.map((name) => `--project=${name}`)];
  if (tags) args.push(`--tags-filter=${tags}`);
  args.push('--reporter=default', '--reporter=json', `--outputFile.json=${report}`);
  args.push('--reporter=./test/support/unhandled-errors.mjs');
  await suite(`${projects.join(' and ')} tests`, report, args, tags, (json) =>
    countsOfVitest(root, json),
  );
}

const PLAYWRIGHT = ['playwright', 'test', '-c', 'test/e2e/playwright.config.ts'];

const ONLY_FULL = ['--grep', '@full', '--no-deps', '--pass-with-no-tests'];
/** What measures the page: it comes after all others, which Playwright would else start again for it. */
const LOADS = 'load.spec';

async function playwright(title, tags, filter) {
  const report = join(reports, 'e2e.json');
  process.env.PLAYWRIGHT_JSON_OUTPUT_NAME = report;
  process.env.SCREENSHOTS = 'off';
  const args = [...PLAYWRIGHT, ...filter, '--reporter=list,json'];
  await suite(title, report, args, tags, countsOfPlaywright);
}

/** Playwright's report says nothing of the tests that it was not asked for. */
async function listLeftOut() {
  const report = join(reports, 'e2e-left-out.json');
  const env = { ...process.env, PLAYWRIGHT_JSON_OUTPUT_NAME: report };
  const args = [...PLAYWRIGHT, '--list', ...ONLY_FULL, '--reporter=json'];
  const child = spawnTool(args, { stdio: 'ignore', env });
  await once(child, 'exit');
  const { suites } = JSON.parse(readFileSync(report, 'utf8'));
  leftOut.push(...suites.flatMap(specsOf).map(({ file }) => `test/e2e/${file}`));
}

/** What must be there first; a test run without it tells little, but tells it. */
async function prepared(work) {
  try {
    await work();
  } catch (error) {
    console.error(error.message);
    found.failures.push(`preparation: ${error.message}`);
    found.failed++;
  }
}

async function test() {
  const build = checkBeside('build', script('build'));
  const lint = checkBeside('lint', inSpareTime(script('lint')));
  const types = checkBeside('types', inSpareTime(script('typecheck')), lint.done);
  await prepared(() => prepare({ chromium: true, etcd: true, shells: true }));
  await vitest(['unit'], '!full');
  await build.shown();
  if (await build.done) {
    await vitest(ON_SERVERS, '!full');
    await Promise.all([
      playwright('end-to-end tests', '!full', ['--grep-invert', '@full']),
      listLeftOut(),
    ]);
  }
  await lint.shown();
  await types.shown();
}

const buildIfNeeded = () => check('build', script('build -- --if-needed'));

const buildEtcds = inSpareTime((options) => spawnFile('test/support/etcd-versions.mjs', options));

async function testRest() {
  if (!(await buildIfNeeded())) return;
  const before = etcdVersions().map(({ version }) => version);
  const etcds = checkBeside('etcd in other versions', buildEtcds);
  await prepared(() => prepare({ chromium: true, etcd: true, shells: true, kubernetes: true }));
  await vitest(['unit'], 'full');
  await playwright('end-to-end tests', 'full', [...ONLY_FULL, '--grep-invert', LOADS]);
  await etcds.shown();
  const added = etcdVersions().filter(({ version }) => !before.includes(version));
  process.env.NEW_ETCDS = added.map(({ version }) => version).join();
  await vitest(ON_SERVERS, 'full');
  await playwright('the page under load', 'full', ['--grep', LOADS, '--no-deps']);
}

async function testMatrix() {
  await prepared(() => prepare({ etcd: true }));
  await prepared(ensureEtcdVersions);
  if (await buildIfNeeded()) await vitest(['matrix']);
}

function tellLeftOut() {
  console.log(`Left to \`npm run test:all\`: ${leftOut.length} tests`);
  for (const file of new Set(leftOut)) {
    console.log(`     ${file} (${leftOut.filter((one) => one === file).length})`);
  }
}

mkdirSync(reports, { recursive: true });
const options = process.argv.slice(2);
if (options.includes('--add')) Object.assign(found, JSON.parse(readFileSync(lastTest, 'utf8')));
if (options.includes('--rest')) await testRest();
else if (options.includes('--only-matrix')) await testMatrix();
else {
  await test();
  writeFileSync(lastTest, JSON.stringify(found));
}

console.log('');
for (const failure of found.failures) console.log(`FAILED ${failure}\n`);
if (leftOut.length > 0) tellLeftOut();
for (const { title, ok, seconds } of found.steps)
  console.log(`${ok ? 'ok  ' : 'FAIL'} ${title} (${seconds} s)`);
console.log(`${found.passed} passed, ${found.failed} failed, ${found.skipped} skipped`);
process.exit(found.failed === 0 ? 0 : 1);
