/** Maps the keys of etcd's configuration file to flags. */
import { readFileSync } from 'node:fs';
import { errorMessage } from '#base/errors.ts';
import { ConfigError } from './errors.ts';
import { etcdFlag } from './etcd-flags.ts';
import type { NamedSetting } from './flag.ts';
import { FLAGS, flagNamed } from './flags.ts';
import {
  readYaml,
  type YamlEntries,
  type YamlEntry,
  yamlBoolean,
  yamlNumber,
} from './yaml-settings.ts';

const CLIENT_FLAGS = /^(client-.*|cert-file|key-file|trusted-ca-file|auto-tls)$/;

/** The flags whose keys etcd reads only inside `client-transport-security` and `peer-transport-security`. */
const GROUPED_FLAGS =
  /^((experimental-)?peer-.*|client-.*|cert-file|key-file|trusted-ca-file|auto-tls)$/;

/** The placeholders of the flags that take a number. */
const NUMBERS = ['<n>', '<ms>', '<s>', '<years>'];

/** The nested groups, each with the function that returns the flag for one of its keys. */
const GROUPS = new Map<string, (key: string) => string>([
  [
    'client-transport-security',
    (key) => (CLIENT_FLAGS.test(key) ? key : `client-${certificateRule(key)}`),
  ],
  ['peer-transport-security', (key) => `peer-${certificateRule(key)}`],
  ['socket-options', (key) => `socket-${key}`],
  ['discovery-config', (key) => `discovery-${key}`],
  ['discovery-config.client', (key) => `discovery-${key}`],
]);

function certificateRule(key: string): string {
  return key.startsWith('allowed-') ? `cert-${key}` : key;
}

/** Returns the settings that have a value, including unknown ones. Throws ConfigError. */
export function settingsInFile(path: string): NamedSetting[] {
  try {
    return settingsOf(readYaml(readFileSync(path)), path, undefined);
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    throw new ConfigError(`--config-file ${path}: ${errorMessage(error)}`);
  }
}

function settingsOf(entries: YamlEntries, path: string, group: string | undefined): NamedSetting[] {
  // As in Go's JSON decoder, keys match in any case, and the lower-case spelling has priority.
  const sorted = [...entries].sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.flatMap(([written, entry]) => {
    const key = written.toLowerCase();
    const setting = group === undefined ? key : `${group}.${key}`;
    const where = `${setting} (${path}, line ${entry.line})`;
    if (GROUPS.has(setting)) {
      const value = entry.value() ?? new Map();
      if (value instanceof Map) return settingsOf(value, path, setting);
      throw new ConfigError(`${where} must be a group of indented settings`);
    }
    const name = GROUPS.get(group ?? '')?.(key) ?? key;
    const isKnown = flagNamed(name) !== undefined || etcdFlag(name) !== undefined;
    const text = isKnown ? textOf(name, entry, where) : '';
    if (group === undefined && text !== '' && GROUPED_FLAGS.test(flagNamed(name) ?? '')) {
      throw misplaced(name, where);
    }
    return isKnown && text === '' ? [] : [{ name, text, where }];
  });
}

/** etcd ignores such a key. Ignoring it here too could start a node without the TLS checks that its file asks for. */
function misplaced(name: string, where: string): ConfigError {
  const side = name.includes('peer-') ? 'peer' : 'client';
  const key = name
    .replace(/^(experimental-)?peer-/, '')
    .replace(/^(client-)?cert-(?=allowed-)|^client-(?=crl-)/, '');
  return new ConfigError(
    `${where} is not valid at the top level`,
    `Write it as ${key}, indented under ${side}-transport-security.`,
  );
}

/** Returns the value as it is written after a flag. */
function textOf(name: string, entry: YamlEntry, where: string): string {
  const value = entry.value() ?? '';
  const known = flagNamed(name);
  if (value instanceof Map) {
    if (known === undefined) return '{}';
    throw new ConfigError(`${where} must be a value, not a group of settings`);
  }
  if (Array.isArray(value)) return value.filter((item) => item !== null).join();
  const takes = known && FLAGS[known].takes;
  if (takes === undefined) return yamlBoolean(value) ?? value;
  const number = yamlNumber(value);
  if (number === undefined) return value;
  // A number is a duration in nanoseconds.
  if (takes === '<duration>') return `${number}ns`;
  return NUMBERS.includes(takes) ? number : value;
}
