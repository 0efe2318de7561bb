import { describe, expect, test } from 'vitest';
import { hexRow, hexRowCount, parseHexText, toHexText } from '#lib/text/hex.ts';
import { checkJson, formatJson, tokensOf } from '#lib/text/json-text.ts';

describe('JSON', () => {
  test('formatting changes only whitespace', () => {
    const text = '{"id":12345678901234567890,"id":1.50,"a":[],"o":{},"l":[1,"x,{y}"],"n":null}';
    const formatted = formatJson(text);
    expect(formatted).toBe(
      [
        '{',
        '  "id": 12345678901234567890,',
        '  "id": 1.50,',
        '  "a": [],',
        '  "o": {},',
        '  "l": [',
        '    1,',
        '    "x,{y}"',
        '  ],',
        '  "n": null',
        '}',
      ].join('\n'),
    );
    expect(formatJson(formatted)).toBe(formatted);
  });

  test('formatting changes only the whitespace between tokens', () => {
    const text = '{"a":[1,2.50,{}],"b":"x: [1, 2]","c":12345678901234567890}';
    expect([...tokensOf(formatJson(text))].join('')).toBe(text);
  });

  test('that is invalid is not formatted, and the check reports the line', () => {
    expect(formatJson('{"a":')).toBe('{"a":');
    const check = checkJson('{\n  "a": 1,\n  oops\n}');
    expect(check).toMatchObject({ ok: false, line: 3 });
  });
});

describe('hex', () => {
  test('dumps a row with offset and printable characters', () => {
    const bytes = Uint8Array.from({ length: 20 }, (_, i) => 0x3c + i * 2);
    expect(hexRowCount(bytes.length)).toBe(2);
    expect(hexRow(bytes, 1)).toEqual({
      offset: '00000010',
      hex: '5c 5e 60 62'.padEnd(48),
      ascii: '\\^`b',
    });
    expect(hexRow(bytes, 0).hex).toHaveLength(48);
  });

  test('round-trips bytes, and reports invalid digits and odd lengths', () => {
    const bytes = Uint8Array.from({ length: 300 }, (_, i) => i % 256);
    expect(parseHexText(toHexText(bytes))).toEqual({ ok: true, bytes });
    expect(parseHexText('DE ad\n00')).toEqual({ ok: true, bytes: new Uint8Array([0xde, 0xad, 0]) });
    expect(parseHexText('0g')).toEqual({ ok: false, reason: 'digit', at: 1, found: 'g' });
    expect(parseHexText('ab cd\nef\n1 23\n45')).toEqual({ ok: false, reason: 'odd', line: 3 });
    expect(parseHexText('')).toEqual({ ok: true, bytes: new Uint8Array() });
  });
});
