// Runs the steps of `npm test`, `test:integration` and `test:all`. Each step prints its progress and result, keeps its
// full output in test-output/reports, and resolves with a Result instead of throwing.
import type { ChildProcess, SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { join, relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { causeOf, root, spawnFile, spawnScript, spawnTool, type ToolCommand } from './commands.ts';
import { type PrepareFlags, prepare } from './prepare.ts';
import type { ProgramName } from './programs/registry.ts';
import {
  combine,
  describeSkipped,
  failedCheck,
  formatDuration,
  type Result,
  resultOfPlaywright,
  resultOfVitest,
  shortened,
} from './reports.ts';
import { type Tier, tagsFilter } from './tiers.ts';
import type { UnhandledError } from './unhandled-errors.ts';

/** Spawns a step with the given options. */
type Start = (options: SpawnOptions) => ChildProcess;

export interface SuiteOptions {
  /** Without this field, all tiers run. */
  tiers?: readonly Tier[];
  env: NodeJS.ProcessEnv;
}

/** How much of a runner's output is shown when it crashes. */
const CRASH_LINES = 30;
const PROGRESS_INTERVAL_MS = 10_000;
const PROGRESS_REPORTER = './test/support/progress-reporter.ts';
const reports = join(root, 'test-output', 'reports');
mkdirSync(reports, { recursive: true });

const slug = (title: string) => title.replace(/\W+/g, '-');
const reportOf = (title: string, extension: string) => join(reports, `${slug(title)}.${extension}`);
const outputOf = (title: string) => readFileSync(reportOf(title, 'log'), 'utf8').trim();

/** The titles of the steps that are running. */
const running = new Set<string>();

function printProgress(): void {
  const steps = [...running].map((title) => {
    const progress = readFileSync(reportOf(title, 'progress'), 'utf8');
    return progress === '' ? title : `${title} (${progress})`;
  });
  if (steps.length > 0)
    console.log(`...  ${formatDuration(performance.now())} ${steps.join('; ')}`);
}

setInterval(printProgress, PROGRESS_INTERVAL_MS).unref();

/** Returns whether the step succeeded. */
async function run(title: string, start: Start): Promise<boolean> {
  const started = Date.now();
  const log = openSync(reportOf(title, 'log'), 'w');
  writeFileSync(reportOf(title, 'progress'), '');
  running.add(title);
  const child = start({ stdio: ['ignore', log, log] });
  // A process that cannot be started has no status.
  const [status] = await once(child, 'exit').catch(() => [null]);
  running.delete(title);
  const seconds = Math.round((Date.now() - started) / 1000);
  console.log(`${status === 0 ? 'ok  ' : 'FAIL'} ${title} (${seconds} s)`);
  for (const line of new Set(outputOf(title).match(/^.*(SKIPPED|LEFT OUT).*$/gm))) {
    console.log(`     ${line}`);
  }
  return status === 0;
}

/** Runs a step at low CPU priority. */
const inSpareTime =
  (start: Start): Start =>
  (options) => {
    const child = start(options);
    if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
    return child;
  };

/** Runs a step that is not a test suite. It counts as one check, and prints its errors immediately. */
export async function check(title: string, start: Start): Promise<Result> {
  if (await run(title, start)) return combine([{ passed: 1 }]);
  const errors = shortened(outputOf(title));
  console.log(
    `${errors}\n     The complete output is in ${relative(root, reportOf(title, 'log'))}.`,
  );
  return failedCheck(`${title}\n${errors}`);
}

export const buildIfNeeded = (): Promise<Result> =>
  check('build', (options) => spawnScript('build -- --if-needed', options));

/** Builds these versions of etcd, or all of them, unless the cache has them. */
export async function buildEtcds(flags: PrepareFlags, ...versions: string[]): Promise<Result> {
  if (flags['no-download']) return combine([]);
  const start: Start = (options) =>
    spawnFile('test/support/etcd-versions.ts', options, ...versions);
  return check('etcd in other versions', inSpareTime(start));
}

/** Finds or downloads these programs, and adds their paths to the suites' environment `env`. */
export async function provide(
  names: readonly ProgramName[],
  flags: PrepareFlags,
  env: NodeJS.ProcessEnv,
): Promise<Result> {
  try {
    const paths = await prepare(names, flags);
    env.TEST_PROGRAMS = JSON.stringify(paths);
    return combine([{ missing: names.filter((name) => paths[name] === null) }]);
  } catch (error) {
    return failedCheck(`programs: ${causeOf(error)}`);
  }
}

/** Returns the result of a runner that failed with no failed test, which means that it crashed or ran nothing. */
function crashed(title: string, reason: string): Result {
  const tail = outputOf(title).split('\n').slice(-CRASH_LINES).join('\n');
  return failedCheck(`${title}: ${reason}\n${stripVTControlCharacters(tail)}`);
}

async function suite(
  title: string,
  args: ToolCommand,
  { tiers, env }: SuiteOptions,
  resultOf: (json: string) => Result,
): Promise<Result> {
  const [report, unhandled] = [reportOf(title, 'json'), reportOf(title, 'unhandled.json')];
  writeFileSync(report, '');
  writeFileSync(unhandled, '[]');
  const files = {
    PLAYWRIGHT_JSON_OUTPUT_NAME: report,
    UNHANDLED_ERRORS: unhandled,
    PROGRESS_FILE: reportOf(title, 'progress'),
  };
  const ok = await run(title, (options) =>
    spawnTool(args, { ...options, env: { ...process.env, ...files, ...env } }),
  );
  try {
    const tests = resultOf(readFileSync(report, 'utf8'));
    const errors: UnhandledError[] = JSON.parse(readFileSync(unhandled, 'utf8'));
    const ofHooks = errors.flatMap(({ file, text }) =>
      file === undefined ? [] : { failed: 1, failures: [{ file, text: shortened(text).trim() }] },
    );
    const reasons = errors.flatMap(({ file, text }) => (file === undefined ? shortened(text) : []));
    if (!ok && tests.failed + errors.length === 0) reasons.push('failed without a failed test');
    const total = tests.passed + tests.failed + tests.skipped;
    if (total === 0 && !tiers?.includes('full')) reasons.push('ran no test');
    return combine([tests, ...ofHooks, ...reasons.map((reason) => crashed(title, reason))]);
  } catch (error) {
    return crashed(title, `no report: ${causeOf(error)}`);
  }
}

/** Runs Vitest with the arguments that select its projects and files. */
export function vitest(title: string, selection: string[], options: SuiteOptions): Promise<Result> {
  const args: ToolCommand = ['vitest', ...selection, '--run'];
  if (options.tiers) args.push(tagsFilter(options.tiers));
  args.push('--reporter=default', '--reporter=json');
  args.push(`--outputFile.json=${reportOf(title, 'json')}`);
  args.push('--reporter=./test/support/unhandled-errors.ts', `--reporter=${PROGRESS_REPORTER}`);
  return suite(title, args, options, (json) =>
    resultOfVitest(root, JSON.parse(json), options.tiers),
  );
}

/** Runs the browser tests of the gate, or with the tier `full` the long ones. */
export function playwright(
  title: string,
  selection: string[],
  given: SuiteOptions,
): Promise<Result> {
  const args: ToolCommand = [
    'playwright',
    'test',
    '-c',
    'test/e2e/playwright.config.ts',
    ...selection,
  ];
  // Without --no-deps, the load tests would repeat all others as their dependencies.
  if (given.tiers?.includes('full'))
    args.push('--grep', '@full', '--no-deps', '--pass-with-no-tests');
  else args.push('--grep-invert', '@full');
  // Playwright empties this folder, so a shared one would lose the screenshots of an earlier step's failures.
  args.push(`--output=${join(root, 'test-output', 'e2e', slug(title))}`);
  args.push(`--reporter=list,json,${PROGRESS_REPORTER}`);
  const options = { ...given, env: { ...given.env, SCREENSHOTS: 'off' } };
  return suite(title, args, options, (json) => resultOfPlaywright(root, JSON.parse(json)));
}

/** Prints the failures, the summary and one line of counts, and exits. Often only the tail of a long output is kept. */
export function finish(result: Result, summary = ''): void {
  const { passed, failed, skipped, failures } = result;
  const lines = ['', ...failures.map(({ text }) => `FAILED ${text}\n`), ...describeSkipped(result)];
  const counts = `${passed} passed, ${failed} failed, ${skipped} skipped`;
  process.stdout.write(`${lines.join('\n')}\n${summary}${counts}\n`, () =>
    process.exit(failed === 0 ? 0 : 1),
  );
}
