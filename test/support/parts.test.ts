// @module-tag integration
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { MAX_WORKERS } from '#base/testing/free-ports.ts';
import { root } from './commands.ts';
import { summarizeParts } from './part-summary.ts';
import { PARTS, SERIAL, selectParts, testFiles } from './parts.ts';
import {
  combine,
  describeSkipped,
  failedCheck,
  rejectSkipped,
  resultOfPlaywright,
  resultOfVitest,
  type VitestFile,
} from './reports.ts';

const NAMES = Object.keys(PARTS);
const FILES = testFiles();
const select = (...args: string[]) => selectParts(args, FILES);
const read = (path: string) => readFileSync(join(root, path), 'utf8');

describe('the parts of test:all', () => {
  test('contain every test file exactly once, apart from the repeated ones', () => {
    const parts = select().filter(({ paths }) => paths !== undefined);
    expect(parts.flatMap(({ files }) => files).sort()).toEqual([...FILES].sort());
    expect(parts.filter(({ files }) => files.length === 0)).toEqual([]);
  });

  test('name only files that exist', () => {
    expect(SERIAL.filter((file) => !FILES.includes(file))).toEqual([]);
    const repeated = select().flatMap(({ repeats = [] }) => repeats);
    expect(repeated.filter((file) => !existsSync(join(root, file)))).toEqual([]);
  });

  test('have no more workers than there are port ranges', () => {
    expect(select().filter(({ workers }) => workers > MAX_WORKERS)).toEqual([]);
  });

  test('each have a nightly job, and are named in the manual', () => {
    const { nightly } = parse(read('.github/workflows/test.yml')).jobs;
    expect(nightly.strategy.matrix.include.map(({ part }: { part: string }) => part)).toEqual(
      NAMES,
    );
    const manual = read('docs/development/testing.md');
    expect(NAMES.filter((name) => !manual.includes(`\`${name}\``))).toEqual([]);
  });

  test('reject a file of another part, and name its part', () => {
    expect(() => select('matrix:test/app/clusters.test.ts')).toThrow(
      'Use commands:test/app/clusters.test.ts',
    );
  });

  test('accept any spelling of a path', () => {
    const file = 'test/app/clusters.test.ts';
    const [part] = select(`commands:./${file}`, `commands:${join(root, file)}`);
    expect(part?.files).toEqual([file]);
  });

  test('reject an unknown part before anything runs', () => {
    const args = [join(root, 'test/support/run-parts.ts'), 'matrix', 'browsers'];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
    expect(stderr).toContain(`There is no part "browsers". Choose from ${NAMES.join(', ')}.`);
  });
});

