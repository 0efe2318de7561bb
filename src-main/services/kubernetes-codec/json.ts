// JSON values in which integers beyond 2^53 stay exact.
import { randomUUID } from 'node:crypto';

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
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/** Marks the strings that stand for large integers during parsing. No stored value can predict it. */
const INTEGER_MARK = randomUUID();

/** Throws if the text is not JSON or is nested too deeply. */
export function parseJson(text: string): Json {
  // Parsing first also guarantees that every string is closed, so the replacement takes linear time.
  const value: Json = JSON.parse(text);
  if (!MAY_HAVE_LARGE_INTEGER.test(text)) return revive(value, 0);
  const marked = text.replace(STRING_OR_NUMBER, (token) =>
    /^-?\d{16,20}$/.test(token) ? `"${INTEGER_MARK}${token}"` : token,
  );
  return revive(JSON.parse(marked), 0);
}

function revive(value: Json, depth: number): Json {
  if (typeof value === 'string' && value.startsWith(INTEGER_MARK)) {
    return exactInteger(BigInt(value.slice(INTEGER_MARK.length)));
  }
  if (typeof value !== 'object' || value === null) return value;
  if (depth > MAX_DEPTH) throw new RangeError('nested too deeply');
  if (Array.isArray(value)) return value.map((item) => revive(item, depth + 1));
  for (const name of Object.keys(value)) value[name] = revive(value[name] as Json, depth + 1);
  return value;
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
