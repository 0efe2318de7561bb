/** The failures that certificates and TLS settings cause. */
import { join } from 'node:path';
import { Authority, hasOpenssl, type Pair } from '#remote/testing/certificates.ts';
import { type Failure, PEER_REPORT } from './failure.ts';
import type { Lab, Member } from './lab.ts';

const REJECTED = /rejected connection/;

export function usePeerCertificate(member: Member, { cert, key }: Pair, ca: string): void {
  Object.assign(member.flags, {
    'peer-cert-file': cert,
    'peer-key-file': key,
    'peer-trusted-ca-file': ca,
    'peer-client-cert-auth': 'true',
  });
}

/** Starts two members, of which the second has the given certificate. */
async function securePeers(
  lab: Lab,
  issue: (authority: Authority) => Promise<Pair>,
  flags: Record<string, string> = {},
  issueFirst = (authority: Authority) => authority.sign('peer', 'IP:127.0.0.1'),
): Promise<[sound: Member, faulty: Member]> {
  const authority = new Authority(lab.dir);
  const [sound, faulty] = await lab.prepare(2, 'https');
  usePeerCertificate(sound, await issueFirst(authority), authority.ca);
  usePeerCertificate(faulty, await issue(authority), authority.ca);
  Object.assign(sound.flags, flags);
  for (const member of [sound, faulty]) member.run();
  for (const member of [sound, faulty]) await member.logs(PEER_REPORT, 3);
  return [sound, faulty];
}

const expired = (authority: Authority) => authority.sign('peer', 'IP:127.0.0.1', -1);

export const TLS_FAILURES: Record<string, Failure> = {
  'a missing certificate file': {
    cause: 'certificate-file',
    isPossible: hasOpenssl,
    provoke: async (lab) => {
      const [member] = await lab.prepare(1, 'https');
      const [cert, key] = [join(lab.dir, 'peer.crt'), join(lab.dir, 'peer.key')];
      usePeerCertificate(member, { cert, key }, cert);
      return member.fail();
    },
  },
  'the key of another certificate': {
    cause: 'certificate-file',
    isPossible: hasOpenssl,
    provoke: async (lab) => {
      const authority = new Authority(lab.dir);
      const [member] = await lab.prepare(1, 'https');
      const { cert } = await authority.sign('peer', 'IP:127.0.0.1');
      const { key } = await authority.sign('peer', 'IP:127.0.0.1');
      usePeerCertificate(member, { cert, key }, authority.ca);
      return member.fail();
    },
  },
  "a peer's expired certificate": {
    cause: 'certificate-expired',
    isPossible: hasOpenssl,
    provoke: async (lab) => (await securePeers(lab, expired))[0],
  },
  'its own expired certificate': {
    cause: 'certificate-rejected',
    isPossible: hasOpenssl,
    provoke: async (lab) => (await securePeers(lab, expired))[1],
  },
  'a certificate from another CA': {
    cause: 'certificate-untrusted',
    isPossible: hasOpenssl,
    provoke: async (lab) => {
      const issue = () => new Authority(lab.dir, 'another').sign('foreign', 'IP:127.0.0.1');
      return (await securePeers(lab, issue))[0];
    },
  },
  'a certificate for another address': {
    cause: 'certificate-name',
    isPossible: hasOpenssl,
    provoke: async (lab) => (await securePeers(lab, (ca) => ca.sign('peer', 'IP:127.0.0.2')))[0],
  },
  'a certificate that is only for servers': {
    cause: 'certificate-usage',
    isPossible: hasOpenssl,
    provoke: async (lab) => {
      const issue = (ca: Authority) => ca.sign('peer', 'IP:127.0.0.1', 90, 'serverAuth');
      // Members can work together if only one of them can connect to the other.
      return (await securePeers(lab, issue, {}, issue))[0];
    },
  },
  'a common name that is not allowed': {
    cause: 'certificate-not-allowed',
    isPossible: hasOpenssl,
    provoke: async (lab) => {
      const issue = (ca: Authority) => ca.sign('stranger', 'IP:127.0.0.1');
      return (await securePeers(lab, issue, { 'peer-cert-allowed-cn': 'peer' }))[0];
    },
  },
  'a peer without TLS': {
    cause: 'tls-mismatch',
    isPossible: hasOpenssl,
    provoke: async (lab) => {
      const authority = new Authority(lab.dir);
      const [member, plain] = await lab.prepare(2, 'https');
      usePeerCertificate(member, await authority.sign('peer', 'IP:127.0.0.1'), authority.ca);
      for (const [name, value] of Object.entries(plain.flags)) {
        plain.flags[name] = value.replaceAll('https:', 'http:');
      }
      for (const each of [member, plain]) each.run();
      await member.logs(REJECTED, 3);
      return member.logs(PEER_REPORT);
    },
  },
};
