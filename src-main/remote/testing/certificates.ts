/** Creates test certificates with openssl. etcd and the app read the same files. */
import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findProgram, has } from '#test/support/programs/find.ts';

export const OPENSSL: string = findProgram('openssl') ?? 'openssl';
export const hasOpenssl: boolean = has('openssl');

const DAY_MS = 24 * 3_600_000;

export interface Pair {
  cert: string;
  key: string;
}

/** A certificate authority in a folder. */
export class Authority {
  readonly ca: string;
  readonly #dir: string;
  readonly #key: string;
  #serial = 0;

  constructor(dir: string, name = 'ca', above?: Authority) {
    this.#dir = dir;
    this.ca = join(dir, `${name}.crt`);
    this.#key = join(dir, `${name}.key`);
    const signedBy = above === undefined ? [] : ['-CA', above.ca, '-CAkey', above.#key];
    openssl('req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', [
      ...['-keyout', this.#key, '-out', this.ca, '-days', '90', '-subj', `/CN=${name} of a test`],
      ...signedBy,
    ]);
  }

  /** `names` is a subjectAltName, such as `IP:127.0.0.1`. A negative `days` gives an expired certificate. */
  async sign(
    commonName: string,
    names: string,
    days = 90,
    usages = 'serverAuth,clientAuth',
  ): Promise<Pair> {
    const base = join(this.#dir, `${commonName}-${++this.#serial}`);
    const [cert, key, request] = [`${base}.crt`, `${base}.key`, `${base}.csr`];
    await writeFile(`${base}.index`, '');
    await writeFile(`${base}.cnf`, signingConfig(base, names, usages));
    openssl('req', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', [
      ...['-keyout', key, '-out', request, '-subj', `/CN=${commonName}`],
    ]);
    // Unlike `x509`, `ca` accepts dates in the past in every version of OpenSSL.
    const dates = ['-startdate', dateIn(days < 0 ? days - 1 : 0), '-enddate', dateIn(days)];
    openssl('ca', '-batch', '-notext', '-preserveDN', '-create_serial', '-config', `${base}.cnf`, [
      ...['-cert', this.ca, '-keyfile', this.#key, '-outdir', this.#dir],
      ...['-in', request, '-out', cert, ...dates],
    ]);
    return { cert, key };
  }
}

/** Returns a configuration for `openssl ca`, whose files start with `base`. */
function signingConfig(base: string, names: string, usages: string): string {
  const path = base.replaceAll('\\', '/');
  return `
[ca]
default_ca = signing
[signing]
database = "${path}.index"
serial = "${path}.serial"
default_md = sha256
policy = subject
x509_extensions = extensions
[subject]
commonName = supplied
[extensions]
subjectAltName = ${names}
extendedKeyUsage = ${usages}
`;
}

/** Returns the time this many days from now, as YYYYMMDDHHMMSSZ. */
function dateIn(days: number): string {
  return new Date(Date.now() + days * DAY_MS).toISOString().replace(/[-:T]|\.\d+/g, '');
}

export function openssl(...args: (string | string[])[]): void {
  execFileSync(OPENSSL, args.flat(), { stdio: ['ignore', 'ignore', 'pipe'] });
}
