import { HTTP_ENUMS, HTTP_MESSAGES, type HttpField } from '#proto/etcd/http.ts';

const SCALARS = ['bytes', 'string', 'bool', 'int64', 'uint64', 'uint32'] as const;
type Scalar = (typeof SCALARS)[number];

interface FieldBase {
  readonly number: number;
  /** The name in the proto file, which never needs JSON escaping. */
  readonly name: string;
  readonly repeated: boolean;
  /** The name of the oneof that the field belongs to. */
  readonly oneof: string | undefined;
}
export type Field = FieldBase &
  (
    | { [Type in Scalar]: { readonly type: Type } }[Scalar]
    | { readonly type: 'enum'; readonly values: EnumValues }
    | { readonly type: 'message'; readonly message: Message }
  );

interface EnumValues {
  readonly byName: ReadonlyMap<string, number>;
  readonly byNumber: ReadonlyMap<number, string>;
}

export interface Message {
  readonly byNumber: readonly (Field | undefined)[];
  /** Keyed by both the proto name and its lowerCamelCase form. */
  readonly byName: ReadonlyMap<string, Field>;
}

const known = new Map<string, Message>();

/** Returns a message's schema, which is built from the generated table on first use. */
export function messageOf(name: string): Message {
  const found = known.get(name);
  if (found !== undefined) return found;
  const byNumber: (Field | undefined)[] = [];
  const byName = new Map<string, Field>();
  const message = { byNumber, byName };
  // Cached before its fields are resolved, because messages can be recursive.
  known.set(name, message);
  for (const row of HTTP_MESSAGES[name] ?? []) {
    const field = fieldOf(row);
    byNumber[field.number] = field;
    byName.set(field.name, field).set(camelCase(field.name), field);
  }
  return message;
}

function fieldOf([number, name, type, repeated, oneof]: HttpField): Field {
  const base = { number, name, repeated: repeated === 1, oneof };
  const scalar = SCALARS.find((one) => one === type);
  if (scalar !== undefined) return { ...base, type: scalar } as Field;
  const values = HTTP_ENUMS[type];
  if (values === undefined) return { ...base, type: 'message', message: messageOf(type) };
  const byName = new Map(Object.entries(values));
  const byNumber = new Map([...byName].map(([text, value]) => [value, text]));
  return { ...base, type: 'enum', values: { byName, byNumber } };
}

/** Follows protobuf's JSON name mapping. */
function camelCase(name: string): string {
  return name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
}
