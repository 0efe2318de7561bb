// Reads counts, failures and durations from the JSON reports of Vitest and Playwright.
import { join, relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { type Tier, tierOf } from './tiers.ts';

/** What one or more steps of a test run found. */
export interface Result {
  passed: number;
  failed: number;
  skipped: number;
  /** A failure outside the tests has no file. */
  failures: { text: string; file?: string }[];
  durations: { file: string; ms: number }[];
  /** The files that have skipped tests. */
  skippedIn: string[];
  /** The programs that were not found. */
  missing: string[];
  /** The steps that could not run. */
  notRun: string[];
}

/** The fields of Vitest's report on one file that are read here. */
export interface VitestFile {
  name: string;
  message?: string;
  startTime: number;
  endTime: number;
  assertionResults: {
    status: string;
    tags: string[];
    fullName: string;
    failureMessages: string[];
  }[];
}

/** The fields of Playwright's report that are read here. */
interface PlaywrightReport {
  config: { rootDir: string };
  stats: { expected: number; flaky: number; unexpected: number; skipped: number };
  suites: (PlaywrightSuite & { file: string })[];
}

interface PlaywrightSuite {
  specs?: PlaywrightSpec[];
  suites?: PlaywrightSuite[];
}

interface PlaywrightSpec {
  ok: boolean;
  title: string;
  tests: { results: { status?: string; duration: number; errors: { message: string }[] }[] }[];
}

/** A stack frame of a library or of Node itself. */
const FOREIGN_FRAME = /^\s+at .*(node_modules|node:internal|<anonymous>\)$)/;

/** The number of characters that a long line keeps at each end. */
const LINE_END_LENGTH = 150;

/** Keeps both ends of a long line, because an assertion's message ends with what was expected. */
function withoutMiddle(line: string): string {
  if (line.length <= 2 * LINE_END_LENGTH) return line;
  return `${line.slice(0, LINE_END_LENGTH)} … ${line.slice(-LINE_END_LENGTH)}`;
}

/** Returns the first lines of a message, with only our own stack frames. The complete text is in the step's log. */
export function shortened(message: string): string {
  const lines = stripVTControlCharacters(message).split('\n');
  const own = lines.filter((line) => !FOREIGN_FRAME.test(line)).slice(0, 15);
  return own.map((line) => `    ${withoutMiddle(line)}`).join('\n');
}

export function formatDuration(ms: number): string {
  const seconds = Math.round(ms / 1000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}

/** Adds up results, whose missing fields count as empty. */
export function combine(results: Partial<Result>[]): Result {
  const sum = (field: 'passed' | 'failed' | 'skipped') =>
    results.reduce((total, result) => total + (result[field] ?? 0), 0);
  return {
    passed: sum('passed'),
    failed: sum('failed'),
    skipped: sum('skipped'),
    failures: results.flatMap(({ failures = [] }) => failures),
    durations: results.flatMap(({ durations = [] }) => durations),
    skippedIn: results.flatMap(({ skippedIn = [] }) => skippedIn),
    missing: results.flatMap(({ missing = [] }) => missing),
    notRun: results.flatMap(({ notRun = [] }) => notRun),
  };
}

/** The most files that the summary names for skipped tests. */
const MAX_SKIPPED_FILES = 15;

/** Returns the summary's lines about everything that a run did not check. */
export function describeSkipped({ skippedIn, missing, notRun }: Result): string[] {
  const files = [...new Set(skippedIn)].sort();
  const shown = files.slice(0, MAX_SKIPPED_FILES);
  const more = files.length - shown.length;
  return [
    missing.length > 0 ? `Programs that were not found: ${missing.join(', ')}` : [],
    notRun.map((step) => `Not run: ${step}`),
    files.length > 0 ? 'Files with skipped tests:' : [],
    shown.map((file) => `  ${file}`),
    more > 0 ? `  and ${more} more, which are in test-output/reports` : [],
  ].flat();
}

export const failedCheck = (text: string): Result => combine([{ failed: 1, failures: [{ text }] }]);

/** Fails each file with a skipped test. No later command repeats a quick unit test, so it would never run. */
export function rejectSkipped({ skippedIn }: Result): Result {
  const advice = 'A quick test must not be skipped. Give the file the module tag "integration".';
  return combine(skippedIn.map((file) => failedCheck(`${file}\n    ${advice}`)));
}

const pathIn = (root: string, path: string) => relative(root, path).replaceAll('\\', '/');

/** Tests of other tiers do not count as skipped. */
export function resultOfVitest(
  root: string,
  { testResults }: { testResults: VitestFile[] },
  tiers?: readonly Tier[],
): Result {
  return combine(testResults.map((file) => resultOfFile(pathIn(root, file.name), file, tiers)));
}

/** Vitest's JSON report has only the stack of a timeout, which starts with a placeholder instead of the message. */
const withTimeoutNamed = (stack: string) =>
  stack.replace('STACK_TRACE_ERROR', 'The test or one of its hooks timed out.');

function resultOfFile(
  file: string,
  { message, assertionResults, startTime, endTime }: VitestFile,
  tiers?: readonly Tier[],
): Partial<Result> {
  const selected = assertionResults.filter(({ tags }) => tiers?.includes(tierOf(tags)) ?? true);
  const having = (...states: string[]) => selected.filter(({ status }) => states.includes(status));
  const texts = having('failed').map(
    ({ fullName, failureMessages }) =>
      `${file} > ${fullName}\n${shortened(failureMessages.map(withTimeoutNamed).join('\n'))}`,
  );
  // A file that cannot be loaded has a message, but no failed test.
  if (texts.length === 0 && message) texts.push(`${file}\n${shortened(message)}`);
  const skipped = having('skipped', 'pending', 'todo').length;
  return {
    passed: having('passed').length,
    failed: texts.length,
    skipped,
    skippedIn: skipped > 0 ? [file] : [],
    failures: texts.map((text) => ({ file, text })),
    durations: [{ file, ms: endTime - startTime }],
  };
}

export function resultOfPlaywright(
  root: string,
  { config, stats, suites }: PlaywrightReport,
): Result {
  const counts = {
    passed: stats.expected + stats.flaky,
    failed: stats.unexpected,
    skipped: stats.skipped,
  };
  const files = suites.map((suite) =>
    resultOfSpecs(pathIn(root, join(config.rootDir, suite.file)), specsOf(suite)),
  );
  return combine([counts, ...files]);
}

/** Returns the specs of a suite and its nested suites. */
const specsOf = (suite: PlaywrightSuite): PlaywrightSpec[] => [
  ...(suite.specs ?? []),
  ...(suite.suites ?? []).flatMap(specsOf),
];

const runsOf = ({ tests }: PlaywrightSpec) => tests.flatMap(({ results }) => results);

function resultOfSpecs(file: string, specs: PlaywrightSpec[]): Partial<Result> {
  const failures = specs
    .filter(({ ok }) => !ok)
    .map((spec) => {
      const messages = runsOf(spec).flatMap(({ errors }) => errors.map(({ message }) => message));
      return { file, text: `${file} > ${spec.title}\n${shortened(messages.join('\n'))}` };
    });
  const ms = specs.flatMap(runsOf).reduce((total, { duration }) => total + duration, 0);
  const hasSkipped = specs.flatMap(runsOf).some(({ status }) => status === 'skipped');
  return { failures, durations: [{ file, ms }], skippedIn: hasSkipped ? [file] : [] };
}
