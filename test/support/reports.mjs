// Reads counts and failures from the JSON reports of Vitest and Playwright.
import { relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

/** A stack frame of a library or of Node itself. */
const FOREIGN_FRAME = /^\s+at .*(node_modules|node:internal|<anonymous>\)$)/;

/** Returns the first lines of a message, with only our own stack frames. The complete text is in the step's log. */
export function shortened(message) {
  const lines = stripVTControlCharacters(message).split('\n');
  const own = lines.filter((line) => !FOREIGN_FRAME.test(line)).slice(0, 15);
  return own.map((line) => `    ${line.slice(0, 300)}`).join('\n');
}

/** Tests of the tier that `filter` excludes do not count as skipped. */
export function countsOfVitest(root, { testResults }, filter) {
  const files = testResults.map((result) => ({ ...result, name: relative(root, result.name) }));
  const tests = files.flatMap(({ name, assertionResults }) =>
    assertionResults.map((test) => ({ ...test, file: name })),
  );
  const selected = tests.filter(
    ({ tags }) => !filter || tags.includes('full') === (filter === 'full'),
  );
  const count = (...states) => selected.filter(({ status }) => states.includes(status)).length;
  return {
    passed: count('passed'),
    failed: count('failed'),
    skipped: count('skipped', 'pending', 'todo'),
    failures: files.flatMap(failuresOfFile),
  };
}

function failuresOfFile({ name, message, assertionResults }) {
  const failed = assertionResults.filter(({ status }) => status === 'failed');
  if (failed.length === 0) return message ? [`${name}\n${shortened(message)}`] : [];
  return failed.map(
    ({ fullName, failureMessages }) =>
      `${name} > ${fullName}\n${shortened(failureMessages.join('\n'))}`,
  );
}

export function countsOfPlaywright({ stats, suites }) {
  return {
    passed: stats.expected + stats.flaky,
    failed: stats.unexpected,
    skipped: stats.skipped,
    failures: suites.flatMap(specsOf).flatMap(failuresOfSpec),
  };
}

/** Returns the specs of a suite and its nested suites. */
const specsOf = (suite) => [...(suite.specs ?? []), ...(suite.suites ?? []).flatMap(specsOf)];

function failuresOfSpec({ ok, file, title, tests }) {
  if (ok) return [];
  const errors = tests.flatMap(({ results }) => results.flatMap((result) => result.errors));
  return [`${file} > ${title}\n${shortened(errors.map((error) => error.message).join('\n'))}`];
}
