/** Starts clusters whose members have certificates with chosen dates, names and issuers. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '#base/testing/free-ports.ts';
import { type MadeCertificate, makeCertificate } from '#certificates/certificate.ts';
import type { Command } from '#remote/testing/server.ts';
import type { TestMember } from '../support/cluster.ts';
import { folder } from './incidents.ts';
import { Scene } from './scene.ts';

const DAY_MS = 24 * 3_600_000;

export interface CertificateSpec {
  /** Negative for one that has expired. Default: 300. */
  daysLeft?: number;
  /** The lifetime. Default: 365. */
  days?: number;
  /** Default: 127.0.0.1. */
  host?: string;
  /** An intermediate CA that signs the certificate, and is presented with it. */
  intermediate?: CertificateSpec;
}

export interface MemberSpec extends CertificateSpec {
  peer?: CertificateSpec;
}

const authorities = new WeakMap<TestMember, MadeCertificate>();

/** Gives each member a second client port with TLS, which it advertises. The peers use TLS if any has a `peer`. */
export async function withCertificates(
  specs: readonly MemberSpec[],
  options: { command?: Command } = {},
): Promise<Scene> {
  const authority = makeCertificate({ ...datesOf({}), commonName: 'root', isAuthority: true });
  const ca = join(folder(), 'ca.crt');
  writeFileSync(ca, authority.certPem);
  const urls = (await freePorts(specs.length)).map((port) => `https://127.0.0.1:${port}`);
  const hasPeerTls = specs.some(({ peer }) => peer !== undefined);
  const scene = await Scene.start({
    ...options,
    count: specs.length,
    advertise: (i) => urls[i] as string,
    ...(hasPeerTls && { advertisePeer: async (url: string) => url.replace('http:', 'https:') }),
    beforeStart({ members }) {
      for (const [i, member] of members.entries()) {
        authorities.set(member, authority);
        member.setFlag('listen-client-urls', `${member.clientUrl},${urls[i]}`);
        issue(member, 'server', specs[i]);
        if (!hasPeerTls) continue;
        member.setFlag('listen-peer-urls', member.peerUrl);
        member.setFlag('peer-trusted-ca-file', ca);
        issue(member, 'peer', specs[i]?.peer);
      }
    },
  });
  scene.endpoints = urls;
  scene.ca = ca;
  return scene;
}

/** Gives the peer ports certificates of a new CA, which has the name of the old one. Returns the CA in PEM. */
export function replacePeerAuthority(
  members: readonly TestMember[],
  spec: CertificateSpec,
): string {
  const authority = makeCertificate({ ...datesOf(spec), commonName: 'root', isAuthority: true });
  for (const member of members) {
    authorities.set(member, authority);
    issue(member, 'peer');
  }
  return authority.certPem;
}

/** Writes or replaces a member's certificate. etcd reads the files for each new connection. */
export function issue(
  member: TestMember,
  role: 'server' | 'peer',
  spec: CertificateSpec = {},
): void {
  const root = authorities.get(member) as MadeCertificate;
  const intermediate =
    spec.intermediate &&
    makeCertificate({
      ...datesOf(spec.intermediate),
      commonName: 'intermediate',
      isAuthority: true,
      issuer: root,
    });
  const { certPem, keyPem } = makeCertificate({
    ...datesOf(spec),
    commonName: `${member.name} ${role}`,
    hosts: [spec.host ?? '127.0.0.1'],
    issuer: intermediate ?? root,
  });
  const files = { cert: certPem + (intermediate?.certPem ?? ''), key: keyPem };
  for (const [kind, pem] of Object.entries(files)) {
    const path = join(member.dir, `${role}.${kind}`);
    writeFileSync(path, pem);
    member.setFlag(`${role === 'peer' ? 'peer-' : ''}${kind}-file`, path);
  }
}

function datesOf({ daysLeft = 300, days = 365 }: CertificateSpec): { from: Date; days: number } {
  return { from: new Date(Date.now() - (days - daysLeft) * DAY_MS), days };
}
