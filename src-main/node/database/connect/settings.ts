/* Completes a connection string as libpq does: from the service file, then the environment, then the defaults. */
import { isIP } from 'node:net';
import { userInfo } from 'node:os';
import type { SecureVersion } from 'node:tls';
import { connectionStringMessage as message } from '#messages/connection-string.ts';
import { parseConnectionString } from '#postgres/connection-string.ts';
import {
  type ConnectionParameters,
  ConnectionStringError,
  TLS_VERSIONS,
  withEnvironment,
} from '#postgres/parameters.ts';
import { pathInUrl, readService, TLS_FILES, userFile } from './files.ts';
import { sslModeOf } from './ssl-mode.ts';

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
  const { parameters, query } = parseConnectionString(text);
  const service = parameters.service ?? env.PGSERVICE;
  const given = { ...(service && readService(service, env)), ...parameters };
  const all = withEnvironment(given, env);
  for (const name of TLS_FILES) {
    if (query?.[name]) all[name] = pathInUrl(query[name]);
  }
  const user = all.user || userInfo().username;
  return {
    ...all,
    user,
    dbname: all.dbname || user,
    passfile: all.passfile || userFile(env, '.pgpass'),
    sslmode: sslModeOf({ query, given, all, env }),
    application_name: all.application_name || all.fallback_application_name || applicationName,
    hosts: hostsOf(all),
    tlsVersions: tlsVersionsOf(all),
    env,
  };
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
