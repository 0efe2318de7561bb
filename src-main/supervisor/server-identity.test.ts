import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { describe, expect, it } from 'vitest';
import { certificateFiles, issueCertificates } from './certificates.ts';
import { identifyServer } from './server-identity.ts';
import { tempDir } from './testing/fixtures.ts';
import { idleNode, listen, servePage, TOKEN } from './testing/starting-node.ts';

/** Like etcd without a quorum, this server accepts connections and never responds. */
const serveNothing = () => listen(createServer((socket) => socket.on('error', () => {}).resume()));

async function serveTls() {
  const dir = await tempDir();
  await issueCertificates('dev', dir, undefined);
  const { node, ca } = certificateFiles(dir);
  const pem = readFileSync(node);
  const server = createTlsServer({ key: pem, cert: pem }, (socket) => socket.destroy());
  return { ...(await listen(server)), caFile: ca };
}

it('finds no server on a closed port, even after the report', async () => {
  const { port, close } = await servePage('');
  await close();
  expect(await identifyServer(await idleNode(port), true)).toBe('none');
});

describe.runIf(process.platform === 'linux')(
  "a server that the node's processes do not run",
  () => {
    it.each([
      ["the cluster's token", `{"cmdline":["etcd","--initial-cluster-token","${TOKEN}"]}`, 'own'],
      ["the node's member ID", 'etcd_server_id{server_id="8e9e05c52164694d"} 1', 'own'],
      ['another token', '{"cmdline":["etcd","--initial-cluster-token=shop-77"]}', 'outside'],
      ['another member ID', 'etcd_server_id{server_id="91bc3c398fb3c146"} 1', 'outside'],
      ["only the node's name", '{"cmdline":["etcd","--name","n1"]}', 'outside'],
    ])(
      'is judged by its page, and not by the report, if that shows %s',
      async (_, page, server) => {
        const node = await idleNode((await servePage(page)).port);
        expect(await identifyServer(node, false)).toBe(server);
        expect(await identifyServer(node, true)).toBe(server);
      },
    );

    it('is outside if it does not speak HTTP', async () => {
      const { port } = await listen(createServer((socket) => socket.destroy()));
      expect(await identifyServer(await idleNode(port), false)).toBe('outside');
    });

    it("is the node only if its certificate is from the cluster's CA", async () => {
      const [own, other] = [await serveTls(), await serveTls()];
      const node = { ...(await idleNode(own.port)), caFile: own.caFile };
      expect(await identifyServer(node, false)).toBe('own');
      expect(await identifyServer({ ...node, port: other.port }, false)).toBe('outside');
    });

    it('is judged by the report while it has no quorum, with and without TLS', async () => {
      const [node, { caFile }] = [await idleNode((await serveNothing()).port), await serveTls()];
      const servers = [node, { ...node, caFile }].flatMap((one) => [
        identifyServer(one, true),
        identifyServer(one, false),
      ]);
      expect(await Promise.all(servers)).toEqual(['own', 'none', 'own', 'none']);
    });
  },
);

it.runIf(process.platform === 'linux')(
  "needs no sign from a server that the node's process runs",
  async () => {
    const node = await idleNode((await servePage('')).port);
    expect(await identifyServer({ ...node, pid: process.pid }, false)).toBe('own');
  },
);
