/** `raftdeck/testing`: the port, TLS, node flags and variables. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, type Server } from 'node:net';
import { Etcd3 } from 'etcd3';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Cluster, ClusterOptions } from '#hosts/testing/api.d.ts';
import { startCluster } from '#hosts/testing/index.ts';
import { holdPorts } from '#hosts/testing/node.ts';
import { inFull } from '../support/full.ts';

async function started(options: ClusterOptions): Promise<Cluster> {
  const cluster = await startCluster(options);
  onTestFinished(() => cluster.stop());
  return cluster;
}

const read = (path: string | undefined) => readFileSync(path as string);

function clientOf({ endpoints }: Cluster, ca: Buffer, own?: Buffer): Etcd3 {
  const credentials = { rootCertificate: ca, ...(own && { certChain: own, privateKey: own }) };
  const hosts = endpoints.map((url) => url.replace('127.0.0.1', 'localhost'));
  const client = new Etcd3({ hosts, credentials });
  onTestFinished(() => client.close());
  return client;
}

it('uses the chosen port and variables, and rejects a port that is in use', async () => {
  const [server] = (await holdPorts([0])) as [Server];
  const { port } = server.address() as AddressInfo;
  await expect(startCluster({ port })).rejects.toThrow(`is using port ${port} `);
  server.close();
  const cluster = await started({ port, variables: ['URL', 'AT={host}/{port}', 'FIXED=3'] });
  const URL = `http://127.0.0.1:${port}`;
  expect(cluster.env).toEqual({ URL, AT: `127.0.0.1/${port}`, FIXED: '3' });
  expect((await fetch(`${URL}/health`)).status).toBe(200);
});

it('serves TLS with generated certificates, or with those of the flags', async () => {
  const cluster = await started({ tls: true, seed: { a: '1', b: Uint8Array.of(50) } });
  expect(cluster.endpoints[0]).toMatch(/^https:/);
  const ca = read(cluster.env.ETCDCTL_CACERT);
  expect(await clientOf(cluster, ca).getAll().strings()).toEqual({ a: '1', b: '2' });

  const pem = cluster.certificates?.ca?.replace('ca.pem', 'node.pem') as string;
  const flags = ['--cert-file', pem, `--key-file=${pem}`, '--client-cert-auth'];
  const other = await started({ tls: true, flags });
  expect(other.env).not.toHaveProperty('ETCDCTL_CACERT');
  await clientOf(other, ca, read(other.certificates?.cert)).put('a').value('');
  await expect(clientOf(other, ca).put('a').value('')).rejects.toThrow();
});

it('warns of an unknown option and of a flag without effect, and starts', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const cluster = await started({ node: 3, flags: ['--enable-pprof'] } as ClusterOptions);
  expect(cluster.nodes).toHaveLength(1);
  expect(warn.mock.calls.map(([text]) => text)).toEqual([
    expect.stringContaining('"node" is ignored; the options are nodes, '),
    expect.stringContaining('--enable-pprof has no effect'),
  ]);
});

it.each([
  [{ flags: ['--listen-client-urls', 'http://127.0.0.1:0'] }, 'use --port'],
  [{ flags: ['-data-dir=x'], nodes: 3 }, '--data-dir cannot be used'],
  [{ flags: ['-data-dir=x'] }, '--data-dir conflicts'],
  [{ flags: ['--config-file', 'x'] }, '--config-file conflicts'],
  [{ flags: ['--name', 'n1'] }, '--name conflicts'],
  [{ flags: ['--name', 'n1'], nodes: 3 }, '--name cannot be used'],
  [{ flags: ['--client-cert-auth'] }, 'add --tls'],
  [{ flags: ['--help'] }, '--help cannot be used'],
  [{ flags: ['--initial-cluster-state', 'existing'] }, 'conflicts'],
  [{ flags: ['--experimental-fault-lab=false'] }, 'conflicts'],
  [{ flags: ['--auto-tls'], strictFlags: true }, 'add --tls'],
  [{ flags: ['--peer-auto-tls'], tls: true }, 'do not use TLS'],
  [{ flags: ['--listen-metrics-urls=http://127.0.0.1:0'], nodes: 3 }, 'the same address'],
  [{ flags: ['--experimental-restore-from=x'], seed: {} }, 'with a seed'],
  [{ flags: '--max-txn-ops 5' }, 'flags must be an array of strings'],
  [{ port: '2379' }, 'port must be an integer'],
  [{ port: 65_535, nodes: 2 }, 'too high'],
  [{ tls: 'yes' }, 'true or false'],
  [{ seed: { a: 1 } }, 'seed must be a path'],
  [{ seed: new Map([['a', '1']]) }, 'seed must be a path'],
  [{ variables: ['A-B'] }, 'not a variable'],
  [{ variables: ['ETCDCTL_CACERT'] }, '{ca} in the variable ETCDCTL_CACERT has no value'],
  [3, 'must be an object'],
])('rejects %j', async (options, text) => {
  await expect(startCluster(options as ClusterOptions)).rejects.toThrow(text);
});

it('disconnects a silent client after the keepalive interval and timeout', inFull, async () => {
  const flags = ['--grpc-keepalive-interval=1s', '--grpc-keepalive-timeout=100ms'];
  const { port } = new URL((await started({ flags })).endpoints[0] as string);
  const socket = connect(Number(port), '127.0.0.1').resume();
  const emptySettings = '\0\0\0\x04\0\0\0\0\0';
  socket.write(`PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${emptySettings}`);
  await once(socket, 'close');
});
