import { errorMessage } from '../../base/errors.ts';
import { checkBesideDatabase } from './database-url.ts';
import { ConfigError } from './errors.ts';
import { etcdFlag } from './etcd-flags.ts';
import type { Flag, Given } from './flag.ts';
import {
  FLAGS,
  type FlagName,
  flagNamed,
  nameOf,
  type Settings,
  VARIABLE_PREFIX,
} from './flags.ts';
import { isNoSetting, unknownFlag, unknownVariable } from './unknown.ts';

export type CommandLine =
  | { wants: 'help' | 'version' }
  | { wants: 'run'; settings: Settings; idle: IdleFlags };

/** The ignored flags, each with the reason. */
export type IdleFlags = Record<string, string>;

class GivenSettings {
  readonly byName = new Map<FlagName, Given>();
  readonly idle: IdleFlags = {};

  /** Returns false for an unknown flag. Throws ConfigError for an etcd flag that is rejected. */
  add(name: string, given: Given): boolean {
    const known = flagNamed(name);
    if (known !== undefined) this.byName.set(known, given);
    const foreign = known === undefined ? etcdFlag(name) : undefined;
    const reason = foreign?.effect(given);
    if (reason !== undefined) this.idle[given.where] = reason;
    return known !== undefined || foreign !== undefined;
  }
}

/** As in etcd, a flag overrides its variable, which overrides the default. Throws ConfigError. */
export function readSettings(args: string[], env: NodeJS.ProcessEnv): CommandLine {
  const given = new GivenSettings();
  const flags = readFlags(args);
  if (flags === 'help' || flags === 'version') return { wants: flags };
  readVariables(env, given);
  for (const [name, value] of flags) given.add(name, value);
  if (given.byName.has('database-url')) {
    checkBesideDatabase((name) => given.byName.get(name as FlagName)?.where);
  }
  const settings = Object.fromEntries(
    Object.entries<Flag<unknown>>(FLAGS).map(([name, flag]) => [
      name,
      chosen(flag, given.byName.get(name as FlagName)),
    ]),
  ) as Settings;
  return { wants: 'run', settings, idle: given.idle };
}

/**
 * Parses Go's flag syntax: one or two dashes, and the value after = or as the next argument. The last occurrence wins.
 */
function readFlags(args: string[]): Map<string, Given> | 'help' | 'version' {
  const given = new Map<string, Given>();
  for (let i = 0; i < args.length; i++) {
    const arg = args[i] as string;
    const match = /^--?([^-=][^=]*)(?:=(.*))?$/s.exec(arg);
    if (match === null) throw stray(arg, args[i - 1]);
    const [, name = '', value] = match;
    if (name === 'help' || name === 'h') return 'help';
    if (name === 'version') return 'version';
    const isSwitch = takesNoValue(name);
    if (isSwitch === undefined) throw unknownFlag(name);
    const next = value ?? (isSwitch ? 'true' : args[++i]);
    if (next === undefined) throw new ConfigError(`--${name} needs a value`);
    given.set(name, { text: next, where: `--${name}` });
  }
  return given;
}

/** Returns undefined for an unknown flag. */
function takesNoValue(name: string): boolean | undefined {
  const known = flagNamed(name);
  return known === undefined ? etcdFlag(name)?.isSwitch : FLAGS[known].takes === undefined;
}

function stray(arg: string, before: string | undefined): ConfigError {
  const name = before?.replace(/^--?/, '') ?? '';
  return new ConfigError(
    `unexpected argument "${arg}"`,
    takesNoValue(name)
      ? `Write --${name}=${arg}.`
      : 'A node accepts only flags. See raftdeck node --help.',
  );
}

/** As in etcd, an empty variable counts as unset. */
function readVariables(env: NodeJS.ProcessEnv, given: GivenSettings): void {
  for (const [variable, value] of Object.entries(env).sort()) {
    if (!variable.startsWith(VARIABLE_PREFIX) || value === undefined || value === '') continue;
    if (isNoSetting(variable)) continue;
    if (!given.add(nameOf(variable), { text: value, where: variable })) {
      throw unknownVariable(variable);
    }
  }
}

function chosen(flag: Flag<unknown>, given: Given | undefined): unknown {
  if (given === undefined) {
    return flag.fallback === undefined ? undefined : flag.parse(flag.fallback);
  }
  try {
    return flag.parse(given.text);
  } catch (error) {
    const hint = error instanceof ConfigError ? error.hint : undefined;
    throw new ConfigError(`${given.where} "${given.text}": ${errorMessage(error)}`, hint);
  }
}
