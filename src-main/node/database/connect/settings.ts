/* Completes a connection string as libpq does: from the service file, then the environment, then the defaults. */
import { isIP } from 'node:net';
import { userInfo } from 'node:os';
import type { SecureVersion } from 'node:tls';
import { parseConnectionString } from '../../../base/postgres/connection-string.ts';
import {
  type ConnectionParameters,
  ConnectionStringError,
  TLS_VERSIONS,
  withEnvironment,
} from '../../../base/postgres/parameters.ts';
import { connectionStringMessage as message } from '../../../messages/connection-string.ts';
import { readService, userFile } from './files.ts';

const DEFAULT_PORT = 5432;

export interface Host {
  /** A host name, an IP address, a socket's folder, or empty for the default. */
  name: string;
  /** The IP address to use without looking up the name, or empty. */
  address: string;
  port: number;
}

type Defaulted = 'user' | 'dbname' | 'passfile' | 'sslmode' | 'application_name';

export interface ConnectionSettings
  extends Omit<ConnectionParameters, Defaulted>,
    Record<Defaulted, string> {
  hosts: readonly Host[];
  tlsVersions: { minVersion: SecureVersion; maxVersion: SecureVersion };
  env: NodeJS.ProcessEnv;
}

/** Throws ConnectionStringError. */
export function resolveSettings(
  text: string,
  applicationName: string,
  env: NodeJS.ProcessEnv = process.env,
): ConnectionSettings {
  const { parameters: given } = parseConnectionString(text);
  const service = given.service ?? env.PGSERVICE;
  const all = withEnvironment({ ...(service && readService(service, env)), ...given }, env);
  const user = all.user || userInfo().username;
  return {
    ...all,
    user,
    dbname: all.dbname || user,
    passfile: all.passfile || userFile(env, '.pgpass'),
    sslmode: sslModeOf(all),
    application_name: all.application_name || all.fallback_application_name || applicationName,
    hosts: hostsOf(all),
    tlsVersions: tlsVersionsOf(all),
    env,
  };
}

/** Returns a warning for the spellings with which released versions verified the server completely, but libpq does not. */
export function weakTlsWarning(
  text: string,
  env: NodeJS.ProcessEnv = process.env,
): string | undefined {
  const { sslmode } = resolveSettings(text, '', env);
  if (sslmode === 'verify-full' || sslmode === 'disable') return undefined;
  const { parameters: given } = parseConnectionString(text);
  const wasVerified =
    given.sslmode === undefined
      ? Boolean(given.sslrootcert || given.sslcert) || env.PGSSLMODE === sslmode
      : /[?&]ssl=(?:true|1)(?:&|$)/.test(text) && !/[?&]sslmode=/.test(text);
  if (!wasVerified) return undefined;
  return (
    `the database connection uses sslmode=${sslmode}, which does not fully verify the server; ` +
    `add sslmode=verify-full to the connection string, or sslmode=${sslmode} to accept that`
  );
}

function sslModeOf({ sslmode, sslrootcert, sslnegotiation }: ConnectionParameters): string {
  const mode = sslmode ?? (sslrootcert === 'system' ? 'verify-full' : 'prefer');
  const tooWeakFor = (name: string) =>
    new ConnectionStringError(message('weakMode', { name, mode }), message('weakModeHint'));
  // Anybody can get a certificate from a public authority, so only the host name proves anything.
  if (sslrootcert === 'system' && mode !== 'verify-full') throw tooWeakFor('sslrootcert=system');
  if (sslnegotiation === 'direct' && ['disable', 'allow', 'prefer'].includes(mode))
    throw tooWeakFor('sslnegotiation=direct');
  return mode;
}

function hostsOf({ host, hostaddr, port }: ConnectionParameters): Host[] {
  const [names = [], addresses = [], ports = []] = [host, hostaddr, port].map((list) =>
    list ? list.split(',') : [],
  );
  const hosts = names.length || addresses.length || 1;
  const mismatch = (name: string, { length: count }: string[]) =>
    new ConnectionStringError(message('counts', { name, count, hosts }));
  if (addresses.length > 0 && addresses.length !== hosts) throw mismatch('hostaddr', addresses);
  if (ports.length > 1 && ports.length !== hosts) throw mismatch('port', ports);
  if (addresses.some((address) => address !== '' && isIP(address) === 0))
    throw new ConnectionStringError(message('address'));
  return Array.from({ length: hosts }, (_, i) => ({
    name: names[i] ?? '',
    address: addresses[i] ?? '',
    port: Number(ports[ports.length > 1 ? i : 0] || DEFAULT_PORT),
  }));
}

function tlsVersionsOf(parameters: ConnectionParameters): ConnectionSettings['tlsVersions'] {
  const find = (text = '') => TLS_VERSIONS.find((one) => one.toLowerCase() === text.toLowerCase());
  const minVersion = find(parameters.ssl_min_protocol_version) ?? 'TLSv1.2';
  const maxVersion = find(parameters.ssl_max_protocol_version) ?? 'TLSv1.3';
  if (minVersion > maxVersion) throw new ConnectionStringError(message('versions'));
  return { minVersion, maxVersion };
}
