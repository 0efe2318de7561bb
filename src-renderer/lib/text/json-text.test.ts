import { expect, test } from 'vitest';
import { formatJson, indentJson } from './json-text.ts';

test('formats a string of 9 MB', () => {
  const data = 'A'.repeat(9_000_000);
  const formatted = formatJson(`{"data":"${data}"}`);
  // A failed comparison of the texts themselves would print megabytes.
  expect(formatted === `{\n  "data": "${data}"\n}`).toBe(true);
});

test('leaves JSON unindented if it is nested so deeply that the indentation would fill the memory', () => {
  const deep = '['.repeat(100_000) + ']'.repeat(100_000);
  expect(indentJson(deep)).toBeNull();
  expect(formatJson(deep) === deep).toBe(true);
});
