// @module-tag integration
/** The exports of etcd-workbench and dbx, and the files that resemble them. */

import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { inFull } from '#test/support/full.ts';
import { pairs, read } from './testing/read.ts';

type Entries = readonly (readonly [string | Buffer, string | Buffer])[];

const BINARY_KEY = Buffer.from('/jobs/\xff\x00', 'latin1');
const BINARY_VALUE = Buffer.from([0, 0xfe, 10]);
const NOTE = '\'=a,"b";\r\n第二行\n';
/** Not in the order of the keys, because both tools can export a selection. */
const ENTRIES: Entries = [
  ['/app/port', '8080'],
  ['/app/note', NOTE],
  [BINARY_KEY, BINARY_VALUE],
  ['/app/empty', ''],
];
const EXPECTED = [
  ['/app/empty', ''],
  ['/app/note', NOTE],
  ['/app/port', '8080'],
  [BINARY_KEY.toString('base64'), `base64 ${BINARY_VALUE.toString('base64')}`],
];

const hex = (bytes: string | Buffer) => Buffer.from(bytes).toString('hex');
const desktopExport = (entries: Entries) =>
  entries.map(([key, value]) => `${hex(key)}\n${hex(value)}\n`.toUpperCase()).join('');
const webExport = (entries: Entries) =>
  entries.map(([key, value]) => `${hex(key)},${hex(value)}`).join(';');

const encoded = (bytes: string | Buffer) =>
  typeof bytes === 'string'
    ? { encoding: 'utf8', data: bytes }
    : { encoding: 'base64', data: bytes.toString('base64') };
const dbxEntry = (
  key: string | Buffer,
  value: string | Buffer,
  metadata: object | null = null,
) => ({
  key: encoded(key),
  value: encoded(value),
  metadata,
  formatHint: 'text',
});
const bundle = (entries: unknown[], version = 1) =>
  JSON.stringify(
    { format: 'dbx-etcd-bundle', version, exportedAt: '2026-08-01T10:00:00Z', prefix: '', entries },
    null,
    2,
  );
const BUNDLE = bundle(ENTRIES.map(([key, value]) => dbxEntry(key, value)));

