import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { makeCertificate } from '#certificates/certificate.ts';
import { CredentialFiles } from './credentials.ts';
import type { TlsOptions } from './options.ts';

const dir = mkdtempSync(join(tmpdir(), 'raftdeck-credentials-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));
const own = makeCertificate({ days: 1 });

const named = (flag: string, name: string) => ({ flag: `--${flag}`, path: join(dir, name) });

function file(flag: string, name: string, content: string) {
  writeFileSync(join(dir, name), content);
  return named(flag, name);
}

const cert = file('cert-file', 'cert.pem', own.certPem);
const key = file('key-file', 'key.pem', own.keyPem);

async function read(more: Partial<TlsOptions>) {
  const options: TlsOptions = {
    cert,
    key,
    clientCertAuth: false,
    allowedCommonNames: [],
    allowedHostnames: [],
    minVersion: 'TLSv1.2',
    maxVersion: 'TLSv1.3',
    ciphers: undefined,
    ...more,
  };
  const files = new CredentialFiles(options, silentLogger);
  await files.check();
  return files.current();
}

test('errors name the flag and the file', async () => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const closed = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' } as const;
  const passphrase = file('key-file', 'closed.pem', privateKey.export(closed).toString());
  const nonsense = (flag: string) => file(flag, 'nonsense', 'nonsense');
  const cases: [Partial<TlsOptions>, string][] = [
    [{ cert: named('cert-file', 'none') }, `--cert-file ${dir}/none: there is no such file`],
    [{ cert: nonsense('cert-file') }, `--cert-file ${dir}/nonsense: it contains no certificate`],
    [{ key: named('key-file', 'none') }, `--key-file ${dir}/none: there is no such file`],
    [{ key: nonsense('key-file') }, `--key-file ${dir}/nonsense: it contains no private key`],
    [{ key: passphrase }, `--key-file ${dir}/closed.pem: it has a passphrase`],
    [
      { key: file('key-file', 'other.pem', makeCertificate({ days: 1 }).keyPem) },
      `--key-file ${dir}/other.pem: it is not the key of the certificate in ${dir}/cert.pem`,
    ],
    [
      { trustedCa: nonsense('trusted-ca-file') },
      `--trusted-ca-file ${dir}/nonsense: it contains no`,
    ],
    [{ revoked: nonsense('client-crl-file') }, `--client-crl-file ${dir}/nonsense: it contains no`],
  ];
  for (const [options, message] of cases) {
    await expect(read(options)).rejects.toThrow(
      expect.objectContaining({ code: 'TlsFile', message: expect.stringContaining(message) }),
    );
  }
});

test('generates a self-signed certificate once, for the given hosts and years', async () => {
  const made = { cert: named('data-dir', 'new/cert.pem'), key: named('data-dir', 'new/key.pem') };
  const selfSigned = { hosts: ['::1', '127.0.0.1', 'localhost'], years: 40 };
  const { context } = await read({ ...made, selfSigned });
  const certificate = new X509Certificate(String(context.cert));
  expect(certificate.subjectAltName).toBe(
    'IP Address:0:0:0:0:0:0:0:1, IP Address:127.0.0.1, DNS:localhost',
  );
  const years = (Date.parse(certificate.validTo) - Date.now()) / (365 * 86_400_000);
  expect(years).toBeCloseTo(40, 2);
  expect(certificate.verify(certificate.publicKey)).toBe(true);
  if (process.platform !== 'win32') expect(statSync(made.key.path).mode & 0o777).toBe(0o600);
  expect((await read({ ...made, selfSigned })).context.cert).toBe(context.cert);
});

const autoTls = (folder: string) => ({
  cert: named('auto-tls', join(folder, 'cert.pem')),
  key: named('auto-tls', join(folder, 'key.pem')),
  selfSigned: { hosts: ['127.0.0.1'], years: 1 },
});

test.each(['cert', 'key'] as const)(
  'replaces an auto-TLS pair whose %s is missing',
  async (part) => {
    const options = autoTls(`missing-${part}`);
    const { context: before } = await read(options);
    rmSync(options[part].path);
    const { context: after } = await read(options);
    expect(after.cert).not.toBe(before.cert);
    expect(after.key).not.toBe(before.key);
    expect((await read(options)).context).toEqual(after);
  },
);

test('reports a damaged auto-TLS certificate without overwriting the key', async () => {
  const options = autoTls('damaged');
  const { context } = await read(options);
  writeFileSync(
    options.cert.path,
    '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n',
  );
  await expect(read(options)).rejects.toThrow('a certificate in it is damaged');
  expect(readFileSync(options.key.path, 'utf8')).toBe(context.key);
});
