// @module-tag full
/** Runs the copied connection snippets against a real etcd with TLS and authentication. */
import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { hasOpenssl } from '#remote/testing/certificates.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import { has, programPath } from '#test/support/programs/find.ts';
import { type ConnectionForm, connectionText } from './connection-code.ts';

const plain: ClientSettings = { endpoints: ['http://a:1', 'http://b:2'] };
const copied = (form: ConnectionForm, facts: ClientSettings): string => {
  const { text } = connectionText(form, facts);
  return typeof text === 'string' ? text : String(text('bash'));
};

describe('connection settings', () => {
  it('are short for a plain cluster', () => {
    expect(copied('etcdctl', plain)).toBe(
      'etcdctl --endpoints=http://a:1,http://b:2 endpoint status',
    );
    expect(copied('env', plain)).toBe('export ETCDCTL_ENDPOINTS=http://a:1,http://b:2');
    expect(connectionText('go', plain).text).not.toContain('transport');
    expect(connectionText('python', plain).notes).toEqual(['oneEndpoint']);
  });

  it('note unsupported TLS options and pasted certificates that must be saved first', () => {
    const ca = { kind: 'kept' } as const;
    const server = { serverName: 'etcd.example', skipVerify: true };
    const tls = { ca, cert: null, key: null, ...server };
    const facts = { endpoints: ['https://a:1'], tls, user: 'root' };
    expect(copied('etcdctl', facts)).toBe(
      'etcdctl --endpoints=https://a:1 --cacert=ca.pem --insecure-skip-tls-verify --user=root endpoint status',
    );
    expect(connectionText('etcdctl', facts).notes).toEqual([
      ...['pasted', 'serverName', 'passwordAsked'],
    ]);
    expect(connectionText('typescript', facts).notes).toEqual([
      ...['pasted', 'verifies', 'passwordVariable'],
    ]);
  });
});

describe.skipIf(!has('gofmt'))('the Go snippet', () => {
  const file = (path: string) => ({ kind: 'file' as const, path });
  const files = { ca: file('/ca'), cert: file('/cert'), key: file('/key') };
  const tls = { ...files, serverName: null, skipVerify: false };
  const endpoints = ['https://a:1'];

  it.each<ClientSettings>([
    plain,
    { endpoints },
    { endpoints, tls },
    { endpoints, tls: { ...tls, serverName: 'etcd', skipVerify: true }, user: 'root' },
  ])('is formatted as gofmt formats it', (facts) => {
    const text = copied('go', facts);
    expect(execFileSync(programPath('gofmt'), { input: text, encoding: 'utf8' })).toBe(text);
  });
});

describe.skipIf(!hasEtcd || !hasOpenssl)('a copied connection snippet', () => {
  let etcd: SecureEtcd;
  let facts: ClientSettings;
  const env = { ...process.env, ETCDCTL_API: '3', ETCD_PASSWORD: 'secret' };
  const run = (program: string, args: string[], input = '') =>
    execFileSync(program, args, { env, encoding: 'utf8', timeout: 30_000, input });
  const file = (path: string) => ({ kind: 'file' as const, path });

  beforeAll(async () => {
    etcd = await SecureEtcd.start();
    etcd.enableAuth();
    await etcd.restart({ demandsCertificate: true });
    const tls = {
      ca: file(etcd.authority.ca),
      cert: file(etcd.client.cert),
      key: file(etcd.client.key),
      serverName: null,
      skipVerify: false,
    };
    facts = { endpoints: [etcd.url], tls, user: 'root' };
  });
  afterAll(() => etcd?.dispose());

  // The test cannot respond to a password prompt.
  const withPassword = (text: string) => text.replace(/(user=|USER=)root/i, '$1root:secret');

  it('reaches the cluster as a command and as variables', () => {
    expect(run('bash', ['-c', withPassword(copied('etcdctl', facts))])).toContain(etcd.url);
    const variables = withPassword(copied('env', facts));
    expect(run('bash', ['-c', `${variables}\netcdctl user list`])).toBe('root\nsomebody\n');
  });

  const runProgram = (program: string) => run(process.execPath, ['--input-type=module'], program);

  it('reaches a local cluster as TypeScript', () => {
    const certificates = { ca: etcd.authority.ca, client: '', program: '' };
    const program = copied('typescript', { ...facts, certificates });
    expect(program).not.toContain('DNS name');
    expect(runProgram(program)).toContain('version');
  });

  it('reaches another cluster as TypeScript, with the DNS name that its comment asks for', () => {
    const program = copied('typescript', facts);
    expect(program).toContain('replace each IP address with a DNS name');
    expect(runProgram(program.replace('127.0.0.1', 'localhost'))).toContain('version');
  });

  it.skipIf(!has('python3-etcd3'))('reaches the cluster as Python', () => {
    expect(run(programPath('python3-etcd3'), ['-c', copied('python', facts)])).toMatch(/^3\.\d+/);
  });
});
