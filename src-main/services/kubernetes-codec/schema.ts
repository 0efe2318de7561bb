/**
 * Reads schema-table.ts, which has two lists of lines:
 *
 *     KINDS   apps/v1=DaemonSet,Deployment.2        the types of an API version; a kind is its type without the suffix
 *     TYPES   Name=1 replicas *int32,2 ports []Port always
 *
 * A field is its number, JSON name, type and rule. The name `...` inlines a struct, and `.` makes the field the value of
 * the entire message. The type's prefix is `*` for a pointer, `[]` for a list, and `{}` for a map with string keys. The
 * rule is `always`, `omitzero`, or absent for Go's `omitempty`.
 */

export interface Field {
  name: string;
  shape: '' | '*' | '[]' | '{}';
  /** A scalar, a type of custom-types.ts, or a type of the table. */
  type: string;
  rule: 'omitempty' | 'omitzero' | 'always';
}

/** The fields of a message, by number. */
export type MessageType = ReadonlyMap<number, Field>;

export const INLINE = '...';
export const ENTIRE_VALUE = '.';

export function withoutSuffix(type: string): string {
  return type.replace(/\.\d+$/, '');
}

export class Schema {
  readonly #kinds = new Map<string, string>();
  /** A line is parsed when its type is first used. */
  readonly #types: Map<string, string | MessageType>;

  constructor(table: { KINDS: string; TYPES: string }) {
    this.#types = new Map(linesOf(table.TYPES));
    for (const [apiVersion, types] of linesOf(table.KINDS)) {
      for (const type of types.split(',')) {
        this.#kinds.set(`${apiVersion} ${withoutSuffix(type)}`, type);
      }
    }
  }

  typeOfKind(apiVersion: string, kind: string): string | undefined {
    return this.#kinds.get(`${apiVersion} ${kind}`);
  }

  /** Returns a type without fields if the table does not have it. */
  message(type: string): MessageType {
    const known = this.#types.get(type) ?? '';
    if (typeof known !== 'string') return known;
    const fields = new Map(known === '' ? [] : known.split(',').map(parseField));
    this.#types.set(type, fields);
    return fields;
  }
}

function linesOf(text: string): [string, string][] {
  return text.split('\n').map((line) => line.split('=') as [string, string]);
}

function parseField(text: string): [number, Field] {
  const [number, name, shapedType = '', rule = 'omitempty'] = text.split(' ');
  const [, shape, type] = /^(\W*)(.*)$/.exec(shapedType) ?? [];
  return [Number(number), { name, shape, type, rule } as Field];
}
