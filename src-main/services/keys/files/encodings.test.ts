/** A file is UTF-8, or what its byte order mark or the user says. No other file is imported. */
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import type { ImportEncoding } from '#contract/keys/file-formats.ts';
import { pairs, read } from './testing/read.ts';

/** Encodes text by inverting the decoder. */
function encoded(text: string, encoding: ImportEncoding): Buffer {
  const codes = new Map<string, number[]>();
  const add = (...bytes: number[]) => {
    const char = new TextDecoder(encoding).decode(Uint8Array.from(bytes), { stream: true });
    if (!codes.has(char)) codes.set(char, bytes);
    return char;
  };
  for (let first = 0xff; first >= 0; first--) {
    if (add(first) === '') for (let second = 0x40; second < 0xff; second++) add(first, second);
  }
  return Buffer.from([...text].flatMap((char) => codes.get(char) ?? expect.unreachable(char)));
}

function readIn(encoding: ImportEncoding, content: string | Buffer) {
  return read(content, null, '', { encoding });
}

function refusal(line: number, cause: string) {
  const faults = [{ line, message: expect.stringContaining(cause) }];
  return { needsEncoding: true, keys: [], faults };
}

it.each<[ImportEncoding, string]>([
  ['gb18030', '北京'],
  ['windows-1252', 'Müller – 12 €'],
  ['windows-1250', 'Wrocław'],
  ['windows-1251', 'Привет, мир'],
  ['macintosh', 'café'],
  ['big5', '台北'],
  ['shift_jis', '東京の設定ファイル'],
  ['euc-kr', '서울'],
])('reads %s only if the user chooses it, and quotes the result', (encoding, text) => {
  const content = encoded(`PORT=1\nCITY='${text}'\n`, encoding);
  expect(read(content)).toMatchObject(refusal(2, 'not valid UTF-8'));
  expect(read(gzipSync(content), 'env')).toMatchObject(refusal(2, 'not valid UTF-8'));
  const found = readIn(encoding, content);
  expect(found).toMatchObject({ faults: [], example: `CITY = ${text}` });
  expect(Object.fromEntries(pairs(found))).toEqual({ PORT: '1', CITY: text });
});

it.each([undefined, 'utf-8', 'gb18030'] as const)(
  'stages nothing of a long file whose last line is invalid, with the encoding %s',
  (encoding) => {
    const rows = Array.from({ length: 30_000 }, (_, i) => `/k${i};value\n`).join('');
    const content = Buffer.from(`${rows}/z;caf\xe9\n`, 'latin1');
    expect(read(content, null, '', { encoding })).toMatchObject(refusal(30_001, 'not valid'));
  },
);

it.each([
  ['utf-16le', Buffer.from('A=1\nB=2\n', 'utf16le')],
  ['utf-16be', Buffer.from('A=1\nB=2\n', 'utf16le').swap16()],
] as const)('reads %s without a byte order mark only if the user chooses it', (chosen, content) => {
  for (const encoding of [undefined, 'utf-8', 'windows-1252'] as const) {
    expect(read(content, 'env', '', { encoding })).toMatchObject(refusal(1, 'zero byte'));
  }
  expect(Object.fromEntries(pairs(readIn(chosen, content)))).toEqual({ A: '1', B: '2' });
});

it('rejects UTF-16 without a mark whose first characters have no zero byte', () => {
  expect(read(Buffer.from('上海,1\n', 'utf16le'))).toMatchObject(refusal(2, 'zero byte'));
});

it('keeps the zero bytes of a value if the user chooses UTF-8', () => {
  const dump = '/a\n1\n/b\nx\0y\n';
  expect(read(dump)).toMatchObject(refusal(4, 'zero byte'));
  expect(pairs(readIn('utf-8', dump))[1]).toEqual(['/b', 'x\0y']);
});

it('follows a byte order mark rather than the chosen encoding', () => {
  const found = readIn('gb18030', Buffer.from('\ufeffCITY=北京\n', 'utf16le'));
  expect([found.encoding, pairs(found)]).toEqual(['utf-16le', [['CITY', '北京']]]);
});

it.each([
  ['UTF-32', Buffer.from('fffe0000410000003d00000031000000', 'hex'), 1],
  ['byte order mark', Buffer.from('\xef\xbb\xbfA=1\nB=\xe9\n', 'latin1'), 2],
])('reports "%s" for a marked file that no choice of encoding can fix', (cause, content, line) => {
  const { needsEncoding, keys, faults } = read(content);
  expect([needsEncoding, keys]).toEqual([undefined, []]);
  expect(faults).toEqual([{ line, message: expect.stringContaining(cause) }]);
});

it('quotes the part of a long value that depends on the encoding, but no password', () => {
  const text = `DB_PASSWORD=Größe123\nNOTE='${'a b '.repeat(20)}Köln${' c'.repeat(40)}'\n`;
  const { example } = readIn('windows-1252', encoded(text, 'windows-1252'));
  expect(example).toMatch(/^NOTE = …[ab ]+Köln[ c]+…$/);
});

it.each<[ImportEncoding, string, string]>([
  ['euc-kr', '8c63b9e6b0a2c7cf', '똠방각하'],
  ['euc-kr', 'a2e6', '€'],
  ['big5', 'b260a4f496f5', '深水埗'],
])('reads the extensions of %s, as Windows and browsers do: %s', (encoding, hex, text) => {
  const content = Buffer.concat([Buffer.from('NAME='), Buffer.from(hex, 'hex')]);
  expect(pairs(readIn(encoding, content))).toEqual([['NAME', text]]);
});
