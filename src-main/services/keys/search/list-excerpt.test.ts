import { expect, it } from 'vitest';
import { firstMatch } from './first-match.ts';
import { listExcerpt } from './list-excerpt.ts';

const FILLER = 'name: shop\n'.repeat(40);

function excerptOf(line: string, pattern: RegExp, isTyped = true): string {
  const value = Buffer.from(FILLER + line);
  const found = listExcerpt(Buffer.from('/app'), [value], [firstMatch(pattern, value)], isTyped);
  const text = `${found.before}[${found.match}]${found.after}`;
  return found.isMasked ? 'masked' : text.slice(text.lastIndexOf('\n') + 1);
}

it.each([
  ['run: mysqldump -pletmein shop', /dump/, 'run: mysql[dump] -p••• shop'],
  ['POST /send/Xk29fjQ7pLm4 now', /fjQ7/, 'POST /send/•••[fjQ7]••• now'],
  ['job: Xk29fjQ7pLm4', /fjQ7/, 'job: Xk29[fjQ7]pLm4'],
  ['run: server --auth letmein', /server/, 'masked'],
  ['host: db1', /db/, 'host: [db]1'],
])('hides the credentials around a match in %j', (line, pattern, excerpt) => {
  expect(excerptOf(line, pattern)).toBe(excerpt);
});

it('hides a generated word in the match of a regular expression', () => {
  expect(excerptOf('POST Xk29fjQ7pLm4', /POST.*/, false)).toBe('[POST •••]');
});
