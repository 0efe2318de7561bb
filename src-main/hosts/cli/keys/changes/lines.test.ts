import { expect, it } from 'vitest';
import { plainSummaryOf } from '#common/values/summary.ts';
import { entryJson, keyLines, summaryText, terminalLine } from './lines.ts';
import { readLine } from './piped-lines.ts';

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

it.each([
  ['2027-01-09', '1204  21:17:46Z  deleted  '],
  ['2027-01-10', '1204  2027-01-09T21:17:46Z  deleted  '],
])('keeps the end of a long key in a narrow terminal on %s', (today, start) => {
  const key = Buffer.from('/big/service-registry/production/eu-west-1/checkout/node-17');
  const entry = {
    revision: 1204,
    atMs: Date.parse('2027-01-09T21:17:46Z'),
    counts: { created: 0, changed: 0, deleted: 1 },
    changes: [{ key, kind: 'deleted' as const, revision: 1204 }],
    summary: null,
  };
  const line = terminalLine(entry, { revisionChars: 4, timeChars: 0, today }, 80).trimEnd();
  expect(line).toHaveLength(80);
  expect(line).toMatch(new RegExp(`^${start}/big/service.*….*west-1/checkout/node-17$`));
  expect(readLine(line)?.digits).toBe('1204');
});
