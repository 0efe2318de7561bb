/** A client certificate's common name identifies the user. Compares Raftdeck and etcd with the same certificates. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { credentials } from '@grpc/grpc-js';
import { afterAll, expect, it } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { makeCertificate } from '#certificates/certificate.ts';
import { KVService, RangeRequest } from '#proto/etcd/rpc.ts';
import { type Engine, removeDir, TestCluster, tempDir } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { etcdWanted, NOT_COMPARED } from '../support/compat.ts';
import { AnyCaller } from './caller.ts';
import { bytes, logIn, moveIn } from './people.ts';

const dir = tempDir();
afterAll(() => removeDir(dir));
const authority = makeCertificate({ commonName: 'authority', isAuthority: true, days: 2 });

function file(name: string, content: string): string {
  const path = join(dir, name);
  writeFileSync(path, content);
  return path;
}

async function outcomes(engine: Engine): Promise<Record<string, string>> {
  const server = makeCertificate({ hosts: ['localhost'], days: 2, issuer: authority });
  const [port] = (await freePorts(1)) as [number];
  const flags = [
    ...['--bcrypt-cost', '4', '--client-cert-auth'],
    ...['--cert-file', file(`${engine}.pem`, server.certPem)],
    ...['--key-file', file(`${engine}.key`, server.keyPem)],
    ...['--trusted-ca-file', file('ca.pem', authority.certPem)],
  ];
  const member = (await TestCluster.prepare({ engine, flags })).at(0);
  member.setFlag('listen-client-urls', `${member.clientUrl},https://127.0.0.1:${port}`);
  await member.start();
  const plain = new AnyCaller(member.address);
  await moveIn(plain);
  const root = await logIn(plain, 'root');
  const found: Record<string, string> = {};
  for (const commonName of ['reader of a key', 'root', 'ghost']) {
    const { certPem, keyPem } = makeCertificate({ commonName, days: 2, issuer: authority });
    const pem = [authority.certPem, keyPem, certPem].map((text) => Buffer.from(text));
    const caller = new AnyCaller(
      `localhost:${port}`,
      credentials.createSsl(...(pem as [Buffer, Buffer, Buffer])),
    );
    const read = (key: string, token?: string, headers?: Record<string, string>) =>
      caller.outcome(
        KVService.range,
        RangeRequest.fromPartial({ key: bytes(key) }),
        token,
        headers,
      );
    found[`${commonName} reads k`] = await read('k');
    found[`${commonName} reads b`] = await read('b');
    found[`${commonName} reads b with a token of root`] = await read('b', root);
    found[`a gateway of ${commonName}`] = await read('k', undefined, {
      'grpcgateway-accept': '*/*',
    });
    caller.close();
  }
  plain.close();
  await member.dispose();
  return found;
}

it(
  'a client certificate has the permissions of the user named by its common name',
  inFull,
  async ({ skip }) => {
    const [ours, theirs] = await Promise.all([
      outcomes('raftdeck'),
      etcdWanted && outcomes('etcd'),
    ]);
    expect(ours).toMatchObject({
      'reader of a key reads k': 'ok',
      'reader of a key reads b': '7 etcdserver: permission denied',
      'ghost reads k': '7 etcdserver: permission denied',
      'a gateway of root': '3 etcdserver: user name is empty',
    });
    skip(!theirs, NOT_COMPARED);
    expect(ours).toEqual(theirs);
  },
);
