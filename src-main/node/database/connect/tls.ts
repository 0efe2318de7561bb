/* TLS to PostgreSQL, with libpq's rules for certificates. The files are read for each connection, so they can be renewed. */
import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import tls from 'node:tls';
import { errorMessage } from '#base/errors.ts';
import { systemBundle } from '#base/system-bundle.ts';
import { databaseMessage } from '#messages/database.ts';
import { Misconfigured } from '../errors.ts';
import { TLS_FILES, userFile } from './files.ts';
import type { ConnectionSettings } from './settings.ts';

/** Throws Misconfigured if a named file is missing. libpq would connect without the check that the file is for. */
export function requireTlsFiles(settings: ConnectionSettings): void {
  for (const name of TLS_FILES) {
    const file = settings[name];
    if (!file || (name === 'sslrootcert' && file === 'system') || existsSync(file)) continue;
    throw new Misconfigured(
      databaseMessage('noTlsFile', { name, file }),
      databaseMessage('correctPath'),
    );
  }
}

/** Returns the options for a connection to the host with this name. Throws Misconfigured. */
export function tlsOptions(settings: ConnectionSettings, host: string): tls.ConnectionOptions {
  const { sslmode } = settings;
  try {
    const trust = trustOf(settings);
    return {
      secureContext: tls.createSecureContext({
        ...settings.tlsVersions,
        ...trust,
        ...clientCertificateOf(settings),
      }),
      rejectUnauthorized: trust !== undefined,
      checkServerIdentity: (_, { raw }) =>
        sslmode === 'verify-full' ? checkName(new X509Certificate(raw), host) : undefined,
      ALPNProtocols: ['postgresql'],
    };
  } catch (error) {
    if (error instanceof Misconfigured) throw error;
    throw new Misconfigured(errorMessage(error), databaseMessage('correctTlsFiles'));
  }
}

/** Returns undefined if the server is not verified. As in libpq, `require` also uses an existing root certificate. */
function trustOf(settings: ConnectionSettings): tls.SecureContextOptions | undefined {
  const { sslmode, sslrootcert, sslcrl, sslcrldir, env } = settings;
  if (sslrootcert === 'system') return systemTrust(env);
  // The default file may be meant for another server. libpq then uses plain text, which is worse than unverified TLS.
  if (sslmode === 'prefer' && !sslrootcert) return undefined;
  const file = sslrootcert || userFile(env, '.postgresql/root.crt');
  if (sslrootcert || existsSync(file)) {
    const list = sslcrl || (sslcrldir ? '' : userFile(env, '.postgresql/root.crl'));
    const lists = readExisting([list, ...revocationLists(sslcrldir)]);
    // Node.js reads only the first revocation list of each string.
    const crl = lists.flatMap((text) => text.match(/-+BEGIN X509 CRL.+?END X509 CRL-+/gs) ?? []);
    return { ca: readFileSync(file), crl };
  }
  if (!sslmode.startsWith('verify')) return undefined;
  // libpq fails here, but saved URLs rely on the authorities of Node.js.
  if (sslmode === 'verify-full') return {};
  throw new Misconfigured(databaseMessage('noRootCert', { file }), databaseMessage('addRootCert'));
}

/** If the system has no authorities, those of Node.js apply. */
function systemTrust(env: NodeJS.ProcessEnv): tls.SecureContextOptions {
  const ca = [...tls.getCACertificates('system'), ...readExisting([systemBundle(env) ?? ''])];
  return ca.length > 0 || env.SSL_CERT_FILE ? { ca } : {};
}

function clientCertificateOf(settings: ConnectionSettings): tls.SecureContextOptions {
  const { sslcert, sslkey, sslpassword, sslcertmode, env } = settings;
  const file = sslcert || userFile(env, '.postgresql/postgresql.crt');
  if (sslcertmode === 'disable' || !existsSync(file)) return {};
  const key = readFileSync(sslkey || userFile(env, '.postgresql/postgresql.key'));
  return { cert: readFileSync(file), key, passphrase: sslpassword ?? '' };
}

/** Unlike Node.js, libpq also finds an IP address among the DNS names, and in the common name if no address is listed. */
function checkName(certificate: X509Certificate, host: string): Error | undefined {
  const isAddress = isIP(host) !== 0;
  if (isAddress && certificate.checkIP(host) !== undefined) return undefined;
  const listsAddress = certificate.subjectAltName?.includes('IP Address:');
  const subject = isAddress ? (listsAddress ? 'never' : 'always') : 'default';
  if (certificate.checkHost(host, { subject, partialWildcards: false })) return undefined;
  return new Misconfigured(
    databaseMessage('wrongCertificateName', { host }),
    databaseMessage('useCertificateName'),
  );
}

/** Lists the revocation lists of a folder that was prepared with `openssl rehash`. */
function revocationLists(folder: string | undefined): string[] {
  if (!folder || !existsSync(folder)) return [];
  return readdirSync(folder).flatMap((name) => (/\.r\d+$/.test(name) ? join(folder, name) : []));
}

function readExisting(files: readonly string[]): string[] {
  return files.filter(existsSync).map((file) => readFileSync(file, 'utf8'));
}
