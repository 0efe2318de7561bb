// Decodes a protobuf message into the JSON that Go would write for the same struct.
import { isUtf8 } from 'node:buffer';
import { orElse } from '#base/or-else.ts';
import {
  FIXED64,
  findField,
  integerOf,
  isIntact,
  LENGTH,
  payloadOf,
  readMessage,
  type Span,
  unpackVarints,
  VARINT,
  type WireField,
} from '#base/protobuf-fields.ts';
import { bufferOf, textOf } from './buffers.ts';
import { CUSTOM_TYPES } from './custom-types.ts';
import { isObject, type Json, type JsonObject, MAX_DEPTH } from './json.ts';
import {
  DAMAGED_BYTES,
  damagedFieldName,
  isUndecodedName,
  type Problem,
  unknownFieldName,
} from './problems.ts';
import {
  ENTIRE_VALUE,
  type Field,
  INLINE,
  type MessageType,
  type Schema,
  withoutSuffix,
} from './schema.ts';

const MAX_PROBLEMS = 20;
/** Limit on the nesting that is guessed inside an unknown field. */
const MAX_GUESS_DEPTH = 16;
const VARINT_TYPES = new Set(['bool', 'int32', 'int64']);
const NO_FIELDS: MessageType = new Map();

/** Decodes one object. It never throws: whatever does not fit the schema is kept by number, and listed in `problems`. */
export class ProtobufDecoder {
  readonly problems: Problem[] = [];
  readonly #schema: Schema;
  readonly #path: string[] = [];

  constructor(schema: Schema) {
    this.#schema = schema;
  }

  message(span: Span, type: MessageType = NO_FIELDS): JsonObject {
    const object: JsonObject = {};
    const { fields, rest } = readMessage(span);
    for (const [number, occurrences] of byNumber(fields)) {
      const field = type.get(number);
      const value = field === undefined ? undefined : this.#field(field, occurrences);
      if (field === undefined || value === undefined) {
        const name = (field === undefined ? unknownFieldName : damagedFieldName)(number);
        this.report(field === undefined ? 'unknownField' : 'damaged', name);
        object[name] = guessAll(occurrences, 0);
      } else if (field.name === INLINE) Object.assign(object, value);
      else if (!isOmitted(field, value)) object[field.name] = value;
    }
    // Go writes every field that cannot be nil, so any other absent field is newer than the server that wrote the object.
    for (const { name, shape, type: itemType, rule } of type.values()) {
      if (rule === 'always' && (shape !== '' || itemType === 'bytes')) object[name] ??= null;
    }
    if (rest !== null) {
      this.report('damaged', DAMAGED_BYTES);
      object[DAMAGED_BYTES] = bufferOf(rest).toString('base64');
    }
    return object;
  }

  report(reason: Problem['reason'], name: string): void {
    if (this.problems.length === MAX_PROBLEMS) return;
    const path = [...this.#path, name].filter((part) => part !== INLINE).join('.');
    if (!this.problems.some((other) => other.path === path)) this.problems.push({ reason, path });
  }

  /** Returns undefined if the bytes are not a value of the field's type. */
  #field({ name, shape, type }: Field, occurrences: WireField[]): Json | undefined {
    if (this.#path.length >= MAX_DEPTH) return undefined;
    if (occurrences.at(-1)?.isTruncated) this.report('damaged', name);
    this.#path.push(name);
    let value: Json | undefined;
    if (shape === '[]') value = this.#list(type, occurrences);
    else if (shape === '{}') value = this.#map(type, occurrences);
    // Kubernetes never repeats a single field, and keeping only the last occurrence would hide the others.
    else if (occurrences.length === 1) value = this.#value(type, occurrences[0] as WireField);
    this.#path.pop();
    return value;
  }

  #list(type: string, occurrences: WireField[]): Json[] | undefined {
    const items = VARINT_TYPES.has(type)
      ? occurrences.flatMap((item) => (item.wireType === LENGTH && unpackVarints(item)) || item)
      : occurrences;
    const values = items.map((item) => this.#value(type, item));
    return values.includes(undefined) ? undefined : (values as Json[]);
  }

  #map(type: string, occurrences: WireField[]): JsonObject | undefined {
    const entries = new Map<string, Json>();
    for (const occurrence of occurrences) {
      const entry = readMessage(occurrence);
      const [key, stored] = [findField(entry, 1), findField(entry, 2, wireTypeOf(type))];
      const isEntry =
        occurrence.wireType === LENGTH &&
        isIntact(entry) &&
        entry.fields.length === (key ? 1 : 0) + (stored ? 1 : 0);
      if (!isEntry) return undefined;
      const empty = { ...occurrence, wireType: wireTypeOf(type), end: occurrence.start };
      const value = this.#value(type, stored ?? empty);
      if (value === undefined || entries.has(textOf(key))) return undefined;
      entries.set(textOf(key), value);
    }
    // Unlike an assignment, this also keeps a key named `__proto__`.
    return Object.fromEntries(entries);
  }

