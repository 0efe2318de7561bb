/** Builds every client TLS context, so that etcd, the Kubernetes API server and proxies are trusted by the same rules. */
import { readFileSync } from 'node:fs';
import tls, { type SecureContext, type SecureContextOptions } from 'node:tls';
import { systemBundle } from '#base/system-bundle.ts';
import { pemBlocks } from './pem.ts';

/** The algorithms that Go servers sign with. The defaults of Electron's BoringSSL lack Ed25519 and P-521. */
const SIGNATURE_ALGORITHMS = [
  ...['ecdsa_secp256r1_sha256', 'ecdsa_secp384r1_sha384', 'ecdsa_secp521r1_sha512', 'ed25519'],
  ...['rsa_pss_rsae_sha256', 'rsa_pss_rsae_sha384', 'rsa_pss_rsae_sha512'],
  ...['rsa_pkcs1_sha256', 'rsa_pkcs1_sha384', 'rsa_pkcs1_sha512'],
].join(':');

/** Without `ca`, the context trusts the public CAs and those of the system. */
export function clientTlsContext(
  options: Pick<SecureContextOptions, 'ca' | 'cert' | 'key' | 'pfx'> = {},
): SecureContext {
  const secure = tls.createSecureContext({
    ...options,
    sigalgs: SIGNATURE_ALGORITHMS,
    // As in Go, an intermediate CA or the server's own certificate can be trusted without its root.
    allowPartialTrustChain: true,
  });
  // Passing these as `ca` would replace Node's built-in CAs, and parsing those again is slow.
  if (options.ca === undefined) {
    for (const pem of systemAuthorities(process.env)) secure.context.addCACert(pem);
  }
  return secure;
}

/** Returns the CAs that Node lacks. They include NODE_EXTRA_CA_CERTS, which the packaged app restores only after its start. */
function systemAuthorities(env: NodeJS.ProcessEnv): string[] {
  const files = [systemBundle(env), env.NODE_EXTRA_CA_CERTS];
  const all = [...tls.getCACertificates('system'), ...files.flatMap(certificatesIn)];
  const unwrapped = (pem: string) => pem.replace(/\s+/g, '');
  const missing = new Map(all.map((pem) => [unwrapped(pem), pem]));
  for (const pem of tls.rootCertificates) missing.delete(unwrapped(pem));
  return [...missing.values()];
}

function certificatesIn(path: string | undefined): string[] {
  try {
    const blocks = path ? pemBlocks(readFileSync(path)) : [];
    return blocks.filter(({ label }) => label === 'CERTIFICATE').map(({ text }) => text);
  } catch {
    // Other programs also skip a file that is missing or unreadable.
    return [];
  }
}