describe.each([
  ["etcd-workbench's desktop app", desktopExport(ENTRIES), 'workbench'],
  ["etcd-workbench's web version", webExport(ENTRIES), 'workbench'],
  ['dbx', BUNDLE, 'dbx'],
])('an export of %s', (_, text, format) => {
  it.each<[string, string | Buffer]>([
    ['as it was written', text],
    ['with CRLF and a byte order mark', `\ufeff${text.replaceAll('\n', '\r\n')}`],
    ['with empty lines around it', `\n${text}\n\n`],
    ['in UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['compressed', gzipSync(text)],
  ])('gives its exact bytes %s', (_, content) => {
    const file = read(content);
    expect(file).toMatchObject({ format, faults: [], warnings: [], omitted: [], choices: [] });
    expect(pairs(file)).toEqual(EXPECTED);
  });
});

describe.each([
  ['lines', desktopExport],
  ['a list', webExport],
])('hexadecimal keys and values as %s', (_, write) => {
  it.each(['/a', '/配置/端口', 'app/db', 'db.host', 'timeout', 'DB_HOST', '测试'])(
    'decodes the only key %s',
    (key) => {
      const file = read(write([[key, '']]));
      expect(file).toMatchObject({ format: 'workbench', choices: [], isCreateOnly: false });
      expect(pairs(file)).toEqual([[key, '']]);
    },
  );

  it.each<[string, Entries]>([
    ['a key with unusual characters', [['#user|7', '1']]],
    ['one short name', [['host', '1']]],
    ['a short name with a short value', [['foo', 'bar']]],
    ['binary keys with text values', [[Buffer.from([0, 0xff]), '{"on":true}']]],
  ])('offers both readings of %s', (_, entries) => {
    const { choices } = read(write(entries));
    expect(choices).toContain('workbench');
    expect(choices.length).toBeGreaterThan(1);
  });

  it('decodes short names if their values are text too', () => {
    const entries: Entries = [
      ['db', 'localhost'],
      ['k1', '8080'],
    ];
    expect(pairs(read(write(entries)))).toEqual(entries);
  });

  it('decodes paths that end in a binary ID, although no value is text', () => {
    const key = Buffer.from('/sessions/\x00\xff', 'latin1');
    const file = read(write([[key, BINARY_VALUE]]));
    expect(file).toMatchObject({ format: 'workbench', choices: [] });
    expect(pairs(file)).toEqual([
      [key.toString('base64'), `base64 ${BINARY_VALUE.toString('base64')}`],
    ]);
  });

  it('never takes a truncated export for plain keys, and reports its last entry', () => {
    const truncated = write(ENTRIES.slice(0, 3)).trimEnd().slice(0, -1);
    expect(read(truncated).choices).toContain('workbench');
    const file = read(truncated, 'workbench');
    expect(file.count).toBe(2);
    expect(file.faults).toMatchObject([{ message: expect.stringContaining('in hexadecimal') }]);
  });
});

it('reads a list of etcd-workbench that is longer than the limit of a line', () => {
  const value = 'x'.repeat(1_000_000);
  const entries = Array.from({ length: 9 }, (_, i) => [`/big/${i}`, value] as const);
  expect(read(webExport(entries))).toMatchObject({ format: 'workbench', count: 9, faults: [] });
});

describe('an etcdctl dump with hexadecimal keys', () => {
  const digest = (text: string) => createHash('md5').update(text).digest('hex').toUpperCase();
  const hashes = Array.from({ length: 50 }, (_, i) => digest(`${i}`)).sort();

  it.each<[string, string[][]]>([
    ['text values', [['2F6170', 'hello world']]],
    ['lower case', [['2f617070', '6f6e']]],
    ['values with an odd count of digits', [['2F617070', '1']]],
    ['a short number that also spells letters', [['4142', '50']]],
    ['a number that also spells a short name', [['617070', '31']]],
    ['an ID that decodes to four characters', [['69684973', '6760']]],
    ['an ID that starts like a path', [['2F41', '53C8DD7B']]],
    [
      'numbers that all decode to letters',
      [
        ['6161', '7070'],
        ['6162', '7071'],
      ],
    ],
    [
      'consecutive IDs that start like a folder',
      Array.from({ length: 9 }, (_, i) => [`612F41000${i}`, 'FF00']),
    ],
    ['a value of many 20s', [['00FF', `${'20'.repeat(100)}00`]]],
    ['hashes as values', hashes.map((key) => [key, digest(key)])],
    [
      'years as keys',
      [
        ['2024', '55'],
        ['2025', '60'],
      ],
    ],
  ])('keeps its reading with %s', (_, entries) => {
    const file = read(`${entries.flat().join('\n')}\n`);
    expect(file).toMatchObject({ format: 'lines', choices: [], faults: [] });
    expect(pairs(file)).toEqual(entries);
  });

  it('keeps its reading with any of many random IDs', inFull, () => {
    for (let i = 0; i < 500; i++) {
      const [key, value] = [digest(`key ${i}`).slice(0, 8), digest(`value ${i}`).slice(0, 8)];
      expect(read(`${key}\n${value}\n`), key).toMatchObject({ format: 'lines', choices: [] });
    }
  });

  it('names the other reading if all keys and values could be binary', () => {
    const { warnings } = read(hashes.map((key) => `${key}\n${digest(key)}\n`).join(''));
    expect(warnings).toEqual([expect.stringContaining('workbench')]);
  });

  it('is not decoded if its format is given', () => {
    expect(pairs(read('2F61\n31\n', 'lines'))).toEqual([['2F61', '31']]);
  });
});

describe('a bundle of dbx', () => {
  it('counts the keys that had a lease, whether its ID is a number or a string', () => {
    const leases = [{ lease: 0 }, { lease: '0' }, { lease: null }, { lease: 7 }, { lease: '7' }];
    const entries = leases.map((metadata, i) => dbxEntry(`/${i}`, 'x', metadata));
    expect(read(bundle(entries)).leased).toBe(2);
  });

  it('is recognized on one line, with its entries first', () => {
    const { entries, ...rest } = JSON.parse(BUNDLE);
    expect(pairs(read(JSON.stringify({ entries, ...rest })))).toEqual(EXPECTED);
  });

  it('may be empty', () => {
    expect(read(bundle([]))).toMatchObject({ format: 'dbx', count: 0, faults: [] });
  });

  it('reports each invalid entry, and reads the others', () => {
    const key = encoded('/bad');
    const invalid = [
      null,
      { key },
      { key, value: { encoding: 'hex', data: '31' } },
      { key, value: { encoding: 'base64', data: '%' } },
      dbxEntry('', 'x'),
    ];
    const file = read(bundle([...invalid, dbxEntry('/good', '1')]));
    expect(file.faultCount).toBe(invalid.length);
    expect(pairs(file)).toEqual([['/good', '1']]);
  });

  it('is an error if it is truncated', () => {
    expect(read(BUNDLE.slice(0, -60))).toMatchObject({ format: 'dbx', faultCount: 1 });
  });

  it('is rejected in an unknown version', () => {
    const { count, faults } = read(bundle([dbxEntry('/a', '1')], 2));
    expect([count, faults[0]?.message]).toEqual([0, expect.stringContaining('version 1')]);
  });
});

it("decodes the binary cells of dbx's table, and keeps all others as they are", () => {
  const rows = [
    'Key,Value,Value Encoding,Revision,Version,Lease',
    '/app/port,8080,utf8,5,1,7587',
    `/app/note,"${NOTE.replaceAll('"', '""')}",utf8,6,1,0`,
    `[base64:${BINARY_KEY.toString('base64')}],${BINARY_VALUE.toString('base64')},base64,7,1,0`,
    '/app/empty,,utf8,8,1,',
    '[base64:YQ==],YQ==,utf8,9,1,0',
  ];
  const file = read(rows.join('\r\n'));
  expect(file).toMatchObject({ format: 'csv', leased: 1, faults: [] });
  expect(pairs(file)).toEqual([...EXPECTED, ['[base64:YQ==]', 'YQ==']]);
});

it("finds the columns of dbx's table after a spreadsheet has moved them", () => {
  const file = read('Lease;Note;Value Encoding;Key;Value;Revision;\n0.0;x;base64;/a;MQ==;5;\n');
  expect(file).toMatchObject({ leased: 0, omitted: ['column "Note"'] });
  expect(pairs(file)).toEqual([['/a', '1']]);
});

it.each(['\t', ';', '|'])("keeps a value of dbx's table that is a table with %j", (delimiter) => {
  const value = 'Limits\nkey,value\ncpu,2'.replaceAll(',', delimiter);
  const header = 'Key,Value,Value Encoding,Revision,Version,Lease';
  const file = read(`${header}\r\n/limits,"${value}",utf8,5,1,0`);
  expect(pairs(file)).toEqual([['/limits', value]]);
});

it.each([
  ['7.58788E+18', 1],
  ['7,58788E+18', 1],
  ['7 587 883 211 442 340 000', 1],
  ['0,00E+00', 0],
])("counts the leases in dbx's table after a spreadsheet has written %s", (lease, leased) => {
  const file = read(`Key;Value;Value Encoding;Revision;Lease\n/lock;me;utf8;5;${lease}\n`);
  expect(file).toMatchObject({ count: 1, leased });
});

it("reads dbx's table with CR between its rows and LF inside a value", () => {
  const file = read('Key,Value,Value Encoding\r/motd,"one\n""two""",utf8\r/port,80,utf8\r');
  expect(pairs(file)).toEqual([
    ['/motd', 'one\n"two"'],
    ['/port', '80'],
  ]);
});

it.each([
  ['a variable', '# 27" screen\nB="y\rz"\n', 'B'],
  ['a cell', 'Monitors 27"\nkey,value\n"/tv/27""",x\n/b,"y\rz"\n"/tv/32""",w\n', '/b'],
])('keeps a CR in %s after an unpaired quote', (_, text, key) => {
  expect(pairs(read(text))).toContainEqual([key, 'y\rz']);
});

it.each(['\t', ';'])('skips a title that names the columns of a table with %j', (delimiter) => {
  const file = read(`# key, value\nkey${delimiter}value\n/a${delimiter}x,y\n`);
  expect(pairs(file)).toEqual([['/a', 'x,y']]);
});

describe.each([',', ', ', ';', '\t', '|'])('a table with the delimiter %j', (delimiter) => {
  it.each([',', ';', '\t', '|'])('keeps a table with %j inside its cell', (inner) => {
    const value = ['id', `key${inner}value`, `x${inner}1`, `y${inner}2`].join('\n');
    const rows = [`key${delimiter}value`, `/a${delimiter}1`, `/t${delimiter}"${value}"`];
    for (const ending of ['\n', '\r\n', '\r']) {
      for (const lines of [rows, rows.slice(1)]) {
        const text = lines.join(ending) + ending;
        expect(pairs(read(text)), JSON.stringify(text)).toEqual([
          ['/a', '1'],
          ['/t', value],
        ]);
      }
    }
  });
});

describe.each(['\t', '|'])('a table with %j that does not escape quotes', (delimiter) => {
  it.each([
    ['', '{"prefix":"Hello, "}'],
    ['', '{"sep":";"}'],
    ['', 'awk -F","'],
    [`key${delimiter}value\n`, '{"sep":","}'],
    [`key${delimiter}value\n`, 'Hello, "world'],
  ])('keeps its rows after the header %j and the value %s', (header, value) => {
    const entries = [
      ['/app/first', value],
      ['/app/mode', 'on'],
      ['/app/screen', '27"'],
    ];
    const text = header + entries.map((entry) => `${entry.join(delimiter)}\n`).join('');
    expect(pairs(read(text))).toEqual(entries);
  });
});
