import { writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import type { SecureContextOptions, SecureVersion } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CodedError } from '#base/errors.ts';
import { silentLogger } from '#base/logger.ts';
import { freePorts } from '#base/testing/free-ports.ts';
import { makeCertificate } from '#certificates/certificate.ts';
import { revocationList } from '#certificates/testing/revocation-list.ts';
import { type NodeConfig, parseNodeFlags } from '#node/config.ts';
import { CredentialFiles } from '#node/tls/credentials.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ETCD, hasOldEtcd } from '#remote/testing/etcd.ts';
import { TestServer } from '#remote/testing/server.ts';
import {
  type Engine,
  removeDir,
  TestCluster,
  type TestMember,
  tempDir,
} from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { etcdWanted, NOT_COMPARED } from './support/compat.ts';

const DAY_MS = 86_400_000;
const dir = tempDir();
const authority = makeCertificate({ commonName: 'authority', isAuthority: true, days: 2 });
const untrusted = makeCertificate({ commonName: 'stranger', isAuthority: true, days: 2 });
const good = { commonName: 'alice', hosts: ['app.example'], days: 2, issuer: authority };
const revoked = makeCertificate(good);
const LOCAL = { hosts: ['127.0.0.1'], days: 2, issuer: authority };

/** Each kind of client, and whether the server accepts it. */
const CLIENTS = {
  'with a certificate from the trusted CA': { shows: makeCertificate(good), comesIn: true },
  'without a certificate': { shows: undefined, comesIn: false },
  'with a certificate from another CA': {
    shows: makeCertificate({ ...good, issuer: untrusted }),
    comesIn: false,
  },
  'with an expired certificate': {
    shows: makeCertificate({ ...good, from: new Date(Date.now() - 3 * DAY_MS) }),
    comesIn: false,
  },
  'with a revoked certificate': { shows: revoked, comesIn: false },
  'with a certificate for another host name': {
    shows: makeCertificate({ ...good, hosts: ['other.example'] }),
    comesIn: false,
  },
};

function file(name: string, content: string): string {
  const path = join(dir, name);
  writeFileSync(path, content);
  return path;
}

/** Writes a certificate and its key, and returns the flags that refer to them. */
function certFlags(prefix: string, made = makeCertificate(LOCAL), name = prefix): string[] {
  const cert = file(`${name}cert.pem`, made.certPem);
  return [`--${prefix}cert-file`, cert, `--${prefix}key-file`, file(`${name}key.pem`, made.keyPem)];
}

/** Requests /health over HTTP/1.1 and returns the status, or undefined if there is no response. */
function health(port: number, context: SecureContextOptions): Promise<number | undefined> {
  const options = { port, host: '127.0.0.1', path: '/health', agent: false, ...context };
  return new Promise((resolve) => {
    request(options, (response) => response.resume().on('end', () => resolve(response.statusCode)))
      .on('error', () => resolve(undefined))
      .end();
  });
}

async function status(port: number, { cert, key }: { cert?: string; key?: string }) {
  const pem = (text: string | undefined) =>
    text === undefined ? undefined : ({ kind: 'pem', pem: text } as const);
  const tls = { ca: pem(authority.certPem), cert: pem(cert), key: pem(key), skipVerify: false };
  const url = `https://127.0.0.1:${port}`;
  const connection = new EtcdConnection([url], { timeoutMs: 10_000, access: new Access({ tls }) });
  try {
    return (await connection.status(url)).version !== '';
  } catch {
    return false;
  } finally {
    connection.dispose();
  }
}

// etcd 3.7 does not respond to the request of `health`.
describe.runIf(etcdWanted && hasOldEtcd)('etcd', () => checkClients('etcd'));
describe('raftdeck', () => checkClients('raftdeck'));

function checkClients(engine: Engine): void {
  let member: TestMember;
  let port: number;
  beforeAll(async () => {
    [port] = (await freePorts(1)) as [number];
    const flags = [
      ...certFlags('', undefined, engine),
      ...['--trusted-ca-file', file('ca.pem', authority.certPem), '--client-cert-auth'],
      ...['--client-crl-file', file('crl.pem', revocationList(authority, [revoked.serial]))],
      ...['--client-cert-allowed-hostname', 'app.example'],
    ];
    member = (await TestCluster.prepare({ engine, flags })).at(0);
    // The plaintext listener is used to detect readiness.
    member.setFlag('listen-client-urls', `${member.clientUrl},https://127.0.0.1:${port}`);
    await member.start();
  });
  afterAll(() => member.dispose());

  it.each(Object.entries(CLIENTS))(
    'accepts or rejects a client %s',
    async (_, { shows, comesIn }) => {
      const identity = shows && { cert: shows.certPem, key: shows.keyPem };
      const context = { ...identity, ca: authority.certPem };
      expect(await health(port, context)).toBe(comesIn ? 200 : undefined);
      expect(await status(port, context)).toBe(comesIn);
    },
  );

  it('accepts TLS 1.2 and rejects TLS 1.1', async () => {
    const { certPem: cert, keyPem: key } = makeCertificate(good);
    const context = { cert, key, ca: authority.certPem, ciphers: 'ALL@SECLEVEL=0' };
    const version = (is: SecureVersion) => ({ ...context, minVersion: is, maxVersion: is });
    expect(await health(port, version('TLSv1.1'))).toBeUndefined();
    expect(await health(port, version('TLSv1.2'))).toBe(200);
  });
}

