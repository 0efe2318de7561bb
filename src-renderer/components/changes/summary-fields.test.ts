import { expect, test } from 'vitest';
import { plainSummaryOf } from '#common/values/summary.ts';
import { withoutValues } from './summary-fields.ts';

const bytes = (text: string) => new TextEncoder().encode(text);

test.each([
  ['{"a":"planted 1","b":["x"]}', '{"a":"planted 2","b":["x","planted"]}', 'a, b[1]'],
  ['planted one', 'planted two', undefined],
  ['a: 1\n#planted: 1', 'a: 1\n#planted: 2', undefined],
  [null, 'planted: is the start of a text', undefined],
])('keeps only the field names of the change from %j to %j', (before, after, names) => {
  const values = { before: before === null ? null : bytes(before), after: bytes(after) };
  const summary = plainSummaryOf(bytes('/config'), values);
  expect(JSON.stringify(summary)).toContain('planted');
  const hidden = withoutValues(summary, before !== null);
  expect(JSON.stringify(hidden)).not.toContain('planted');
  expect(hidden.maskedField).toBe(names);
});