describe('the summary of test:all', () => {
  const CLUSTERS = 'test/app/clusters.test.ts';
  const vitestFile = (file: string, status: string, seconds: number) => ({
    name: join(root, file),
    startTime: 0,
    endTime: 1_000 * seconds,
    assertionResults: [{ status, tags: ['full'], fullName: 'a test', failureMessages: ['no'] }],
  });
  const ofVitest = (...testResults: VitestFile[]) =>
    resultOfVitest(root, { testResults }, ['full']);
  const part = (name: string, result: ReturnType<typeof combine>) => ({
    name,
    args: [name],
    ms: 65_000,
    result,
  });
  const failedSpec = {
    ok: false,
    title: 'a spec',
    tests: [{ results: [{ duration: 9, errors: [] }] }],
  };
  const parts = [
    part('commands', ofVitest(vitestFile(CLUSTERS, 'passed', 70))),
    part(
      'kills',
      ofVitest(
        vitestFile(CLUSTERS, 'failed', 5),
        vitestFile('src-main/services/app/app-local.server.test.ts', 'passed', 130),
      ),
    ),
    part(
      'browser',
      resultOfPlaywright(root, {
        config: { rootDir: join(root, 'test/e2e') },
        stats: { expected: 0, flaky: 0, unexpected: 1, skipped: 0 },
        suites: [{ file: 'leases.spec.ts', suites: [{ specs: [failedSpec] }] }],
      }),
    ),
    part('matrix', failedCheck('a worker exited')),
    part('database', combine([{ skipped: 3 }])),
  ];
  const summary = summarizeParts(parts, 600_000);

  test('gives the result and time of each part, and does not call a skipped part ok', () => {
    expect(summary).toMatch(/^ok +commands +1:05 +1 passed, 0 failed, 0 skipped$/m);
    expect(summary).toMatch(/^FAIL kills +1:05 +1 passed, 1 failed/m);
    expect(summary).toMatch(/^skip database/m);
    expect(summary).toMatch(/total +10:00/);
  });

  test('reports a timeout as such', () => {
    const file = vitestFile(CLUSTERS, 'failed', 300);
    file.assertionResults[0]?.failureMessages.push(
      'Error: STACK_TRACE_ERROR\n    at a.test.ts:1:1',
    );
    expect(ofVitest(file).failures[0]?.text).toMatch(/timed out\.\n +at a\.test\.ts/);
  });

  test('lists the slowest files first', () => {
    expect(summary).toMatch(/Slowest files:\n +2:10 +kills:src-main.*\n +1:10 +commands:test/);
  });

  test('prints a command that selects the failed files, and the whole of a crashed part', () => {
    const [, args = ''] = /^npm run test:all -- (.*)$/m.exec(summary) ?? [];
    expect(select(...args.split(' ')).map(({ name, files }) => [name, files])).toEqual([
      ['kills', [CLUSTERS]],
      ['browser', ['test/e2e/leases.spec.ts']],
      ['matrix', select('matrix')[0]?.files],
    ]);
  });

  test('quotes a file name that has a space', () => {
    const failed = part('unit', ofVitest(vitestFile('test/a b.test.ts', 'failed', 1)));
    expect(summarizeParts([failed], 1)).toContain('npm run test:all -- "unit:test/a b.test.ts"\n');
  });

  test('prints no command after a run without failures', () => {
    expect(summarizeParts(parts.slice(0, 1), 1)).not.toContain('npm run');
  });

  test('keeps the start and the end of a long failure message', () => {
    const message = `expected '${'x'.repeat(500)}' not to contain 'hunter2'`;
    const failed = { ...vitestFile(CLUSTERS, '', 0), assertionResults: [], message };
    expect(ofVitest(failed).failures[0]?.text).toMatch(
      /expected 'x+ … x+' not to contain 'hunter2'$/,
    );
  });

  test('names the skipped files, the missing programs and the steps that did not run', () => {
    const tests = ofVitest(
      vitestFile(CLUSTERS, 'skipped', 0),
      vitestFile('ok.test.ts', 'passed', 0),
    );
    const result = combine([tests, { missing: ['zsh'], notRun: ['the smoke tests'] }]);
    expect(describeSkipped(result)).toEqual([
      'Programs that were not found: zsh',
      'Not run: the smoke tests',
      'Files with skipped tests:',
      `  ${CLUSTERS}`,
    ]);
    expect(describeSkipped(combine([]))).toEqual([]);
  });

  test.each([
    [[], 1],
    [['integration'], 0],
    [['integration', 'full'], 0],
  ])('in the quick tier, a skipped test with the tags %j counts as %i failures', (tags, failed) => {
    const assertionResults = [{ status: 'skipped', tags, fullName: 'a test', failureMessages: [] }];
    const testResults = [{ ...vitestFile(CLUSTERS, '', 0), assertionResults }];
    expect(rejectSkipped(resultOfVitest(root, { testResults }, ['quick'])).failed).toBe(failed);
  });

  test('counts a file that cannot be loaded as failed', () => {
    const broken = { ...vitestFile(CLUSTERS, '', 0), assertionResults: [], message: 'no module' };
    expect(ofVitest(broken)).toMatchObject({ failed: 1, failures: [{ file: CLUSTERS }] });
  });
});
