import { X509Certificate } from 'node:crypto';
import { readFile, rm, stat } from 'node:fs/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { makeUnreadable } from '#base/testing/unreadable.ts';
import { certificateFiles, prepareCertificates } from './certificates.ts';
import { ClusterSupervisor } from './cluster-supervisor.ts';
import { composeDefinition } from './definition.ts';
import { nodePaths } from './layout.ts';
import { nodeArgs } from './node-args.ts';
import { rootPassword } from './root-password.ts';
import { tempDir } from './testing/fixtures.ts';

const definition = composeDefinition({
  id: 'safe',
  name: 'safe',
  nodes: 1,
  basePort: 24_000,
  secure: true,
});

it('a secure cluster gets a CA and certificates, which are renewed shortly before they expire', async () => {
  const dir = await tempDir();
  const files = certificateFiles(dir);
  const read = () =>
    Promise.all([files.ca, files.node, files.client].map((file) => readFile(file, 'utf8')));
  await prepareCertificates(definition, dir);
  const [ca = '', node = '', client = ''] = await read();
  const authority = new X509Certificate(ca);
  expect(new X509Certificate(node).verify(authority.publicKey)).toBe(true);
  expect(new X509Certificate(node).checkIP('127.0.0.1')).toBe('127.0.0.1');
  expect(new X509Certificate(client).subject).toContain('CN=root');
  if (process.platform !== 'win32') expect((await stat(files.client)).mode & 0o777).toBe(0o600);

  await rm(files.client);
  await prepareCertificates(definition, dir);
  expect((await read()).slice(0, 2)).toEqual([ca, node]);

  vi.useFakeTimers({ now: Date.now() + 4.5 * 365 * 86_400_000, toFake: ['Date'] });
  try {
    await prepareCertificates(definition, dir);
  } finally {
    vi.useRealTimers();
  }
  const [sameCa, newNode = ''] = await read();
  expect(sameCa).toBe(ca);
  expect(newNode).not.toBe(node);
  expect(new X509Certificate(newNode).verify(authority.publicKey)).toBe(true);
});

it('a running supervisor renews expiring certificates', async () => {
  const clusterDir = await tempDir();
  const clock = new FakeClock();
  const supervisor = await ClusterSupervisor.open({ definition, clusterDir, clock });
  onTestFinished(() => supervisor.dispose());
  // This certificate is generated last.
  const program = () => readFile(certificateFiles(clusterDir).program, 'utf8');
  const before = await program();
  vi.useFakeTimers({ now: Date.now() + 4.5 * 365 * 86_400_000, toFake: ['Date'] });
  onTestFinished(() => {
    vi.useRealTimers();
  });
  clock.advance(86_400_000);
  await expect.poll(program).not.toBe(before);
});

it('the nodes of a secure cluster require client and peer certificates', () => {
  const [node] = definition.nodes;
  if (node === undefined) throw new Error('one node');
  const args = nodeArgs(definition, node, nodePaths('/c', node));
  const { ca, node: own } = certificateFiles('/c');
  const flag = (name: string) => args[args.indexOf(name) + 1];
  expect(flag('--listen-client-urls')).toBe('https://127.0.0.1:24000');
  expect(flag('--initial-cluster')).toBe('n1=https://127.0.0.1:24001');
  for (const prefix of ['', 'peer-']) {
    expect(flag(`--${prefix}cert-file`)).toBe(own);
    expect(flag(`--${prefix}trusted-ca-file`)).toBe(ca);
    expect(args).toContain(`--${prefix}client-cert-auth`);
  }
});

it('an unreadable CA or root password is not replaced with a new one', async () => {
  const dir = await tempDir();
  await prepareCertificates(definition, dir);
  const isCaInPlace = makeUnreadable(certificateFiles(dir).authority);
  const isPasswordInPlace = makeUnreadable(certificateFiles(dir).password);
  await expect(prepareCertificates(definition, dir)).rejects.toThrow('ELOOP');
  await expect(rootPassword(dir)).rejects.toThrow('ELOOP');
  expect([isCaInPlace(), isPasswordInPlace()]).toEqual([true, true]);
});
