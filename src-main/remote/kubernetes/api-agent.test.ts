import { once } from 'node:events';
import { get } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { makeCertificate } from '#certificates/certificate.ts';
import { apiAgent } from './api-agent.ts';

it('verifies the API server against a tls-server-name that is an IP address', async () => {
  const { certPem: cert, keyPem: key } = makeCertificate({ hosts: ['127.0.0.5'], days: 1 });
  const server = createServer({ cert, key }, (_, response) => response.end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  const url = new URL(`https://127.0.0.1:${port}`);
  const statusWith = async (name: string) => {
    const cluster = {
      server: url.href,
      'certificate-authority-data': btoa(cert),
      'tls-server-name': name,
    };
    const agent = await apiAgent(url, cluster, { headers: {}, expiresAtMs: null });
    const [response] = await once(get({ host: '127.0.0.1', port, agent }), 'response');
    return response.resume().statusCode;
  };
  expect(await statusWith('127.0.0.5')).toBe(200);
  for (const other of ['127.0.0.6', '']) {
    await expect(statusWith(other)).rejects.toMatchObject({ code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
  }
});
