// @module-tag integration
/** Checks that the transcripts match their scripts and cover the manual's fields, and that the comparison finds breaks. */
import { globSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { namesInCode, withDocumentedFields } from './documented.ts';
import { breaks, type Outcome } from './outcome.ts';
import { readRecording } from './recordings.ts';
import { parseStep, stepsOf } from './script.ts';
import { SCRIPTS } from './scripts/index.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

it.each(Object.entries(SCRIPTS))('has a recording of the current script %s', (name, script) => {
  const { files, steps } = readRecording(name);
  expect(files).toEqual(script.files ?? {});
  expect(steps.map(({ line }) => line)).toEqual(stepsOf(script).map(({ line }) => line));
});

it('finds every name of json.md in a transcript or in another test', () => {
  const patterns = [
    'test/releases/transcripts/recorded/*.jsonl',
    'test/!(releases)/**/*.ts',
    'src-{main,renderer}/**/*.test.ts',
  ];
  const texts = globSync(patterns, { cwd: ROOT }).map(read);
  const tested = new Set(texts.flatMap((text) => text.match(/\w+/g) ?? []));
  const documented = new Set(namesInCode(read('docs/reference/json.md')));
  expect(documented).toContain('canGoOn');
  expect([...documented.difference(tested)]).toEqual([]);
});

it("records only the documented fields of a command's output, and an entire export", () => {
  const stdout = [{ id: 'b1', nodes: [{ id: 'n1', internal: 2 }], internal: 1 }];
  const documented = new Set(namesInCode('`{"id","nodes"}` omits internal fields.'));
  const record = (line: string) => withDocumentedFields(parseStep(line), { stdout }, documented);
  expect(record('raftdeck status --json').stdout).toEqual([{ id: 'b1', nodes: [{ id: 'n1' }] }]);
  expect(record('raftdeck keys export').stdout).toEqual(stdout);
});

it.each<[Outcome, Outcome, string, string[]]>([
  [{ stdout: [{ a: 1 }] }, { stdout: [{ a: 1, b: 2 }] }, '', []],
  [{ stdout: [{ a: 1 }] }, { stdout: [{}] }, '', ['stdout.0.a was 1, is undefined']],
  [{ stdout: [1] }, { stdout: [1, 2] }, '', ['stdout was [1], is [1,2]']],
  [{}, { keys: [['a', null]] }, '', ['keys was undefined, is [["a",null]]']],
  [{ code: 0 }, { code: 1 }, 'changed in code: reason', []],
  [{ code: 0, keys: [] }, { code: 1 }, 'changed in keys: reason', ['code was 0, is 1']],
  [{ code: 0 }, { code: 0 }, 'changed in code: reason', ['code no longer differs']],
])('compares %j with %j, given %j', (then, now, mark, problems) => {
  const steps = stepsOf({ steps: `stop\n${mark}` });
  const found = steps.flatMap((step) => breaks(step, then, now));
  expect(found).toEqual(problems.map((problem) => `stop: ${problem}`));
});
