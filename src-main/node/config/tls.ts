import { join } from 'node:path';
import {
  certifiedName,
  type NamedFile,
  type PeerTlsOptions,
  requiresCertificates,
  type TlsOptions,
} from '../tls/options.ts';
import { ConfigError } from './errors.ts';
import type { FlagName, Settings } from './flags.ts';
import { isSecure, parseUrl } from './values.ts';

type FileFlag = {
  [Name in FlagName]: Settings[Name] extends string | undefined ? Name : never;
}[FlagName];

export function clientTls(settings: Settings, dataDir: string): TlsOptions {
  const flags = ['listen-client-urls', 'listen-client-http-urls', 'listen-metrics-urls'] as const;
  const urls = flags.flatMap((flag) => settings[flag]);
  const own = pair(settings, 'cert-file', 'key-file');
  const selfSigned = settings['auto-tls'] && own.cert === undefined;
  for (const flag of flags) {
    checkServed(flag, settings[flag], selfSigned || own.cert !== undefined, 'auto-tls');
  }
  return {
    ...common(settings),
    ...(selfSigned ? selfSignedFiles(join(dataDir, 'fixtures', 'client'), urls, settings) : own),
    trustedCa: fileOf(settings, 'trusted-ca-file'),
    revoked: fileOf(settings, 'client-crl-file'),
    clientCertAuth: settings['client-cert-auth'],
    allowedCommonNames: settings['client-cert-allowed-cn'] ?? [],
    allowedHostnames: settings['client-cert-allowed-hostname'] ?? [],
  };
}

export function peerTls(settings: Settings, dataDir: string): PeerTlsOptions {
  const urls = settings['listen-peer-urls'];
  const own = pair(settings, 'peer-cert-file', 'peer-key-file');
  const client = pair(settings, 'peer-client-cert-file', 'peer-client-key-file');
  const selfSigned = settings['peer-auto-tls'] && own.cert === undefined;
  checkServed('listen-peer-urls', urls, selfSigned || own.cert !== undefined, 'peer-auto-tls');
  const options: PeerTlsOptions = {
    ...common(settings),
    ...(selfSigned ? selfSignedFiles(join(dataDir, 'fixtures', 'peer'), urls, settings) : own),
    ownCert: client.cert,
    ownKey: client.key,
    trustedCa: fileOf(settings, 'peer-trusted-ca-file'),
    revoked: fileOf(settings, 'peer-crl-file'),
    clientCertAuth: settings['peer-client-cert-auth'],
    allowedCommonNames: settings['peer-cert-allowed-cn'] ?? [],
    allowedHostnames: settings['peer-cert-allowed-hostname'] ?? [],
    checksAddresses: !settings['experimental-peer-skip-client-san-verification'],
  };
  if (selfSigned && (requiresCertificates(options) || restrictsNames(options))) {
    throw new ConfigError(
      '--peer-auto-tls generates self-signed certificates, which peers cannot verify',
      'Set --peer-cert-file and --peer-key-file, or remove the flags that verify peer certificates.',
    );
  }
  if (options.allowedCommonNames.length > 0 && options.allowedHostnames.length > 0) {
    throw new ConfigError(
      '--peer-cert-allowed-cn and --peer-cert-allowed-hostname are mutually exclusive',
    );
  }
  return options;
}

function restrictsNames({ allowedCommonNames, allowedHostnames }: TlsOptions): boolean {
  return allowedCommonNames.length > 0 || allowedHostnames.length > 0;
}

function common(settings: Settings) {
  const minVersion = settings['tls-min-version'];
  const maxVersion = settings['tls-max-version'];
  const ciphers = settings['cipher-suites'];
  if (minVersion > maxVersion)
    throw new ConfigError('--tls-min-version is higher than --tls-max-version');
  if (minVersion === 'TLSv1.3' && ciphers !== undefined) {
    throw new ConfigError(
      '--cipher-suites applies to TLS 1.2, which --tls-min-version TLS1.3 excludes',
    );
  }
  return { minVersion, maxVersion, ciphers };
}

function fileOf(settings: Settings, name: FileFlag): NamedFile | undefined {
  const path = settings[name];
  return path === undefined ? undefined : { flag: `--${name}`, path };
}

/** Returns a certificate and its key. Throws ConfigError if only one of them is set. */
function pair(settings: Settings, certFlag: FileFlag, keyFlag: FileFlag) {
  const [cert, key] = [fileOf(settings, certFlag), fileOf(settings, keyFlag)];
  if ((cert === undefined) !== (key === undefined)) {
    throw new ConfigError(`--${certFlag} and --${keyFlag} must be set together`);
  }
  return { cert, key };
}

function selfSignedFiles(folder: string, urls: readonly string[], settings: Settings) {
  const file = (name: string): NamedFile => ({ flag: '--data-dir', path: join(folder, name) });
  return {
    cert: file('cert.pem'),
    key: file('key.pem'),
    selfSigned: {
      hosts: [...new Set(urls.map((url) => certifiedName(parseUrl(url))))],
      years: settings['self-signed-cert-validity'],
    },
  };
}

function checkServed(
  flag: FlagName,
  urls: readonly string[],
  hasCertificate: boolean,
  auto: FlagName,
): void {
  const url = urls.find((one) => isSecure(one));
  if (url === undefined || hasCertificate) return;
  const [cert, key] = flag === 'listen-peer-urls' ? ['peer-cert', 'peer-key'] : ['cert', 'key'];
  throw new ConfigError(
    `--${flag} includes ${url}, but no certificate is configured`,
    `Set --${cert}-file and --${key}-file, or use --${auto} to generate one.`,
  );
}
