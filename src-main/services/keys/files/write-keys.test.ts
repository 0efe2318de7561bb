// @module-tag integration
import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { findProgram } from '#test/support/programs/find.ts';
import { readEnv } from './read-env.ts';
import { isFormula } from './read-table.ts';
import { read } from './testing/read.ts';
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

describe('a YAML export', () => {
  const exported = (lease: bigint, revision: number) => {
    const counters = { createRevision: revision, modRevision: 2 * revision, version: revision };
    const rows = [kv('/config', '1'), { ...kv('/lock', 'me'), lease }];
    return keyWriter('yaml', Buffer.alloc(0)).write(rows.map((row) => ({ ...row, ...counters })));
  };

  it('is identical for equal data with other revisions and lease IDs', () => {
    const text = '- key: /config\n  value: "1"\n- key: /lock\n  value: me\n  lease: true\n';
    expect([exported(7n, 2), exported(-9n, 30), exported(1n, 0)]).toEqual([text, text, text]);
  });

  it('marks a leased key for the import', () => {
    const found = read(exported(7n, 2));
    expect(found).toMatchObject({ leased: 1, faults: [], omitted: [], warnings: [] });
    expect(found.keys).toEqual([
      { key: '/config', value: '1' },
      { key: '/lock', value: 'me', lease: true },
    ]);
  });

  it('can be imported with the revisions and the lease ID that 0.12.0 wrote', () => {
    const counters = '  createRevision: 2\n  modRevision: 4\n  version: 2\n';
    const found = read(`- key: /lock\n  value: me\n  lease: 694d7a1b2c3d4e5f\n${counters}`);
    expect(found).toMatchObject({ leased: 1, faults: [], omitted: [], warnings: [] });
    expect(found.keys).toEqual([
      { key: '/lock', value: 'me', lease: '694d7a1b2c3d4e5f', modRevision: 4 },
    ]);
  });
});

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
