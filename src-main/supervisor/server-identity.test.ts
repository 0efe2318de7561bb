// @module-tag integration
import { readFileSync } from 'node:fs';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { createServer } from 'node:net';
import { expect, it } from 'vitest';
import { type CertificateFiles, certificateFiles, issueCertificates } from './certificates.ts';
import { composeDefinition } from './definition.ts';
import { nodePaths } from './layout.ts';
import { nodeArgs } from './node-args.ts';
import { identifyServer, newOrigin } from './server-identity.ts';
import { likeEtcd, listen } from './testing/fake-etcd.ts';
import { tempDir } from './testing/fixtures.ts';

const ORIGIN = newOrigin();
const COMMAND = ['etcd', '--name', 'n1', '--cors', ORIGIN];
const EARLIER_ORIGIN = newOrigin();
const NEVER = new AbortController().signal;

const echoEveryOrigin: RequestListener = ({ headers }, response) =>
  response.setHeader('access-control-allow-origin', headers.origin ?? '').end();

function identify(port: number, tls: CertificateFiles | null = null, signal = NEVER) {
  return identifyServer({ port, command: COMMAND, tls }, signal);
}

async function newCertificates(): Promise<CertificateFiles> {
  const dir = await tempDir();
  await issueCertificates('dev', dir, undefined);
  return certificateFiles(dir);
}

it.each([
  ['echoes the origin', 'own', likeEtcd([ORIGIN])],
  ['allows every origin, and has the arguments', 'own', likeEtcd(['*'], COMMAND)],
  ['allows other origins, and has the arguments', 'own', likeEtcd(['http://a:1'], COMMAND)],
  ['allows every origin', 'other', likeEtcd(['*'], ['etcd', '--name', 'n1'])],
  ['has the origin of an earlier launch', 'other', likeEtcd([EARLIER_ORIGIN], [EARLIER_ORIGIN])],
  ['echoes every origin', 'other', echoEveryOrigin],
])('a server that %s is identified as %s', async (_, server, respond) => {
  const { port } = await listen(createHttpServer(respond));
  expect(await identify(port)).toBe(server);
});

it('accepts no server for a node that has not been launched', async () => {
  const { port } = await listen(createHttpServer(likeEtcd([ORIGIN], COMMAND)));
  expect(await identifyServer({ port, command: [], tls: null }, NEVER)).toBe('other');
});

it('rejects a server that does not speak HTTP', async () => {
  const { port } = await listen(createServer((socket) => socket.resume().write('SSH-2.0\r\n\r\n')));
  expect(await identify(port)).toBe('other');
});

it('finds no server behind a port forwarder without a target, or on a closed port', async () => {
  const { port, close } = await listen(createServer((socket) => socket.destroy()));
  expect(await identify(port)).toBe('none');
  await close();
  expect(await identify(port)).toBe('none');
});

it('waits for a server that does not respond, and then reports it as silent', async () => {
  const wait = new AbortController();
  const { port } = await listen(createHttpServer(() => wait.abort()));
  expect(await identify(port, null, wait.signal)).toBe('silent');
});

it("requires both the origin and the cluster's certificate from a secured node", async () => {
  const [own, foreign] = [await newCertificates(), await newCertificates()];
  const serve = async ({ node, ca }: CertificateFiles, origin: string) => {
    const pem = readFileSync(node);
    const options = { key: pem, cert: pem, ca: readFileSync(ca), requestCert: true };
    return (await listen(createTlsServer(options, likeEtcd([origin])))).port;
  };
  const plain = await listen(createHttpServer(likeEtcd([ORIGIN])));
  expect(await identify(await serve(own, ORIGIN), own)).toBe('own');
  expect(await identify(await serve(own, EARLIER_ORIGIN), own)).toBe('other');
  expect(await identify(await serve(foreign, ORIGIN), own)).toBe('other');
  expect(await identify(plain.port, own)).toBe('other');
});

it("gives each launch of etcd a new origin, and adds it to a user's list", () => {
  const engine = { kind: 'binary', path: '/bin/etcd' } as const;
  const cluster = composeDefinition({ id: 'x', name: 'x', nodes: 1, basePort: 20_000, engine });
  const [node = expect.unreachable()] = cluster.nodes;
  const launch = (flag: string) => {
    const args = nodeArgs({ ...cluster, flags: [flag] }, node, nodePaths('/c', node));
    return { origin: args[args.indexOf('--cors') + 1], last: args.at(-1) };
  };
  const [listed, open] = [launch('--cors=http://a:1'), launch('--cors=*')];
  expect(listed.last).toBe(`--cors=http://a:1,${listed.origin}`);
  expect(open.last).toBe('--cors=*');
  expect(open.origin).not.toBe(listed.origin);
});
