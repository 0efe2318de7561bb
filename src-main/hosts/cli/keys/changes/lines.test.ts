import { expect, it } from 'vitest';
import { plainSummaryOf } from '#common/values/summary.ts';
import { entryJson, keyLines, summaryText } from './lines.ts';

it.each([
  ['{"n":1}', '{"n":2,}', 'no longer valid JSON; n: 1 -> 2'],
  ['db: {password: a, n: 1}', 'db: {password: b, n: 2}', 'db.password: (masked); n: 1 -> 2'],
  ['pg://shop:a@db', 'pg://shop:b@db', '(masked)'],
])('describes the write from %j to %j as the window does', (before, after, text) => {
  const values = { before: Buffer.from(before), after: Buffer.from(after) };
  expect(summaryText(plainSummaryOf(Buffer.from('/app'), values))).toBe(text);
});

it('marks a net change in a piped line and in JSON', () => {
  const entry = {
    revision: 9,
    atMs: null,
    counts: { created: 0, changed: 1, deleted: 0 },
    changes: [{ key: Buffer.from('/a'), kind: 'changed' as const, revision: 9 }],
    summary: null,
    netSince: 4,
  };
  const line = keyLines(entry, { revisionChars: 1, timeChars: 1 });
  expect(line).toMatch(/^9 .*\/a {2}\(net change since 4\)\n$/);
  expect(JSON.parse(entryJson(entry))).toMatchObject({ revision: 9, netSince: 4 });
});
