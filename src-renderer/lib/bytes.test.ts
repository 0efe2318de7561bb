import { describe, expect, it } from 'vitest';
import {
  compareBytes,
  displayBytes,
  displayShort,
  equalBytes,
  fromBase64,
  fromHex,
  isPlainText,
  prefixRangeEnd,
  typedBytes,
  utf8Decode,
  utf8Encode,
} from './bytes.ts';

describe('displayBytes', () => {
  it.each([
    ['/config/a', utf8Encode('/config/a')],
    ['键/é🙂', utf8Encode('键/é🙂')],
    ['a\\x0ab\\x09c\\x0dd', utf8Encode('a\nb\tc\rd')],
    ['SHOP\\tom', utf8Encode('SHOP\\tom')],
    ['C:\\\\x\\x5cx41', utf8Encode('C:\\\\x\\x41')],
    ['\\x00\\x7f', Uint8Array.of(0, 0x7f)],
    ['\\xffok\\xfe', Uint8Array.of(0xff, 0x6f, 0x6b, 0xfe)],
    // Valid bytes after a truncated sequence are preserved.
    ['\\xe4\\xb8a', Uint8Array.of(0xe4, 0xb8, 0x61)],
    // Right-to-left override, zero-width space and byte order mark would be invisible.
    ['a\\xe2\\x80\\xaeb', utf8Encode('a\u202eb')],
    ['a\\xe2\\x80\\x8bb', utf8Encode('a\u200bb')],
    ['\\xef\\xbb\\xbfa', utf8Encode('\ufeffa')],
    // A non-breaking space, a visible variation selector and an invisible one.
    ['a\\xc2\\xa0b', utf8Encode('a\u00a0b')],
    ['❤️ 👩‍💻 1️⃣', utf8Encode('❤️ 👩‍💻 1️⃣')],
    ['a\\xef\\xb8\\x8f', utf8Encode('a\ufe0f')],
    ['', new Uint8Array()],
  ])('shows %s', (shown, bytes) => {
    expect(displayBytes(bytes)).toBe(shown);
  });

  it('round-trips arbitrary bytes through typedBytes', () => {
    let seed = 1;
    const random = () => {
      seed = (seed * 1_103_515_245 + 12_345) % 2_147_483_648;
      return seed;
    };
    for (let i = 0; i < 300; i++) {
      const bytes = Uint8Array.from({ length: random() % 20 }, () => (random() >> 8) % 256);
      expect(typedBytes(displayBytes(bytes))).toEqual(bytes);
      const some = Uint8Array.from(bytes, (byte) => '\\x5cnt0'.charCodeAt(byte % 8));
      expect(typedBytes(displayBytes(some))).toEqual(some);
    }
  });
});

describe('displayShort', () => {
  it('keeps both ends', () => {
    expect(displayShort(utf8Encode('/registry/pods/default/a'), 11)).toBe('/regi…ult/a');
    expect(displayShort(utf8Encode('short'), 11)).toBe('short');
  });

  it('never cuts inside an escape', () => {
    expect(displayShort(new Uint8Array(8).fill(0xff), 14)).toBe('\\xff…\\xff');
  });
});

describe('typedBytes', () => {
  it.each([
    ['SHOP\\tom\\new\\', utf8Encode('SHOP\\tom\\new\\')],
    ['a\\xFF\\x4', Uint8Array.of(0x61, 0xff, 0x5c, 0x78, 0x34)],
  ])('decodes only complete hex escapes in %s', (text, bytes) => {
    expect(typedBytes(text)).toEqual(bytes);
  });
});

describe('hex and base64', () => {
  it('round-trip all byte values', () => {
    const bytes = Uint8Array.from({ length: 20_000 }, (_, i) => i % 256);
    expect(fromHex(bytes.toHex())).toEqual(bytes);
    expect(fromBase64(bytes.toBase64())).toEqual(bytes);
  });

  it('decode invalid input to null', () => {
    expect(fromHex('abc')).toBeNull();
    expect(fromHex('zz')).toBeNull();
    expect(fromHex('ab cd\n01')).toEqual(Uint8Array.of(0xab, 0xcd, 1));
    for (const text of ['***', 'Y', 'YQ=', 'YQ===', 'YQ==YQ==', '-_8=']) {
      expect(fromBase64(text), text).toBeNull();
    }
    expect(fromBase64(' YW\nI ')).toEqual(utf8Encode('ab'));
  });
});

describe('key order', () => {
  it('is bytewise, with a prefix before its extensions', () => {
    expect(compareBytes(utf8Encode('a'), utf8Encode('b'))).toBeLessThan(0);
    expect(compareBytes(utf8Encode('a'), utf8Encode('ab'))).toBeLessThan(0);
    expect(compareBytes(Uint8Array.of(0xff), Uint8Array.of(0x7f))).toBeGreaterThan(0);
    expect(equalBytes(utf8Encode('x'), utf8Encode('x'))).toBe(true);
    expect(equalBytes(utf8Encode('x'), utf8Encode('xy'))).toBe(false);
  });

  it('gives a prefix the same range end as etcd', () => {
    expect(prefixRangeEnd(utf8Encode('/a'))).toEqual(utf8Encode('/b'));
    expect(prefixRangeEnd(Uint8Array.of(0x61, 0xff))).toEqual(Uint8Array.of(0x62));
    expect(prefixRangeEnd(Uint8Array.of(0xff, 0xff))).toEqual(Uint8Array.of(0));
    expect(prefixRangeEnd(new Uint8Array())).toEqual(Uint8Array.of(0));
  });
});

describe('isPlainText', () => {
  it('accepts line breaks and tabs, but not NUL or invalid UTF-8', () => {
    expect(isPlainText(utf8Encode('a\n\tb\r\n'))).toBe(true);
    expect(isPlainText(Uint8Array.of(0x61, 0))).toBe(false);
    expect(isPlainText(Uint8Array.of(0xff))).toBe(false);
    expect(utf8Decode(Uint8Array.of(0xff))).toBeNull();
  });
});
