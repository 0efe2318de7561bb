// JSON values in which integers beyond 2^53 stay exact.

export type Json = null | boolean | number | bigint | string | Json[] | JsonObject;
export interface JsonObject {
  [name: string]: Json;
}

/** Limit on nesting in every encoding, so that no later traversal overflows the stack. */
export const MAX_DEPTH = 256;

export function isObject(value: Json | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns a number if it is exact, otherwise the bigint. */
export function exactInteger(value: bigint): number | bigint {
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

const MAY_HAVE_LARGE_INTEGER = /[:,[]\s*-?\d{16}/;
const LARGE_INTEGER = /^-?\d{16,20}$/;

/** Throws if the text is not JSON or is nested too deeply. */
export function parseJson(text: string): Json {
  // A reviver makes parsing several times slower.
  const value: Json = JSON.parse(text, MAY_HAVE_LARGE_INTEGER.test(text) ? keepExact : undefined);
  checkDepth(value, 0);
  return value;
}

function keepExact(_name: string, value: Json, context?: { source?: string }): Json {
  const source = context?.source ?? '';
  return LARGE_INTEGER.test(source) ? exactInteger(BigInt(source)) : value;
}

function checkDepth(value: Json, depth: number): void {
  if (typeof value !== 'object' || value === null) return;
  if (depth > MAX_DEPTH) throw new RangeError('nested too deeply');
  for (const item of Object.values(value)) checkDepth(item, depth + 1);
}

/** Prints a value as `kubectl get -o json` does: sorted keys, four spaces and a final line break. */
export function toJson(value: Json): string {
  return `${print(value, '\n')}\n`;
}

function print(value: Json, newline: string): string {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const inner = `${newline}    `;
  const items = Array.isArray(value)
    ? value.map((item) => print(item, inner))
    : Object.keys(value)
        .sort()
        .map((name) => `${JSON.stringify(name)}: ${print(value[name] as Json, inner)}`);
  const [open, close] = Array.isArray(value) ? '[]' : '{}';
  if (items.length === 0) return `${open}${close}`;
  return `${open}${inner}${items.join(`,${inner}`)}${newline}${close}`;
}
