// The Kubernetes types whose JSON is not an object of their fields.
import { parseCbor } from './cbor.ts';
import { type Json, type JsonObject, parseJson } from './json.ts';
import type { Field, MessageType } from './schema.ts';

export interface CustomType {
  /** Absent if the schema table has the fields. */
  fields?: MessageType;
  /** Converts the decoded fields. Throws if they are not a valid value. */
  convert(fields: JsonObject): Json;
}

function fieldsOf(types: Record<string, string>): MessageType {
  return new Map(
    Object.entries(types).map(([name, type], index): [number, Field] => [
      index + 1,
      { name, type, shape: '*', rule: 'omitempty' },
    ]),
  );
}

const TIMESTAMP = fieldsOf({ seconds: 'int64', nanos: 'int32' });

/** Go's zero time is stored as an empty message. */
function formatTime({ seconds, nanos }: JsonObject, fraction: string): Json {
  if (seconds === undefined && nanos === undefined) return null;
  return new Date(Number(seconds ?? 0) * 1_000).toISOString().replace('.000', fraction);
}

function microseconds(nanos: Json = 0): string {
  if (Number(nanos) < 0 || Number(nanos) >= 1e9) throw new RangeError('not a fraction');
  return `.${String(Math.floor(Number(nanos) / 1_000)).padStart(6, '0')}`;
}

/** Formats nanoseconds as Go does, such as `1h0m0s` or `1.5ms`. */
function formatDuration(nanos: bigint): string {
  if (nanos < 0n) return `-${formatDuration(-nanos)}`;
  const decimal = (value: bigint, digits: number): string => {
    const unit = 10n ** BigInt(digits);
    return `${value / unit}.${String(value % unit).padStart(digits, '0')}`.replace(/\.?0*$/, '');
  };
  if (nanos === 0n) return '0s';
  if (nanos < 1_000n) return `${nanos}ns`;
  if (nanos < 1_000_000n) return `${decimal(nanos, 3)}µs`;
  if (nanos < 1_000_000_000n) return `${decimal(nanos, 6)}ms`;
  const minutes = nanos / 60_000_000_000n;
  const hours = minutes >= 60n ? `${minutes / 60n}h` : '';
  const seconds = decimal(nanos % 60_000_000_000n, 9);
  return `${hours}${minutes > 0n ? `${minutes % 60n}m` : ''}${seconds}s`;
}

/** A document in JSON or CBOR. Only CBOR can start with a byte outside ASCII. */
const EMBEDDED: CustomType = {
  fields: fieldsOf({ raw: 'bytes' }),
  convert({ raw = '' }) {
    const bytes = Buffer.from(String(raw), 'base64');
    if (bytes.length === 0) return null;
    return (bytes[0] as number) < 0x80 ? parseJson(bytes.toString()) : parseCbor(bytes);
  },
};

/** Converts a union of a schema and a list, which has the list if that is not empty. */
const schemaOr = (list: string): CustomType => ({
  convert: (fields) => fields[list] ?? fields.Schema ?? null,
});

export const CUSTOM_TYPES: ReadonlyMap<string, CustomType> = new Map(
  Object.entries({
    Time: { fields: TIMESTAMP, convert: (time) => formatTime(time, '') },
    MicroTime: { fields: TIMESTAMP, convert: (time) => formatTime(time, microseconds(time.nanos)) },
    Duration: {
      fields: fieldsOf({ nanos: 'int64' }),
      convert: ({ nanos = 0 }) => formatDuration(BigInt(String(nanos))),
    },
    Quantity: { fields: fieldsOf({ text: 'string' }), convert: ({ text }) => text ?? '0' },
    IntOrString: {
      fields: fieldsOf({ isText: 'bool', integer: 'int32', text: 'string' }),
      convert: ({ isText, integer = 0, text = '' }) => (isText ? text : integer),
    },
    FieldsV1: EMBEDDED,
    RawExtension: EMBEDDED,
    JSON: EMBEDDED,
    JSONSchemaPropsOrArray: schemaOr('JSONSchemas'),
    JSONSchemaPropsOrStringArray: schemaOr('Property'),
    JSONSchemaPropsOrBool: { convert: ({ Schema, Allows }) => Schema ?? Allows ?? false },
  } satisfies Record<string, CustomType>),
);
