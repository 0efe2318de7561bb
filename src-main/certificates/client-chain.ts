/**
 * Verifies a client certificate by the usage rules of Go, and so of etcd. Unlike OpenSSL, Go accepts
 * anyExtendedKeyUsage and ignores the key usage of a leaf. Node reports only the last of OpenSSL's errors, so
 * INVALID_PURPOSE can hide an untrusted chain, and every other check must be repeated here.
 */
import { X509Certificate } from 'node:crypto';
import { AsnConvert } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

const MAX_CHAIN_LENGTH = 10;
const CLIENT_USAGES: readonly string[] = [x509.id_kp_clientAuth, x509.anyExtendedKeyUsage];
/** RSA and ECDSA with SHA-256, SHA-384 or SHA-512, and Ed25519. */
const SIGNATURES =
  /^(?:1\.2\.840\.113549\.1\.1\.1[123]|1\.2\.840\.10045\.4\.3\.[234]|1\.3\.101\.112)$/;
/** These are not evaluated here, so a chain that has them is rejected even if they are not critical. */
const CONSTRAINTS: readonly string[] = [x509.id_ce_nameConstraints, x509.id_ce_policyConstraints];

/** Returns whether `leaf`, through the certificates that were sent with it, is a valid client of a trusted CA. */
export function isValidClient(
  leaf: X509Certificate,
  trustedPem: readonly string[],
  now: Date,
): boolean {
  try {
    const chain = chainOf(
      leaf,
      trustedPem.map((pem) => new X509Certificate(pem)),
    );
    return (
      chain?.every((one, depth) => isUsable(one, depth, depth === chain.length - 1, now)) ?? false
    );
  } catch {
    // The client chooses the certificates, so they may be malformed.
    return false;
  }
}

/** Returns the signed path from the leaf to a trusted certificate, or null. */
function chainOf(
  leaf: X509Certificate,
  trusted: readonly X509Certificate[],
): X509Certificate[] | null {
  const sent: X509Certificate[] = [];
  for (
    let one = leaf.issuerCertificate;
    one && sent.length < MAX_CHAIN_LENGTH;
    one = one.issuerCertificate
  ) {
    sent.push(one);
  }
  const chain: X509Certificate[] = [];
  for (let next: X509Certificate | undefined = leaf; next && chain.length < MAX_CHAIN_LENGTH;) {
    const one: X509Certificate = next;
    chain.push(one);
    if (trusted.some(({ raw }) => raw.equals(one.raw))) return chain;
    next = [...trusted, ...sent].find(
      (issuer) => issuer.ca && one.checkIssued(issuer) && one.verify(issuer.publicKey),
    );
  }
  return null;
}

/** `depth` is 0 for the leaf. The signature of a trusted certificate does not matter. */
function isUsable(
  certificate: X509Certificate,
  depth: number,
  isTrusted: boolean,
  now: Date,
): boolean {
  const { tbsCertificate, signatureAlgorithm } = AsnConvert.parse(
    certificate.raw,
    x509.Certificate,
  );
  const { validity, extensions = [] } = tbsCertificate;
  if (!(validity.notBefore.getTime() <= now && now <= validity.notAfter.getTime())) return false;
  if (!isTrusted && !SIGNATURES.test(signatureAlgorithm.algorithm)) return false;
  return extensions.every(({ extnID, critical, extnValue }) => {
    if (extnID === x509.id_ce_extKeyUsage) {
      return AsnConvert.parse(extnValue, x509.ExtendedKeyUsage).some((usage) =>
        CLIENT_USAGES.includes(usage),
      );
    }
    if (extnID === x509.id_ce_basicConstraints) {
      const { pathLenConstraint = depth } = AsnConvert.parse(extnValue, x509.BasicConstraints);
      return depth - 1 <= pathLenConstraint;
    }
    if (extnID === x509.id_ce_subjectAltName && critical) {
      // Go rejects critical names unless it can parse one of them.
      const names = AsnConvert.parse(extnValue, x509.SubjectAlternativeName);
      return names.some(
        (name) =>
          name.dNSName ?? name.iPAddress ?? name.rfc822Name ?? name.uniformResourceIdentifier,
      );
    }
    if (extnID === x509.id_ce_keyUsage) return true;
    return !critical && !CONSTRAINTS.includes(extnID);
  });
}
