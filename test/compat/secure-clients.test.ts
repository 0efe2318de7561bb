// @module-tag full
/** Tests third-party clients with TLS and authentication. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Etcd3, Range } from 'etcd3';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { makeCertificate } from '#certificates/certificate.ts';
import {
  type Engine,
  removeDir,
  TestCluster,
  type TestMember,
  tempDir,
} from '../support/cluster.ts';
import { etcdWanted, raftdeckWanted } from './support/compat.ts';
import { PYTHON, runSection } from './support/python.ts';

const dir = tempDir();
afterAll(() => removeDir(dir));
const authority = makeCertificate({ commonName: 'authority', isAuthority: true, days: 2 });
const ca = Buffer.from(authority.certPem);

/** A certificate together with its key. */
function pair(name: string, hosts: string[] = []): { path: string; pem: Buffer } {
  const { certPem, keyPem } = makeCertificate({ hosts, days: 2, issuer: authority });
  const path = join(dir, `${name}.pem`);
  writeFileSync(path, certPem + keyPem);
  return { path, pem: Buffer.from(certPem + keyPem) };
}
const server = pair('server', ['127.0.0.1', 'localhost']);
const program = pair('program');
const caFile = join(dir, 'ca.pem');
writeFileSync(caFile, ca);

const user = { username: 'app', password: 'secret' };
const FLAGS = [
  ...['--cert-file', server.path, '--key-file', server.path],
  ...['--trusted-ca-file', caFile, '--client-cert-auth', '--bcrypt-cost', '4'],
];

async function addUsers(url: string): Promise<void> {
  const admin = new Etcd3({ hosts: url });
  await admin.user('root').create('root');
  await admin.user('root').addRole('root');
  await admin.role('own').create();
  await admin.role('own').grant({ permission: 'Readwrite', range: Range.prefix('') });
  await admin.user(user.username).create(user.password);
  await admin.user(user.username).addRole('own');
  await admin.auth.authEnable();
  admin.close();
}

const TARGETS: [Engine, boolean][] = [
  ['raftdeck', raftdeckWanted],
  ['etcd', etcdWanted],
];
for (const [engine, wanted] of TARGETS) {
  describe.runIf(wanted)(`with TLS and a user, on ${engine}`, () => {
    let member: TestMember;
    let address = '';
    beforeAll(async () => {
      address = `127.0.0.1:${(await freePorts(1))[0]}`;
      member = (await TestCluster.prepare({ engine, flags: FLAGS })).at(0);
      member.setFlag('listen-client-urls', `${member.clientUrl},https://${address}`);
      await member.start();
      await addUsers(member.clientUrl);
    });
    afterAll(() => member?.dispose());

    it('the npm package etcd3 reads, writes and watches, also after a restart', async () => {
      const client = new Etcd3({
        // Node rejects an IP address as the TLS server name.
        hosts: `https://${address.replace('127.0.0.1', 'localhost')}`,
        credentials: { rootCertificate: ca, privateKey: program.pem, certChain: program.pem },
        auth: user,
      });
      try {
        const watcher = await client.watch().key('a').create();
        const seen = new Promise((resolve) =>
          watcher.on('put', ({ value }) => resolve(`${value}`)),
        );
        await client.put('a').value('1');
        expect(await seen).toBe('1');
        await watcher.cancel();
        // The client's token is invalid after the restart.
        await member.kill();
        await member.start();
        expect(await client.get('a').string()).toBe('1');
      } finally {
        client.close();
      }
    });

    it.skipIf(PYTHON === undefined)(
      'the Python package etcd3 uses keys, leases and watches',
      async () => {
        const cert = { ca_cert: caFile, cert_cert: program.path, cert_key: program.path };
        const login = { user: user.username, password: user.password };
        for (const section of ['kv', 'lease', 'watch']) {
          expect(await runSection(address, section, { ...cert, ...login })).toBeInstanceOf(Array);
        }
      },
    );
  });
}