  #value(type: string, field: WireField): Json | undefined {
    if (field.wireType !== wireTypeOf(type)) return undefined;
    switch (type) {
      case 'string':
        return textOf(field);
      case 'bytes':
        return textOf(field, 'base64');
      case 'bool':
        return integerOf(field) !== 0;
      case 'int32':
      case 'int64':
        return integerOf(field);
      case 'double':
        return field.start === field.end ? 0 : bufferOf(field.bytes).readDoubleLE(field.start);
      default:
        return this.#struct(type, field);
    }
  }

  #struct(type: string, field: WireField): Json | undefined {
    const custom = CUSTOM_TYPES.get(type.startsWith('JSON') ? withoutSuffix(type) : type);
    const object = this.message(field, custom?.fields ?? this.#schema.message(type));
    if (custom === undefined && !(ENTIRE_VALUE in object)) return object;
    if (Object.keys(object).some(isUndecodedName)) return object;
    if (custom === undefined) return object[ENTIRE_VALUE] ?? [];
    return orElse(() => custom.convert(object), undefined);
  }
}

function wireTypeOf(type: string): number {
  if (VARINT_TYPES.has(type)) return VARINT;
  return type === 'double' ? FIXED64 : LENGTH;
}

function byNumber(fields: readonly WireField[]): Map<number, WireField[]> {
  return Map.groupBy(fields, ({ number }) => number);
}

/** Applies `omitempty` and `omitzero` to a stored field. `omitempty` never omits a struct or a pointer that is set. */
function isOmitted({ shape, type, rule }: Field, value: Json): boolean {
  if (rule === 'always' || shape !== '') return false;
  const isZero = value === '' || value === 0 || value === false;
  if (rule === 'omitempty') return isZero && !CUSTOM_TYPES.has(type);
  return isZero || value === null || (isObject(value) && Object.keys(value).length === 0);
}

function guessAll(occurrences: readonly WireField[], depth: number): Json {
  const values = occurrences.map((field) => guess(field, depth));
  return values.length === 1 ? (values[0] as Json) : values;
}

/** Shows a field without a schema: as a number, as text, as a message by field numbers, or else in base64. */
function guess(field: WireField, depth: number): Json {
  if (field.wireType === VARINT) return integerOf(field);
  const payload = payloadOf(field);
  if (field.wireType !== LENGTH) return `0x${Buffer.from(payload).reverse().toString('hex')}`;
  const text = isUtf8(payload) ? textOf(field) : null;
  // A message often starts with 0x0a, which is also a line break.
  if (text !== null && !/^\n|[^\P{Cc}\t\n\r]/u.test(text)) return text;
  const message = readMessage(field);
  if (depth === MAX_GUESS_DEPTH || !isIntact(message))
    return text ?? bufferOf(payload).toString('base64');
  const groups = [...byNumber(message.fields)];
  return Object.fromEntries(groups.map(([number, same]) => [number, guessAll(same, depth + 1)]));
}
