/* Chooses the `sslmode` of a connection: libpq's, unless the string asks for TLS in a way that libpq does not enforce. */

import { connectionStringMessage as message } from '#messages/connection-string.ts';
import type { ConnectionString } from '#postgres/connection-string.ts';
import {
  type ConnectionParameters,
  ConnectionStringError,
  SSL_MODES,
} from '#postgres/parameters.ts';

interface Sources {
  query: ConnectionString['query'];
  /** The parameters of the string and of its service. */
  given: ConnectionParameters;
  /** `given`, completed from the environment. */
  all: ConnectionParameters;
  env: NodeJS.ProcessEnv;
}

/** Throws ConnectionStringError. */
export function sslModeOf({ query, given, all, env }: Sources): string {
  const { sslrootcert, sslnegotiation } = all;
  const libpqMode = all.sslmode ?? (sslrootcert === 'system' ? 'verify-full' : 'prefer');
  const candidates = [
    libpqMode,
    query && driverMode(query, env),
    impliesTls(given, query) ? 'require' : undefined,
  ];
  const mode = SSL_MODES.findLast((one) => candidates.includes(one)) ?? libpqMode;
  const tooWeakFor = (name: string) =>
    new ConnectionStringError(
      message('weakMode', { name, mode: libpqMode }),
      message('weakModeHint'),
    );
  // Anybody can get a certificate from a public authority, so only the host name proves anything.
  if (sslrootcert === 'system' && mode !== 'verify-full') throw tooWeakFor('sslrootcert=system');
  if (sslnegotiation === 'direct' && ['disable', 'allow', 'prefer'].includes(mode))
    throw tooWeakFor('sslnegotiation=direct');
  return mode;
}

function impliesTls(given: ConnectionParameters, query: Sources['query']): boolean {
  const mode = query?.sslmode ?? given.sslmode;
  if (mode === 'disable' || mode === 'allow') return false;
  // In `given`, a later `sslmode=prefer` has replaced these aliases.
  if ((query?.ssl && query.ssl !== '0') || query?.requiressl === '1') return true;
  return Object.entries(given).some(([name, value]) => /^ssl(?!mode)/.test(name) && value !== '');
}

/**
 * Returns the mode that a URL has for the driver `pg`, which parsed URLs in version 0.2.0. An upgrade must not weaken it.
 * The driver lets `sslmode` override `ssl` in any order, and verifies the server if TLS is requested without `sslmode`.
 */
function driverMode(query: Readonly<Record<string, string>>, env: NodeJS.ProcessEnv): string {
  const { sslmode, ssl, sslrootcert, sslcert, sslkey, sslnegotiation } = query;
  if (sslmode && SSL_MODES.includes(sslmode)) return sslmode;
  if (sslrootcert || sslcert || sslkey) return 'verify-full';
  const alias = sslmode || ssl;
  if (alias === '0') return 'disable';
  if (alias === 'no-verify') return 'require';
  if (alias || sslnegotiation === 'direct') return 'verify-full';
  if (env.PGSSLMODE === 'no-verify') return 'require';
  const isRequested = ['prefer', 'require', 'verify-ca', 'verify-full'].includes(
    env.PGSSLMODE ?? '',
  );
  return isRequested ? 'verify-full' : 'disable';
}
