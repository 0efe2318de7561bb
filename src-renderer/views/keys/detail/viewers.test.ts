import { encode } from '@msgpack/msgpack';
import { describe, expect, it } from 'vitest';
import { packingOf } from '#common/values/packing.ts';
import { unpack } from '#common/values/unpack.ts';
import { decodeWire, guessOf, printWire } from '#common/values/wire.ts';
import { fromHex, utf8Encode } from '#lib/bytes.ts';
import { memoryStorage } from '#lib/text-storage.ts';
import { inspectContent, looksLikeYaml } from './content.ts';
import { renderNow } from './render.ts';
import { folderOf, MAX_REMEMBERED, ViewerMemory } from './viewer-memory.ts';

const hex = (text: string) => fromHex(text) ?? new Uint8Array();
const best = (value: Uint8Array | string) =>
  inspectContent(typeof value === 'string' ? utf8Encode(value) : value).best;

function varint(value: number): number[] {
  const out: number[] = [];
  for (let rest = value; ; rest = Math.floor(rest / 128)) {
    if (rest < 128) return [...out, rest];
    out.push((rest % 128) | 0x80);
  }
}
type Part = string | number | Uint8Array;
/** A message of [number, value] pairs: text and bytes length-delimited, numbers as varints. */
function message(...fields: [number, Part][]): Uint8Array {
  const out: number[] = [];
  for (const [number, value] of fields) {
    if (typeof value === 'number') {
      out.push(...varint(number * 8), ...varint(value));
    } else {
      const bytes = typeof value === 'string' ? utf8Encode(value) : value;
      out.push(...varint(number * 8 + 2), ...varint(bytes.length), ...bytes);
    }
  }
  return Uint8Array.from(out);
}
async function packed(bytes: Uint8Array, format: 'gzip' | 'deflate'): Promise<Uint8Array> {
  const stream = new Blob([bytes as Uint8Array<ArrayBuffer>])
    .stream()
    .pipeThrough(new CompressionStream(format));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

describe('a value in another encoding', () => {
  const shown = (value: Uint8Array) => {
    const { best: kind, text } = inspectContent(value);
    const now = renderNow(value, kind);
    // The value is edited as bytes, because text would be saved as UTF-8.
    return [kind, text, now?.kind === 'text' ? now.text : null];
  };

  it.each([
    ['gbk', 'bcfcd6b53a20c4e3bac3', '键值: 你好'],
    ['gbk', 'd6ece946bbf9', '朱镕基'],
    ['gbk', 'b1b1', '北'],
    ['latin1', '4772f6df65', 'Größe'],
  ] as const)('is shown as bytes until the user chooses %s for %s', (kind, bytes, text) => {
    expect(shown(hex(bytes))).toEqual(['hex', null, null]);
    expect(inspectContent(hex(bytes)).kinds).toContain(kind);
    expect(renderNow(hex(bytes), kind)).toMatchObject({ kind: 'text', text });
  });

  it('is not offered in an encoding in which it is no text', () => {
    expect(inspectContent(hex('ff00ff00ff')).kinds).toEqual(['hex', 'base64']);
    expect(inspectContent(hex('636166e9')).kinds).toEqual(['hex', 'base64', 'latin1']);
  });

  it('is shown as UTF-16 only if it has a byte order mark', () => {
    expect(shown(Buffer.from('\ufeffcity=北京', 'utf16le'))).toEqual(['utf16', null, 'city=北京']);
    expect(shown(Buffer.from('city=北京', 'utf16le'))).toEqual(['hex', null, null]);
  });

  it('is decoded as MessagePack, without rounding 64-bit integers', () => {
    const packed = encode({ id: 2n ** 62n, tags: ['a'], raw: hex('ff00') }, { useBigInt64: true });
    const [kind, , text] = shown(packed);
    expect(kind).toBe('msgpack');
    expect(JSON.parse(text ?? '')).toEqual({
      id: '4611686018427387904',
      tags: ['a'],
      raw: { base64: '/wA=' },
    });
    expect(best(packed.subarray(0, packed.length - 1))).not.toBe('msgpack');
    expect(best(encode([1, 2, 3]))).not.toBe('msgpack');
  });
});

describe('content detection', () => {
  it.each([
    ['{"a": 1}', 'json'],
    ['[1, 2]', 'json'],
    ['42', 'text'],
    ['{"a": ', 'text'],
    ['plain words', 'text'],
    ['Error: no such file', 'text'],
    ['apiVersion: v1\nkind: Pod\nmetadata:\n  name: x\n', 'yaml'],
    ['- a\n- b', 'yaml'],
    ['a:\n  b: 1', 'yaml'],
    ['# note\n---\nkey: value', 'yaml'],
    ['[section]\nkey=value', 'text'],
    ['<?xml version="1.0"?><a/>', 'xml'],
    ['<beans><bean/></beans>', 'xml'],
    ['a < b > c', 'text'],
    ['', 'text'],
  ])('detects %j as %s', (text, kind) => {
    expect(best(text)).toBe(kind);
  });

  it('recognises compressed, protobuf and base64 values', async () => {
    expect(best(hex('00ff10'))).toBe('hex');
    expect(best(await packed(utf8Encode('{"a":1}'), 'gzip'))).toBe('unpacked');
    expect(best(await packed(utf8Encode('{"a":1}'), 'deflate'))).toBe('unpacked');
    expect(best(message([1, 150], [2, 'testing\u0001']))).toBe('protobuf');
    expect(inspectContent(utf8Encode('eyJhIjogMX0geyJiIjogMn0=')).kinds).toContain('decoded');
    expect(inspectContent(utf8Encode('/config/checkout/limit')).kinds).not.toContain('decoded');
  });

  it('does not mistake prose for YAML', () => {
    expect(looksLikeYaml('Dear all:\nthis is a letter.\n')).toBe(false);
    expect(looksLikeYaml('one: 1\n\ttwo: 2')).toBe(false);
  });
});

describe('protobuf without a schema', () => {
  it('prints numbers, text and messages by field', () => {
    const inner = message([1, 'a'], [3, 7]);
    const fields = decodeWire(message([1, 150], [2, 'testing'], [3, inner], [3, inner]));
    expect(printWire(fields ?? [])).toBe(
      '1: 150\n2: "testing"\n3 {\n  1: "a"\n  3: 7\n}\n3 {\n  1: "a"\n  3: 7\n}',
    );
  });

  it('annotates numbers with their signed or floating-point interpretation', () => {
    const negative = hex('08ffffffffffffffffff01');
    expect(printWire(decodeWire(negative) ?? [])).toBe('1: 18446744073709551615  # -1');
    expect(printWire(decodeWire(hex('09000000000000f03f')) ?? [])).toBe(
      '1: 0x3ff0000000000000  # 1',
    );
    expect(printWire(decodeWire(hex('0d0000803f')) ?? [])).toBe('1: 0x3f800000  # 1');
  });

  it('rejects truncated input, field 0, groups and an 11-byte varint', () => {
    for (const bytes of ['0a05616263', '0001', '0b0c', `08${'ff'.repeat(10)}01`, '08']) {
      expect(decodeWire(hex(bytes)), bytes).toBeNull();
    }
    expect(guessOf(hex('ff00')).kind).toBe('bytes');
    expect(guessOf(utf8Encode('plain')).kind).toBe('text');
  });

  it('limits the nesting depth', () => {
    let deep = message([1, 'x\u0001']);
    for (let i = 0; i < 200; i++) deep = message([1, deep]);
    expect(printWire(decodeWire(deep) ?? []).split('\n').length).toBeLessThan(100);
  });
});

describe('unpack', () => {
  it('decompresses gzip and zlib', async () => {
    const bytes = utf8Encode('{"a":1}'.repeat(100));
    for (const [format, packing] of [
      ['gzip', 'gzip'],
      ['deflate', 'zlib'],
    ] as const) {
      const small = await packed(bytes, format);
      expect(packingOf(small)).toBe(packing);
      expect(await unpack(small, packing)).toEqual({ ok: true, bytes });
    }
  });

  it('rejects a decompression bomb and truncated input', async () => {
    const bomb = await packed(new Uint8Array(4_000_000), 'gzip');
    expect(bomb.length).toBeLessThan(20_000);
    expect(await unpack(bomb, 'gzip', 1_000_000)).toEqual({ ok: false, reason: 'tooLarge' });
    const cut = (await packed(utf8Encode('some text to be cut'), 'gzip')).subarray(0, 20);
    expect(await unpack(cut, 'gzip')).toEqual({ ok: false, reason: 'broken' });
  });
});

describe('the remembered viewer', () => {
  const key = utf8Encode;

  it('applies to the folder and its subfolders, per cluster, and survives a reload', () => {
    const store = memoryStorage();
    const memory = new ViewerMemory(store, 'c1');
    memory.choose(key('/config/a'), 'hex');
    expect(memory.kindFor(key('/config/b'))).toBe('hex');
    expect(memory.kindFor(key('/config/deep/c'))).toBe('hex');
    expect(memory.kindFor(key('/other'))).toBeNull();
    memory.choose(key('/config/deep/c'), 'text');
    const again = new ViewerMemory(store, 'c1');
    expect(again.kindFor(key('/config/deep/x'))).toBe('text');
    expect(new ViewerMemory(store, 'c2').kindFor(key('/config/b'))).toBeNull();
    again.choose(key('/config/deep/c'), null);
    expect(again.kindFor(key('/config/deep/x'))).toBeNull();
    expect(again.kindFor(key('/config/b'))).toBe('hex');
    again.choose(key('/config/z'), null);
    expect(again.kindFor(key('/config/a'))).toBeNull();
  });

  it('is evicted beyond the limit, and ignored if its storage is malformed', () => {
    const store = memoryStorage();
    const memory = new ViewerMemory(store, 'c');
    for (let i = 0; i <= MAX_REMEMBERED; i++) memory.choose(key(`/${i}/k`), 'hex');
    expect(memory.kindFor(key('/0/k'))).toBeNull();
    expect(memory.kindFor(key('/1/k'))).toBe('hex');
    store.setItem('raftdeck.viewers.c', '{not json');
    expect(new ViewerMemory(store, 'c').kindFor(key('/1/k'))).toBeNull();
    expect(folderOf(key('a'))).toEqual(new Uint8Array());
    expect(folderOf(key('a/b/'))).toEqual(key('a/'));
  });
});

describe('invalid JSON', () => {
  const value = utf8Encode('{"a": 1,}');

  it('opens as JSON, marked as invalid', () => {
    expect(inspectContent(value)).toMatchObject({
      best: 'json',
      kinds: ['json', 'text', 'hex', 'base64'],
    });
    expect(renderNow(value, 'json')).toMatchObject({
      text: '{"a": 1,}',
      facts: [{ kind: 'invalidJson' }],
    });
  });

  it('is not confused with a template or with JSON Lines', () => {
    expect(['{{ .name }}', '{"a":1}\n{"a":2}'].map(best)).toEqual(['text', 'text']);
  });

  it('is not confused with an INI section', () => {
    expect(inspectContent(utf8Encode('[main]\na=1')).kinds).not.toContain('json');
  });
});
