/** The effects of a step that a program may rely on, and their comparison with a recording. */
import type { Step } from './script.ts';

export interface Outcome {
  /** The exit code or HTTP status. Null while a background command runs. */
  code?: number | null;
  stdout?: unknown;
  headers?: Record<string, unknown>;
  /** The files and keys that the step changed, by name. Null stands for a deletion. */
  files?: [string, unknown][];
  keys?: [string, unknown][];
}

/** Returns the values of JSON Lines, or null for other text. */
export function jsonLines(text: string): unknown[] | null {
  if (!/^[[{]/.test(text)) return null;
  try {
    return text
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
  } catch {
    return null;
  }
}

/** Returns the differences by path. An object may gain fields, but a list must keep its length. */
function differences(then: unknown, now: unknown, path: string): [string, string][] {
  if (then === now) return [];
  const lengthOf = (value: unknown) => (Array.isArray(value) ? value.length : null);
  if (!isObject(then) || !isObject(now) || lengthOf(then) !== lengthOf(now)) {
    return [[path, `was ${JSON.stringify(then)}, is ${JSON.stringify(now)}`]];
  }
  return Object.keys(then).flatMap((name) => differences(then[name], now[name], `${path}.${name}`));
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

/** Describes the differences that the script does not mark as changed, and marks that no longer apply. */
export function breaks({ line, changedPaths }: Step, then: Outcome, now: Outcome): string[] {
  const parts = ['code', 'stdout', 'headers', 'files', 'keys'] as const;
  const found = parts.flatMap((part) => differences(then[part], now[part], part));
  const isWithin = (path: string, outer: string) => `${path}.`.startsWith(`${outer}.`);
  const unexpected = found.filter(([path]) => !changedPaths.some((one) => isWithin(path, one)));
  const outdated = changedPaths.filter((one) => !found.some(([path]) => isWithin(path, one)));
  return [
    ...unexpected.map((difference) => difference.join(' ')),
    ...outdated.map((path) => `${path} no longer differs`),
  ].map((problem) => `${line}: ${problem}`);
}
