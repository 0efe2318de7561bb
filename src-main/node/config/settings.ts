import { errorMessage } from '#base/errors.ts';
import { checkBesideDatabase } from './database-url.ts';
import { ConfigError } from './errors.ts';
import { etcdFlag } from './etcd-flags.ts';
import type { Flag, Given, NamedSetting } from './flag.ts';
import {
  FLAGS,
  type FlagName,
  flagNamed,
  nameOf,
  type Settings,
  VARIABLE_PREFIX,
  variableOf,
} from './flags.ts';
import { isNoSetting, type Unrecognized, unknownFlags, unrecognized } from './unknown.ts';

export type CommandLine =
  | { wants: 'help' | 'version' }
  | { wants: 'run'; settings: Settings; idle: IdleFlags; unrecognized: Unrecognized[] };

const CONFIG_FILE = 'config-file';

/** The ignored flags, each with the reason. */
export type IdleFlags = Record<string, string>;

class GivenSettings {
  readonly byName = new Map<FlagName, Given>();
  readonly idle: IdleFlags = {};
  readonly unrecognized: Unrecognized[] = [];

  /** Throws ConfigError for an etcd setting that is rejected. `kind` is undefined for a flag. */
  add(setting: NamedSetting, kind?: Unrecognized['kind']): void {
    if (setting.name === CONFIG_FILE) return;
    const known = flagNamed(setting.name);
    if (known !== undefined) return void this.byName.set(known, setting);
    const foreign = etcdFlag(setting.name);
    const reason = foreign?.effect(setting);
    if (reason !== undefined) this.idle[setting.where] = reason;
    if (foreign === undefined && kind) this.unrecognized.push(unrecognized(kind, setting));
  }
}

/** Returns the path given by --config-file or ETCD_CONFIG_FILE, unless the help or the version is requested. */
export function configFileOf(args: string[], env: NodeJS.ProcessEnv): string | undefined {
  const flags = readFlags(args);
  if (typeof flags === 'string') return undefined;
  return flags.get(CONFIG_FILE)?.text || env[variableOf(CONFIG_FILE)] || undefined;
}

/** Returns the settings of the file, the variables and the flags. Throws ConfigError. */
export function readSettings(
  args: string[],
  env: NodeJS.ProcessEnv,
  inFile: readonly NamedSetting[],
): CommandLine {
  const given = new GivenSettings();
  const flags = readFlags(args);
  if (flags === 'help' || flags === 'version') return { wants: flags };
  checkUnshadowed(flags, env);
  for (const setting of inFile) given.add(setting, 'setting');
  readVariables(env, given);
  for (const [name, value] of flags) given.add({ name, ...value });
  if (given.byName.has('database-url')) {
    checkBesideDatabase((name) => given.byName.get(name as FlagName)?.where);
    const noSync = given.byName.get('unsafe-no-fsync');
    if (noSync !== undefined) given.idle[noSync.where] = 'the database decides when it syncs';
  }
  const settings = Object.fromEntries(
    Object.entries<Flag<unknown>>(FLAGS).map(([name, flag]) => [
      name,
      chosen(flag, given.byName.get(name as FlagName)),
    ]),
  ) as Settings;
  return { wants: 'run', settings, idle: given.idle, unrecognized: given.unrecognized };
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
    if (isSwitch === undefined) throw unknownFlags([name, ...unknownNames(args.slice(i + 1))]);
    const next = value ?? (isSwitch ? 'true' : args[++i]);
    if (next === undefined) throw new ConfigError(`--${name} needs a value`);
    if (value === undefined && isFlag(next)) {
      throw new ConfigError(
        `--${name} needs a value, but is followed by ${next.split('=')[0]}`,
        `Add the value, or write --${name}=VALUE if it starts with a dash.`,
      );
    }
    given.set(name, { text: next, where: `--${name}` });
  }
  return given;
}

/** Counts only --name=value, because the meaning of other arguments is uncertain after an unknown flag. */
function unknownNames(args: string[]): string[] {
  const names = args.flatMap((arg) => /^--([a-z][\w.-]*)=/i.exec(arg)?.[1] ?? []);
  return names.filter((name) => takesNoValue(name) === undefined);
}

/** With one dash only a known name counts, because a value such as a token may start with a dash. */
function isFlag(arg: string): boolean {
  const [, dashes, name = ''] = /^(--?)([a-z][^=]*)/i.exec(arg) ?? [];
  return (
    dashes === '--' || ['h', 'help', 'version'].includes(name) || takesNoValue(name) !== undefined
  );
}

/** Returns undefined for an unknown flag. */
function takesNoValue(name: string): boolean | undefined {
  if (name === CONFIG_FILE) return false;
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

/** As in etcd, a flag conflicts with its variable, even if that is empty. */
function checkUnshadowed(flags: Map<string, Given>, env: NodeJS.ProcessEnv): void {
  for (const name of flags.keys()) {
    const variable = variableOf(name);
    if (env[variable] === undefined || isNoSetting(variable)) continue;
    throw new ConfigError(
      `--${name} conflicts with the environment variable ${variable}`,
      'Remove the flag, or unset the variable.',
    );
  }
}

/** As in etcd, an empty variable counts as unset. */
function readVariables(env: NodeJS.ProcessEnv, given: GivenSettings): void {
  for (const [variable, value] of Object.entries(env).sort()) {
    if (!variable.startsWith(VARIABLE_PREFIX) || value === undefined || value === '') continue;
    if (isNoSetting(variable)) continue;
    given.add({ name: nameOf(variable), text: value, where: variable }, 'environment variable');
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

/** Rewrites an error about flags so that it names the settings of the configuration file and their lines. */
export function inTermsOfFile(error: ConfigError, inFile: readonly NamedSetting[]): ConfigError {
  const rename = (text: string): string =>
    text.replace(/--([a-z][a-z-]+)/g, (_, flag: string) => {
      return inFile.findLast(({ name }) => flagNamed(name) === flag)?.where ?? keyInFile(flag);
    });
  return new ConfigError(rename(error.message), error.hint && rename(error.hint));
}

function keyInFile(flag: string): string {
  const [, peer, key] = /^(peer-)?((?:client-)?(?:cert|key)-file|auto-tls)$/.exec(flag) ?? [];
  return key === undefined ? flag : `${peer ?? 'client-'}transport-security.${key}`;
}
