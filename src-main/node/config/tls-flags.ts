import { opensslCiphers } from '../tls/ciphers.ts';
import type { TlsVersion } from '../tls/options.ts';
import { ConfigError } from './errors.ts';
import { type Flag, flag, onOff, optional } from './flag.ts';
import { list, orDefault } from './values.ts';

/** Node.js rejects dates after the year 9999. */
const MAX_YEARS = 1_000;

/** As in etcd, an empty value counts as unset. */
const file = (help: string) => optional('<file>', (path) => path || undefined, help);
const names = (value: string) => list(value).filter((name) => name !== '');

/** The certificate flags. TLS itself is enabled by `https` in a listen URL. */
export const TLS_FLAGS = {
  'cert-file': file(
    'server certificate for client connections (PEM), optionally followed by its chain',
  ),
  'key-file': file('private key for --cert-file (PEM, without a passphrase)'),
  'trusted-ca-file': file('require client certificates signed by one of these CAs'),
  'client-cert-auth': onOff(
    false,
    'require a client certificate; its common name is the user unless the client sends a token',
  ),
  'client-crl-file': file('revocation list for client certificates (PEM or DER)'),
  'client-cert-allowed-cn': optional(
    '<list>',
    names,
    'allowed common names of client certificates (etcd has this only in its configuration file)',
  ),
  'client-cert-allowed-hostname': optional(
    '<list>',
    names,
    'a client certificate must be valid for one of these host names or addresses',
  ),
  'auto-tls': onOff(false, 'generate a self-signed certificate if --cert-file is not set'),
  'peer-cert-file': file('certificate for peer connections'),
  'peer-key-file': file('private key for --peer-cert-file'),
  'peer-client-cert-file': file(
    'certificate for outgoing peer connections (default: --peer-cert-file)',
  ),
  'peer-client-key-file': file('private key for --peer-client-cert-file'),
  'peer-trusted-ca-file': file('require peer certificates signed by one of these CAs'),
  'peer-client-cert-auth': onOff(false, 'require a certificate from peers'),
  'peer-crl-file': file('revocation list for peer certificates'),
  'peer-cert-allowed-cn': optional('<list>', names, 'allowed common names of peer certificates'),
  'peer-cert-allowed-hostname': optional(
    '<list>',
    names,
    'a peer certificate must be valid for one of these host names or addresses',
  ),
  'peer-auto-tls': onOff(
    false,
    'generate a self-signed certificate if --peer-cert-file is not set',
  ),
  'experimental-peer-skip-client-san-verification': onOff(
    false,
    "do not check a peer's address against the SANs of its certificate",
  ),
  'self-signed-cert-validity': flag(
    '<years>',
    orDefault(1, MAX_YEARS),
    '1',
    'validity period of generated certificates',
  ),
  'cipher-suites': optional(
    '<list>',
    ciphers,
    'allowed TLS 1.2 cipher suites, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256',
  ),
  'tls-min-version': version('TLS1.2'),
  'tls-max-version': version('TLS1.3'),
};

const VERSIONS: Readonly<Record<string, TlsVersion>> = { 'TLS1.2': 'TLSv1.2', 'TLS1.3': 'TLSv1.3' };

function version(fallback: string): Flag<TlsVersion> {
  const parse = (value: string): TlsVersion => {
    const found = VERSIONS[value || fallback];
    if (found === undefined) throw new ConfigError('it must be one of TLS1.2, TLS1.3');
    return found;
  };
  return flag('<version>', parse, fallback, 'TLS1.2 or TLS1.3');
}

function ciphers(value: string): string | undefined {
  if (value === '') return undefined;
  const { known, unknown } = opensslCiphers(names(value));
  if (unknown.length === 0) return known.join(':');
  throw new ConfigError(`${unknown.join(', ')} is not supported`);
}
