import { expect, test } from 'vitest';
import { wordSpans } from '#lib/text/search-words.ts';
import {
  excerptOf,
  foldsCase,
  matchSpans,
  meantPattern,
  meantPrefix,
  parseQuery,
} from './query.ts';

const TEXT = { isRegex: false, inValues: false };
const REGEX = { isRegex: true, inValues: false };

test.each([
  ['', { terms: [], within: null }],
  ['eu  timeouts eu', { terms: ['eu', 'timeouts'], within: null }],
  ['"two words" "port": a\\x20b', { terms: ['two words', '"port":', 'a b'] }],
  ['/a .. /m', { terms: [] }],
  ['/app/', { terms: ['/app/'], isFolder: true, within: null }],
  ['/app/ x y', { isFolder: false, within: { folder: '/app/', terms: ['x', 'y'] } }],
])('parses the text %j', (text, expected) => {
  expect(parseQuery(text, TEXT, '/')).toMatchObject(expected);
});

test.each([
  ['/app/ --prefix', '/app/'],
  ['etcdctl get --prefix --keys-only "/app/db"', '/app/db'],
  ["'/app/*'", '/app/'],
  ['/app/', null],
  ['eu timeouts', null],
  ['--prefix', null],
  ['*leader*', null],
  ['/svc/*/leader/*', null],
])('suggests for the text %j the prefix %j', (text, prefix) => {
  expect(meantPrefix(parseQuery(text, TEXT, '/'))).toBe(prefix);
});

test.each([
  ['/svc/*/leader', '^/svc/.*/leader$'],
  ['*leader*', 'leader'],
  ['"/a(1)/**/*.json"', '^/a\\(1\\)/.*/.*\\.json$'],
  ['/svc/.*/leader', '/svc/.*/leader'],
  ['/app/*', null],
  ['a * b', null],
])('%s suggests the regular expression %s', (text, pattern) => {
  expect(meantPattern(parseQuery(text, TEXT, '/'))).toBe(pattern);
});

test('a pattern is neither split into words nor read as a range', () => {
  expect(parseQuery('a .. b', REGEX, '/').terms).toEqual(['a .. b']);
  expect(parseQuery('/app/ a b$', REGEX, '/').within).toEqual({ folder: '/app/', terms: ['a b$'] });
  expect(parseQuery('', REGEX, '/')).toMatchObject({ isRegex: false, terms: [] });
});

test('only a capital letter in a pattern makes case matter', () => {
  const folds = [foldsCase(TEXT, ['A']), foldsCase(REGEX, ['a\\S\\p{L}']), foldsCase(REGEX, ['A'])];
  expect(folds).toEqual([true, true, false]);
});

test('locates words after the folder, and a match by its context', () => {
  expect(wordSpans('/eu/Pay.eu', ['eu', 'pay.', '/e', 'none'], 4)).toEqual([
    [8, 10],
    [4, 8],
    [0, 2],
  ]);
  expect(matchSpans('/a/ba', { before: '/a/b', match: 'a', after: '' })).toEqual([[4, 5]]);
});

test('an excerpt is one line that starts shortly before the match', () => {
  const found = { before: 'a long first line\n  image: ', match: 'ng\ninx', after: '\n\tport: 80' };
  expect(excerptOf(found)).toEqual({
    before: '…t line image: ',
    match: 'ng inx',
    after: ' port: 80',
  });
});

test('an excerpt marks invisible and bidirectional characters', () => {
  expect(excerptOf({ before: '\u202e', match: '北', after: '\u200b' })).toEqual({
    before: String.raw`\xe2\x80\xae`,
    match: '北',
    after: String.raw`\xe2\x80\x8b`,
  });
});

test.each([
  ['0.7:20880', '0.7%3a20880'],
  ['://', '%3A%2F%2F'],
  ['配', '%E9%85%8D'],
  ['100%', '100%25'],
  ['100%25', '100%25'],
  ['a20880', '%3a20880'],
])('a match of %s in a URL-encoded key marks %s', (match, marked) => {
  const shown = '/p/%E9%85%8D%3A%2F%2F10.0.0.7%3a20880%3Fload%3D100%25';
  const spans = [
    ...wordSpans(shown, [match], 0),
    ...matchSpans(shown, { before: '', match, after: '' }),
  ];
  expect(spans.map((span) => shown.slice(...span))).toEqual([marked, marked]);
});
