import { expect, it } from 'vitest';
import { utf8Encode } from '#lib/bytes.ts';
import { parseQuery } from '../search/query.ts';
import { fieldSearchOf } from './field-search.ts';

function searchAt(line: string, isRevealed: boolean, above = '{\n') {
  const place = { text: `${above}${line}\n}`, from: above.length, to: above.length + line.length };
  return fieldSearchOf(utf8Encode('/routes/1'), place, isRevealed);
}

it.each([
  '"upstream_id": "4"',
  '"nodes": {',
  '"id": "00000000000000000521"',
  '"range": "1 .. 5"',
  String.raw`"dir": "C:\\x64\\bin"`,
])('searches for the line %s as one term', (term) => {
  expect(searchAt(`    ${term}${term.endsWith('{') ? '' : ','}`, false)).toEqual({
    term,
  });
  expect(parseQuery(term, { isRegex: false, inValues: true }, '/').terms).toEqual([term]);
});

it.each([
  ['{', false, 'noFieldAtCursor'],
  ['    "GET",', false, 'noFieldAtCursor'],
  ['  "password": "marzipan"', false, 'fieldMasked'],
  ['  "url": "postgres://shop:marzipan@pg/shop"', false, 'fieldMasked'],
  ['  "value": "marzipan"', true, 'fieldMasked'],
])('refuses the line %s', (line, isRevealed, refusal) => {
  expect(searchAt(line, isRevealed)).toEqual({ refusal });
});

it('refuses a field that only its surroundings show to be a credential', () => {
  const above = '{\n  "name": "DB_PASSWORD",\n';
  expect(searchAt('  "value": "marzipan"', false, above)).toEqual({ refusal: 'fieldMasked' });
});
