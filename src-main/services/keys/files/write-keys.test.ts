// @module-tag integration
import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { findProgram } from '#test/support/programs/find.ts';
import { readEnv } from './read-env.ts';
import { isFormula } from './read-table.ts';
import { keyWriter } from './write-keys.ts';

const kv = (key: string, value: string | Buffer) => ({
  key: Buffer.from(key),
  value: Buffer.from(value as string),
  lease: 0n,
  createRevision: 2,
  modRevision: 2,
  version: 1,
});
const TEXTS = [
  ...[
    'plain',
    '',
    'two words',
    ' a ',
    'a,b;c|d',
    '"q"',
    "it's",
    'two\nlines\n',
    '$HOME `id` \\n "x"',
  ],
  ...['it\'s $HOME `id` \\ "x"', '#no comment', '键', '=1+1', "'=1+1", '-1+2', '-12.5', '@a', '+1'],
];
const ASCII = String.fromCharCode(...Array(128).keys());
const PYTHON = findProgram('python3');
const READ =
  'import csv, io, json, sys; print(json.dumps(list(csv.reader(io.StringIO(sys.stdin.buffer.read().decode("utf-8-sig"), newline="")))))';

describe('a CSV export', () => {
  it.skipIf(PYTHON === undefined)(
    "is readable by Python's csv module, and contains no formulas",
    () => {
      const writer = keyWriter('csv', Buffer.alloc(0));
      const input =
        writer.head + TEXTS.map((text, i) => writer.write([kv(`/${i}`, text)])).join('');
      const { stdout } = spawnSync(PYTHON ?? '', ['-c', READ], { input, encoding: 'utf8' });
      const [head, ...rows] = JSON.parse(stdout) as string[][];
      expect(head).toEqual(['key', 'value', 'base64']);
      const wanted = TEXTS.map((text, i) => [`/${i}`, isFormula(text) ? `'${text}` : text, '']);
      expect(rows).toEqual(wanted);
      expect(rows.flat().filter((cell) => /^[=+@]|^-\D|^-.*\+/.test(cell))).toEqual([]);
    },
  );
});

describe('.env exports', () => {
  it.skipIf(process.platform === 'win32')('give a shell the original values', () => {
    const writer = keyWriter('env', Buffer.from('/app/'));
    const lines = TEXTS.map((text, i) => writer.write([kv(`/app/a-${i}`, text)]));
    const print = `printf '%s|' ${TEXTS.map((_, i) => `"$a_${i}"`).join(' ')}`;
    const { stdout } = spawnSync('sh', ['-c', lines.join('') + print], { encoding: 'utf8' });
    expect(stdout).toBe(TEXTS.map((text) => `${text}|`).join(''));
    const read = [...readEnv(lines)].map((one) => 'value' in one && one.value.toString());
    expect(read).toEqual(TEXTS);
  });

  it('are rejected for colliding names and binary values', () => {
    const writer = keyWriter('env', Buffer.alloc(0));
    writer.write([kv('/a/b', 'x')]);
    expect(() => writer.write([kv('/a_b', 'x')])).toThrow(/another key also maps to a_b/);
    expect(() => writer.write([kv('/c', Buffer.from([0xff]))])).toThrow(/not text/);
  });
});

it('writes each JSON line as JSON.stringify would, with base64 for other bytes than UTF-8', () => {
  const { write } = keyWriter('jsonl', Buffer.alloc(0));
  const revisions = { createRevision: 2, modRevision: 2, version: 1 };
  for (const text of [...TEXTS, '\ufeff\u2028😀', ASCII, '\0'.repeat(1_000)]) {
    const line = JSON.stringify({ key: `/${text}`, value: text, ...revisions });
    expect(write([kv(`/${text}`, text)])).toBe(`${line}\n`);
  }
  const binary = { ...kv('', Buffer.of(0xff)), key: Buffer.of(0xfe), lease: -1n, modRevision: 0 };
  expect(write([binary])).toBe('{"keyBase64":"/g==","valueBase64":"/w==","ephemeral":true}\n');
  expect(write([{ ...binary, modRevision: 2 }])).toContain('"/w==","lease":"ffffffffffffffff",');
});

it('writes one JSON array from pages of any size', () => {
  const { head, write, tail } = keyWriter('json', Buffer.alloc(0));
  const rows = TEXTS.map((text, i) => kv(`/${i}`, text.repeat(i * i)));
  const pages = [[], rows.slice(0, 1), [], rows.slice(1), []];
  const parsed: { value: string }[] = JSON.parse(head + pages.map(write).join('') + tail);
  expect(parsed.map(({ value }) => value)).toEqual(rows.map(({ value }) => value.toString()));
});
