// @module-tag integration
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer as createTlsServer } from 'node:https';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { certificateFiles, issueCertificates } from './certificates.ts';
import { PID_FILE } from './layout.ts';
import { identifyServer, memberIdOnPort } from './server-identity.ts';
import { tempDir } from './testing/fixtures.ts';
import { idleNode, listen, servePage, TOKEN } from './testing/starting-node.ts';

const isLinux = process.platform === 'linux';

/** Like etcd without a quorum, this server accepts connections and never responds. */
const serveNothing = () => listen(createServer((socket) => socket.on('error', () => {}).resume()));

/** Like a secured etcd, this server requires a certificate from its own CA. */
async function serveTls(page = '') {
  const dir = await tempDir();
  await issueCertificates('dev', dir, undefined);
  const tls = certificateFiles(dir);
  const pem = readFileSync(tls.node);
  const options = { key: pem, cert: pem, ca: readFileSync(tls.ca), requestCert: true };
  const server = createTlsServer(options, (_, response) => response.end(page));
  return { ...(await listen(server)), tls };
}

it('reads the member ID of a secured node', async () => {
  const { port, tls } = await serveTls('etcd_server_id{server_id="7a"} 1');
  expect(await memberIdOnPort({ ...(await idleNode(port)), tls })).toBe('7a');
});

it('finds no server on a closed port, even after the report', async () => {
  const { port, close } = await servePage('');
  await close();
  expect(await identifyServer(await idleNode(port), false)).toBe('none');
});

describe.runIf(isLinux)('a server of another process', () => {
  it.each([
    ["the cluster's token", `{"cmdline":["etcd","--initial-cluster-token","${TOKEN}"]}`, 'own'],
    ["the node's member ID", 'etcd_server_id{server_id="8e9e05c52164694d"} 1', 'own'],
    ['another token', '{"cmdline":["etcd","--initial-cluster-token=shop-77"]}', 'outside'],
    ['another member ID', 'etcd_server_id{server_id="91bc3c398fb3c146"} 1', 'outside'],
    ["only the node's name", '{"cmdline":["etcd","--name","n1"]}', 'outside'],
  ])('is judged by a page that shows %s, unless the report is missing', async (_, page, server) => {
    const node = await idleNode((await servePage(page)).port);
    expect(await identifyServer(node, false)).toBe(server);
    expect(await identifyServer(node, true)).toBe('outside');
  });

  it.each([
    ['an initial member', [0x8e9e05c52164694dn, 7n], 'own'],
    ['only strangers', [5n, 7n], 'outside'],
    ['an initial member, but not the server', [0x8e9e05c52164694dn, 77n], 'outside'],
  ])('is judged by the list of members if its peer port lists %s', async (_, ids, server) => {
    const node = await idleNode((await servePage('etcd_server_id{server_id="7"} 1')).port);
    const peer = await servePage(`[${ids.map((id) => `{"id":${id},"name":"n"}`)}]`);
    expect(await identifyServer({ ...node, peerPort: peer.port }, false)).toBe(server);
  });

  it.each([
    ['without TLS', servePage],
    ['with TLS', serveTls],
  ])('is outside if it is a copy of the node in another data folder, %s', async (_, serve) => {
    const copy = join(await tempDir(), 'nodes', 'n1');
    mkdirSync(copy, { recursive: true });
    const cmdline = ['etcd', '--data-dir', join(copy, 'data'), '--initial-cluster-token', TOKEN];
    const { port, tls } = { tls: null, ...(await serve(JSON.stringify({ cmdline }))) };
    const node = { ...(await idleNode(port)), tls };
    expect(await identifyServer(node, false)).toBe('own');
    writeFileSync(join(copy, PID_FILE), '');
    expect(await identifyServer(node, false)).toBe('outside');
  });

  it('is outside if it responds in another protocol', async () => {
    const respond = (socket: Socket) =>
      socket
        .on('error', () => {})
        .resume()
        .end('\0\0\0\x04');
    const { port } = await listen(createServer(respond));
    expect(await identifyServer(await idleNode(port), false)).toBe('outside');
  });

  it("is the node only if its certificate is from the cluster's CA", async () => {
    const [own, other] = [await serveTls(), await serveTls()];
    const node = { ...(await idleNode(own.port)), tls: own.tls };
    expect(await identifyServer(node, false)).toBe('own');
    expect(await identifyServer({ ...node, port: other.port }, false)).toBe('outside');
  });

  it.each([
    ['has no quorum', serveNothing],
    ['forwards to a closed port', () => listen(createServer((socket) => socket.destroy()))],
  ])('is awaited while it %s, with and without TLS', async (_, serve) => {
    const [node, { tls }] = [await idleNode((await serve()).port), await serveTls()];
    const servers = [node, { ...node, tls }].map((one) => identifyServer(one, false));
    expect(await Promise.all(servers)).toEqual(['none', 'none']);
  });
});

it.runIf(isLinux)("needs no sign from a server that the node's process runs", async () => {
  const node = await idleNode((await servePage('')).port);
  expect(await identifyServer({ ...node, pid: process.pid }, false)).toBe('own');
});
