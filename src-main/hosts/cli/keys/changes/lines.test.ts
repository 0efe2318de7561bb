import { expect, it } from 'vitest';
import { plainSummaryOf } from '#common/values/summary.ts';
import { summaryText } from './lines.ts';

it.each([
  ['{"n":1}', '{"n":2,}', 'no longer valid JSON; n: 1 -> 2'],
  ['db: {password: a, n: 1}', 'db: {password: b, n: 2}', 'db.password: (masked); n: 1 -> 2'],
  ['pg://shop:a@db', 'pg://shop:b@db', '(masked)'],
])('describes the write from %j to %j as the window does', (before, after, text) => {
  const values = { before: Buffer.from(before), after: Buffer.from(after) };
  expect(summaryText(plainSummaryOf(Buffer.from('/app'), values))).toBe(text);
});
