/** Decodes etcd's messages by their schemas. Unlike the generated codecs, it accepts the start of a message. */
import { idToHex } from '#base/bytes.ts';
import type { Fields, FieldValue } from '#contract/clients/rows.ts';
import { HTTP_ENUMS, HTTP_MESSAGES, HTTP_ROUTES } from '#proto/etcd/http.ts';

/** Deeper messages are omitted. Each nested transaction takes two levels. */
const MAX_DEPTH = 24;
const ID_FIELDS = new Set([
  'ID',
  'lease',
  'leader',
  'cluster_id',
  'member_id',
  'memberID',
  'targetID',
]);
const WIRE = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 };

const TYPES = new Map<string, readonly [request: string, response: string]>([
  ...HTTP_ROUTES.map(([, path, request, response]) => [path, [request, response]] as const),
  ['/etcdserverpb.KV/RangeStream', ['etcdserverpb.RangeRequest', '']],
]);

/** Returns null if the method is unknown. */
export function decodeMessage(
  method: string,
  side: 'request' | 'response',
  bytes: Uint8Array,
): Fields | null {
  const type = TYPES.get(method)?.[side === 'request' ? 0 : 1];
  return type ? decodeAs(type, bytes) : null;
}

/** Returns the fields up to the end of the bytes, or up to the first that is malformed. */
export function decodeAs(type: string, bytes: Uint8Array): Fields {
  return new Decoder(bytes).message(type, bytes.length, 0);
}

class Decoder {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  message(type: string, end: number, depth: number): Fields {
    const fields: Fields = {};
    while (this.#at < end) {
      const tag = Number(this.#varint(end) ?? 0);
      if (tag < 8) break;
      const [, name, fieldType = '', isRepeated, oneof] =
        HTTP_MESSAGES[type]?.find(([number]) => number === tag >>> 3) ?? [];
      // Some clients send the zero values and empty strings that other encoders omit.
      const isZero =
        this.#bytes[this.#at] === 0 && !isRepeated && !oneof && !HTTP_MESSAGES[fieldType];
      const value = this.#value(tag & 7, name ?? '', fieldType, end, depth);
      if (name === undefined || value === undefined || isZero) continue;
      if (isRepeated) {
        fields[name] ??= [];
        (fields[name] as FieldValue[]).push(...(Array.isArray(value) ? value : [value]));
      } else if (!Array.isArray(value)) fields[name] = value;
    }
    this.#at = end;
    return fields;
  }

  /** Returns an array for packed numbers. */
  #value(
    wire: number,
    name: string,
    type: string,
    end: number,
    depth: number,
  ): FieldValue | undefined {
    const isNumeric = type !== 'bytes' && type !== 'string' && HTTP_MESSAGES[type] === undefined;
    if (wire === WIRE.varint) {
      const value = this.#varint(end);
      return value === undefined || !isNumeric ? undefined : scalar(name, type, value);
    }
    if (wire !== WIRE.bytes) {
      this.#at += wire === WIRE.fixed64 ? 8 : wire === WIRE.fixed32 ? 4 : end;
      return undefined;
    }
    const length = this.#varint(end);
    if (length === undefined) return undefined;
    const start = this.#at;
    const stop = Math.min(start + Number(length), end);
    if (HTTP_MESSAGES[type] !== undefined && depth < MAX_DEPTH) {
      return this.message(type, stop, depth + 1);
    }
    const packed: FieldValue[] = [];
    while (isNumeric && this.#at < stop) packed.push(scalar(name, type, this.#varint(stop) ?? 0));
    this.#at = stop;
    if (isNumeric) return packed;
    if (stop - start < length || HTTP_MESSAGES[type] !== undefined) {
      return { omitted_bytes: Number(length) };
    }
    const bytes = this.#bytes.subarray(start, stop);
    return type === 'bytes' ? bytes : new TextDecoder().decode(bytes);
  }

  /** Returns a bigint from eight bytes on, and undefined if the number is incomplete. */
  #varint(end: number): number | bigint | undefined {
    let small = 0;
    let large = 0n;
    for (let i = 0; i < 10 && this.#at < end; i++) {
      const byte = this.#bytes[this.#at++] as number;
      if (i < 7) small += (byte & 0x7f) * 128 ** i;
      else large |= BigInt(byte & 0x7f) << BigInt(7 * i);
      if (byte < 0x80) return i < 7 ? small : BigInt.asUintN(64, large | BigInt(small));
    }
    this.#at = end;
    return undefined;
  }
}

function scalar(name: string, type: string, value: number | bigint): FieldValue {
  if (type === 'bool') return Number(value) !== 0;
  const names = HTTP_ENUMS[type];
  if (names !== undefined) {
    return Object.keys(names).find((one) => names[one] === value) ?? String(value);
  }
  if (ID_FIELDS.has(name)) return idToHex(BigInt(value));
  if (typeof value === 'number') return value;
  const whole = type === 'int64' ? BigInt.asIntN(64, value) : value;
  return Number.isSafeInteger(Number(whole)) ? Number(whole) : String(whole);
}
