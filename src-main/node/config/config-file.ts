import { readFileSync } from 'node:fs';
import { errorMessage } from '../../base/errors.ts';
import { DUPLICATE_KEY, duplicateKeyAt } from '../../base/yaml-keys.ts';
import { ConfigError } from './errors.ts';
import { FLAGS, flagNamed, variableOf } from './flags.ts';
import { duration } from './values.ts';

const NAME = 'config-file';
const FLAG = /^--?config-file(?:=(.*))?$/s;

/** The nested sections of the file, each with the keys whose flag has a different name. */
const GROUPS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'client-transport-security': { 'allowed-hostname': 'client-cert-allowed-hostname' },
  'peer-transport-security': {
    'allowed-cn': 'peer-cert-allowed-cn',
    'allowed-hostname': 'peer-cert-allowed-hostname',
  },
};

/** Returns the path given by --config-file or ETCD_CONFIG_FILE. */
export function configFileOf(args: readonly string[], env: NodeJS.ProcessEnv): string | undefined {
  const at = args.findLastIndex((arg) => FLAG.test(arg));
  const given = at < 0 ? undefined : (FLAG.exec(args[at] as string)?.[1] ?? args[at + 1] ?? '');
  return given || env[variableOf(NAME)] || undefined;
}

/**
 * Converts an etcd configuration file to the equivalent flags. As in etcd, other flags and environment variables are
 * ignored when a file is given. Throws ConfigError.
 */
export async function flagsInFile(path: string): Promise<string[]> {
  const settings = await read(path);
  return Object.entries(settings).flatMap(([key, value]) => {
    const names = GROUPS[key];
    if (names === undefined) return flagOf(key, value);
    const prefix = key.startsWith('peer-') ? 'peer-' : '';
    return Object.entries(value ?? {}).flatMap(([name, one]) =>
      flagOf(names[name] ?? prefix + name, one),
    );
  });
}

async function read(path: string): Promise<object> {
  try {
    // Imported lazily, because few nodes need it and it slows down startup.
    const { parseDocument, isMap, isPair, isScalar } = await import('yaml');
    const text = readFileSync(path, 'utf8');
    const document = parseDocument(text, { uniqueKeys: false });
    if (document.errors[0] !== undefined) throw document.errors[0];
    const at = duplicateKeyAt(document.contents, { isMap, isPair, isScalar });
    if (at !== null) {
      throw new Error(`${DUPLICATE_KEY} at line ${text.slice(0, at).split('\n').length}`);
    }
    const settings: unknown = document.toJS();
    if (typeof settings === 'object' && settings !== null) return settings;
    throw new Error('the file contains no settings');
  } catch (error) {
    throw new ConfigError(`--${NAME} ${path}: ${errorMessage(error)}`);
  }
}

/** Returns no flag for an empty setting. */
function flagOf(name: string, value: unknown): string[] {
  if (value === null || value === undefined || value === '') return [];
  const known = flagNamed(name);
  // Numeric durations in the file are nanoseconds.
  const isDuration = known !== undefined && FLAGS[known].parse === duration;
  return [`--${name}=${value}${isDuration && typeof value === 'number' ? 'ns' : ''}`];
}
