// @module-tag integration
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Authority, hasOpenssl } from '../testing/certificates.ts';
import { certificatesIn, nodeFiles } from './etcd-credentials.ts';
import { isTlsUnknown, podSchema } from './etcd-pods.ts';

const podWith = (args: string[], volumeMounts: object[], volumes: object[]) =>
  podSchema.parse({
    metadata: { name: 'etcd-0', namespace: 'team' },
    spec: { containers: [{ name: 'etcd', args, volumeMounts }], volumes },
  });

describe.skipIf(!hasOpenssl)("the certificates of a pod with cert-manager's file names", () => {
  const secrets = new Map<string, Map<string, Buffer>>();
  let dir = '';
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'raftdeck-mounts-'));
    for (const name of ['peer', 'server']) {
      // Both CAs have the same subject.
      const authority = new Authority(mkdtempSync(join(dir, name)));
      const { cert, key } = await authority.sign(name, 'DNS:etcd');
      const files = Object.entries({ 'ca.crt': authority.ca, 'tls.crt': cert, 'tls.key': key });
      secrets.set(name, new Map(files.map(([file, path]) => [file, readFileSync(path)])));
    }
  });
  afterAll(() => rmSync(dir, { recursive: true, force: true }));

  const peer = { name: 'p', secret: { secretName: 'peer' } };
  const server = { name: 's', secret: { secretName: 'server' } };
  const items = (folder: string) =>
    ['ca.crt', 'tls.crt'].map((key) => ({ key, path: `${folder}/${key}` }));
  const flags = ['--peer-cert-file=/tls/tls.crt', '--cert-file=/tls/s/tls.crt'];
  const trusted = [...flags, '--trusted-ca-file', '/tls/s/ca.crt'];
  const nested = [
    { name: 'p', mountPath: '/tls' },
    { name: 's', mountPath: '/tls/s/' },
  ];
  const single = ['ca.crt', 'tls.crt'].map((subPath) => ({
    name: 's',
    mountPath: `/tls/s/${subPath}`,
    subPath,
  }));
  const sources = [
    { secret: { name: 'server', items: items('s') } },
    { secret: { name: 'peer', items: items('p') } },
  ];

  it.each([
    ['nested mounts', trusted, nested, [peer, server]],
    ['mounts of single files', trusted, [nested[0], ...single], [peer, server]],
    [
      'a projected volume',
      trusted,
      [{ name: 'all', mountPath: '/tls' }],
      [{ name: 'all', projected: { sources } }],
    ],
    ['a final --client-cert-auth', [...flags, '--client-cert-auth'], nested, [peer, server]],
  ])("are the server's with %s", (_, args, mounts, volumes) => {
    expect(certificatesIn(podWith(args, mounts as object[], volumes), secrets)).toEqual({
      ca: { name: 'server', key: 'ca.crt' },
      cert: { name: 'server', key: 'tls.crt' },
      key: { name: 'server', key: 'tls.key' },
    });
  });

  it('include no client certificate if etcd requires none', () => {
    const pod = podWith([...flags, '--client-cert-auth=false', '--peer-client-cert-auth'], nested, [
      peer,
      server,
    ]);
    expect(certificatesIn(pod, secrets)).toEqual({
      ca: { name: 'server', key: 'ca.crt' },
      cert: null,
      key: null,
    });
  });
});

it("assumes nothing about TLS for RKE2's pod, and finds its files on the node", () => {
  const folder = '/var/lib/rancher/rke2/server/tls/etcd';
  const paths = ['server-ca.crt', 'server-client.crt', 'server-client.key'].map(
    (name) => `${folder}/${name}`,
  );
  const volumes = [`${folder}/peer-server-client.crt`, ...paths].map((path, i) => ({
    name: `file${i}`,
    hostPath: { path },
  }));
  const pod = podWith(['--config-file=/var/lib/rancher/rke2/server/db/etcd/config'], [], volumes);
  expect([isTlsUnknown(pod), nodeFiles(pod)]).toEqual([true, paths]);
});
