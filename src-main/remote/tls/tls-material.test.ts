// @module-tag integration
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { homedir, tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { connect, createServer, type SecureContext } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Authority, hasOpenssl, openssl, type Pair } from '../testing/certificates.ts';
import { loadTls, type TlsSettings, tlsStamp } from './tls-material.ts';

const file = (path: string) => ({ kind: 'file', path }) as const;
const text = (pem: string) => ({ kind: 'pem', pem }) as const;

describe.skipIf(!hasOpenssl)('loadTls', () => {
  let dir: string;
  let authority: Authority;
  let client: Pair;
  let other: Pair;
  let cert: string;
  let key: string;
  beforeAll(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-tls-'));
    authority = new Authority(dir);
    client = await authority.sign('client', 'DNS:client');
    other = await authority.sign('other', 'DNS:other');
    cert = await readFile(client.cert, 'utf8');
    key = await readFile(client.key, 'utf8');
  });
  afterAll(() => rm(dir, { recursive: true, force: true }));

  const load = (settings: Partial<TlsSettings>) => loadTls({ skipVerify: false, ...settings });
  const made = (name: string, ...args: string[]) => {
    const path = join(dir, name);
    openssl(...args, '-out', path);
    return file(path);
  };

  it('expands ~ in a path to the home directory', () => {
    const path = `~/${relative(homedir(), authority.ca)}`;
    expect(load({ ca: file(path) }).authorities).not.toEqual([]);
    const stampOf = (ca: string) => tlsStamp({ ca: file(ca), skipVerify: false });
    expect(stampOf(path)).toBe(stampOf(authority.ca));
  });

  it('accepts PEM, DER, base64, encrypted keys and PKCS#12, in either field', async () => {
    const pair = { cert: file(client.cert), key: file(client.key) };
    const all = text(`${key}\n${cert}`);
    const indented = text(cert.replace(/^/gm, '    '));
    const inOneLine = text(cert.replaceAll('\n', '\\n'));
    const ofASecret = text(Buffer.from(cert).toString('base64'));
    const der = made('client.cer', 'x509', '-in', client.cert, '-outform', 'DER');
    const old = made('old.key', 'ec', '-in', client.key);
    const locked = made(
      'locked.key',
      ...['pkcs8', '-topk8', '-in', client.key, '-passout', 'pass:word'],
    );
    const legacy = made(
      'legacy.key',
      ...['ec', '-in', client.key, '-aes128', '-passout', 'pass:word'],
    );
    const store = ['pkcs12', '-export', '-in', client.cert, '-inkey', client.key];
    const pkcs12 = made('client.p12', ...store, '-passout', 'pass:word');
    const passphrase = 'word';
    for (const settings of [
      pair,
      { cert: pair.key, key: pair.cert },
      { cert: all },
      { cert: indented, key: pair.key },
      { cert: inOneLine, key: pair.key },
      { cert: ofASecret, key: pair.key },
      { cert: der, key: pair.key },
      { cert: pair.cert, key: old },
      { cert: pair.cert, key: locked, passphrase },
      { cert: pair.cert, key: legacy, passphrase },
      { cert: pkcs12, passphrase },
      { cert: text(await readFile(pkcs12.path, 'base64')), passphrase },
    ]) {
      expect(load(settings).hasCertificate).toBe(true);
    }
    expect(load({ ca: file(authority.ca) }).hasCertificate).toBe(false);
  });

  it('names the unusable certificate or key, and the cause', async () => {
    const pair = { cert: file(client.cert), key: file(client.key) };
    const locked = made(
      'locked-2.key',
      ...['pkcs8', '-topk8', '-in', client.key, '-passout', 'pass:word'],
    );
    const store = ['pkcs12', '-export', '-in', client.cert, '-inkey', client.key];
    const pkcs12 = made('client-2.p12', ...store, '-passout', 'pass:word');
    await writeFile(join(dir, 'empty'), '');
    const lines = cert.split('\n');
    const shorter = text([...lines.slice(0, 3), ...lines.slice(4)].join('\n'));
    const wrong: [Partial<TlsSettings>, string][] = [
      // This fails even though the certificate file also contains the correct key.
      [{ cert: text(`${key}\n${cert}`), key: file(other.key) }, 'the client key does not match'],
      [{ cert: pair.cert, key: locked }, 'the client key requires a passphrase'],
      [
        { cert: pair.cert, key: locked, passphrase: 'no' },
        'the passphrase of the client key is wrong',
      ],
      [
        { cert: pkcs12, passphrase: 'no' },
        'the passphrase of the client certificate (PKCS#12) is wrong',
      ],
      [
        { cert: pair.cert, key: file(other.key) },
        'does not match the client certificate of CN=client',
      ],
      [{ cert: pair.cert }, 'there is a client certificate but no client key'],
      [{ key: pair.key }, 'there is a client key but no client certificate'],
      [{ ca: pair.key }, 'the CA certificate contains a key instead of a certificate'],
      [{ ca: shorter }, 'the CA certificate is not a valid certificate'],
      [{ ca: text(`${cert}${shorter.pem}`) }, 'certificate 2 of 2 is damaged'],
      [{ ca: file(join(dir, 'empty')) }, 'the CA certificate is not a valid certificate'],
      [{ ca: file(join(dir, 'nothing')) }, 'cannot read the CA certificate: ENOENT'],
    ];
    for (const [settings, message] of wrong) expect(() => load(settings)).toThrow(message);
  });

  it('trusts a server if only the intermediate CA that signed it is given', async () => {
    const desk = new Authority(dir, 'desk', authority);
    const server = await desk.sign('server', 'DNS:localhost');
    const trusted = (ca: string) => handshake(server, load({ ca: file(ca) }).context);
    expect(await trusted(desk.ca)).toBe(true);
    const untrusted = new Authority(dir, 'stranger');
    expect(await trusted(untrusted.ca)).toBe(false);
  });
});

/** Returns whether the client trusts a server that presents this certificate. */
async function handshake({ cert, key }: Pair, client: SecureContext): Promise<boolean> {
  const options = { cert: await readFile(cert), key: await readFile(key) };
  const listener = createServer(options, (socket) => socket.end());
  listener.listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const { port } = listener.address() as AddressInfo;
  const socket = connect({
    port,
    host: '127.0.0.1',
    servername: 'localhost',
    secureContext: client,
    rejectUnauthorized: false,
  });
  await once(socket, 'secureConnect');
  const isTrusted = socket.authorized;
  socket.destroy();
  listener.close();
  return isTrusted;
}
