/** Gives test members a second client port with mutual TLS, on which etcd runs another HTTP/2 server. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { makeCertificate } from '#certificates/certificate.ts';
import type { TestMember } from './member.ts';

const DAYS = 365;

/** A client's certificates, as a command and as a saved connection take them. */
export interface TlsClient {
  flags: string[];
  settings: Record<'ca' | 'cert' | 'key', { kind: 'file'; path: string }>;
}

export class MutualTls {
  readonly #dir: string;
  readonly #ca: string;
  readonly #issuer = makeCertificate({ commonName: 'test CA', days: DAYS, isAuthority: true });

  /** Keeps its files in `dir`. */
  constructor(dir: string) {
    this.#dir = dir;
    this.#ca = join(dir, 'ca.crt');
    writeFileSync(this.#ca, this.#issuer.certPem);
  }

  /** Returns the new URL, which the member advertises. Call it before the member starts. */
  async addListener(member: TestMember): Promise<string> {
    const url = `https://127.0.0.1:${await freeBasePort(1)}`;
    member.setFlag('listen-client-urls', `${member.clientUrl},${url}`);
    member.setFlag('advertise-client-urls', url);
    this.#setFlags(member, '');
    return url;
  }

  /** The member must advertise an https peer URL. */
  securePeerPort(member: TestMember): void {
    member.setFlag('listen-peer-urls', toHttps(String(member.flag('listen-peer-urls'))));
    this.#setFlags(member, 'peer-');
  }

  client(name: string): TlsClient {
    const { cert, key } = this.#issue(name);
    const file = (path: string) => ({ kind: 'file', path }) as const;
    return {
      flags: ['--cacert', this.#ca, '--cert', cert, '--key', key],
      settings: { ca: file(this.#ca), cert: file(cert), key: file(key) },
    };
  }

  #setFlags(member: TestMember, prefix: '' | 'peer-'): void {
    const { cert, key } = this.#issue(prefix + member.name);
    member.setFlag(`${prefix}cert-file`, cert);
    member.setFlag(`${prefix}key-file`, key);
    member.setFlag(`${prefix}trusted-ca-file`, this.#ca);
    member.setFlag(`${prefix}client-cert-auth`, true);
  }

  #issue(commonName: string): { cert: string; key: string } {
    const hosts = ['127.0.0.1', 'localhost'];
    const made = makeCertificate({ commonName, hosts, days: DAYS, issuer: this.#issuer });
    const [cert, key] = [
      join(this.#dir, `${commonName}.crt`),
      join(this.#dir, `${commonName}.key`),
    ];
    writeFileSync(cert, made.certPem);
    writeFileSync(key, made.keyPem);
    return { cert, key };
  }
}

export function toHttps(url: string): string {
  return url.replace('http:', 'https:');
}
