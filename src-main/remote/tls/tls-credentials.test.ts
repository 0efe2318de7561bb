import { once } from 'node:events';
import { type AddressInfo, connect } from 'node:net';
import { createSecureContext, createServer, type TLSSocket } from 'node:tls';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { makeCertificate } from '#certificates/certificate.ts';
import { TlsCredentials } from './tls-credentials.ts';

const own = makeCertificate({ hosts: ['127.0.0.1', 'etcd.example'], days: 1 });
const server = createServer({ cert: own.certPem, key: own.keyPem, ALPNProtocols: ['h2'] });
const context = createSecureContext({ ca: own.certPem });

beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => server.close());

/** Returns the SNI name that a client sends when it expects this host. */
async function askedFor(host: string): Promise<unknown> {
  const given = { authorities: [], hasCertificate: false };
  const material = { context, ...given, serverName: null, skipVerify: false };
  const connector = new TlsCredentials(material, host)._createSecureConnector(null, {});
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const accepted = once(server, 'secureConnection');
  try {
    const secured = await connector.connect(socket);
    const [peer] = (await accepted) as [TLSSocket & { servername: unknown }];
    secured.socket.destroy();
    return peer.servername;
  } finally {
    socket.destroy();
  }
}

it('sends SNI for a host name, but not for an IP address', async () => {
  expect(await askedFor('etcd.example')).toBe('etcd.example');
  expect(await askedFor('127.0.0.1')).toBe(false);
});

it.each(['other.example', '127.0.0.2'])(
  'rejects a certificate that is not valid for %s',
  async (host) => {
    await expect(askedFor(host)).rejects.toMatchObject({ code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
  },
);
