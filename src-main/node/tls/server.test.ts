// @module-tag integration
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect as connectPlain, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import { afterAll, afterEach, expect, test } from 'vitest';
import type { Logger } from '#base/logger.ts';
import {
  type CertificateOptions,
  type Issuer,
  type MadeCertificate,
  makeCertificate,
} from '#certificates/certificate.ts';
import { revocationList } from '#certificates/testing/revocation-list.ts';
import { unusualClients } from '#certificates/testing/unusual-clients.ts';
import { CredentialFiles } from './credentials.ts';
import type { TlsOptions } from './options.ts';
import { createSecureServer, type SecureServerOptions } from './server.ts';

const HOSTS = ['127.0.0.1', 'localhost'];
const dir = mkdtempSync(join(tmpdir(), 'raftdeck-tls-'));
const authority = makeCertificate({ commonName: 'authority', isAuthority: true, days: 1 });
const untrusted = makeCertificate({ commonName: 'stranger', isAuthority: true, days: 1 });
const issued = (wish: Partial<CertificateOptions> = {}, issuer: Issuer = authority) =>
  makeCertificate({ hosts: HOSTS, days: 1, issuer, ...wish });
const node = issued();
const alice = issued({ commonName: 'alice' });

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

function file(name: string, content: string | Buffer) {
  const path = join(dir, name);
  writeFileSync(path, content);
  return { flag: `--${name}`, path };
}

function options(more: Partial<TlsOptions> = {}): TlsOptions {
  return {
    cert: file('cert', node.certPem),
    key: file('key', node.keyPem),
    clientCertAuth: false,
    allowedCommonNames: [],
    allowedHostnames: [],
    minVersion: 'TLSv1.2',
    maxVersion: 'TLSv1.3',
    ciphers: undefined,
    ...more,
  };
}

/** Starts a server that responds with the client's common name and records the reasons for rejections. */
async function serve(tls: TlsOptions, more: Partial<SecureServerOptions> = {}) {
  const reasons: unknown[] = [];
  const log = (_message: string, fields?: Record<string, unknown>) =>
    void reasons.push(fields?.reason);
  const logger: Logger = { debug: () => {}, info: () => {}, warn: log, error: log };
  const files = new CredentialFiles(tls, logger);
  await files.check();
  const server = createSecureServer({ files, logger, ...more }, (socket, commonName) =>
    socket.end(`hello ${commonName}`),
  );
  servers.push(server);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { port: (server.address() as AddressInfo).port, reasons };
}

/** Returns the server's response, or undefined if the handshake fails or the server closes without responding. */
async function ask(port: number, who?: MadeCertificate, more: ConnectionOptions = {}) {
  const identity = who && { cert: who.certPem, key: who.keyPem };
  const socket = connect({ port, host: '127.0.0.1', ca: authority.certPem, ...identity, ...more });
  return responseOf(socket);
}

async function responseOf(socket: TLSSocket): Promise<string | undefined> {
  let text = '';
  socket.on('data', (part: Buffer) => {
    text += part.toString();
  });
  await new Promise<void>((resolve) => socket.on('error', () => {}).once('close', () => resolve()));
  return text === '' ? undefined : text;
}

test('accepts only valid certificates of the trusted CA, and reports their common name', async () => {
  const tls = options({ trustedCa: file('ca', authority.certPem), clientCertAuth: true });
  const { port, reasons } = await serve(tls);
  const past = { from: new Date(Date.now() - 3 * 86_400_000), days: 1 };
  expect(await ask(port, alice)).toBe('hello alice');
  expect(await ask(port)).toBeUndefined();
  expect(await ask(port, issued({}, untrusted))).toBeUndefined();
  expect(await ask(port, issued(past))).toBeUndefined();
  expect(reasons).toEqual([
    'no certificate was presented',
    expect.stringContaining('UNABLE_TO'),
    expect.stringContaining('CERT_HAS_EXPIRED'),
  ]);
});

test('checks the key usages of a client certificate as etcd does', async () => {
  const revoked = file('crl', revocationList(authority, []));
  const trustedCa = file('ca', authority.certPem);
  const { port } = await serve(options({ trustedCa, revoked, clientCertAuth: true }));
  const clients = unusualClients(authority);
  for (const [name, client, isAccepted] of clients) {
    expect(await ask(port, client), name).toBe(isAccepted ? 'hello ann' : undefined);
  }
  writeFileSync(
    revoked.path,
    revocationList(
      authority,
      clients.map(([, { serial }]) => serial),
    ),
  );
  expect(await ask(port, clients[0]?.[1])).toBeUndefined();
});

