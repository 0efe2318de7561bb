import { create, toBinary } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import protobuf from 'protobufjs';
import { describe, expect, it } from 'vitest';
import type { SchemaFile } from '#contract/values/decoded.ts';
import { field } from '../../kubernetes-codec/testing/protobuf.ts';
import { parseProto } from './parse-proto.ts';
import { Schemas } from './schemas.ts';

const MONEY = `syntax = "proto3"; package common;
  message Money { int64 units = 1; string currency_code = 2; }`;
const ORDER = `// An order.
  syntax = "proto3"; package shop.v1;
  import "common/money.proto"; import "gogoproto/gogo.proto";
  import "google/protobuf/any.proto"; import "google/protobuf/struct.proto";
  import "google/protobuf/timestamp.proto";
  message Order {
    enum State { NEW = 0; PAID = 1; }
    message Item { string sku = 1; int32 count = 2; }
    uint64 id = 1 [(gogoproto.nullable) = false];
    State state = 2;
    repeated Item items = 3;
    common.Money total = 4;
    map<string, Item> by_shelf = 5;
    google.protobuf.Timestamp created = 6;
    oneof payment { string card = 7; bool cash = 8; }
    optional int32 retries = 9 [json_name = "tries"];
    google.protobuf.Any extra = 10;
    google.protobuf.Struct notes = 11;
    repeated sint32 deltas = 12;
  }
  service Orders { rpc Get(Order) returns (Order); }`;
const TYPE = 'shop.v1.Order';
const NONE = new Uint8Array();

const file = (name: string, text: string): SchemaFile => ({ name, content: Buffer.from(text) });
const schemas = new Schemas([file('order.proto', ORDER), file('money.proto', MONEY)]);
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');
const encode = (json: unknown, base: Uint8Array = NONE) =>
  hex(schemas.encode(TYPE, JSON.stringify(json), base));

describe('protobuf messages', () => {
  it('are shown as canonical JSON and encoded to the same bytes', () => {
    const stored = Buffer.concat([
      Buffer.from('08ffffffffffffffffff01', 'hex'),
      field(2, 1),
      field(3, field(1, 'tea'), field(2, 2)),
      field(4, field(1, 12), field(2, 'EUR')),
      field(5, field(1, 'a1'), field(2, field(1, 'cup'))),
      field(6, field(1, 1_700_000_000)),
      field(8, 0),
      field(9, 0),
      field(12, Buffer.from([1, 2])),
    ]);
    const json = {
      id: '18446744073709551615',
      state: 'PAID',
      items: [{ sku: 'tea', count: 2 }],
      total: { units: '12', currencyCode: 'EUR' },
      byShelf: { a1: { sku: 'cup' } },
      created: '2023-11-14T22:13:20Z',
      cash: false,
      tries: 0,
      deltas: [-1, 1],
    };
    expect(schemas.decode(TYPE, stored)).toEqual({ ok: true, json, unknownPaths: [] });
    expect(encode(json)).toBe(hex(stored));
  });

  it('keep a 64-bit integer that was typed without quotes, and a large float', () => {
    const base = schemas.encode(TYPE, '{"notes": {"big": 1e20}}', NONE);
    const text = '{"id": 9007199254740993, "notes": {"big": 100000000000000000000}}';
    expect(schemas.decode(TYPE, schemas.encode(TYPE, text, base))).toMatchObject({
      json: { id: '9007199254740993', notes: { big: 1e20 } },
    });
  });

  it('keep unknown fields at every depth', () => {
    const packed = (units: number) => field(2, field(1, units), field(9, 'in any'));
    const stored = (units: number) =>
      Buffer.concat([
        field(4, field(1, units), field(7, 'nested')),
        field(5, field(1, 'a1'), field(2, field(2, units), field(8, 'in a map'))),
        field(10, field(1, 'type.googleapis.com/common.Money'), packed(units)),
        field(99, 'top'),
      ]);
    expect(schemas.decode(TYPE, stored(1))).toMatchObject({
      unknownPaths: ['#99', 'total.#7', 'byShelf[a1].#8', 'extra.#9'],
    });
    const extra = { '@type': 'type.googleapis.com/common.Money', units: '2' };
    const edited = { total: { units: '2' }, byShelf: { a1: { count: 2 } }, extra };
    expect(encode(edited, stored(1))).toBe(hex(stored(2)));
  });

  it('keep the unknown fields of list elements that were moved, changed or untouched', () => {
    const item = (sku: string, count: number, mark?: string) =>
      field(3, field(1, sku), field(2, count), ...(mark === undefined ? [] : [field(7, mark)]));
    const stored = Buffer.concat([item('a', 1, 'A'), item('b', 2, 'B'), item('c', 3, 'C')]);
    const items = (...pairs: [string, number][]) => ({
      items: pairs.map(([sku, count]) => ({ sku, count })),
    });
    expect(encode(items(['c', 9], ['b', 2]), stored)).toBe(
      hex(Buffer.concat([item('c', 9, 'C'), item('b', 2, 'B')])),
    );
    expect(encode(items(['n', 7], ['a', 1], ['b', 2], ['c', 3]), stored)).toBe(
      hex(Buffer.concat([item('n', 7), stored])),
    );
    expect(encode(items(['a', 1], ['x', 8], ['c', 3]), stored)).toBe(
      hex(Buffer.concat([item('a', 1, 'A'), item('x', 8, 'B'), item('c', 3, 'C')])),
    );
  });

  it.each([
    [Buffer.from('{"id": 1}'), 'not a protobuf message'],
    [field(1, 'text'), 'the field id is stored with a different type'],
    [field(4, field(2, Buffer.from([0xff]))), 'currency_code is not UTF-8'],
    [field(77, 1), 'none of its fields'],
    [field(4, field(2, 'EUR')).subarray(0, 4), 'not a protobuf message'],
    [field(10, field(1, 'x/other.Type'), field(2, field(1, 1))), 'other.Type'],
  ])('are reported if they do not match the schema: %#', (value, reason) => {
    const decoded = schemas.decode(TYPE, value);
    expect(decoded.ok ? '' : String(decoded.problem)).toContain(reason);
  });

  it('are not encoded from JSON with an unknown name or a wrong value', () => {
    expect(() => encode({ totl: {} })).toThrow('totl');
    expect(() => encode({ state: 'LOST' })).toThrow('LOST');
    expect(() => schemas.encode(TYPE, '{"id": 1,}', NONE)).toThrow(`not a valid ${TYPE}`);
  });
});

