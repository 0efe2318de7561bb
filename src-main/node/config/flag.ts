import { boolean } from './values.ts';

/** A value as the user wrote it, and the flag or variable that it came from, for error messages. */
export interface Given {
  text: string;
  where: string;
}

/** A value with the name of its flag. */
export interface NamedSetting extends Given {
  name: string;
}

/** A setting that can be given as a flag or as an environment variable. */
export interface Flag<T> {
  /** The placeholder for the value in --help; undefined for a boolean flag. */
  takes: string | undefined;
  parse(value: string): T;
  /** The default, as a user would write it; undefined if there is none. */
  fallback: string | undefined;
  help: string;
}

export function flag<T>(
  takes: string,
  parse: (value: string) => T,
  fallback: string,
  help: string,
): Flag<T> {
  return { takes, parse, fallback, help };
}

/** Defines a flag without a default. */
export function optional<T>(
  takes: string,
  parse: (value: string) => T,
  help: string,
): Flag<T | undefined> {
  return { takes, parse, fallback: undefined, help };
}

/** Defines a Go-style boolean flag: `--x`, `--x=true`, `--x=false`. */
export function onOff(fallback: boolean, help: string): Flag<boolean> {
  return { takes: undefined, parse: boolean, fallback: String(fallback), help };
}