test('rejects a newly revoked certificate, even with a resumed session', async () => {
  const list = file('crl', revocationList(authority, []));
  const tls = options({
    trustedCa: file('ca', authority.certPem),
    revoked: list,
    clientCertAuth: true,
  });
  const { port, reasons } = await serve(tls);
  for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
    writeFileSync(list.path, revocationList(authority, []));
    const identity = { cert: alice.certPem, key: alice.keyPem, ca: authority.certPem };
    const socket = connect({ port, host: '127.0.0.1', ...identity, maxVersion });
    let session: Buffer | undefined;
    socket.on('session', (one: Buffer) => {
      session = one;
    });
    expect(await responseOf(socket)).toBe('hello alice');
    writeFileSync(list.path, revocationList(authority, [node.serial, alice.serial]));
    expect(await ask(port, alice, { maxVersion, ...(session && { session }) })).toBeUndefined();
    expect(await ask(port, issued({ commonName: 'bob' }), { maxVersion })).toBe('hello bob');
  }
  const serial = alice.serial.toString('hex');
  const revoked = `the certificate with the serial number ${serial} is revoked`;
  expect(reasons).toEqual([revoked, revoked]);
});

test('enforces allowed hostnames and common names, and never treats a common name as a hostname', async () => {
  const trustedCa = file('ca', authority.certPem);
  const hosts = await serve(
    options({ trustedCa, allowedHostnames: ['db.shop.example', '10.0.0.7'], clientCertAuth: true }),
  );
  expect(await ask(hosts.port, issued({ hosts: ['x.example', 'db.shop.example'] }))).toBeDefined();
  expect(await ask(hosts.port, issued({ hosts: ['10.0.0.7'] }))).toBeDefined();
  expect(await ask(hosts.port, issued({ hosts: ['*.shop.example'] }))).toBeDefined();
  expect(await ask(hosts.port, issued({ commonName: 'db.shop.example' }))).toBeUndefined();
  expect(hosts.reasons).toEqual([
    'the certificate is not valid for any of db.shop.example, 10.0.0.7',
  ]);

  const names = await serve(options({ trustedCa, allowedCommonNames: ['alice', 'bob'] }));
  // Without --client-cert-auth, the name is checked but not used as an identity.
  expect(await ask(names.port, alice)).toBe('hello undefined');
  expect(await ask(names.port, issued())).toBeUndefined();
});

test('rejects a peer whose certificate is for other addresses', async () => {
  const tls = options({ trustedCa: file('ca', authority.certPem) });
  const { port, reasons } = await serve(tls, { checksAddresses: true });
  expect(await ask(port, issued({ hosts: ['10.0.0.7', '127.0.0.1'] }))).toBeDefined();
  expect(await ask(port, issued({ hosts: ['localhost'] }))).toBeDefined();
  expect(await ask(port, issued({ hosts: [] }))).toBeDefined();
  expect(await ask(port, issued({ hosts: ['10.0.0.7'] }))).toBeUndefined();
  expect(reasons).toEqual(['the certificate is not for 127.0.0.1, but for IP Address:10.0.0.7']);
});

test('reloads changed files for the next connection, but keeps the old pair on a mismatch', async () => {
  const tls = options();
  const { port, reasons } = await serve(tls);
  const shown = async () => {
    const socket = connect({ port, host: '127.0.0.1', ca: authority.certPem });
    await once(socket, 'secureConnect');
    const { serialNumber } = socket.getPeerCertificate();
    await responseOf(socket);
    return serialNumber.toLowerCase();
  };
  expect(await shown()).toBe(node.serial.toString('hex'));
  const next = issued();
  file('cert', next.certPem);
  expect(await shown()).toBe(node.serial.toString('hex'));
  expect(reasons).toEqual([expect.stringMatching(/^--key .*: it is not the key of the cert/)]);
  file('key', next.keyPem);
  expect(await shown()).toBe(next.serial.toString('hex'));
});

test('rejects TLS versions below the minimum', async () => {
  const { port } = await serve(options());
  const old = { minVersion: 'TLSv1.1', maxVersion: 'TLSv1.1', ciphers: 'ALL@SECLEVEL=0' } as const;
  expect(await ask(port, undefined, old)).toBeUndefined();
  expect(await ask(port, undefined, { maxVersion: 'TLSv1.2' })).toBeDefined();
});

test('closes a connection whose handshake times out', async () => {
  const { port } = await serve(options(), { handshakeTimeoutMs: 100 });
  const silent = connectPlain(port, '127.0.0.1').on('error', () => {});
  await once(silent, 'close');
});

test('closes a connection after a damaged record, and logs the reason', async () => {
  const { port, reasons } = await serve(options());
  const accepted = once(servers[0] as Server, 'secureConnection');
  const plain = connectPlain({ port, host: '127.0.0.1', allowHalfOpen: true });
  // A stream in between keeps the plain socket writable. Node's types omit this documented form of the argument.
  const socket = Duplex.from({ readable: plain, writable: plain } as never);
  connect({ socket, rejectUnauthorized: false }).on('error', () => {});
  const [served] = (await accepted) as [TLSSocket];
  const closed = responseOf(served);
  plain.write(Buffer.concat([Buffer.from([23, 3, 3, 0, 32]), Buffer.alloc(32)]));
  await closed;
  expect(reasons).toEqual([expect.stringContaining('bad record mac')]);
  plain.destroy();
});
