/* libpq's files: the service file, the password file, and the default locations of both and of certificates. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { connectionStringMessage as message } from '#messages/connection-string.ts';
import {
  type ConnectionParameters,
  ConnectionStringError,
  checkParameters,
} from '#postgres/parameters.ts';

const IS_WINDOWS = process.platform === 'win32';
const GROUP_AND_OTHERS = 0o077;
/** Where Debian and other systems keep pg_service.conf. */
const SYSTEM_FOLDERS = ['/etc/postgresql-common', '/etc/sysconfig/pgsql', '/etc'];

/** The TLS parameters whose value is a path. */
export const TLS_FILES = ['sslrootcert', 'sslcert', 'sslkey', 'sslcrl', 'sslcrldir'] as const;

/** Reads + as a space if only that file exists, because version 0.2.0 read and stored URLs in that form. */
export function pathInUrl(path: string): string {
  return [path, path.replaceAll('+', ' ')].find(existsSync) ?? path;
}

/** Returns the path of one of the user's files, given its path below the home folder on Unix. */
export function userFile(env: NodeJS.ProcessEnv, path: string): string {
  if (!IS_WINDOWS) return join(env.HOME || homedir(), path);
  const name = path === '.pgpass' ? 'pgpass.conf' : path.replace('.postgresql/', '');
  return join(env.APPDATA ?? homedir(), 'postgresql', name);
}

/** Returns the parameters of a service, from the first file that defines it. Throws ConnectionStringError. */
export function readService(name: string, env: NodeJS.ProcessEnv): ConnectionParameters {
  const own = env.PGSERVICEFILE || userFile(env, '.pg_service.conf');
  const folders = env.PGSYSCONFDIR ? [env.PGSYSCONFDIR] : SYSTEM_FOLDERS;
  const shared = folders.map((folder) => join(folder, 'pg_service.conf')).filter(existsSync);
  for (const file of [own, ...shared]) {
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
    const start = lines.findIndex((line) => line.trim().startsWith(`[${name}]`));
    if (start >= 0) return readSection(file, lines, start + 1);
  }
  const files = [own, ...shared].join(', ');
  throw new ConnectionStringError(message('noService', { name, files }), message('noServiceHint'));
}

function readSection(file: string, lines: string[], start: number): ConnectionParameters {
  const entries: [string, string][] = [];
  for (let i = start; i < lines.length; i++) {
    const line = lines[i]?.trim() ?? '';
    if (line.startsWith('[')) break;
    if (line === '' || line.startsWith('#')) continue;
    const [, name, value = ''] = /^(\w+)=(.*)$/.exec(line) ?? [];
    if (name === undefined || name === 'service')
      throw new ConnectionStringError(message('serviceLine', { file, line: i + 1 }));
    // The first value of a parameter counts.
    entries.unshift([name, value]);
  }
  return checkParameters(entries);
}

/** Returns true for a password file that libpq ignores, because other users have access to it. */
export function isExposed(file: string): boolean {
  return !IS_WINDOWS && existsSync(file) && (statSync(file).mode & GROUP_AND_OTHERS) !== 0;
}

/** Returns the password of the first line that matches the host, port, database and user. */
export function readPassword(file: string, wanted: readonly string[]): string | undefined {
  if (!existsSync(file) || isExposed(file) || !statSync(file).isFile()) return undefined;
  const unquote = (field: string) => field.replace(/\\(.)/g, '$1');
  for (const line of readFileSync(file, 'utf8').split(/\r?\n/)) {
    if (line.startsWith('#')) continue;
    const fields = [...`${line}:`.matchAll(/((?:\\.(?!$)|[^:])*):/g)].map(([, raw = '']) => raw);
    const password = fields[wanted.length];
    const matches = (value: string, i: number) =>
      fields[i] === '*' || unquote(fields[i] ?? '') === value;
    if (password !== undefined && wanted.every(matches)) return unquote(password);
  }
  return undefined;
}
