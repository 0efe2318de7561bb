/** Converts the schemas of the app's contract to the notation of accepts.ts. */
import { z } from 'zod';
import type { Accepted } from './accepts.ts';

/** Bytes use a custom check whose limits the schema does not expose, so they are probed with these sizes. */
const BYTES_TRIED = [0, 1, 64 * 1024, 1024 * 1024, 1.5 * 1024 * 1024, 4 * 1024 * 1024];

type JsonSchema = z.core.JSONSchema.BaseSchema;

export function schemaNotation(schema: z.ZodType): Accepted {
  const json = z.toJSONSchema(schema, {
    io: 'input',
    unrepresentable: 'any',
    reused: 'inline',
    override: ({ zodSchema, jsonSchema }) => {
      if (zodSchema._zod.def.type !== 'custom') return;
      Object.assign(jsonSchema, { title: bytesTaken(zodSchema as unknown as z.ZodType) });
    },
  });
  return notation(json);
}

function bytesTaken(schema: z.ZodType): string {
  const taken = BYTES_TRIED.filter((size) => schema.safeParse(new Uint8Array(size)).success);
  if (taken.length === 0)
    throw new Error('A custom check accepts no bytes. Add support for it here.');
  const [least = 0] = taken;
  const most = taken.at(-1) === BYTES_TRIED.at(-1) ? '' : taken.at(-1);
  return `bytes ${least === 0 ? '' : least}..${most}`;
}

function notation(schema: JsonSchema): Accepted {
  const { type, title, anyOf, oneOf, items, properties, required = [] } = schema;
  const choices = anyOf ?? oneOf;
  if (title !== undefined) return title;
  if (choices !== undefined) return choices.map((one) => notation(one as JsonSchema));
  if (schema.const !== undefined) return `=${schema.const}`;
  if (schema.enum !== undefined) return schema.enum.map((one) => `=${one}`);
  if (type === 'array') {
    const size = span(schema.minItems, schema.maxItems);
    return { [`each${size}`]: notation(items as JsonSchema) };
  }
  if (type === 'object') {
    return Object.fromEntries(
      Object.entries(properties ?? {}).map(([name, value]) => [
        required.includes(name) ? name : `${name}?`,
        notation(value as JsonSchema),
      ]),
    );
  }
  if (type === undefined) return 'any';
  const pattern = schema.pattern === undefined ? '' : ` /${schema.pattern}/`;
  const from = schema.minimum ?? schema.exclusiveMinimum ?? schema.minLength;
  return `${type}${span(from, schema.maximum ?? schema.maxLength)}${pattern}`;
}

function span(from: unknown, to: unknown): string {
  return from === undefined && to === undefined ? '' : ` ${from ?? ''}..${to ?? ''}`;
}