describe('schema files', () => {
  it("list the user's types before the well-known ones", () => {
    expect(schemas.types.slice(0, 3)).toEqual(['common.Money', TYPE, `${TYPE}.Item`]);
    expect(schemas.types).toContain('google.protobuf.Struct');
  });

  it.each([
    'syntax = "proto2"; message M { optional int32 a = 1; repeated int32 b = 2; optional group G = 3 { required int32 c = 4; } }',
    'edition = "2023"; option features.repeated_field_encoding = EXPANDED; message M { int32 a = 1; repeated int32 b = 2; message G { int32 c = 4; } G g = 3 [features.message_encoding = DELIMITED]; }',
  ])('follow their syntax: %#', (source) => {
    const json = { a: 0, b: [1, 2], g: { c: 5 } };
    const other = protobuf.parse(source).root.resolveAll() as protobuf.Root;
    const expected = other.lookupType('M').encode(json).finish();
    const own = new Schemas([file('m.proto', source)]);
    expect(hex(own.encode('M', JSON.stringify(json), NONE))).toBe(hex(expected));
    expect(own.decode('M', expected)).toMatchObject({ json });
  });

  it('can be a descriptor set, mixed with .proto files', () => {
    const set = create(FileDescriptorSetSchema, {
      file: [parseProto('common/money.proto', MONEY)],
    });
    const content = toBinary(FileDescriptorSetSchema, set);
    const mixed = new Schemas([file('order.proto', ORDER), { name: 'money.binpb', content }]);
    expect(mixed.types).toEqual(schemas.types);
  });

  it('are rejected with the file, the cause and the next step', () => {
    const errorOf = (...files: SchemaFile[]): unknown => {
      try {
        return new Schemas(files);
      } catch (error) {
        return error;
      }
    };
    expect(errorOf(file('order.proto', ORDER))).toMatchObject({
      message: 'order.proto uses the type common.Money, which no file defines',
      hint: expect.stringContaining('common/money.proto'),
    });
    expect(String(errorOf(file('a.proto', 'message A {\n int32 = 1; }')))).toMatch(
      /a.proto.*line 2/,
    );
    expect(String(errorOf(file('a.proto', MONEY), file('b.proto', MONEY)))).toContain('both');
    expect(String(errorOf(file('notes.txt', 'hello')))).toContain('nor a descriptor set');
  });
});
