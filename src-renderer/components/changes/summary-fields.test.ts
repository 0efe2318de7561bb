import { expect, test } from 'vitest';
import { plainSummaryOf } from '#common/values/summary.ts';
import { withoutValues } from './summary-fields.ts';

const bytes = (text: string) => new TextEncoder().encode(text);

test.each([
  ['{"a":"planted 1","b":["x"]}', '{"a":"planted 2","b":["x","planted"]}', 'a, b[1]'],
  ['planted one', 'planted two', undefined],
  ['a: 1\n#planted: 1', 'a: 1\n#planted: 2', undefined],
  ['level: planted\nname: My shop', 'level: debug\nname: My shop', 'level'],
  ['LEVEL=planted\nPOOL=5', 'LEVEL=debug\nPOOL=5', 'LEVEL'],
  ['db:\n  host: planted', 'db:\n  host: pg', 'host'],
  ['planted: disk full', 'planted: disk is fine', undefined],
  ['planted: full', 'planted: full\n', undefined],
  ['planted=one', 'planted=two', undefined],
  ['Unplanted: disk full\nHint: delete', 'Unplanted: no disk\nHint: delete', undefined],
  ['A letter\nplanted: one\nThe end', 'A letter\nplanted: two\nThe end', undefined],
  ['A letter\nThe end', 'A letter\nplanted: two\nThe end', undefined],
  ['a=1\nb=1\n!planted: 1', 'a=1\nb=1\n!planted: 2', undefined],
  ['{"log":"start\\nplanted: 1\\nend"}', '{"log":"start\\nplanted: 2\\nend"}', undefined],
  [null, 'planted: is the start of a text', undefined],
])('keeps only the field names of the change from %j to %j', (before, after, names) => {
  const values = { before: before === null ? null : bytes(before), after: bytes(after) };
  const summary = plainSummaryOf(bytes('/config'), values);
  expect(JSON.stringify(summary)).toContain('planted');
  const hidden = withoutValues(summary, before !== null);
  expect(JSON.stringify(hidden)).not.toContain('planted');
  expect(hidden.maskedField).toBe(names);
});
