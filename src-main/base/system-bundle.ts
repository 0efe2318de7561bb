import { existsSync } from 'node:fs';

/** The CA bundles of Debian, Fedora, openSUSE and Alpine. */
const LINUX_BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/**
 * Returns the file of trusted CAs that Go and OpenSSL read besides SSL_CERT_DIR. Node's list of the system's CAs does not
 * replace it: that lacks Debian's if SSL_CERT_DIR is set, has SSL_CERT_FILE only on Linux, and is read only once.
 */
export function systemBundle(env: NodeJS.ProcessEnv): string | undefined {
  if (env.SSL_CERT_FILE) return env.SSL_CERT_FILE;
  return process.platform === 'linux' ? LINUX_BUNDLES.find((path) => existsSync(path)) : undefined;
}