describe('invalid TLS flags are rejected at startup, as by etcd', inFull, () => {
  const [, cert = '', , key = ''] = certFlags('', undefined, 'start-');
  const other = file('other.pem', makeCertificate(LOCAL).keyPem);
  const pair = ['--cert-file', cert, '--key-file', key];
  const peers = ['--peer-cert-file', cert, '--peer-key-file', key];
  it.for<[string[]]>([
    [[]],
    [['--cert-file', cert]],
    [['--cert-file', cert, '--key-file', other]],
    [['--cert-file', join(dir, 'none'), '--key-file', key]],
    [[...pair, '--trusted-ca-file', join(dir, 'none')]],
    [[...pair, '--cipher-suites', 'TLS_NONSENSE']],
    [[...pair, ...peers, '--peer-cert-allowed-cn=a', '--peer-cert-allowed-hostname=b']],
  ])('rejects %j', async ([flags], { skip }) => {
    const all = ['--listen-client-urls', 'https://127.0.0.1:0', ...flags];
    const start = async () => {
      const { clientTls } = parseNodeFlags(all) as NodeConfig;
      await new CredentialFiles(clientTls, silentLogger).check();
    };
    await expect(start()).rejects.toThrow(CodedError);
    skip(!etcdWanted, NOT_COMPARED);
    const urls = ['--advertise-client-urls', 'https://127.0.0.1:0'];
    const peerUrls = ['--listen-peer-urls', 'http://127.0.0.1:0'];
    const dataFlags = ['--data-dir', join(dir, 'refused')];
    const etcd = new TestServer([ETCD], [...dataFlags, ...urls, ...peerUrls, ...all]);
    expect(await etcd.exit).toMatchObject({ code: 1 });
  });
});

describe('members with peer TLS', () => {
  let cluster: TestCluster;
  /** The certificate of all members except the last. */
  const shared = certFlags('peer-', undefined, 'shared-');
  const ca = file('peer-ca.pem', authority.certPem);
  const own = certFlags('peer-', undefined, 'own-');
  beforeAll(async () => {
    const flags = [...shared, '--peer-trusted-ca-file', ca, '--peer-client-cert-auth'];
    cluster = await TestCluster.prepare({ count: 3, flags });
    const urls = cluster.members.map(({ peerUrl }) => peerUrl.replace('http:', 'https:'));
    for (const [i, member] of cluster.members.entries()) {
      member.setFlag('listen-peer-urls', urls[i] as string);
      member.setFlag('initial-advertise-peer-urls', urls[i] as string);
      member.setFlag('initial-cluster', urls.map((url, j) => `m${j}=${url}`).join(','));
    }
    await Promise.all(cluster.members.map((member, i) => member.start(...(i === 2 ? own : []))));
  });
  afterAll(() => cluster.dispose());

  it('let a restarted member rejoin after all certificates and the CA are replaced', async () => {
    const last = cluster.at(2);
    await last.kill();
    // The killed member may have been the leader, and a write that is forwarded to it times out.
    const leader = await cluster.leader(cluster.others(last));
    await leader.client.put('while', 'away');
    // Switches to a new CA, which a process that read its files only once would not trust.
    const made = () => makeCertificate({ ...LOCAL, issuer: untrusted });
    certFlags('peer-', made(), 'shared-');
    certFlags('peer-', made(), 'own-');
    file('peer-ca.pem', untrusted.certPem);
    await last.start(...own);
    expect((await last.client.get('while')).kvs[0]?.value.toString()).toBe('away');
  });

  it('reject a member with a certificate from another CA, and both sides log the failure', async () => {
    const last = cluster.at(2);
    await last.kill();
    const issuer = makeCertificate({ commonName: 'another CA', isAuthority: true, days: 2 });
    certFlags('peer-', makeCertificate({ ...LOCAL, issuer }), 'own-');
    last.run(...own);
    await cluster.at(0).process.waitForLog('its certificate: UNABLE_TO_VERIFY_LEAF_SIGNATURE');
    await last.process.waitForLog('peer unreachable');
  });
});

afterAll(() => removeDir(dir));
